// Part of Raftlab, under the MIT License (see LICENSE).

#include "reads.h"

namespace raft {

void Reads::Add(Answer answer) {
  waiting_.push_back({.round = round_ + 1, .answer = std::move(answer)});
}

void Reads::Act(const std::function<bool(int64_t round)>& is_confirmed) {
  if (waiting_.empty()) return;
  if (!node_.design.shares_rounds.Make() || is_confirmed(round_)) round_ = waiting_.back().round;
  const Durable& state = node_.state;
  if (state.journal.PositionAt(state.commit).term != state.term) return;
  for (Read& read : waiting_) read.commit = read.commit.value_or(state.commit);
  while (!waiting_.empty() && is_confirmed(waiting_.front().round)) {
    waiting_.front().answer(IndexOf(waiting_.front()));
    waiting_.pop_front();
  }
}

int64_t Reads::IndexOf(const Read& read) const {
  const Design::ReadIndex index = node_.design.read_index.Make();
  if (index == Design::ReadIndex::kCommitAtStart) return *read.commit;
  if (index == Design::ReadIndex::kCommitAtEnd) return node_.state.commit;
  return node_.state.journal.end().index;
}

}  // namespace raft
