// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts the operations of a service's clients into the picture and the story of a run.

#ifndef RAFTLAB_TESTS_CLUSTER_HISTORY_PICTURE_H_
#define RAFTLAB_TESTS_CLUSTER_HISTORY_PICTURE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "linearizability/operands.h"
#include "linearizability/report.h"
#include "report/viewer/recording.h"
#include "sim/world/world.h"

namespace tests {

// Called when the operation with this place in its history begins, and when it has returned. `bytes`
// go into the run's hash.
template <class Model, class Operation>
void RecordOperation(sim::World& world, sim::NodeId node, const Model& model,
                     const Operation& operation, size_t place, const std::string& bytes = "") {
  const bool returned = !operation.is_open();
  const auto result = [&] { return model.Result(operation.input, operation.output); };
  world.trace().Record(world.now(), node, sim::Topic::kCmnd, {operation.client, returned}, bytes,
                       [&] {
                         return "client " + std::to_string(operation.client) + ": " +
                                model.Call(operation.input) + (returned ? " " + result() : "");
                       });
  viewer::Recording* const recording = world.recording();
  if (recording == nullptr) return;
  if (returned) {
    recording->Returned(node, model.Call(operation.input), result());
  } else {
    recording->Began(node, model.Call(operation.input), static_cast<int64_t>(place));
  }
  if (const auto operands = linearizability::OperandsOf(model, operation))
    recording->Operands(node, operands->key, operands->value);
}

// Adds the order in which the operations took effect, or those that no order explains.
inline void RecordOrder(const linearizability::Report& report, viewer::Recording& recording) {
  recording.Add("order", report.order);
  if (report.verdict != linearizability::Verdict::kIllegal) return;
  // A history may have several faults. If the failure has named its operations, the story is about those.
  if (std::ranges::any_of(recording.operations(), &viewer::Recording::Operation::is_accused))
    return;
  // The explanation is about the witness. The first result without an order may be another one.
  const bool is_told =
      report.culprit.has_value() && std::ranges::count(report.witness, *report.culprit) > 0;
  recording.Accuse(is_told ? static_cast<int64_t>(*report.culprit) : -1, report.witness);
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_HISTORY_PICTURE_H_
