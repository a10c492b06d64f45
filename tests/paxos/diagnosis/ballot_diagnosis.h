// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of the diagnoses that single slots (PA, PB) and the log (PC) share: ballots, promises
// and refusals. As in tests/oracles/diagnosis/scene.h, a search returns only what the calls show.

#ifndef RAFTLAB_TESTS_PAXOS_DIAGNOSIS_BALLOT_DIAGNOSIS_H_
#define RAFTLAB_TESTS_PAXOS_DIAGNOSIS_BALLOT_DIAGNOSIS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "paxos/messages.h"
#include "sim/failure.h"
#include "tests/oracles/diagnosis/scene.h"
#include "tests/paxos/diagnosis/transcript.h"

namespace tests::paxos_diagnosis {

using diagnosis::At;
using diagnosis::For;
using diagnosis::Found;
using diagnosis::kLongOverdue;
using diagnosis::kOverdue;
using diagnosis::Names;
using paxos::Ballot;
using sim::Diagnosis;

// The servers at the moment of a failure.
struct View {
  const Transcript& transcript;
  Servers servers;
  Nanos now = 0;
  Nanos calm_since = 0;                      // the last change of a fault
  std::function<bool(NodeId)> runs;          // up, and not paused
  std::function<bool(NodeId, NodeId)> link;  // one direction works
  std::function<int(NodeId)> life;           // as World::incarnation
  // As in diagnosis::Scene.
  std::function<std::vector<std::string>(NodeId)> long_waits = {};

  size_t majority() const { return static_cast<size_t>(servers.count) / 2 + 1; }
  // The server and all running servers that have links to it in both directions.
  std::vector<NodeId> GroupOf(NodeId node) const;
  // True if the calls show the server in an earlier life.
  bool HasRestarted(NodeId node) const;
};

// A Prepare or an Accept, with its reply if there is one.
struct Exchange {
  const SeenCall* call = nullptr;
  bool is_accept = false;
  Ballot ballot;
  bool ok = false;
  Ballot promised;

  const char* name() const { return is_accept ? "Accept" : "Prepare"; }
  const char* with_article() const { return is_accept ? "an Accept" : "a Prepare"; }
  bool is_refused() const { return call->answered.has_value() && !ok; }
};
using Exchanges = std::vector<Exchange>;

// One ballot of a proposer. The sets have only replies that have reached the proposer.
struct Attempt {
  NodeId proposer = 0;
  Ballot ballot;
  Nanos began = 0;
  Nanos last_sent = 0;
  std::set<NodeId> asked;
  std::set<NodeId> promised;
  std::set<NodeId> offered;  // got an Accept
  std::set<NodeId> accepted;
  int refusals = 0;

  // The size of the set with the proposer's own acceptor, which needs no message.
  size_t WithOwn(const std::set<NodeId>& some) const {
    return some.size() + (some.contains(proposer) ? 0 : 1);
  }
};
// The attempts of the server's present life, oldest first.
std::vector<Attempt> AttemptsOf(const View& view, const Exchanges& exchanges, NodeId proposer);

// "n1 and n2", or "no other server".
std::string NamesOf(const std::set<NodeId>& nodes);
inline bool Is(const sim::Rule* rule, const sim::Rule& other) {
  return rule != nullptr && rule->id == other.id;
}

// --- Blocked steps. ---

// A handler that does not return.
Found FindSilentHandler(const View& view);
// The proposer's last request was refused by a server that names no higher ballot.
Found FindWrongRefusal(const View& view, const Exchanges& exchanges, NodeId proposer);
// The proposer stays below a ballot that a refusal has named.
Found FindStaleBallot(const View& view, const Exchanges& exchanges, NodeId proposer);
// A majority promises, and no Accept follows.
Found FindUnusedPromises(const View& view, const std::vector<Attempt>& attempts);
// The proposer's Prepare goes to too few servers.
Found FindNarrowPrepare(const View& view, const std::vector<Attempt>& attempts);
// The most frequent kind of call, for a broken budget.
Diagnosis DescribeTraffic(const View& view);

// --- Broken rules (ballot_steps.cc). ---

// The step that has broken a rule about ballots or promises, with the message that is leaving.
Found FindBallotStep(const View& view, const Exchanges& exchanges, const sim::Rule* rule);

}  // namespace tests::paxos_diagnosis

#endif  // RAFTLAB_TESTS_PAXOS_DIAGNOSIS_BALLOT_DIAGNOSIS_H_
