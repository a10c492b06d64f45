// Part of Raftlab, under the MIT License (see LICENSE).
//
// Up to 0.22.0, Raftlab guessed the encoding of a table that was not Unicode, and stored its guess
// among the remarks of grades.json. Today such a table is always read as Windows-1252.

#ifndef RAFTLAB_GRADING_MIGRATIONS_TABLE_ENCODINGS_H_
#define RAFTLAB_GRADING_MIGRATIONS_TABLE_ENCODINGS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"

namespace grading {

// Returns InvalidArgument, with the way out, if a table of the folder `out_dir` would now read
// differently than the stored remarks say. `roster` is the path of another roster, or empty.
absl::Status CheckTableEncodings(const std::vector<std::string>& stored_remarks,
                                 const std::string& out_dir, const std::string& roster);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_TABLE_ENCODINGS_H_
