// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps that can break the rules of PC about values, chosen slots and snapshots.

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "absl/strings/str_format.h"
#include "sim/rules.h"
#include "tests/paxos/diagnosis/log_diagnosis.h"
#include "tests/paxos/paxos_oracle.h"
#include "tests/paxos/rules.h"

namespace tests::paxos_diagnosis {
namespace {

using absl::StrFormat;

struct LogStep {
  const sim::Rule& rule;
  std::string_view step;
};

// clang-format off
constexpr LogStep kLogSteps[] = {
    {paxos_rules::kPromisesFirst, "The count of the promises, and the role that GetState() and Start() read."},
    {paxos_rules::kOneProposal, "The slot that Start() gives a command, and the proposals of a new leader: each slot is proposed once. Then the making of an Accept: each command goes with its own slot. After a snapshot, also the slots that Snapshot() removes and notes."},
    {paxos_rules::kSaveFirst, "The leader's saving of its own proposals: when it becomes leader, and in Start()."},
    {paxos_rules::kCommandCalls, "Each place that sends an Accept: Start(), the heartbeats, and the handling of a reply."},
    {raft_rules::kOneLeader, "GetState() and Start(): the term and the role. A promise to another server must end the role of leader."},
    {raft_rules::kStartAppends, "Start(): the slot that it gives a command, and its proposal."},
    {raft_rules::kStartIndex, "The slot that Start() gives a command. It must follow all slots that the promises have named or forgotten."},
    {raft_rules::kGivenCommands, "The way of a command: the proposal of Start(), the storing of proposals, and the kind and data of the ApplyMsg."},
    {raft_rules::kApplyOrder, "The delivery of chosen slots to the service: its choice of the next slot, also after a snapshot."},
    {raft_rules::kSnapshotOrder, "The installation of a received snapshot, which must ignore an old one. Then its delivery to the service."},
    {raft_rules::kSnapshotContent, "The saving of a snapshot with its last slot, in Snapshot() and after a received one. Then the field forgotten of each message, and the ApplyMsg that delivers the snapshot."},
    {raft_rules::kLogSize, "Snapshot(), and the installation of a received snapshot: both must remove the covered slots, and save."},
    {raft_rules::kCommitMajority, "The leader's count of the acceptors of a slot."},
    {raft_rules::kBytes, "The leader's choice of the slots for an Accept, and its note of each reply's accepted_through."},
    {raft_rules::kBytesAfterElection, "The field first of a Prepare, the slots that a promise names, and the first slots that a new leader sends."},
    {raft_rules::kElectionRpcs, "The timer that begins phase 1, and the pause between heartbeats."},
    {raft_rules::kCommandRpcs, "Each place that sends an Accept: Start(), the heartbeats, and the handling of a reply."},
    {raft_rules::kIdleRpcs, "The pause between heartbeats, and each reply that causes another Accept at once."},
    {raft_rules::kRpcBudget, "The pause between heartbeats, and each reply that causes another request at once."},
};
// clang-format on

// True if the server had answered an Accept that calls the slot chosen, before it sent `prepare`.
bool HasHeardOfChoice(const View& view, const SeenCall& prepare, int64_t slot) {
  return std::ranges::any_of(OffersOf(view), [&](const Offer& one) {
    return one.call->to == prepare.from && one.reply.ok && one.call->answered <= prepare.sent &&
           std::min(one.args.chosen_through, one.reply.accepted_through) >= slot;
  });
}

// The leader proposes a value that is not allowed in this slot.
Diagnosis BlameCommand(const View& view, const SeenCall& accept, int64_t slot) {
  const NodeId node = accept.from;
  const Ballot ballot = Peek<paxos::AcceptLogArgs>(accept.args).ballot;
  std::vector<NodeId> restarted;
  for (const auto& [id, call] : view.transcript.calls()) {
    if (call.method != "PaxosLog.Prepare" || !call.returned.has_value()) continue;
    const auto args = Peek<paxos::PrepareLogArgs>(call.args);
    const auto reply = Peek<paxos::PrepareLogReply>(call.reply);
    if (args.ballot != ballot || !reply.ok) continue;
    if (slot >= args.first && !view.HasRestarted(node) && HasHeardOfChoice(view, call, slot)) {
      return {.seen = {StrFormat("n%d has heard that this slot is chosen. But its Prepare asked "
                                 "for the slots from %d on.",
                                 node, args.first)},
              .step = StrFormat("The note of n%d on the last chosen slot: a late Accept must not "
                                "lower it. Then its handling of the promises.",
                                node)};
    }
    if (slot < args.first && HasHeardOfChoice(view, call, slot)) {
      return {
          .seen = {StrFormat("n%d has heard that this slot is chosen, and its Prepare asked only "
                             "for the slots from %d on.",
                             node, args.first)},
          .step = StrFormat("The end of the log on n%d, from which Start() takes its slot. Then "
                            "each place that stores a proposal, such as the handler of Accept: "
                            "no forgotten slot may come back.",
                            node)};
    }
    if (slot < args.first) {
      return {.seen = {StrFormat("Its Prepare asked only for the slots from %d on.", args.first)},
              .step = StrFormat("The field first of the Prepare of n%d: only chosen slots may come "
                                "before it. Then the slots that it proposes as leader.",
                                node)};
    }
    if (slot <= reply.forgotten.through) {
      return {.seen = {StrFormat("The promise of n%d says that the slots up to %d are forgotten.",
                                 call.to, reply.forgotten.through)},
              .step = StrFormat("The handling of a promise on n%d: it must install the snapshot. A "
                                "forgotten slot is no hole. Then the step that marks slots as "
                                "chosen: a snapshot brings many at once.",
                                node)};
    }
    if (const auto named = reply.accepted.find(slot); named != reply.accepted.end()) {
      return {
          .seen = {StrFormat("The promise of n%d names %s with ballot %s for this slot.", call.to,
                             ShownCommand(named->second.command), Shown(named->second.ballot))},
          .step =
              named->second.ballot == Ballot{}
                  ? StrFormat("The ballot that n%d stores with a proposal: as a leader, and in "
                              "the handler of Accept. It may not be empty.",
                              call.to)
                  : StrFormat("The merging of the promises on n%d, with its own proposals. Then "
                              "the values that it proposes when it becomes leader.",
                              node)};
    }
    if (view.HasRestarted(call.to)) restarted.push_back(call.to);
  }
  if (view.HasRestarted(node)) restarted.push_back(node);
  Diagnosis found{.seen = {"No promise of another server names this slot, or calls it forgotten."},
                  .step = StrFormat("The own proposals of n%d, which count as a promise. Then the "
                                    "handler of Prepare, which fills the others' promises.",
                                    node)};
  for (const Offer& offer : OffersOf(view)) {
    const SeenCall& call = *offer.call;
    if (!offer.args.commands.contains(slot) || call.from_life == view.life(call.from)) continue;
    if (std::ranges::count(restarted, call.from) == 0) continue;
    found.seen.push_back(StrFormat("n%d had proposed the slot at %s, and has restarted since.",
                                   call.from, At(call.sent)));
    found.step = "A leader's saving of its own proposals, and the reading at boot. " + found.step;
    return found;
  }
  if (!restarted.empty()) found.step += " Then the saved state, and its reading at boot.";
  return found;
}

// The leader, and the servers that may have accepted its proposal for the slot.
size_t CountHolders(const std::vector<Offer>& offers, const Offer& last, int64_t slot) {
  std::set<NodeId> holders = {last.call->from};
  for (const Offer& one : offers) {
    const bool may_be_yes =
        one.call->answered.has_value() ? one.reply.ok : one.call->arrived.has_value();
    if (one.args.ballot == last.args.ballot && may_be_yes && one.Brings(slot)) {
      holders.insert(one.call->to);
    }
  }
  return holders.size();
}

// The leader has taken a slot for chosen. An acceptor may have misled it.
Diagnosis BlameCount(const View& view, const std::vector<Offer>& offers, const Offer& last,
                     int64_t slot) {
  for (const Offer& claim : offers) {
    if (claim.args.ballot != last.args.ballot || !claim.reply.ok) continue;
    if (claim.reply.accepted_through < slot || !view.transcript.Covers(0)) continue;
    const NodeId node = claim.call->to;
    const bool may_have_it = std::ranges::any_of(offers, [&](const Offer& one) {
      const bool is_known = one.args.chosen_through >= slot && one.call->sent < claim.call->sent;
      return one.call->to == node && one.call->arrived.has_value() &&
             (is_known || (one.args.ballot == last.args.ballot && one.Brings(slot)));
    });
    if (may_have_it) continue;
    return {
        .seen = {StrFormat("n%d answered accepted_through %d at %s, but no Accept with ballot %s "
                           "has brought it slot %d.",
                           node, claim.reply.accepted_through, At(*claim.call->answered),
                           Shown(last.args.ballot), slot)},
        .step = StrFormat("The accepted_through that n%d computes: it ends before a hole, and "
                          "before a proposal of an older ballot.",
                          node)};
  }
  if (CountHolders(offers, last, slot) >= view.majority()) {
    return {.seen = {StrFormat("A majority has accepted the proposal of n%d for slot %d.",
                               last.call->from, slot)},
            .step =
                "The making of an ApplyMsg, with its kind and data. Then the proposal that the "
                "leader stores for this slot."};
  }
  return {
      .seen = {StrFormat("The leader n%d has taken slot %d for chosen.", last.call->from, slot)},
      .step =
          "The leader's count of the acceptors: which replies to Accept it notes, how many "
          "make a majority, and the numbers with which a new leader begins."};
}

// The last Accept of the highest ballot that the server has sent or got since its boot, or null.
const Offer* LastOfferOf(const View& view, const std::vector<Offer>& offers, NodeId node) {
  const Offer* last = nullptr;
  for (const Offer& one : offers) {
    const SeenCall& call = *one.call;
    const bool is_heard =
        call.to == node && call.arrived.has_value() && call.to_life == view.life(node);
    if (!is_heard && (call.from != node || call.from_life != view.life(node))) continue;
    if (last == nullptr || one.args.ballot >= last->args.ballot) last = &one;
  }
  return last;
}

// The server has applied a slot between the end of its phase 1 and its first Accept.
Found BlameNewLeader(const View& view, NodeId node, const Offer* last) {
  const std::vector<Attempt> attempts = AttemptsOf(view, ExchangesOfLog(view), node);
  if (attempts.empty()) return std::nullopt;
  const Attempt& own = attempts.back();
  if (own.WithOwn(own.promised) < view.majority()) return std::nullopt;
  if (last != nullptr && last->args.ballot >= own.ballot) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat(
          "n%d has promises of a majority for ballot %s, and has sent no Accept with it yet.", node,
          Shown(own.ballot))},
      .step =
          "The moment at which a server becomes leader: the numbers with which its count of "
          "the acceptors begins. Then that count, and its handling of the promises."};
}

// The server has applied a value that is not chosen.
Diagnosis BlameApply(const View& view, const sim::Rule* rule, NodeId node, int64_t slot) {
  const std::vector<Offer> offers = OffersOf(view);
  const Offer* const last = LastOfferOf(view, offers, node);
  if (Found found = BlameNewLeader(view, node, last)) return *found;
  if (last == nullptr && view.life(node) > 1) {
    return {.seen = {StrFormat("n%d has restarted.", node)},
            .step =
                "The saved state, and its reading at boot: an accepted slot need not be chosen. "
                "Then the leader's count of the acceptors of a slot."};
  }
  if (last == nullptr) return {.step = "The leader's count of the acceptors of a slot."};
  if (last->call->from == node) return BlameCount(view, offers, *last, slot);
  const std::string handler = StrFormat("The handler of Accept on n%d", node);
  if (last->args.chosen_through < slot) {
    return {.seen = {StrFormat("The last Accept for n%d has chosen_through %d.", node,
                               last->args.chosen_through)},
            .step = handler +
                    ": the slots that it takes for chosen. Then the delivery of chosen "
                    "slots to the service."};
  }
  const auto brings = [&](const Offer& one) {
    return one.call->to == node && one.call->arrived.has_value() &&
           one.args.ballot == last->args.ballot && one.args.commands.contains(slot);
  };
  const auto brought = std::find_if(offers.rbegin(), offers.rend(), brings);
  if (brought == offers.rend()) {
    return {
        .seen = {StrFormat("An Accept with ballot %s says that slot %d is chosen. But no Accept "
                           "with this ballot has brought n%d that slot.",
                           Shown(last->args.ballot), slot, node)},
        .step = handler +
                ": the slots that it takes for chosen. They end before a hole, and "
                "before a proposal of an older ballot."};
  }
  if (Is(rule, paxos_rules::kChosenByMajority) &&
      CountHolders(offers, *last, slot) < view.majority()) {
    return {.seen = {StrFormat("An Accept of n%d has chosen_through %d, but no majority has "
                               "accepted its proposal for slot %d.",
                               last->call->from, last->args.chosen_through, slot)},
            .step =
                "The making of an Accept: its field chosen_through. Then the leader's count of the "
                "acceptors, and the accepted_through that they compute."};
  }
  return {
      .seen = {StrFormat("The leader n%d has sent %s for this slot, and says that it is chosen.",
                         last->call->from, ShownCommand(brought->args.commands.at(slot)))},
      .step = handler +
              ": its storing of proposals. Then the making of the ApplyMsg, and the "
              "leader's count of the acceptors."};
}

// A server's term has gone back, so it has lowered its promise.
Diagnosis BlameLowerPromise(const View& view) {
  std::map<NodeId, Ballot> used;  // the highest ballot of each proposer so far
  for (const Exchange& one : ExchangesOfLog(view)) {
    used[one.call->from] = std::max(used[one.call->from], one.ballot);
    const NodeId node = one.call->to;
    if (!one.ok || one.ballot >= used[node] || view.HasRestarted(node)) continue;
    return {
        .seen = {StrFormat("n%d had used ballot %s. Then it said yes to %s with ballot %s.", node,
                           Shown(used[node]), one.with_article(), Shown(one.ballot))},
        .step = StrFormat("The handler of %s on n%d: it must refuse a ballot below its promise.",
                          one.name(), node)};
  }
  return {.step = "Each change of the promised ballot, its saving, and its reading at boot."};
}

// A promise lacks a slot. Returns a diagnosis if a snapshot may have taken that slot away.
Found BlameForgottenSlot(const View& view) {
  const SeenCall* const promise = view.transcript.leaving();
  if (promise == nullptr || view.HasRestarted(promise->to)) return std::nullopt;
  const int64_t first = Peek<paxos::PrepareLogArgs>(promise->args).first;
  const auto reply = Peek<paxos::PrepareLogReply>(promise->reply);
  const int64_t unnamed = std::max(first, reply.forgotten.through + 1);
  const bool has_snapshot =
      reply.forgotten.through > 0 || std::ranges::any_of(OffersOf(view), [](const Offer& offer) {
        return offer.args.forgotten.through > 0;
      });
  const bool has_gap = !reply.accepted.empty() && reply.accepted.begin()->first > unnamed;
  if (!has_snapshot && !has_gap) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat(
          "The promise calls the slots up to %d forgotten, and names %s.", reply.forgotten.through,
          reply.accepted.empty()
              ? "no proposal"
              : StrFormat("proposals from slot %d on", reply.accepted.begin()->first))},
      .step = StrFormat("Each place where n%d forgets slots: Snapshot(), and the installation of a "
                        "received snapshot. Then the handler of Prepare, which fills the promise, "
                        "and the handler of Accept, which stores the proposal.",
                        promise->to),
      .servers = {promise->to}};
}

int64_t ForgottenInRequest(const SeenCall& call) {
  return Peek<paxos::AcceptLogArgs>(call.args).forgotten.through;
}

int64_t ForgottenInReply(const SeenCall& call) {
  return Peek<paxos::PrepareLogReply>(call.reply).forgotten.through;
}

bool MayHaveSentSnapshot(const View& view) {
  const auto has_snapshot = [](const auto& entry) {
    return ForgottenInRequest(entry.second) > 0 || ForgottenInReply(entry.second) > 0;
  };
  return !view.transcript.Covers(0) || std::ranges::any_of(view.transcript.calls(), has_snapshot);
}

// A server has crashed. Returns a diagnosis if it has received a snapshot a moment ago.
Found BlameFreshSnapshot(const View& view, NodeId node) {
  constexpr Nanos kMoment = 1'000'000;
  const auto is_fresh = [&](std::optional<Nanos> at) { return at >= view.now - kMoment; };
  for (const auto& [id, call] : view.transcript.calls()) {
    int64_t through = 0;
    if (call.to == node && is_fresh(call.arrived)) through = ForgottenInRequest(call);
    if (call.from == node && is_fresh(call.returned)) through = ForgottenInReply(call);
    if (through <= 0) continue;
    return Diagnosis{
        .seen = {StrFormat("Just before, n%d received a snapshot through slot %d.", node, through)},
        .step =
            "The place of the crash. If it is correct, look at the installation of a received "
            "snapshot: it must set each value that this place reads.",
        .servers = {node}};
  }
  return std::nullopt;
}

Diagnosis StepOfLog(const View& view, const sim::Rule* rule, std::optional<NodeId> node,
                    int64_t slot) {
  const SeenCall* const leaving = view.transcript.leaving();
  if ((Is(rule, paxos_rules::kOneValue) || Is(rule, paxos_rules::kHighestBallot)) &&
      leaving != nullptr) {
    return BlameCommand(view, *leaving, slot);
  }
  if ((Is(rule, paxos_rules::kChosenByMajority) || Is(rule, raft_rules::kSameEntry)) &&
      node.has_value()) {
    return BlameApply(view, rule, *node, slot);
  }
  if (Is(rule, raft_rules::kNewestTerm)) return BlameLowerPromise(view);
  Diagnosis found = rule->verdict == sim::Verdict::kBudget && !Is(rule, raft_rules::kLogSize)
                        ? DescribeTraffic(view)
                        : Diagnosis{};
  for (const LogStep& row : kLogSteps) {
    if (Is(rule, row.rule)) found.step = row.step;
  }
  const Exchanges exchanges = ExchangesOfLog(view);
  const auto prepares = std::ranges::count(exchanges, false, &Exchange::is_accept);
  if (Is(rule, raft_rules::kRpcBudget) && 10 * prepares > std::ssize(exchanges)) {
    found.step = "The timer that begins phase 1: each phase 1 must restart it.";
  }
  if (Is(rule, raft_rules::kSnapshotOrder) && !MayHaveSentSnapshot(view)) {
    found.seen = {"No message has carried a snapshot."};
    found.step = "The delivery to the service: its choice between a snapshot and the next slot.";
  }
  if (!found.step.empty() && node.has_value() && view.HasRestarted(*node)) {
    found.step += StrFormat(" n%d has restarted, so also the state with which it boots.", *node);
  }
  return found;
}

}  // namespace

Found FindLogStep(const View& view, const sim::Rule* rule, std::optional<NodeId> node,
                  int64_t slot) {
  if (rule == nullptr) return std::nullopt;
  if (Is(rule, sim::run_rules::kNoCrash) && node.has_value()) {
    return BlameFreshSnapshot(view, *node)
        .value_or(
            Diagnosis{.step = "The lines below. If they miss a slot, look at each step that marks "
                              "slots as chosen, such as the handler of Accept. Then at each step "
                              "that forgets slots: Snapshot(), and the installation of a snapshot.",
                      .servers = {*node}});
  }
  if (Is(rule, paxos_rules::kPromiseNames)) {
    if (Found found = BlameForgottenSlot(view)) return found;
  }
  const Exchanges exchanges = ExchangesOfLog(view);
  if (Found found = FindBallotStep(view, exchanges, rule)) return found;
  if (Is(rule, paxos_rules::kPrepareOnce)) return FindDeposedLeader(view, exchanges);
  Diagnosis found = StepOfLog(view, rule, node, slot);
  if (node.has_value()) found.servers = {*node};
  return found.empty() ? std::nullopt : Found(found);
}

}  // namespace tests::paxos_diagnosis
