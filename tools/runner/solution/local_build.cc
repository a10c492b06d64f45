// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/local_build.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <iterator>
#include <memory>
#include <sys/file.h>
#include <unistd.h>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/solution/diagnostics.h"
#include "runner/solution/local_compiler.h"
#include "runner/solution/local_outputs.h"
#include "runner/solution/records.h"
#include "runner/solution/remarks.h"
#include "runner/system/files.h"
#include "runner/system/launcher.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

constexpr char kRequest[] = "request.json";
constexpr char kLastPlan[] = "plan.json";

// The result of the last build.
struct PlanRecord {
  std::string version;  // of the texts and the objects
  std::vector<std::string> remarks, ties, warnings, files;
};
BOOST_DESCRIBE_STRUCT(PlanRecord, (), (version, remarks, ties, warnings, files))

PlanRecord LastPlanOf(const LocalLab& local) {
  return ReadRecord<PlanRecord>(local.PathOf(kLastPlan));
}

BuildRequest RequestOf(const LocalLab& local) {
  return ReadRecord<BuildRequest>(local.PathOf(kRequest));
}

// Splits entries such as "raft /path/of/raft".
std::map<std::string, std::string> PathsByName(const std::vector<std::string>& entries) {
  std::map<std::string, std::string> paths;
  for (const std::string& entry : entries)
    paths.emplace(entry.substr(0, entry.find(' ')), entry.substr(entry.find(' ') + 1));
  return paths;
}

// The labs of one build folder share their objects, so only one of them builds at a time.
class BuildLock {
 public:
  explicit BuildLock(const std::string& build)
      : file_(open((build + "/solution.lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666)) {
    flock(file_, LOCK_EX);  // on a disk without locks, ninja still keeps its own commands apart
  }
  BuildLock(const BuildLock&) = delete;
  BuildLock& operator=(const BuildLock&) = delete;
  ~BuildLock() { close(file_); }

 private:
  const int file_;
};

void PrintNow(const std::string& text) {
  std::fputs(text.c_str(), stdout);
  std::fflush(stdout);
}

// The launcher takes such a line for a step of ninja.
void PrintStep(int done, int all, const std::string& sources) {
  PrintNow(absl::StrCat("[", done + 1, "/", all, "] Compiling ", sources, "\n"));
}

class LocalLabBuild {
 public:
  explicit LocalLabBuild(LocalLab local)
      : local_(std::move(local)),
        lock_(local_.build),
        request_(RequestOf(local_)),
        tree_(request_.work, PathsByName(request_.moved)) {}

  absl::StatusOr<bool> BuildServers() {
    ASSIGN_OR_RETURN(LocalSettings settings, Begin());
    settings.library = local_.PathOf(absl::StrCat("lib", local_.lab, "_server.so"));
    absl::StatusOr<bool> is_built = BuildWithProgress(std::move(settings));
    if (!is_built.ok() || !*is_built) return is_built;
    return Publish();
  }

  absl::StatusOr<bool> BuildCovered() {
    ASSIGN_OR_RETURN(LocalSettings settings, Begin());
    settings.labs[local_.lab] = CompilationOf(local_, "covered");
    for (const auto& [path, text] : input_.texts) settings.alone.insert(path);
    absl::StatusOr<bool> is_built = BuildWithProgress(std::move(settings));
    if (!is_built.ok() || !*is_built) return is_built;
    RETURN_IF_ERROR(WriteCoveredObject(local_, request_, Built()));
    return true;
  }

 private:
  LocalBuild Built() const { return {input_, plan_, compiler_.get()}; }

  // `kind` is "objects" or "covered". Each has its own options and its own folder.
  static LabCompilation CompilationOf(const LocalLab& lab, const std::string& kind) {
    const BuildRequest request = RequestOf(lab);
    LabCompilation compilation = {
        .folder = lab.PathOf(kind),
        .depends = kind == "covered" ? request.covered_depends : request.objects_depends};
    compilation.depends.push_back(request.compiler);
    const std::string lines = ReadTextFile(lab.PathOf(kind + ".command")).value_or("");
    for (const std::string& option : ToolCommand(absl::StrSplit(lines, '\n', absl::SkipEmpty()))) {
      ToolCommand words = {option};
      // CMake's notation for an option of several words
      if (option.starts_with("SHELL:"))
        words = absl::StrSplit(option.substr(option.find(':') + 1), ' ', absl::SkipEmpty());
      std::ranges::move(words, std::back_inserter(compilation.command));
    }
    return compilation;
  }

  absl::Status ReadInput() {
    const std::string& framework = request_.framework;
    if (framework.empty())
      return absl::NotFoundError("cannot read " + local_.PathOf(kRequest) + ".");
    ASSIGN_OR_RETURN(const std::vector<Lab> labs, LoadLabs(framework));
    Lab lab = LabOf(labs, local_.lab + "_tests");
    if (request_.on_paxos) lab.manifest.builds_on.emplace_back("paxos");
    const SourceSet source_set = SourceSetOf(labs, lab, /*reference_below=*/false, framework);
    input_ = ReadPlanInput(&tree_, source_set, framework);
    input_.node_host = request_.node_host;
    return absl::OkStatus();
  }

  // A student edits the same few sources again and again. With an object of its own, such a source is all that
  // the next edit compiles. This changes only the cost of a build (units.h).
  std::set<std::string> LikelyEdits(const std::string& lab) const {
    constexpr size_t kMostRecent = 2;
    std::error_code ignored;  // a missing file has the earliest time
    std::multimap<std::filesystem::file_time_type, std::string, std::greater<>> sources;
    for (const auto& [path, text] : input_.texts) {
      if (TopFolderOf(path) != lab || !IsSource(path)) continue;
      sources.emplace(std::filesystem::last_write_time(tree_.PlaceOf(path), ignored), path);
    }
    const auto built = std::filesystem::last_write_time(local_.PathOf(kLastPlan), ignored);
    std::set<std::string> likely;
    for (const auto& [saved, path] : sources) {
      if (likely.size() < kMostRecent || saved > built) likely.insert(path);
    }
    return likely;
  }

  absl::StatusOr<LocalSettings> Begin() {
    RETURN_IF_ERROR(ReadInput());
    LocalSettings settings = {.framework = request_.framework,
                              .folder = local_.build,
                              .nm = request_.nm,
                              .nm_options = request_.nm_options,
                              .stamp = &tree_};
    settings.link = {request_.compiler};
    std::ranges::copy(LinkerOptions(settings.framework), std::back_inserter(settings.link));
    std::ranges::copy(request_.link_options, std::back_inserter(settings.link));
    const bool is_first_build = !std::filesystem::exists(local_.PathOf(kLastPlan));
    for (const std::string& folder : input_.source_set.folders) {
      const LocalLab lab = {local_.build, folder};
      settings.labs[folder] = CompilationOf(lab, "objects");
      settings.ready.merge(ReadySources(lab));
      const bool is_rarely_edited = request_.rarely_edited || folder != local_.lab;
      if (!is_first_build || !is_rarely_edited) settings.alone.merge(LikelyEdits(folder));
    }
    return settings;
  }

  absl::Status MakePlan() {
    ASSIGN_OR_RETURN(Plan plan, BuildSolution(input_, compiler_.get()));
    if (!tree_.IsIntact({})) return FilesChanged();
    plan_ = std::move(plan);
    return plan_.ok() ? compiler_->Accept() : absl::OkStatus();
  }

  absl::StatusOr<bool> BuildWithProgress(LocalSettings settings) {
    settings.on_step = PrintStep;
    settings.on_output = PrintNow;
    // The launcher sets this for a test in a terminal, whose last screen mentions the warnings.
    settings.shows_warnings = !RequestOfLauncher().shows_warnings_later;
    compiler_ = std::make_unique<LocalCompiler>(std::move(settings), input_.texts, tree_);
    RETURN_IF_ERROR(MakePlan());
    if (!plan_.ok()) PrintProblem();
    return plan_.ok();
  }

  void PrintProblem() {
    compiler_->Show(plan_.failed.output);
    if (plan_.has_only_compiler_error()) return;  // the compiler has said all
    PrintNow(absl::StrCat("error: ", WhyNotBuilt(Built()), "\n"));
    for (const std::string& remark : UncompiledSources(&tree_, input_)) PrintNow(remark + "\n");
  }

  std::vector<std::string> WarningsOfPlan() {
    std::string output;
    for (const CompiledObject* object : compiler_->ObjectsOf(plan_.LinkedUnits()))
      output += object->compilation.output + "\n";
    return WarningLines(output, [this](const std::string& place) {
      const std::string path = tree_.PathAt(place).value_or("");
      return input_.texts.contains(path) ? path : "";
    });
  }

  // Writes the outputs, and then the record that tells the next build that they are there.
  // Returns false if a grader could not build the same solution.
  absl::StatusOr<bool> Publish() {
    const std::string version =
        absl::StrCat(compiler_->fingerprint_of_texts(),
                     compiler_->FingerprintOfObjects(compiler_->ObjectsOf(plan_.LinkedUnits())));
    const std::string path = local_.PathOf(kLastPlan);
    if (LastPlanOf(local_).version == version && HasOutputs(local_)) return true;
    std::remove(path.c_str());
    ASSIGN_OR_RETURN(const auto missing,
                     MissingAtGrader(Built(), tree_, request_.framework, request_.our_folders));
    for (const std::string& problem : missing) PrintNow(absl::StrCat("error: ", problem, "\n"));
    if (!missing.empty()) return false;
    ASSIGN_OR_RETURN(const UnlinkedSources unlinked, LookAtUnlinked(Built()));
    RETURN_IF_ERROR(WriteOutputs(local_, request_, Built(), unlinked.usable));

    PlanRecord record = {.version = version,
                         .remarks = unlinked.remarks,
                         .ties = unlinked.ties,
                         .warnings = WarningsOfPlan()};
    for (const std::string& file : plan_.files) {
      const bool is_moved = tree_.PlaceOf(file) != InTree(request_.work, file);
      if (!is_moved) record.files.push_back(file);
    }
    RETURN_IF_ERROR(WriteRecord(path, record));
    return true;
  }

  const LocalLab local_;
  const BuildLock lock_;
  const BuildRequest request_;
  SourceStamp tree_;
  PlanInput input_;
  std::unique_ptr<LocalCompiler> compiler_;
  Plan plan_;
};

// Starts over if a file changes during the build. The objects that were finished before stay in the cache.
absl::StatusOr<bool> WithUnchangedSources(absl::FunctionRef<absl::StatusOr<bool>()> build) {
  constexpr int kMostAttempts = 20;
  for (int attempt = 1;; ++attempt) {
    absl::StatusOr<bool> result = build();
    if (!absl::IsAborted(result.status()) || attempt == kMostAttempts) return result;
  }
}

}  // namespace

absl::StatusOr<bool> BuildLocally(const LocalLab& local) {
  return WithUnchangedSources([&] { return LocalLabBuild(local).BuildServers(); });
}

absl::StatusOr<bool> BuildCoveredLocally(const LocalLab& local) {
  return WithUnchangedSources([&] { return LocalLabBuild(local).BuildCovered(); });
}

std::map<std::string, std::string> ReadySources(const LocalLab& local) {
  return PathsByName(RequestOf(local).ready);
}

std::vector<std::string> RemarksOnLastBuild(const LocalLab& local) {
  const PlanRecord record = LastPlanOf(local);
  std::vector<std::string> remarks;
  // An edit of .gitignore starts no build, so this question is asked each time.
  if (!record.files.empty()) remarks = MissingInGit(RequestOf(local).work, record.files);
  std::ranges::copy(record.remarks, std::back_inserter(remarks));
  return remarks;
}

std::vector<std::string> LocalTies(const LocalLab& local) { return LastPlanOf(local).ties; }

std::vector<std::string> LocalWarnings(const LocalLab& local) { return LastPlanOf(local).warnings; }

}  // namespace runner
