// Part of Raftlab, under the MIT License (see LICENSE).
//
// For the checks of a clerk that is written before its servers. The servers cannot elect a leader in these
// checks, so a finished server refuses each request just as the skeleton does.

#ifndef RAFTLAB_TESTS_KVRAFT_CLERK_STEPS_H_
#define RAFTLAB_TESTS_KVRAFT_CLERK_STEPS_H_

#include <functional>
#include <iterator>
#include <set>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "tests/cluster/calls.h"
#include "tests/cluster/guesses.h"
#include "tests/raft/cluster.h"

namespace tests {

// Cuts only the links between servers. Disconnect() would also cut a server off from the clerks.
inline void PreventElections(Cluster& servers) {
  for (int from = 0; from < servers.size(); ++from) {
    for (int to = from + 1; to < servers.size(); ++to) servers.CutPair(from, to);
  }
}

// The clerk on this machine has an operation that no server can complete. Fails the run for `progress`
// unless the clerk calls all servers. Returns early if the operation does. `of_no_call` explains why a
// clerk may call none of them.
inline void CheckCallsEachServer(Cluster& servers, sim::NodeId clerk, const sim::Rule& progress,
                                 const std::function<bool()>& has_returned,
                                 const sim::Diagnosis& of_no_call = {}) {
  std::set<sim::NodeId> called;
  servers.network().Hold([&](const labrpc::Call& call) {
    const bool is_for_server =
        call.to >= servers.NodeOf(0) && call.to < servers.NodeOf(servers.size());
    if (call.from == clerk && is_for_server) called.insert(call.to);
    return false;
  });
  const auto is_settled = [&] { return has_returned() || std::ssize(called) == servers.size(); };
  const absl::Time end = sim::Now() + progress.time();
  while (!is_settled() && sim::Now() < end) SleepMillis(5);
  SleepMillis(1000);  // several more passes, in which a clerk without pauses exceeds its budget
  servers.network().Hold({});
  if (is_settled()) return;
  sim::Failure failure = sim::FailureOf(
      progress, absl::StrFormat("the clerk on n%d called %d of the %d servers in %s, and its "
                                "operation is still pending",
                                clerk, called.size(), servers.size(), progress.Shown()));
  if (called.empty() && !of_no_call.empty()) {
    failure.diagnosis = of_no_call;
  } else {
    failure.explanation.advice =
        "Any server may become the leader, so the clerk must try them all.";
    failure.diagnosis.step = clerk_guesses::kSkippedServer.Text();
  }
  servers.Fail(failure);
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_CLERK_STEPS_H_
