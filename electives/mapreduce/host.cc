// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/host.h"

#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "sim/fiber.h"
#include "sim/machine.h"

namespace mapreduce {

struct Host::Waiter {
  std::optional<Answer> answer;
  sim::WaitQueue queue;
};

Host::Host() {
  labrpc::Service judge("Judge");
  judge.Handle<Answer>("Answer", [this](const Answer& answer) {
    const sim::races::Uninstrumented unwatched;
    const auto waiter = waiters_.extract(answer.id);
    if (waiter.empty()) return false;
    waiter.mapped()->answer = answer;
    waiter.mapped()->queue.WakeOne();
    return true;
  });
  labrpc::Serve(judge);
}

Answer Host::Ask(Request request) {
  const sim::races::Uninstrumented unwatched;  // any fiber may ask
  request.id = ++last_id_;
  Waiter waiter;
  waiters_[request.id] = &waiter;
  sim::Machine::Current()->Emit({.kind = sim::Output::Kind::kEvent,
                                 .method = kRequestEvent,
                                 .bytes = labgob::Encode(request)});
  while (!waiter.answer.has_value()) waiter.queue.Wait(sim::WaitKind::kCall, {__FILE__, __LINE__});
  return *std::move(waiter.answer);
}

}  // namespace mapreduce
