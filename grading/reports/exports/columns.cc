// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/columns.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/exports/column_titles.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "runner/best_match.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

using Columns = std::vector<const Column*>;

Columns ColumnsThat(const Roster& roster, const Assignment& subject,
                    absl::FunctionRef<bool(const std::string&)> fits) {
  Columns found;
  for (const Column& column : roster.columns) {
    if (fits(column.title) && !IsOtherWork(column.title, subject)) found.push_back(&column);
  }
  return found;
}

// The "(12345)" by which Canvas finds an assignment, whatever its title is. Empty without one.
std::string CanvasNumber(const std::string& title) {
  const std::string end = title.substr(std::min(title.rfind(" ("), title.size()));
  const bool is_number = end.size() > 3 && end.ends_with(')') &&
                         end.find_first_not_of("0123456789", 2) == end.size() - 1;
  return is_number ? end.substr(1) : "";
}

// The title may lack Canvas's number, or be only that number.
Columns ColumnsWithTitle(const Roster& roster, const std::string& title) {
  Columns found;
  if (title.empty()) return found;
  for (const Column& column : roster.columns) {
    const size_t number = std::min(column.title.rfind(" ("), column.title.size());
    const auto forms = {column.title, column.title.substr(0, number), column.title.substr(number)};
    const auto fits = [&](const std::string& it) {
      return !it.empty() && KeyOf(it) == KeyOf(title);
    };
    if (std::ranges::any_of(forms, fits)) found.push_back(&column);
  }
  return BestMatches(found, [&](const Column* it) {
    return std::pair(it->title != title, KeyOf(it->title) != KeyOf(title));
  });
}

// Moodle's export calls the column of an activity "Assignment: NAME (Real)", in the user's language.
Columns ColumnsOfActivity(const Roster& roster, const std::string& name) {
  Columns found;
  for (const Column& column : roster.columns) {
    const std::string& title = column.title;
    const size_t begin = title.find(": "), end = title.rfind(" (");
    if (end == title.npos || begin >= end || !CanvasNumber(title).empty()) continue;
    if (KeyOf(title.substr(begin, end - begin)) == KeyOf(name)) found.push_back(&column);
  }
  return found;
}

// A title that equals the assignment's name outranks all others, and one that clearly has the name
// outranks the unlikely ones. The best fit comes first, because an error suggests the first.
Columns ColumnsOfAssignment(const ClassGrades& grades, const Assignment& assignment) {
  const bool is_named = assignment.name != WordFor(assignment);
  Columns exact = ColumnsWithTitle(grades.roster, is_named ? assignment.name : "");
  if (!exact.empty()) return exact;
  const auto mentions_it = [&](const std::string& it) {
    return HasName(it, assignment.name) || NamesAllStages(it, assignment);
  };
  const auto fit = [&](const Column* it) {
    return FitOfTitle(it->title, assignment, grades.assignments);
  };
  const auto clearly_has_name = [&](const Column* it) {
    return fit(it) == TitleFit::kClear && HasName(it->title, assignment.name);
  };
  Columns found = ColumnsThat(grades.roster, assignment, mentions_it);
  if (is_named && std::ranges::any_of(found, clearly_has_name)) {
    std::erase_if(found, [&](const Column* it) { return fit(it) == TitleFit::kUnlikely; });
  }
  std::ranges::stable_sort(found, {}, fit);
  return found;
}

// The option that fills this column, quoted for a shell.
std::string TitleOption(const std::string& subject, const Column& column) {
  return absl::StrCat("--title '", subject, "=",
                      absl::StrReplaceAll(column.title, {{"'", R"('\'')"}}), "'");
}

absl::Status AskForTitle(const std::string& subject, const Columns& columns) {
  std::vector<std::string> titles;
  for (const Column* column : columns) titles.push_back(Quoted(column->title));
  return absl::InvalidArgumentError(absl::StrCat(
      "several columns of the roster could belong to ", subject, ": ", SomeOf(titles, 5),
      ". Choose one, as in ", TitleOption(subject, *columns[0]), "."));
}

class ColumnChooser {
 public:
  ColumnChooser(const ClassGrades& grades, const ColumnWishes& wishes, ExportRecord* record,
                Remarks* remarks)
      : grades_(grades),
        roster_(grades.roster),
        wishes_(wishes),
        record_(*record),
        remarks_(remarks) {}

  absl::StatusOr<std::vector<ChosenColumn>> ChooseAll() {
    // The columns keep the order of the class's stages, whatever the order of the semester is.
    std::set<const Assignment*> done;
    for (const std::string& stage : grades_.stages) {
      for (const Assignment& assignment : grades_.assignments) {
        if (std::ranges::count(assignment.stages, stage) == 0) continue;
        if (done.insert(&assignment).second) RETURN_IF_ERROR(ChooseForAssignment(assignment));
        if (assignment.stages.size() > 1) RETURN_IF_ERROR(ChooseForPart(assignment, stage));
      }
    }
    for (const auto& [word, wish] : wishes_) {
      const auto is_meant = [&called = word](const ChosenColumn& it) {
        return IsCalled(it.subject, called);
      };
      if (std::ranges::any_of(chosen_, is_meant)) continue;
      remarks_->push_back(absl::StrCat("The option for ", word, " is not used, because only ",
                                       absl::StrJoin(grades_.stages, ", "),
                                       " is graded, and no assignment has that name."));
    }
    for (const auto& [word, column] : new_columns_) record_[word].column = column;
    if (missing_maxima_.empty()) return chosen_;
    return absl::InvalidArgumentError(
        absl::StrCat("the roster does not say how many points a column has. Add ",
                     absl::StrJoin(missing_maxima_, ", and "), "; the folder will remember it."));
  }

 private:
  // The options may call one subject by its name and by its stages.
  Column OptionsFor(const Assignment& subject) const {
    Column joined;
    for (const auto& [word, wish] : wishes_) {
      if (!IsCalled(subject, word)) continue;
      if (!wish.title.empty()) joined.title = wish.title;
      if (wish.possible > 0) joined.possible = wish.possible;
    }
    return joined;
  }

  std::string AssignmentOf(const Assignment& subject) const {
    for (const Assignment& it : grades_.assignments) {
      if (std::ranges::count(it.stages, subject.stages.front()) > 0) return WordFor(it);
    }
    return "";
  }

  // What still holds of the record, with the title that the column has in today's roster.
  RememberedColumn Remembered(const Assignment& subject) const {
    const auto known = record_.find(WordFor(subject));
    if (known == record_.end() || known->second.column.assignment != AssignmentOf(subject))
      return {};
    RememberedColumn column = known->second.column;
    Columns same = ColumnsWithTitle(roster_, column.title);
    if (same.empty()) same = ColumnsWithTitle(roster_, CanvasNumber(column.title));
    if (same.size() == 1) column.title = same[0]->title;
    const bool has_left_roster = same.empty() && !column.title.empty() && !column.is_new;
    return has_left_roster ? RememberedColumn() : column;
  }

  // The options of this command, or else those that the folder remembers.
  Column WishFor(const Assignment& subject) const {
    Column wish = OptionsFor(subject);
    const RememberedColumn known = Remembered(subject);
    if (wish.title.empty()) wish.title = known.title;
    const Columns named = ColumnsWithTitle(roster_, wish.title);
    const bool is_other_column =
        !known.title.empty() && !named.empty() && named[0]->title != known.title;
    if (wish.possible <= 0 && !is_other_column) wish.possible = known.maximum;
    return wish;
  }

  absl::Status ChooseForAssignment(const Assignment& assignment) {
    Columns found = ColumnsOfAssignment(grades_, assignment);
    if (assignment.stages.size() == 1 || WishFor(assignment) != Column()) {
      return Add(assignment, found);
    }
    bool has_columns_of_stages = false;
    for (const std::string& stage : assignment.stages) {
      const Column wish = WishFor(LoneStage(stage));
      // An option may have given the assignment's column to one of its stages.
      for (const Column* taken : ColumnsWithTitle(roster_, wish.title)) std::erase(found, taken);
      has_columns_of_stages |= wish != Column() || !ColumnsOfPart(assignment, stage).empty();
    }
    // The column of a stage has only its tests, so the marks would be in none.
    const bool has_marks = !PartsOf(grades_.markings, assignment.name).empty();
    const bool needs_new_column = has_marks || (assignment.is_of_course && !has_columns_of_stages);
    return found.empty() && !needs_new_column ? absl::OkStatus() : Add(assignment, found);
  }

  // A column that names the whole assignment is never that of one stage.
  Columns ColumnsOfPart(const Assignment& assignment, const std::string& stage) const {
    return ColumnsThat(roster_, assignment, [&](const std::string& title) {
      return NamesStage(title, stage) && !NamesAllStages(title, assignment);
    });
  }

  absl::Status ChooseForPart(const Assignment& assignment, const std::string& stage) {
    Columns found = ColumnsOfPart(assignment, stage);
    const auto whole = std::ranges::find(chosen_, assignment, &ChosenColumn::subject);
    if (whole == chosen_.end()) return Add(LoneStage(stage), found);
    std::erase_if(found, [&](const Column* it) { return it->title == whole->column.title; });
    const bool is_wanted = !found.empty() || WishFor(LoneStage(stage)) != Column();
    return is_wanted ? Add(LoneStage(stage), found) : absl::OkStatus();
  }

  // `found` are the columns whose titles name the subject.
  absl::Status Add(const Assignment& subject, Columns found) {
    const Column wish = WishFor(subject);
    const std::string word = WordFor(subject);
    if (!wish.title.empty()) found = ColumnsWithTitle(roster_, wish.title);
    if (!wish.title.empty() && found.empty()) found = ColumnsOfActivity(roster_, wish.title);
    if (found.size() > 1) return AskForTitle(word, found);
    const bool is_guessed = wish.title.empty() && !found.empty();
    if (is_guessed &&
        FitOfTitle(found[0]->title, subject, grades_.assignments) != TitleFit::kClear) {
      return absl::InvalidArgumentError(absl::StrCat(
          "the column ", Quoted(found[0]->title), " mentions ", subject.name,
          ", but may be for other work. To fill it, add ", TitleOption(word, *found[0]),
          ". A title that is not in the roster creates a new column."));
    }
    Column column = found.empty() ? Column{.title = wish.title} : *found[0];
    RememberColumn(subject, wish, found.empty(), &column);
    if (column.title.empty()) column.title = subject.name == word ? "Lab " + word : subject.name;
    const bool exists = !found.empty() || !CanvasNumber(column.title).empty();
    if (column.possible <= 0 && exists) {
      missing_maxima_.push_back(
          absl::StrCat("--maximum ", word, "=POINTS for ", Quoted(column.title)));
    }
    std::string more;
    if (column.possible <= 0) {
      column.possible = 100;
      more = absl::StrCat(" For another maximum, add --maximum ", word, "=20.");
    }
    if (found.empty() && !roster_.columns.empty()) {
      absl::StrAppend(&more, " The roster has no such column; --title '", word, "=...' names one.");
    }
    if (OptionsFor(subject).title.empty()) more += QuestionTitle(subject, column.title);
    RETURN_IF_ERROR(CheckIsFree(subject, column.title));
    if (!more.empty()) {
      remarks_->push_back(absl::StrCat(subject.name, " goes to the column ", Quoted(column.title),
                                       ", with ", Number(column.possible), " points at most.",
                                       more));
    }
    chosen_.push_back({subject, std::move(column)});
    return absl::OkStatus();
  }

  // Gives the column its maximum, which is the latest one that an option or the roster has stated.
  void RememberColumn(const Assignment& subject, const Column& wish, bool is_new, Column* column) {
    const double in_roster = column->possible;
    const bool roster_has_changed =
        in_roster > 0 && in_roster != Remembered(subject).roster_maximum;
    const bool follows_roster = roster_has_changed && OptionsFor(subject).possible <= 0;
    if (wish.possible > 0 && !follows_roster) column->possible = wish.possible;
    // Another roster, such as a worksheet, may lack the column.
    if (column->title.empty() && column->possible <= 0) return;
    new_columns_[WordFor(subject)] = {.assignment = AssignmentOf(subject),
                                      .title = column->title,
                                      .is_new = is_new,
                                      .maximum = column->possible,
                                      .roster_maximum = in_roster};
  }

  std::string QuestionTitle(const Assignment& subject, const std::string& title) const {
    for (const Stage& other : grades_.all_stages) {
      const bool is_own = std::ranges::count(subject.stages, other.name) > 0;
      if (is_own || !NamesStage(title, other.name)) continue;
      return absl::StrCat(" Its title also names ", other.name, ", whose points it does not get. ",
                          kHowToJoin);
    }
    return "";
  }

  absl::Status CheckIsFree(const Assignment& subject, const std::string& title) const {
    const auto has_it = [&](const ChosenColumn& it) { return it.column.title == title; };
    if (std::ranges::none_of(chosen_, has_it)) return absl::OkStatus();
    const std::string word = WordFor(subject);
    return absl::InvalidArgumentError(
        absl::StrCat("the column ", Quoted(title), " would get the points of two stages. ",
                     kHowToJoin, " Otherwise give ", word, " a column of its own, as in --title '",
                     word, "=Lab ", word, "'."));
  }

  static constexpr char kHowToJoin[] =
      "If they are one assignment, say so in course.toml, or with a row such as \"2A+2B\" in "
      "deadlines.csv.";

  const ClassGrades& grades_;
  const Roster& roster_;
  const ColumnWishes& wishes_;
  ExportRecord& record_;
  Remarks* remarks_;
  std::vector<ChosenColumn> chosen_;
  std::map<std::string, RememberedColumn> new_columns_;  // for the record, unless a choice fails
  std::vector<std::string> missing_maxima_;
};

}  // namespace

absl::StatusOr<std::vector<ChosenColumn>> ChooseColumns(const ClassGrades& grades,
                                                        const ColumnWishes& wishes,
                                                        ExportRecord* record, Remarks* remarks) {
  return ColumnChooser(grades, wishes, record, remarks).ChooseAll();
}

std::string WordFor(const Assignment& subject) { return absl::StrJoin(subject.stages, "+"); }

}  // namespace grading
