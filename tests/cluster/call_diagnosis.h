// Part of Raftlab, under the MIT License (see LICENSE).
//
// The facts of a failure, from the journal of calls. The sentences only retell messages, and never
// interpret a field. So they are true for each design. They have a guess only if a
// link of this chain is missing:
//
//   the client calls -> it calls each server -> the server answers -> the client calls again or returns

#ifndef RAFTLAB_TESTS_CLUSTER_CALL_DIAGNOSIS_H_
#define RAFTLAB_TESTS_CLUSTER_CALL_DIAGNOSIS_H_

#include <optional>
#include <string>
#include <vector>

#include "sim/failure.h"
#include "tests/cluster/call_journal.h"

namespace tests {

// Something that the test has asked of a client.
struct ClientWork {
  std::string name;  // such as `client 1's Get("k")`
  sim::NodeId node = 0;
  sim::Nanos began = 0;
  sim::Nanos returned = sim::kNever;
  std::optional<std::string> key = {};
  std::string written = {};              // the text of a write
  std::optional<std::string> read = {};  // the result of a read
};

// The last call of the work whose answer reached the client in time, or null.
const CallJournal::Entry* LastAnswerOf(const CallJournal& journal, const ClientWork& work);

// The replies to the work's calls that had not reached the client when it returned.
size_t CountLostReplies(const CallJournal& journal, const ClientWork& work);
// Tells the calls of the last few of these operations, which have gone wrong.
sim::Diagnosis DescribeWork(const CallJournal& journal, std::vector<ClientWork> work);

// The same for an operation that does not return. `helper` is a server that could complete it.
sim::Diagnosis DescribeLateWork(const CallJournal& journal, const ClientWork& late,
                                std::optional<sim::NodeId> helper);

// Tells the calls of the machines from `first` to `last` in the last seconds, by method.
void AddRecentCalls(const CallJournal& journal, sim::NodeId first, sim::NodeId last,
                    sim::Diagnosis* diagnosis);

// Tells these calls, by method. Returns the methods, with "and" between them.
std::string AddCalls(const CallJournal& journal, const CallJournal::Entries& calls,
                     sim::Diagnosis* diagnosis);

// Tells the requests that the machine was handling when it stopped.
sim::Diagnosis DescribeOpenRequests(const CallJournal& journal, sim::NodeId node);

// Tells how long the servers have worked on the calls of `operations` operations.
sim::Diagnosis DescribeSpeed(const CallJournal& journal, size_t operations);

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_CALL_DIAGNOSIS_H_
