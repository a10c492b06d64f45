// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/last_steps.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace sim::variables {
namespace {

// The last write of each field, by its path.
using LastWrites = std::map<std::string_view, const Write*>;

struct Restart {
  const Write* boot = nullptr;  // the first write of the constructor
  LastWrites before_crash = {};
  std::vector<const Write*> constructed = {};
};

// Has no `boot` if the machine has not restarted.
Restart LastRestartOf(NodeId node, std::span<const Write> writes) {
  Restart last;
  LastWrites fields;
  LastWrites at_crash;
  for (const Write& write : writes) {
    if (write.node != node) continue;
    if (IsPowerCut(write)) {
      if (!fields.empty()) at_crash = std::exchange(fields, {});
      continue;
    }
    if (IsOfConstructor(write) && !at_crash.empty()) last = {&write, std::exchange(at_crash, {})};
    if (IsOfConstructor(write) && last.boot != nullptr) last.constructed.push_back(&write);
    fields[write.path] = &write;
  }
  return last;
}

// Of a container, only the size is compared.
std::string StateAfter(const Write& write) {
  return write.container != 0 ? absl::StrCat("size ", write.size) : std::string(write.text);
}

Lines LinesOfRestart(const Restart& restart) {
  constexpr size_t kMostChars = 180;
  constexpr size_t kLongestValue = 24;
  Lines differences;
  for (const Write* after : restart.constructed) {
    const auto before = restart.before_crash.find(after->path);
    if (before == restart.before_crash.end()) continue;
    const std::string old = StateAfter(*before->second);
    const std::string now = StateAfter(*after);
    const bool is_plain = !old.empty() && std::max(old.size(), now.size()) <= kLongestValue;
    const bool is_time = old.starts_with('@') || now.starts_with('@');
    if (old == now || is_time) continue;
    if (is_plain)
      differences.push_back(
          absl::StrCat(std::string(ShortPath(after->path)), ": ", old, " -> ", now));
  }
  const std::string heading =
      absl::StrCat(ShortTime(restart.boot->moment.at), " n", restart.boot->node, " restarted");
  if (differences.empty()) return {heading};
  return {heading + ". Before its crash -> after its constructor:",
          "  " + JoinedWithin(differences, kMostChars)};
}

}  // namespace

Lines LastDistinctSteps(std::span<const Write> writes, const StepsWanted& wanted) {
  writes = WritesUntil(writes, wanted.until);
  const auto steps_of = [&](bool are_timers) {
    return DistinctSteps(StepsOf(writes, [&](const Write& write, const Detail& detail) {
      const bool is_new = !wanted.shown_elsewhere.contains(write.place);
      return is_new && std::ranges::count(wanted.nodes, write.node) > 0 &&
             IsPointInTime(detail) == are_timers;
    }));
  };
  std::map<const Write*, Lines, std::greater<>> all;  // a write's address gives its order
  const std::vector<Step> steps = steps_of(/*are_timers=*/false);
  const auto of_message = std::ranges::find_if(steps, HandlesMessage);
  for (auto step = steps.begin(); step != steps.end(); ++step)
    all[step->first] = LinesOfStep(*step, /*in_full=*/step == steps.begin() || step == of_message);
  for (const NodeId node : wanted.nodes) {
    const Restart restart = LastRestartOf(node, writes);
    if (restart.boot != nullptr) all[restart.boot] = LinesOfRestart(restart);
  }
  // Timers are reset all the time, so only the last step that did nothing else is shown.
  const std::vector<Step> resets =
      wanted.with_timers ? steps_of(/*are_timers=*/true) : std::vector<Step>();
  for (const Step& reset : resets) {
    const auto is_its_step = [&reset](const Step& it) {
      return IsOfSameStep(*it.first, *reset.first);
    };
    if (std::ranges::any_of(steps, is_its_step)) continue;
    all[reset.first] = LinesOfStep(reset, /*in_full=*/false);
    break;
  }

  Lines lines;
  for (const auto& [first, of_step] : all) {
    if (!lines.empty() && lines.size() + of_step.size() > wanted.rows) break;
    lines.insert(lines.end(), of_step.begin(), of_step.end());
  }
  return lines;
}

}  // namespace sim::variables
