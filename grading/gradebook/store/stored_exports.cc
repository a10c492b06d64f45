// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/stored_exports.h"

#include "grading/gradebook/store/durable_files.h"
#include "grading/migrations/unrecorded_exports.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

std::string RecordPath(const std::string& out_dir) {
  return ReceivedFolder(out_dir) + "/exports.json";
}

}  // namespace

absl::StatusOr<ExportRecord> ReadExportRecord(const std::string& out_dir, const Store& store) {
  const absl::StatusOr<std::string> text = ReadTextFile(RecordPath(out_dir));
  if (absl::IsNotFound(text.status())) return RecordOfEarlierScores(store.students);
  RETURN_IF_ERROR(text.status());
  absl::StatusOr<ExportRecord> record = ExportRecordFromJson(*text);
  return record.ok() ? record : UnreadableFile(RecordPath(out_dir), record.status().message());
}

absl::Status WriteExportRecord(const std::string& out_dir, const ExportRecord& record) {
  const std::string text = ExportRecordJson(record);
  // The command has read the record under its lock, so this only saves a write.
  const absl::StatusOr<std::string> stored = ReadTextFile(RecordPath(out_dir));
  if (stored.ok() && *stored == text) return absl::OkStatus();
  return WriteDurably(out_dir, RecordPath(out_dir), text);
}

}  // namespace grading
