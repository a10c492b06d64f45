// Part of Raftlab, under the MIT License (see LICENSE).
//
// Situations in which a service or its clerk could take one request for another. Two requests may have the same
// kind, arguments and sequence number, and differ only in their client. Or they have the same client, and differ
// only in their number. The situations read no message, so they suit each service on a log. They never skip a
// run, and they demand progress only of a client that reaches a connected majority.

#ifndef RAFTLAB_TESTS_KVRAFT_SIMILAR_REQUESTS_H_
#define RAFTLAB_TESTS_KVRAFT_SIMILAR_REQUESTS_H_

#include <string_view>

#include "tests/raft/cluster.h"

namespace tests {

// The clients of a service. They all send the request that was chosen last.
class ChosenRequests {
 public:
  static constexpr int kClients = 3;
  // This client makes the changes of Choose() and Undo(), so that the others keep their sequence numbers.
  static constexpr int kObserver = 2;

  // The kinds of request are 0 to kinds() - 1. All but the first are writes.
  static constexpr int kRead = 0;
  static constexpr int kRepeatable = 1;  // valid in any state, and each execution shows

  virtual ~ChosenRequests() = default;
  virtual int kinds() const = 0;
  virtual sim::NodeId NodeOf(int client) const = 0;
  virtual void NewClerk(int client) = 0;

  // Called before each round, while all servers are connected and no request is pending.
  virtual void BeginRound() {}
  // Chooses a new request. Only for kinds after kRepeatable may it wait for the service.
  virtual void Choose(int kind) = 0;
  // The client sends the chosen request, and the test goes on.
  virtual void Begin(int client) = 0;
  virtual bool HasReturned(int client) const = 0;
  // Fails the run unless the client's request returns in time. `because` says why it should.
  virtual void Await(int client, std::string_view because) = 0;
  // Outdates the chosen request, which has been executed: an equal one has a new result or a visible effect.
  virtual void Undo() = 0;
  // The client reads the state. Fails the run unless it fits all requests so far. REQUIRES: none is pending.
  virtual void Check(int client) = 0;
};

// A request waits at a deposed leader, at an index that holds an older request in the new leader's log. The
// older one is a different request, an equal one of another client, or an equal one of the same client.
// REQUIRES: three servers, which are up and connected.
void ReplaceWaitingEntries(Cluster& servers, ChosenRequests& requests);

// The situation of tests/raft/support/services/second_term.h, in which the overwriting entry is at last an equal request.
void OverwriteWithEqualRequests(Cluster& servers, ChosenRequests& requests);

// Under one leader, equal requests of two clients arrive together. Then the late reply to a client's previous
// request, and a late copy of that request, arrive during its next one.
// REQUIRES: the servers are up and connected.
void OverlapSimilarRequests(Cluster& servers, ChosenRequests& requests);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_SIMILAR_REQUESTS_H_
