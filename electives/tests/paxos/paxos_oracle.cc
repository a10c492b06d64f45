// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/paxos_oracle.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/world/occasions.h"
#include "sim/world/scripted_run.h"
#include "tests/paxos/rules.h"

namespace tests {
namespace {

using labrpc::Call;
using paxos::Ballot;
using sim::NodeId;

constexpr Ballot kNone;

// The highest ballot in the map, or round 0.
template <class Value>
Ballot Highest(const std::map<Ballot, Value>& ballots) {
  return ballots.empty() ? kNone : ballots.rbegin()->first;
}

}  // namespace

PaxosOracle::PaxosOracle(sim::World& world, int servers)
    : world_(world), servers_(servers), saves_({.first = 0, .count = servers}) {}

void PaxosOracle::Watch(absl::FunctionRef<void()> check) {
  if (is_silent_) return;
  try {
    check();
  } catch (const SilentFailure&) {
    is_silent_ = true;
  }
}

void PaxosOracle::Moved(const Call& call) {
  Watch([&] { Check(call); });
}

void PaxosOracle::Check(const Call& call) {
  const Moment now = Now();
  if (call.method == "Paxos.Prepare") {
    has_seen_prepare_ = true;
    const auto args = ReadMessage<paxos::PrepareArgs>(call.args);
    last_slot_ = args.slot;
    if (call.state == Call::State::kRequestSent) Use(call.from, args.slot, args.ballot, now);
    if (call.state == Call::State::kHandling) {
      RequestArrived(call, args.slot, args.ballot, /*offers=*/false, now);
    }
    if (call.state == Call::State::kReplySent) PrepareAnswered(call, now);
    if (call.state == Call::State::kReplied) PromiseArrived(call, now);
  } else if (call.method == "Paxos.Accept") {
    const auto args = ReadMessage<paxos::AcceptArgs>(call.args);
    last_slot_ = args.slot;
    if (call.state == Call::State::kRequestSent) Proposed(call, now);
    if (call.state == Call::State::kHandling) {
      RequestArrived(call, args.slot, args.proposal.ballot, /*offers=*/true, now);
    }
    if (call.state == Call::State::kReplySent) AcceptAnswered(call, now);
    if (call.state == Call::State::kReplied) {
      const Ballot promised = ReadMessage<paxos::AcceptReply>(call.reply).promised;
      slots_[args.slot].acceptors[call.from].asked.emplace(promised, now);
    }
  } else if (call.method == "Paxos.Learn" && call.state == Call::State::kRequestSent) {
    const auto args = ReadMessage<paxos::LearnArgs>(call.args);
    last_slot_ = args.slot;
    CheckChosen(args.slot, args.value,
                absl::StrFormat("n%d told n%d that %s is chosen for slot %d", call.from, call.to,
                                ShownValue(args.value), args.slot),
                now);
  } else if (call.method != "Paxos.Learn" && own_methods_.insert(call.method).second) {
    const std::string text = absl::StrFormat(
        "%s is none of the messages in paxos/messages.h. So the tests "
        "assume that it tells others what a server has accepted",
        call.method);
    world_.Remark({.kind = sim::Warning::Kind::kUnknownRpc, .text = text, .subject = call.method});
  }
}

void PaxosOracle::Keeps(NodeId node, int64_t min) {
  Kept& kept = kept_[node];
  const int life = world_.incarnation(node);
  if (life != kept.life || min > kept.min) kept = {.life = life, .min = min, .said = Now()};
}

const PaxosOracle::Kept* PaxosOracle::ForgottenBy(NodeId node, int64_t slot) const {
  const auto kept = kept_.find(node);
  if (kept == kept_.end() || kept->second.life != world_.incarnation(node)) return nullptr;
  return slot < kept->second.min ? &kept->second : nullptr;
}

// ---- Proposers. ----

PaxosOracle::Round& PaxosOracle::Use(NodeId proposer, int64_t slot, const Ballot& ballot,
                                     Moment now) {
  if (ballot.round < 1) {
    sim::Fail(paxos_rules::kMessageFields,
              absl::StrFormat("n%d asks with a ballot of round %d", proposer, ballot.round),
              {.advice = "The first round is 1, because round 0 means that there is no ballot "
                         "(paxos/messages.h)."});
  }
  Round& round = slots_[slot].rounds[ballot];
  if (round.proposer == -1) {
    round.proposer = proposer;
    round.began = now;
    const Kept* const kept = ForgottenBy(proposer, slot);
    if (kept != nullptr && absl::Nanoseconds(sim::MachineTime(proposer, now.at) - kept->said.at) >
                               paxos_rules::kRefuseForgotten.time()) {
      FailForMessage(
          paxos_rules::kRefuseForgotten, {kept->said},
          absl::StrFormat("n%d begins ballot %s for slot %d, but its Min() returned %d at %.3f s",
                          proposer, Shown(ballot), slot, kept->min, Seconds(kept->said)),
          {.advice = "A server proposes nothing for a forgotten slot."});
    }
  }
  if (round.proposer == proposer) return round;
  FailForMessage(
      paxos_rules::kOwnBallot, {round.began},
      absl::StrFormat("n%d uses ballot %s for slot %d, and n%d has used it at %.3f s", proposer,
                      Shown(ballot), slot, round.proposer, Seconds(round.began)),
      {.citation = "Two proposers never have the same ballot (section 2.5)."});
  throw SilentFailure();  // all other checks need one proposal for each ballot
}

void PaxosOracle::Proposed(const Call& call, Moment now) {
  const auto args = ReadMessage<paxos::AcceptArgs>(call.args);
  const auto& [ballot, value] = args.proposal;
  Round& round = Use(call.from, args.slot, ballot, now);
  if (round.value == value) return;
  if (round.value.has_value()) {
    FailForMessage(
        paxos_rules::kOneProposal, {round.proposed},
        absl::StrFormat("n%d proposes %s for slot %d with ballot %s, but at %.3f s it proposed %s "
                        "with the same ballot",
                        call.from, ShownValue(value), args.slot, Shown(ballot),
                        Seconds(round.proposed), ShownValue(*round.value)),
        {.citation = "Each proposal needs a new ballot, also after a crash (section 2.5)."});
    throw SilentFailure();  // as in Use()
  }
  const Slot& slot = slots_[args.slot];
  CheckGiven(
      slot, value,
      absl::StrFormat("n%d proposes %s for slot %d", call.from, ShownValue(value), args.slot));
  CheckValue(slot, ballot, round, value);
  if (slot.chosen.has_value() && slot.chosen->value != value && ballot > slot.chosen->ballot) {
    FailForMessage(
        paxos_rules::kOneValue, {slot.chosen->at},
        absl::StrFormat("n%d proposes %s with ballot %s, but %s at %.3f s", call.from,
                        ShownValue(value), Shown(ballot), slot.chosen->told,
                        Seconds(slot.chosen->at)),
        {.citation =
             "Once a value is chosen, every higher ballot has the same value (section 2.2, P2)."});
  }
  round.value = value;
  round.proposed = now;
}

void PaxosOracle::PromiseArrived(const Call& call, Moment now) {
  const auto reply = ReadMessage<paxos::PrepareReply>(call.reply);
  const auto args = ReadMessage<paxos::PrepareArgs>(call.args);
  slots_[args.slot].acceptors[call.from].asked.emplace(reply.promised, now);
  if (!reply.ok) return;
  if (reply.accepted.ballot != kNone) {
    slots_[args.slot].acceptors[call.from].reported.emplace(reply.accepted.ballot,
                                                            reply.accepted.value);
  }
  Round& round = slots_[args.slot].rounds[args.ballot];
  round.promises[call.to] = {.accepted = reply.accepted, .arrived = now};
  const size_t own = round.promises.contains(round.proposer) ? 0 : 1;
  if (!round.had_majority.has_value() && round.promises.size() + own >= majority()) {
    round.had_majority = now;
  }
}

size_t PaxosOracle::CountUpTo(const Round& round, const Ballot& ballot) {
  return static_cast<size_t>(std::ranges::count_if(round.promises, [&](const auto& promise) {
    return promise.second.accepted.ballot <= ballot;
  }));
}

Ballot PaxosOracle::OwnBelow(const Slot& slot, const Ballot& ballot, const Round& round) {
  const auto acceptor = slot.acceptors.find(round.proposer);
  if (acceptor == slot.acceptors.end()) return kNone;
  const Moments& accepted = acceptor->second.accepted;
  const auto above = accepted.lower_bound(ballot);
  return above == accepted.begin() ? kNone : std::prev(above)->first;
}

void PaxosOracle::CheckValue(const Slot& slot, const Ballot& ballot, const Round& round,
                             const std::string& value) const {
  // The proposer's own acceptor may have made a promise without a message.
  const bool asks_itself = !round.promises.contains(round.proposer);
  const Ballot own = OwnBelow(slot, ballot, round);
  const auto is_majority_up_to = [&](const Ballot& limit) {
    return CountUpTo(round, limit) + (asks_itself && own <= limit) >= majority();
  };
  // Only a ballot with a rival shows a missing phase 1.
  if (slot.rounds.size() > 1 && majority() > 1) {
    sim::CountOccasion(paxos_rules::kRunsPhase1, /*is_done=*/!round.promises.empty());
  }
  if (!round.had_majority.has_value()) {
    const bool skips_phase_1 = !has_seen_prepare_ && slot.rounds.size() > 1;
    return FailForMessage(
        skips_phase_1 ? paxos_rules::kRunsPhase1 : paxos_rules::kPromisesFirst, {round.began},
        absl::StrFormat("n%d proposes %s with ballot %s, but it has promises of only %d of %d "
                        "servers for this ballot",
                        round.proposer, ShownValue(value), Shown(ballot),
                        round.promises.size() + asks_itself, servers_),
        {.citation = "Phase 2 begins when a majority has promised it (section 2.2)."});
  }
  if (is_majority_up_to(kNone)) return;  // the proposer is free to choose
  // The value may come from any promise that the proposer has received, even for an earlier ballot.
  if (const auto proposer = slot.acceptors.find(round.proposer); proposer != slot.acceptors.end()) {
    for (const auto& [earlier, reported] : proposer->second.reported) {
      if (reported == value && is_majority_up_to(earlier)) return;
    }
  }
  const Promise* highest = nullptr;
  NodeId voter = -1;
  for (const auto& [node, promise] : round.promises) {
    const paxos::Proposal& accepted = promise.accepted;
    if (accepted.ballot == kNone) continue;
    if (highest == nullptr || accepted.ballot > highest->accepted.ballot) {
      highest = &promise;
      voter = node;
    }
  }
  if (asks_itself && OwnMayDecide(slot, ballot, round, value)) return;
  if (highest == nullptr) {
    return FailForMessage(
        paxos_rules::kHighestBallot, {round.began},
        absl::StrFormat("n%d proposes %s with ballot %s, but it has accepted another value with "
                        "ballot %s itself",
                        round.proposer, ShownValue(value), Shown(ballot), Shown(own)),
        {.citation = "A proposer asks its own acceptor, too (section 2.2, phase 2(a))."});
  }
  FailForMessage(paxos_rules::kHighestBallot, {highest->arrived},
                 absl::StrFormat("n%d proposes %s with ballot %s, but n%d's promise, which arrived "
                                 "at %.3f s, names %s with ballot %s",
                                 round.proposer, ShownValue(value), Shown(ballot), voter,
                                 Seconds(highest->arrived), ShownValue(highest->accepted.value),
                                 Shown(highest->accepted.ballot)),
                 {.citation = "Of all proposals that the promises name, the one with the highest "
                              "ballot gives the value (section 2.2, phase 2(a))."});
}

bool PaxosOracle::OwnMayDecide(const Slot& slot, const Ballot& ballot, const Round& round,
                               const std::string& value) const {
  const auto acceptor = slot.acceptors.find(round.proposer);
  const Ballot own = OwnBelow(slot, ballot, round);
  return std::ranges::any_of(slot.rounds, [&](const auto& entry) {
    const auto& [earlier, other] = entry;
    if (earlier < own || earlier >= ballot || CountUpTo(round, earlier) + 1 < majority())
      return false;
    if (other.value.has_value() && other.value != value) return false;
    // A crash can stop all messages of a proposal that the own acceptor has accepted.
    const bool was_offered =
        acceptor != slot.acceptors.end() && acceptor->second.offered.contains(earlier);
    return was_offered || (other.proposer == round.proposer && other.had_majority.has_value());
  });
}

// ---- Acceptors. ----

void PaxosOracle::RequestArrived(const Call& call, int64_t slot, const Ballot& ballot, bool offers,
                                 Moment now) {
  SeenAcceptor& acceptor = slots_[slot].acceptors[call.to];
  acceptor.asked.emplace(ballot, now);
  if (offers) acceptor.offered.emplace(ballot, now);
  requests_[call.id] = {.arrived = now,
                        .promised = Highest(acceptor.promised),
                        .accepted = Highest(acceptor.accepted),
                        .is_forgotten = ForgottenBy(call.to, slot) != nullptr};
}

void PaxosOracle::CheckYes(NodeId node, const SeenAcceptor& acceptor, const Request& request,
                           const Ballot& ballot, Moment asked, const std::string& yes) const {
  if (request.is_forgotten) {
    const Kept& kept = kept_.at(node);
    FailForMessage(paxos_rules::kRefuseForgotten, {kept.said},
                   absl::StrFormat("%s, but its Min() returned %d at %.3f s", yes, kept.min,
                                   Seconds(kept.said)),
                   {.advice = "A forgotten slot is not an empty one, so an acceptor refuses it."});
  }
  if (ballot < request.promised) {
    const Moment promised = acceptor.promised.at(request.promised);
    FailForMessage(paxos_rules::kKeepPromise, {promised, request.arrived},
                   absl::StrFormat("%s, but it had said yes to ballot %s at %.3f s", yes,
                                   Shown(request.promised), Seconds(promised)),
                   {.citation = "From then on it refuses all lower ballots. To accept a proposal "
                                "is such a promise, too (section 2.2, phases 1(b) and 2(b))."});
  }
  if (saves_.NothingSince(node, asked.event)) {
    FailForMessage(
        paxos_rules::kSaveFirst, {asked},
        absl::StrFormat("%s, and has saved nothing since it was first asked at %.3f s", yes,
                        Seconds(asked)),
        {.citation = "After a crash it would not know its answer any more. An acceptor saves its "
                     "promises and accepted proposals before it answers (section 2.5)."});
  }
}

void PaxosOracle::PrepareAnswered(const Call& call, Moment now) {
  const auto request = requests_.extract(call.id);
  const auto reply = ReadMessage<paxos::PrepareReply>(call.reply);
  if (!reply.ok || request.empty()) return;
  const auto args = ReadMessage<paxos::PrepareArgs>(call.args);
  Slot& slot = slots_[args.slot];
  SeenAcceptor& acceptor = slot.acceptors[call.to];
  const std::string yes = absl::StrFormat("n%d promised ballot %s to n%d for slot %d", call.to,
                                          Shown(args.ballot), call.from, args.slot);
  // The acceptor may know this ballot from its own proposer, or from messages of the students' own.
  const bool knew_it = call.from == call.to || !own_methods_.empty();
  const Moment asked = knew_it ? Moment{} : acceptor.asked.at(args.ballot);
  CheckYes(call.to, acceptor, request.mapped(), args.ballot, asked, yes);
  const Ballot& named = reply.accepted.ballot;
  const Ballot& accepted = request.mapped().accepted;
  if (named < accepted) {
    const Moment then = acceptor.accepted.at(accepted);
    FailForMessage(
        paxos_rules::kPromiseNames, {then},
        absl::StrFormat(
            "%s, but the promise does not name %s, which n%d had accepted with ballot %s at %.3f s",
            yes, ShownValue(*slot.rounds[accepted].value), call.to, Shown(accepted), Seconds(then)),
        {.citation = "A promise names the accepted proposal with the highest ballot (section 2.2, "
                     "phase 1(b))."});
  }
  if (named > args.ballot) {
    FailForMessage(paxos_rules::kKeepPromise, {},
                   absl::StrFormat("%s, but it has accepted a proposal with the higher ballot %s",
                                   yes, Shown(named)),
                   {.citation = "To accept a proposal is a promise, too (section 2.2)."});
  }
  if (named != kNone) {
    const auto round = slot.rounds.find(named);
    const bool was_asked = round != slot.rounds.end() &&
                           (acceptor.offered.contains(named) || round->second.proposer == call.to);
    const bool exists =
        was_asked || (round != slot.rounds.end() && acceptor.reported.contains(named));
    if (!exists || round->second.value.value_or(reply.accepted.value) != reply.accepted.value) {
      FailForMessage(paxos_rules::kPromiseNames, {},
                     absl::StrFormat("%s, and says that it has accepted %s with ballot %s", yes,
                                     ShownValue(reply.accepted.value), Shown(named)),
                     {.advice = absl::StrFormat(
                          "Nobody has proposed that to n%d (section 2.2, phase 1(b)).", call.to)});
    } else if (was_asked) {
      // A crash may have stopped the reply to the Accept.
      round->second.acceptances.emplace(call.to, now);
    }
  }
  acceptor.promised.emplace(args.ballot, now);
}

void PaxosOracle::AcceptAnswered(const Call& call, Moment now) {
  const auto request = requests_.extract(call.id);
  if (request.empty()) return;
  const auto args = ReadMessage<paxos::AcceptArgs>(call.args);
  const auto& [ballot, value] = args.proposal;
  Slot& slot = slots_[args.slot];
  SeenAcceptor& acceptor = slot.acceptors[call.to];
  if (!ReadMessage<paxos::AcceptReply>(call.reply).ok) {
    acceptor.refused.emplace(ballot, now);
    const Ballot named = ReadMessage<paxos::AcceptReply>(call.reply).promised;
    if (named == ballot && acceptor.promised.contains(ballot))
      acceptor.needless_refusal = {ballot, call.id};
    return;
  }
  // A proposer may accept and save its own proposal before it sends it.
  const Moment asked = call.from == call.to ? Moment{} : acceptor.offered.at(ballot);
  CheckYes(call.to, acceptor, request.mapped(), ballot, asked,
           absl::StrFormat("n%d accepted %s from n%d with ballot %s for slot %d", call.to,
                           ShownValue(value), call.from, Shown(ballot), args.slot));
  acceptor.promised.emplace(ballot, now);
  acceptor.accepted.emplace(ballot, now);
  slot.rounds[ballot].acceptances.emplace(call.to, now);
}

// ---- Learners. ----

size_t PaxosOracle::MayHaveAccepted(const Slot& slot, const Ballot& ballot,
                                    const Round& round) const {
  if (!own_methods_.empty()) {
    // They may tell of an acceptance before the reply to the Accept leaves.
    return 1 + static_cast<size_t>(std::ranges::count_if(slot.acceptors, [&](const auto& acceptor) {
             return acceptor.first != round.proposer && acceptor.second.offered.contains(ballot);
           }));
  }
  // A later proposer may have heard of its own acceptance, whose reply a crash has stopped.
  std::set<NodeId> known;
  for (const auto& [node, moment] : round.acceptances) known.insert(node);
  for (auto later = slot.rounds.upper_bound(ballot); later != slot.rounds.end(); ++later) {
    const NodeId node = later->second.proposer;
    const auto own = slot.acceptors.find(node);
    if (node != round.proposer && own != slot.acceptors.end() &&
        own->second.offered.contains(ballot) && !own->second.refused.contains(ballot)) {
      known.insert(node);
    }
  }
  const size_t visible = known.size();
  if (round.acceptances.contains(round.proposer)) return visible;
  if (!round.had_majority.has_value()) return visible + 1;  // it has broken kPromisesFirst
  // The proposer's own acceptor needs no message. It accepts nothing if it had promised a higher
  // ballot before phase 2 could begin.
  const auto acceptor = slot.acceptors.find(round.proposer);
  const bool had_promised_more =
      acceptor != slot.acceptors.end() &&
      std::ranges::any_of(acceptor->second.promised, [&](const auto& promise) {
        return promise.first > ballot && promise.second.event < round.had_majority->event;
      });
  return visible + (had_promised_more ? 0 : 1);
}

void PaxosOracle::CheckGiven(const Slot& slot, const std::string& value,
                             const std::string& told) const {
  if (slot.given.contains(value)) return;
  FailForMessage(
      paxos_rules::kGivenValue, {},
      absl::StrFormat("%s, but Start() was never called with this value for this slot", told),
      {.citation = "Only a value that has been proposed may be chosen (section 2.1)."});
}

void PaxosOracle::CheckChosen(int64_t number, const std::string& value, const std::string& told,
                              Moment now) {
  Slot& slot = slots_[number];
  CheckGiven(slot, value, told);
  Ballot chosen;
  size_t most = 0;  // acceptances in one round
  std::set<NodeId> ever;
  for (const auto& [ballot, round] : slot.rounds) {
    if (round.value != value) continue;
    const size_t accepted = MayHaveAccepted(slot, ballot, round);
    most = std::max(most, accepted);
    if (accepted >= majority()) chosen = ballot;
    for (const auto& [node, moment] : round.acceptances) ever.insert(node);
  }
  if (chosen == kNone && servers_ > 1) {
    FailForMessage(
        paxos_rules::kChosenByMajority, {},
        absl::StrFormat("%s, but only %d of %d servers can have accepted it in one proposal", told,
                        most, servers_),
        {.advice = ever.size() >= majority() ? "Different ballots do not add up." : "",
         .citation =
             "A value is chosen when a majority has accepted the same proposal (section 2.2)."});
  }
  if (slot.chosen.has_value() && slot.chosen->value != value) {
    FailForMessage(
        paxos_rules::kOneValue, {slot.chosen->at},
        absl::StrFormat("%s, but %s at %.3f s", told, slot.chosen->told, Seconds(slot.chosen->at)),
        {.citation = "Only a single value is chosen (section 2.1)."});
  }
  if (!slot.chosen.has_value()) slot.chosen = {value, chosen, told, now};
}

void PaxosOracle::Decided(NodeId node, const paxos::Decision& decision) {
  const int64_t number = decision.slot;
  const std::string& value = decision.value;
  const std::string told = absl::StrFormat("n%d's service heard that %s is chosen for slot %d",
                                           node, ShownValue(value), number);
  const Moment now = Now();
  last_slot_ = number;
  Watch([&] { CheckChosen(number, value, told, now); });
  std::optional<Chosen>& first = slots_[number].decided;
  if (!first.has_value()) first = {value, kNone, told, now};
  if (first->value == value) return;
  FailSafety(paxos_rules::kOneValue, {first->at},
             absl::StrFormat("%s, but %s at %.3f s", told, first->told, Seconds(first->at)),
             {.citation = "Only a single value is chosen (section 2.1)."});
}

// ---- For reports. ----

Ballot PaxosOracle::PromisedBy(NodeId node) const {
  const auto slot = slots_.find(last_slot_);
  if (slot == slots_.end()) return kNone;
  const auto acceptor = slot->second.acceptors.find(node);
  return acceptor == slot->second.acceptors.end() ? kNone : Highest(acceptor->second.promised);
}

std::optional<PaxosOracle::Refusal> PaxosOracle::NeedlessRefusalBy(NodeId node) const {
  const auto slot = slots_.find(last_slot_);
  if (slot == slots_.end()) return std::nullopt;
  const auto acceptor = slot->second.acceptors.find(node);
  return acceptor == slot->second.acceptors.end() ? std::nullopt
                                                  : acceptor->second.needless_refusal;
}

paxos::Proposal PaxosOracle::AcceptedBy(NodeId node) const {
  const auto slot = slots_.find(last_slot_);
  if (slot == slots_.end()) return {};
  const auto acceptor = slot->second.acceptors.find(node);
  if (acceptor == slot->second.acceptors.end()) return {};
  const Ballot ballot = Highest(acceptor->second.accepted);
  if (ballot == kNone) return {};
  return {.ballot = ballot, .value = *slot->second.rounds.at(ballot).value};
}

}  // namespace tests
