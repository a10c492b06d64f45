// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/unrecorded_exports.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/subject.h"

namespace grading {

ExportRecord RecordOfEarlierScores(const std::map<std::string, Grade>& reports) {
  ExportRecord record;
  for (const auto& [student, report] : reports) {
    const auto add = [&record, &name = student](const std::string& stages, double points) {
      GivenCell& cell = record[stages].cells[name];
      cell.comments.listed = {kUnrecordedFeedback};
      const std::string share = absl::StrCat(points, "%");
      if (!cell.grades.Has(share)) cell.grades.listed.push_back(share);
    };
    for (const Past& past : report.history) add(past.stage, past.points);
    for (const StageScore& score : report.sheet.stages) {
      if (score.possible > 0) add(score.stage.name, score.points);
    }
    for (const AssignmentCell& cell : report.cells) {
      if (cell.standing == Standing::kPoints)
        add(absl::StrJoin(StagesOfCell(cell), "+"), cell.points);
    }
  }
  return record;
}

}  // namespace grading
