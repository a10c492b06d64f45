// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/marks/hand_marks.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "grading/gradebook/policy/row_owners.h"
#include "grading/gradebook/policy/unmatched_rows.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/students/owners.h"
#include "runner/best_match.h"

namespace grading {
namespace {

using MarkRows = std::vector<const MarkRow*>;

// One grader may spread deductions over several rows, to put each at its line.
bool AreOneMark(const MarkRows& rows) {
  const auto adds_up = [&](const MarkRow* it) {
    return it->deductions && it->sheet == rows.front()->sheet;
  };
  const auto has_no_line = [](const MarkRow* it) { return it->line.empty(); };
  // A copy of a row may add a further comment.
  const auto is_copy = [&](const MarkRow* it) {
    const MarkRow& first = *rows.front();
    return it->points && it->points == first.points && it->sheet == first.sheet;
  };
  return rows.size() == 1 || std::ranges::all_of(rows, is_copy) ||
         (std::ranges::all_of(rows, adds_up) && std::ranges::count_if(rows, has_no_line) <= 1);
}

void CountMark(const MarkRows& rows, HandMark* mark) {
  if (rows.empty() || !AreOneMark(rows)) return;
  mark->deductions.clear();
  mark->is_marked = true;
  mark->points = rows.front()->points.value_or(mark->possible);
  for (const MarkRow* row : rows) {
    for (const RubricItem& item : row->deductions.value_or(std::vector<RubricItem>())) {
      if (std::ranges::count(mark->deductions, item) > 0) continue;  // it costs once
      mark->deductions.push_back(item);
      mark->points = std::max(0.0, mark->points - item.points);
    }
  }
}

bool FitsTheFiles(const MarkRow& row, const MarkedWork& work) {
  const auto is_ours = [&](const std::string& word) { return work.files.starts_with(word); };
  return row.rule.files.empty() || std::ranges::any_of(row.rule.files, is_ours);
}

MarkRows RowsOfWork(const std::vector<MarkRow>& rows, const MarkedWork& work) {
  MarkRows own;
  for (const MarkRow& row : rows) {
    if (row.assignment == work.assignment) own.push_back(&row);
  }
  return own;
}

// A member's mark replaces the team's.
MarkRows RowsOfPart(MarkRows rows, const std::string& part) {
  std::erase_if(rows, [&](const MarkRow* it) { return !it->is_mark() || it->part != part; });
  return BestMatches(rows, [](const MarkRow* it) { return it->rule.reach; });
}

double SumOfMarks(const MarkRows& rows, const MarkedWork& work) {
  double sum = 0;
  for (const HandMark& part : work.marks) {
    HandMark mark = {.possible = part.possible};
    CountMark(RowsOfPart(rows, part.part), &mark);
    sum += mark.points;
  }
  return sum;
}

// A mark for the files that count replaces one for other files. If only other versions are marked,
// the one with the highest sum lends its marks, so that new work lowers no grade.
MarkRows ChooseRows(const MarkRows& rows, const MarkedWork& work, const HandMark& mark) {
  using Files = std::vector<std::string>;
  std::map<Files, MarkRows> versions;  // the files that count have the empty key
  for (const MarkRow* row : rows) {
    versions[FitsTheFiles(*row, work) ? Files() : row->rule.files].push_back(row);
  }
  MarkRows best;
  double highest = -1;
  for (const auto& [files, of_version] : versions) {
    MarkRows of_part = RowsOfPart(of_version, mark.part);
    if (of_part.empty()) continue;
    if (files.empty()) return of_part;
    const double sum = SumOfMarks(of_version, work);
    if (sum > highest) best = of_part;
    highest = std::max(highest, sum);
  }
  return best;
}

// The one name that is `written`, or ends with it: "raft.cc" finds "raft/raft.cc". Empty if there is none.
std::string FindWrittenFile(const std::string& written, const std::vector<std::string>& names) {
  if (std::ranges::count(names, written) > 0) return written;
  const std::string end = "/" + Folded(written);
  const auto fits = [&](const std::string& name) { return ("/" + Folded(name)).ends_with(end); };
  return std::ranges::count_if(names, fits) == 1 ? *std::ranges::find_if(names, fits) : "";
}

// Marks the work of one student in one assignment.
class WorkMarker {
 public:
  WorkMarker(MarkedWork* work, StudentGrade* grade, ClassCount* count)
      : work_(*work),
        versions_(grade->versions[work->assignment]),
        stage_(*grade->Find(work->stage)),
        count_(*count) {}

  void Apply(MarkRows rows) {
    for (const MarkRow* row : rows) {
      if (row->rule.files.empty()) count_.ledger.RecordFiles(row->rule, work_.files);
      for (const PolicyRow::Unclear& flag : row->rule.unclear) {
        count_.remarks.insert(PrintedOnce(row->rule.RemarkOnIt(flag.remark)));
        AskForReview(kUnclearRow, row->rule.Key(), flag.text);
      }
    }
    for (HandMark& mark : work_.marks) {
      const MarkRows chosen = ChooseRows(rows, work_, mark);
      if (chosen.empty()) continue;
      CheckMark(chosen, &mark);
      const std::string why = chosen.front()->rule.place + " has the mark that counts now";
      // The comment of a mark goes with it, unless its file is unchanged.
      std::erase_if(rows, [&](const MarkRow* it) {
        if (!it->is_mark() || it->part != mark.part) return false;
        if (std::ranges::count(chosen, it) > 0) return !mark.is_marked;
        if (FitsTheFiles(*it, work_)) return true;
        if (VersionOf(*it) == nullptr) count_.remarks.insert(it->rule.NotUsed(why));
        if (IsAboutUnchangedFile(*it)) {
          MarkRow comment = *it;
          comment.deductions.reset();
          AddComment(comment);
        }
        return true;
      });
    }
    for (const MarkRow* row : rows) AddComment(*row);
  }

 private:
  void AskForReview(const std::string& kind, const std::string& facts, const std::string& text) {
    stage_.notices.push_back({Finding::Severity::kWarning, kind, facts, text});
  }

  // The version that the row was written for, or null if it is not stored.
  const WorkVersion* VersionOf(const MarkRow& row) const {
    const auto found = std::ranges::find_if(
        versions_, [&](const WorkVersion& it) { return FitsTheFiles(row, it.work); });
    return found == versions_.end() ? nullptr : &*found;
  }

  // True if the file that the row's line names is the same in the work that counts.
  bool IsAboutUnchangedFile(const MarkRow& row) const {
    const WorkVersion* const then = VersionOf(row);
    const auto now = std::ranges::find(versions_, work_.files,
                                       [](const WorkVersion& it) { return it.work.files; });
    if (then == nullptr || now == versions_.end() || row.line.empty()) return false;
    std::vector<std::string> names;
    for (const auto& [name, digest] : then->digests) names.push_back(name);
    const std::string file =
        FindWrittenFile(Trimmed(row.line.substr(0, row.line.find(':'))), names);
    return now->digests.contains(file) && now->digests.at(file) == then->digests.at(file);
  }

  void CheckMark(const MarkRows& rows, const HandMark* mark) {
    const std::string places = absl::StrJoin(mark->rows, " and ");
    const std::string facts = absl::StrCat(work_.assignment, " ", mark->part, " ", work_.files);
    if (!AreOneMark(rows)) {
      const std::string text = absl::StrCat(places, " give ", rows.size() == 2 ? "two" : "several",
                                            " marks for ", mark->part, " in ", work_.assignment,
                                            ", so it is not marked yet. Keep one.");
      count_.remarks.insert(rows.front()->rule.RemarkOnIt(text));
      return AskForReview(kUnclearRow, facts, text);
    }
    for (const MarkRow* row : rows) CheckMaximum(*row, *mark);
    if (!mark->is_of_other_files) return;
    AskForReview(
        kOldDecision, facts,
        absl::StrCat("The mark for ", mark->part, " in ", places,
                     " was given for other files. Mark it again, or copy the row and write ",
                     VersionWord(work_), " into the column \"files\"."));
  }

  // Only the grader knows whether 10 of 10 should become 10 or 20 of 20, so the mark is not scaled.
  void CheckMaximum(const MarkRow& row, const HandMark& mark) {
    const std::string then =
        Number(row.maximum ? *row.maximum : count_.ledger.MaximumFor(row.rule, mark.possible));
    const std::string now = Number(mark.possible);
    if (then == now) return;
    AskForReview(kOldDecision, absl::StrCat(mark.part, " out of ", then, " and ", now),
                 absl::StrCat("The mark for ", mark.part, " in ", row.rule.place,
                              " was given out of ", then, " points, but now counts out of ", now,
                              ". Check it, and write ", now, " into the column \"maximum\"."));
  }

  void AddComment(const MarkRow& row) {
    std::vector<std::string> sentences;
    if (row.deductions && !row.line.empty()) {
      for (const RubricItem& item : *row.deductions) sentences.push_back(item.text);
    }
    if (!row.comment.empty()) sentences.push_back(row.comment);
    if (sentences.empty()) return;
    GraderComment comment = {
        .part = row.part, .text = absl::StrJoin(sentences, " "), .place = row.line};
    if (!FitsTheFiles(row, work_) && !IsAboutUnchangedFile(row)) {  // other files have other lines
      comment.place = row.line.empty() ? "about other files" : row.line + " of other files";
    } else if (!row.line.empty()) {
      Locate(row, &comment);
    }
    if (std::ranges::count(work_.comments, comment) == 0)
      work_.comments.push_back(std::move(comment));
  }

  // Reads "raft.cc", "raft.cc:71", "raft.cc:71-75" and "raft/raft.cc:71:5".
  void Locate(const MarkRow& row, GraderComment* comment) {
    std::vector<std::string> names;
    for (const HandedDocument& it : work_.documents) {
      if (it.counts && !it.is_missing()) names.push_back(it.file.name);
    }
    if (stage_.version) {
      for (const TakenFile& file : stage_.version->result.files) names.push_back(file.path);
    }
    const std::pair<std::string, std::string> sides = absl::StrSplit(row.line, ':');
    const std::string rest = Trimmed(sides.second);
    const std::string digits = rest.substr(0, rest.find_first_not_of("0123456789"));
    const std::string file = FindWrittenFile(Trimmed(sides.first), names);
    if (file.empty() || (!rest.empty() && !absl::SimpleAtoi(digits, &comment->line))) {
      count_.remarks.insert(row.rule.RemarkOnIt(
          absl::StrCat(row.rule.place, ": ", Quoted(row.line),
                       " is not a line of a submitted file, so the comment is "
                       "not attached to a line. Use the form raft/raft.cc:71.")));
      return;
    }
    comment->file = file;
    comment->place = rest.empty() ? file : absl::StrCat(file, ":", rest);
  }

  MarkedWork& work_;
  const std::vector<WorkVersion>& versions_;
  StageGrade& stage_;
  ClassCount& count_;
};

// Names the team of each work that all senders of its submission share, so that one row can mark it.
void FindTeams(const People& people, const Assignments& assignments,
               std::vector<StudentGrade>* grades) {
  std::map<size_t, StudentGrade*> by_person;
  for (StudentGrade& grade : *grades) by_person[grade.person] = &grade;
  for (StudentGrade& grade : *grades) {
    for (MarkedWork& work : grade.works) {
      const StoredResult* const result = grade.Find(work.stage)->result();
      if (result == nullptr) continue;
      const std::string team = TeamNameOf(result->submission, SendersOf(result->owners));
      const std::vector<size_t> members =
          TeamInStage(people, team, assignments.StagesWith(work.stage).back());
      const auto shares_it = [&](size_t member) {
        const auto other = by_person.find(member);
        if (other == by_person.end()) return false;
        const std::vector<MarkedWork>& works = other->second->works;
        const auto same = std::ranges::find(works, work.assignment, &MarkedWork::assignment);
        return same == works.end() || same->files == work.files;  // a member may be excused
      };
      const bool is_member = std::ranges::count(members, grade.person) > 0;
      if (is_member && members.size() > 1 && std::ranges::all_of(members, shares_it))
        work.team = team;
    }
  }
}

}  // namespace

std::vector<std::vector<MarkRow>> MarksOfPeople(const std::vector<MarkRow>& rows,
                                                const People& people,
                                                const std::vector<NamedPerson>& named,
                                                ClassCount* count) {
  std::vector<MarkRow> filled = rows;
  std::erase_if(filled, [](const MarkRow& it) { return it.is_blank(); });
  std::vector<PolicyRow> rules;
  rules.reserve(filled.size());
  for (const MarkRow& row : filled) rules.push_back(row.rule);
  rules = count->ledger.WithTheirFiles(std::move(rules));
  Remarks remarks;
  const std::vector<std::vector<const PolicyRow*>> of_people =
      PolicyRowsOfPeople(people, named, &rules, &remarks);
  count->remarks.insert(remarks.begin(), remarks.end());
  for (size_t i = 0; i < filled.size(); ++i) {
    if (!filled[i].is_mark()) rules[i].unmatched.reset();  // a comment decides no points
    filled[i].rule = rules[i];
  }
  NoteMatches(rules, count);
  std::vector<std::vector<MarkRow>> marks(of_people.size());
  for (size_t i = 0; i < marks.size(); ++i) {
    for (const PolicyRow* rule : of_people[i]) marks[i].push_back(filled[rule - rules.data()]);
  }
  return marks;
}

void FillMarks(const std::vector<MarkRow>& rows, MarkedWork* work) {
  const MarkRows own = RowsOfWork(rows, *work);
  for (HandMark& mark : work->marks) {
    const MarkRows chosen = ChooseRows(own, *work, mark);
    for (const MarkRow* row : chosen) mark.rows.push_back(row->rule.place);
    mark.is_of_other_files = !chosen.empty() && !FitsTheFiles(*chosen.front(), *work);
    CountMark(chosen, &mark);
  }
}

bool HasOwnMarks(const MarkedWork& work) {
  const auto is_own = [](const HandMark& it) { return it.is_marked && !it.is_of_other_files; };
  return !work.marks.empty() && std::ranges::all_of(work.marks, is_own);
}

void MarkByHand(const std::vector<std::vector<MarkRow>>& of_people, const People& people,
                std::vector<StudentGrade>* grades, ClassCount* count) {
  FindTeams(people, count->assignments, grades);
  std::set<std::string> used;  // the places of rows
  for (StudentGrade& grade : *grades) {
    for (MarkedWork& work : grade.works) {
      const MarkRows own = RowsOfWork(of_people[grade.person], work);
      for (const MarkRow* row : own) used.insert(row->rule.place);
      WorkMarker(&work, &grade, count).Apply(own);
    }
    std::erase_if(grade.works, [](const MarkedWork& it) {
      return it.documents.empty() && it.marks.empty() && it.comments.empty();
    });
  }
  for (const std::vector<MarkRow>& rows : of_people) {
    for (const MarkRow& row : rows) {
      if (used.contains(row.rule.place)) continue;
      count->remarks.insert(row.rule.NotUsed(absl::StrCat(
          row.rule.who, " has submitted nothing for ", row.assignment, ", or is excused")));
    }
  }
}

}  // namespace grading
