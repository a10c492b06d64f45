// Part of Raftlab, under the MIT License (see LICENSE).
//
// Up to 0.22.0, a grades folder had no log of its own. Each version had one document, STAGE-DIGEST/grade.json,
// with its latest runs and its merged receipts. 0.22.0 also listed the commands in each submission's
// gradings.json. Up to format 3, the results were in the students' reports.
//
// Each listed command becomes an entry. The receipts that no such command explains get one entry for each set of stages.

#ifndef RAFTLAB_GRADING_MIGRATIONS_OLD_STORE_H_
#define RAFTLAB_GRADING_MIGRATIONS_OLD_STORE_H_

#include <string>

#include "absl/status/status.h"
#include "grading/gradebook/store/store.h"

namespace grading {

// Adds the entries and the results of `store->unconverted`, as ConvertStore() will write them.
absl::Status ReadUnconverted(const std::string& out_dir, Store* store);

// Brings a folder of an earlier format into today's, and keeps each original document. It may be
// repeated after an interruption.
absl::Status ConvertStore(const std::string& out_dir, const Store& store);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_OLD_STORE_H_
