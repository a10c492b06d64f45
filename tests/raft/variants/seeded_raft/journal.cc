// Part of Raftlab, under the MIT License (see LICENSE).

#include "journal.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace raft {

Journal::Journal(Position base, Position covered, std::string snapshot,
                 std::vector<LogEntry> entries, Members first_members)
    : base_(base), covered_(covered), snapshot_(std::move(snapshot)) {
  members_[covered.index] = MembersIn(snapshot_).value_or(std::move(first_members));
  for (LogEntry& entry : entries) Append(std::move(entry));
}

Position Journal::PositionAt(int64_t index) const {
  return index == base_.index ? base_ : Position{.term = At(index).term, .index = index};
}

bool Journal::Agrees(Position position) const {
  if (position.index < base_.index) return true;
  return position.index <= end().index && PositionAt(position.index) == position;
}

int64_t Journal::FirstIndexFrom(int64_t term) const {
  const auto first = std::ranges::lower_bound(entries_, term, {}, &LogEntry::term);
  return base_.index + 1 + (first - entries_.begin());
}

const Members& Journal::MembersAt(int64_t index) const {
  return std::prev(members_.upper_bound(std::max(index, covered_.index)))->second;
}

void Journal::Append(LogEntry entry) {
  if (auto members = MembersIn(entry.command)) members_[end().index + 1] = *std::move(members);
  entries_.push_back(std::move(entry));
}

void Journal::RemoveFrom(int64_t index) {
  entries_.resize(index - base_.index - 1);
  members_.erase(members_.lower_bound(index), members_.end());
}

bool Journal::AreSmall(int64_t after, int64_t last) const {
  constexpr size_t kMostBytes = 400;
  size_t bytes = 0;
  for (int64_t index = after + 1; index <= last; ++index) bytes += At(index).command.size();
  return bytes <= kMostBytes;
}

void Journal::Rebase(Position covered, std::string snapshot, int64_t old_entries) {
  Members members = MembersIn(snapshot).value_or(MembersAt(covered.index));
  Position base = covered;
  if (Agrees(covered)) {
    base = PositionAt(std::max(base_.index, covered.index - old_entries));
    while (!AreSmall(base.index, covered.index)) base = PositionAt(base.index + 1);
    entries_.erase(entries_.begin(), entries_.begin() + (base.index - base_.index));
  } else {
    RemoveFrom(base_.index + 1);
  }
  members_.erase(members_.begin(), members_.upper_bound(covered.index));
  members_[covered.index] = std::move(members);
  base_ = base;
  covered_ = covered;
  snapshot_ = std::move(snapshot);
}

}  // namespace raft
