// Part of Raftlab, under the MIT License (see LICENSE).
//
// An export runs no test. So it must say if its points come from tests that the course no longer has.

#ifndef RAFTLAB_GRADING_CHANGED_TESTS_H_
#define RAFTLAB_GRADING_CHANGED_TESTS_H_

#include "grading/gradebook/store/store.h"
#include "grading/reports/staff_commands.h"
#include "grading/tables/text.h"
#include "runner/catalog.h"

namespace grading {

// A remark that names the stages with results of another judge than the course's present one, and no
// student. Empty without a course's folder.
Remarks RemarkOnChangedTests(const Site& site, const Catalog& catalog, const Store& store,
                             const StaffCommands& commands);

}  // namespace grading

#endif  // RAFTLAB_GRADING_CHANGED_TESTS_H_
