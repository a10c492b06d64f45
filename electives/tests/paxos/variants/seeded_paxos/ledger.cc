// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/ledger.h"

#include <algorithm>

#include "labgob/labgob.h"

namespace paxos {

Ledger::Ledger(const SlotChoices& choices, Monitor* monitor, size_t servers,
               raft::Persister* persister)
    : choices_(choices),
      monitor_(*monitor),
      persister_(persister),
      disk_(monitor, choices.save_delay, [this] { Save(); }) {
  if (!persister->booted_state().empty()) {
    pages_ = labgob::Decode<Pages>(persister->booted_state()).value();
  }
  pages_.done.resize(servers);
  Forget();
}

Vote Ledger::VoteOf(int64_t slot) const {
  const auto vote = pages_.votes.find(slot);
  return vote == pages_.votes.end() ? Vote{} : vote->second;
}

PrepareReply Ledger::Promise(const PrepareArgs& args) {
  if (IsForgotten(args.slot)) return {};
  Vote& vote = pages_.votes[args.slot];
  const bool rises = args.ballot > vote.promised;
  if (rises || choices_.saves_refusals) disk_.NoteChange();
  if (!rises && !(choices_.promises_twice && args.ballot == vote.promised)) {
    return {.promised = vote.promised};
  }
  vote.promised = args.ballot;
  return {.ok = true, .promised = vote.promised, .accepted = vote.accepted};
}

AcceptReply Ledger::Accept(const AcceptArgs& args) {
  if (IsForgotten(args.slot)) return {};
  Vote& vote = pages_.votes[args.slot];
  const Ballot& ballot = args.proposal.ballot;
  const bool ok = choices_.accepts_unpromised ? ballot >= vote.promised : ballot == vote.promised;
  if ((ok && ballot != vote.accepted.ballot) || choices_.saves_refusals) disk_.NoteChange();
  if (ok) vote = {.promised = ballot, .accepted = args.proposal};
  return {.ok = ok, .promised = vote.promised};
}

void Ledger::Store(int64_t slot, const Proposal& reported) {
  const Vote vote = VoteOf(slot);
  if (reported.ballot <= vote.accepted.ballot || reported.ballot >= vote.promised) return;
  pages_.votes[slot].accepted = reported;
  disk_.NoteChange();
}

void Ledger::NoteDecision(int64_t slot, const std::string& value) {
  pages_.decided[slot] = value;
  if (choices_.saves_decisions) disk_.NoteChange();
}

void Ledger::NoteRound(int64_t round) {
  if (round <= pages_.used_round) return;
  pages_.used_round = round;
  disk_.NoteChange();
}

void Ledger::MergeDone(const std::vector<int64_t>& done) {
  const int64_t before = std::ranges::min(pages_.done);
  for (size_t server = 0; server < done.size(); ++server) {
    if (done[server] <= pages_.done[server]) continue;
    pages_.done[server] = done[server];
    disk_.NoteChange();
  }
  if (std::ranges::min(pages_.done) == before) return;
  if (choices_.forget_delay == absl::ZeroDuration()) return Forget();
  monitor_.Go("sweeper", [this] {
    monitor_.SleepFor(choices_.forget_delay);
    Forget();
  });
}

void Ledger::Forget() {
  const int64_t first = std::ranges::min(pages_.done) + 1;
  if (first == pages_.first_kept) return;
  pages_.first_kept = first;
  pages_.votes.erase(pages_.votes.begin(), pages_.votes.lower_bound(first));
  pages_.decided.erase(pages_.decided.begin(), pages_.decided.lower_bound(first));
  // The saved Done() numbers are enough to forget these slots again after a restart.
  if (choices_.saves_after_forgetting) disk_.NoteChange();
}

void Ledger::Save() {
  Pages pages = pages_;
  if (!choices_.saves_decisions) pages.decided.clear();
  monitor_.Outside([&] { persister_->Save(labgob::Encode(pages)); });
}

}  // namespace paxos
