// Part of Raftlab, under the MIT License (see LICENSE).
//
// One number that survives the loss of a minority of servers, without a leader. The idea is from
// "Sharing Memory Robustly in Message-Passing Systems", Attiya, Bar-Noy and Dolev, 1995.

#include "register.h"

#include <algorithm>
#include <memory>
#include <tuple>

#include "labrpc/labrpc.h"
#include "sim/channel.h"
#include "sim/mutex.h"
#include "sim/save_state.h"
#include "sim/show_variables.h"
#include "sim/sim.h"

namespace {

// THE BUG. A read can return a value that only a minority has, and a later read can miss that
// value. Change this to true, and a read first stores its value on a majority.
constexpr bool kReadsWriteBack = false;

struct Copy {
  int64_t version = 0;
  int64_t value = 0;  // decides between two writes of the same version
};
BOOST_DESCRIBE_STRUCT(Copy, (), (version, value))

Copy Newer(const Copy& a, const Copy& b) {
  return std::tie(a.version, a.value) < std::tie(b.version, b.value) ? b : a;
}

class Server {
 public:
  explicit Server(const sim::BootImage& image) : servers_(image.servers) {
    if (!image.state.empty()) copy_ = labgob::Decode<Copy>(image.state).value();
    labrpc::Service service("Register");
    service.Handle("Execute", this, &Server::Execute);
    service.Handle("Offer", this, &Server::Offer);
    labrpc::Serve(service);
  }

 private:
  Answer Execute(const Request& request) {
    std::optional<Copy> copy = OfferToMajority({});  // nobody takes version 0, so this only asks
    if (!copy) return {};
    if (request.write) copy = Copy{.version = copy->version + 1, .value = *request.write};
    if ((request.write || kReadsWriteBack) && !OfferToMajority(*copy)) return {};
    return {.ok = true, .value = copy->value};
  }

  // Keeps the newer copy, and returns it.
  Copy Offer(const Copy& offered) {
    const sim::MutexLock lock(&mu_);
    copy_ = Newer(copy_, offered);
    if (offered.version > 0) sim::SaveState(labgob::Encode(copy_));
    return copy_;
  }

  // Returns the newest copy among the first majority that answers.
  std::optional<Copy> OfferToMajority(const Copy& offered) const {
    const auto replies = std::make_shared<sim::Channel<std::optional<Copy>>>(servers_);
    for (int server = 0; server < servers_; ++server) {
      sim::Go("offer", [=] {
        replies->Send(labrpc::ClientEnd(server).Call<Copy>("Register.Offer", offered));
      });
    }
    Copy newest;
    for (int waiting = servers_, answers = 0; waiting > 0; --waiting) {
      const std::optional<Copy> reply = replies->Receive().value_or(std::nullopt);
      if (!reply) continue;
      newest = Newer(newest, *reply);
      if (++answers > servers_ / 2) return newest;
    }
    return std::nullopt;
  }

  const int servers_;
  sim::Mutex mu_;
  Copy copy_;
};

}  // namespace

// Each machine runs this at each boot. The server lives until the machine crashes.
extern "C" void raftlab_program(const sim::BootImage& image) {
  sim::ShowVariables(new Server(image));
}
