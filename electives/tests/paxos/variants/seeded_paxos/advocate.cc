// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/advocate.h"

#include <algorithm>
#include <memory>
#include <numeric>

#include "paxos/poll.h"
#include "sim/sim.h"

namespace paxos {

void Advocate::Begin(int64_t slot, const std::string& value) {
  if (!busy_.insert(slot).second) return;
  monitor_.Go("advocate", [this, slot, value] {
    for (absl::Duration pause = choices_.first_pause; !ledger_.IsForgotten(slot); pause *= 2) {
      const absl::Time began = sim::Now();
      if (const auto chosen = TryBallot(slot, value)) herald_.Proclaim(slot, *chosen);
      if (ledger_.IsDecided(slot)) break;
      // A rival needs about as long for its ballot, and must fit into the pause.
      const absl::Duration length = sim::Now() - began;
      pause = std::clamp(pause, length, std::max(choices_.longest_pause, 4 * length));
      monitor_.SleepFor(sim::Random::Duration(absl::ZeroDuration(), pause));
      if (ledger_.IsDecided(slot)) break;
    }
    busy_.erase(slot);
  });
}

std::optional<std::string> Advocate::TryBallot(int64_t slot, const std::string& own_value) {
  const Ballot ballot = TakeBallot(slot);
  const std::optional<Promises> promises = CollectPromises({.slot = slot, .ballot = ballot});
  if (!promises.has_value() || ledger_.IsForgotten(slot)) return std::nullopt;
  Proposal highest{.value = own_value};
  size_t holders = 0;
  for (const auto& [acceptor, accepted] : *promises) {
    if (accepted.ballot > highest.ballot) {
      highest = accepted;
      holders = 0;
    }
    if (accepted.ballot.round > 0 && accepted.ballot == highest.ballot) ++holders;
  }
  if (choices_.skips_phase_2 && holders >= majority()) return highest.value;
  if (!CollectAccepts({slot, {ballot, highest.value}}, *promises)) return std::nullopt;
  return highest.value;
}

Ballot Advocate::TakeBallot(int64_t slot) {
  int64_t& round = HighestRound(slot);
  round = std::max({round, booted_round_, ledger_.VoteOf(slot).promised.round});
  round += choices_.round_step;
  if (choices_.saves_round) ledger_.NoteRound(round);
  return {.round = round, .server = me_};
}

std::optional<Advocate::Promises> Advocate::CollectPromises(const PrepareArgs& args) {
  const auto promises = std::make_shared<Promises>();
  std::optional<PrepareReply> own;
  if (choices_.own == SlotChoices::Own::kFirst) own = ledger_.Promise(args);
  ledger_.AwaitSaved();
  Poll poll(choices_, AcceptorsInOrder(), majority(),
            [=, this](int acceptor) -> std::optional<bool> {
              sim::MutexLock lock(&monitor_);
              std::optional<PrepareReply> reply;
              if (IsLocal(acceptor)) {
                reply = own.has_value() ? *own : ledger_.Promise(args);
                ledger_.AwaitSaved();
              } else {
                reply = monitor_.Call<PrepareReply>(peers_[acceptor], "Paxos.Prepare", args);
              }
              if (!reply.has_value()) return std::nullopt;
              if (reply->ok) (*promises)[acceptor] = reply->accepted;
              if (reply->ok && choices_.stores_reports) ledger_.Store(args.slot, reply->accepted);
              if (reply->promised > args.ballot) NoteRival(args.slot, reply->promised);
              return reply->ok;
            });
  const std::optional<std::set<int>> counted = monitor_.Outside([&] { return poll.Run(); });
  if (!counted.has_value()) return std::nullopt;
  Promises result;
  for (const int acceptor : *counted) result[acceptor] = promises->at(acceptor);
  return result;
}

bool Advocate::CollectAccepts(const AcceptArgs& args, const Promises& promises) {
  std::vector<int> acceptors = AcceptorsInOrder();
  if (choices_.promisers_first) {
    const auto rest = std::stable_partition(acceptors.begin(), acceptors.end(),
                                            [&](int one) { return promises.contains(one); });
    if (choices_.accept_to_promisers) acceptors.erase(rest, acceptors.end());
  }
  Poll poll(choices_, acceptors, majority(), [=, this](int acceptor) -> std::optional<bool> {
    sim::MutexLock lock(&monitor_);
    std::optional<AcceptReply> reply;
    if (IsLocal(acceptor)) {
      reply = ledger_.Accept(args);
      ledger_.AwaitSaved();
      if (reply->ok) herald_.ReportAccepted(args);
    } else {
      reply = monitor_.Call<AcceptReply>(peers_[acceptor], "Paxos.Accept", args);
    }
    if (!reply.has_value()) return std::nullopt;
    if (reply->promised > args.proposal.ballot) NoteRival(args.slot, reply->promised);
    return reply->ok;
  });
  return monitor_.Outside([&] { return poll.Run(); }).has_value();
}

std::vector<int> Advocate::AcceptorsInOrder() const {
  std::vector<int> order(peers_.size());
  std::iota(order.begin(), order.end(), 0);
  if (choices_.descends) std::ranges::reverse(order);
  for (int last = std::ssize(order) - 1; choices_.shuffles && last > 0; --last) {
    std::swap(order[last], order[sim::Random::Int(0, last)]);
  }
  if (choices_.own == SlotChoices::Own::kByMessage) return order;
  std::erase(order, me_);
  order.insert(choices_.own == SlotChoices::Own::kFirst ? order.begin() : order.end(), me_);
  return order;
}

bool Advocate::IsLocal(int acceptor) const {
  return acceptor == me_ && choices_.own != SlotChoices::Own::kByMessage;
}

void Advocate::NoteRival(int64_t slot, const Ballot& ballot) {
  HighestRound(slot) = std::max(HighestRound(slot), ballot.round);
  if (choices_.promises_refusals) ledger_.Promise({.slot = slot, .ballot = ballot});
}

}  // namespace paxos
