// Part of Raftlab, under the MIT License (see LICENSE).
//
// The diagnoses of PC. For a log that stands still, they walk the chain from the timer over phase 1
// and phase 2 to the service. For a broken rule, they name the step that has broken it.

#ifndef RAFTLAB_TESTS_PAXOS_DIAGNOSIS_LOG_DIAGNOSIS_H_
#define RAFTLAB_TESTS_PAXOS_DIAGNOSIS_LOG_DIAGNOSIS_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "paxos/log_messages.h"
#include "tests/paxos/diagnosis/ballot_diagnosis.h"

namespace tests::paxos_diagnosis {

// The answers of a server to its service.
struct Claims {
  std::optional<Nanos> led;  // the last time at which it said that it leads
  int64_t taken = 0;         // the last slot that Start() has returned
  Nanos taken_at = 0;
};

// The log, as the services know it.
struct LogView {
  std::map<NodeId, int64_t> applied;  // has all servers
  std::map<NodeId, Claims> claims;
};

// A decoded PaxosLog.Accept.
struct Offer {
  const SeenCall* call = nullptr;
  paxos::AcceptLogArgs args;
  paxos::AcceptLogReply reply;

  bool Brings(int64_t slot) const {
    return args.commands.contains(slot) || args.forgotten.through >= slot;
  }
};
std::vector<Offer> OffersOf(const View& view);
Exchanges ExchangesOfLog(const View& view);

// The first step that does not happen. `rule` is the broken rule, or null.
Found FindBlockedLog(const View& view, const LogView& log, const sim::Rule* rule);
// The reason for the last phase 1 that has ended the time of a leader.
Found FindDeposedLeader(const View& view, const Exchanges& exchanges);

// --- log_slots.cc ---

// The first blocked step after phase 1: a slot is not proposed, not chosen, or not applied.
Found FindBlockedSlot(const View& view, const LogView& log, NodeId leader, const Ballot& ballot);

// --- log_steps.cc ---

// The step that has broken the rule. `node` is the server in its step, and `slot` is the slot of
// the failure, or 0.
Found FindLogStep(const View& view, const sim::Rule* rule, std::optional<NodeId> node,
                  int64_t slot);

}  // namespace tests::paxos_diagnosis

#endif  // RAFTLAB_TESTS_PAXOS_DIAGNOSIS_LOG_DIAGNOSIS_H_
