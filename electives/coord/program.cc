// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/program.h"

#include <cstddef>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/clerk.h"
#include "coord/coord_server.h"
#include "coord/lock.h"  // [5D]
#include "coord/program_calls.h"
#include "labgob/labgob.h"
#include "labrpc/ends.h"
#include "labrpc/labrpc.h"
#include "raft/replicated.h"
#include "sim/check.h"
#include "sim/show_variables.h"
#include "sim/sim.h"

namespace coord {
namespace {

// All of these objects live until their machine loses power, so they are never deleted.

struct Server {
  Server(const sim::BootImage& image, const ProgramConfig& config)
      : replicated(image, labrpc::FirstEnds(image.servers), image.node, config.slowest_save_micros),
        coord_server(&replicated.raft, &replicated.persister, &replicated.apply_channel,
                     config.max_raft_state, labrpc::FirstEnds(image.servers),
                     static_cast<size_t>(image.node)) {
    sim::ShowVariables(&coord_server, "server");
  }
  raft::Replicated replicated;
  CoordServer coord_server;
};

struct Observer {  // [5D]
  explicit Observer(const sim::BootImage& image)
      : persister(image.state, image.snapshot, absl::ZeroDuration()),
        coord_server(nullptr, &persister, &apply_channel, 0, labrpc::FirstEnds(image.servers),
                     static_cast<size_t>(image.servers)) {
    sim::ShowVariables(&coord_server, "server");
  }
  raft::Persister persister;
  raft::ApplyChannel apply_channel;
  CoordServer coord_server;
};

class Client {
 public:
  Client(const sim::BootImage& image, const ProgramConfig& config)
      : clerk_(labrpc::EndsOf(config.servers), absl::Milliseconds(config.session_timeout_millis),
               [this](const Event& event) { Hear(event); }) {
    lock_.emplace(&clerk_, "/lock", absl::StrCat("n", image.node));  // [5D]
    sim::ShowVariables(&clerk_, "clerk");
    sim::ShowVariables(&*lock_, "lock");  // [5D]
    program_internal::ServeOperate([this](const OperateArgs& args) {
      OperateReply reply;
      if (!args.operations.empty()) reply.answers = clerk_.Do(args.operations);
      const sim::races::Uninstrumented unwatched;
      reply.events = std::exchange(events_, {});
      return reply;
    });
    program_internal::ServeClose([this](const CloseArgs&) {
      clerk_.Close();
      return CloseReply{};
    });
    program_internal::ServeUseLock([this](const LockArgs& args) { return UseLock(args); });
    program_internal::ServeAwaitEvent(
        [this](const AwaitArgs& args) { return AwaitEvent(args.path); });
  }

 private:
  void Hear(const Event& event) {
    sim::Log(sim::Topic::kCmnd, "the client hears %s", program_internal::TextOf(event));
    Note(event);
    lock_->Hear(event);  // [5D]
  }

  void Note(const Event& event) {
    const sim::races::Uninstrumented unwatched;  // any fiber of the clerk may bring an event
    events_.push_back(event);
  }

  LockReply UseLock(const LockArgs& args) {
    switch (args.function) {  // [5D]
      case LockArgs::Function::kAcquire:
        return {.is_true = lock_->Holds() || lock_->Acquire()};  // a user may ask twice
      case LockArgs::Function::kRelease:
        lock_->Release();
        break;
      case LockArgs::Function::kHolds:
        return {.is_true = lock_->Holds()};
      case LockArgs::Function::kHolder:
        return {.holder = lock_->Holder()};
    }
    return {};
  }

  AwaitReply AwaitEvent(const std::string& path) {
    const sim::races::Uninstrumented unwatched;
    events_.clear();
    Code code = clerk_.Do({Watched(Get(path))}).front().code;
    while (code == Code::kOk && events_.empty()) {
      sim::SleepFor(absl::Milliseconds(100));
      code = clerk_.Do({Get(path)}).front().code;  // the session may have ended
    }
    if (events_.empty()) return {.code = code};
    return {.event = events_.front()};
  }

  std::vector<Event> events_;
  Clerk clerk_;
  std::optional<Lock> lock_;  // [5D]
};

}  // namespace

void RunProgram(const sim::BootImage& image) {
  const ProgramConfig config = program_internal::ConfigOf(image);
  if (image.node < image.servers) {
    new Server(image, config);
  } else if (config.observes) {  // [5D]
    new Observer(image);
  } else {
    new Client(image, config);
  }
}

}  // namespace coord

// The node host finds the program in its shared object by this name (sim/isolation/node_process.h).
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  coord::RunProgram(image);
}
