// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/compile/toolchain.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <system_error>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "grading/submissions/compile/machine_faults.h"
#include "grading/submissions/compile/shared_files.h"
#include "runner/solution/diagnostics.h"
#include "runner/solution/linking.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kSources[] = "/build/sources";  // in the sandbox
constexpr char kObjects[] = "/build/objects";
constexpr char kBoundHeader[] = "/build/precompiled.h.gch";
constexpr char kLibrary[] = "libserver.so";
constexpr int64_t kLargestListing = 16 << 20;

// The staff's program has this file beside it, also when it is installed. Unit tests have not.
fs::path PrecompiledHeaders() {
  const fs::path built = RAFTLAB_PRECOMPILED;
  std::error_code ignored;
  const fs::path own = fs::read_symlink("/proc/self/exe", ignored).parent_path() / built.filename();
  return fs::weakly_canonical(fs::exists(own, ignored) ? own : built, ignored);
}

// The exit code of the compiler's driver hides why its child died, but its output tells it.
std::string WhyCompilerFailed(const LimitedRun& run, const SandboxLimits& limits) {
  if (!run.limit.empty()) return run.limit;
  if (limits.memory_bytes != 0 && ReportsTrouble(run.output, {MachineTrouble::kMemory})) {
    return absl::StrCat("needed more than ", limits.memory_bytes >> 20, " MiB of memory");
  }
  if (absl::StrContains(run.output, "CPU time limit exceeded")) {
    return absl::StrCat("used up its ", absl::ToInt64Seconds(limits.cpu), " s of CPU time");
  }
  if (absl::StrContains(run.output, "File size limit exceeded")) {
    return absl::StrCat("wrote a file of more than ", limits.file_bytes >> 20, " MiB");
  }
  return run.end;
}

}  // namespace

Toolchain::Toolchain(Settings settings, const std::string& folder)
    : settings_(std::move(settings)), sources_(folder + "/sources"), objects_(folder + "/objects") {
  // Without a user namespace, the kernel would count the processes of all other jobs against this limit.
  if (settings_.sandbox.kind() == Sandbox::Kind::kNone) settings_.limits.processes = 0;
  spec_.read_only = {{.host = sources_, .inside = kSources}};
  spec_.writable = {{.host = objects_, .inside = kObjects}};
  spec_.working_folder = kSources;
  spec_.environment = {{"LC_ALL", "C"}, {"TMPDIR", "/tmp"}, {"CCACHE_DISABLE", "1"}};
  // The compiler may be outside of /usr.
  const fs::path prefix = fs::path(CompilerPath()).parent_path().parent_path();
  if (!absl::StartsWith(prefix.string() + "/", "/usr/")) {
    spec_.read_only.push_back({.host = prefix, .inside = prefix});
  }
}

absl::Status Toolchain::Prepare() {
  const fs::path link = absl::StrCat(sources_, "/", kPrecompiled, ".gch");
  std::error_code error;
  const fs::path sources = sources_;
  for (const fs::path& folder :
       {sources.parent_path(), sources, link.parent_path(), fs::path(objects_)}) {
    // The umask must not lock the sandbox's user out. The scratch folder exists, and stays private.
    if (fs::create_directory(folder, error)) fs::permissions(folder, fs::perms(0755), error);
    if (error) return absl::InternalError(absl::StrCat("cannot make ", folder.string(), "."));
  }
  // The original may be closed to the sandbox's user, as it is at Gradescope. All builds then use one copy.
  if (const fs::path original = PrecompiledHeaders(); !BindPrecompiled(original)) {
    const std::string copy = settings_.shared_folder + "/precompiled.h.gch";
    if (CopyOnce(original, copy).ok()) BindPrecompiled(copy);
  }
  // The compiler reads the header's text instead if the flags differ or this link leads nowhere.
  fs::create_symlink(settings_.sandbox.PathOf(spec_, kBoundHeader), link, error);
  return GiveToSandbox(objects_);
}

// Returns false, and binds nothing, if the sandbox's user cannot read the file.
bool Toolchain::BindPrecompiled(const std::string& file) {
  spec_.read_only.push_back({.host = file, .inside = kBoundHeader});
  const auto trial = RunTool({"test", "-r", settings_.sandbox.PathOf(spec_, kBoundHeader)});
  if (trial.ok() && trial->ok()) return true;
  spec_.read_only.pop_back();
  return false;
}

absl::StatusOr<CompilerRun> Toolchain::Compile(const Unit& unit, const SourceSet& source_set,
                                               const std::string& stem) const {
  std::string file = unit[0];
  if (unit.size() > 1) {
    // The name of the lab decides where the compiler looks for headers first.
    file = absl::StrCat(TopFolderOf(file), ".unit", stem, ".cc");
    RETURN_IF_ERROR(WriteNewFile(sources_, file, TextOfUnit(unit)));
  }
  std::vector<std::string> arguments = absl::StrSplit(CompilerOptions(), ' ');
  std::ranges::copy(IncludeOptions(source_set, file), std::back_inserter(arguments));
  arguments.insert(
      arguments.end(),
      {"-DLAB_SOLUTION=1", "-fdiagnostics-color=never", "-MD",
       absl::StrCat("-ffile-prefix-map=", settings_.sandbox.PathOf(spec_, kSources), "="), "-c",
       file, "-o", InObjects(stem + ".o")});
  absl::StatusOr<CompilerRun> result = RunCompiler(std::move(arguments));
  if (!result.ok() || !result->compilation.ok()) return result;
  ASSIGN_OR_RETURN(LimitedRun listing, RunTool({"nm", "--format=posix", InObjects(stem + ".o")}));
  if (!listing.ok() || listing.output_cut) result->compilation.failure = "wrote unreadable symbols";
  result->compilation.symbols = std::move(listing.output);
  result->compilation.read =
      ParseDependencies(ReadFileBelow(objects_, stem + ".d", kLargestListing).value_or(""));
  return result;
}

absl::StatusOr<CompilerRun> Toolchain::Link(const std::vector<std::string>& stems, bool first_wins,
                                            const std::string& library) const {
  std::vector<std::string> arguments = LinkerOptions();
  arguments.insert(arguments.end(),
                   {absl::StrCat("-Wl,-soname,", kLibrary), "-o", InObjects(kLibrary)});
  for (const std::string& stem : stems) arguments.push_back(InObjects(stem + ".o"));
  if (first_wins) arguments.emplace_back("-Wl,-z,muldefs");
  absl::StatusOr<CompilerRun> result = RunCompiler(std::move(arguments));
  if (result.ok() && result->compilation.ok()) {
    RETURN_IF_ERROR(ExportLibrary(library, &result->compilation));
  }
  std::error_code error;
  fs::remove(fs::path(objects_) / kLibrary, error);
  if (error) return absl::InternalError("cannot remove the linker's output.");
  return result;
}

absl::Status Toolchain::ExportLibrary(const std::string& library, Compilation* linked) const {
  ASSIGN_OR_RETURN(LimitedRun listing,
                   RunTool({"nm", "-D", "--format=posix", InObjects(kLibrary)}));
  if (listing.ok() && !listing.output_cut) linked->symbols = std::move(listing.output);
  const auto bytes = ReadFileBelow(objects_, kLibrary, settings_.limits.file_bytes);
  if (!bytes.has_value()) return absl::InternalError("cannot read the linker's output.");
  const fs::path path = library;
  std::error_code ignored;
  fs::remove(path, ignored);
  return WriteNewFile(path.parent_path(), path.filename(), *bytes);
}

std::string Toolchain::Demangle(const std::string& symbol) const {
  constexpr size_t kLongestSymbol = 1000;
  const std::string part = symbol.substr(0, kLongestSymbol);
  const absl::StatusOr<LimitedRun> run = RunTool({"c++filt", "--", part});
  if (!run.ok() || !run->ok()) return part;
  return run->output.substr(0, std::min(run->output.find('\n'), kLongestSymbol));
}

absl::StatusOr<CompilerRun> Toolchain::RunCompiler(std::vector<std::string> arguments) const {
  const SandboxLimits& limits = settings_.limits;
  arguments.insert(arguments.begin(), CompilerPath());
  auto run = Run(arguments, limits);
  // A disk may have been full for a moment.
  if (run.ok() && !run->ok() && run->limit.empty() && BlamesTheMachine(run->output)) {
    RETURN_IF_ERROR(CheckRoom(objects_, limits.file_bytes));
    run = Run(arguments, limits);
  }
  if (!run.ok()) return run.status();
  CompilerRun result = {.compilation = {.output = run->output, .output_cut = run->output_cut},
                        .cpu_seconds = run->cpu_seconds,
                        .hit_limit = !run->limit.empty()};
  if (run->ok()) return result;
  // A broken machine or sandbox must not cost the student points.
  RETURN_IF_ERROR(CheckRoom(objects_));
  if (run->limit.empty() && DriverReportsKill(run->output)) {
    return absl::UnavailableError(
        "the system has killed the compiler, perhaps for lack of memory.");
  }
  ASSIGN_OR_RETURN(const LimitedRun check, RunTool({"true"}));
  if (!check.ok()) {
    return absl::InternalError(
        absl::StrCat("the compiler's sandbox ", check.Why(), ", saying: ", check.output));
  }
  result.compilation.failure = WhyCompilerFailed(*run, limits);
  return result;
}

absl::StatusOr<LimitedRun> Toolchain::RunTool(const std::vector<std::string>& program) const {
  SandboxLimits limits = settings_.limits;
  limits.output_bytes = kLargestListing;
  return Run(program, limits);
}

absl::StatusOr<LimitedRun> Toolchain::Run(const std::vector<std::string>& program,
                                          const SandboxLimits& limits) const {
  std::vector<std::string> command = settings_.sandbox.Command(spec_, limits, program);
  if (settings_.deadline != absl::InfiniteFuture()) {
    // timeout(1) kills its child, and RunLimited() kills the rest. The time is rounded up, as 0 means no limit.
    const int64_t seconds =
        std::max<int64_t>(absl::ToInt64Seconds(settings_.deadline - absl::Now()), 0) + 1;
    command.insert(command.begin(),
                   {"timeout", "--foreground", "--signal=KILL", absl::StrCat(seconds)});
  }
  ASSIGN_OR_RETURN(LimitedRun run, RunLimited(command, limits));
  RETURN_IF_ERROR(CheckBuildDeadline(settings_.deadline));
  return run;
}

std::string Toolchain::InObjects(const std::string& name) const {
  return absl::StrCat(settings_.sandbox.PathOf(spec_, kObjects), "/", name);
}

absl::Status CheckBuildDeadline(absl::Time deadline) {
  if (absl::Now() < deadline) return absl::OkStatus();
  return absl::DeadlineExceededError("the time ran out during the build.");
}

}  // namespace grading
