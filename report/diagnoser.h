// Part of Raftlab, under the MIT License (see LICENSE).
//
// Adds a diagnosis to failures that have none. A test or an oracle only says which rule is broken. The
// part of the judge that knows the protocol then looks for the step that went wrong.

#ifndef RAFTLAB_REPORT_DIAGNOSER_H_
#define RAFTLAB_REPORT_DIAGNOSER_H_

#include <functional>
#include <optional>

#include "sim/border.h"
#include "sim/failure.h"

namespace sim {

// While this object lives, it is asked about each failure without a diagnosis.
class Diagnoser {
 public:
  // `in_step` is the node that was running or putting something out when the run failed, if any.
  // REQUIRES: the function does not wait, and does not fail.
  using Find =
      std::function<std::optional<Diagnosis>(const Failure&, std::optional<NodeId> in_step)>;

  explicit Diagnoser(Find find);
  Diagnoser(const Diagnoser&) = delete;
  Diagnoser& operator=(const Diagnoser&) = delete;
  ~Diagnoser();

  // Returns the failure's own diagnosis, or else the first one that a diagnoser finds. Without
  // either, the result has no text, and names only the node in its step.
  static Diagnosis Of(const Failure& failure);

 private:
  const Find find_;
};

}  // namespace sim

#endif  // RAFTLAB_REPORT_DIAGNOSER_H_
