// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of a call: the clerk asks a server -> the server passes a write on -> the leader starts it
// -> the server applies the entry -> the server replies -> the clerk returns.

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/coord/diagnosis.h"

namespace tests::coord_diagnosis {
namespace {

constexpr sim::Nanos kRecently = 5'000'000'000;

// The text of a write in the call, or the empty string.
std::string TextOf(const TreeCall& call) {
  for (const coord::Operation& operation : call.operations) {
    if (!operation.data.empty()) return operation.data;
  }
  return "";
}

// Leaves out signs of life and calls for events, if the judge can tell them from the operations.
Exchanges RequestsOf(const Evidence& run, const TreeCall& call) {
  const Exchanges all = run.CallsFrom(run.NodeOf(call.client), call.call_ns);
  Exchanges own = all;
  std::erase_if(own, [&call](const Exchange* exchange) {
    return std::ranges::none_of(call.operations, [exchange](const coord::Operation& operation) {
      return !operation.path.empty() && NamesPath(exchange->args, operation.path);
    });
  });
  return own.empty() ? all : own;
}

// No entry of the write is committed.
void FollowToTheLeader(const Evidence& run, const Exchange& request, const std::string& text,
                       sim::Diagnosis& found) {
  if (!run.leader.has_value()) return;
  Exchanges passed = run.CallsFrom(request.to, run.now - kRecently);
  std::erase_if(passed, [&](const Exchange* one) { return !absl::StrContains(one->args, text); });
  Exchanges at_leader = passed;
  std::erase_if(at_leader, [&run](const Exchange* one) { return one->to != run.leader; });
  const Exchange* const handed =
      request.to == run.leader && passed.empty() ? &request : LastArrived(at_leader);
  if (handed == nullptr) {
    found.seen.push_back(
        absl::StrFormat("In the last 5 s, n%d has passed the write on to %s. The leader is n%d.",
                        request.to, passed.empty() ? "no server" : Receivers(passed), *run.leader));
    found.step = absl::StrFormat(
        "n%d's service: passing a write on to the leader, and its choice of that server",
        request.to);
    if (const Exchange* const other = LastArrived(passed)) {
      Append(found.seen, Story(*other));
      absl::StrAppend(&found.step, "; or the handler of ", shown::Name(other->method),
                      ": only the leader may take the write");
    }
    return;
  }
  if (handed != &request) Append(found.seen, Story(*handed));
  found.servers.insert(found.servers.begin(), *run.leader);
  found.step = absl::StrFormat("the leader n%d's handler of %s: giving the write to Raft::Start()",
                               *run.leader, shown::Name(handed->method));
}

void FollowWrite(const Evidence& run, const TreeCall& call, const Exchange& request,
                 sim::Diagnosis& found) {
  const std::string text = TextOf(call);
  const std::vector<int64_t> entries = run.EntriesWith(text);
  const int64_t committed = run.CommittedBy(run.now) - run.CommittedBy(call.call_ns);
  if (entries.empty() && (!text.empty() || committed == 0)) {
    found.seen.emplace_back("No committed entry has the write.");
    return FollowToTheLeader(run, request, text, found);
  }
  found.seen.push_back(
      entries.empty()
          ? absl::StrFormat("%d entries were committed since the call began.", committed)
          : absl::StrFormat("The write is committed, first at index %d.", entries.front()));
  found.seen.push_back(run.DescribeCopy(request.to, run.now));
  found.step = absl::StrFormat(
      "n%d's service: executing the write's entry, and the handler's wait for the answers; or its "
      "check whether the leader has taken the write; or the clerk's id and number in the request",
      request.to);
}

void FollowRead(const Evidence& run, const Exchange& request, sim::Diagnosis& found) {
  found.seen.push_back(run.DescribeCopy(request.to, run.now));
  if (run.has_committed_in_term) {
    found.step = absl::StrFormat(
        "n%d's handler of reads: the comparison of its copy with the zxid that the clerk sends; "
        "or the clerk's request, which must carry the largest zxid of its answers",
        request.to);
    return;
  }
  found.seen.emplace_back(
      "The leader has committed no entry of its own term, so it cannot commit older entries.");
  found.step =
      "the handler of reads: after a read has waited in vain, it gives Raft an empty command";
  const auto is_to_leader = [&run](const Exchange* call) { return call->to == run.leader; };
  if (!run.leader.has_value() || !run.reaches(request.from, *run.leader) ||
      std::ranges::any_of(run.CallsFrom(request.from, run.now - kRecently), is_to_leader)) {
    return;
  }
  found.seen.push_back(
      absl::StrFormat("In the last 5 s, the clerk has not called the leader n%d.", *run.leader));
  found.step = "the clerk's choice of the next server; or " + found.step;
}

// True if the server or observer takes its entries from the apply channel, and lacks some.
bool IsBehind(const Evidence& run, sim::NodeId node) {
  return run.AppliedBy(node, run.now).value_or(0) < run.CommittedBy(run.now - kRecently);
}

}  // namespace

sim::Diagnosis Flood(const Evidence& run) {
  constexpr int kManyCopies = 2000;
  std::map<std::pair<sim::NodeId, std::string_view>, int> copies;
  for (const auto& [id, call] : run.traffic.exchanges) {
    if (call.received == sim::kNever || ++copies[{call.from, call.args}] < kManyCopies) continue;
    sim::Diagnosis found{.seen = Story(call), .servers = {call.from, call.to}};
    found.seen.push_back(
        absl::StrFormat("n%d has made this very call at least %d times.", call.from, kManyCopies));
    found.step = absl::StrFormat(
        "the handling of this reply on n%d, which must change or end the "
        "call; or the handler of %s, which answers without a wait",
        call.from, shown::Name(call.method));
    if (absl::StrContains(call.args, "/lock")) {
      found.step = "the loops of Acquire() and Holder(): each round must read anew, or wait; or " +
                   found.step;
    }
    return found;
  }
  return {};
}

sim::Diagnosis LateObserver(const Evidence& run, sim::NodeId observer) {
  sim::Diagnosis found{.seen = {run.DescribeCopy(observer, run.now)}, .servers = {observer}};
  // Calls that pass a client's request on have its operations.
  Exchanges fetches = run.CallsFrom(observer, run.now - kRecently);
  std::erase_if(fetches,
                [](const Exchange* one) { return absl::StrContains(one->args, "sequential"); });
  Exchanges answered = fetches;
  std::erase_if(answered, [](const Exchange* one) { return one->received == sim::kNever; });
  const Exchange* const last = LastArrived(answered.empty() ? fetches : answered);
  if (fetches.empty()) {
    found.seen.emplace_back("In the last 5 s, the observer has asked no server for entries.");
    found.step =
        "the observer's loop that asks the servers for entries, and the start of its fiber";
  } else if (last == nullptr) {
    found.seen.push_back(absl::StrFormat(
        "In the last 5 s, the observer has asked only %s for entries, and no request has arrived.",
        Receivers(fetches)));
    found.step = "the observer's loop that asks for entries: going on to another server";
  } else {
    Append(found.seen, Story(*last));
    found.seen.push_back(run.DescribeCopy(last->to, std::min(last->answered, run.now)));
    found.servers.push_back(last->to);
    const auto is_to_same = [last](const Exchange* one) { return one->to == last->to; };
    if (IsBehind(run, last->to) && std::ranges::all_of(fetches, is_to_same)) {
      found.seen.emplace_back("In the last 5 s, the observer has asked no other server.");
      found.step = "the observer's loop that asks for entries: it must leave a server without news";
      return found;
    }
    const std::string method = shown::Name(last->method);
    found.step =
        absl::StrContains(last->reply, "sequential")
            ? "the observer's loop that calls " + method +
                  ": the reply has entries; or the handler's choice of these entries"
            : "the handler of " + method +
                  ": its wait for news, and its choice of the entries; or the step that keeps "
                  "each applied entry for it; or the observer's loop that calls it";
  }
  return found;
}

sim::Diagnosis LateCall(const Evidence& run, const TreeCall& call, const ClerkBlock& clerk) {
  const sim::NodeId node = run.NodeOf(call.client);
  if (clerk.is_of_clerk()) {
    return {.seen = {clerk.sentence + "."},
            .step = clerk.step == ClerkBlock::Step::kSkipsServer
                        ? "the clerk: going on to the next server after a failed call"
                        : "the clerk: its loop of calls, and everything that the loop waits for; "
                          "or the step that ends such a wait, as after an earlier write",
            .servers = {node}};
  }
  const Exchanges requests = RequestsOf(run, call);
  if (const std::string text = TextOf(call);
      !text.empty() && std::ranges::none_of(requests, [&text](const Exchange* one) {
        return absl::StrContains(one->args, text);
      })) {
    return {.seen = {"No call of the clerk has the text of the write."},
            .step =
                "the clerk: everything that it waits for before it sends a request, and the "
                "making of that request",
            .servers = {node}};
  }
  Exchanges answered = requests;
  std::erase_if(answered, [](const Exchange* one) { return one->received == sim::kNever; });
  const Exchange* request = LastArrived(requests);
  if (request == nullptr) return {};
  if (run.now - request->arrived < kRecently && !answered.empty()) request = answered.back();

  sim::Diagnosis found{.seen = Story(*request), .servers = {request->to, node}};
  if (request->received != sim::kNever &&
      AnswersIn(request->reply).size() == call.operations.size()) {
    if (absl::StrContains(Shown(request->reply), "done: false")) {
      found.step = absl::StrFormat(
          "n%d's handler of %s: its reply has answers, but says that it is not done", request->to,
          shown::Name(request->method));
      return found;
    }
    found.step = "the clerk: accepting a reply that has the answers";
    if (call.operations.front().path.empty()) {
      found.step +=
          ". If this request was a sign of life: the waits before the clerk sends a Sync, "
          "and the steps that end them";
    }
    found.servers = {node};
    return found;
  }
  if (run.IsObserver(request->to) && IsBehind(run, request->to)) {
    return LateObserver(run, request->to);
  }
  if (std::ranges::all_of(call.operations, &coord::Operation::is_read)) {
    FollowRead(run, *request, found);
  } else {
    FollowWrite(run, call, *request, found);
  }
  if (request->answered == sim::kNever && run.now - request->arrived >= kRecently) {
    found.step = absl::StrFormat("n%d's handler of %s: it waits without a time limit%s%s",
                                 request->to, shown::Name(request->method),
                                 found.step.empty() ? "" : ". Then: ", found.step);
  }
  return found;
}

}  // namespace tests::coord_diagnosis
