// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/event_log.h"

#include <utility>

namespace sim::variables {
namespace {

std::string_view WithoutService(std::string_view method) {
  return method.substr(method.find('.') + 1);
}

Trigger::Kind TriggerOf(Input::Kind kind) {
  if (kind == Input::Kind::kRequest) return Trigger::Kind::kRequest;
  return kind == Input::Kind::kReply ? Trigger::Kind::kReply : Trigger::Kind::kLostCall;
}

}  // namespace

void EventLog::Boot(const Turn& turn, bool has_snapshot) {
  const auto& boot = Assign(turn, {.kind = Trigger::Kind::kBoot, .has_snapshot = has_snapshot});
  if (!keeps_events_) return;
  machines_[turn.node].last_receipt = boot.get();
  boot->previous_boot = std::exchange(last_boots_[turn.node], boot.get());
}

void EventLog::Deliver(const Delivery& delivery) {
  delivered_[{delivery.node, delivery.kind, delivery.input}] = {
      .kind = TriggerOf(delivery.kind),
      .name = std::string(WithoutService(delivery.method)),
      .peer = delivery.peer,
      .message = delivery.message,
      .line = run_.Now().line,
      .is_duplicate = delivery.is_duplicate,
      .request = KeepBytes(delivery.request),
      .reply = KeepBytes(delivery.reply)};
}

// The test's own line passes no network. A reply on that line, such as a disk's, is no new trigger.
void EventLog::TakeInput(const Turn& turn, const Input& input) {
  auto delivered = delivered_.extract({turn.node, input.kind, input.id});
  const bool is_request = input.kind == Input::Kind::kRequest;
  if (delivered.empty() && !is_request) return;
  const auto& event =
      Assign(turn, delivered ? std::move(delivered.mapped())
                             : Trigger{.kind = Trigger::Kind::kCallOfTest,
                                       .name = std::string(WithoutService(input.method)),
                                       .request = KeepBytes(input.bytes)});
  if (is_request && keeps_events_) machines_[turn.node].open_requests[input.id] = event.get();
}

void EventLog::WakeBy(const Turn& waker, const void* fiber) {
  // Outside of a turn, the machine wakes only fibers that are about to take an input.
  of_fiber_[fiber] = waker.node != kJudge ? Work{WorkOf(waker).event, /*is_woken=*/true} : Work();
}

bool EventLog::IsReceipt(const Output& output) const {
  return output.kind == Output::Kind::kEvent && output.method == receipt_;
}

void EventLog::AddAction(const Turn& turn, const Output& output, const Site& site) {
  const bool is_save = output.kind == Output::Kind::kPersist;
  Action action = {.kind = output.kind,
                   .at = output.at,
                   .site = site,
                   .name = Intern(WithoutService(output.method)),
                   .peer = output.to,
                   .bytes = KeepBytes(is_save ? output.extra : output.bytes),
                   .has_snapshot = is_save && output.has_extra && !output.extra.empty(),
                   .writes_before = writes_};
  Machine& machine = machines_[turn.node];
  if (output.kind == Output::Kind::kReply) {
    const auto request = machine.open_requests.extract(output.id);
    if (request.empty()) return;
    action.name = request.mapped()->trigger.name;
    action.peer = request.mapped()->trigger.peer;
  }
  const std::shared_ptr<Event> event = WorkOf(turn).event;
  Keep(event);
  event->actions.push_back(action);
  if (!IsReceipt(output)) return;
  // An inspector decodes the entry, so it needs all bytes.
  machine.last_receipt = Assign(turn, {.kind = Trigger::Kind::kReceipt,
                                       .name = std::string(turn.name),
                                       .request = Intern(output.bytes)})
                             .get();
}

void EventLog::EndTurn(const Turn& ended, const Turn& next) {
  Machine& machine = machines_[ended.node];
  machine.delayed_fibers.erase(ended.fiber);
  if (next.is_last_fiber_delayed) machine.delayed_fibers.insert(ended.fiber);
  const bool is_at_rest = next.fiber == nullptr && machine.delayed_fibers.empty();
  if (is_at_rest && machine.last_receipt != nullptr)
    std::exchange(machine.last_receipt, nullptr)->writes_before_rest = writes_;
}

const EventLog::Work& EventLog::WorkOf(const Turn& turn) {
  Work& work = of_fiber_[turn.fiber];
  if (work.event == nullptr)
    work = {Begin(turn.node, {.kind = Trigger::Kind::kTimer, .name = std::string(turn.name)})};
  return work;
}

std::shared_ptr<Event> EventLog::Begin(NodeId node, Trigger trigger) {
  return std::make_shared<Event>(Event{node, run_.Now(), std::move(trigger)});
}

void EventLog::Keep(const std::shared_ptr<Event>& event) {
  if (!keeps_events_ || !kept_.insert(event).second) return;
  event->writes_before = writes_;
  listed_.push_back(event.get());
}

// A message counts even if it has no effect, because that may be the mistake.
const std::shared_ptr<Event>& EventLog::Assign(const Turn& turn, Trigger trigger) {
  Work& work = of_fiber_[turn.fiber] = {Begin(turn.node, std::move(trigger))};
  Keep(work.event);
  return work.event;
}

// A run may send large snapshots again and again. Once those have used much memory, they are left out.
std::string_view EventLog::KeepBytes(std::string_view bytes) {
  constexpr size_t kSmall = 1 << 10;
  constexpr size_t kMostBytes = 64 << 20;
  if (!keeps_events_ || (bytes.size() > kSmall && kept_bytes_ > kMostBytes)) return "";
  const auto [kept, is_new] = strings_.emplace(bytes);
  if (is_new) kept_bytes_ += bytes.size();
  return *kept;
}

}  // namespace sim::variables
