// Part of Raftlab, under the MIT License (see LICENSE).
//
// The two tables that people write into the folder of the grades: adjustments.csv and
// deadlines.csv. They may change during a term. Then the points are counted again, without a test.
// docs/deadlines.md has their formats.

#ifndef RAFTLAB_GRADING_TERM_RULES_H_
#define RAFTLAB_GRADING_TERM_RULES_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "grading/tables/text.h"
#include "grading/term/stored_result.h"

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
    kExcuse,
  };
  Kind kind = Kind::kAdd;
  std::string place;  // "deadlines.csv, row 3"
  std::string who;    // as written; empty for everybody
  std::string stage;  // empty for the rules of the whole term
  // All stages that the row names, as in "2A+2B". Each of them has a rule of its own.
  std::vector<std::string> stages_of_row;
  double number = 0;
  int64_t time = 0;  // Unix time; a deadline's last second
  absl::TimeZone zone;
  std::string comment;
  // The digests of the files that a decision was made for, or their beginnings: from the column
  // "files", or else from the store. Empty for a new row.
  std::vector<std::string> files;
  int copies = 0;  // of this row before it; a row that is written again is a new decision

  bool is_adjustment() const { return kind >= Kind::kAdd && kind <= Kind::kAccept; }
  bool is_review() const { return kind == Kind::kSet || kind == Kind::kAccept; }
  // Does it say when work is late, or what that costs?
  bool is_late_term() const {
    return !is_adjustment() && kind != Kind::kHandedIn && kind != Kind::kExcuse;
  }
  // Is it about the files of some students? A row for everybody is not.
  bool is_decision() const { return !who.empty() && (is_adjustment() || kind == Kind::kHandedIn); }
  // Does `files` name those of this result? A null `result` means that nothing was handed in.
  bool IsAbout(const StoredResult* result) const;
  // The row's meaning as a text, which does not change with its place or the table's form.
  std::string Key() const;
  // The remark about a row without effect.
  std::string NotUsed(const std::string& why) const;
};

// The stages that are handed in together: they have one deadline, and use the same free days. A
// deadline of the class that names several stages joins them.
class Assignments {
 public:
  Assignments() = default;
  explicit Assignments(const std::vector<Rule>& rules);

  // The stages of this stage's assignment, by name. A stage that no row joins is there alone.
  std::vector<std::string> StagesWith(const std::string& stage) const;
  bool AreJoined(const std::string& a, const std::string& b) const {
    return StagesWith(a) == StagesWith(b);
  }

 private:
  std::map<std::string, std::vector<std::string>> joined_;  // by each of the stages
};

// The word for the files of a result in Rule::files.
std::string FilesWord(const StoredResult* result);

// Reads the tables in `out_dir` that are there. An error names the row and the way out.
absl::StatusOr<std::vector<Rule>> ReadRules(const std::vector<Stage>& stages,
                                            const std::string& out_dir, Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_RULES_H_
