// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab grade PATH...` grades a class of submissions.

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "grading/commands.h"
#include "grading/grade_class.h"
#include "grading/make_plan.h"
#include "grading/parts.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_view.h"
#include "grading/submissions/unpack.h"
#include "runner/names.h"
#include "runner/results/terminal.h"
#include "runner/seeds.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"

namespace grading {
namespace {

// Names in the files of the rubric that are nobody's may be misspelled.
void WarnOfStrangers(const Rubric& rubric, const ClassGrades& grades) {
  std::vector<std::string> names;
  for (const Grade& grade : grades.grades) names.push_back(grade.submission);
  for (const std::string& stranger : Strangers(rubric, names)) {
    Print(absl::StrCat("adjustments.csv or deadlines.csv names ", stranger, ", who has no grade",
                       NearestHint(stranger, names), "\n"));
  }
}

void PrintSummary(size_t graded, const ClassGrades& grades, const std::string& out,
                  absl::Duration time) {
  const auto open = std::ranges::count_if(grades.grades, NeedsALook);
  std::string text = absl::StrFormat("%d graded in %.0f s: see %s/grades.html\n", graded,
                                     absl::ToDoubleSeconds(time), out);
  if (open > 0) {
    absl::StrAppend(&text, open == 1 ? "1 needs a look" : absl::StrCat(open, " need a look"),
                    " before it is final; the table begins there.\n");
  }
  Print(text);
}

int ExitCodeOf(const ClassGrades& grades) {
  const bool fault = std::ranges::any_of(grades.grades, [](const Grade& grade) {
    return !grade.results.fault.empty() || grade.results.faulty_tests() > 0;
  });
  return fault ? kFault : kPassed;
}

absl::StatusOr<std::vector<SubmissionPath>> FindAll(const GradeOptions& options,
                                                    const GradingPlan& plan) {
  std::vector<std::string> from;
  for (const std::string& path : options.submissions) {
    auto unpacked = UnpackDownload(path, options.out + "/downloads");
    if (!unpacked.ok()) return unpacked.status();
    from.push_back(*std::move(unpacked));
  }
  std::vector<std::string> editable;
  for (const Lab& lab : plan.catalog.labs) {
    const std::vector<std::string> edited = lab.EditedPaths();
    editable.insert(editable.end(), edited.begin(), edited.end());
  }
  return FindSubmissions(from, editable);
}

absl::Status CheckSandbox(const GradeOptions& options, const FoundSandbox& found) {
  if (found.warning.empty() || options.no_sandbox) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(found.warning, " ", found.cure,
                   " --no-sandbox grades without one: only submissions that you trust."));
}

absl::Status GradeAll(const GradeOptions& options, const std::vector<SubmissionPath>& submissions,
                      const Site& site, const Sandbox& sandbox, GradingPlan plan) {
  Print(Protection(sandbox) + "\n");
  // All temporary files are below this folder and are deleted with it, even if the grading of a
  // submission is interrupted.
  const auto scratch = ScratchFolder::Make();
  if (!scratch.ok()) return scratch.status();
  setenv("TMPDIR", scratch->path().c_str(), 1);
  const auto jobs = ParseJobs(options.campaign.jobs);
  if (!jobs.ok()) return jobs.status();
  const int at_once = std::min(*jobs, static_cast<int>(submissions.size()));
  plan.jobs = std::max(1, *jobs / at_once);
  CatchInterrupts();
  return GradeClass(plan, submissions, at_once, options.out, site, sandbox);
}

// Writes the reports of the class.
int Finish(const Rubric& rubric, const std::string& out, ClassGrades* grades) {
  const absl::Status status = UpdateClass(rubric, out, {}, grades);
  if (!status.ok()) return Complain(status);
  WarnOfStrangers(rubric, *grades);
  return ExitCodeOf(*grades);
}

int SavePlan(const GradeOptions& options, const std::string& version,
             const std::vector<SubmissionPath>& submissions) {
  const absl::Status status = WriteParts(options, version, submissions);
  if (!status.ok()) return Complain(status);
  Print(absl::StrCat(
      submissions.size(), " parts. Grade all of them, with one of these lines:\n",
      "  grading/cluster/slurm.sh ", options.out, "\n", "  grading/cluster/parallel.sh ",
      options.out, "\n", "  ./lab grade --part K --out ", options.out, "    for each K from 1 to ",
      submissions.size(), ", and then ./lab grade --merge --out ", options.out, "\n"));
  return kPassed;
}

int Merge(const Rubric& rubric, const std::string& out, ClassGrades* grades) {
  const int code = Finish(rubric, out, grades);
  const std::vector<int> left = PartsLeft(out);
  if (left.empty()) {
    Print(absl::StrCat("All parts are graded: see ", out, "/grades.html\n"));
    return code;
  }
  return Complain(absl::UnavailableError(
      absl::StrCat(left.size() == 1 ? "1 part is" : absl::StrCat(left.size(), " parts are"),
                   " not graded yet: ", absl::StrJoin(left, ","),
                   ". Grade them, and merge again. The reports have all the others.")));
}

}  // namespace

int GradeCommand(const GradeOptions& given, const Site& site) {
  GradeOptions options = given;
  const bool has_plan = options.part > 0 || options.merge;
  if (options.submissions.empty() && !has_plan) {
    return Complain(absl::InvalidArgumentError(
        "name the submissions, as in `./lab grade submissions/ --out grades/`. `./lab grade "
        "--reference` grades this tree."));
  }
  if (options.out.empty()) {
    return Complain(absl::InvalidArgumentError(
        "the folder for the grades is missing: add --out, as in --out grades/."));
  }
  absl::StatusOr<std::string> version = std::string();
  if (has_plan) version = ReadPlan(&options);
  if (!version.ok()) return Complain(version.status());
  GradingPlan plan;
  Rubric rubric;
  ClassGrades grades;
  absl::Status status = MakePlan(options, site, &plan, &rubric, &grades);
  if (!status.ok()) return Complain(status);
  if (has_plan && *version != VersionOf(plan)) {
    return Complain(absl::FailedPreconditionError(
        "the plan was made with other tests or another compiler, so the grades could differ: make "
        "it again, and use the same ones on all machines."));
  }
  if (options.merge) {
    status = ReadKey(options, &plan, &grades);
    return status.ok() ? Merge(rubric, options.out, &grades) : Complain(status);
  }
  absl::StatusOr<std::vector<SubmissionPath>> submissions;
  if (options.part > 0) {
    auto part = ReadPart(options.out, options.part);
    if (!part.ok()) return Complain(part.status());
    submissions = std::vector<SubmissionPath>{*std::move(part)};
  } else {
    submissions = FindAll(options, plan);
  }
  if (!submissions.ok()) return Complain(submissions.status());
  const FoundSandbox found = FindSandbox();
  status = CheckSandbox(options, found);
  if (status.ok()) status = MakeFolder("--out", options.out);
  if (status.ok()) status = ReadKey(options, &plan, &grades);
  if (!status.ok()) return Complain(status);
  if (options.plan) return SavePlan(options, VersionOf(plan), *submissions);
  const absl::Time start = absl::Now();
  status = GradeAll(options, *submissions, site, found.sandbox, std::move(plan));
  if (absl::IsCancelled(status)) {
    Print("Interrupted. Type the same command again to go on from here.\n");
    return kInterrupted + InterruptSignal();
  }
  if (status.ok() && options.part > 0) status = RemovePart(options.out, options.part);
  if (!status.ok()) return Complain(status);
  if (options.part > 0) return kPassed;
  const int code = Finish(rubric, options.out, &grades);
  PrintSummary(submissions->size(), grades, options.out, absl::Now() - start);
  return code;
}

}  // namespace grading
