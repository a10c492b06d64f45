// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/compile/compiler.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "grading/submissions/compile/shared_files.h"
#include "grading/submissions/crypto.h"
#include "labgob/labgob.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"
#include "runner/version.h"

namespace runner {
BOOST_DESCRIBE_STRUCT(Compilation, (), (failure, output, output_cut, symbols, read, broken))
}  // namespace runner

namespace grading {

BOOST_DESCRIBE_STRUCT(CompilerRun, (), (compilation, cpu_seconds, hit_limit))
BOOST_DESCRIBE_STRUCT(CompiledUnit, (), (run, object, error_code, error))

namespace {

constexpr int kRunsOfTheBudget = 5;
constexpr char kOverBudget[] = "did not start, because the other files took too long";
constexpr absl::Duration kPollingRound = absl::Milliseconds(40);  // for one look at each job

// Returns the exit code of a job's process.
int ReportToParent(absl::StatusOr<CompiledUnit> result) {
  if (!result.ok()) {
    result = CompiledUnit{.error_code = result.status().raw_code(),
                          .error = std::string(result.status().message())};
  }
  const std::string report = labgob::Encode(*result);
  // The buffer of stdout may still hold text of the parent.
  std::FILE* const stream = fdopen(STDOUT_FILENO, "w");
  if (stream == nullptr) return 1;
  const bool is_written = std::fwrite(report.data(), report.size(), 1, stream) == 1;
  return std::fclose(stream) == 0 && is_written ? 0 : 1;
}

absl::Status WriteSource(const Toolchain& toolchain, const std::string& path,
                         std::string_view text) {
  RETURN_IF_ERROR(WriteNewFile(toolchain.sources(), path, text));
  // g++ takes two equal files with `#pragma once` for one only if they also have the same date.
  static const auto date = std::filesystem::file_time_type::clock::now();
  std::error_code error;
  std::filesystem::last_write_time(toolchain.sources() + "/" + path, date, error);
  return error ? FileError("write", path, error.value()) : absl::OkStatus();
}

// A kept file begins with the digest of the rest. One that is missing or damaged only costs its compilation.
std::optional<std::string> ReadKept(const std::string& path) {
  const std::string text = ReadTextFile(path).value_or("");
  std::string report = text.substr(text.find('\n') + 1);
  if (!text.starts_with(Sha256Hex(report))) return std::nullopt;
  return report;
}

void Keep(const std::string& path, const std::string& report) {
  std::error_code ignored;
  std::filesystem::create_directory(std::filesystem::path(path).parent_path(), ignored);
  PublishSharedFile(path, absl::StrCat(Sha256Hex(report), "\n", report)).IgnoreError();
}

absl::Status RemoveFromBuild(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  return error ? FileError("remove", path, error.value()) : absl::OkStatus();
}

}  // namespace

SandboxedCompiler::SandboxedCompiler(const Sandbox& sandbox, const StudentBuildRequest& request,
                                     const std::string& scratch)
    : request_(request),
      scratch_(scratch),
      toolchain_({.sandbox = sandbox,
                  .limits = request.limits,
                  .deadline = request.deadline,
                  .shared_folder = request.shared_folder.empty() ? scratch : request.shared_folder},
                 scratch),
      shared_objects_(toolchain_.settings().shared_folder + "/hidden") {}

// No compiler may still write to the scratch folder when that is deleted.
SandboxedCompiler::~SandboxedCompiler() {
  for (Job* job : running_) job->child->Terminate();
}

absl::Status SandboxedCompiler::Prepare() {
  RETURN_IF_ERROR(CheckBuildDeadline(request_.deadline));
  // Without bubblewrap, only this mode keeps the sandbox's user away from the objects.
  if (mkdir(shared_objects_.c_str(), 0700) != 0 && errno != EEXIST)
    return FileError("make", shared_objects_, errno);
  return toolchain_.Prepare();
}

absl::Status SandboxedCompiler::Write(const std::string& path, std::string_view text) {
  return WriteSource(toolchain_, path, text);
}

void SandboxedCompiler::Share(const Unit& unit, SharedUnit shared) {
  shared_[unit] = std::move(shared);
}

const SharedUnit* SandboxedCompiler::SharedOf(const Unit& unit) const {
  if (const auto shared = shared_.find(unit); shared != shared_.end()) return &shared->second;
  const auto lab = labs_below_.find(TopFolderOf(unit[0]));
  const auto is_in_lab = [&](const std::string& source) {
    return TopFolderOf(source) == lab->first;
  };
  return lab != labs_below_.end() && std::ranges::all_of(unit, is_in_lab) ? &lab->second : nullptr;
}

SandboxedCompiler::Job& SandboxedCompiler::JobOf(const Unit& unit) {
  Job& job = jobs_[unit];
  if (!job.unit.empty()) return job;
  job.unit = unit;
  job.stem = absl::StrCat(jobs_.size() - 1);
  job.shared = SharedOf(unit);
  if (job.shared == nullptr) return job;
  const std::string inputs =
      Sha256Hex(labgob::Encode(job.shared->files) + absl::StrJoin(unit, "\n"));
  job.shared_file = absl::StrCat(shared_objects_, "/", inputs);
  if (!job.shared->is_reference && !request_.kept_folder.empty()) {
    static const std::string tools = absl::StrCat(Version(), CompilerVersion(), CompilerOptions());
    job.kept_file = absl::StrCat(request_.kept_folder, "/", Sha256Hex(tools + inputs));
  }
  return job;
}

absl::Status SandboxedCompiler::Announce(const std::vector<Unit>& units) {
  for (const Unit& unit : units) {
    // The plan asks for such a source only if a symbol is missing, so an early start might waste CPU time.
    const bool is_optional =
        request_.added.contains(unit[0]) || request_.untouched.contains(unit[0]);
    if (unit.size() > 1 || !is_optional) queued_.push_back(&JobOf(unit));
  }
  return absl::OkStatus();
}

absl::StatusOr<Compilation> SandboxedCompiler::Compile(const Unit& unit) {
  Job& job = JobOf(unit);
  if (job.is_charged) return job.result.run.compilation;
  const bool is_shared = !job.shared_file.empty();
  const bool is_reference = is_shared && job.shared->is_reference;
  // The budget is spent in the order of the plan's requests, not in the order in which the jobs end.
  if (!is_reference && IsOverBudget()) return Compilation{.failure = kOverBudget};
  if (on_compile_) on_compile_(unit);
  RETURN_IF_ERROR(Await(&job));
  if (is_shared && !is_reference && !job.result.run.compilation.ok()) {
    // It may need another file of the submission after all, which only the compiler's search path reveals.
    job.shared_file.clear();
    job.is_done = false;
    return Compile(unit);
  }
  job.is_charged = true;
  Charge(job.result.run);
  return job.result.run.compilation;
}

// Works on the other queued jobs meanwhile, also if another build is compiling this one.
absl::Status SandboxedCompiler::Await(Job* job) {
  absl::Status status;
  while (status.ok() && !job->is_done) {
    queued_.remove(job);
    queued_.push_front(job);
    status = StartJobs();
    if (status.ok() && !job->is_done) status = PollJobs();
  }
  return status;
}

absl::Status SandboxedCompiler::StartJobs() {
  for (Job* job : queued_) {
    if (job->is_done || job->child.has_value()) continue;
    const int slots = request_.jobs ? std::max(request_.jobs(), 1) : 1;
    if (std::ssize(running_) >= slots) break;
    RETURN_IF_ERROR(TryToStart(job));
    if (queued_.front()->is_done) break;  // the plan can go on
  }
  return absl::OkStatus();
}

absl::Status SandboxedCompiler::TryToStart(Job* job) {
  if (job->shared_file.empty()) return Fork(job);
  const absl::StatusOr<std::string> report = ReadTextFile(job->shared_file);
  if (report.ok()) return Finish(job, *report);
  if (!absl::IsNotFound(report.status())) return report.status();
  if (const auto kept = ReadKept(job->kept_file)) return Finish(job, *kept);
  return ClaimSharedFile(job->shared_file, [&] { return Fork(job); });
}

absl::Status SandboxedCompiler::Fork(Job* job) {
  ASSIGN_OR_RETURN(
      Child child, Child::Start([&] {
        CatchInterrupts();  // so that Terminate() also waits for the compiler's end
        return ReportToParent(job->shared_file.empty() ? CompileOwn(*job) : CompileShared(*job));
      }));
  job->child.emplace(std::move(child));
  running_.push_back(job);
  return absl::OkStatus();
}

// Waits a moment for the running jobs, and finishes at most one.
absl::Status SandboxedCompiler::PollJobs() {
  if (InterruptSignal() != 0) return absl::CancelledError("was interrupted");
  RETURN_IF_ERROR(CheckBuildDeadline(request_.deadline));
  if (running_.empty()) absl::SleepFor(kPollingRound);
  for (Job* job : running_) {
    const absl::Duration patience = kPollingRound / running_.size() + absl::Milliseconds(1);
    Child::Event event = Child::Event::kOutput;
    while (event == Child::Event::kOutput) event = job->child->Wait(patience, false, &job->report);
    if (event != Child::Event::kEnd) continue;
    const std::string end = job->child->Reap();
    job->child.reset();
    running_.remove(job);
    absl::Status status = Finish(job, std::exchange(job->report, ""));
    if (!status.ok() && !end.empty())
      return absl::InternalError("a process of the build " + end + ".");
    // After an error, the plan may never ask for the remaining units.
    if (!job->result.run.compilation.ok()) queued_.clear();
    return status;
  }
  return absl::OkStatus();
}

absl::Status SandboxedCompiler::Finish(Job* job, std::string_view report) {
  absl::StatusOr<CompiledUnit> result = labgob::Decode<CompiledUnit>(report);
  if (!result.ok())
    return absl::InternalError("cannot read the result of compiling " + job->unit[0] + ".");
  job->result = *std::move(result);
  job->is_done = true;
  return {static_cast<absl::StatusCode>(job->result.error_code), job->result.error};
}

absl::StatusOr<CompiledUnit> SandboxedCompiler::CompileOwn(const Job& job) const {
  ASSIGN_OR_RETURN(CompilerRun run, toolchain_.Compile(job.unit, request_.source_set, job.stem));
  return CompiledUnit{.run = std::move(run)};
}

// Only the unit's own files reach this compiler: no other file or search path of the submission, and not the job's stem.
absl::StatusOr<CompiledUnit> SandboxedCompiler::CompileShared(const Job& job) const {
  const std::string folder = absl::StrCat(scratch_, "/shared", job.stem);
  Toolchain clean(toolchain_.settings(), folder);
  RETURN_IF_ERROR(clean.Prepare());
  for (const auto& [path, text] : job.shared->files)
    RETURN_IF_ERROR(WriteSource(clean, path, text));
  SourceSet source_set;
  if (!job.shared->lab.empty()) source_set.folders = {job.shared->lab};
  ASSIGN_OR_RETURN(CompilerRun run, clean.Compile(job.unit, source_set, "0"));
  std::optional<std::string> object =
      ReadFileBelow(clean.objects(), "0.o", request_.limits.file_bytes);
  RETURN_IF_ERROR(RemoveFromBuild(folder));

  CompiledUnit result = {.run = std::move(run)};
  // A failure is not published, because one bad moment of the machine must not affect the whole class.
  if (!result.run.compilation.ok()) return result;
  if (!object.has_value()) return absl::InternalError("cannot read the compiler's output.");
  result.object = *std::move(object);
  const std::string report = labgob::Encode(result);
  RETURN_IF_ERROR(PublishSharedFile(job.shared_file, report));
  if (!job.kept_file.empty()) Keep(job.kept_file, report);
  return result;
}

// A compiler can copy every readable file. So the shared objects, which include the reference's, are among
// the submission's only while no compiler runs. A plan may compile again after a link.
absl::StatusOr<Compilation> SandboxedCompiler::Link(const std::vector<Unit>& units,
                                                    bool first_wins) {
  if (IsOverBudget()) return Compilation{.failure = kOverBudget};
  while (!running_.empty()) RETURN_IF_ERROR(PollJobs());
  std::vector<std::string> stems;
  std::vector<std::string> borrowed;
  for (const Unit& unit : units) {
    const Job& job = JobOf(unit);
    stems.push_back(job.stem);
    if (job.shared_file.empty()) continue;
    borrowed.push_back(job.stem + ".o");
    RETURN_IF_ERROR(WriteNewFile(toolchain_.objects(), borrowed.back(), job.result.object));
  }
  const absl::StatusOr<CompilerRun> run = toolchain_.Link(stems, first_wins, request_.library);
  absl::Status status = run.status();
  for (const std::string& name : borrowed)
    status.Update(RemoveFromBuild(toolchain_.objects() + "/" + name));
  if (!status.ok()) return status;
  Charge(*run);
  return run->compilation;
}

std::string SandboxedCompiler::Demangle(const std::string& symbol) const {
  return toolchain_.Demangle(symbol);
}

bool SandboxedCompiler::IsOverBudget() const {
  if (stopped_runs_ >= kRunsOfTheBudget) return true;
  const double budget = kRunsOfTheBudget * absl::ToDoubleSeconds(request_.limits.cpu);
  return budget > 0 && cpu_seconds_ > budget;
}

void SandboxedCompiler::Charge(const CompilerRun& run) {
  cpu_seconds_ += run.cpu_seconds;
  if (run.hit_limit) ++stopped_runs_;
}

}  // namespace grading
