// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/seen_events.h"

#include <utility>

#include "sim/choices.h"
#include "sim/memory.h"

namespace sim::variables {
namespace {

constexpr size_t kMostSeenEvents = 20'000;
// A server controls both, and a flood must not exhaust the judge's memory.
constexpr size_t kMostSeenActions = 64;
constexpr size_t kLongestSeenName = 100;
constexpr size_t kLongestSeenState = 256;

std::string ShortMethod(std::string_view method) {
  return std::string(method.substr(method.find('.') + 1, kLongestSeenName));
}

}  // namespace

// The copy of a large message would be a large block, and so change the run. It is left out.
std::string_view SeenEvents::Seen::Keep(std::string_view bytes) {
  if (bytes.empty() || bytes.size() >= kLargeBlockBytes / 2) return "";
  return texts.emplace_back(bytes);
}

void SeenEvents::OnBoot(const BootImage& image, Nanos now) {
  const NodeId node = image.node;
  const auto boot = std::make_shared<Seen>();
  boot->event = {
      .node = node,
      .trigger = {.kind = Trigger::Kind::kBoot, .has_snapshot = !image.snapshot.empty()}};
  std::list<SeenPtr>& boots = boots_[node];
  if (!boots.empty()) boot->event.previous_boot = &boots.back()->event;
  boots.push_back(boot);
  machines_[node] = {.boot = boot};
  List(boot, {now, last_line_, now});
}

void SeenEvents::OnDelivery(const Delivery& delivery) {
  Trigger::Kind kind = Trigger::Kind::kRequest;
  if (delivery.kind == Input::Kind::kReply) kind = Trigger::Kind::kReply;
  if (delivery.kind == Input::Kind::kLost) kind = Trigger::Kind::kLostCall;
  const auto seen = std::make_shared<Seen>();
  seen->event = {.node = delivery.node,
                 .trigger = {.kind = kind,
                             .name = ShortMethod(delivery.method),
                             .peer = delivery.peer,
                             .message = delivery.message,
                             .line = last_line_,
                             .is_duplicate = delivery.is_duplicate,
                             .request = seen->Keep(delivery.request),
                             .reply = seen->Keep(delivery.reply)}};
  machines_[delivery.node].delivered[{delivery.kind, delivery.input}] = seen;
}

// A step rarely has several inputs. Its outputs then count as those of the last one.
void SeenEvents::BeforeStep(NodeId node, Nanos now, std::span<const Input> inputs) {
  Machine& machine = machines_[node];
  node_ = node;
  step_ = {now, last_line_, now};
  current_ = std::exchange(machine.boot, nullptr);
  for (const Input& input : inputs) {
    const bool is_request = input.kind == Input::Kind::kRequest;
    if (auto delivered = machine.delivered.extract({input.kind, input.id})) {
      current_ = std::move(delivered.mapped());
    } else if (is_request) {  // the test's own line passes no network
      current_ = std::make_shared<Seen>();
      current_->event = {.node = node,
                         .trigger = {.kind = Trigger::Kind::kCallOfTest,
                                     .name = ShortMethod(input.method),
                                     .request = current_->Keep(input.bytes)}};
    } else {
      continue;
    }
    if (is_request) machine.open_requests[input.id] = current_;
    List(current_, step_);
  }
}

// A reply belongs to the event of its request, even if it leaves in a later step.
void SeenEvents::OnOutput(NodeId node, const Output& output) {
  Action action = {.kind = output.kind, .at = output.at, .peer = output.to};
  SeenPtr request;
  if (output.kind == Output::Kind::kReply) {
    auto open = machines_[node].open_requests.extract(output.id);
    if (open.empty()) return;
    request = std::move(open.mapped());
    action.peer = request->event.trigger.peer;
  }
  Seen& seen = request != nullptr ? *request : Current();
  if (request == nullptr && seen.event.actions.size() >= kMostSeenActions) return;
  const bool is_save = output.kind == Output::Kind::kPersist;
  action.name = seen.Keep(request ? seen.event.trigger.name : ShortMethod(output.method));
  action.has_snapshot = is_save && output.has_extra && !output.extra.empty();
  action.bytes = seen.Keep(is_save ? output.extra : output.bytes);
  if (is_save && !action.has_snapshot) {
    const bool is_long = output.bytes.size() > kLongestSeenState;
    action.bytes = seen.Keep(is_long ? std::to_string(HashBytes(output.bytes)) : output.bytes);
  }
  seen.event.actions.push_back(action);
}

Stream SeenEvents::Events() {
  events_.clear();
  for (const SeenPtr& seen : listed_) events_.push_back(&seen->event);
  return {events_, {}};
}

void SeenEvents::List(const SeenPtr& seen, const Moment& now) {
  seen->event.moment = now;
  listed_.push_back(seen);
  if (listed_.size() > kMostSeenEvents) listed_.pop_front();
}

SeenEvents::Seen& SeenEvents::Current() {
  if (current_ == nullptr) {
    current_ = std::make_shared<Seen>();
    current_->event = {.node = node_, .trigger = {.kind = Trigger::Kind::kTimer}};
    List(current_, step_);
  }
  return *current_;
}

}  // namespace sim::variables
