// Part of Raftlab, under the MIT License (see LICENSE).
//
// received/exports.json, which holds the record of a folder's exports (../reports/export_record.h).

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_EXPORTS_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_EXPORTS_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/gradebook/store/store.h"
#include "grading/reports/export_record.h"

namespace grading {

absl::StatusOr<ExportRecord> ReadExportRecord(const std::string& out_dir, const Store& store);

// Call it before a file with the record's values appears. An unchanged record is not written.
absl::Status WriteExportRecord(const std::string& out_dir, const ExportRecord& record);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_EXPORTS_H_
