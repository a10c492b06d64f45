// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a grades folder remembers about a platform's gradebook: each column's title and maximum, and the
// values that Raftlab has given to its cells. Any other value in the roster was entered by hand.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORT_RECORD_H_
#define RAFTLAB_GRADING_REPORTS_EXPORT_RECORD_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace grading {

// The grades of one cell, or the digests of its comments.
struct GivenValues {
  bool Has(const std::string& value) const;
  bool IsLastExported(const std::string& value) const;

  std::vector<std::string> exported;  // by each `./lab export` with a new grade, the latest last
  // Only in the folder's canvas.csv or moodle.csv. Whoever runs `./lab export` imports its file instead,
  // so that export forgets these values. A value that ends in % stands for that share of the maximum.
  std::vector<std::string> listed;

  bool operator==(const GivenValues&) const = default;
};

// In `listed`, it stands for any feedback of a release that recorded none.
inline constexpr char kUnrecordedFeedback[] = "feedback";

struct GivenCell {
  GivenValues grades;
  GivenValues comments;

  bool operator==(const GivenCell&) const = default;
};

struct RememberedColumn {
  std::string assignment;     // its stages; another grouping of the stages chooses the column anew
  std::string title;          // empty if neither the roster nor --title gave one
  bool is_new = false;        // --title has named a column that the roster lacks
  double maximum = 0;         // 0 if neither the roster nor --maximum gave one
  double roster_maximum = 0;  // a roster with another maximum overrides `maximum`

  bool operator==(const RememberedColumn&) const = default;
};

struct ColumnRecord {
  RememberedColumn column;
  std::string exported_with;               // the latest assignment at the column's last export
  std::map<std::string, GivenCell> cells;  // by the student's name

  bool operator==(const ColumnRecord&) const = default;
};

using ExportRecord = std::map<std::string, ColumnRecord>;  // by the stages, as in "2A+2B"

std::string ExportRecordJson(const ExportRecord& record);
absl::StatusOr<ExportRecord> ExportRecordFromJson(std::string_view text);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORT_RECORD_H_
