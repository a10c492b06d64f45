// Part of Raftlab, under the MIT License (see LICENSE).
//
// A released include path. New code includes the header below.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_UNITS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_UNITS_H_

#include "runner/solution/units.h"  // IWYU pragma: export

#endif  // RAFTLAB_GRADING_SUBMISSIONS_UNITS_H_
