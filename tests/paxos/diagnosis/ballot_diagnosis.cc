// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/diagnosis/ballot_diagnosis.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "absl/strings/str_format.h"
#include "tests/paxos/paxos_oracle.h"

namespace tests::paxos_diagnosis {

using absl::StrFormat;

std::vector<NodeId> View::GroupOf(NodeId node) const {
  std::vector<NodeId> group;
  for (NodeId other = servers.first; other < servers.end() && runs(node); ++other) {
    if (other == node || (runs(other) && link(node, other) && link(other, node))) {
      group.push_back(other);
    }
  }
  return group;
}

bool View::HasRestarted(NodeId node) const {
  return std::ranges::any_of(transcript.calls(), [&](const auto& entry) {
    const SeenCall& call = entry.second;
    return (call.from == node && call.from_life < life(node)) ||
           (call.to == node && call.arrived.has_value() && call.to_life < life(node));
  });
}

std::vector<Attempt> AttemptsOf(const View& view, const Exchanges& exchanges, NodeId proposer) {
  std::vector<Attempt> attempts;
  for (const Exchange& one : exchanges) {
    const SeenCall& call = *one.call;
    if (call.from != proposer || call.from_life != view.life(proposer)) continue;
    auto attempt = std::find_if(attempts.rbegin(), attempts.rend(),
                                [&](const Attempt& known) { return known.ballot == one.ballot; });
    if (attempt == attempts.rend()) {
      attempts.push_back({.proposer = proposer, .ballot = one.ballot, .began = call.sent});
      attempt = attempts.rbegin();
    }
    attempt->last_sent = std::max(attempt->last_sent, call.sent);
    (one.is_accept ? attempt->offered : attempt->asked).insert(call.to);
    if (!call.returned.has_value()) continue;
    if (one.ok) (one.is_accept ? attempt->accepted : attempt->promised).insert(call.to);
    attempt->refusals += !one.ok;
  }
  return attempts;
}

std::string NamesOf(const std::set<NodeId>& nodes) {
  return nodes.empty() ? "no other server" : Names({nodes.begin(), nodes.end()});
}

Found FindSilentHandler(const View& view) {
  std::map<std::pair<NodeId, std::string>, const SeenCall*> oldest;  // since the last answer
  for (const auto& [id, call] : view.transcript.calls()) {
    if (!call.arrived.has_value() || *call.arrived < view.calm_since) continue;
    if (!view.runs(call.to) || !view.runs(call.from) || call.to_life != view.life(call.to))
      continue;
    if (call.answered.has_value()) {
      oldest.erase({call.to, call.method});
    } else {
      oldest.emplace(std::pair(call.to, call.method), &call);
    }
  }
  for (const auto& [key, call] : oldest) {
    if (view.now - *call->arrived < kOverdue * 9 / 10) continue;
    return Diagnosis{.seen = {StrFormat("A %s of n%d reached n%d at %s, and has no answer.",
                                        call->method, call->from, call->to, At(*call->arrived))},
                     .step = StrFormat("The handler of %s on n%d, and the lock or channel that it "
                                       "waits for.",
                                       call->method, call->to),
                     .servers = {call->to}};
  }
  return std::nullopt;
}

Found FindWrongRefusal(const View& view, const Exchanges& exchanges, NodeId proposer) {
  std::set<std::pair<NodeId, bool>> newer;  // acceptors and phases with a later answer
  for (auto one = exchanges.rbegin(); one != exchanges.rend(); ++one) {
    const SeenCall& call = *one->call;
    if (call.from != proposer || !call.returned.has_value() || call.sent < view.calm_since)
      continue;
    if (!newer.emplace(call.to, one->is_accept).second) continue;
    if (one->ok || one->promised > one->ballot) continue;
    // An acceptor may refuse an Accept that it has not promised, and a repeated Prepare.
    const bool has_promised = std::ranges::any_of(exchanges, [&](const Exchange& other) {
      return other.call->to == call.to && other.ballot == one->ballot && other.ok;
    });
    if (has_promised != one->is_accept) continue;
    return Diagnosis{
        .seen = {StrFormat("n%d refused the %s of n%d with ballot %s at %s.", call.to, one->name(),
                           proposer, Shown(one->ballot), At(*call.answered)),
                 one->promised == Ballot{}
                     ? "The refusal names no promised ballot."
                     : StrFormat("The refusal names ballot %s, which is not higher.",
                                 Shown(one->promised))},
        .step = StrFormat("The handler of %s on n%d: its conditions for a refusal, and the fields "
                          "of its reply.",
                          one->name(), call.to),
        .servers = {proposer, call.to}};
  }
  return std::nullopt;
}

Found FindStaleBallot(const View& view, const Exchanges& exchanges, NodeId proposer) {
  const auto is_own = [&](const Exchange& one) {
    return one.call->from == proposer && one.call->from_life == view.life(proposer);
  };
  const auto last = std::find_if(exchanges.rbegin(), exchanges.rend(), [&](const Exchange& one) {
    return is_own(one) && !one.is_accept;
  });
  if (last == exchanges.rend()) return std::nullopt;
  for (const Exchange& one : exchanges) {
    if (!is_own(one) || !one.call->returned.has_value() || one.promised <= last->ballot) continue;
    if (last->call->sent - *one.call->returned < 2 * kOverdue) continue;
    return Diagnosis{
        .seen = {StrFormat("n%d refused ballot %s of n%d at %s, and named its promise %s.",
                           one.call->to, Shown(one.ballot), proposer, At(*one.call->returned),
                           Shown(one.promised)),
                 StrFormat("At %s, n%d still sent a Prepare with the lower ballot %s.",
                           At(last->call->sent), proposer, Shown(last->ballot))},
        .step = last->ballot == one.ballot
                    ? StrFormat("The choice of a new ballot on n%d: it uses the same ballot again.",
                                proposer)
                    : StrFormat("The handling of a refusal on n%d, which must note the named "
                                "ballot. Then its choice of the next ballot.",
                                proposer),
        .servers = {proposer}};
  }
  return std::nullopt;
}

Found FindUnusedPromises(const View& view, const std::vector<Attempt>& attempts) {
  const Attempt* unused = nullptr;
  int times = 0;
  for (auto one = attempts.rbegin(); one != attempts.rend() && one->offered.empty(); ++one) {
    if (one->WithOwn(one->promised) < view.majority() || one->refusals > 0) continue;
    if (view.now - one->began < kOverdue / 2 || one->began < view.calm_since) continue;
    if (times++ == 0) unused = &*one;
  }
  // A single ballot may have met a rival at the proposer's own acceptor.
  if (unused == nullptr || (times == 1 && unused != &attempts.back())) return std::nullopt;
  return Diagnosis{
      .seen = {StrFormat("n%d has promises of %s for ballot %s, which began at %s. With its own "
                         "acceptor, these are %d of %d servers.",
                         unused->proposer, NamesOf(unused->promised), Shown(unused->ballot),
                         At(unused->began), unused->WithOwn(unused->promised), view.servers.count),
               StrFormat(
                   "It has sent no Accept with this ballot. This happened to at least %d of its "
                   "ballots.",
                   times)},
      .step = StrFormat("The step from phase 1 to phase 2 on n%d: its count of the promises, which "
                        "includes its own, and the start of phase 2. Also each check that ignores "
                        "a promise, and the answer of its own acceptor, which no message shows. "
                        "Then the state that the start of phase 1 sets.",
                        unused->proposer),
      .servers = {unused->proposer}};
}

Found FindNarrowPrepare(const View& view, const std::vector<Attempt>& attempts) {
  if (attempts.empty()) return std::nullopt;
  const NodeId proposer = attempts.back().proposer;
  std::set<NodeId> asked;
  for (const Attempt& one : attempts) asked.insert(one.asked.begin(), one.asked.end());
  const std::vector<NodeId> group = view.GroupOf(proposer);
  const auto is_asked = [&](NodeId node) { return node == proposer || asked.contains(node); };
  if (std::cmp_greater_equal(std::ranges::count_if(group, is_asked), view.majority()) ||
      asked.empty() || group.size() < view.majority() || !view.transcript.Covers(0)) {
    return std::nullopt;
  }
  return Diagnosis{
      .seen = {StrFormat("n%d has sent Prepare only to %s. Its majority needs more of "
                         "the connected servers %s.",
                         proposer, NamesOf(asked), Names(group))},
      .step = StrFormat("The loop on n%d that sends Prepare to the servers.", proposer),
      .servers = {proposer}};
}

Diagnosis DescribeTraffic(const View& view) {
  struct Sum {
    int calls = 0;
    size_t bytes = 0;
  };
  std::map<std::string, Sum> sums;
  for (const auto& [id, call] : view.transcript.calls()) {
    Sum& sum = sums[call.method];
    ++sum.calls;
    sum.bytes += call.args.size() + call.reply.size();
  }
  Diagnosis found;
  for (const auto& [method, sum] : sums) {
    if (found.seen.size() == 5) break;
    found.seen.push_back(StrFormat("%d of the last %d calls were %s, with %d bytes.", sum.calls,
                                   view.transcript.calls().size(), method, sum.bytes));
  }
  return found;
}

}  // namespace tests::paxos_diagnosis
