// Part of Raftlab, under the MIT License (see LICENSE).
//
// The proposer (section 2.2). Phase 1 finds a value that may be chosen already, and stops all lower
// ballots. Phase 2 then proposes that value, or any value if there is none.

#include <algorithm>
#include <memory>
#include <optional>

#include "paxos/paxos.h"
#include "sim/channel.h"
#include "sim/sim.h"

namespace paxos {

namespace {

// A proposer waits at most this long for the answers to a request.
constexpr absl::Duration kPatience = absl::Milliseconds(300);

}  // namespace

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
  if (decided_.contains(slot)) return std::nullopt;
  if (slot < FirstKept()) return std::nullopt;  // [PB]
  Acceptor& own = state_.acceptors[slot];
  highest_round_ = std::max(highest_round_, own.promised.round) + 1;
  // This server's own acceptor is the first one to promise the ballot.
  own.promised = {.round = highest_round_, .server = me_};
  // [PB] The promise is saved before any message leaves. So the server cannot use the same ballot
  // again after a crash.
  Save();
  return own.promised;
}

std::string Paxos::ValueToPropose(const std::vector<PrepareReply>& promises,
                                  const std::string& own) {
  // If a value is chosen, each proposal with a higher ballot has this value (P2b). And two
  // majorities share an acceptor. So the highest ballot in the promises has the chosen value.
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

}  // namespace paxos
