// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: a cluster of one sends no message, so only its answers show its term. Section 5.1.

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/one_server.h"

namespace tests {
namespace {

LAB_TEST(Raft2C, SingleServer, 1, "A cluster of one restarts, and leads a newer term") {
  Cluster cluster(world, {.servers = SupportedSize(1)});
  int64_t old_term = 0;
  for (int life = 0; life < 3; ++life) {
    // The commit proves that the term is saved. Before that, a restart may still forget it.
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
    cluster.CheckSomethingIsSaved();
    const int64_t term = cluster.CheckTerms();
    if (term <= old_term) {
      cluster.Fail(
          raft_rules::kSaveTerm,
          absl::StrFormat("n0 committed an entry in term %d, restarted, and now leads term %d",
                          old_term, term),
          {.citation = "It must restart as a follower in its saved term, and each election begins "
                       "a newer one (Figure 2, Rules for Candidates)."});
    }
    old_term = term;
    for (int server = 0; server < cluster.size(); ++server) cluster.RestartAndConnect(server);
  }
}

}  // namespace
}  // namespace tests
