// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft.h"

#include <utility>

#include "campaign.h"
#include "leader.h"

namespace raft {

Raft::Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
           ApplyChannel* apply_channel, const Options& options)
    : node_(std::move(peers), me, *persister, options),
      receiver_(node_),
      courier_(node_, *apply_channel) {
  sim::Go("courier", [this] { courier_.Run(); });
  sim::Go("clock", [this] {
    using enum Campaign::Kind;
    node_.RunClock([this] {
      Campaign::Begin(node_, node_.design.asks_for_pre_votes.Make() ? kPreVote : kElection);
    });
  });
  if (!node_.disk.in_background()) return;
  sim::Go("disk", [this] {
    sim::MutexLock lock(&node_.mutex);
    while (true) {
      node_.disk.SaveNextChanges();
      node_.Drive();
    }
  });
}

Raft::State Raft::GetState() {
  sim::MutexLock lock(&node_.mutex);
  const State state{.term = node_.state.term, .is_leader = node_.leader() != nullptr};
  node_.disk.AwaitBallot();
  return state;
}

Raft::StartResult Raft::Start(std::string command) {
  return Propose([&command](Leader& leader) { return leader.Append(std::move(command)); });
}

void Raft::Snapshot(int64_t index, std::string snapshot) {
  sim::MutexLock lock(&node_.mutex);
  Journal& journal = node_.state.journal;
  const int64_t covered = journal.covered().index;
  const bool covers_few = index <= covered + node_.design.uncompacted_entries.Make();
  if (covers_few && journal.AreSmall(covered, index)) return;
  if (node_.has_founders) snapshot.insert(0, ToBytes(journal.MembersAt(index)));
  journal.Rebase(journal.PositionAt(index), std::move(snapshot), node_.design.old_entries.Make());
  node_.disk.NoteLogChange();
  node_.Drive();
}

bool Raft::TransferLeadership(int successor) {
  sim::MutexLock lock(&node_.mutex);
  if (node_.leader() == nullptr || !node_.leader()->HandOver(successor)) return false;
  node_.Drive();
  return true;
}

Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  return Propose([=](Leader& leader) { return leader.ChangeMembers(change, server); });
}

Raft::StartResult Raft::ReplaceVoters(const std::set<int>& voters) {
  return Propose([&voters](Leader& leader) { return leader.ReplaceVoters(voters); });
}

bool Raft::StartRead(std::string id) {
  sim::MutexLock lock(&node_.mutex);
  if (node_.leader() == nullptr) return false;
  if (node_.leader()->is_handing_over() && !node_.design.reads_during_transfer.Make()) return false;
  node_.leader()->Read(
      [this, id = std::move(id)](int64_t index) { courier_.AnswerRead(id, index); });
  node_.Drive();
  return true;
}

Raft::StartResult Raft::Propose(const std::function<int64_t(Leader&)>& append) {
  sim::MutexLock lock(&node_.mutex);
  StartResult result{.term = node_.state.term};
  if (Leader* leader = node_.leader(); leader != nullptr && !leader->is_handing_over()) {
    result.is_leader = true;
    result.index = append(*leader);
    node_.Drive();
  }
  node_.disk.AwaitBallot();
  return result;
}

}  // namespace raft
