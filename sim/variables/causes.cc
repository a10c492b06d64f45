// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/causes.h"

namespace sim::variables {
namespace {

std::string WithoutService(std::string_view method) {
  return std::string(method.substr(method.find('.') + 1));
}

}  // namespace

void Causes::Deliver(const Delivery& delivery) {
  std::string event = WithoutService(delivery.method) + " #" + std::to_string(delivery.message);
  if (delivery.kind == Input::Kind::kReply) event = "the reply to " + event;
  if (delivery.kind == Input::Kind::kLost) event = "the failure of " + event;
  event += delivery.kind == Input::Kind::kLost ? " to n" : " from n";
  waiting_[{delivery.node, delivery.kind, delivery.input}] = {event + std::to_string(delivery.peer),
                                                              {delivery.kind, delivery.message}};
}

// The test's own line passes no network. A reply on that line, such as a disk's, is no new cause.
void Causes::TakeInput(const Turn& turn, Input::Kind kind, uint64_t id, std::string_view method) {
  if (const auto delivered = waiting_.extract({turn.node, kind, id})) {
    of_fiber_[turn.fiber] = delivered.mapped();
  } else if (kind == Input::Kind::kRequest) {
    of_fiber_[turn.fiber] = {WithoutService(method) + " from the test"};
  }
}

void Causes::WakeByTimer(const void* fiber) { of_fiber_[fiber] = {.is_own_timer = true}; }

void Causes::WakeBy(const Turn& waker, const void* fiber) {
  Cause cause = waker.node != kJudge ? Cause{EventOf(waker), TriggerOf(waker)} : Cause();
  cause.is_inherited = true;
  of_fiber_[fiber] = std::move(cause);
}

std::string Causes::EventOf(const Turn& turn) {
  const Cause& cause = of_fiber_[turn.fiber];
  return cause.is_own_timer ? "the timer of \"" + std::string(turn.name) + '"' : cause.event;
}

std::string Causes::Describe(const Turn& turn) {
  const std::string event = EventOf(turn);
  std::string fiber = "in \"" + std::string(turn.name) + '"';
  if (event.empty()) return fiber;
  return of_fiber_[turn.fiber].is_inherited ? fiber + ", after " + event : "on " + event;
}

}  // namespace sim::variables
