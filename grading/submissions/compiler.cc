// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/compiler.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <system_error>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/submissions/machine_faults.h"
#include "runner/linking.h"
#include "runner/sdk.h"
#include "runner/system/files.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kSources[] = "/build/sources";  // in the sandbox
constexpr char kObjects[] = "/build/objects";
constexpr char kLibrary[] = "libserver.so";
constexpr int64_t kLargestListing = 16 << 20;
constexpr int kRunsOfTheBudget = 5;

// The staff's program has this file beside it, also when it is installed. Unit tests have not.
fs::path PrecompiledHeaders() {
  const fs::path built = RAFTLAB_PRECOMPILED;
  std::error_code ignored;
  const fs::path own = fs::read_symlink("/proc/self/exe", ignored).parent_path() / built.filename();
  return fs::exists(own, ignored) ? own : built;
}

}  // namespace

SandboxedCompiler::SandboxedCompiler(const Sandbox& sandbox, const SandboxLimits& limits,
                                     const Sdk& sdk, const std::string& scratch,
                                     std::string library)
    : sandbox_(sandbox),
      limits_(limits),
      sdk_(sdk),
      sources_(scratch + "/sources"),
      objects_(scratch + "/objects"),
      hidden_(scratch + "/hidden"),
      library_(std::move(library)) {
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

absl::Status SandboxedCompiler::Prepare() {
  const fs::path precompiled = absl::StrCat(sources_, "/", kPrecompiled, ".gch");
  std::error_code error;
  for (const fs::path& folder :
       {precompiled.parent_path(), fs::path(objects_), fs::path(hidden_)}) {
    fs::create_directories(folder, error);
    if (error) return absl::InternalError(absl::StrCat("cannot make ", folder.string(), "."));
  }
  fs::permissions(hidden_, fs::perms::owner_all, error);  // for a machine without a sandbox
  // The compiler reads the header's text instead if the flags differ or this file is missing.
  fs::copy_file(PrecompiledHeaders(), precompiled, error);
  if (error) fs::remove(precompiled, error);
  return GiveToSandbox(objects_);
}

absl::Status SandboxedCompiler::Write(const std::string& path, std::string_view text) {
  return WriteNewFile(sources_, path, text);
}

absl::Status SandboxedCompiler::Remove(const std::string& path) {
  std::error_code error;
  fs::remove(fs::path(sources_) / path, error);
  return error ? absl::InternalError(absl::StrCat("cannot remove ", path, ".")) : absl::OkStatus();
}

SandboxedCompiler::Key SandboxedCompiler::KeyOf(const Unit& unit, Assertions assertions) const {
  return {unit, hidden_units_.contains(unit) ? Assertions::kOn : assertions};
}

absl::StatusOr<Compilation> SandboxedCompiler::Compile(const Unit& unit, Assertions assertions) {
  const Key key = KeyOf(unit, assertions);
  if (done_.contains(key)) return done_[key];
  if (on_compile_) on_compile_(unit);
  const std::string stem = stems_[key] = absl::StrCat(done_.size());
  // The name of the lab decides where the compiler looks for headers first.
  const bool is_joined = unit.size() > 1;
  const std::string file =
      is_joined ? absl::StrCat(TopFolderOf(unit[0]), ".unit", stem, ".cc") : unit[0];
  absl::Status status = is_joined ? Write(file, TextOfUnit(unit)) : absl::OkStatus();
  if (!status.ok()) return status;
  absl::StatusOr<Compilation> result = CompileFile(file, assertions, stem);
  if (!result.ok()) return result;
  if (status = is_joined ? Remove(file) : absl::OkStatus(); !status.ok()) return status;
  return done_[key] = *std::move(result);
}

absl::StatusOr<Compilation> SandboxedCompiler::CompileFile(const std::string& file,
                                                           Assertions assertions,
                                                           const std::string& stem) {
  std::vector<std::string> arguments = absl::StrSplit(CompilerOptions(), ' ');
  std::ranges::copy(IncludeOptions(sdk_, file), std::back_inserter(arguments));
  if (assertions == Assertions::kOff) {
    std::ranges::copy(OptionsWithoutAsserts(), std::back_inserter(arguments));
  }
  arguments.insert(arguments.end(),
                   {"-DLAB_SOLUTION=1", "-fdiagnostics-color=never", "-MD",
                    absl::StrCat("-ffile-prefix-map=", sandbox_.PathOf(spec_, kSources), "="), "-c",
                    file, "-o", InObjects(stem + ".o")});
  absl::StatusOr<Compilation> result = Run(std::move(arguments));
  if (!result.ok() || !result->ok()) return result;
  absl::StatusOr<LimitedRun> listing = RunTool({"nm", "--format=posix", InObjects(stem + ".o")});
  if (!listing.ok()) return listing.status();
  if (!listing->ok() || listing->output_cut) result->failure = "wrote unreadable symbols";
  result->symbols = std::move(listing->output);
  result->read =
      ParseDependencies(ReadFileBelow(objects_, stem + ".d", kLargestListing).value_or(""));
  return result;
}

absl::Status SandboxedCompiler::HideObjects() {
  for (const auto& [key, compiled] : done_) {
    if (compiled.ok()) hidden_units_.insert(key.first);
    std::error_code ignored;  // a failed compilation may have left none
    fs::remove(absl::StrCat(objects_, "/", stems_[key], ".d"), ignored);
  }
  return MoveHiddenObjects(objects_, hidden_);
}

absl::Status SandboxedCompiler::MoveHiddenObjects(const std::string& from,
                                                  const std::string& to) const {
  for (const Unit& unit : hidden_units_) {
    const std::string name = stems_.at({unit, Assertions::kOn}) + ".o";
    std::error_code error;
    fs::rename(fs::path(from) / name, fs::path(to) / name, error);
    if (error) return absl::InternalError(absl::StrCat("cannot move the files of ", from, "."));
  }
  return absl::OkStatus();
}

// A plan may compile again after a link. The compiler must then see neither the reference's objects, nor a
// library that contains them.
absl::StatusOr<Compilation> SandboxedCompiler::Link(const std::vector<Unit>& units,
                                                    Assertions assertions, bool first_wins) {
  if (absl::Status status = MoveHiddenObjects(hidden_, objects_); !status.ok()) return status;
  absl::StatusOr<Compilation> result = LinkObjects(units, assertions, first_wins);
  std::error_code error;
  fs::remove(fs::path(objects_) / kLibrary, error);
  if (error) return absl::InternalError("cannot remove the linker's output.");
  if (absl::Status status = MoveHiddenObjects(objects_, hidden_); !status.ok()) return status;
  return result;
}

absl::StatusOr<Compilation> SandboxedCompiler::LinkObjects(const std::vector<Unit>& units,
                                                           Assertions assertions, bool first_wins) {
  std::vector<std::string> arguments = LinkerOptions();
  arguments.insert(arguments.end(),
                   {absl::StrCat("-Wl,-soname,", kLibrary), "-o", InObjects(kLibrary)});
  for (const Unit& unit : units) {
    arguments.push_back(InObjects(stems_.at(KeyOf(unit, assertions)) + ".o"));
  }
  if (first_wins) arguments.emplace_back("-Wl,-z,muldefs");
  absl::StatusOr<Compilation> result = Run(std::move(arguments));
  if (!result.ok() || !result->ok()) return result;
  absl::StatusOr<LimitedRun> listing = RunTool({"nm", "-D", "--format=posix", InObjects(kLibrary)});
  if (!listing.ok()) return listing.status();
  if (listing->ok() && !listing->output_cut) result->symbols = std::move(listing->output);
  const auto bytes = ReadFileBelow(objects_, kLibrary, limits_.file_bytes);
  if (!bytes.has_value()) return absl::InternalError("cannot read the linker's output.");
  const fs::path path = library_;
  std::error_code ignored;
  fs::remove(path, ignored);
  const absl::Status status = WriteNewFile(path.parent_path(), path.filename(), *bytes);
  if (!status.ok()) return status;
  return result;
}

std::string SandboxedCompiler::Demangle(const std::string& symbol) const {
  constexpr size_t kLongestSymbol = 1000;
  const std::string part = symbol.substr(0, kLongestSymbol);
  const absl::StatusOr<LimitedRun> run = RunTool({"c++filt", "--", part});
  if (!run.ok() || !run->ok()) return part;
  return run->output.substr(0, std::min(run->output.find('\n'), kLongestSymbol));
}

absl::StatusOr<Compilation> SandboxedCompiler::Run(std::vector<std::string> arguments) {
  const int64_t budget = kRunsOfTheBudget * absl::ToInt64Seconds(limits_.cpu);
  if ((budget > 0 && cpu_seconds_ > static_cast<double>(budget)) ||
      stopped_runs_ >= kRunsOfTheBudget) {
    return Compilation{.failure = "did not start, because the other files took too long"};
  }
  arguments.insert(arguments.begin(), CompilerPath());
  auto run = RunLimited(sandbox_.Command(spec_, limits_, arguments), limits_);
  // A disk may have been full for a moment.
  if (run.ok() && !run->ok() && run->limit.empty() && BlamesTheMachine(run->output)) {
    if (absl::Status room = CheckRoom(objects_, limits_.file_bytes); !room.ok()) return room;
    run = RunLimited(sandbox_.Command(spec_, limits_, arguments), limits_);
  }
  if (!run.ok()) return run.status();
  cpu_seconds_ += run->cpu_seconds;
  Compilation result = {.output = run->output, .output_cut = run->output_cut};
  if (run->ok()) return result;
  stopped_runs_ += !run->limit.empty();
  // A broken machine or sandbox must not cost the student points.
  if (absl::Status room = CheckRoom(objects_); !room.ok()) return room;
  if (run->limit.empty() && absl::StrContains(run->output, "fatal error: Killed signal")) {
    return absl::UnavailableError(
        "the system has killed the compiler, perhaps for lack of memory.");
  }
  const absl::StatusOr<LimitedRun> check = RunTool({"true"});
  if (!check.ok()) return check.status();
  if (!check->ok()) {
    return absl::InternalError(
        absl::StrCat("the compiler's sandbox ", check->Why(), ", saying: ", check->output));
  }
  result.failure = Why(*run);
  return result;
}

absl::StatusOr<LimitedRun> SandboxedCompiler::RunTool(
    const std::vector<std::string>& command) const {
  SandboxLimits limits = limits_;
  limits.output_bytes = kLargestListing;
  return RunLimited(sandbox_.Command(spec_, limits, command), limits);
}

// The exit code of the compiler's driver hides why its child died, but its output tells it.
std::string SandboxedCompiler::Why(const LimitedRun& run) const {
  if (!run.limit.empty()) return run.limit;
  for (const char* words : {"out of memory", "virtual memory exhausted", "memory exhausted",
                            "Cannot allocate memory", "std::bad_alloc"}) {
    if (limits_.memory_bytes == 0 || !absl::StrContains(run.output, words)) continue;
    return absl::StrCat("needed more than ", limits_.memory_bytes >> 20, " MiB of memory");
  }
  if (absl::StrContains(run.output, "CPU time limit exceeded")) {
    return absl::StrCat("used up its ", absl::ToInt64Seconds(limits_.cpu), " s of CPU time");
  }
  if (absl::StrContains(run.output, "File size limit exceeded")) {
    return absl::StrCat("wrote a file of more than ", limits_.file_bytes >> 20, " MiB");
  }
  return run.end;
}

std::string SandboxedCompiler::InObjects(const std::string& name) const {
  return absl::StrCat(sandbox_.PathOf(spec_, kObjects), "/", name);
}

}  // namespace grading
