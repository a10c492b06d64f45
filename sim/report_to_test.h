// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server of a protocol of your own tells the test what the test cannot see from outside
// (tests/cluster/plain_cluster.h). None of these functions waits, and no fault touches a report.

#ifndef RAFTLAB_SIM_REPORT_TO_TEST_H_
#define RAFTLAB_SIM_REPORT_TO_TEST_H_

#include <string>
#include <utility>

#include "labgob/labgob.h"
#include "sim/border.h"
#include "sim/machine.h"

namespace sim {

inline constexpr char kShownEvent[] = "(shown)";

// The test gets the fact by PlainCluster::OnReport(name, ...).
template <class Fact>
void Report(std::string name, const Fact& fact) {
  Machine::Current()->Emit(
      {.kind = Output::Kind::kEvent, .method = std::move(name), .bytes = labgob::Encode(fact)});
}

// Shows a part of this server's state in the picture, and in the table of a failure.
inline void Show(const std::string& name, const std::string& text) {
  Report(kShownEvent, std::pair(name, text));
}

// The same for the role, which is also a bar along the server's lane and an event of the story.
inline void ShowRole(const std::string& role) { Show("role", role); }

}  // namespace sim

#endif  // RAFTLAB_SIM_REPORT_TO_TEST_H_
