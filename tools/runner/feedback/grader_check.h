// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab test` runs all servers in one process, because that is fast. The grader gives each server its own
// locked-down process. This check repeats a few runs in the grader's way, and compares verdicts and hashes.
// It prints nothing if they agree. Otherwise it names the cause.

#ifndef RAFTLAB_RUNNER_FEEDBACK_GRADER_CHECK_H_
#define RAFTLAB_RUNNER_FEEDBACK_GRADER_CHECK_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/feedback/isolation.h"

namespace runner {

class GraderCheck {
 public:
  // REQUIRES: the arguments outlive the check.
  GraderCheck(const Site& site, const Campaign& campaign) : site_(site), campaign_(campaign) {}

  // Call this for each run of the campaign.
  void Note(const Job& job, const tests::Answer& answer);

  // Both repeat some of the runs that were noted so far, but no run twice. The first function is for a
  // campaign that is about to show its first results: it skips a failure that would be slow to repeat.
  // `reported` may be null.
  void CheckEarly();
  void Check(const Run* reported);

  // Limits the check to failures, for a command that shows no points.
  void ForgetPassingRuns();

  // For the failed check of a step: if its code gives different runs for one seed, the failure stands,
  // whatever the grader's run does. Such a difference is explained, but differs() stays false.
  void UpholdUnrepeatableFailure() { upholds_failure_ = true; }

  bool differs() const { return differs_; }

 private:
  struct LocalRun {
    const Test* test;
    Job job;
    Run run;
    bool has_restart;
    bool is_chosen = false;
  };

  struct Explanation {
    std::string text;
    bool is_undefined_behaviour = false;  // then any two runs may differ, wherever they are made
    bool is_due_to_isolation = false;     // a refused system call, or a variable that servers share
  };

  std::vector<LocalRun*> PassingRunsOf(const std::string& stage);
  void ChoosePassingRuns(const std::string& stage, std::vector<LocalRun*>* chosen);
  void Repeat(LocalRun* failure);
  absl::Status RepeatIn(const std::string& program, const std::vector<LocalRun*>& chosen);
  absl::Status Isolate(const std::string& program);
  void Compare(const LocalRun& local, const Run& isolated);
  Explanation Explain(const LocalRun& local, const Run& isolated) const;
  std::string UnstableFieldOf(const LocalRun& local) const;

  const Site& site_;
  const Campaign& campaign_;
  std::vector<LocalRun> runs_;
  std::map<std::string, Isolation> isolations_;  // by program
  std::set<std::string> told_refusals_;
  bool upholds_failure_ = false;
  bool differs_ = false;
  bool has_given_up_ = false;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_FEEDBACK_GRADER_CHECK_H_
