// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/choice_findings.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/time/civil_time.h"
#include "absl/time/time.h"
#include "grading/reports/grade_view.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/times.h"
#include "grading/term/lateness.h"

namespace grading {
namespace {

// A hand-in so many days from its deadline suggests a wrong year.
constexpr int kImplausibleDays = 150;

std::string DaysText(double days) {
  return days == 1 ? "1 day" : absl::StrCat(Number(days), " days");
}

// Folders with a name such as "lab2" may be those of two students.
bool MayBeTwoStudents(const Rated& a, const Rated& b) {
  if (a.origin().submission != b.origin().submission) {
    return a.arrival.assignment == b.arrival.assignment && (a.time == 0 || b.time == 0);
  }
  std::set<std::string> labs;
  for (const TakenFile& file : a.result->files) labs.insert(ParentOf(file.path));
  return a.result->owners.empty() && a.result->source != b.result->source &&
         !MayNameAStudent(a.origin().submission, labs);
}

// Says why another submission does not count.
Finding PassedOver(const Rated& other, const Rated& chosen) {
  const Origin& origin = other.origin();
  const std::string text = absl::StrCat(
      "Another submission of ", origin.stage, " (",
      other.arrival.commit.empty() ? "" : "commit " + other.arrival.commit.substr(0, 12) + ", ",
      origin.files.empty() ? "no files" : "files " + origin.files.substr(0, 12),
      other.time == 0 ? "" : ", " + TimeText(other.time), ") earns ", Number(other.points()),
      " points", other.days > 0 ? " after " + DaysText(other.days) + " of lateness" : "");
  if (other.is_unclear && other.points() > chosen.points()) {
    return {Finding::Severity::kWarning, kLateWithoutTime,
            text + ". It may be late, and its time is unknown, so it does not count yet."};
  }
  if (other.is_ours && other.points() > chosen.points()) {
    return {Finding::Severity::kWarning, kOurSolution,
            text + ". It has most of our solution, so it does not count."};
  }
  if (other.is_commit() && !other.result->build.ok && other.days == chosen.days &&
      other.time > chosen.time) {
    return {Finding::Severity::kWarning, kUnbuiltCommit,
            text + ". It does not build, so an earlier commit counts."};
  }
  if (AreInOneExport(other, chosen) && &other < &chosen && other.points() != chosen.points() &&
      other.arrival.active.file_date > chosen.arrival.active.file_date) {
    return {Finding::Severity::kWarning, kAmbiguous,
            text +
                ", and does not count. But its export seems newer: has the student made it active "
                "again?"};
  }
  if (MayBeTwoStudents(other, chosen)) {
    return {Finding::Severity::kWarning, kAmbiguous,
            text + ", and does not count. Only a name says that both are of one student."};
  }
  const bool has_order =
      &other < &chosen ? IsKnownToFollow(chosen, other) : IsKnownToFollow(other, chosen);
  const bool is_rival = !has_order && other.arrival.assignment == chosen.arrival.assignment &&
                        other.points() != chosen.points();
  return {Finding::Severity::kNote, is_rival ? kNoOrder : "other-submission",
          text + ", and does not count."};
}

std::vector<Finding> FindingsOfTime(const Rated& chosen, std::optional<int64_t> deadline) {
  const std::string& stage = chosen.origin().stage;
  if (chosen.time == 0 && chosen.arrival.late) {
    return {{Finding::Severity::kWarning, kLateWithoutTime,
             absl::StrCat("The platform says that ", stage,
                          " is late, but not when it was handed in: write the time into "
                          "deadlines.csv.")}};
  }
  if (!deadline || chosen.result->files.empty()) return {};
  if (chosen.time == 0) {
    return {{Finding::Severity::kNote, kNoTime,
             absl::StrCat("The time of the submission is unknown, so ", stage,
                          " counts as punctual.")}};
  }
  if (std::abs(chosen.time - *deadline) / (int64_t{24} * 60 * 60) < kImplausibleDays) return {};
  return {
      {Finding::Severity::kWarning, kImplausible,
       absl::StrCat(stage, " was handed in at ", TimeText(chosen.time), ", and its deadline is ",
                    TimeText(*deadline), ". Is one of these dates wrong?")}};
}

std::vector<Finding> FindingsOfChoice(const std::vector<Rated>& all, const Rated& chosen) {
  std::vector<Finding> findings = chosen.arrival.doubts;
  bool is_draft = true;
  std::set<std::string> seen = {chosen.origin().files};
  for (const Rated& other : all) {
    if (other.origin().files == chosen.origin().files) is_draft &= other.arrival.draft;
    if (!other.is_fault() && seen.insert(other.origin().files).second) {
      findings.push_back(PassedOver(other, chosen));
    }
  }
  if (chosen.is_ours) {
    findings.push_back(
        {Finding::Severity::kWarning, kOurSolution,
         "The files are late, and have most of our solution. Was it published by then?"});
  }
  if (is_draft) {
    findings.push_back({Finding::Severity::kWarning, kDraft,
                        "The platform says that the files are a draft, and were not submitted."});
  }
  return findings;
}

// A rebase gives old work a new date. So does `git commit --amend`, which may add new work.
std::vector<Finding> FindingsOfRebase(const std::vector<Attempt>& all, const Rated& chosen,
                                      const Due& due) {
  const auto rewritten = std::find_if(all.rbegin(), all.rend(), [&](const Attempt& it) {
    const double days = due.LateDays(it.dates.authored);
    return it.dates.authored != 0 && days < due.LateDays(it.time) &&
           (days < chosen.days || (days == 0 && chosen.earned() < 100));
  });
  if (rewritten == all.rend() || chosen.written != nullptr) return {};
  return {{Finding::Severity::kWarning, kDoubtfulDate,
           absl::StrCat("The commit ", rewritten->arrival.commit.substr(0, 12),
                        " was first made at ", TimeText(rewritten->dates.authored),
                        ". It was rewritten at ", TimeText(rewritten->time),
                        ", as by a rebase, and counts with this later date.")}};
}

}  // namespace

std::vector<Finding> ExplainChoice(const std::vector<Attempt>& all,
                                   const std::vector<Rated>& graded, const Rated& chosen,
                                   const Due& due) {
  std::vector<Finding> findings = FindingsOfChoice(graded, chosen);
  for (const auto& more :
       {FindingsOfTime(chosen, due.deadline), FindingsOfRebase(all, chosen, due)}) {
    findings.insert(findings.end(), more.begin(), more.end());
  }
  if (chosen.points() < 100 || chosen.days > 0) return findings;
  for (Finding& it : findings) {  // other files could not earn more
    if (it.kind == kOtherBranch || it.kind == kUncommitted || it.kind == kUnbuiltCommit)
      it = {.kind = "other-files", .text = it.text};
  }
  return findings;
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
