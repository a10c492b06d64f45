// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/pool.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "labgob/json.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

constexpr absl::Duration kTick = absl::Milliseconds(100);
constexpr size_t kLongestLine = size_t{64} << 20;

// The error is a sentence without its end.
absl::StatusOr<tests::Answer> ParseAnswer(const std::string& line) {
  // A student's text may be part of the line.
  const std::string text = PlainText(line);
  auto json = labgob::ParseJson(text);
  auto answer = json.ok() ? labgob::FromJson<tests::Answer>(*std::move(json)) : json.status();
  if (answer.ok()) return answer;
  return absl::InternalError(absl::StrCat("printed a line that is not a result (",
                                          answer.status().message(), "): ", text.substr(0, 120)));
}

// The text of a race names the fibers of one run. With the first text in all runs, the race is shown once.
void UseFirstRaceTexts(std::map<std::string, sim::Warning>* known, tests::Answer* answer) {
  std::vector<sim::Warning> warnings = answer->run.warning_records;
  auto warning = warnings.rbegin();
  auto id = answer->race_ids.rbegin();
  for (; id != answer->race_ids.rend() && warning != warnings.rend(); ++id, ++warning) {
    *warning = known->try_emplace(*id, *warning).first->second;
  }
  answer->run.SetWarnings(warnings);
}

}  // namespace

Pool::Pool(PoolOptions options, std::vector<Job> jobs, std::function<void(runner::Run)> done,
           std::function<void()> idle)
    : options_(std::move(options)),
      jobs_(std::move(jobs)),
      done_(std::move(done)),
      idle_(std::move(idle)) {
  for (size_t job = 0; job < jobs_.size(); ++job) {
    jobs_[job].id = static_cast<int64_t>(job);
    waiting_.push_back(job);
  }
}

absl::Status Pool::Run() {
  while (absl::Now() < options_.deadline) {
    if (InterruptSignal() != 0) return absl::CancelledError("interrupted");
    RETURN_IF_ERROR(AssignJobs());
    if (busy_.empty()) break;
    RETURN_IF_ERROR(Listen());
    idle_();
  }
  for (Worker& worker : spare_) worker.process.CloseInput();
  for (Worker& worker : spare_) worker.process.Reap();
  return absl::OkStatus();
}

absl::Status Pool::AssignJobs() {
  const int most = options_.jobs_now ? options_.jobs_now() : options_.jobs;
  while (std::ssize(busy_) < most && !waiting_.empty()) {
    const size_t job = waiting_.front();
    waiting_.pop_front();
    if (options_.wanted && !options_.wanted(job)) continue;
    if (spare_.empty()) {
      std::vector<std::string> command = {options_.program, "--worker", "--jobs", "1"};
      command.insert(command.end(), options_.arguments.begin(), options_.arguments.end());
      ASSIGN_OR_RETURN(Child process, Child::Start(command));
      spare_.push_back({.process = std::move(process), .clock = sim::FairClock()});
    }
    busy_.splice(busy_.end(), spare_, spare_.begin());
    Worker& worker = busy_.back();
    worker.job = job;
    worker.clock = sim::FairClock();
    worker.unsent = labgob::ToLine(jobs_[job]);
  }
  return absl::OkStatus();
}

absl::Status Pool::Listen() {
  std::vector<const Child*> processes;
  for (Worker& worker : busy_) {
    if (!worker.unsent.empty()) worker.process.Send(&worker.unsent);
    processes.push_back(&worker.process);
  }
  Child::WaitForAny(processes, kTick);
  for (auto next = busy_.begin(); next != busy_.end();) {
    const auto worker = next++;
    const size_t job = worker->job;
    const absl::StatusOr<bool> has_answered = ListenTo(&*worker);
    if (has_answered.ok()) {
      if (*has_answered) spare_.splice(spare_.end(), busy_, worker);
      continue;
    }
    busy_.erase(worker);
    RETURN_IF_ERROR(WorkerEnded(job, std::string(has_answered.status().message())));
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> Pool::ListenTo(Worker* worker) {
  std::string& unread = worker->unread;
  const Child::Event event =
      worker->process.Wait(absl::ZeroDuration(), /*wants_to_send=*/false, &unread);
  if (const size_t end = unread.find('\n'); end != std::string::npos) {
    RETURN_IF_ERROR(TakeAnswer(worker->job, unread.substr(0, end)));
    unread.erase(0, end + 1);
    return true;
  }
  if (event == Child::Event::kEnd) {
    const std::string how = worker->process.Reap();
    return absl::InternalError(how.empty() ? "ended early" : how);
  }
  if (unread.size() > kLongestLine) return absl::InternalError("printed an unterminated line");
  if (worker->clock.Watch(worker->process.pid()) < options_.silence) return false;
  return absl::InternalError("said nothing for " + absl::FormatDuration(options_.silence));
}

absl::Status Pool::TakeAnswer(size_t job, const std::string& line) {
  ASSIGN_OR_RETURN(tests::Answer answer, ParseAnswer(line));
  if (answer.id != jobs_[job].id) {
    return absl::InternalError(
        absl::StrCat("reported on the job ", answer.id, ", which it does not have"));
  }
  runner::Run& run = answer.run;
  if (run.test.empty()) {  // a job that the worker could not make sense of
    run.test = jobs_[job].test;
    run.seed = jobs_[job].seed;
  }
  if (run.test != jobs_[job].test || run.seed != jobs_[job].seed) {
    return absl::InternalError(absl::StrCat("reported on ", run.test, " seed ", run.seed,
                                            " as the job ", job, ", which is ", jobs_[job].test,
                                            " seed ", jobs_[job].seed));
  }
  if (run.verdict == Verdict::kFrameworkFault) {
    Retry(job, std::move(run));
    return absl::OkStatus();
  }
  UseFirstRaceTexts(&race_texts_, &answer);
  if (options_.on_answer) options_.on_answer(jobs_[job], answer);
  if (faults_.contains(job)) run.faults = faults_.at(job);
  done_(std::move(run));
  return absl::OkStatus();
}

absl::Status Pool::WorkerEnded(size_t job, const std::string& how) {
  if (++worker_ends_ >= options_.most_worker_ends) {
    return absl::InternalError(absl::StrCat(options_.program, " ", how, "; after ", worker_ends_,
                                            " such exits, the remaining runs are skipped."));
  }
  Retry(job,
        {.test = jobs_[job].test,
         .seed = jobs_[job].seed,
         .strategy = jobs_[job].strategy,
         .verdict = Verdict::kFrameworkFault,
         .message = absl::StrCat(options_.program, " ", how, " while this run was under way")});
  return absl::OkStatus();
}

void Pool::Retry(size_t job, runner::Run run) {
  std::vector<std::string>& faults = faults_[job];
  faults.push_back(run.message);
  if (std::ssize(faults) < options_.attempts) return waiting_.push_front(job);
  run.faults = faults;
  done_(std::move(run));
}

}  // namespace runner
