// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of a session: the clerk sends signs of life -> they reach the leader -> the leader's clock
// proposes the end -> all servers execute it.

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "tests/coord/diagnosis.h"

namespace tests::coord_diagnosis {
namespace {

constexpr char kNewLeadersClock[] =
    "the leader's clock for sessions: a new leader gives each client its full time";

bool HasRefusal(const std::vector<coord::Answer>& answers) {
  return std::ranges::count(answers, coord::Code::kSessionEnded, &coord::Answer::code) > 0;
}

bool IsRefused(const Exchange* call) { return HasRefusal(AnswersIn(call->reply)); }

// The last successful write began at `alive`. The first sign of an end came at `ended`.
struct LastPhase {
  sim::Nanos alive = 0;
  sim::Nanos ended = 0;
  int64_t zxid = 0;  // of that write
};

LastPhase LastPhaseOf(const Evidence& run, int client) {
  LastPhase phase{.ended = run.now};
  for (const TreeCall& call : run.calls) {
    if (call.client != client || call.is_open()) continue;
    if (HasRefusal(call.answers)) {
      phase.ended = std::min(phase.ended, call.return_ns.value_or(run.now));
    } else if (!std::ranges::all_of(call.operations, &coord::Operation::is_read)) {
      phase.alive = call.call_ns;
      if (!call.answers.empty()) phase.zxid = call.answers.back().zxid;
    }
  }
  for (const Exchange* call : run.CallsFrom(run.NodeOf(client), phase.alive)) {
    if (IsRefused(call)) phase.ended = std::min(phase.ended, call->answered);
  }
  return phase;
}

// The last server that had begun to lead by then.
std::optional<ServerMoment> LeaderAt(const Evidence& run, sim::Nanos at) {
  std::optional<ServerMoment> leader;
  for (const ServerMoment& moment : run.traffic.leaders) {
    if (moment.at <= at) leader = moment;
  }
  return leader;
}

// The same, if that server has taken over within the session's last timeout.
std::optional<ServerMoment> NewLeaderOf(const Evidence& run, const LastPhase& phase) {
  const std::optional<ServerMoment> leader = LeaderAt(run, phase.ended);
  const bool is_new = leader.has_value() && leader->at > run.traffic.leaders.front().at &&
                      leader->at > phase.alive && phase.ended - leader->at < run.session_timeout;
  return is_new ? leader : std::nullopt;
}

// Returns a diagnosis if a server has said kSessionEnded, and then has served the client again.
std::optional<sim::Diagnosis> FindFalseRefusal(const Exchanges& calls) {
  const auto refused = std::ranges::find_if(calls, IsRefused);
  if (refused == calls.end()) return std::nullopt;
  constexpr sim::Nanos kAtOnce = 1'000'000;  // handlers that wake together reply in any order
  const Exchange& no = **refused;
  for (const Exchange* yes : calls) {
    const std::vector<coord::Answer> answers = AnswersIn(yes->reply);
    if (yes->to != no.to || yes->sent <= no.sent || yes->answered < no.answered - kAtOnce ||
        answers.empty() || HasRefusal(answers)) {
      continue;
    }
    sim::Diagnosis found{.seen = Story(no), .servers = {no.to, no.from}};
    Append(found.seen, Story(*yes));
    found.seen.emplace_back("So the session had not ended. Both requests were open at once.");
    found.step =
        "the clerk: a write or a sign of life must wait for the answer to the one before; or the "
        "server's answer to a request that is not the session's last one";
    return found;
  }
  return std::nullopt;
}

std::string LastHeard(int client, const Exchange* call) {
  if (call == nullptr) return absl::StrFormat("No server has heard client %d.", client);
  return absl::StrFormat("Client %d was last heard at %s, by n%d (%s).", client,
                         shown::Time(call->arrived), call->to, shown::Name(call->method));
}

// Returns a diagnosis if no server has heard the client for a whole timeout.
std::optional<sim::Diagnosis> FindSilence(const Evidence& run, int client, const LastPhase& phase,
                                          const Exchanges& calls) {
  std::vector<sim::Nanos> heard = {phase.ended};
  for (const Exchange* call : calls) heard.push_back(std::min(call->arrived, phase.ended));
  std::ranges::sort(heard);
  for (size_t i = 1; i < heard.size(); ++i) {
    if (heard[i] - heard[i - 1] < run.session_timeout) continue;
    Exchanges before = calls, lost = calls;
    std::erase_if(before, [&](const Exchange* call) { return call->arrived > heard[i - 1]; });
    std::erase_if(lost, [&](const Exchange* call) {
      return call->sent <= heard[i - 1] || call->arrived != sim::kNever || call->sent >= heard[i];
    });
    return sim::Diagnosis{
        .seen = {LastHeard(client, LastArrived(before)),
                 absl::StrFormat(
                     "Then no server heard it until %s. Its clerk called %s.",
                     shown::Time(heard[i]),
                     lost.empty() ? "nobody" : "only " + Receivers(lost) + ", in vain")},
        .step = lost.empty()
                    ? "the clerk's signs of life: several in each timeout; or the start of their "
                      "fiber; or their wait for an earlier write, and the step that ends this wait"
                    : "the clerk's signs of life: finding a server that it reaches",
        .servers = {run.NodeOf(client)}};
  }
  return std::nullopt;
}

// True if the clerk has sent all these calls while the client was in a read or write of its own.
bool AreAllForOperations(const Evidence& run, int client, const Exchanges& calls) {
  return std::ranges::all_of(calls, [&](const Exchange* one) {
    return std::ranges::any_of(run.calls, [&](const TreeCall& call) {
      return call.client == client && call.call_ns <= one->sent && one->sent <= call.return_ns;
    });
  });
}

// True if the server has called the leader in this time.
bool HasPassedOn(const Evidence& run, sim::NodeId server, sim::NodeId leader, sim::Nanos from,
                 sim::Nanos until) {
  return std::ranges::any_of(run.CallsFrom(server, from), [&](const Exchange* call) {
    return call->to == leader && call->arrived <= until;
  });
}

// Returns a diagnosis if the clerk goes on with its first request after many successful replies.
std::optional<sim::Diagnosis> FindIgnoredSuccess(const Exchanges& calls) {
  constexpr size_t kManyReplies = 10;
  Exchanges done = calls;
  std::erase_if(done, [&calls](const Exchange* call) {
    return call->args != calls.front()->args || call->received == sim::kNever ||
           !absl::StrContains(Shown(call->reply), "done: true");
  });
  if (done.size() < kManyReplies) return std::nullopt;
  sim::Diagnosis found{.seen = Story(*done.front()),
                       .step = "the clerk's loop of calls: its check of each reply",
                       .servers = {done.front()->from}};
  found.seen.push_back(
      absl::StrFormat("The clerk has got %d such replies to this request.", done.size()));
  return found;
}

// Less than one timeout lies between the session's last write and the first sign of its end.
void FollowHastyEnd(const LastPhase& phase, const Exchanges& calls, sim::Diagnosis& found) {
  const auto refused = std::ranges::find_if(calls, [&phase](const Exchange* call) {
    return call->answered == phase.ended && IsRefused(call);
  });
  found.seen.push_back(absl::StrFormat(
      "Less than one timeout had passed since %s.",
      phase.alive == 0
          ? "the start of the run"
          : "the client's last successful write began, at " + shown::Time(phase.alive)));
  found.step =
      "each place that answers kSessionEnded, and its check whether a session has ended; or the "
      "leader's clock for sessions; or the session's id and timeout, from the clerk's constructor "
      "to the leader";
  if (refused == calls.end()) return;
  const Exchange& no = **refused;
  Append(found.seen, Story(no));
  const int64_t zxid = AnswersIn(no.reply).back().zxid;  // a refusal need not have one
  if (zxid == 0 || zxid >= phase.zxid) return;
  found.seen.push_back(absl::StrFormat(
      "The refusal has zxid %d, but the client's last successful write had zxid %d.", zxid,
      phase.zxid));
  found.step = absl::StrFormat(
      "n%d's handler of %s: it must wait until its copy is new enough, and has executed a write; "
      "or each place that answers kSessionEnded",
      no.to, shown::Name(no.method));
  found.servers = {no.to, no.from};
}

}  // namespace

sim::Diagnosis EarlyEnd(const Evidence& run, int client) {
  const LastPhase phase = LastPhaseOf(run, client);
  const std::string ended = absl::StrFormat(
      "The timeout is %s. The first sign of an end of client %d's session came at %s.",
      shown::Time(run.session_timeout), client, shown::Time(phase.ended));
  Exchanges calls = run.CallsFrom(run.NodeOf(client), phase.alive);
  std::erase_if(calls, [&phase](const Exchange* call) { return call->sent > phase.ended; });
  if (std::optional<sim::Diagnosis> refusal = FindFalseRefusal(calls)) return *refusal;
  const std::optional<ServerMoment> heir = NewLeaderOf(run, phase);
  if (std::optional<sim::Diagnosis> silence = FindSilence(run, client, phase, calls)) {
    silence->seen.push_back(ended);
    if (heir.has_value()) {
      silence->seen.push_back(
          absl::StrFormat("n%d had led only since %s.", heir->server, shown::Time(heir->at)));
      silence->step = std::string(kNewLeadersClock) + "; or " + silence->step;
    }
    return *silence;
  }
  sim::Diagnosis found{.seen = {ended}};
  const Exchanges with_refusals = calls;
  const size_t refusals = std::erase_if(calls, IsRefused);
  const Exchange* const last = LastArrived(calls);
  if (last != nullptr) {
    found.seen.push_back(
        absl::StrFormat("The last call that was not refused reached n%d at %s (%s).", last->to,
                        shown::Time(last->arrived), shown::Name(last->method)));
  }
  if (run.CallsFrom(run.NodeOf(client), 0).empty()) {
    found.step = "the clerk: it answers kSessionEnded by itself, without any call";
    found.servers = {run.NodeOf(client)};
    return found;
  }
  const std::optional<ServerMoment> leader = LeaderAt(run, phase.ended);
  if (!leader.has_value()) return found;
  found.servers = {leader->server, run.NodeOf(client)};
  found.seen.push_back(
      absl::StrFormat("n%d had begun to lead at %s.", leader->server, shown::Time(leader->at)));
  if (heir.has_value()) {
    found.step = std::string(kNewLeadersClock) + "; or each place that answers kSessionEnded";
    return found;
  }
  if (phase.ended - phase.alive < run.session_timeout) {
    FollowHastyEnd(phase, with_refusals, found);
    if (refusals == 0 && last != nullptr && !AnswersIn(last->reply).empty() &&
        phase.ended < run.now) {
      found.seen.emplace_back("No reply of a server has kSessionEnded.");
      found.step = "the clerk's own note that its session has ended: its check of each reply";
      found.servers = {run.NodeOf(client)};
    }
    return found;
  }
  if (AreAllForOperations(run, client, calls)) {
    found.seen.push_back(absl::StrFormat(
        "Since the client's last write at %s, the clerk has called only for the client's reads.",
        shown::Time(phase.alive)));
    found.step = "the clerk's signs of life: it must send them, unless a read counts as one";
    return found;
  }
  const sim::Nanos from = std::max<sim::Nanos>(phase.ended - run.session_timeout, 0);
  std::erase_if(calls, [from](const Exchange* call) { return call->arrived < from; });
  found.seen.push_back(absl::StrFormat(
      "In the last timeout before that, the clerk made %d calls, and %d entries were committed.",
      calls.size(), run.CommittedBy(phase.ended) - run.CommittedBy(from)));
  if (last != nullptr) Append(found.seen, Story(*last));
  found.step = "the leader's clock for sessions: each sign of life must reach it, and restart it";
  if (run.CommittedBy(phase.ended) == run.CommittedBy(from)) {
    found.step = "the end of a session: only an entry of the log ends it; or " + found.step;
  }
  if (last != nullptr && std::ranges::none_of(calls, [&](const Exchange* call) {
        return call->arrived != sim::kNever &&
               (call->to == leader->server ||
                HasPassedOn(run, call->to, leader->server, from, phase.ended));
      })) {
    found.seen.emplace_back(
        "In that timeout, no server that heard the client has called the leader's service.");
    found.step = absl::StrFormat(
        "n%d's service: passing a sign of life on to the leader, and its choice of that server; "
        "or %s",
        last->to, found.step);
  }
  return found;
}

sim::Diagnosis LateEnd(const Evidence& run, int client, bool is_gone_at_leader) {
  const Exchange* const last = LastArrived(run.CallsFrom(run.NodeOf(client), 0));
  sim::Diagnosis found{.seen = {LastHeard(client, last)}};
  const std::optional<ServerMoment> leader = LeaderAt(run, run.now);
  if (!leader.has_value()) return found;
  found.servers = {leader->server};
  found.seen.push_back(absl::StrFormat("The timeout is %s. n%d began to lead at %s.",
                                       shown::Time(run.session_timeout), leader->server,
                                       shown::Time(leader->at)));
  if (is_gone_at_leader) {
    found.seen.emplace_back("The leader's own copy lacks the nodes, but another copy has them.");
    found.step = "the end of a session: it is an entry of the log, and every server executes it";
    return found;
  }
  found.step =
      "the leader's clock that proposes the end of a silent session, and the start of its fiber; "
      "or executing that entry; or executing a write, which notes the timeout and a node's owner";
  const std::optional<Evidence::Load> load = run.LastLoad(leader->server, run.now);
  if (last != nullptr && load.has_value() && load->is_snapshot && load->at > last->arrived) {
    found.seen.push_back("After the client's last call, " + load->sentence);
    found.step =
        "the sessions and their timeouts in a snapshot; or the leader's clock that proposes the "
        "end of a silent session; or executing that entry";
  }
  return found;
}

sim::Diagnosis OpenAfterClose(const Evidence& run, int client, sim::Nanos since) {
  const Exchanges calls = run.CallsFrom(run.NodeOf(client), since);
  if (std::optional<sim::Diagnosis> ignored = FindIgnoredSuccess(calls)) return *ignored;
  const Exchange* const last = LastArrived(calls);
  if (last == nullptr) {
    return {.seen = {"No server has heard the clerk since Close() began."},
            .step = "the clerk's Close(): it asks the servers to end the session, and waits",
            .servers = {run.NodeOf(client)}};
  }
  return {.seen = Story(*last),
          .step =
              "the request of Close(), and executing the end of a session; or the handler's "
              "check whether this request is done",
          .servers = {last->to, last->from}};
}

}  // namespace tests::coord_diagnosis
