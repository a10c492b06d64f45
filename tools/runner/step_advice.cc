// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/step_advice.h"

#include <algorithm>

#include "runner/step_code.h"
#include "runner/system/files.h"

namespace grading {
namespace {

Texts CurrentFiles(const Site& site, const Catalog& catalog) {
  Texts files;
  for (const Lab& lab : catalog.labs) {
    for (const std::string& path : lab.SolutionPaths(site.root))
      files[path] = ReadTextFile(site.root + "/" + path).value_or("");
  }
  return files;
}

// A broken table of another stage only costs its part of the advice.
std::vector<PageStep> StepsOfAllStages(const Site& site, const Catalog& catalog) {
  std::vector<PageStep> all;
  for (const Stage& stage : StagesOf(catalog.labs)) {
    const auto steps = ReadSteps(site.root, stage.name).value_or(std::vector<PageStep>());
    all.insert(all.end(), steps.begin(), steps.end());
  }
  return all;
}

// No stub crashes, spins or deadlocks, so the student's own code has done that.
bool HasStopped(const Run& run) {
  const bool has_misuse = std::ranges::count(run.sections, sim::ReportSection::Kind::kGraveMisuse,
                                             &sim::ReportSection::kind) > 0;
  const std::vector stops = {Verdict::kCrash, Verdict::kHang, Verdict::kDeadlock};
  return has_misuse || !run.places.empty() || std::ranges::count(stops, run.verdict) > 0;
}

}  // namespace

StepAdvice AdviceFor(const PageStep& step, StepArrival arrival, const Run& failure,
                     const std::vector<std::string>& wrong_write, const Site& site,
                     const Catalog& catalog) {
  const Texts files = CurrentFiles(site, catalog);
  const Texts skeleton = ReceivedSkeletons(site.root);
  // On arrival, even a crash may only mean that the step is missing. But a student may also work ahead.
  const bool is_unwritten = arrival == StepArrival::kJustNow
                                ? !HasNoStubLeft(step, files, skeleton)
                                : !HasStopped(failure) && IsUntouched(step, files, skeleton);
  // No missing step makes two runs differ.
  if (is_unwritten && failure.verdict != Verdict::kNondeterministic)
    return {.task = TaskText(step), .needs_story = false};
  // A crash is often in correct code that uses a wrong value, so its place is no advice.
  // Without stubs, nothing tells whether a student who has leapt here knows the task.
  const bool may_need_task = arrival == StepArrival::kByLeap && step.introduces.empty();
  return {.task = may_need_task ? TaskText(step) : "",
          .other_code = CodeOfOtherStep(wrong_write, step, StepsOfAllStages(site, catalog), files)};
}

}  // namespace grading
