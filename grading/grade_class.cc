// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/grade_class.h"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <unistd.h>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/regrade.h"
#include "runner/results/terminal.h"
#include "runner/system/process.h"

namespace grading {
namespace {

constexpr absl::Duration kLook = absl::Milliseconds(100);
constexpr int kAttempts = 2;  // for each submission

// Sends a line to the parent process: "files DONE of ALL", "runs DONE LEFT", "kept", "remark TEXT"
// or "fault WHY".
void Tell(const std::string& line) {
  const std::string text = line + "\n";
  // If the parent no longer reads, it is about to end this process.
  [[maybe_unused]] const ssize_t told = write(STDOUT_FILENO, text.data(), text.size());
}

// Runs in a child process and returns its exit code.
int GradeHere(GradingPlan plan, const SubmissionPath& from, const std::string& out,
              const Site& site, const Sandbox& sandbox) {
  plan.on_compile = [](int done, int all) { Tell(absl::StrCat("files ", done, " of ", all)); };
  const OnRun on_run = [](int done, int left) { Tell(absl::StrCat("runs ", done, " ", left)); };
  Remarks remarks;
  const absl::StatusOr<bool> ran =
      IsStored(from, out) ? RegradeStored(plan, from.name, out, site, sandbox, on_run, &remarks)
                          : GradeSubmission(plan, from, out, site, sandbox, on_run);
  for (const std::string& remark : remarks) Tell("remark " + remark);
  if (!ran.ok()) Tell(absl::StrCat("fault ", ran.status().message()));
  if (ran.ok() && !*ran) Tell("kept");
  return ran.ok() ? kPassed : kFault;
}

// A submission that is being graded.
struct Grading {
  const SubmissionPath* from = nullptr;
  int attempt = 1;
  Child process;
  std::string unread;
  std::string compiled;  // "3 of 9", until a run ends
  int done = 0;
  int left = 0;
  bool kept = false;
  Remarks remarks;
  std::string fault;
};

void ReadLines(Grading* grading) {
  for (size_t end; (end = grading->unread.find('\n')) != std::string::npos;
       grading->unread.erase(0, end + 1)) {
    const std::vector<std::string> words =
        absl::StrSplit(grading->unread.substr(0, end), absl::MaxSplits(' ', 1));
    if (words[0] == "kept") grading->kept = true;
    if (words[0] == "fault" && words.size() == 2) grading->fault = words[1];
    if (words[0] == "remark" && words.size() == 2) grading->remarks.push_back(words[1]);
    if (words[0] == "files" && words.size() == 2) grading->compiled = words[1];
    if (words[0] != "runs" || words.size() != 2) continue;
    grading->compiled.clear();
    const std::pair<std::string, std::string> numbers = absl::StrSplit(words[1], ' ');
    (void)absl::SimpleAtoi(numbers.first, &grading->done);
    (void)absl::SimpleAtoi(numbers.second, &grading->left);
  }
}

class ClassRun {
 public:
  ClassRun(const GradingPlan& plan, const std::vector<SubmissionPath>& submissions, int at_once,
           const std::string& out, const Site& site, const Sandbox& sandbox)
      : plan_(plan),
        submissions_(submissions),
        at_once_(static_cast<size_t>(at_once)),
        out_(out),
        site_(site),
        sandbox_(sandbox),
        runs_each_(static_cast<int>(plan.catalog.tests.size()) * plan.seed_count),
        bar_(static_cast<int>(submissions.size()) * runs_each_) {}

  absl::StatusOr<GradedClass> Run() {
    while (next_ < submissions_.size() || !gradings_.empty()) {
      if (InterruptSignal() != 0) {
        for (Grading& grading : gradings_) grading.process.Terminate();
        return absl::CancelledError("interrupted");
      }
      while (next_ < submissions_.size() && gradings_.size() < at_once_) {
        if (absl::Status status = Start(submissions_[next_++], 1); !status.ok()) return status;
      }
      if (absl::Status status = Listen(); !status.ok()) return status;
      ShowProgress();
    }
    return graded_;
  }

 private:
  absl::Status Start(const SubmissionPath& from, int attempt) {
    auto child = Child::Start([&] { return GradeHere(plan_, from, out_, site_, sandbox_); });
    if (!child.ok()) return child.status();
    gradings_.push_back({.from = &from, .attempt = attempt, .process = *std::move(child)});
    return absl::OkStatus();
  }

  absl::Status Listen() {
    std::vector<Grading> still;
    std::vector<Grading> ended;
    for (Grading& grading : gradings_) {
      const Child::Event event = grading.process.Wait(kLook / static_cast<double>(gradings_.size()),
                                                      /*wants_to_send=*/false, &grading.unread);
      ReadLines(&grading);
      (event == Child::Event::kEnd ? ended : still).push_back(std::move(grading));
    }
    gradings_ = std::move(still);
    for (Grading& grading : ended) {
      if (absl::Status status = Finish(&grading); !status.ok()) return status;
    }
    return absl::OkStatus();
  }

  absl::Status Finish(Grading* grading) {
    const std::string end = grading->process.Reap();
    if (InterruptSignal() != 0) return absl::OkStatus();
    if (!end.empty() && grading->attempt < kAttempts) {
      return Start(*grading->from, grading->attempt + 1);
    }
    if (!end.empty()) {
      const std::string why =
          grading->fault.empty() ? absl::StrCat("its grading process ", end, ".") : grading->fault;
      if (absl::Status status = RecordFault(*grading->from, why); !status.ok()) return status;
    }
    if (grading->kept) graded_.kept.insert(grading->from->name);
    graded_.remarks.insert(graded_.remarks.end(), grading->remarks.begin(), grading->remarks.end());
    ++finished_;
    return absl::OkStatus();
  }

  absl::Status RecordFault(const SubmissionPath& from, const std::string& why) {
    if (!IsStored(from, out_)) return WriteFault(plan_, from, why, out_);
    // The stored results stay as they are, so the next grading finds them outdated again.
    graded_.has_fault = true;
    graded_.remarks.push_back(
        absl::StrCat("The stored files of ", from.name, " were not graded again: ", why));
    return absl::OkStatus();
  }

  void ShowProgress() {
    int done = static_cast<int>(finished_) * runs_each_;
    std::string names;
    for (const Grading& grading : gradings_) {
      if (grading.done > 0) done += std::max(0, runs_each_ - grading.left);
      absl::StrAppend(&names, names.empty() ? "" : ", ", grading.from->name);
      if (!grading.compiled.empty())
        absl::StrAppend(&names, " (", grading.compiled, " files compiled)");
    }
    if (done == 0) return bar_.ShowWork("building " + names);
    bar_.Update(done, std::nullopt, names);
  }

  const GradingPlan& plan_;
  const std::vector<SubmissionPath>& submissions_;
  const size_t at_once_;
  const std::string out_;
  const Site& site_;
  const Sandbox& sandbox_;
  const int runs_each_;
  ProgressBar bar_;
  GradedClass graded_;
  size_t next_ = 0;
  size_t finished_ = 0;
  std::vector<Grading> gradings_;
};

}  // namespace

absl::StatusOr<GradedClass> GradeClass(const GradingPlan& plan,
                                       const std::vector<SubmissionPath>& submissions, int at_once,
                                       const std::string& out, const Site& site,
                                       const Sandbox& sandbox) {
  return ClassRun(plan, submissions, at_once, out, site, sandbox).Run();
}

}  // namespace grading
