// Part of Raftlab, under the MIT License (see LICENSE).
//
// The two tables that people write into the folder of the grades: adjustments.csv and
// deadlines.csv. They may change during a term. Then the points are counted again, without a test.
// docs/deadlines.md has their formats.

#ifndef RAFTLAB_GRADING_TERM_RULES_H_
#define RAFTLAB_GRADING_TERM_RULES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "grading/tables/text.h"
#include "runner/results/grade.h"

namespace grading {

// One row of a table.
struct Rule {
  enum class Kind {
    kDeadline,
    kHandedIn,
    kPercentADay,
    kFreeDays,
    // Adjustments:
    kAdd,
    kAddPercent,
    kSet,
    kAccept,
    // Stored decisions have the numbers of the kinds above.
    kLastDay,
  };
  Kind kind = Kind::kAdd;
  std::string place;  // "deadlines.csv, row 3"
  std::string who;    // as written; empty for everybody
  std::string stage;  // empty for the rules of the whole term
  double number = 0;
  int64_t time = 0;  // Unix time; a deadline's last second
  absl::TimeZone zone;
  std::string comment;
  // The digests of the files that a decision was made for, or their beginnings: from the column
  // "files", or else from the store. Empty for a new row.
  std::vector<std::string> files;
  int copies = 0;  // of this row before it; a row that is written again is a new decision

  bool is_adjustment() const { return kind >= Kind::kAdd && kind <= Kind::kAccept; }
  // Is it about the files of some students? A row for everybody is not.
  bool is_decision() const { return !who.empty() && (is_adjustment() || kind == Kind::kHandedIn); }
  // Does `files` name those of this result? A null `result` means that nothing was handed in.
  bool IsAbout(const Grade* result) const;
  // The row's meaning as a text, which does not change with its place or the table's form.
  std::string Key() const;
};

// The word for the files of a result in Rule::files.
std::string FilesWord(const Grade* result);

// Reads the tables in `out_dir` that are there. An error names the row and the way out.
absl::StatusOr<std::vector<Rule>> ReadRules(const std::vector<Stage>& stages,
                                            const std::string& out_dir, Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_RULES_H_
