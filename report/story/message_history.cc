// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/message_history.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "labgob/labgob.h"
#include "sim/report_to_test.h"

namespace sim::variables {
namespace {

constexpr size_t kMostSenders = 2;
constexpr size_t kMostLostReplies = 2;
constexpr size_t kMostChanges = 2;

// The event and all before it, the latest first.
std::vector<const Event*> BackFrom(const Event& event, const Stream& stream) {
  return {std::find(stream.events.rbegin(), stream.events.rend(), &event), stream.events.rend()};
}

// A request has its number only at its receiver, so its sender is the last one with the same bytes.
SelectedEvent SenderOf(const Event& event, const Stream& stream) {
  const Trigger& trigger = event.trigger;
  if (trigger.message == 0) return {};
  const bool is_request = trigger.kind == Trigger::Kind::kRequest;
  for (const Event* const other : BackFrom(event, stream)) {
    if (other == &event || other->node != trigger.peer) continue;
    if (!is_request && other->trigger.message == trigger.message) return {other};
    for (const Action& action : other->actions) {
      const bool is_call = action.kind == Output::Kind::kSend && action.peer == event.node;
      const bool is_same = action.name == trigger.name && action.bytes == trigger.request;
      if (is_request && is_call && is_same) return {.event = other, .action = &action};
    }
  }
  return {};
}

// What a save or a report replaces. A server may show several values, each with a name.
std::string SubjectOf(const Action& action) {
  if (action.name != kShownEvent) return std::string(action.name);
  const auto shown = labgob::Decode<std::pair<std::string, std::string>>(action.bytes);
  return shown.ok() ? shown->first : "";
}

}  // namespace

std::vector<SelectedEvent> SendersOf(const Event& event, const Stream& stream) {
  std::vector<SelectedEvent> marks;
  for (const Event* last = &event; marks.size() < kMostSenders;) {
    const SelectedEvent sender = SenderOf(*last, stream);
    if (sender.event == nullptr) break;
    marks.push_back(sender);
    last = sender.event;
  }
  return marks;
}

std::vector<SelectedEvent> LostRepliesBefore(const Event& last_try, const Stream& stream) {
  std::vector<SelectedEvent> marks;
  for (const Event* const event : BackFrom(last_try, stream)) {
    if (event->node != last_try.node) continue;
    const bool begins_operation = event->trigger.kind == Trigger::Kind::kCallOfTest;
    if (begins_operation || marks.size() == 2 * kMostLostReplies) break;
    if (event->trigger.kind != Trigger::Kind::kLostCall) continue;
    const SelectedEvent handler = SenderOf(*event, stream);
    if (handler.event != nullptr) marks.insert(marks.end(), {{event}, handler});
  }
  return marks;
}

std::vector<SelectedEvent> ChangesBefore(const SelectedEvent& answer, const Stream& stream) {
  std::vector<SelectedEvent> marks;
  std::map<std::string, std::string_view> known;  // after a restart, the old state is not new
  for (const Event* const event : stream.events) {
    if (event->node != answer.event->node) continue;
    for (const Action& action : event->actions) {
      const bool is_state =
          action.kind == Output::Kind::kPersist || action.kind == Output::Kind::kEvent;
      if (!is_state || action.at > answer.action->at) continue;
      if (std::exchange(known[SubjectOf(action)], action.bytes) == action.bytes) continue;
      if (marks.empty() || marks.back().event != event) marks.push_back({event});
      marks.back().action = &action;  // an event may pass through several states
    }
  }
  if (marks.size() > kMostChanges) marks.erase(marks.begin(), marks.end() - kMostChanges);
  return marks;
}

}  // namespace sim::variables
