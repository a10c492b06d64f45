// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/diagnosis/log_diagnosis.h"

#include <set>

#include "absl/strings/str_format.h"
#include "tests/oracles/rules.h"
#include "tests/paxos/paxos_oracle.h"

namespace tests::paxos_diagnosis {
namespace {

using absl::StrFormat;

// The newest exchange that matches, or null.
template <class Matches>
const Exchange* LastOf(const Exchanges& exchanges, Matches matches) {
  const auto found = std::find_if(exchanges.rbegin(), exchanges.rend(), matches);
  return found == exchanges.rend() ? nullptr : &*found;
}

// The highest ballot of the servers that reach a majority, if a majority has accepted it.
std::optional<Attempt> FindLeader(const View& view, const Exchanges& exchanges) {
  std::optional<Attempt> leader;
  Ballot highest;
  for (NodeId node = view.servers.first; node < view.servers.end(); ++node) {
    if (view.GroupOf(node).size() < view.majority()) continue;
    const std::vector<Attempt> attempts = AttemptsOf(view, exchanges, node);
    if (attempts.empty() || attempts.back().ballot < highest) continue;
    const Attempt& last = attempts.back();
    highest = last.ballot;
    const bool has_yielded = std::ranges::any_of(exchanges, [&](const Exchange& one) {
      return one.call->to == node && one.ok && one.ballot > last.ballot &&
             *one.call->answered > last.last_sent - kOverdue;
    });
    // A loop without a pause can fill the transcript with the calls to a single server.
    const bool is_flooded = !view.transcript.Covers(std::max<Nanos>(0, view.now - kOverdue));
    const bool is_followed =
        last.WithOwn(last.accepted) >= view.majority() || (is_flooded && !last.accepted.empty());
    const bool leads = is_followed && !last.offered.empty() && !has_yielded;
    leader = leads ? std::optional(last) : std::nullopt;
  }
  return leader;
}

// No server of the majority begins phase 1.
Diagnosis BlameTimer(const View& view, const Exchanges& exchanges,
                     const std::vector<NodeId>& group) {
  Diagnosis found{.seen = {StrFormat("No leader reaches %s, and none of them has sent a Prepare in "
                                     "the last %s.",
                                     Names(group), For(kLongOverdue))},
                  .step = "The timer that begins phase 1, and the sending of Prepare.",
                  .servers = group};
  const Exchange* const last = LastOf(exchanges, [&](const Exchange& one) {
    return one.call->answered.has_value() && std::ranges::count(group, one.call->to) > 0;
  });
  if (view.transcript.calls().empty()) found.seen = {"No server has sent any message."};
  if (last == nullptr) return found;
  const SeenCall& call = *last->call;
  found.seen.push_back(
      StrFormat("The last request for them was %s of n%d with ballot %s, which "
                "n%d %s at %s.",
                last->with_article(), call.from, Shown(last->ballot), call.to,
                last->ok ? "granted" : "refused", At(*call.answered)));
  if (!last->ok && view.now - *call.answered < kOverdue) {
    found.step =
        StrFormat("The handler of %s: a refused request may not restart the timer.", last->name());
  } else if (!last->is_accept) {
    found.step += " The timer must run after a promise, too.";
  }
  return found;
}

// If a server has said that it leads, the count of the promises works.
Diagnosis BlameStartOfPhase2(Diagnosis unused, const LogView& log) {
  for (const auto& [node, claims] : log.claims) {
    if (!claims.led.has_value()) continue;
    unused.seen.push_back(
        StrFormat("At %s, n%d said that it leads, so phase 1 can end.", At(*claims.led), node));
    unused.step =
        "The moment at which a server becomes leader: it must start the loop that sends Accept. "
        "Then that loop.";
    break;
  }
  return unused;
}

Found FindBlockedPhase1(const View& view, const LogView& log, const Exchanges& exchanges,
                        const std::vector<NodeId>& group) {
  bool is_tried = false;
  for (const NodeId node : group) {
    const std::vector<Attempt> attempts = AttemptsOf(view, exchanges, node);
    if (attempts.empty()) continue;
    if (Found found = FindUnusedPromises(view, attempts)) return BlameStartOfPhase2(*found, log);
    if (view.now - attempts.back().last_sent > kLongOverdue) continue;
    if (Found found = FindWrongRefusal(view, exchanges, node)) return found;
    if (Found found = FindStaleBallot(view, exchanges, node)) return found;
    if (Found found = FindNarrowPrepare(view, attempts)) return found;
    const Attempt& last = attempts.back();
    is_tried = is_tried || last.offered.empty() ||
               (!last.asked.empty() && view.now - last.began <= kLongOverdue);
  }
  if (is_tried || view.now - view.calm_since < kLongOverdue) return std::nullopt;
  if (!view.transcript.Covers(view.now - kLongOverdue)) return std::nullopt;
  return BlameTimer(view, exchanges, group);
}

Found FindIdleLeader(const View& view, const LogView& log, const Attempt& leader,
                     const sim::Rule* rule) {
  const NodeId node = leader.proposer;
  const std::string office = StrFormat("n%d leads with ballot %s", node, Shown(leader.ballot));
  if (view.now - std::max(leader.last_sent, view.calm_since) > kOverdue) {
    return Diagnosis{
        .seen = {StrFormat("n%d has led with ballot %s. It has sent no Accept since %s, and no "
                           "other server has a higher ballot.",
                           node, Shown(leader.ballot), At(leader.last_sent))},
        .step = "The leader's loop of heartbeats. Then the followers' timer that begins phase 1.",
        .servers = {node}};
  }
  const auto claims = log.claims.find(node);
  const Nanos led = claims == log.claims.end() ? 0 : claims->second.led.value_or(0);
  const bool is_asked = Is(rule, raft_rules::kElection) || Is(rule, raft_rules::kAgreement);
  if (!is_asked || view.now - std::max({led, leader.began, view.calm_since}) < kLongOverdue) {
    return std::nullopt;
  }
  const char* const function = Is(rule, raft_rules::kElection) ? "GetState()" : "Start()";
  return Diagnosis{
      .seen = {StrFormat("%s, and a majority accepts its heartbeats. But its %s says that it does "
                         "not lead.",
                         office, function)},
      .step = StrFormat("%s on n%d, and the role that it reads.", function, node),
      .servers = {node}};
}

}  // namespace

std::vector<Offer> OffersOf(const View& view) {
  std::vector<Offer> offers;
  for (const auto& [id, call] : view.transcript.calls()) {
    if (call.method != "PaxosLog.Accept") continue;
    offers.push_back(
        {&call, Peek<paxos::AcceptLogArgs>(call.args), Peek<paxos::AcceptLogReply>(call.reply)});
  }
  return offers;
}

Exchanges ExchangesOfLog(const View& view) {
  Exchanges exchanges;
  for (const auto& [id, call] : view.transcript.calls()) {
    if (call.method == "PaxosLog.Prepare") {
      const auto reply = Peek<paxos::PrepareLogReply>(call.reply);
      exchanges.push_back(
          {&call, false, Peek<paxos::PrepareLogArgs>(call.args).ballot, reply.ok, reply.promised});
    } else if (call.method == "PaxosLog.Accept") {
      const auto reply = Peek<paxos::AcceptLogReply>(call.reply);
      exchanges.push_back(
          {&call, true, Peek<paxos::AcceptLogArgs>(call.args).ballot, reply.ok, reply.promised});
    }
  }
  return exchanges;
}

Found FindDeposedLeader(const View& view, const Exchanges& exchanges) {
  constexpr Nanos kLongestBeat = kOverdue / 4;
  for (auto prepare = exchanges.rbegin(); prepare != exchanges.rend(); ++prepare) {
    if (prepare->is_accept || prepare->call->sent < view.calm_since) continue;
    const NodeId rival = prepare->call->from;
    const Nanos at = prepare->call->sent;
    const Exchange* const beat = LastOf(exchanges, [&](const Exchange& one) {
      return one.is_accept && one.ok && one.ballot <= prepare->ballot &&
             *one.call->answered <= at && (one.call->to == rival || one.call->from == rival);
    });
    if (beat == nullptr || beat->call->sent < view.calm_since) continue;
    const NodeId leader = beat->call->from;
    const Nanos silence = at - *beat->call->answered;
    Diagnosis found{
        .seen = {StrFormat("n%d began phase 1 with ballot %s at %s. That was %s after the last "
                           "Accept of the leader n%d to n%d.",
                           rival, Shown(prepare->ballot), At(at), For(silence), leader,
                           beat->call->to)},
        .servers = {rival, leader}};
    const auto is_to_itself = [leader](const Exchange& one) {
      return one.is_accept && one.call->from == leader && one.call->to == leader;
    };
    if (silence > kLongestBeat && LastOf(exchanges, is_to_itself) != nullptr) {
      found.seen.push_back(StrFormat("n%d has sent an Accept to itself.", leader));
      found.step =
          "Each place that chooses the receivers of an Accept, as Start() does. The handler of "
          "a leader's own Accept may end its role.";
      return found;
    }
    found.step =
        silence > kLongestBeat ? "The leader's loop of heartbeats, and the start of this loop."
        : rival == leader      ? "Each place that begins phase 1: the timer of a leader may not "
                                 "run out, and a command needs only phase 2."
                               : "The timer of a follower: each accepted Accept must restart "
                                 "it, for several heartbeat intervals.";
    return found;
  }
  return std::nullopt;
}

Found FindBlockedLog(const View& view, const LogView& log, const sim::Rule* rule) {
  std::vector<NodeId> group;
  for (NodeId node = view.servers.first; node < view.servers.end(); ++node) {
    if (view.GroupOf(node).size() > group.size()) group = view.GroupOf(node);
  }
  if (group.size() < view.majority()) return std::nullopt;
  if (view.servers.count == 1) {
    if (rule == nullptr) return std::nullopt;
    const auto claims = log.claims.find(view.servers.first);
    const bool has_led = claims != log.claims.end() && claims->second.led >= view.calm_since;
    return Diagnosis{
        .seen = {"The only server gets no reply: its own acceptor is a majority."},
        .step = Is(rule, raft_rules::kElection) || !has_led
                    ? "The start of phase 1: it must count the server's own promise."
                    : "Start(): it must count the leader's own acceptance. Then the fiber that "
                      "applies slots: it must not wait while a chosen slot is left."};
  }
  if (Found found = FindSilentHandler(view)) return found;
  const Exchanges exchanges = ExchangesOfLog(view);
  const std::optional<Attempt> leader = FindLeader(view, exchanges);
  Found found = leader.has_value() ? FindIdleLeader(view, log, *leader, rule)
                                   : FindBlockedPhase1(view, log, exchanges, group);
  if (!found.has_value() && leader.has_value()) {
    found = FindBlockedSlot(view, log, leader->proposer, leader->ballot);
  }
  if (found.has_value()) return found;
  std::set<Ballot> reigns;
  for (const Exchange& one : exchanges) {
    if (one.is_accept && one.call->sent > view.calm_since) reigns.insert(one.ballot);
  }
  const bool is_restless = reigns.size() >= 3 || Is(rule, raft_rules::kLeaderStays);
  if (!is_restless) return std::nullopt;
  found = FindDeposedLeader(view, exchanges);
  if (!found.has_value() && reigns.size() == 1) {
    return Diagnosis{
        .seen = {StrFormat("The leader has stayed: each Accept has the ballot %s.",
                           Shown(*reigns.begin()))},
        .step =
            "GetState() and Start(): for one ballot, both must return the same term on each "
            "server."};
  }
  const auto has_led = [](const auto& server) { return server.second.led.has_value(); };
  const auto is_to_itself = [](const Exchange& one) { return one.call->from == one.call->to; };
  if (found.has_value() && Is(rule, raft_rules::kElection) &&
      std::ranges::none_of(log.claims, has_led) && std::ranges::none_of(exchanges, is_to_itself)) {
    found->seen.emplace_back("Servers have sent Accepts, but no GetState() has shown a leader.");
    found->step =
        "Each place that ends the role of leader, such as the handling of a reply to Accept: only "
        "a higher ballot ends it. Then the start of the role, and its loop of heartbeats.";
  }
  return found;
}

}  // namespace tests::paxos_diagnosis
