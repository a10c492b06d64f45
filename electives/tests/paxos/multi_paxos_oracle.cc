// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/multi_paxos_oracle.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "tests/paxos/paxos_oracle.h"
#include "tests/paxos/rules.h"

namespace tests {
namespace {

using labrpc::Call;
using paxos::AcceptLogArgs;
using paxos::AcceptLogReply;
using paxos::Command;
using paxos::PrepareLogArgs;
using paxos::PrepareLogReply;
using sim::NodeId;

template <class Value>
int64_t LastSlot(const std::map<int64_t, Value>& slots) {
  return slots.empty() ? 0 : slots.rbegin()->first;
}

}  // namespace

void MultiPaxosOracle::Moved(const Call& call) {
  picture_.Moved(call);
  if (call.method != kPrepareLog && call.method != kAcceptLog) {
    has_own_calls_ = has_own_calls_ || call.method.starts_with("PaxosLog.");
    return;
  }
  if (world_.options().verbose && call.method == kAcceptLog &&
      call.state == Call::State::kReplySent &&
      labgob::Decode<AcceptLogReply>(call.reply).value_or(AcceptLogReply{}).ok) {
    const auto args = labgob::Decode<AcceptLogArgs>(call.args).value_or(AcceptLogArgs{});
    taken_[call.to] = std::max({taken_[call.to], args.forgotten.through, LastSlot(args.commands)});
  }
  const Moment now = Now();
  switch (call.state) {
    case Call::State::kRequestSent:
      return RequestLeft(call, now);
    case Call::State::kHandling:
      return RequestArrived(call, now);
    case Call::State::kReplySent: {
      const auto request = requests_.extract(call.id);
      if (request.empty()) return;
      return call.method == kPrepareLog ? PrepareAnswered(call, request.mapped(), now)
                                        : AcceptAnswered(call, request.mapped(), now);
    }
    case Call::State::kReplied:
      return ReplyArrived(call, now);
  }
}

// ---- Proposers. ----

MultiPaxosOracle::Campaign& MultiPaxosOracle::Use(NodeId proposer, const Ballot& ballot,
                                                  Moment now) {
  Campaign& campaign = campaigns_[ballot];
  if (campaign.proposer == -1) {
    campaign.proposer = proposer;
    campaign.began = now;
  }
  if (campaign.proposer == proposer) return campaign;
  FailForMessage(paxos_rules::kOwnBallot, {campaign.began},
                 absl::StrFormat("n%d uses ballot %s, and n%d has used it at %.3f s", proposer,
                                 Shown(ballot), campaign.proposer, Seconds(campaign.began)),
                 {.citation = "Two proposers never have the same ballot (section 2.5)."});
  throw SilentFailure();  // all other checks need one proposal for each ballot and slot
}

void MultiPaxosOracle::RequestLeft(const Call& call, Moment now) {
  if (call.method == kPrepareLog) {
    const auto message = ReadMessage<PrepareLogArgs>(call.args);
    situations_.PrepareLeft(call, message, acceptors_[call.from].promised);
    Use(call.from, message.ballot, now).first = message.first;
    return;
  }
  const AcceptLogArgs& message = *accepts_.Read(call.args);
  situations_.AcceptLeft(call, message);
  told_through_ = std::max(told_through_, message.chosen_through);
  Campaign& campaign = Use(call.from, message.ballot, now);
  campaign.led_at = now.at;
  campaign.life = world_.incarnation(call.from);
  if (!message.commands.empty() && campaign.promises.size() + 1 < majority()) {
    FailForMessage(paxos_rules::kPromisesFirst, {campaign.began},
                   absl::StrFormat("n%d makes proposals with ballot %s, but only %d of %d servers "
                                   "have promised it this ballot",
                                   call.from, Shown(message.ballot), campaign.promises.size() + 1,
                                   servers_.count),
                   {.citation = "Phase 2 begins when a majority has promised (section 2.2)."});
  }
  for (const auto& [slot, command] : message.commands) {
    const auto [known, is_new] = campaign.commands.try_emplace(slot, command);
    if (is_new) CheckCommand(message.ballot, campaign, slot, command);
    if (known->second == command) continue;
    FailForMessage(
        paxos_rules::kOneProposal, {},
        absl::StrFormat(
            "n%d proposes %s for slot %d with ballot %s, and has proposed %s with the same ballot",
            call.from, ShownCommand(command), slot, Shown(message.ballot),
            ShownCommand(known->second)),
        {.citation = "Each proposal needs a new ballot (section 2.5)."});
    throw SilentFailure();  // as in Use()
  }
}

void MultiPaxosOracle::CheckCommand(const Ballot& ballot, const Campaign& campaign, int64_t slot,
                                    const Command& command) const {
  const auto chosen = chosen_.find(slot);
  if (chosen != chosen_.end() && ballot > chosen->second.ballot &&
      chosen->second.command != command) {
    FailForMessage(paxos_rules::kOneValue, {chosen->second.at},
                   absl::StrFormat("n%d proposes %s for slot %d with ballot %s, but %s is chosen "
                                   "there: n%d applied it at %.3f s",
                                   campaign.proposer, ShownCommand(command), slot, Shown(ballot),
                                   ShownCommand(chosen->second.command), chosen->second.node,
                                   Seconds(chosen->second.at)),
                   {.citation = "A later leader finds a chosen value in its promises, and proposes "
                                "it again (section 2.2)."});
  }
  if (slot < campaign.first) return;  // its leader knows that it is chosen
  // The promises that name nothing above this ballot. The leader's own acceptor may name anything.
  const auto count_up_to = [&](const Ballot& highest) {
    size_t count = 1;
    for (const auto& [node, promise] : campaign.promises) {
      const auto named = promise.accepted.find(slot);
      if (named == promise.accepted.end() || named->second.ballot <= highest) ++count;
    }
    return count;
  };
  if (count_up_to(Ballot{}) >= majority()) return;
  const paxos::Entry* highest = nullptr;
  NodeId voter = -1;
  for (const auto& [node, promise] : campaign.promises) {
    const auto named = promise.accepted.find(slot);
    if (named == promise.accepted.end()) continue;
    const paxos::Entry& entry = named->second;
    if (entry.command == command && count_up_to(entry.ballot) >= majority()) return;
    if (highest != nullptr && entry.ballot <= highest->ballot) continue;
    highest = &entry;
    voter = node;
  }
  if (highest == nullptr) return;  // it has broken kPromisesFirst
  // Perhaps the leader's own acceptor names a higher ballot than the other promises of a majority.
  Ballot others = highest->ballot;
  for (const auto& [node, promise] : campaign.promises) {
    const auto named = promise.accepted.find(slot);
    if (named == promise.accepted.end() || named->second.ballot >= others) continue;
    if (count_up_to(named->second.ballot) >= majority()) others = named->second.ballot;
  }
  if (HighestReport(campaign.proposer, slot, command) >= others) return;
  for (auto later = campaigns_.upper_bound(others);
       later != campaigns_.end() && later->first < ballot; ++later) {
    const Campaign& earlier = later->second;
    if (earlier.proposer == campaign.proposer) return;
    const auto acceptors = earlier.acceptors.find(slot);
    if (acceptors != earlier.acceptors.end() && acceptors->second.contains(campaign.proposer))
      return;
  }
  FailForMessage(
      paxos_rules::kHighestBallot, {},
      absl::StrFormat(
          "n%d proposes %s for slot %d with ballot %s, but n%d's promise names %s with ballot %s",
          campaign.proposer, ShownCommand(command), slot, Shown(ballot), voter,
          ShownCommand(highest->command), Shown(highest->ballot)),
      {.citation = "Of all proposals that the promises name for a slot, the one with the highest "
                   "ballot gives the value (section 2.2, phase 2(a))."});
}

paxos::Ballot MultiPaxosOracle::HighestReport(NodeId node, int64_t slot,
                                              const Command& command) const {
  Ballot highest;
  const auto reports = acceptors_[node].reported.find(slot);
  if (reports == acceptors_[node].reported.end()) return highest;
  for (const auto& [ballot, reported] : reports->second) {
    if (reported == command) highest = ballot;
  }
  return highest;
}

void MultiPaxosOracle::ReplyArrived(const Call& call, Moment now) {
  // A refusal tells the proposer's own acceptor of a higher ballot.
  if (call.method == kAcceptLog) {
    const AcceptLogReply& reply = *replies_.Read(call.reply);
    acceptors_[call.from].asked.try_emplace(reply.promised, now);
    if (reply.ok) situations_.YesArrived(call);
    return;
  }
  auto reply = ReadMessage<PrepareLogReply>(call.reply);
  acceptors_[call.from].asked.try_emplace(reply.promised, now);
  if (!reply.ok || call.from == call.to) return;
  for (const auto& [slot, entry] : reply.accepted) {
    acceptors_[call.from].reported[slot].try_emplace(entry.ballot, entry.command);
  }
  const auto prepare = ReadMessage<PrepareLogArgs>(call.args);
  Campaign& campaign = campaigns_[prepare.ballot];
  situations_.PromiseArrived(call, prepare, reply, campaign.commands, campaign.promises);
  if (campaign.promises.size() + 1 < majority()) campaign.won_at = now.at;
  campaign.promises[call.to] = std::move(reply);
}

void MultiPaxosOracle::CheckElected(int64_t /*term*/, NodeId node) {
  const bool may_lead = std::ranges::any_of(campaigns_, [&](const auto& pair) {
    return pair.second.proposer == node && pair.second.promises.size() + 1 >= majority();
  });
  if (may_lead || majority() == 1) return;
  FailForMessage(
      paxos_rules::kPromisesFirst, {},
      absl::StrFormat("n%d claims to lead, but no majority has ever promised it a ballot", node),
      {.citation = "A leader begins with phase 1 (section 3)."});
}

// ---- Acceptors. ----

void MultiPaxosOracle::Saved(NodeId node) {
  saves_.Saved(node, Now());
  saved_at_[node] = world_.now();
}

void MultiPaxosOracle::RequestArrived(const Call& call, Moment now) {
  SeenAcceptor& acceptor = acceptors_[call.to];
  Request& request = requests_[call.id] = {.arrived = now, .promised = acceptor.promised};
  if (call.method == kPrepareLog) {
    acceptor.asked.try_emplace(ReadMessage<PrepareLogArgs>(call.args).ballot, now);
    return;
  }
  request.accept = accepts_.Read(call.args);
  const AcceptLogArgs& message = *request.accept;
  situations_.AcceptArrived(call, message, acceptor.promised);
  acceptor.asked.try_emplace(message.ballot, now);
  for (const auto& [slot, command] : message.commands) {
    if (message.ballot >= acceptor.promised)
      campaigns_[message.ballot].acceptors[slot].insert(call.to);
    if (MayKnowAsChosen(call.to, slot)) continue;
    Accepted& offered = acceptor.offered[slot];
    if (message.ballot > offered.ballot) offered = {.ballot = message.ballot, .at = now};
  }
}

void MultiPaxosOracle::CheckKeepsPromise(const Call& call, const Request& request,
                                         const Ballot& ballot) {
  if (ballot >= request.promised) return;
  FailForMessage(
      paxos_rules::kKeepPromise, {acceptors_[call.to].promised_at, request.arrived},
      absl::StrFormat("n%d said yes to ballot %s of n%d, but it had said yes to ballot %s before",
                      call.to, Shown(ballot), call.from, Shown(request.promised)),
      {.citation = "From then on it refuses all lower ballots (section 2.2)."});
}

Moment MultiPaxosOracle::FirstHeard(NodeId node, const Ballot& ballot) const {
  // The oracle cannot read the servers' own RPCs, and any of them may have carried the ballot.
  return has_own_calls_ ? Moment{} : acceptors_[node].asked.at(ballot);
}

void MultiPaxosOracle::NotePromise(const Call& call, const Ballot& ballot, Moment asked,
                                   Moment now) {
  SeenAcceptor& acceptor = acceptors_[call.to];
  if (ballot > acceptor.promised) {
    acceptor.promised = ballot;
    acceptor.promised_at = now;
  }
  // A server may save its own promise or proposal before it sends the request.
  if (call.from == call.to || !saves_.NothingSince(call.to, asked.event)) return;
  FailForMessage(paxos_rules::kSaveFirst, {asked},
                 absl::StrFormat("n%d said yes to n%d, which has ballot %s, and has saved nothing "
                                 "since it was first asked at %.3f s",
                                 call.to, call.from, Shown(ballot), Seconds(asked)),
                 {.citation = "An acceptor saves its promises and accepted proposals before it "
                              "answers (section 2.5)."});
}

void MultiPaxosOracle::CheckNamed(const Call& call, const Ballot& ballot,
                                  const PrepareLogReply& promise) const {
  for (auto it = promise.accepted.upper_bound(told_through_); it != promise.accepted.end(); ++it) {
    const auto& [slot, entry] = *it;
    if (entry.ballot == Ballot{} || MayKnowAsChosen(call.to, slot)) continue;
    if (const auto found = campaigns_.find(entry.ballot); found != campaigns_.end()) {
      const Campaign& campaign = found->second;
      const auto proposed = campaign.commands.find(slot);
      // A leader may have accepted its own proposal and never sent it. Its promises still spread it.
      const bool may_have_unsent = campaign.proposer == call.to ||
                                   HighestReport(call.to, slot, entry.command) >= entry.ballot;
      if (proposed == campaign.commands.end() ? may_have_unsent
                                              : proposed->second == entry.command) {
        continue;
      }
    }
    FailForMessage(paxos_rules::kPromiseNames, {},
                   absl::StrFormat("n%d promised ballot %s to n%d, and says that it has accepted "
                                   "%s for slot %d with ballot %s",
                                   call.to, Shown(ballot), call.from, ShownCommand(entry.command),
                                   slot, Shown(entry.ballot)),
                   {.advice = "Nobody has proposed that (section 3)."});
  }
}

void MultiPaxosOracle::PrepareAnswered(const Call& call, const Request& request, Moment now) {
  const auto reply = ReadMessage<PrepareLogReply>(call.reply);
  if (!reply.ok) return;
  const auto message = ReadMessage<PrepareLogArgs>(call.args);
  SeenAcceptor& acceptor = acceptors_[call.to];
  CheckKeepsPromise(call, request, message.ballot);
  NotePromise(call, message.ballot, FirstHeard(call.to, message.ballot), now);
  told_through_ = std::max(told_through_, reply.forgotten.through);
  const int64_t first = std::max(message.first, reply.forgotten.through + 1);
  for (auto it = acceptor.accepted.lower_bound(first); it != acceptor.accepted.end(); ++it) {
    const auto& [slot, accepted] = *it;
    if (accepted.at.event > request.arrived.event) continue;
    const auto named = reply.accepted.find(slot);
    if (named != reply.accepted.end() && named->second.ballot >= accepted.ballot) continue;
    FailForMessage(
        paxos_rules::kPromiseNames, {accepted.at},
        absl::StrFormat("n%d promised ballot %s to n%d, but the promise does not name the proposal "
                        "for slot %d that n%d had accepted with ballot %s at %.3f s",
                        call.to, Shown(message.ballot), call.from, slot, call.to,
                        Shown(accepted.ballot), Seconds(accepted.at)),
        {.citation = absl::StrFormat(
             "A promise names the accepted proposals of all slots from %d on (section 3).",
             message.first)});
  }
  CheckNamed(call, message.ballot, reply);
}

void MultiPaxosOracle::AcceptAnswered(const Call& call, const Request& request, Moment now) {
  const AcceptLogReply& reply = *replies_.Read(call.reply);
  if (!reply.ok) return;
  const AcceptLogArgs& message = *request.accept;
  SeenAcceptor& acceptor = acceptors_[call.to];
  CheckKeepsPromise(call, request, message.ballot);
  // Only a promise or an accepted proposal binds an acceptor, and a heartbeat need cause neither.
  bool is_bound = reply.promised >= message.ballot;
  Moment asked = FirstHeard(call.to, message.ballot);
  for (const auto& [slot, command] : message.commands) {
    const auto offered = acceptor.offered.find(slot);
    if (offered == acceptor.offered.end() || offered->second.ballot != message.ballot) continue;
    is_bound = true;
    if (offered->second.at.event > asked.event) asked = offered->second.at;
    Accepted& accepted = acceptor.accepted[slot];
    if (message.ballot > accepted.ballot) accepted = {.ballot = message.ballot, .at = now};
  }
  if (is_bound) NotePromise(call, message.ballot, asked, now);
}

// ---- Learners. ----

void MultiPaxosOracle::Applied(NodeId node, const raft::ApplyMsg& msg) {
  situations_.Applied(node, msg.index);
  if (msg.kind == raft::ApplyMsg::Kind::kSnapshot) return;
  Chosen chosen{.node = node, .at = Now()};
  if (msg.kind == raft::ApplyMsg::Kind::kCommand) chosen.command = msg.data;
  picture_.Decided(node, msg.index, chosen.command);
  if (chosen_.contains(msg.index)) return;  // ApplyOracle compares the services
  size_t most = 0;
  const Campaign* unsaved = nullptr;  // its majority needs a leader that has not saved the proposal
  bool is_saved = false;
  for (const auto& [ballot, campaign] : campaigns_) {
    const auto proposed = campaign.commands.find(msg.index);
    if (proposed == campaign.commands.end() || proposed->second != chosen.command) continue;
    const size_t count = CountAcceptors(campaign, msg.index);
    if (count >= majority()) chosen.ballot = ballot;
    most = std::max(most, count);
    const bool lacks_save = saved_at_[campaign.proposer] < campaign.won_at;
    if (count == majority() && lacks_save) unsaved = &campaign;
    is_saved = is_saved || count - (lacks_save ? 1 : 0) >= majority();
  }
  chosen_[msg.index] = chosen;
  if (unsaved != nullptr && !is_saved) {
    FailForMessage(
        paxos_rules::kSaveFirst, {},
        absl::StrFormat("n%d applied %s from slot %d", node, ShownCommand(chosen.command),
                        msg.index),
        {.advice = absl::StrFormat("The slot has a majority only by counting the leader n%d, which "
                                   "has saved nothing since phase 1 ended at %.3f s.",
                                   unsaved->proposer, Seconds(unsaved->won_at)),
         .citation = "A leader counts its own acceptance only after a save (section 2.5)."});
  }
  if (most >= majority() || majority() == 1) return;
  FailForMessage(
      paxos_rules::kChosenByMajority, {},
      absl::StrFormat("n%d applied %s from slot %d, but at most %d of %d servers have accepted it "
                      "with the same ballot",
                      node, ShownCommand(chosen.command), msg.index, most, servers_.count),
      {.citation =
           "A value is chosen when a majority has accepted it in one proposal (section 2.2)."});
}

bool MultiPaxosOracle::MayKnowAsChosen(NodeId node, int64_t slot) const {
  if (slot <= told_through_) return true;
  return std::ranges::any_of(campaigns_, [&](const auto& pair) {
    return pair.second.proposer == node && CountAcceptors(pair.second, slot) >= majority();
  });
}

size_t MultiPaxosOracle::CountAcceptors(const Campaign& campaign, int64_t slot) {
  const auto found = campaign.acceptors.find(slot);
  if (found == campaign.acceptors.end()) return 1;
  return found->second.size() + (found->second.contains(campaign.proposer) ? 0 : 1);
}

// ---- Reports. ----

const char* MultiPaxosOracle::RoleIn(const Campaign& campaign) const {
  if (!campaign.led_at.has_value()) return "candidate";
  const auto denied = denied_.find(campaign.proposer);
  const bool leads = campaign.life == world_.incarnation(campaign.proposer) &&
                     world_.now() - *campaign.led_at < kLongestSilence &&
                     (denied == denied_.end() || denied->second < *campaign.led_at);
  return leads ? "leader" : "was leader";
}

Standing MultiPaxosOracle::StandingOf(NodeId node, int64_t seen) const {
  Standing standing{.term = seen};
  standing.log_end.index =
      std::max(LastSlot(acceptors_[node].accepted), taken_.contains(node) ? taken_.at(node) : 0);
  const std::map<Ballot, Moment>& asked = acceptors_[node].asked;
  Ballot highest = asked.empty() ? Ballot{} : asked.rbegin()->first;
  for (const auto& [ballot, campaign] : campaigns_) {
    if (campaign.proposer != node) continue;
    standing.log_end.index = std::max(standing.log_end.index, LastSlot(campaign.commands));
    if (ballot < highest) continue;
    highest = ballot;
    standing.role = RoleIn(campaign);
  }
  standing.ballot = highest == Ballot{} ? "-" : Shown(highest);
  if (servers_.count == 1) standing.role = "unknown";  // no message shows it
  return standing;
}

}  // namespace tests
