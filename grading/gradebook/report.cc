// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/report.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/subject.h"

namespace grading {
namespace {

// A notice that several stages have is reported once.
void AddNotice(const Notice& notice, const std::string& stage, Grade* report) {
  const auto same = std::ranges::find_if(report->findings, [&](const Finding& it) {
    return it.text == notice.text && it.severity == notice.severity &&
           it.audience == notice.audience;
  });
  if (same == report->findings.end()) {
    report->findings.push_back(
        {notice.severity, notice.kind, notice.text, {stage}, {}, notice.audience});
  } else if (same->stages.back() != stage) {
    same->stages.push_back(stage);
  }
}

StageGrading GradingOf(const StoredResult& result) {
  StageGrading grading = {.source = result.source,
                          .owners = result.owners,
                          .has_namesake = result.has_namesake,
                          .digest = result.digest,
                          .compiler = result.compiler,
                          .raft = result.raft,
                          .files = result.files,
                          .build = result.build,
                          .results = result.runs};
  grading.results.tests.clear();
  return grading;
}

Origin OriginFor(const CountedVersion& version) {
  const StoredResult& result = version.result;
  return {.stage = result.stage(),
          .files = result.digest,
          .judge = result.judge,
          .plan = result.plan,
          .graded = result.graded.value_or(0),
          .handed_in = version.time.value_or(0),
          .submission = result.submission,
          .assignment = version.receipt.assignment,
          .late = version.receipt.late,
          .seeds = result.runs.seeds,
          .commit = version.receipt.commit,
          .late_days = version.late_days,
          .free_days = version.free_days,
          .grading = GradingOf(result)};
}

// The reason why the points or the files differ from those before.
std::string Reason(const Past& before, const Past& now) {
  std::vector<std::string> reasons;
  if (before.files != now.files) {
    reasons.emplace_back("another submission counts");
  } else if (before.judge != now.judge) {
    reasons.emplace_back("the tests have changed");
  } else if (before.plan != now.plan && !before.plan.empty()) {
    reasons.emplace_back("the tests ran with other seeds or options");
  }
  if (before.changes != now.changes) {
    reasons.push_back(now.changes.empty() ? "no longer: " + before.changes : now.changes);
  }
  return reasons.empty() ? "the tests are worth other points" : absl::StrJoin(reasons, "; ");
}

}  // namespace

Grade ReportOf(const StudentGrade& grade) {
  Grade report = {.submission = grade.name};
  report.identifier = grade.identifier;
  report.student = grade.student;
  report.in_roster = grade.roster_row.has_value();
  report.roster_row = grade.roster_row.value_or(0);
  report.marked = grade.works;
  report.free_days = grade.free_days;
  std::map<std::string, std::string> frameworks;
  for (const StageGrade& stage : grade.stages) {
    report.sheet.stages.push_back(stage.score);
    for (const Notice& notice : stage.notices) AddNotice(notice, stage.name(), &report);
    if (stage.is_settled) report.settled.push_back(stage.name());
    if (!stage.version) continue;
    report.origins.push_back(OriginFor(*stage.version));
    frameworks[stage.name()] = stage.result()->framework;
    const Results& runs = stage.result()->runs;
    report.results.tests.insert(report.results.tests.end(), runs.tests.begin(), runs.tests.end());
  }
  TakeLastGrading(&report);
  report.framework = JoinFrameworks(frameworks);
  for (const auto& [stage, reason, notices] : grade.excuses) {
    const std::string text = absl::StrCat(stage, " is excused, and counts for no total",
                                          reason.empty() ? "" : ": ", reason, ".");
    AddNotice({.kind = kExcused, .text = text}, stage, &report);
    for (const Notice& notice : notices) AddNotice(notice, stage, &report);
  }
  return report;
}

void Remember(absl::Time now, Grade* report) {
  for (const StageScore& score : report->sheet.stages) {
    if (score.possible == 0) continue;
    Past past = {
        .time = absl::ToUnixSeconds(now), .stage = score.stage.name, .points = score.points};
    past.changes = ChangesInHistory(score);
    const auto origin = std::ranges::find(report->origins, past.stage, &Origin::stage);
    past.why = origin == report->origins.end() ? past.changes : "graded";
    if (origin != report->origins.end()) {
      past.files = origin->files;
      past.judge = origin->judge;
      past.submission = origin->submission;
      past.plan = origin->plan;
    }
    const auto before = std::ranges::find(report->history.rbegin(), report->history.rend(),
                                          past.stage, &Past::stage);
    if (before != report->history.rend()) {
      if (Number(before->points) == Number(past.points) && before->files == past.files) {
        // Tests that have changed nothing must not become the reason of a later change.
        before->judge = past.judge;
        before->plan = past.plan;
        continue;
      }
      past.why = Reason(*before, past);
    }
    report->history.push_back(std::move(past));
  }
}

}  // namespace grading
