// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/step_advice.h"

#include <algorithm>

#include "runner/guide/step_code.h"

namespace runner {
namespace {

// No stub crashes, spins or deadlocks, so the student's own code has done that.
bool HasStopped(const Run& run) {
  const bool has_misuse = std::ranges::count(run.sections, sim::ReportSection::Kind::kGraveMisuse,
                                             &sim::ReportSection::kind) > 0;
  const std::vector stops = {Verdict::kCrash, Verdict::kHang, Verdict::kDeadlock};
  return has_misuse || !run.places.empty() || std::ranges::count(stops, run.verdict) > 0;
}

}  // namespace

StepAdvice AdviceFor(const PageStep& step, const std::string& stage, StepProgress progress,
                     const Run& failure, const Texts& files, const Site& site) {
  const Texts skeleton = ReceivedSkeletons(site.root);
  // On arrival, even a crash may only mean that the step is missing. But a student may also work ahead.
  const bool is_unwritten = progress == StepProgress::kJustNow
                                ? !HasNoStubLeft(step, files, skeleton)
                                : !HasStopped(failure) && IsUntouched(step, files, skeleton);
  // No missing step makes two runs differ.
  if (is_unwritten && failure.verdict != Verdict::kNondeterministic)
    return {.task = TaskText(step, stage), .needs_story = false};
  // A student who has leapt here has not seen the task, and only a filled stub shows that they know it.
  const bool may_need_task = progress == StepProgress::kByLeap &&
                             (step.introduces.empty() || IsUntouched(step, files, skeleton));
  return {.task = may_need_task ? TaskText(step, stage) : ""};
}

}  // namespace runner
