// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: a cluster of one sends no message, so only its answers show its term. Section 5.1.

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

LAB_TEST(Raft2C, SingleServer, 1, "A cluster of one restarts, and leads a newer term") {
  Cluster cluster(world, {.servers = 1});
  int64_t old_term = 0;
  for (int life = 0; life < 3; ++life) {
    // The commit proves that the term is saved. Before that, a restart may still forget it.
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1, .retry = true});
    cluster.CheckSomethingIsSaved();
    const int64_t term = cluster.CheckTerms();
    if (term <= old_term) {
      cluster.Fail(
          raft_rules::kSaveTerm,
          absl::StrFormat("n0 committed an entry in term %d, restarted, and now leads term "
                          "%d. It restarts as a follower in its saved term, and each "
                          "election begins a newer one (Figure 2, Rules for Candidates)",
                          old_term, term));
    }
    old_term = term;
    cluster.RestartAndConnect(0);
  }
}

}  // namespace
}  // namespace tests
