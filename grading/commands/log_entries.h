// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns a command into an entry of the log (gradebook/store/grading_log.h).

#ifndef RAFTLAB_GRADING_COMMANDS_LOG_ENTRIES_H_
#define RAFTLAB_GRADING_COMMANDS_LOG_ENTRIES_H_

#include <vector>

#include "absl/status/statusor.h"
#include "grading/commands.h"
#include "grading/gradebook/store/store.h"

namespace grading {

// The entry without its number, time, submissions and remarks. `typed` are the options before any
// default was filled in.
absl::StatusOr<LogEntry> EntryOf(const GradeOptions& typed, const Course& course,
                                 const std::vector<Stage>& stages);

bool HaveSameCommand(const LogEntry& a, const LogEntry& b);

// Writes the entry into the log, and returns its number. A command that was interrupted resumes its entry.
absl::StatusOr<int> BeginEntry(LogEntry entry, const Store& store, const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_LOG_ENTRIES_H_
