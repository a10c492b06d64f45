// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/gradebook_cells.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/numbers.h"

namespace grading {

void AddPoints(const GradebookCell& cell, std::optional<double> points, std::optional<double> most,
               CsvRow* row, Remarks* remarks) {
  if (points && KeyOf(cell.old) == "ex") {
    remarks->push_back(absl::StrCat(cell.place, " is excused, so EX stays in place of ",
                                    Number(*points), " points."));
    points.reset();
  }
  if (!points) {
    row->Verbatim(cell.old);
    return;
  }
  if (most && *points > *most + 0.005) {
    remarks->push_back(absl::StrCat(
        cell.place, " has ", Number(*points),
        " points, and is capped at the maximum, because Moodle rejects higher grades."));
    points = most;
  }
  const std::optional<double> old = ParseNumber(Trimmed(cell.old));
  // Moodle writes "-" for no grade.
  if (!KeyOf(cell.old).empty() && !(old && Number(*old) == Number(*points))) {
    remarks->push_back(absl::StrCat(cell.place, ": ", Number(*points), " replaces the grade ",
                                    Quoted(cell.old), "."));
  }
  row->Points(points);
}

void AddExcuseForCanvas(const GradebookCell& cell, CsvRow* row, Remarks* remarks) {
  if (!KeyOf(cell.old).empty() && KeyOf(cell.old) != "ex") {
    remarks->push_back(absl::StrCat(cell.place, ": EX replaces the grade ", Quoted(cell.old), "."));
  }
  row->Text(kExcusedCell);
}

void AddExcuseForMoodle(const GradebookCell& cell, CsvRow* row, Remarks* remarks) {
  remarks->push_back(absl::StrCat(
      cell.place,
      " is excused. Tick \"Exclude\" for this grade in the single view of Moodle's gradebook."));
  row->Verbatim(cell.old);
}

void AddComment(const GradebookCell& cell, const std::optional<std::string>& comment,
                MoodleImport target, CsvRow* row, Remarks* remarks) {
  if (!comment) {
    row->Verbatim(cell.old);
    return;
  }
  // Moodle's text_to_html() drops a newline after a tag, so the gradebook does not double the breaks.
  const std::string html = absl::StrReplaceAll(
      *comment, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\n", "<br>\n"}});
  const std::string old = KeyOf(cell.old);
  // An export may return our feedback with or without its markup.
  const bool is_ours = old == KeyOf(html) || old == KeyOf(*comment);
  if (!old.empty() && !is_ours) {
    remarks->push_back(
        absl::StrCat(cell.place, ": the feedback replaces the comment ", Quoted(cell.old), "."));
  }
  const bool has_markup = comment->find_first_of("&<>") != std::string::npos;
  row->Text(has_markup || target == MoodleImport::kWorksheet ? html : *comment);
}

}  // namespace grading
