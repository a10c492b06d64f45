// Part of Raftlab, under the MIT License (see LICENSE).
//
// Protects a verdict from the search for its diagnosis. A wrong solution can do things that no
// search expects, such as a million calls. If the search then hangs or crashes, the broken rule must
// still count. Otherwise the run would be a fault of the framework, and its points would stay open.

#ifndef RAFTLAB_REPORT_KNOWN_FAILURE_H_
#define RAFTLAB_REPORT_KNOWN_FAILURE_H_

#include "sim/failure.h"

namespace sim {

// While this object lives, a fault of the framework ends the run with `failure`. Make one before
// you search for a diagnosis. The search of a Diagnoser needs none.
class KnownFailure {
 public:
  explicit KnownFailure(Failure failure);
  KnownFailure(const KnownFailure&) = delete;
  KnownFailure& operator=(const KnownFailure&) = delete;
  ~KnownFailure();

  // Returns the failure that the run must report: `last`, unless it is such a fault.
  static Failure InPlaceOf(const Failure& last);

 private:
  const Failure failure_;
};

// Returns `failure`, with a note that its search has ended with `of_search`.
Failure WithoutDiagnosis(Failure failure, const Failure& of_search);

}  // namespace sim

#endif  // RAFTLAB_REPORT_KNOWN_FAILURE_H_
