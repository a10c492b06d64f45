// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "raft/constants.h"
#include "raft/raft.h"
#include "sim/check.h"

namespace raft {

bool Raft::StartRead(std::string id) {
  sim::MutexLock lock(&mu_);
  if (role_ != Role::kLeader || IsHandingOver()) return false;
  // The read needs an entry of this term. An entry with the same members changes nothing.
  if (persistent_.log.last_term() != persistent_.current_term) Adopt(LatestMembers());
  sim::Go("reader", [this, id = std::move(id), term = persistent_.current_term] {
    const std::optional<int64_t> index = AwaitReadIndex(term);
    if (!index.has_value()) return;
    apply_channel_->Send({.kind = ApplyMsg::Kind::kRead, .index = *index, .data = id});
  });
  return true;
}

std::optional<int64_t> Raft::AwaitReadIndex(int64_t term) {
  sim::MutexLock lock(&mu_);
  const absl::Time began = sim::Now();
  log_grew_.WakeAll();  // one round of heartbeats, now, serves all waiting reads
  while (persistent_.current_term == term && role_ == Role::kLeader) {
    const bool knows_commits = persistent_.log.TermAt(commit_index_) == term;
    if (knows_commits && IsConfirmedSince(began)) return commit_index_;
    answer_came_.WaitFor(&mu_, kHeartbeatInterval);
  }
  return std::nullopt;
}

bool Raft::IsConfirmedSince(absl::Time moment) const {
  std::set<int> servers = {me_};
  for (const auto& [peer, sent] : confirmed_) {
    if (sent > moment) servers.insert(peer);
  }
  return HasMajority(servers);
}

}  // namespace raft
