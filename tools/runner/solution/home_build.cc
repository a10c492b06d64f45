// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/home_build.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <iterator>
#include <memory>
#include <sys/file.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/solution/diagnostics.h"
#include "runner/solution/fields.h"
#include "runner/solution/home_outputs.h"
#include "runner/solution/local_compiler.h"
#include "runner/solution/remarks.h"
#include "runner/system/files.h"

namespace grading {
namespace {

constexpr char kRequest[] = "request.txt";
constexpr char kLastPlan[] = "plan.txt";
constexpr char kDropped[] = "dropped_assertions.txt";
constexpr char kTrialLibrary[] = "without_assertions.so";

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

class HomeBuild {
 public:
  explicit HomeBuild(HomeLab home)
      : home_(std::move(home)),
        lock_(home_.build),
        request_(Fields::Read(home_.PathOf(kRequest))),
        tree_(request_.One("work"), request_.Pairs("moved")) {}

  absl::StatusOr<bool> BuildServers() {
    absl::StatusOr<LocalSettings> settings = Begin();
    if (!settings.ok()) return settings.status();
    settings->library = home_.PathOf(absl::StrCat("lib", home_.lab, "_server.so"));
    absl::StatusOr<bool> is_built = BuildAloud(*std::move(settings));
    if (!is_built.ok() || !*is_built) return is_built;
    if (absl::Status status = Publish(); !status.ok()) return status;
    return true;
  }

  absl::StatusOr<bool> BuildCovered() {
    absl::StatusOr<LocalSettings> settings = Begin();
    if (!settings.ok()) return settings.status();
    settings->labs[home_.lab] = CompilationOf(home_, "covered");
    for (const auto& [path, text] : input_.texts) settings->alone.insert(path);
    absl::StatusOr<bool> is_built = BuildAloud(*std::move(settings));
    if (!is_built.ok() || !*is_built) return is_built;
    const absl::Status status = WriteCoveredObject(home_, request_, Built());
    if (!status.ok()) return status;
    return true;
  }

  absl::StatusOr<TrialLibrary> BuildTrial(const HomeLab& tested) {
    absl::StatusOr<LocalSettings> settings = Begin();
    if (!settings.ok()) return settings.status();
    const std::string library = tested.PathOf(kTrialLibrary);
    settings->library = library;
    input_.assertions = Assertions::kOff;
    compiler_ = std::make_unique<LocalCompiler>(*std::move(settings), input_.texts, tree_);
    const std::string texts = Fields::Read(tested.PathOf(kLastPlan)).One("texts");
    if (texts != compiler_->fingerprint_of_texts()) return FilesChanged();
    if (absl::Status status = MakePlan(); !status.ok()) return status;
    return TrialLibrary{plan_.ok() ? library : "", AssertionsOfPlan()};
  }

 private:
  LocalBuild Built() const { return {input_, plan_, compiler_.get()}; }

  // `kind` is "objects" or "covered". Each has its own options and its own folder.
  static LabCompilation CompilationOf(const HomeLab& lab, const std::string& kind) {
    const Fields request = Fields::Read(lab.PathOf(kRequest));
    LabCompilation compilation = {.command = request.All("launcher"),
                                  .folder = lab.PathOf(kind),
                                  .depends = request.All(kind + "_depends")};
    compilation.command.push_back(request.One("compiler"));
    compilation.depends.push_back(request.One("compiler"));
    for (const std::string& option : request.All(kind + "_option")) {
      ToolCommand words = {option};
      // CMake's notation for an option of several words
      if (option.starts_with("SHELL:"))
        words = absl::StrSplit(option.substr(option.find(':') + 1), ' ', absl::SkipEmpty());
      std::ranges::move(words, std::back_inserter(compilation.command));
    }
    return compilation;
  }

  absl::Status ReadInput() {
    const std::string framework = request_.One("framework");
    if (framework.empty())
      return absl::NotFoundError("cannot read " + home_.PathOf(kRequest) + ".");
    const absl::StatusOr<std::vector<Lab>> labs = LoadLabs(framework);
    if (!labs.ok()) return labs.status();
    Lab lab = LabOf(*labs, home_.lab + "_tests");
    std::ranges::copy(request_.All("also_builds_on"), std::back_inserter(lab.manifest.builds_on));
    const Sdk sdk = SdkOf(*labs, lab, /*reference_below=*/false, framework);
    absl::StatusOr<PlanInput> input = ReadPlanInput(&tree_, sdk, framework);
    if (!input.ok()) return input.status();
    input_ = *std::move(input);
    input_.node_host = request_.One("node_host");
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
    const auto built = std::filesystem::last_write_time(home_.PathOf(kLastPlan), ignored);
    std::set<std::string> likely;
    for (const auto& [saved, path] : sources) {
      if (likely.size() < kMostRecent || saved > built) likely.insert(path);
    }
    return likely;
  }

  absl::StatusOr<LocalSettings> Begin() {
    if (absl::Status status = ReadInput(); !status.ok()) return status;
    LocalSettings settings = {.framework = request_.One("framework"),
                              .folder = home_.build,
                              .nm = request_.One("nm"),
                              .snapshot = &tree_};
    settings.link = {request_.One("compiler")};
    std::ranges::copy(LinkerOptions(settings.framework), std::back_inserter(settings.link));
    std::ranges::copy(request_.All("link_option"), std::back_inserter(settings.link));
    for (const std::string& folder : input_.sdk.folders) {
      const HomeLab lab = {home_.build, folder};
      settings.labs[folder] = CompilationOf(lab, "objects");
      settings.ready.merge(Fields::Read(lab.PathOf(kRequest)).Pairs("ready"));
      settings.alone.merge(LikelyEdits(folder));
    }
    const bool is_first_build = !std::filesystem::exists(home_.PathOf(kLastPlan));
    if (is_first_build && !request_.One("rarely_edited").empty()) settings.alone.clear();
    return settings;
  }

  absl::Status MakePlan() {
    absl::StatusOr<Plan> plan = BuildSolution(input_, compiler_.get());
    if (!plan.ok()) return plan.status();
    if (!tree_.IsIntact({})) return FilesChanged();
    plan_ = *std::move(plan);
    return plan_.ok() ? compiler_->Accept() : absl::OkStatus();
  }

  absl::StatusOr<bool> BuildAloud(LocalSettings settings) {
    settings.on_step = PrintStep;
    settings.on_output = PrintNow;
    compiler_ = std::make_unique<LocalCompiler>(std::move(settings), input_.texts, tree_);
    const Fields dropped = Fields::Read(home_.PathOf(kDropped));
    if (dropped.One("texts") == compiler_->fingerprint_of_texts()) {
      input_.assertions = Assertions::kOff;
      assertion_warning_ = dropped.One("warning");
    }
    if (absl::Status status = MakePlan(); !status.ok()) return status;
    if (!plan_.assertion_warning.empty()) assertion_warning_ = plan_.assertion_warning;
    if (!plan_.ok()) PrintProblem();
    return plan_.ok();
  }

  void PrintProblem() {
    compiler_->Show(plan_.failed.output);
    if (plan_.has_only_compiler_error()) return;  // the compiler has said all
    PrintNow(absl::StrCat("error: ", WhyNotBuilt(Built()), "\n"));
    for (const std::string& remark : UncompiledSources(&tree_, input_)) PrintNow(remark + "\n");
  }

  std::vector<Assertion> AssertionsOfPlan() const {
    return FindAssertions(input_.texts, plan_.files);
  }

  std::vector<std::string> WarningsOfPlan() {
    std::string output;
    for (const CompiledObject* object : compiler_->ObjectsOf(plan_.LinkedUnits(), plan_.assertions))
      output += object->compilation.output + "\n";
    return WarningLines(output, [this](const std::string& place) {
      const std::string path = tree_.PathAt(place).value_or("");
      return input_.texts.contains(path) ? path : "";
    });
  }

  // Writes the outputs, and then the record that tells the next build that they are there.
  absl::Status Publish() {
    const std::string version = absl::StrCat(compiler_->fingerprint_of_texts(),
                                             compiler_->FingerprintOfObjects(compiler_->ObjectsOf(
                                                 plan_.LinkedUnits(), plan_.assertions)));
    const std::string path = home_.PathOf(kLastPlan);
    if (Fields::Read(path).One("version") == version && HasOutputs(home_)) return absl::OkStatus();
    std::remove(path.c_str());
    const absl::StatusOr<UnlinkedSources> unlinked = LookAtUnlinked(Built());
    if (!unlinked.ok()) return unlinked.status();
    absl::Status status = WriteOutputs(home_, request_, Built(), unlinked->usable);
    if (!status.ok()) return status;
    const auto missing =
        MissingAtGrader(Built(), tree_, request_.One("framework"), request_.All("our_folder"));
    if (!missing.ok()) return missing.status();

    Fields record;
    record.Add("version", version);
    record.Add("texts", compiler_->fingerprint_of_texts());
    for (const std::string& remark : *missing) record.Add("remark", remark);
    if (!assertion_warning_.empty()) record.Add("remark", assertion_warning_);
    for (const std::string& remark : unlinked->remarks) record.Add("remark", remark);
    for (const std::string& tie : unlinked->ties) record.Add("tie", tie);
    for (const std::string& warning : WarningsOfPlan()) record.Add("warning", warning);
    for (const std::string& file : plan_.files) {
      const bool is_moved = tree_.PlaceOf(file) != request_.One("work") + "/" + file;
      if (!is_moved) record.Add("file", file);
    }
    const bool is_loadable = !input_.node_host.empty();
    if (is_loadable && plan_.assertions == Assertions::kOn && !AssertionsOfPlan().empty()) {
      record.Add("has_assertions", "yes");
    }
    return record.Write(path);
  }

  const HomeLab home_;
  const BuildLock lock_;
  const Fields request_;
  Snapshot tree_;
  PlanInput input_;
  std::unique_ptr<LocalCompiler> compiler_;
  Plan plan_;
  std::string assertion_warning_;
};

HomeLab OriginalOf(const HomeLab& copy) {
  return {Fields::Read(copy.PathOf(kRequest)).One("build"), copy.lab};
}

// Starts over if a file changes during the build. The objects that were finished before stay in the cache.
template <class Build>
auto WithIntactSnapshot(const Build& build) {
  constexpr int kMostAttempts = 20;
  for (int attempt = 1;; ++attempt) {
    auto result = build();
    if (!absl::IsAborted(result.status()) || attempt == kMostAttempts) return result;
  }
}

}  // namespace

absl::StatusOr<bool> BuildAtHome(const HomeLab& home) {
  return WithIntactSnapshot([&] { return HomeBuild(home).BuildServers(); });
}

absl::StatusOr<bool> BuildCoveredAtHome(const HomeLab& home) {
  return WithIntactSnapshot([&] { return HomeBuild(home).BuildCovered(); });
}

std::vector<std::string> RemarksAtHome(const HomeLab& home) {
  const Fields record = Fields::Read(home.PathOf(kLastPlan));
  const std::vector<std::string> files = record.All("file");
  std::vector<std::string> remarks;
  // An edit of .gitignore starts no build, so this question is asked each time.
  if (!files.empty())
    remarks = MissingInGit(Fields::Read(home.PathOf(kRequest)).One("work"), files);
  std::ranges::copy(record.All("remark"), std::back_inserter(remarks));
  return remarks;
}

std::vector<std::string> TiesAtHome(const HomeLab& home) {
  return Fields::Read(home.PathOf(kLastPlan)).All("tie");
}

std::vector<std::string> WarningsAtHome(const HomeLab& home) {
  return Fields::Read(home.PathOf(kLastPlan)).All("warning");
}

bool HasAssertionsAtHome(const HomeLab& home) {
  return !Fields::Read(home.PathOf(kLastPlan)).One("has_assertions").empty();
}

absl::StatusOr<TrialLibrary> BuildWithoutAssertions(const HomeLab& home) {
  return WithIntactSnapshot([&] { return HomeBuild(OriginalOf(home)).BuildTrial(home); });
}

absl::Status DropAssertions(const HomeLab& home, const std::string& warning) {
  Fields dropped;
  dropped.Add("texts", Fields::Read(home.PathOf(kLastPlan)).One("texts"));
  dropped.Add("warning", warning);
  const std::string library = home.PathOf(absl::StrCat("lib", home.lab, "_server.so"));
  std::remove((library + ".accepted").c_str());
  if (std::rename(home.PathOf(kTrialLibrary).c_str(), library.c_str()) != 0)
    return FileError("write", library, errno);
  return dropped.Write(OriginalOf(home).PathOf(kDropped));
}

}  // namespace grading
