// Part of Raftlab, under the MIT License (see LICENSE).

#include "labrpc/labrpc.h"

#include <memory>
#include <unordered_map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/entry.h"
#include "sim/failure.h"
#include "sim/machine.h"
#include "sim/races/lifetimes.h"
#include "sim/rules.h"
#include "sim/threads/thread.h"
#include "sim/variable_hooks.h"

namespace labrpc {
namespace {

using sim::Input;
using sim::Machine;
using sim::Output;

// The remote calls of one machine: the calls that wait for a reply, and the handlers for requests.
class Endpoint {
 public:
  // The endpoint of this machine. It is made at the first use after a boot.
  static Endpoint& Here() {
    Machine* machine = Machine::Current();
    if (machine == nullptr) {
      sim::Fail(sim::run_rules::kInterface,
                "remote calls work only on a simulated machine, inside a run");
    }
    std::shared_ptr<void>& slot = machine->service_slot();
    if (slot == nullptr) {
      slot = std::make_shared<Endpoint>(machine);
      machine->set_input_handler([endpoint = static_cast<Endpoint*>(slot.get())](Input input) {
        endpoint->Take(std::move(input));
      });
    }
    return *static_cast<Endpoint*>(slot.get());
  }

  explicit Endpoint(Machine* machine) : machine_(machine) {}

  void Serve(const std::string& name, const Service::Handler& handler, const void* added_by) {
    handlers_[name] = {handler, added_by};
    machine_->set_serves();
    sim::races::Release(machine_);
  }

  std::optional<std::string> Call(int to, std::string_view method, std::string args,
                                  sim::Place place) {
    sim::WarnOfHeldLocks("the call of ", method, place);
    const uint64_t id = next_id_++;
    PendingCall call;
    calls_.emplace(id, &call);
    machine_->Emit({.kind = Output::Kind::kSend,
                    .id = id,
                    .to = to,
                    .method = std::string(method),
                    .bytes = std::move(args),
                    .extra = machine_->logging() ? place.ToString() : ""});
    while (!call.done) call.queue.Wait(sim::WaitKind::kCall, place);
    sim::variables::NoteInput({call.reply ? Input::Kind::kReply : Input::Kind::kLost, id});
    return std::move(call.reply);
  }

 private:
  struct PendingCall {
    bool done = false;
    std::optional<std::string> reply;
    sim::WaitQueue queue;
  };

  struct Method {
    Service::Handler handler;
    const void* added_by = nullptr;
  };

  void Take(Input input) {
    if (input.kind == Input::Kind::kRequest) {
      StartHandler(std::move(input));
      return;
    }
    const auto it = calls_.find(input.id);
    if (it == calls_.end()) return;
    PendingCall* call = it->second;
    calls_.erase(it);
    call->done = true;
    if (input.kind == Input::Kind::kReply) call->reply = std::move(input.bytes);
    call->queue.WakeOne();
  }

  void StartHandler(Input request) {
    const auto it = handlers_.find(request.method);
    if (it == handlers_.end()) FailForUnknownMethod(request.method);
    std::string name = request.method;  // the lambda moves the request
    auto body = [this, &method = it->second, request = std::move(request)] {
      sim::variables::NoteInput(request);
      // A handler comes after the boot. The judge's calls come after its earlier calls, as those of one thread do.
      const bool is_of_judge = request.method.starts_with("Judge.");
      const sim::threads::PooledThread thread;
      sim::races::Acquire(machine_);
      if (is_of_judge) sim::races::Acquire(this);
      absl::StatusOr<std::string> reply = method.handler(request.bytes);
      if (is_of_judge) sim::races::Release(this);
      if (!reply.ok()) internal::CannotDecode("arguments", request.method, reply.status());
      machine_->Emit({.kind = Output::Kind::kReply, .id = request.id, .bytes = *std::move(reply)});
    };
    machine_->Go(std::move(name), std::move(body), it->second.added_by);
  }

  [[noreturn]] void FailForUnknownMethod(const std::string& method) {
    std::vector<std::string> known;
    for (const auto& [name, handler] : handlers_) known.push_back(name);
    sim::Failure failure = sim::FailureOf(
        sim::run_rules::kInterface,
        absl::StrFormat("n%d received a call to \"%s\", but has handlers only for: %s",
                        machine_->id(), method,
                        known.empty() ? "nothing" : absl::StrJoin(known, ", ")),
        {.advice =
             "Each method needs a Handle(), and its service a Serve(), when the server is built."});
    failure.diagnosis = {.servers = {machine_->id()}, .is_complete = true};
    sim::Fail(std::move(failure));
  }

  Machine* const machine_;
  uint64_t next_id_ = 1;
  std::unordered_map<uint64_t, PendingCall*> calls_;  // never iterated: its order is undefined
  std::map<std::string, Method, std::less<>> handlers_;
};

}  // namespace

namespace internal {

std::optional<std::string> CallBytes(int to, std::string_view method, std::string args,
                                     sim::Place place) {
  const sim::Entry entry;
  if (!method.empty()) sim::races::CheckObject(method.data());
  const sim::races::Uninstrumented unwatched;
  return Endpoint::Here().Call(to, method, std::move(args), place);
}

void CannotDecode(std::string_view what, std::string_view method, const absl::Status& status) {
  sim::Fail(sim::run_rules::kInterface,
            absl::StrFormat("the %s of %s cannot be read: %s", what, method, status.message()));
}

}  // namespace internal

[[gnu::noinline]] void Service::Add(std::string_view method, Handler handler) {
  const std::string name = name_ + "." + std::string(method);
  handlers_[name] = std::move(handler);
  added_by_[name] = __builtin_return_address(0);
}

void Serve(const Service& service) {
  const sim::races::Uninstrumented unwatched;
  Endpoint& endpoint = Endpoint::Here();
  for (const auto& [name, handler] : service.handlers_) {
    endpoint.Serve(name, handler, service.added_by_.at(name));
  }
}

}  // namespace labrpc
