// Part of Raftlab, under the MIT License (see LICENSE).

#include "node.h"

#include <algorithm>

#include "leader.h"

namespace raft {

namespace {

Members FirstMembers(int servers, const Options& options) {
  Members members;
  for (int server = 0; server < servers; ++server) members.voters.insert(server);
  if (options.founders.has_value()) members.voters = *options.founders;
  return members;
}

}  // namespace

Node::Node(std::vector<labrpc::ClientEnd> ends, int id, Persister& persister,
           const Options& options)
    : peers(std::move(ends)),
      me(id),
      has_founders(options.founders.has_value()),
      state(ReadDurable(persister, FirstMembers(std::ssize(peers), options))),
      design(DrawDesign(options, &state.term)),
      disk(state, design, persister, mutex),
      delivered(state.journal.covered().index) {
  ResetTimer();
}

void Node::Begin(std::shared_ptr<Task> task) {
  if (leader() != nullptr) {
    sim::Log(sim::Topic::kRole, "follower term=%d", state.term);
    ResetTimer();
  }
  task_ = std::move(task);
  ++tasks_;
}

Leader* Node::leader() const { return dynamic_cast<Leader*>(task_.get()); }

void Node::Drive() {
  for (bool again = true; again;) {
    const std::shared_ptr<Task> task = task_;  // it must outlive Act()
    if (task != nullptr) task->Act();
    again = disk.Flush() || task != task_;
  }
  if (delivered < state.commit) deliverable.WakeAll();
  if (NextDue() < alarm_) alarm_moved_.WakeAll();
}

void Node::SeeTerm(int64_t term) {
  if (term <= state.term) return;
  state.term = term;
  state.vote = -1;
  leader_heard = absl::InfinitePast();
  Begin(nullptr);
  sim::Log(sim::Topic::kTerm, "term=%d", term);
  disk.NoteBallotChange();
}

void Node::ResetTimer() {
  timeout = sim::Now() + sim::Random::Duration(design.shortest_timeout, design.longest_timeout);
}

bool Node::HasMajority(const std::function<bool(int)>& counts) const {
  const auto has_majority_of = [&counts](const std::set<int>& voters) {
    return 2 * std::ranges::count_if(voters, std::cref(counts)) > std::ssize(voters);
  };
  const Members& members = state.journal.members();
  return has_majority_of(members.voters) &&
         (members.old_voters.empty() || has_majority_of(members.old_voters));
}

void Node::RunClock(const std::function<void()>& on_timeout) {
  sim::MutexLock lock(&mutex);
  while (true) {
    if (leader() == nullptr && sim::Now() >= timeout) on_timeout();
    Drive();
    if (const absl::Duration tick = design.tick.Make(); tick > absl::ZeroDuration()) {
      sim::CondVar().WaitFor(&mutex, tick);
    } else {
      alarm_ = NextDue();
      alarm_moved_.WaitFor(&mutex, alarm_ - sim::Now());
    }
  }
}

absl::Time Node::NextDue() const {
  const absl::Time due = task_ == nullptr ? absl::InfiniteFuture() : task_->NextDue();
  // A leader without followers has nothing to do, so it looks again after a timeout.
  return std::min(due, leader() == nullptr ? timeout : sim::Now() + design.longest_timeout);
}

}  // namespace raft
