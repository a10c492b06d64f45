// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/student_build.h"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <system_error>
#include <unistd.h>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "grading/submissions/suspicious.h"
#include "runner/system/files.h"
#include "runner/system/process.h"
#include "runner/system/run_limited.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kSources[] = "/build/sources";  // in the sandbox
constexpr char kObjects[] = "/build/objects";
constexpr char kLibrary[] = "libserver.so";
constexpr int64_t kLargestSource = 16 << 20;

class Builder {
 public:
  Builder(const StudentBuildRequest& request, const Sandbox& sandbox, const ScratchFolder& scratch)
      : request_(request),
        sandbox_(sandbox),
        sources_(scratch.path() + "/sources"),
        objects_(scratch.path() + "/objects"),
        unseen_(scratch.path() + "/unseen") {
    std::copy_if(request.taken.begin(), request.taken.end(), std::back_inserter(taken_),
                 [&](const std::string& path) { return IsStudents(request.sdk, path); });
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

  // Copies the given files, and then the student's files over them.
  absl::Status LayOut() {
    for (const std::string& folder : {sources_, objects_, unseen_}) {
      std::error_code error;
      fs::create_directory(folder, error);
      if (error) return absl::InternalError(absl::StrCat("cannot make ", folder, "."));
    }
    if (absl::Status status = GiveToSandbox(objects_); !status.ok()) return status;
    for (const std::string& path : GivenHeaders(request_.sdk, request_.tree)) {
      if (absl::Status status = CopyFrom(request_.tree, path); !status.ok()) return status;
    }
    for (const std::string& path : request_.sdk.files) {
      if (absl::Status status = CopyGiven(path, /*solved=*/true); !status.ok()) return status;
    }
    for (const std::string& path : taken_) {
      if (absl::Status status = CopyFrom(request_.files, path); !status.ok()) return status;
    }
    for (const std::string& path : request_.sdk.replaceable) {
      if (Took(path)) continue;
      if (absl::Status status = CopyGiven(path, /*solved=*/false); !status.ok()) return status;
    }
    // The compiler reads the header's text instead if the flags differ or this file is missing.
    std::error_code ignored;
    fs::copy_file(RAFTLAB_PRECOMPILED, absl::StrCat(sources_, "/", kPrecompiled, ".gch"), ignored);
    return absl::OkStatus();
  }

  absl::Status Build() {
    std::vector<std::string> link = {"-shared",
                                     "-fno-use-linker-plugin",
                                     "-Wl,-z,noexecstack",
                                     absl::StrCat("-Wl,--version-script=", kExports),
                                     absl::StrCat("-Wl,-soname,", kLibrary),
                                     "-o",
                                     Object(kLibrary)};
    for (const std::string& source : request_.sdk.unseen) {
      if (absl::Status status = CompileUnseen(source); !status.ok()) return status;
      link.push_back(ObjectOf(source));
    }
    if (absl::Status status = MoveFiles(objects_, unseen_); !status.ok()) return status;
    std::vector<std::string> sources;
    std::copy_if(taken_.begin(), taken_.end(), std::back_inserter(sources), IsSource);
    sources.insert(sources.end(), request_.sdk.sources.begin(), request_.sdk.sources.end());
    for (const std::string& source : sources) {
      const absl::StatusOr<bool> ok = Compile(source);
      if (!ok.ok() || !*ok) return ok.status();
      if (Took(source)) {
        if (absl::Status status = ScanObject(source, ObjectOf(source)); !status.ok()) return status;
      }
      link.push_back(ObjectOf(source));
    }
    if (absl::Status status = AddStandIns(&link); !status.ok()) return status;
    if (absl::Status status = MoveFiles(unseen_, objects_); !status.ok()) return status;
    const absl::StatusOr<bool> linked = Run("the shared object", link);
    if (!linked.ok() || !*linked) return linked.status();
    return Deliver();
  }

  void ScanSources() {
    for (const std::string& path : taken_) {
      const auto text = ReadFileBelow(request_.files, path, kLargestSource);
      if (text.has_value()) Add(ScanSource(path, *text));
    }
  }

  StudentBuild TakeResult() { return std::move(result_); }

 private:
  bool Took(const std::string& path) const {
    return std::find(taken_.begin(), taken_.end(), path) != taken_.end();
  }
  std::string Object(const std::string& name) const {
    return absl::StrCat(sandbox_.PathOf(spec_, kObjects), "/", name);
  }
  std::string ObjectOf(const std::string& source) const {
    return Object(absl::StrReplaceAll(source, {{"/", "_"}}) + ".o");
  }
  void Add(const std::vector<Finding>& findings) {
    result_.findings.insert(result_.findings.end(), findings.begin(), findings.end());
  }

  static absl::Status CannotRead(const std::string& root, const std::string& path) {
    return absl::InternalError(absl::StrCat("cannot read ", root, "/", path, "."));
  }
  absl::Status CopyFrom(const std::string& root, const std::string& path) {
    const auto text = ReadFileBelow(root, path, kLargestSource);
    if (!text.has_value()) return CannotRead(root, path);
    return WriteNewFile(sources_, path, *text);
  }

  // Copies a given file. If it has a solution and a skeleton, only one of them is copied:
  // the assembler can read every file that the compiler can read.
  absl::Status CopyGiven(const std::string& path, bool solved) {
    const auto text = ReadFileBelow(request_.tree, path, kLargestSource);
    if (!text.has_value()) return CannotRead(request_.tree, path);
    if (absl::Status status = WriteNewFile(sources_, path, *text); !status.ok()) return status;
    if (!absl::StrContains(*text, "LAB_SOLUTION")) return absl::OkStatus();
    const std::string copy = absl::StrCat(sources_, "/", path);
    const auto code = RunInForeground(
        {"unifdef", "-B", absl::StrCat("-DLAB_SOLUTION=", solved ? 1 : 0), "-o", copy, copy});
    if (!code.ok()) return code.status();
    if (*code <= 1) return absl::OkStatus();
    return absl::InternalError(
        absl::StrCat("unifdef could not cut the solution out of ", path, " (exit code ", *code,
                     "); `sudo apt-get install unifdef` brings it if it is missing."));
  }

  static absl::Status MoveFiles(const std::string& from, const std::string& to) {
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(from, error)) {
      fs::rename(entry.path(), fs::path(to) / entry.path().filename(), error);
      if (error) break;
    }
    if (!error) return absl::OkStatus();
    return absl::InternalError(absl::StrCat("cannot move the files of ", from, "."));
  }

  absl::StatusOr<bool> Compile(const std::string& source) {
    std::vector<std::string> arguments = absl::StrSplit(CompilerOptions(), ' ');
    arguments.insert(
        arguments.end(),
        {"-DLAB_SOLUTION=1", "-fdiagnostics-color=never", "-I.", "-include", kPrecompiled,
         absl::StrCat("-ffile-prefix-map=", sandbox_.PathOf(spec_, kSources), "="), "-c", source,
         "-o", ObjectOf(source)});
    return Run(source, arguments);
  }

  // Does one of the student's files or of the given sources include the header?
  bool IsIncluded(const std::string& header) const {
    const auto includes = [&](const std::string& path) {
      return absl::StrContains(ReadFileBelow(sources_, path, kLargestSource).value_or(""), header);
    };
    return std::ranges::any_of(taken_, includes) ||
           std::ranges::any_of(request_.sdk.sources, includes);
  }

  // Adds the skeleton of each missing source that other files may call. The student's own design
  // may not fit it. Then it stays out, and the student's definitions come first.
  absl::Status AddStandIns(std::vector<std::string>* link) {
    for (const std::string& source : request_.sdk.replaceable) {
      if (!IsSource(source) || Took(source)) continue;
      if (!IsIncluded(fs::path(source).replace_extension(".h"))) continue;
      const StudentBuild before = result_;
      const absl::StatusOr<bool> ok = Compile(source);
      if (!ok.ok()) return ok.status();
      result_ = before;
      if (*ok) link->insert(link->end(), {ObjectOf(source), "-Wl,-z,muldefs"});
    }
    return absl::OkStatus();
  }

  // Removes the source afterwards, because compiler errors in a report may quote a readable file.
  absl::Status CompileUnseen(const std::string& source) {
    const absl::StatusOr<bool> ok = Compile(source);
    if (!ok.ok()) return ok.status();
    if (!*ok) {
      return absl::InternalError(
          absl::StrCat(source, " of this tree does not compile: ", result_.outcome.output));
    }
    std::error_code error;
    fs::remove(fs::path(sources_) / source, error);
    if (error) return absl::InternalError(absl::StrCat("cannot remove ", source, "."));
    return absl::OkStatus();
  }

  // Runs the compiler once. Returns false if the student's code made it fail.
  absl::StatusOr<bool> Run(const std::string& what, const std::vector<std::string>& arguments) {
    std::vector<std::string> command = {CompilerPath()};
    command.insert(command.end(), arguments.begin(), arguments.end());
    const auto run = RunLimited(sandbox_.Command(spec_, request_.limits, command), request_.limits);
    if (!run.ok()) return run.status();
    BuildOutcome& outcome = result_.outcome;
    outcome.cpu_seconds += run->cpu_seconds;
    const size_t room = static_cast<size_t>(request_.limits.output_bytes);
    const bool cut = run->output_cut || outcome.output.size() + run->output.size() > room;
    outcome.output.append(run->output, 0, room - std::min(room, outcome.output.size()));
    if (cut) absl::StrAppend(&outcome.output, "\n(The rest was cut.)\n");
    if (run->ok()) return true;
    if (absl::Status status = CheckSandbox(); !status.ok()) return status;
    const std::string why = Why(*run);
    absl::StrAppend(&outcome.output, "The compiler of ", what, " ", why, ".\n");
    Add({{.severity = Finding::Severity::kError,
          .kind = "build",
          .text = absl::StrCat("It does not build: the compiler of ", what, " ", why, ".")}});
    return false;
  }

  // The exit code of the compiler's driver hides why its child died, but its output tells it.
  std::string Why(const LimitedRun& run) const {
    if (!run.limit.empty()) return run.limit;
    for (const char* words : {"out of memory", "virtual memory exhausted", "memory exhausted",
                              "Cannot allocate memory", "std::bad_alloc"}) {
      if (request_.limits.memory_bytes == 0 || !absl::StrContains(run.output, words)) continue;
      return absl::StrCat("needed more than ", request_.limits.memory_bytes >> 20,
                          " MiB of memory");
    }
    if (absl::StrContains(run.output, "CPU time limit exceeded")) {
      return absl::StrCat("used up its ", absl::ToInt64Seconds(request_.limits.cpu),
                          " s of CPU time");
    }
    if (absl::StrContains(run.output, "File size limit exceeded")) {
      return absl::StrCat("wrote a file of more than ", request_.limits.file_bytes >> 20, " MiB");
    }
    return run.end;
  }

  // A broken sandbox must not cost the student points.
  absl::Status CheckSandbox() const {
    const auto run =
        RunLimited(sandbox_.Command(spec_, request_.limits, {"true"}), request_.limits);
    if (!run.ok()) return run.status();
    if (run->ok()) return absl::OkStatus();
    return absl::InternalError(
        absl::StrCat("the compiler's sandbox ", run->Why(), ", saying: ", run->output));
  }

  absl::Status ScanObject(const std::string& source, const std::string& object) {
    const auto run =
        RunLimited(sandbox_.Command(spec_, request_.limits, {"nm", "--format=posix", object}),
                   request_.limits, Streams::kOutput);
    if (!run.ok()) return run.status();
    if (run->ok()) Add(ScanSymbols(source, run->output));
    return absl::OkStatus();
  }

  absl::Status Deliver() {
    const auto bytes = ReadFileBelow(objects_, kLibrary, request_.limits.file_bytes);
    if (!bytes.has_value()) return CannotRead(objects_, kLibrary);
    const fs::path library = request_.library;
    std::error_code ignored;
    fs::remove(library, ignored);
    result_.outcome.ok = true;
    return WriteNewFile(library.parent_path(), library.filename(), *bytes);
  }

  const StudentBuildRequest& request_;
  const Sandbox& sandbox_;
  const std::string sources_;  // on the host
  const std::string objects_;
  const std::string unseen_;  // objects that student code must not read
  std::vector<std::string> taken_;
  SandboxSpec spec_;
  StudentBuild result_;
};

}  // namespace

absl::StatusOr<StudentBuild> BuildStudent(const StudentBuildRequest& request,
                                          const Sandbox& sandbox) {
  const absl::StatusOr<ScratchFolder> scratch = ScratchFolder::Make();
  if (!scratch.ok()) return scratch.status();
  Builder builder(request, sandbox, *scratch);
  absl::Status status = builder.LayOut();
  builder.ScanSources();
  if (status.ok()) status = builder.Build();
  if (!status.ok()) return status;
  return builder.TakeResult();
}

std::string CompilerVersion() {
  const auto output = OutputOf({CompilerPath(), "--version"}, absl::Seconds(20));
  if (!output.ok()) return "unknown";
  const std::vector<std::string> lines = absl::StrSplit(*output, '\n');
  return lines[0];
}

}  // namespace grading
