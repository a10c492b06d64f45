// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/gradebook_cells.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/breakdown.h"
#include "grading/reports/exports/csv_row.h"
#include "grading/reports/exports/feedback.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "grading/tables/numbers.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

using Scope = GradebookExport::Scope;

constexpr size_t kMostNames = 5;

// ---- Whose is the roster's cell? ----

std::string RosterCell(const std::vector<std::string>& cells, const Grade& grade) {
  const auto row = static_cast<size_t>(grade.roster_row);
  return grade.in_roster && row < cells.size() ? cells[row] : "";
}

// The roster's grade as Raftlab would write it. Moodle writes "-" for no grade.
std::string ShownGrade(const Column& column, const Grade& grade) {
  const std::string cell = Trimmed(RosterCell(column.cells, grade));
  if (cell.empty() || cell == "-") return "";
  if (const std::optional<double> points = ParseNumber(cell)) return Number(*points);
  return KeyOf(cell) == "ex" ? kExcusedCell : cell;
}

// Does the value stand for this grade as a percentage? Those exports may have assumed a maximum of 100.
bool IsShareOf(const std::string& value, const std::string& shown, double maximum) {
  if (!value.ends_with('%')) return false;
  const double percent = ParseNumber(value.substr(0, value.size() - 1)).value_or(-1);
  const std::optional<double> points = ParseNumber(shown);
  const auto candidates = {percent * maximum / 100, std::min(percent, 100.0) * maximum / 100,
                           percent};
  return points &&
         std::ranges::any_of(candidates, [&](double it) { return std::abs(it - *points) < 0.006; });
}

bool IsOurGrade(const std::string& shown, const GivenValues& given, double maximum) {
  return given.Has(shown) || std::ranges::any_of(given.listed, [&](const std::string& it) {
           return IsShareOf(it, shown, maximum);
         });
}

// Moodle returns a comment with or without its markup, so the digest (FNV-1a) is that of its words.
std::string DigestOfComment(const std::string& comment) {
  static const auto* const markup = new std::set<std::string>{"br", "p", "amp", "lt", "gt", "quot"};
  uint64_t digest = 0xcbf29ce484222325;
  for (const std::string& word : WordsIn(comment)) {
    if (markup->contains(word)) continue;
    for (const unsigned char byte : word) digest = (digest ^ byte) * 0x100000001b3;
  }
  return absl::StrCat(absl::Hex(digest));
}

// `shown` is the roster's value if it is ours, and stays so until the file is imported. Returns true
// if an export has a new value.
bool Record(const std::string& value, const std::string& shown, Scope scope, GivenValues* given) {
  if (scope == Scope::kFolder) {
    if (!given->Has(value)) given->listed.push_back(value);
    return false;
  }
  given->listed.clear();
  if (!shown.empty() && !given->Has(shown)) given->exported = {shown};
  if (given->IsLastExported(value)) return false;
  given->exported.push_back(value);
  return true;
}

// A file with a new value lengthens all lists, so a place from their end stands for one file.
void RecordFile(const std::vector<ImportRow>& rows, const Column& column, Scope scope,
                ColumnRecord* record) {
  std::set<std::string> changed;
  for (const auto& [grade, cells] : rows) {
    GivenValues& given = record->cells[grade->submission].grades;
    if (Record(cells.back(), ShownGrade(column, *grade), scope, &given))
      changed.insert(grade->submission);
  }
  if (changed.empty()) return;
  for (auto& [student, cell] : record->cells) {
    std::vector<std::string>& exported = cell.grades.exported;
    if (!exported.empty() && !changed.contains(student)) exported.push_back(exported.back());
  }
}

// Once the roster shows that a file was imported, only a person can bring back a value that it replaced.
void ForgetReplacedValues(const ClassGrades& grades, const Column& column, ColumnRecord* record) {
  ptrdiff_t kept = PTRDIFF_MAX;  // the imported file and all later ones
  for (const Grade& grade : grades.grades) {
    const auto known = record->cells.find(grade.submission);
    if (known == record->cells.end()) continue;
    auto& [exported, listed] = known->second.grades;
    const std::string shown = ShownGrade(column, grade);
    const auto first = std::ranges::find(exported, shown);
    if (first != exported.begin() && first != exported.end())
      kept = std::min(kept, exported.end() - first);
    if (const auto it = std::ranges::find(listed, shown); it != listed.end())
      listed.erase(listed.begin(), it);
  }
  for (auto& [student, cell] : record->cells) {
    std::vector<std::string>& exported = cell.grades.exported;
    exported.erase(exported.begin(), exported.end() - std::min(kept, std::ssize(exported)));
  }
}

// ---- The final grades of one column. ----

struct FinalColumn {
  const ChosenColumn* chosen = nullptr;
  ColumnRecord* record = nullptr;
  std::map<const Grade*, std::string> values;  // in the order of the class
  std::vector<const Grade*> unimported;        // the roster does not show their values
  bool has_new_grades = false;                 // one of these values was never exported
};

class ColumnReader {
 public:
  ColumnReader(const ClassGrades& grades, const ChosenColumn& chosen, ImportFormat format,
               GradebookExport* state)
      : grades_(grades),
        subject_(chosen.subject),
        column_(chosen.column),
        format_(format),
        state_(*state),
        final_{&chosen, &state->record[WordFor(chosen.subject)]} {}

  FinalColumn Read() && {
    ForgetReplacedValues(grades_, column_, final_.record);
    for (const Grade& grade : grades_.grades) Add(grade);
    for (const auto& [why, names] : held_back_) {
      state_.remarks.push_back(NeverPrinted(absl::StrCat(
          subject_.name, " is held back for ", SomeOf(names, kMostNames), ", because ", why)));
    }
    if (!outdated_.empty()) {
      state_.remarks.push_back(NeverPrinted(
          absl::StrCat("The platform keeps an earlier grade of Raftlab in ", subject_.name, " for ",
                       SomeOf(outdated_, kMostNames), ", since there is no final one now.")));
    }
    return std::move(final_);
  }

 private:
  void Add(const Grade& grade) {
    const std::string shown = ShownGrade(column_, grade);
    const auto known = final_.record->cells.find(grade.submission);
    const GivenValues given =
        known == final_.record->cells.end() ? GivenValues() : known->second.grades;
    const bool is_by_hand = !shown.empty() && !IsOurGrade(shown, given, column_.possible);
    const std::optional<std::string> value = FinalValue(grade, is_by_hand);
    if (!value) {
      if (!shown.empty() && !is_by_hand) outdated_.push_back(grade.identifier);
      return;
    }
    if (is_by_hand && *value != shown) return RemarkOnManualGrade(grade, shown, *value);
    final_.values[&grade] = *value;
    // The roster may be older than the import of another value.
    const bool had_other_value =
        std::ssize(given.exported) > std::ranges::count(given.exported, *value);
    if (*value == shown && !had_other_value) return;
    final_.unimported.push_back(&grade);
    final_.has_new_grades |= !given.IsLastExported(*value);
  }

  std::optional<std::string> FinalValue(const Grade& grade, bool is_by_hand) {
    const AssignmentCell cell = CellFor(grade, subject_);
    if (NeedsReviewIn(grade, subject_.stages)) {
      // The class page has the reviews already.
      if (state_.scope == Scope::kFolder) return std::nullopt;
      state_.remarks.push_back(
          absl::StrCat(grade.identifier, " is held back for review: ",
                       ReviewText(OnlyStages(grade, subject_.stages), state_.commands)));
      return std::nullopt;
    }
    if (cell.standing == Standing::kPoints) return PointsText(grade, cell.points);
    if (cell.standing == Standing::kExcused && format_ == ImportFormat::kCanvas)
      return kExcusedCell;
    if (const std::string why = WhyHeldBack(grade, cell, is_by_hand); !why.empty())
      held_back_[why].push_back(grade.identifier);
    return std::nullopt;
  }

  std::string PointsText(const Grade& grade, double percent) {
    const double points = percent * column_.possible / 100;
    if (format_ == ImportFormat::kCanvas || points <= column_.possible + 0.005)
      return Number(points);
    state_.remarks.push_back(NeverPrinted(absl::StrCat(
        NameOf(grade), " in ", subject_.name, " has ", Number(points),
        " points, and is capped at the maximum, because Moodle rejects higher grades.")));
    return Number(column_.possible);
  }

  // Empty if nobody would expect a grade.
  std::string WhyHeldBack(const Grade& grade, const AssignmentCell& cell, bool is_by_hand) {
    if (cell.standing == Standing::kExcused) {
      return "Moodle cannot import an excuse. Tick \"Exclude\" for the grade in the single view of "
             "its gradebook.";
    }
    if (cell.standing == Standing::kNotMarked) {
      return absl::StrCat("one of its parts is not marked yet; `", state_.commands.Export("marks"),
                          "` writes the sheets.");
    }
    if (cell.standing != Standing::kMissing) {
      const bool has_points =
          std::ranges::count(cell.parts, Standing::kPoints, &CellPart::standing) > 0;
      return has_points ? "one of its stages is not graded yet, or not yet due." : "";
    }
    if (is_by_hand) return "";
    if (row_for_zero_.empty()) row_for_zero_ = RowThatSets(grade, 0);
    return absl::StrCat(
        "the work is missing. It counts as 0 in grades.csv. To export that 0, add a row such as \"",
        row_for_zero_, "\" to adjustments.csv.");
  }

  std::string RowThatSets(const Grade& grade, double percent) const {
    const bool is_whole =
        std::ranges::count(grades_.assignments, subject_.stages, &Assignment::stages) > 0;
    return absl::StrCat(grade.identifier, ",", is_whole ? "total of " : "", WordFor(subject_),
                        ",set ", percent);
  }

  void RemarkOnManualGrade(const Grade& grade, const std::string& shown, const std::string& value) {
    std::string row;
    if (const std::optional<double> points = ParseNumber(shown); points && *points >= 0)
      row = RowThatSets(grade, *points * 100 / column_.possible);
    if (shown == kExcusedCell)
      row = absl::StrCat(grade.identifier, ",", WordFor(subject_), ",excused");
    std::string text =
        absl::StrCat(NameOf(grade), " in ", subject_.name, " keeps the grade ", Quoted(shown),
                     ", which may have been entered by hand. To export ", value,
                     " instead, empty that cell in the roster.");
    if (!row.empty()) {
      // An earlier "set" or excuse would contradict the row.
      const bool has_rows = value == kExcusedCell || BreakdownOf(grade, subject_).is_adjusted;
      absl::StrAppend(&text, " To adopt it, add the row \"", row, "\" to adjustments.csv",
                      has_rows ? ", in place of this student's earlier rows for it." : ".");
    }
    state_.remarks.push_back(PrintedOnce({text, subject_.stages}));
  }

  const ClassGrades& grades_;
  const Assignment& subject_;
  const Column& column_;
  const ImportFormat format_;
  GradebookExport& state_;
  FinalColumn final_;
  std::map<std::string, std::vector<std::string>> held_back_;  // the students, by the reason
  std::vector<std::string> outdated_;
  std::string row_for_zero_;
};

// ---- The columns of one file. ----

// By the order of the semester. An assignment's own column follows those of its stages.
const FinalColumn& LatestOf(const std::vector<const FinalColumn*>& columns,
                            const ClassGrades& grades) {
  return **std::ranges::max_element(columns, {}, [&](const FinalColumn* it) {
    const std::vector<std::string>& stages = it->chosen->subject.stages;
    const auto assignment = std::ranges::find_if(grades.assignments, [&](const Assignment& whole) {
      return std::ranges::count(whole.stages, stages.front()) > 0;
    });
    return std::tuple(assignment - grades.assignments.begin(), stages.size(), stages.front());
  });
}

std::string LatestAssignment(const ClassGrades& grades) {
  std::string latest;
  for (const Assignment& it : grades.assignments) {
    if (HasBegun(grades, it)) latest = WordFor(it);
  }
  return latest;
}

void RemarkOnOmittedGrades(const FinalColumn& column, bool is_wanted, int64_t omitted,
                           ImportFormat format, GradebookExport* state) {
  if (omitted == 0) return;
  const std::string name = format == ImportFormat::kCanvas ? "canvas" : "moodle";
  const std::string word = WordFor(column.chosen->subject);
  const std::string& subject = column.chosen->subject.name;
  const std::string command = absl::StrCat("`", state->commands.Export(name), " --stage ", word,
                                           " --out ", name, "-", word, ".csv`.");
  if (is_wanted) {
    state->remarks.push_back(absl::StrCat(
        "The file for the platform lacks ", Plural(omitted, "final grade"), " of ", subject,
        ", because it cannot leave out single cells. Also import the file of ", command));
  } else {
    state->remarks.push_back(NeverPrinted(absl::StrCat(
        subject, " was exported before, and is left out. To export it again, run ", command)));
  }
}

}  // namespace

ImportTable FinalGrades(const ClassGrades& grades, const std::vector<ChosenColumn>& columns,
                        ImportFormat format, GradebookExport* state,
                        const std::function<bool(const Grade&)>& has_row) {
  if (columns.empty()) return {};
  // An export may never be imported, so its columns stay until a later assignment is graded.
  const std::string latest = LatestAssignment(grades);
  const auto is_wanted = [&](const FinalColumn& it) {
    if (state->scope == Scope::kSubject) return !it.values.empty();
    return it.has_new_grades || (!it.unimported.empty() && it.record->exported_with == latest);
  };
  std::vector<FinalColumn> finals;
  finals.reserve(columns.size());
  std::vector<const FinalColumn*> all, wanted;
  for (const ChosenColumn& chosen : columns) {
    all.push_back(&finals.emplace_back(ColumnReader(grades, chosen, format, state).Read()));
    if (is_wanted(finals.back())) wanted.push_back(all.back());
  }
  const FinalColumn& lead = LatestOf(wanted.empty() ? all : wanted, grades);

  ImportTable table;
  for (const auto& [grade, value] : lead.values) {
    if (!has_row || has_row(*grade)) table.rows.push_back({grade});
  }
  for (const FinalColumn& it : finals) {
    const auto has_value = [&](const ImportRow& row) { return it.values.contains(row.grade); };
    const bool joins =
        &it == &lead || (is_wanted(it) && std::ranges::all_of(table.rows, has_value));
    const auto is_omitted = [&](const Grade* grade) {
      return !joins || !lead.values.contains(grade);
    };
    RemarkOnOmittedGrades(it, is_wanted(it), std::ranges::count_if(it.unimported, is_omitted),
                          format, state);
    if (!joins) continue;
    table.columns.push_back(it.chosen);
    if (state->scope != Scope::kFolder) it.record->exported_with = latest;
    for (ImportRow& row : table.rows) row.cells.push_back(it.values.at(row.grade));
    RecordFile(table.rows, it.chosen->column, state->scope, it.record);
  }
  return table;
}

std::string CommentFor(const Grade& grade, const ChosenColumn& chosen, ImportFormat format,
                       GradebookExport* state) {
  const std::string feedback =
      PlainText(Feedback(StudentView(grade, {chosen.subject.stages, state->secret_seeds})));
  GivenValues& given = state->record[WordFor(chosen.subject)].cells[grade.submission].comments;
  const std::string digest = DigestOfComment(feedback);
  const std::string shown = RosterCell(chosen.column.comments, grade);
  const std::string shown_digest = KeyOf(shown).empty() ? "" : DigestOfComment(shown);
  // Only its headline shows the feedback of a release that kept no digests.
  const bool is_unrecorded =
      given.Has(kUnrecordedFeedback) && absl::StrContains(shown, " of 100 points");
  if (!shown_digest.empty() && shown_digest != digest && !given.Has(shown_digest) &&
      !is_unrecorded) {
    state->remarks.push_back(NeverPrinted(absl::StrCat(
        NameOf(grade), " in ", chosen.subject.name, " keeps the comment ", Quoted(shown),
        ", which Raftlab did not write. To export the feedback instead, empty that cell in the "
        "roster.")));
    return shown;
  }
  Record(digest, shown_digest, state->scope, &given);
  // Moodle reads feedback as HTML. Its gradebook turns newlines into breaks itself (FORMAT_MOODLE), but
  // text_to_html() drops a newline after a tag, so the breaks are not doubled.
  const bool has_markup = feedback.find_first_of("&<>") != std::string::npos;
  const std::string text =
      has_markup || format == ImportFormat::kWorksheet
          ? absl::StrReplaceAll(feedback,
                                {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\n", "<br>\n"}})
          : feedback;
  return WithoutFormula(text);
}

}  // namespace grading
