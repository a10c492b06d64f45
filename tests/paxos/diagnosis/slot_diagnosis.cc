// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/diagnosis/slot_diagnosis.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/paxos/paxos_oracle.h"

namespace tests::paxos_diagnosis {
namespace {

using absl::StrFormat;

// The Learns of a slot that were sent to this server.
std::vector<const SeenCall*> LearnsTo(const View& view, int64_t slot, NodeId node) {
  std::vector<const SeenCall*> learns;
  for (const auto& [id, call] : view.transcript.calls()) {
    if (call.method == "Paxos.Learn" && call.to == node &&
        Peek<paxos::LearnArgs>(call.args).slot == slot) {
      learns.push_back(&call);
    }
  }
  return learns;
}

// The server has the decision, and its service has not.
Found FindKeptDecision(const View& view, const SlotView& slot, NodeId waiter) {
  for (const SeenCall* learn : LearnsTo(view, slot.slot, waiter)) {
    if (!learn->arrived.has_value() || learn->to_life != view.life(waiter)) continue;
    return Diagnosis{
        .seen = {StrFormat("A Learn of n%d for this slot reached n%d at %s.", learn->from, waiter,
                           At(*learn->arrived))},
        .step = StrFormat("The delivery of a decision to the service on n%d, and the handler of "
                          "Learn, which must begin it.",
                          waiter),
        .servers = {waiter}};
  }
  for (const auto& [id, call] : view.transcript.calls()) {
    if (call.method != "Paxos.Learn" || call.from != waiter ||
        call.from_life != view.life(waiter) ||
        Peek<paxos::LearnArgs>(call.args).slot != slot.slot) {
      continue;
    }
    if (call.answered.has_value() && call.to != waiter && !slot.decided.contains(call.to) &&
        call.to_life == view.life(call.to) && slot.slot > slot.done[call.to]) {
      return FindKeptDecision(view, slot, call.to);
    }
    return Diagnosis{
        .seen = {StrFormat("n%d knows the decision: it sent a Learn for this slot at %s.", waiter,
                           At(call.sent))},
        .step =
            StrFormat("The announcement of a chosen value on n%d: it must tell its own service, "
                      "too. Then the delivery to the service.",
                      waiter),
        .servers = {waiter}};
  }
  return std::nullopt;
}

// Another server has the decision, and no Learn brings it.
Diagnosis FindMissingLearn(const View& view, const SlotView& slot, NodeId waiter) {
  const std::vector<const SeenCall*> learns = LearnsTo(view, slot.slot, waiter);
  Diagnosis found{
      .seen = {StrFormat("The decision has reached the service of %s.", NamesOf(slot.decided))}};
  if (HasOwnCalls(view)) {
    found.seen.push_back(
        StrFormat("No Learn has brought it to n%d. The judge cannot read the "
                  "servers' own RPCs.",
                  waiter));
    found.step = "The way of a decision from one server to another.";
  } else if (learns.empty()) {
    found.seen.push_back(StrFormat("No server has sent n%d a Learn for this slot.", waiter));
    found.step =
        "The announcement of a chosen value, and the sending of Learn to each other server.";
  } else {
    const SeenCall& last = *learns.back();
    found.seen.push_back(
        StrFormat("n%d sent its last Learn to n%d at %s. It did not arrive, and "
                  "none has followed.",
                  last.from, waiter, At(last.sent)));
    found.step = StrFormat("The sending of Learn on n%d: it must repeat a lost Learn.", last.from);
    found.servers = {last.from, waiter};
  }
  return found;
}

Diagnosis BlameIdleProposer(const View& view, const SlotView& slot, NodeId proposer) {
  Diagnosis found{
      .seen = {StrFormat("The service of n%d has called Start() for slot %d, but n%d "
                         "has sent no Prepare for it.",
                         proposer, slot.slot, proposer)},
      .step = StrFormat("Start() on n%d, the proposer that it must begin, and the "
                        "proposer's choice of its first ballot. Then its sending of Prepare, "
                        "and its check whether the slot is decided or forgotten.",
                        proposer),
      .servers = {proposer}};
  if (view.servers.count == 1) {
    found.seen = {"The only server needs no message: its own acceptor is a majority."};
    found.step = "The proposer's count of a majority, and its call of its own acceptor.";
  } else if (view.transcript.calls().empty()) {
    found.seen.emplace_back("No server has sent any message.");
  } else if (view.HasRestarted(proposer)) {
    found.seen.push_back(StrFormat("n%d has restarted.", proposer));
    found.step += " After a restart, Start() must bring a known decision again.";
  }
  return found;
}

// A majority accepts, and nobody learns.
Found FindUnusedAccepts(const View& view, const std::vector<Attempt>& attempts) {
  const auto is_won = [&](const Attempt& one) {
    return one.WithOwn(one.accepted) >= view.majority() && one.refusals == 0 &&
           !one.offered.empty();
  };
  const auto won = std::find_if(attempts.rbegin(), attempts.rend(), is_won);
  if (won == attempts.rend()) return std::nullopt;
  const bool goes_on = won != attempts.rbegin() || std::ranges::count_if(attempts, is_won) > 1;
  return Diagnosis{
      .seen = {StrFormat("n%d has heard that %s accepted its proposal with ballot %s. With its own "
                         "acceptor, these are %d of %d servers.",
                         won->proposer, NamesOf(won->accepted), Shown(won->ballot),
                         won->WithOwn(won->accepted), view.servers.count),
               goes_on ? "It has sent no Learn, and goes on with other ballots."
                       : "It has sent no Learn, and no further ballot."},
      .step = StrFormat(
          "The end of phase 2 on n%d%s", won->proposer,
          goes_on ? ": its count of the replies to Accept, which includes its own acceptor, and "
                    "how long it waits for them. Then its announcement of the chosen value."
                  : ", and its announcement of the chosen value."),
      .servers = {won->proposer}};
}

Found FindDuel(const View& view, const Exchanges& exchanges) {
  std::set<NodeId> rivals;
  std::set<Ballot> ballots;
  for (const Exchange& one : exchanges) {
    if (view.now - one.call->sent > 2 * kLongOverdue || !one.is_refused()) continue;
    rivals.insert(one.call->from);
    ballots.insert(one.ballot);
  }
  if (rivals.size() < 2 || ballots.size() < 4) return std::nullopt;
  return Diagnosis{.seen = {StrFormat("%s overtake each other: %d of their ballots were refused in "
                                      "the last %s.",
                                      NamesOf(rivals), ballots.size(),
                                      For(std::min(view.now, 2 * kLongOverdue)))},
                   .step =
                       "The proposer's pause after a failed ballot. It must be random, and grow "
                       "until a rival has time for both phases.",
                   .servers = {rivals.begin(), rivals.end()}};
}

Found FindStoppedProposer(const View& view, const Attempt& last) {
  if (view.now - last.last_sent < kLongOverdue) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("The last ballot of n%d is %s. It got promises of %s, acceptances of %s, "
                         "and %d refusals.",
                         last.proposer, Shown(last.ballot), NamesOf(last.promised),
                         NamesOf(last.accepted), last.refusals),
               StrFormat("n%d has sent nothing for this slot since %s.", last.proposer,
                         At(last.last_sent))},
      .step = StrFormat("The proposer's loop on n%d: after a failed ballot, its wait for replies "
                        "and its pause must end, and a new ballot must begin.",
                        last.proposer),
      .servers = {last.proposer}};
}

Found FindBlockedProposer(const View& view, const SlotView& slot, NodeId proposer) {
  const Exchanges exchanges = ExchangesOfSlot(view, slot.slot);
  const std::vector<Attempt> attempts = AttemptsOf(view, exchanges, proposer);
  if (attempts.empty()) {
    return view.transcript.Covers(0) ? Found(BlameIdleProposer(view, slot, proposer))
                                     : std::nullopt;
  }
  if (Found found = FindWrongRefusal(view, exchanges, proposer)) {
    const int64_t needed = std::ranges::min(slot.done);
    if (std::ranges::max(slot.done) > 0 && needed < slot.slot) {
      found->seen.push_back(StrFormat("Only the slots up to %d may be forgotten.", needed));
    }
    return found;
  }
  if (Found found = FindStaleBallot(view, exchanges, proposer)) return found;
  if (Found found = FindNarrowPrepare(view, attempts)) return found;
  if (Found found = FindUnusedAccepts(view, attempts)) return found;
  if (Found found = FindUnusedPromises(view, attempts)) return found;
  if (Found found = FindStoppedProposer(view, attempts.back())) return found;
  return FindDuel(view, exchanges);
}

}  // namespace

Exchanges ExchangesOfSlot(const View& view, int64_t slot) {
  Exchanges exchanges;
  for (const auto& [id, call] : view.transcript.calls()) {
    if (call.method == "Paxos.Prepare") {
      const auto args = Peek<paxos::PrepareArgs>(call.args);
      const auto reply = Peek<paxos::PrepareReply>(call.reply);
      if (args.slot == slot)
        exchanges.push_back({&call, false, args.ballot, reply.ok, reply.promised});
    } else if (call.method == "Paxos.Accept") {
      const auto args = Peek<paxos::AcceptArgs>(call.args);
      const auto reply = Peek<paxos::AcceptReply>(call.reply);
      if (args.slot != slot) continue;
      exchanges.push_back({&call, true, args.proposal.ballot, reply.ok, reply.promised});
    }
  }
  return exchanges;
}

bool HasOwnCalls(const View& view) {
  return std::ranges::any_of(view.transcript.calls(), [](const auto& entry) {
    const std::string& method = entry.second.method;
    return method != "Paxos.Prepare" && method != "Paxos.Accept" && method != "Paxos.Learn";
  });
}

Diagnosis FindBlockedDecision(const View& view, const SlotView& slot, NodeId waiter) {
  if (Found found = FindSilentHandler(view)) return *found;
  if (Found found = FindKeptDecision(view, slot, waiter)) return *found;
  if (slot.started.contains(waiter)) {
    if (Found found = FindBlockedProposer(view, slot, waiter)) return *found;
  }
  if (!slot.decided.empty()) return FindMissingLearn(view, slot, waiter);
  for (const NodeId node : view.GroupOf(waiter)) {
    if (node == waiter || !slot.started.contains(node)) continue;
    if (Found found = FindKeptDecision(view, slot, node)) return *found;
    if (Found found = FindBlockedProposer(view, slot, node)) return *found;
  }
  return {.seen = {StrFormat("Start() was called on %s, and no service has the decision.",
                             NamesOf(slot.started))},
          .step =
              "The proposer's loop: its wait for the replies of both phases, its choice of the "
              "next ballot, and its pause."};
}

}  // namespace tests::paxos_diagnosis
