// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/mapreduce/job_state.h"

#include <algorithm>

#include "absl/strings/escaping.h"

namespace tests {

bool JobState::HasFault() const {
  return !has_good_network || std::ranges::any_of(machines, &JobMachine::has_failed);
}

bool JobState::HasAnyReturned() const {
  return std::ranges::any_of(machines, &JobMachine::has_returned);
}

bool JobState::IsOver() const { return !FindLingering().has_value(); }

std::optional<sim::NodeId> JobState::FindLingering() const {
  const auto found = std::ranges::find_if(machines, [](const JobMachine& machine) {
    const bool is_on =
        machine.power == JobMachine::Power::kRunning || machine.power == JobMachine::Power::kPaused;
    return is_on && !machine.has_returned && !machine.is_too_late;
  });
  if (found == machines.end()) return std::nullopt;
  return static_cast<sim::NodeId>(found - machines.begin());
}

std::vector<const Attempt*> JobState::AttemptsAt(Task task) const {
  std::vector<const Attempt*> found;
  for (const Attempt& attempt : attempts) {
    if (attempt.task == task) found.push_back(&attempt);
  }
  return found;
}

bool JobState::IsAlive(const Attempt& attempt) const {
  const JobMachine& worker = machines[attempt.worker];
  return worker.power != JobMachine::Power::kCrashed && worker.life == attempt.life;
}

const SharedFile* JobState::Find(const std::string& name) const {
  const auto found = files.find(name);
  return found == files.end() ? nullptr : &found->second;
}

const std::string& TargetOf(const mapreduce::Request& request) {
  return request.action == mapreduce::Action::kRename ? request.text : request.name;
}

std::string InQuotes(std::string_view bytes) {
  constexpr size_t kMostBytes = 60;
  return "\"" + absl::CHexEscape(std::string(bytes.substr(0, kMostBytes))) +
         (bytes.size() > kMostBytes ? "...\"" : "\"");
}

}  // namespace tests
