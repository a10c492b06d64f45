// Part of Raftlab, under the MIT License (see LICENSE).
//
// Arranges the recorded writes of a run as steps, and turns a step into lines of a report:
//
//   4.309s n2 on RequestVote from n0: term=6 candidate_id=0 last_log_index=0 last_log_term=0
//     current_term: 5 -> 6, voted_for: 2 -> -1      StepDown (raft/raft.cc:78)
//
// Nothing here knows a protocol, or the name of a student's field.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_STEPS_H_
#define RAFTLAB_SIM_WORLD_STEPS_H_

#include <span>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/variable_recorder.h"

namespace sim::variables {

using Lines = std::vector<std::string>;

// All that one fiber of a machine writes for one cause, without a pause.
struct Step {
  // A statement may write several items of a container, each with its own detail.
  struct Change {
    const Write* write;
    const Detail* detail;
  };

  const Write* first = nullptr;  // has the machine, the time and the cause
  std::vector<Change> changes = {};
  int times = 1;  // with the earlier steps that are folded into it
};

bool IsOfSameStep(const Write& one, const Write& other);
// A fiber that a handler has woken works on the state, and not on the handler's message.
bool HandlesMessage(const Step& step);
bool IsPowerCut(const Write& write);
bool IsOfConstructor(const Write& write);
// Such a change resets a timer, or notes the moment of an event.
bool IsPointInTime(const Detail& detail);
// Of the container that the write has changed.
size_t SizeBefore(const Write& write);

// Includes all writes of the steps that begin at `until`.
std::span<const Write> WritesUntil(std::span<const Write> writes, Nanos until);

// In the order of time. A step has only the wanted changes, and at least one.
std::vector<Step> StepsOf(std::span<const Write> writes,
                          absl::FunctionRef<bool(const Write&, const Detail&)> is_wanted);

// Latest first. Leaves out each step whose statements have all run in later steps, unless the
// network has duplicated its request.
std::vector<Step> DistinctSteps(const std::vector<Step>& steps);

// `in_full` adds the request that a reply belongs to, and all callers.
Lines LinesOfStep(const Step& step, bool in_full);

// "a, b, 3 more". The first text is always shown. REQUIRES: there is one.
std::string JoinedWithin(const Lines& texts, size_t width);
// "4.309s"
std::string ShortTime(Nanos at);
// Drops the structs around a field with a long path: `followers[2].next` for `leader_state_.followers[2].next`.
std::string_view ShortPath(std::string_view path);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_STEPS_H_
