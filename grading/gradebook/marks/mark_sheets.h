// Part of Raftlab, under the MIT License (see LICENSE).
//
// The graders' sheets in the folder marks/ of the grades (docs/marks.md). This file reads their rows,
// and checks each row alone. hand_marks.h applies them.

#ifndef RAFTLAB_GRADING_GRADEBOOK_MARKS_MARK_SHEETS_H_
#define RAFTLAB_GRADING_GRADEBOOK_MARKS_MARK_SHEETS_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/gradebook/policy/policy_rows.h"
#include "runner/catalog.h"

namespace grading {

struct MarkRow {
  PolicyRow rule;     // its place, its students and its files; `stage` is the assignment's last one
  std::string sheet;  // the name of its file
  std::string assignment;
  std::string part;  // empty for a comment on the whole assignment
  std::optional<double> points;
  std::optional<double> maximum;  // of the part, if the row states it
  std::optional<std::vector<RubricItem>>
      deductions;    // with today's prices; "none" is an empty list
  std::string line;  // as written: "raft.cc:71"
  std::string comment;

  bool is_mark() const { return points || deductions; }
  // Nobody has filled it in yet. It has all texts as they are written, and is not checked.
  bool is_blank() const { return !is_mark() && comment.empty(); }
};

std::string MarksFolder(const std::string& out_dir);

// `rules` may join stages to an assignment. An error names each row that cannot be read.
absl::StatusOr<std::vector<MarkRow>> ReadMarkSheets(const Catalog& catalog,
                                                    const std::vector<PolicyRow>& rules,
                                                    const std::string& out_dir, Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_MARKS_MARK_SHEETS_H_
