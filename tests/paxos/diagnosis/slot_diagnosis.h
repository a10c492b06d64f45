// Part of Raftlab, under the MIT License (see LICENSE).
//
// The diagnoses of PA and PB. For a slot without a decision, they walk the chain from Start() over
// both phases and Learn to the service. For a broken rule, they name the step that has broken it.

#ifndef RAFTLAB_TESTS_PAXOS_DIAGNOSIS_SLOT_DIAGNOSIS_H_
#define RAFTLAB_TESTS_PAXOS_DIAGNOSIS_SLOT_DIAGNOSIS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "tests/paxos/diagnosis/ballot_diagnosis.h"

namespace tests::paxos_diagnosis {

// One slot, as the services know it.
struct SlotView {
  int64_t slot = 0;
  std::set<NodeId> started;   // have called Start() since their boot
  std::set<NodeId> decided;   // have received the decision since their boot
  std::vector<int64_t> done;  // by server: its highest call of Done()
};

Exchanges ExchangesOfSlot(const View& view, int64_t slot);
// True if the servers have RPCs that the judge cannot read.
bool HasOwnCalls(const View& view);

// The first step that keeps the decision from the service of `waiter`.
Diagnosis FindBlockedDecision(const View& view, const SlotView& slot, NodeId waiter);

// --- slot_steps.cc ---

// The step of `node` that has broken the rule in this slot.
Found FindSlotStep(const View& view, const SlotView& slot, const sim::Rule* rule, NodeId node);
// The step that has broken a budget.
Found FindCostlyStep(const View& view, const sim::Rule* rule);
// The step that makes Min() of the server too low or too high. `done` is as in SlotView.
Diagnosis FindWrongMin(const View& view, const std::vector<int64_t>& done, NodeId node,
                       int64_t min);

}  // namespace tests::paxos_diagnosis

#endif  // RAFTLAB_TESTS_PAXOS_DIAGNOSIS_SLOT_DIAGNOSIS_H_
