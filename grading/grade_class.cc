// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/grade_class.h"

#include <algorithm>
#include <cstdio>
#include <numeric>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "grading/regrade.h"
#include "grading/reports/grade_view.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr absl::Duration kLook = absl::Milliseconds(100);
constexpr int kAttempts = 2;  // for each submission

// Sends a line to the parent process: "done FRACTION", "points TEXT", "kept", "remark TEXT" or
// "fault WHY".
void Tell(const std::string& line) {
  const std::string text = line + "\n";
  // If the parent no longer reads, it is about to end this process.
  [[maybe_unused]] const ssize_t told = write(STDOUT_FILENO, text.data(), text.size());
}

// The parent sends one byte for each further job that this submission may use. It takes no job back,
// because a share grows only when no submission is waiting.
int ReceiveJobs() {
  int jobs = 0;
  for (char job = 0; recv(STDIN_FILENO, &job, 1, MSG_DONTWAIT) == 1;) ++jobs;
  return jobs;
}

// Runs in a child process and returns its exit code.
int GradeHere(GradingPlan plan, const SubmissionPath& from, const std::string& out,
              const Site& site, const Sandbox& sandbox) {
  int jobs = 1;
  plan.jobs = [&jobs] { return jobs += ReceiveJobs(); };
  plan.on_run = [](int done, int left) { Tell(absl::StrCat("done ", 1.0 * done / (done + left))); };
  plan.on_score = [](const StageScore& score) {
    Tell(absl::StrCat("points ", Number(score.points), " in ", score.stage.name));
  };
  Remarks remarks;
  const absl::StatusOr<bool> ran =
      IsStored(from, out) ? RegradeStored(plan, from.name, out, site, sandbox, &remarks)
                          : GradeSubmission(plan, from, out, site, sandbox);
  for (const std::string& remark : TextsOf(remarks)) Tell("remark " + remark);
  if (absl::IsDeadlineExceeded(ran.status())) {
    Tell("fault the build took too long, so it needs a larger --budget.");
  } else if (!ran.ok()) {
    Tell(absl::StrCat("fault ", ran.status().message()));
  }
  if (ran.ok() && !*ran) Tell("kept");
  return ran.ok() ? kPassed : kFault;
}

// A submission that is being graded.
struct Grading {
  const SubmissionPath* from = nullptr;
  int attempt = 1;
  TimeBudget budget;  // for all attempts together
  Child process;
  int jobs = 1;
  std::string unread;
  double fraction = 0;              // of its runs
  std::vector<std::string> points;  // "92.5 in 2B"
  bool kept = false;
  Remarks remarks;
  std::string fault;
};

void ReadLines(Grading* grading) {
  for (size_t end; (end = grading->unread.find('\n')) != std::string::npos;
       grading->unread.erase(0, end + 1)) {
    const std::pair<std::string, std::string> line =
        absl::StrSplit(grading->unread.substr(0, end), absl::MaxSplits(' ', 1));
    const auto& [kind, text] = line;
    if (kind == "kept") grading->kept = true;
    if (kind == "fault") grading->fault = text;
    if (kind == "remark") grading->remarks.push_back(text);
    if (kind == "points") grading->points.push_back(text);
    if (kind == "done") (void)absl::SimpleAtod(text, &grading->fraction);
  }
}

class ClassRun {
 public:
  ClassRun(const GradingPlan& plan, const std::vector<SubmissionPath>& submissions, int jobs,
           const std::string& out, const Site& site, const Sandbox& sandbox,
           ClassProgress* progress)
      : plan_(plan),
        submissions_(submissions),
        jobs_(jobs),
        out_(out),
        site_(site),
        sandbox_(sandbox),
        progress_(*progress) {}

  absl::StatusOr<GradedClass> Run() {
    progress_.Expect(static_cast<int>(submissions_.size()));
    while (next_ < submissions_.size() || !gradings_.empty()) {
      if (InterruptSignal() != 0) {
        for (Grading& grading : gradings_) grading.process.Terminate();
        return absl::CancelledError("interrupted");
      }
      while (next_ < submissions_.size() && std::ssize(gradings_) < jobs_) {
        const TimeBudget budget = {.length = plan_.budget.length, .start = absl::Now()};
        RETURN_IF_ERROR(Start(submissions_[next_++], 1, budget));
      }
      HandOutFreeJobs();
      RETURN_IF_ERROR(Listen());
      bar_.ShowWork(progress_.Line(absl::Now()));
    }
    return graded_;
  }

 private:
  absl::Status Start(const SubmissionPath& from, int attempt, const TimeBudget& budget) {
    const auto grade = [&] {
      GradingPlan plan = plan_;
      plan.budget = budget;
      return GradeHere(std::move(plan), from, out_, site_, sandbox_);
    };
    ASSIGN_OR_RETURN(Child child, Child::Start(grade));
    gradings_.push_back(
        {.from = &from, .attempt = attempt, .budget = budget, .process = std::move(child)});
    return absl::OkStatus();
  }

  void HandOutFreeJobs() {
    std::vector<int> shares;
    for (const Grading& grading : gradings_) shares.push_back(grading.jobs);
    shares = GrowShares(std::move(shares), jobs_);
    for (size_t i = 0; i < shares.size(); ++i) {
      std::string more(shares[i] - std::exchange(gradings_[i].jobs, shares[i]), '+');
      if (!more.empty()) gradings_[i].process.Send(&more);
    }
  }

  absl::Status Listen() {
    std::vector<const Child*> processes;
    for (const Grading& grading : gradings_) processes.push_back(&grading.process);
    Child::WaitForAny(processes, kLook);
    std::vector<Grading> still;
    std::vector<Grading> ended;
    for (Grading& grading : gradings_) {
      const Child::Event event =
          grading.process.Wait(absl::ZeroDuration(), /*wants_to_send=*/false, &grading.unread);
      ReadLines(&grading);
      progress_.Advance(grading.from->name, grading.fraction);
      (event == Child::Event::kEnd ? ended : still).push_back(std::move(grading));
    }
    gradings_ = std::move(still);
    for (Grading& grading : ended) RETURN_IF_ERROR(Finish(&grading));
    return absl::OkStatus();
  }

  absl::Status Finish(Grading* grading) {
    const std::string end = grading->process.Reap();
    if (InterruptSignal() != 0) return absl::OkStatus();
    const bool may_retry = grading->attempt < kAttempts && absl::Now() < grading->budget.deadline();
    if (!end.empty() && may_retry) {
      return Start(*grading->from, grading->attempt + 1, grading->budget);
    }
    std::string news = "the tests give " + absl::StrJoin(grading->points, ", ");
    if (!end.empty()) {
      const std::string why =
          grading->fault.empty() ? absl::StrCat("its grading process ", end, ".") : grading->fault;
      RETURN_IF_ERROR(RecordFault(*grading->from, why));
      news = "not graded, because " + why;
    }
    if (grading->kept) graded_.kept.insert(grading->from->name);
    graded_.remarks.insert(graded_.remarks.end(), grading->remarks.begin(), grading->remarks.end());
    progress_.Finish(grading->from->name, /*has_run=*/!grading->kept);
    if (!grading->kept) Announce(absl::StrCat(grading->from->name, ": ", news));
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

  // Standard output has only the final points, which also depend on deadlines and other versions.
  void Announce(const std::string& news) {
    bar_.Clear();
    std::fprintf(stderr, "[%s] %s\n", progress_.Count().c_str(), PlainText(news).c_str());
  }

  const GradingPlan& plan_;
  const std::vector<SubmissionPath>& submissions_;
  const int jobs_;
  const std::string out_;
  const Site& site_;
  const Sandbox& sandbox_;
  ClassProgress& progress_;
  ProgressBar bar_{1};
  GradedClass graded_;
  size_t next_ = 0;
  std::vector<Grading> gradings_;
};

}  // namespace

std::vector<int> GrowShares(std::vector<int> shares, int jobs) {
  // Among equals, the submission that began last has the most work left.
  for (int used = std::reduce(shares.begin(), shares.end()); used < jobs; ++used) {
    ++*std::min_element(shares.rbegin(), shares.rend());
  }
  return shares;
}

absl::StatusOr<GradedClass> GradeClass(const GradingPlan& plan,
                                       const std::vector<SubmissionPath>& submissions, int jobs,
                                       const std::string& out, const Site& site,
                                       const Sandbox& sandbox, ClassProgress* progress) {
  return ClassRun(plan, submissions, jobs, out, site, sandbox, progress).Run();
}

}  // namespace grading
