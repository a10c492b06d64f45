// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/situations/log_tree.h"

namespace tests {

void LogTree::Elected(int64_t term, Position log_end) {
  if (log_end.term < term) elected_with_.emplace(term, log_end);  // so Holds() always ends
}

void LogTree::AddMembers(Position entry, const raft::Members& members) {
  members_.try_emplace({entry.index, entry.term}, members);
}

bool LogTree::Holds(Position end, Position entry) const {
  if (entry.index == 0) return true;
  while (entry.index <= end.index && entry.term < end.term) {
    const auto before = elected_with_.find(end.term);
    if (before == elected_with_.end()) return true;
    end = before->second;
  }
  return entry.index <= end.index && entry.term == end.term;
}

LogTree::MembersEntry LogTree::LatestMembers(Position end) const {
  for (auto it = members_.rbegin(); it != members_.rend(); ++it) {
    const Position entry{.index = it->first.first, .term = it->first.second};
    if (Holds(end, entry)) return {.entry = entry, .members = &it->second};
  }
  return {};
}

}  // namespace tests
