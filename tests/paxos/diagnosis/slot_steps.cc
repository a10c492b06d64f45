// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps that can break the rules of PA and PB about values, decisions and forgetting.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/paxos/diagnosis/slot_diagnosis.h"
#include "tests/paxos/paxos_oracle.h"
#include "tests/paxos/rules.h"

namespace tests::paxos_diagnosis {
namespace {

using absl::StrFormat;

Diagnosis BlameProposal(const View& view, const sim::Rule* rule, NodeId node) {
  Diagnosis found{.step = StrFormat("The proposer's choice of the value on n%d, from the promises "
                                    "of this ballot and of its own acceptor.",
                                    node)};
  if (Is(rule, paxos_rules::kOneProposal)) {
    found.step =
        StrFormat("The choice of a new ballot on n%d: two proposals may not share one.", node);
  } else if (Is(rule, paxos_rules::kGivenValue)) {
    found.step += " Then the slot and the value on their way from Start() into the Accept.";
  } else if (view.HasRestarted(node)) {
    found.seen = {StrFormat("n%d has restarted.", node)};
    found.step += " Then the saved proposals of that acceptor, and their reading at boot.";
  } else {
    found.step +=
        " Then the value that it puts into the Accept, and the proposal that its own acceptor "
        "stores.";
  }
  return found;
}

// The server has told its service or another server of a wrong decision.
Diagnosis BlameDecision(const View& view, const sim::Rule* rule, int64_t slot,
                        const Exchanges& exchanges, NodeId node) {
  const SeenCall* const leaving = view.transcript.leaving();
  const bool announces = leaving != nullptr && leaving->method == "Paxos.Learn" &&
                         leaving->from == node && !leaving->answered.has_value() &&
                         std::ranges::any_of(exchanges, [node](const Exchange& one) {
                           return one.is_accept && one.call->from == node;
                         });
  for (const auto& [id, call] : view.transcript.calls()) {
    if (call.method != "Paxos.Learn" || call.to != node || !call.arrived.has_value()) continue;
    if (announces) break;
    const auto learn = Peek<paxos::LearnArgs>(call.args);
    if (learn.slot != slot) continue;
    return {
        .seen = {StrFormat("A Learn of n%d has told n%d that %s is chosen.", call.from, node,
                           ShownValue(learn.value))},
        .step = StrFormat("The handler of Learn on n%d, and the delivery to the service.", node)};
  }
  const std::string telling = leaving != nullptr && leaving->method == "Paxos.Learn"
                                  ? "the making of a Learn"
                                  : "the delivery to the service";
  if (Is(rule, paxos_rules::kGivenValue)) {
    return {.step = StrFormat(
                "The slot and the value in %s on n%d. Then the place where they come from: "
                "the end of phase 2, or the handler of Learn.",
                telling, node)};
  }
  const std::vector<Attempt> attempts = AttemptsOf(view, exchanges, node);
  const auto last = std::find_if(exchanges.rbegin(), exchanges.rend(), [&](const Exchange& one) {
    return one.call->to == node && one.call->arrived.has_value();
  });
  if (attempts.empty() && last != exchanges.rend() && !HasOwnCalls(view)) {
    return {.seen = {StrFormat("n%d has proposed nothing for this slot, and has got no Learn. Its "
                               "last request was %s of n%d.",
                               node, last->with_article(), last->call->from)},
            .step = StrFormat("The handler of %s on n%d: an acceptor does not know which value is "
                              "chosen.",
                              last->name(), node)};
  }
  if (attempts.empty())
    return {.step = StrFormat("The place where n%d takes a slot for decided.", node)};
  const Attempt& own = attempts.back();
  if (own.accepted.empty() && own.refusals == 0) {
    return {.seen = {StrFormat(
                "n%d has no answer to an Accept with its last ballot %s, and has got no Learn.",
                node, Shown(own.ballot))},
            .step = StrFormat("Each place where n%d takes a slot for decided: the handler of "
                              "Accept, if its own acceptor does so, and the end of phase 2.",
                              node)};
  }
  return {
      .seen = {StrFormat("For its last ballot %s, n%d has heard promises of %s, acceptances of "
                         "%s, and %d refusals.",
                         Shown(own.ballot), node, NamesOf(own.promised), NamesOf(own.accepted),
                         own.refusals)},
      .step = StrFormat("The end of phase 2 on n%d: which replies to Accept it counts, with its "
                        "own acceptor, and which value it announces. Then %s.",
                        node, telling)};
}

// An acceptor has lost its memory of a slot that is still needed. Done() may have come close to it.
Diagnosis BlameForgetting(const View& view, const SlotView& slot, NodeId node, Diagnosis found) {
  const int64_t most = std::ranges::max(slot.done);
  if (most == 0 || slot.slot - 1 > most) return found;
  found.seen.push_back(
      StrFormat("The services have called Done() with [%s], so slot %d is still needed.",
                absl::StrJoin(slot.done, ", "), slot.slot));
  found.step = view.HasRestarted(node)
                   ? StrFormat(
                         "The saving of promises and proposals on n%d, and their reading at boot. "
                         "Then the step that forgets slots, and its choice of a new ballot.",
                         node)
                   : StrFormat(
                         "The step that forgets slots on n%d: it must keep this slot. Then the "
                         "handlers of Prepare and Accept, and its choice of a new ballot.",
                         node);
  return found;
}

// The highest number for each server in the lists `done` that have reached or left a server.
struct DoneNews {
  std::vector<int64_t> in_requests;
  std::vector<int64_t> in_replies;
  std::vector<int64_t> last_sent;
  Nanos last_sent_at = -1;
};

DoneNews NewsOf(const View& view, NodeId node) {
  const auto size = static_cast<size_t>(view.servers.count);
  DoneNews news{std::vector<int64_t>(size), std::vector<int64_t>(size), std::vector<int64_t>(size)};
  const auto note = [&](std::vector<int64_t> list, bool is_sent, std::vector<int64_t>& heard,
                        Nanos at) {
    list.resize(size);
    if (is_sent && at >= news.last_sent_at) {
      news.last_sent = list;
      news.last_sent_at = at;
    }
    for (size_t i = 0; i < size && !is_sent; ++i) heard[i] = std::max(heard[i], list[i]);
  };
  for (const auto& [id, call] : view.transcript.calls()) {
    if (call.method != "Paxos.Learn" || (call.from != node && call.to != node)) continue;
    const bool is_caller = call.from == node;
    if (is_caller || call.arrived.has_value()) {
      note(Peek<paxos::LearnArgs>(call.args).done, is_caller, news.in_requests, call.sent);
    }
    if ((is_caller ? call.returned : call.answered).has_value()) {
      note(Peek<paxos::LearnReply>(call.reply).done, !is_caller, news.in_replies, *call.answered);
    }
  }
  return news;
}

Found FindLostNews(const View& view, const std::vector<int64_t>& done, NodeId node) {
  const int64_t least = std::ranges::min(done);
  const DoneNews news = NewsOf(view, node);
  for (NodeId other = 0; other < view.servers.count; ++other) {
    if (news.last_sent[other] >= least) continue;
    const std::string call =
        StrFormat("The service of n%d has called Done(%d).", other, done[other]);
    const int64_t heard = std::max(news.in_requests[other], news.in_replies[other]);
    const int64_t told = NewsOf(view, other).last_sent[other];
    if (told < least) {
      return Diagnosis{
          .seen = {call, StrFormat("The last list `done` of n%d has %d for itself.", other, told)},
          .step =
              "Done(), the merging of its number into the server's list, and the list in each "
              "Learn and its reply."};
    }
    if (heard < least) continue;
    return Diagnosis{
        .seen = {call, StrFormat("n%d has heard %d for n%d in requests, and %d in replies. But its "
                                 "own last list `done` has %d.",
                                 node, news.in_requests[other], other, news.in_replies[other],
                                 news.last_sent[other])},
        .step =
            StrFormat("The merging of a received list on n%d, in the handler of Learn and after "
                      "a reply to Learn.",
                      node)};
  }
  return std::nullopt;
}

}  // namespace

Found FindSlotStep(const View& view, const SlotView& slot, const sim::Rule* rule, NodeId node) {
  namespace rules = paxos_rules;
  const Exchanges exchanges = ExchangesOfSlot(view, slot.slot);
  if (Found found = FindBallotStep(view, exchanges, rule)) {
    if (!Is(rule, rules::kPromiseNames) && !Is(rule, rules::kKeepPromise)) return found;
    if (slot.slot > std::ranges::min(slot.done)) return BlameForgetting(view, slot, node, *found);
    found->seen.emplace_back(
        "All services have called Done() for this slot, so it may be forgotten.");
    found->step =
        StrFormat("The check for a forgotten slot in the handlers of n%d.%s", node,
                  view.HasRestarted(node) ? " It has restarted, so also the saved numbers "
                                            "of Done(), and their reading at boot."
                                          : "");
    return found;
  }
  const SeenCall* const leaving = view.transcript.leaving();
  if (Is(rule, rules::kRefuseForgotten) && leaving != nullptr) {
    return Diagnosis{
        .step =
            leaving->answered.has_value()
                ? StrFormat("The handler of %s on n%d: its check for a forgotten slot.",
                            leaving->method, node)
                : StrFormat("The choice of a new ballot on n%d: its check for a forgotten slot.",
                            node),
        .servers = {node}};
  }
  const bool is_about_value = Is(rule, rules::kHighestBallot) || Is(rule, rules::kOneValue) ||
                              Is(rule, rules::kGivenValue) || Is(rule, rules::kChosenByMajority) ||
                              Is(rule, rules::kOneProposal);
  if (!is_about_value) return std::nullopt;
  Diagnosis found = leaving != nullptr && leaving->method == "Paxos.Accept"
                        ? BlameProposal(view, rule, node)
                        : BlameDecision(view, rule, slot.slot, exchanges, node);
  found.servers = {node};
  return found;
}

Found FindCostlyStep(const View& view, const sim::Rule* rule) {
  if (Is(rule, paxos_rules::kFreeDisk)) {
    return Diagnosis{.seen = {"Min() of each server says that the slots are forgotten."},
                     .step =
                         "The step that forgets slots after news of Done(): it must remove their "
                         "promises and accepted values, and save."};
  }
  if (!Is(rule, paxos_rules::kDuel) && !Is(rule, paxos_rules::kSlotCalls)) return std::nullopt;
  Diagnosis found = DescribeTraffic(view);
  const auto& calls = view.transcript.calls();
  const auto learns = std::ranges::count_if(
      calls, [](const auto& entry) { return entry.second.method == "Paxos.Learn"; });
  if (2 * learns > std::ssize(calls)) {
    found.step = "The sending of Learn: it must end when the other server has answered.";
  } else if (Is(rule, paxos_rules::kDuel)) {
    found.step = "The proposer's pause after a failed ballot.";
  } else if (!HasOwnCalls(view)) {
    found.step = "The proposer's loop: it must end when the slot is decided.";
  }
  return found;
}

Diagnosis FindWrongMin(const View& view, const std::vector<int64_t>& done, NodeId node,
                       int64_t min) {
  Diagnosis found{.servers = {node}};
  if (HasOwnCalls(view)) {
    found.step = "Done(), the way of its news to the other servers, and Min().";
    return found;
  }
  if (min <= std::ranges::min(done)) {
    if (Found lost = FindLostNews(view, done, node)) return *lost;
  }
  const std::vector<int64_t> list = NewsOf(view, node).last_sent;
  found.seen = {
      StrFormat("The services have called Done() with [%s]. The last list `done` that n%d "
                "has sent is [%s].",
                absl::StrJoin(done, ", "), node, absl::StrJoin(list, ", "))};
  const bool is_too_high = !std::ranges::equal(list, done, std::less_equal());
  if (is_too_high && std::ranges::max(done) == 0) {
    found.step =
        "The list `done` with which a server boots: each number begins at 0. Then the making and "
        "merging of lists.";
    return found;
  }
  found.step = is_too_high ? "Done(), and the merging of two lists: a number counts only for its "
                             "own server."
                           : StrFormat(
                                 "The first slot that n%d keeps, as Min() computes it from the "
                                 "numbers of all servers.",
                                 node);
  return found;
}

}  // namespace tests::paxos_diagnosis
