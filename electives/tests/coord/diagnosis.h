// Part of Raftlab, under the MIT License (see LICENSE).
//
// The facts of a failed run of lab 5, from its journal of calls.

#ifndef RAFTLAB_TESTS_COORD_DIAGNOSIS_H_
#define RAFTLAB_TESTS_COORD_DIAGNOSIS_H_

#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/cluster/call_diagnosis.h"
#include "tests/coord/tree_history.h"
#include "tests/coord/tree_text.h"

namespace tests::coord_diagnosis {

struct Evidence {
  const CallJournal& journal;
  const std::vector<TreeCall>& calls;
  sim::NodeId first_client = 0;

  ClientWork WorkOf(const TreeCall& call) const {
    const std::string what = call.operations.empty() ? "call" : CallsText(call.operations);
    return {absl::StrCat("client ", call.client, "'s ", what), first_client + call.client,
            call.call_ns, call.return_ns.value_or(sim::kNever)};
  }
  // Tells the messages of one call.
  sim::Diagnosis OfCall(size_t call) const { return DescribeWork(journal, {WorkOf(calls[call])}); }
  // Tells the last messages of these clients.
  sim::Diagnosis OfClients(const std::vector<int>& clients) const {
    sim::Diagnosis diagnosis;
    for (const int client : clients) {
      diagnosis.servers.push_back(first_client + client);
      AddRecentCalls(journal, first_client + client, first_client + client, &diagnosis);
    }
    return diagnosis;
  }
};

// For CoordCluster::Fail.
inline auto OfCall(size_t call) {
  return [call](const Evidence& run) { return run.OfCall(call); };
}
inline auto OfClients(const std::vector<int>& clients) {
  return [clients](const Evidence& run) { return run.OfClients(clients); };
}
// The failure's message says it all.
inline auto OfMessageAlone() {
  return [](const Evidence&) { return sim::Diagnosis{.is_complete = true}; };
}

}  // namespace tests::coord_diagnosis

#endif  // RAFTLAB_TESTS_COORD_DIAGNOSIS_H_
