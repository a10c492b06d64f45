// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/object_history.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/world/message_log.h"
#include "sim/world/world.h"

namespace sim::variables {
namespace {

using Events = std::multimap<Nanos, Lines>;

constexpr Nanos kLongPause = 1'000'000'000;

// Decides which changes belong to the object.
class ObjectFinder {
 public:
  ObjectFinder(const StateObject& object, std::span<const Write> writes)
      : subscript_('[' + object.subscript + ']'),
        is_number_(!object.subscript.starts_with('"')),
        number_(std::strtoull(object.subscript.c_str(), nullptr, 10)) {
    if (is_number_) containers_ = LikeliestContainers(writes);
  }

  bool Contains(const Write& write, const Detail& detail) const {
    if (!is_number_) return absl::StrContains(detail.path, subscript_);
    return containers_.contains(write.path) && HasNumber(write, detail);
  }

 private:
  bool HasNumber(const Write& write, const Detail& detail) const {
    if (detail.path != write.path)
      return detail.path.compare(write.path.size(), subscript_.size(), subscript_) == 0;
    const size_t end = write.begin + std::max(write.removed, write.added.size());
    return write.is_sequence && write.begin <= number_ && number_ < end;
  }

  // A small number may also be the subscript of a peer, or of a request that waits for its entry. Those
  // containers are smaller. Among equally large ones, that of the objects has the most writers. Other
  // containers that grow along with it hold further parts of the same objects.
  std::set<std::string_view> LikeliestContainers(std::span<const Write> writes) const {
    struct Container {
      size_t first_size = 0;
      size_t largest_size = 0;
      std::set<std::string_view> statements = {};
    };
    std::map<std::string_view, Container> containers;
    for (const Write& write : writes) {
      if (write.container == 0 || IsOfConstructor(write)) continue;
      Container& container =
          containers.try_emplace(write.path, Container{write.size}).first->second;
      container.largest_size = std::max(container.largest_size, write.size);
      for (const Detail& detail : write.details) {
        if (HasNumber(write, detail)) container.statements.insert(write.place);
      }
    }
    std::erase_if(containers, [](const auto& it) { return it.second.statements.empty(); });
    const auto rank = [](const auto& it) {
      return std::pair(it.second.largest_size, it.second.statements.size());
    };
    if (containers.empty()) return {};
    const auto& [likeliest, largest] = *std::ranges::max_element(containers, {}, rank);
    std::set<std::string_view> chosen = {likeliest};
    for (const auto& [path, container] : containers) {
      if (2 * (container.largest_size - container.first_size) > largest.largest_size)
        chosen.insert(path);
    }
    return chosen;
  }

  const std::string subscript_;
  const bool is_number_;
  const size_t number_;
  std::set<std::string_view> containers_;
};

// The fields of a request whose value is the object's key or number, each as "slot=3".
std::set<std::string> FieldsNaming(const StateObject& object, const LoggedCall& call) {
  std::set<std::string> naming;
  for (std::string& field : FieldsOf(*call.request)) {
    if (field.ends_with("=" + object.subscript)) naming.insert(std::move(field));
  }
  return naming;
}

// A call is about the object if an equal request has led to one of the steps, or if it names the object.
// Any field may hold the same number by chance, so a number counts only in a field that holds it in
// all of those requests.
std::vector<const LoggedCall*> CallsAbout(const StateObject& object,
                                          const std::vector<Step>& steps) {
  const MessageLog& log = *MessageLog::OfRun();
  std::set<const std::string*> requests;
  std::map<std::string, size_t> uses;  // of a field, by these requests
  for (const Step& step : steps) {
    const LoggedCall* const call = log.Find(step.first->trigger.message);
    if (call == nullptr || !HandlesMessage(step)) continue;
    if (!requests.insert(call->request).second) continue;
    for (const std::string& field : FieldsNaming(object, *call)) ++uses[field];
  }
  const bool has_key = object.subscript.starts_with('"');
  const auto names_object = [&](const std::string& field) {
    return has_key || (uses.contains(field) && uses[field] == requests.size());
  };
  std::vector<const LoggedCall*> calls;
  for (const auto& [number, call] : log.calls()) {
    const bool is_equal = requests.contains(call.request);
    if (is_equal || std::ranges::any_of(FieldsNaming(object, call), names_object))
      calls.push_back(&call);
  }
  return calls;
}

// A retry may carry newer values in its other fields. A broadcast leaves at one moment, and is no retry.
bool IsAbandoned(const LoggedCall& call, const std::vector<const LoggedCall*>& calls, Nanos end) {
  constexpr Nanos kOneMoment = 1'000'000;
  const auto is_retry = [&call](const LoggedCall* it) {
    const bool is_alike = it->method == call.method && it->from == call.from;
    return is_alike && it->sent_at > call.sent_at + kOneMoment;
  };
  return end - call.failed_at > kLongPause && std::ranges::none_of(calls, is_retry);
}

// Empty if the network has done no harm: a retry makes up for a lost request.
std::string FateOf(const LoggedCall& call, const std::vector<const LoggedCall*>& calls, Nanos end) {
  const bool has_arrived = call.arrived_at != kNever;
  if (call.is_duplicate) return has_arrived ? "arrived again, as a duplicate" : "";
  if (call.failed_at == kNever) return "";
  if (has_arrived) return absl::StrCat("arrived, but the call failed (", call.failure, ")");
  return IsAbandoned(call, calls, end)
             ? absl::StrCat("failed (", call.failure, "), and was never sent again")
             : "";
}

// Keeps the last fault of each kind.
void AddNetworkFaults(const std::vector<const LoggedCall*>& calls, Nanos since, Nanos end,
                      Events* events) {
  constexpr size_t kMostFaults = 2;
  constexpr size_t kFieldColumns = 92;
  std::set<std::string> kinds;
  for (auto later = calls.rbegin(); later != calls.rend() && kinds.size() < kMostFaults; ++later) {
    const LoggedCall& call = **later;
    const Nanos at = std::min(call.arrived_at, call.failed_at);
    const std::string fate = at < since || at > end ? "" : FateOf(call, calls, end);
    if (fate.empty() || !kinds.insert(call.method + fate).second) continue;
    events->emplace(at, Lines{absl::StrFormat("%s %s from n%d to n%d %s", ShortTime(at),
                                              call.method, call.from, call.to, fate),
                              "  " + FieldsWithin(*call.request, kFieldColumns)});
  }
}

// The last restart of each machine that had the object before. Restarts at one moment share a line.
void AddRestarts(const std::vector<Step>& steps, std::span<const Write> writes, Events* events) {
  std::map<NodeId, Nanos> first_changes;
  for (const Step& step : steps) first_changes.try_emplace(step.first->node, step.first->moment.at);
  std::map<NodeId, Nanos> boots;
  for (const Write& write : writes) {
    const auto first = first_changes.find(write.node);
    if (IsOfConstructor(write) && first != first_changes.end() && first->second < write.moment.at)
      boots[write.node] = write.moment.step_at;
  }
  std::map<Nanos, std::string> names;
  for (const auto& [node, at] : boots) absl::StrAppend(&names[at], " n", node);
  for (const auto& [at, nodes] : names)
    events->emplace(at, Lines{ShortTime(at) + nodes + " restarted"});
}

}  // namespace

Lines HistoryOf(const StateObject& object, std::span<const Write> writes, Nanos until,
                size_t rows) {
  writes = WritesUntil(writes, until);
  const ObjectFinder finder(object, writes);
  const std::vector<Step> steps =
      StepsOf(writes, [&finder](const Write& write, const Detail& detail) {
        return finder.Contains(write, detail) && !IsPointInTime(detail);
      });
  if (steps.empty()) return {};

  Events events;
  for (const Step& step : DistinctSteps(steps))
    events.emplace(step.first->moment.at, LinesOfStep(step, /*in_full=*/false));
  // Much older faults belong to steps that are folded away.
  const Nanos end = std::min(until, World::Current().now());
  AddNetworkFaults(CallsAbout(object, steps), events.begin()->first - kLongPause, end, &events);
  AddRestarts(steps, writes, &events);
  Lines lines;
  for (auto event = events.rbegin(); event != events.rend(); ++event) {
    if (!lines.empty() && lines.size() + event->second.size() > rows) break;
    lines.insert(lines.begin(), event->second.begin(), event->second.end());
  }
  return lines;
}

}  // namespace sim::variables
