// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/paxos.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/channel.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace paxos {

// A proposer waits at most this long for the answers to a request.
constexpr absl::Duration kPatience = absl::Milliseconds(300);
// The longest pause after a failed proposal: at first, and after many of them.
constexpr absl::Duration kFirstPause = absl::Milliseconds(5);
constexpr absl::Duration kLongestPause = absl::Milliseconds(500);

Paxos::Paxos(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
             DecisionChannel* decisions)
    : peers_(std::move(peers)), me_(me), persister_(persister), decisions_(decisions) {
  {
    sim::MutexLock lock(&mu_);
    state_.done.resize(peers_.size());
    Restore();
  }
  labrpc::Service service("Paxos");
  service.Handle("Prepare", this, &Paxos::Prepare);
  service.Handle("Accept", this, &Paxos::Accept);
  service.Handle("Learn", this, &Paxos::Learn);
  labrpc::Serve(service);
}

void Paxos::Start(int64_t slot, std::string value) {
  sim::Go("proposer", [this, slot, value = std::move(value)] { Propose(slot, value); });
}

// ---- PA: the proposer. ----

void Paxos::Propose(int64_t slot, const std::string& value) {
  absl::Duration pause = kFirstPause;
  while (const std::optional<Ballot> ballot = NewBallot(slot)) {
    // Phase 1: a majority must promise to refuse all lower ballots.
    const std::vector<PrepareReply> promises = AskAcceptors(
        "Paxos.Prepare", &Paxos::Prepare, PrepareArgs{.slot = slot, .ballot = *ballot});
    if (IsMajority(promises.size())) {
      // Phase 2: a majority must accept the proposal. Then its value is chosen.
      const Proposal proposal{.ballot = *ballot, .value = ValueToPropose(promises, value)};
      const std::vector<AcceptReply> acceptances = AskAcceptors(
          "Paxos.Accept", &Paxos::Accept, AcceptArgs{.slot = slot, .proposal = proposal});
      if (IsMajority(acceptances.size())) return Announce(slot, proposal.value);
    }
    // Another proposer has a higher ballot, or no majority can be reached. Two proposers could
    // overtake each other for ever (section 2.4), so each waits for a random time.
    sim::SleepFor(sim::Random::Duration(absl::ZeroDuration(), pause));
    pause = std::min(2 * pause, kLongestPause);
  }
}

std::optional<Ballot> Paxos::NewBallot(int64_t slot) {
  sim::MutexLock lock(&mu_);
  if (slot < FirstKept() || decided_.contains(slot)) return std::nullopt;
  Acceptor& own = state_.acceptors[slot];
  highest_round_ = std::max(highest_round_, own.promised.round) + 1;
  // This server's own acceptor is the first one to promise the ballot. The promise is saved before
  // any message leaves, so the server cannot use the same ballot again after a crash.
  own.promised = {.round = highest_round_, .server = me_};
  Save();
  return own.promised;
}

std::string Paxos::ValueToPropose(const std::vector<PrepareReply>& promises,
                                  const std::string& own) {
  Proposal highest;
  for (const PrepareReply& promise : promises) {
    if (promise.accepted.ballot > highest.ballot) highest = promise.accepted;
  }
  return highest.ballot == Ballot{} ? own : highest.value;
}

template <class Reply, class Args>
std::vector<Reply> Paxos::AskAcceptors(std::string_view method, Reply (Paxos::*own)(const Args&),
                                       const Args& args) {
  // Late replies still come after this function has returned, so the fibers share the channel.
  const auto replies = std::make_shared<sim::Channel<Reply>>(peers_.size());
  for (int peer = 0; peer < static_cast<int>(peers_.size()); ++peer) {
    sim::Go("proposer", [this, replies, peer, method, own, args] {
      const std::optional<Reply> reply =
          peer == me_ ? (this->*own)(args) : peers_[peer].Call<Reply>(method, args);
      if (reply.has_value()) replies->Send(*reply);
    });
  }
  std::vector<Reply> yes;
  const absl::Time end = sim::Now() + kPatience;
  for (size_t left = peers_.size(); left > 0 && !IsMajority(yes.size()); --left) {
    const std::optional<Reply> reply = replies->ReceiveFor(end - sim::Now());
    if (!reply.has_value()) break;
    HearOf(reply->promised);
    if (reply->ok) yes.push_back(*reply);
  }
  return yes;
}

void Paxos::HearOf(const Ballot& ballot) {
  sim::MutexLock lock(&mu_);
  highest_round_ = std::max(highest_round_, ballot.round);
}

// ---- PA: the acceptor. ----

PrepareReply Paxos::Prepare(const PrepareArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.slot < FirstKept()) return {.ok = false};  // a forgotten slot is not an empty one
  Acceptor& acceptor = state_.acceptors[args.slot];
  if (args.ballot < acceptor.promised) return {.ok = false, .promised = acceptor.promised};
  acceptor.promised = args.ballot;
  Save();
  return {.ok = true, .promised = acceptor.promised, .accepted = acceptor.accepted};
}

AcceptReply Paxos::Accept(const AcceptArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.slot < FirstKept()) return {.ok = false};
  Acceptor& acceptor = state_.acceptors[args.slot];
  if (args.proposal.ballot < acceptor.promised) return {.ok = false, .promised = acceptor.promised};
  acceptor.promised = args.proposal.ballot;  // to accept a proposal is a promise, too
  acceptor.accepted = args.proposal;
  Save();
  return {.ok = true, .promised = acceptor.promised};
}

// ---- PA: the learner. ----

LearnReply Paxos::Learn(const LearnArgs& args) {
  Decide(args.slot, args.value);
  sim::MutexLock lock(&mu_);
  HearDone(args.done);
  return {.done = state_.done};
}

void Paxos::Announce(int64_t slot, const std::string& value) {
  for (int peer = 0; peer < static_cast<int>(peers_.size()); ++peer) {
    if (peer != me_) sim::Go("teacher", [this, peer, slot, value] { Teach(peer, slot, value); });
  }
  Decide(slot, value);
}

void Paxos::Decide(int64_t slot, const std::string& value) {
  {
    sim::MutexLock lock(&mu_);
    if (slot < FirstKept() || !decided_.insert(slot).second) return;
  }
  decisions_->Send({.slot = slot, .value = value});
}

void Paxos::Teach(int peer, int64_t slot, const std::string& value) {
  for (absl::Duration pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
    LearnArgs args{.slot = slot, .value = value};
    {
      sim::MutexLock lock(&mu_);
      if (slot < FirstKept()) return;
      args.done = state_.done;
    }
    const std::optional<LearnReply> reply = peers_[peer].Call<LearnReply>("Paxos.Learn", args);
    if (reply.has_value()) {
      sim::MutexLock lock(&mu_);
      return HearDone(reply->done);
    }
    sim::SleepFor(pause);
  }
}

// ---- PB: saving and forgetting. ----

void Paxos::Save() { persister_->Save(labgob::Encode(state_)); }

void Paxos::Restore() {
  if (persister_->booted_state().empty()) return;  // the first boot
  absl::StatusOr<PersistentState> saved =
      labgob::Decode<PersistentState>(persister_->booted_state());
  SIM_REQUIRE(saved.ok(), saved.status().ToString());
  state_ = *std::move(saved);
}

void Paxos::HearDone(const std::vector<int64_t>& done) {
  const std::vector<int64_t> before = state_.done;
  for (size_t server = 0; server < done.size(); ++server) {
    state_.done[server] = std::max(state_.done[server], done[server]);
  }
  if (state_.done == before) return;
  state_.acceptors.erase(state_.acceptors.begin(), state_.acceptors.lower_bound(FirstKept()));
  decided_.erase(decided_.begin(), decided_.lower_bound(FirstKept()));
  Save();
}

int64_t Paxos::FirstKept() const { return 1 + *std::ranges::min_element(state_.done); }

void Paxos::Done(int64_t slot) {
  sim::MutexLock lock(&mu_);
  std::vector<int64_t> done = state_.done;
  done[me_] = slot;
  HearDone(done);
}

int64_t Paxos::Min() {
  sim::MutexLock lock(&mu_);
  return FirstKept();
}

}  // namespace paxos
