// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/choice_findings.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/text.h"
#include "grading/tables/times.h"

namespace grading {
namespace {

constexpr auto kNote = Finding::Severity::kNote;
constexpr auto kWarning = Finding::Severity::kWarning;

// A hand-in so many days from its deadline suggests a wrong year.
constexpr int kImplausibleDays = 150;

std::string DaysText(double days) {
  return days == 1 ? "1 day" : absl::StrCat(Number(days), " days");
}

// "(commit 0123456789ab, files 3fa81c09d2e4, 2026-10-01 20:00)"
std::string VersionText(const Rated& it) {
  const std::string &commit = it.receipt.commit, &digest = it.result->digest;
  return absl::StrCat("(", commit.empty() ? "" : "commit " + commit.substr(0, 12) + ", ",
                      digest.empty() ? "no files" : "files " + digest.substr(0, 12),
                      it.time ? ", " + TimeText(*it.time) : "", ")");
}

// Folders with a name such as "lab2" may be those of two students.
bool MayBeTwoStudents(const Rated& a, const Rated& b) {
  if (a.result->submission != b.result->submission) {
    const bool have_times = a.time && b.time;
    return a.receipt.assignment == b.receipt.assignment && !have_times;
  }
  if (!a.result->owners.empty() || a.result->source == b.result->source) return false;
  std::set<std::string> labs;
  for (const TakenFile& file : a.result->files) labs.insert(ParentOf(file.path));
  return !MayNameAStudent(a.result->submission, labs);
}

bool IsUnbuiltSuccessor(const Rated& other, const Rated& chosen) {
  if (!other.is_commit() || other.result->build.ok) return false;
  return other.days == chosen.days && other.time > chosen.time;
}

bool MayBeActiveAgain(const Rated& other, const Rated& chosen) {
  if (!AreInOneExport(other, chosen) || other.points() == chosen.points()) return false;
  return &other < &chosen && other.receipt.active->file_date > chosen.receipt.active->file_date;
}

// Are both uploads to one assignment, in an unknown order?
bool IsUnorderedRival(const Rated& other, const Rated& chosen, const Assignments& assignments) {
  const bool has_order =
      &other < &chosen ? IsKnownToFollow(chosen, other) : IsKnownToFollow(other, chosen);
  const bool have_times = other.time && chosen.time;  // perhaps from rows "handed in"
  const bool times_decide = have_times && other.time != chosen.time;
  if (has_order || (times_decide && other.points() == chosen.points())) return false;
  return assignments.AreJoined(other.receipt.assignment, chosen.receipt.assignment);
}

std::string OtherSubmissionText(const Rated& other) {
  return absl::StrCat("Another submission of ", other.result->stage(), " ", VersionText(other),
                      " earns ", Number(other.points()), " points",
                      other.days > 0 ? " after " + DaysText(other.days) + " of lateness" : "");
}

// Says why another submission does not count.
Notice PassedOver(const Rated& other, const Rated& chosen, bool is_unordered) {
  // A review was made for the other version's points, so it ends when they change.
  const std::string facts = absl::StrCat(FilesWord(other.result), " ", Number(other.points()));
  const std::string text = OtherSubmissionText(other);
  const bool is_better = other.points() > chosen.points();
  if (other.is_unclear && is_better) {
    return {kWarning, kLateWithoutTime, facts,
            text + ". It may be late, and its time is unknown, so it does not count yet."};
  }
  if (other.is_ours && is_better) {
    return {kWarning, kOurSolution, facts,
            absl::StrCat(
                text,
                ". It has most of our solution, so it does not count. To count it, add the row \"",
                other.result->submission, ",", other.result->stage(), ",ok ",
                other.result->digest.substr(0, 12), "\" to adjustments.csv.")};
  }
  if (IsUnbuiltSuccessor(other, chosen)) {
    return {kWarning, kUnbuiltCommit, facts,
            text + ". It does not build, so an earlier commit counts."};
  }
  if (MayBeActiveAgain(other, chosen)) {
    return {kWarning, kAmbiguous, facts,
            text +
                ", and does not count. But its export seems newer: has the student made it active "
                "again?",
            Audience::kStaff};
  }
  if (MayBeTwoStudents(other, chosen)) {
    return {kWarning, kAmbiguous, facts,
            text + ", and does not count. Only a name says that both are of one student.",
            Audience::kStaff};
  }
  if (is_unordered && other.points() == chosen.points()) {
    return {kNote, kTiedVersions, facts,
            text + ", too, and does not count. No time says which of the two is the final one."};
  }
  return {kNote, is_unordered ? kNoOrder : "other-submission", facts,
          text + ", and does not count."};
}

// If the reason is a suspicion of the staff, the student still learns that better work does not count.
// That requires the work to be certainly the student's own.
void AddPassedOver(const Rated& other, const Rated& chosen, bool is_unordered,
                   std::vector<Notice>* notices) {
  notices->push_back(PassedOver(other, chosen, is_unordered));
  if (notices->back().audience == Audience::kStudent) return;
  if (other.points() <= chosen.points() || MayBeTwoStudents(other, chosen)) return;
  notices->push_back({kNote, "other-submission", "",
                      OtherSubmissionText(other) +
                          ". It does not count, and was referred to the staff for review."});
}

// A finding has no field for facts. Those of a repository's finding are the dates and commits that it
// names, which no rewording changes.
Notice NoticeOfRepository(const Finding& finding) {
  std::vector<std::string> numbers = WordsIn(finding.text);
  std::erase_if(numbers,
                [](const std::string& word) { return !absl::ascii_isdigit(word.front()); });
  return {finding.severity, finding.kind, "repository " + absl::StrJoin(numbers, " "), finding.text,
          finding.audience};
}

void ExplainVersions(const std::vector<Rated>& all, const Rated& chosen,
                     const Assignments& assignments, std::vector<Notice>* notices) {
  bool is_draft = true;
  std::set<std::string> seen = {chosen.result->digest};
  for (const Rated& other : all) {
    if (other.result->digest == chosen.result->digest) is_draft &= other.receipt.draft;
    const bool is_unordered = IsUnorderedRival(other, chosen, assignments);
    // The same code is a rival, too, if it came with other documents.
    const bool has_rival_documents =
        other.receipt.documents != chosen.receipt.documents && is_unordered;
    if (other.result->is_fault()) continue;
    if (seen.insert(other.result->digest).second || has_rival_documents) {
      AddPassedOver(other, chosen, is_unordered, notices);
    } else if (other.is_unclear && !other.is_for_later &&
               HasNewDocument(other.receipt, chosen.receipt)) {
      notices->push_back({kWarning, kLateWithoutTime, "document",
                          "The same code came again with a new document. That upload may be late, "
                          "and its time is unknown, so it does not count yet."});
    }
  }
  if (chosen.is_ours) {
    notices->push_back(
        {kWarning, kOurSolution, "",
         "The files are late, and have most of our solution. Was it published by then?"});
  }
  if (is_draft) {
    notices->push_back({kWarning, kDraft, "",
                        "The platform says that the files are a draft, and were not submitted."});
  }
}

std::optional<Notice> ExplainTime(const Rated& chosen, std::optional<UnixTime> deadline) {
  const std::string& stage = chosen.result->stage();
  if (!chosen.time && chosen.receipt.late) {
    return Notice{
        kWarning, kLateWithoutTime, "",
        absl::StrCat("The platform says that ", stage, " is late, but not when it was handed in.")};
  }
  if (!deadline || chosen.result->files.empty()) return std::nullopt;
  if (!chosen.time) {
    return Notice{
        kNote, kNoTime, "",
        absl::StrCat("The time of the submission is unknown, so ", stage, " counts as on time.")};
  }
  const int64_t days = std::abs(*chosen.time - *deadline) / (int64_t{24} * 60 * 60);
  if (days < kImplausibleDays) return std::nullopt;
  return Notice{
      kWarning, kImplausible, absl::StrCat(*chosen.time, " ", *deadline),
      absl::StrCat(stage, " was handed in at ", TimeText(*chosen.time), ", and its deadline is ",
                   TimeText(*deadline), ". Is one of these dates wrong?")};
}

// A rebase gives old work a new date. So does `git commit --amend`, which may add new work.
std::optional<Notice> ExplainRebase(const std::vector<Attempt>& all, const Rated& chosen,
                                    const Due& due) {
  const auto rewritten = std::find_if(all.rbegin(), all.rend(), [&](const Attempt& it) {
    if (it.dates.authored == 0) return false;
    const double days = due.LateDays(it.dates.authored);
    const bool could_earn_more = days < chosen.days || (days == 0 && chosen.earned() < 100);
    return days < due.LateDays(it.time) && could_earn_more;
  });
  if (rewritten == all.rend() || chosen.written != nullptr) return std::nullopt;
  const std::string& commit = rewritten->receipt.commit;
  return Notice{kWarning, kDoubtfulDate, commit,
                absl::StrCat("The commit ", commit.substr(0, 12), " was first made at ",
                             TimeText(rewritten->dates.authored), ". It was rewritten at ",
                             TimeText(*rewritten->time),
                             ", as by a rebase, and counts with this later date."),
                Audience::kStudent};
}

// The last day does not move with an extension, which the staff may not have intended.
std::optional<Notice> QuestionLastDay(const Rated& closed, const Rated& chosen, const Due& due,
                                      const LatePolicyOfStudent& terms) {
  const std::string& stage = closed.result->stage();
  if (!closed.is_closed || closed.is_for_later || closed.earned() <= chosen.points())
    return std::nullopt;
  const Assignment usual = terms.assignments->Of(stage);
  if (usual.due == 0 || due.last_day != usual.last_day) return std::nullopt;
  const UnixTime moved = usual.last_day + due.deadline.value_or(usual.due) - usual.due;
  if (closed.time.value_or(0) - due.grace_seconds > moved) return std::nullopt;
  return Notice{kWarning, kImplausible, absl::StrCat("last day ", moved),
                absl::StrCat("A submission of ", stage,
                             " earns nothing, because the last day has not moved with the "
                             "extension. To accept it, add the row \"last day ",
                             stage, ",", closed.result->submission, ",", TimeText(moved),
                             "\" to deadlines.csv.")};
}

// With all points on time, other files could not earn more. So they need no review.
void DismissOtherFiles(std::vector<Notice>* notices) {
  const std::set<std::string> kinds = {kOtherBranch, kUncommitted, kUnbuiltCommit};
  for (Notice& it : *notices) {
    if (kinds.contains(it.kind))
      it = {.kind = "other-files", .text = it.text, .audience = it.audience};
  }
}

}  // namespace

std::vector<Notice> ExplainChoice(const std::vector<Attempt>& all, const std::vector<Rated>& graded,
                                  const Rated& chosen, const Due& due,
                                  const LatePolicyOfStudent& terms) {
  std::vector<Notice> notices;
  for (const Finding& flag : chosen.receipt.doubts) notices.push_back(NoticeOfRepository(flag));
  ExplainVersions(graded, chosen, *terms.assignments, &notices);
  if (const auto notice = ExplainTime(chosen, due.deadline)) notices.push_back(*notice);
  if (const auto notice = ExplainRebase(all, chosen, due)) notices.push_back(*notice);
  if (chosen.points() >= 100 && chosen.days == 0) DismissOtherFiles(&notices);
  const std::string& stage = chosen.result->stage();
  if (terms.deadlines.contains(stage) && due.deadline != terms.DeadlineOf(stage)) {
    notices.push_back({kNote, "extension", "",
                       absl::StrCat("The platform has extended the deadline of ", stage, " to ",
                                    TimeText(*due.deadline), ".")});
  }
  for (const Rated& attempt : graded) {
    if (const auto notice = QuestionLastDay(attempt, chosen, due, terms))
      notices.push_back(*notice);
  }
  if (terms.early_last_days.contains(stage)) {
    notices.push_back({kWarning, kImplausible, absl::StrCat(terms.last_days.at(stage)),
                       terms.early_last_days.at(stage)});
  }
  return notices;
}

void QuestionComparison(const Rated& rival, const Rated& chosen, std::vector<Notice>* notices) {
  const StoredResult &other = *rival.result, &counted = *chosen.result;
  // No test has decided about a result without files, or about a fault.
  if (other.digest.empty() || counted.digest.empty()) return;
  if (other.is_fault() || counted.is_fault()) return;
  if (HaveSameTests(other, counted)) return;
  const bool could_win = rival.most_points() > chosen.points();
  if (other.graded < counted.graded && !could_win) return;
  const std::string facts = absl::StrCat(other.digest, " ", other.judge, " ", counted.judge);
  if (std::ranges::count(*notices, facts, &Notice::facts) > 0) return;  // it was handed in twice
  notices->push_back(
      {kWarning, kUnequalTests, facts,
       absl::StrCat("Another submission of ", other.stage(), " ", VersionText(rival),
                    " was graded with other tests or seeds, so its points cannot be compared.")});
}

Notice UngradedCommit(const Rated& commit) {
  return {kWarning, kUngradedCommit, commit.receipt.commit,
          absl::StrCat("The commit ", commit.receipt.commit.substr(0, 12), " of ",
                       TimeText(commit.dates.time), " may count for ", commit.result->stage(),
                       ", but is not graded. Grade the repository again.")};
}

Change LateChange(const Rated& attempt) {
  std::string why = absl::StrCat(DaysText(attempt.days), " late");
  if (attempt.is_closed) why += ", after the last accepted day";
  if (attempt.free_days > 0)
    absl::StrAppend(&why, ", ", Number(attempt.free_days), " of them free");
  if (attempt.percent > 0) absl::StrAppend(&why, ": ", Number(attempt.percent), "% of the points");
  return {why, -attempt.earned() * attempt.percent / 100};
}

}  // namespace grading
