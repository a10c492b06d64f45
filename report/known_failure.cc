// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/known_failure.h"

#include <utility>

#include "sim/scheduler.h"

namespace sim {
namespace {

const KnownFailure* g_first = nullptr;

}  // namespace

KnownFailure::KnownFailure(Failure failure) : failure_(std::move(failure)) {
  if (g_first == nullptr) g_first = this;
  CountAsSwitch();  // the search gets its own time
}

KnownFailure::~KnownFailure() {
  if (g_first == this) g_first = nullptr;
}

Failure KnownFailure::InPlaceOf(const Failure& last) {
  if (g_first == nullptr || last.verdict != Verdict::kFrameworkFault) return last;
  return WithoutDiagnosis(g_first->failure_, last);
}

Failure WithoutDiagnosis(Failure failure, const Failure& of_search) {
  failure.diagnosis = {
      .seen = {"The failure is certain, but the search for its cause has not finished.",
               "For the staff, the search was stopped by: " + of_search.message}};
  return failure;
}

}  // namespace sim
