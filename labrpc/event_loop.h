// Part of Raftlab, under the MIT License (see LICENSE).
//
// For a protocol that is written with callbacks: one-way messages, ticks, and requests of clients.
// The callbacks run one at a time, so the protocol needs no lock. A callback must not wait. All
// callbacks run as the thread that has constructed the loop, with its id and its thread_local variables.
//
//   loop_.On<Vote>("Vote", [this](int from, const Vote& vote) { ... });
//   loop_.Every(absl::Milliseconds(10), [this] { loop_.Send(1, "Vote", Vote{...}); });
//   loop_.Start();

#ifndef RAFTLAB_LABRPC_EVENT_LOOP_H_
#define RAFTLAB_LABRPC_EVENT_LOOP_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <boost/describe.hpp>

#include "absl/strings/str_cat.h"
#include "labrpc/labrpc.h"
#include "sim/machine.h"
#include "sim/mutex.h"
#include "sim/sim.h"
#include "sim/thread_identity.h"

namespace labrpc {

// It must live until the machine crashes.
class EventLoop {
 public:
  // All machines use the same name. Clients call "NAME.METHOD".
  explicit EventLoop(const std::string& name) : name_(name), service_(name) {}

  // Calls `receive(int from, const Message&)` for each message of Send.
  template <class Message, class Function>
  void On(std::string_view method, Function receive) {
    constexpr bool kFits = std::is_invocable_v<const Function&, const int&, const Message&>;
    static_assert(kFits,
                  "labrpc: a one-way message has no reply, so write "
                  "`On<Message>(name, [](int from, const Message& message) { ... })`");
    service_.Handle<Letter<Message>>(method, [this, receive](const Letter<Message>& letter) {
      const sim::MutexLock lock(&mu_);
      const sim::ThreadIdentity::Scope as_owner(&owner_);
      if constexpr (kFits) receive(letter.from, letter.message);
      return true;
    });
  }

  // Calls `receive(const Args&, std::function<void(Reply)> answer)` for each call of a client. Any
  // later callback may call `answer`. Only its first call counts.
  template <class Args, class Reply, class Function>
  void OnCall(std::string_view method, Function receive) {
    constexpr bool kFits =
        std::is_invocable_v<const Function&, const Args&, std::function<void(Reply)>>;
    static_assert(kFits,
                  "labrpc: a callback gives its reply to a function, so write `OnCall<Args, Reply>("
                  "name, [](const Args& args, std::function<void(Reply)> answer) { ... })`");
    service_.Handle<Args>(method, [this, receive](const Args& args) {
      const auto call = std::make_shared<OpenCall<Reply>>();
      const sim::MutexLock lock(&mu_);
      if constexpr (kFits) {
        const sim::ThreadIdentity::Scope as_owner(&owner_);
        receive(args, std::function<void(Reply)>([call](Reply reply) {
                  if (!call->reply.has_value()) call->reply = std::move(reply);
                  call->answered.WakeAll();
                }));
      }
      while (!call->reply.has_value()) call->answered.Wait(&mu_);
      return *call->reply;
    });
  }

  // Calls `tick()` again and again, with this pause before each call.
  void Every(absl::Duration period, std::function<void()> tick) {
    sim::Go("tick", [this, period, tick = std::move(tick)] {
      while (true) {
        sim::SleepFor(period);
        const sim::MutexLock lock(&mu_);
        const sim::ThreadIdentity::Scope as_owner(&owner_);
        tick();
      }
    });
  }

  // From now on, messages and calls arrive. REQUIRES: no On or OnCall follows.
  void Start() { Serve(service_); }

  // Returns at once. The message may be lost, come late, or come twice.
  template <class Message>
  void Send(int to, std::string_view method, Message message) const {
    Letter<Message> letter{sim::Machine::Current()->id(), std::move(message)};
    sim::Go("send", [to, name = absl::StrCat(name_, ".", std::string(method)),
                     letter = std::move(letter)] { ClientEnd(to).Call<bool>(name, letter); });
  }

 private:
  template <class Reply>
  struct OpenCall {
    std::optional<Reply> reply;
    sim::CondVar answered;
  };

  template <class Message>
  struct Letter {
    int from = 0;
    Message message = {};
    BOOST_DESCRIBE_CLASS(Letter, (), (from, message), (), ())
  };

  const std::string name_;
  Service service_;
  sim::Mutex mu_;
  sim::ThreadIdentity owner_;
};

}  // namespace labrpc

#endif  // RAFTLAB_LABRPC_EVENT_LOOP_H_
