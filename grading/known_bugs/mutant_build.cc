// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/mutant_build.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>
#include <system_error>
#include <unistd.h>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/submissions/crypto.h"
#include "runner/solution/source_set.h"
#include "runner/system/files.h"
#include "runner/system/process.h"
#include "runner/system/run_limited.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

SandboxLimits CompilerLimits() {
  return {.cpu = absl::Seconds(120), .wall = absl::Seconds(600), .output_bytes = 32 << 10};
}

// The release whose solution a mutant changes. The second choice is slow.
enum class BaseOfMutant { kNewestThatFits, kNewestThatCompiles };

constexpr char kDoesNotCompile[] = "does not compile";

class Builder {
 public:
  Builder(const Mutant& mutant, const Lab& lab, const Site& site)
      : mutant_(mutant),
        site_(site),
        lab_(lab),
        name_(absl::StrCat("lib", lab_.folder, "_server.so")),
        folder_(fs::path(site.build) / "mutants"),
        work_(folder_ / absl::StrCat(".", mutant.program(), ".", getpid())) {}
  ~Builder() {
    std::error_code ignored;
    fs::remove_all(work_, ignored);
  }

  absl::StatusOr<MutantBuild> Build(BaseOfMutant base) {
    RETURN_IF_ERROR(LayOut(base));
    if (!result_.problem.empty()) return result_;
    RETURN_IF_ERROR(Digest());
    const fs::path home =
        folder_ / absl::StrCat(mutant_.program(), ".", result_.digest.substr(0, 16));
    result_.library = home / name_;
    if (fs::exists(result_.library)) return result_;
    RETURN_IF_ERROR(Compile());
    if (!result_.problem.empty()) {
      result_.library.clear();
      return result_;
    }
    RemoveOld();
    std::error_code error;
    fs::rename(work_, home, error);  // fails if another process was first
    if (fs::exists(result_.library)) return result_;
    return absl::InternalError(absl::StrCat("cannot make ", home.string(), ": ", error.message()));
  }

 private:
  // Writes the mutant's version of the lab's files.
  absl::Status LayOut(BaseOfMutant base) {
    std::error_code error;
    fs::create_directories(folder_, error);
    fs::remove_all(work_, error);  // left by a killed process
    std::vector<std::string> command = {"env", "--chdir=" + site_.root, "CXX=" + CompilerPath()};
    command.insert(command.end(), {PythonPath(), "-Bm", "grading.known_bugs", "write", lab_.folder,
                                   fs::absolute(mutant_.path), work_});
    if (base == BaseOfMutant::kNewestThatFits) command.emplace_back("--unchecked");
    absl::Status status = Run(command, "does not apply");
    if (!status.ok() || !result_.problem.empty()) return status;
    ASSIGN_OR_RETURN(result_.changed_lines, ReadTextFile(work_ / "changed_lines.txt"));
    // An empty file hides each file that only the reference has.
    for (const std::string& path : lab_.SolutionPaths(site_.root)) {
      if (!fs::exists(work_ / path)) status.Update(WriteNewFile(folder_, InFolder(path), ""));
    }
    return status;
  }

  // Reads the files, and notes which of them differ from the reference.
  absl::Status Digest() {
    ASSIGN_OR_RETURN(const auto objects, ReadTextFile(OfLab("server_objects.txt")));
    for (const absl::string_view line : absl::StrSplit(objects, '\n', absl::SkipEmpty()))
      objects_.push_back(absl::StrSplit(line, '\t'));
    ASSIGN_OR_RETURN(const auto options, ReadTextFile(OfLab("compiler_options.txt")));
    result_.sanitized = absl::StrContains(options, "-fsanitize=");
    ASSIGN_OR_RETURN(const auto reference, ReadTextFile(site_.ServersPath(lab_.folder + "_tests")));
    std::string all = absl::StrCat(options, Sha256Hex(reference), "\n");
    for (const std::string& path : lab_.SolutionPaths(work_)) {
      ASSIGN_OR_RETURN(const auto text, ReadTextFile(work_ / path));
      const auto original = ReadTextFile(InTree(site_.root, path));
      if (!original.ok() || text != *original) changed_.insert(path);
      absl::StrAppend(&all, path, Sha256Hex(text), "\n");
    }
    result_.digest = Sha256Hex(all);
    return absl::OkStatus();
  }

  // Compiles only the files that the mutant changes. The build has the other objects.
  absl::Status Compile() {
    const bool header_changed = !std::ranges::all_of(changed_, IsSource);
    std::vector<std::string> link = {
        "-shared", "-fno-sanitize=thread,bool,return",
        absl::StrCat("-Wl,--version-script=", site_.root, "/cmake/server_exports.txt"), "-o",
        work_ / name_};
    std::set<std::string> sources;
    std::ranges::copy_if(changed_, std::inserter(sources, sources.end()), IsSource);
    std::set<std::string> outdated;
    for (const auto& [source, object] : objects_) {
      if (header_changed && source.starts_with(lab_.folder + "/")) sources.insert(source);
      if (sources.contains(source)) outdated.insert(object);
    }
    absl::Status status;
    for (const auto& [source, object] : objects_) {
      if (sources.contains(source) || std::ranges::count(link, object) > 0) continue;
      if (outdated.contains(object)) {
        status.Update(SplitOff(source, object, &link));
      } else {
        link.push_back(object);
      }
    }
    if (status.ok() && result_.problem.empty()) status = CompileAll(sources, &link);
    if (!status.ok() || !result_.problem.empty()) return status;
    return RunCompiler(link);
  }

  // An unchanged source shares the `joined` object with a changed one, so it needs an object of its own.
  // Later mutants reuse that object until the reference is rebuilt.
  absl::Status SplitOff(const std::string& source, const std::string& joined,
                        std::vector<std::string>* objects) {
    const fs::path kept = fs::path(site_.build) / (source + ".o");
    std::error_code ignored;  // a missing file has the earliest time, and the linker reports it
    objects->push_back(kept);
    if (fs::last_write_time(kept, ignored) > fs::last_write_time(joined, ignored))
      return absl::OkStatus();
    fs::create_directories(kept.parent_path(), ignored);
    std::vector<std::string> compiled;
    absl::Status status = CompileOne(source, &compiled);
    if (status.ok() && result_.problem.empty()) fs::rename(compiled.front(), kept, ignored);
    return status;
  }

  // One unit of all sources reads the headers only once. Sources that clash there are compiled alone.
  absl::Status CompileAll(const std::set<std::string>& sources, std::vector<std::string>* objects) {
    std::string unit;
    for (const std::string& source : sources) absl::StrAppend(&unit, "#include \"", source, "\"\n");
    absl::Status status = WriteNewFile(folder_, InFolder("all.cc"), unit);
    if (status.ok()) status = CompileOne("all.cc", objects);
    if (!status.ok() || result_.problem.empty() || sources.size() == 1) return status;
    objects->pop_back();
    result_.problem.clear();
    for (const std::string& source : sources) {
      if (status.ok() && result_.problem.empty()) status = CompileOne(source, objects);
    }
    return status;
  }

  // The mutant's headers have priority. Messages show its files with their paths in the tree.
  absl::Status CompileOne(const std::string& source, std::vector<std::string>* objects) {
    const fs::path file =
        fs::exists(work_ / source) ? work_ / source : fs::path(InTree(site_.root, source));
    objects->push_back(work_ / absl::StrCat(file.filename().string(), ".o"));
    return RunCompiler({"-iquote", work_, absl::StrCat("-ffile-prefix-map=", work_.string(), "/="),
                        "-c", file, "-o", objects->back()});
  }

  absl::Status RunCompiler(const std::vector<std::string>& arguments) {
    // Backtraces show only files below the root, and the compiler's folder is part of their paths.
    std::vector<std::string> command = {"env", "--chdir=" + site_.root, CompilerPath(),
                                        "@" + OfLab("compiler_options.txt")};
    command.insert(command.end(), arguments.begin(), arguments.end());
    return Run(command, kDoesNotCompile);
  }

  absl::Status Run(const std::vector<std::string>& command, const std::string& problem) {
    ASSIGN_OR_RETURN(const auto run, RunLimited(command, CompilerLimits()));
    if (run.ok()) return absl::OkStatus();
    result_.problem = problem;
    result_.output = absl::StrCat(run.output, "the command ", run.Why(), "\n");
    return absl::OkStatus();
  }

  // Removes the builds of earlier versions of this mutant: id.DIGEST.
  void RemoveOld() {
    std::error_code ignored;
    std::vector<fs::path> old;
    for (const auto& entry : fs::directory_iterator(folder_, ignored)) {
      if (entry.path().stem() == mutant_.program()) old.push_back(entry.path());
    }
    for (const fs::path& path : old) fs::remove_all(path, ignored);
  }

  // A file that the build has written for the lab.
  std::string OfLab(const std::string& name) const {
    return absl::StrCat(site_.build, "/", lab_.folder, "/", name);
  }
  std::string InFolder(const std::string& path) const {
    return absl::StrCat(work_.filename().string(), "/", path);
  }

  const Mutant& mutant_;
  const Site& site_;
  const Lab& lab_;
  const std::string name_;  // the library's
  const fs::path folder_;
  const fs::path work_;
  std::vector<std::pair<std::string, std::string>>
      objects_;                    // the reference's, each after a source
  std::set<std::string> changed_;  // paths in the tree
  MutantBuild result_;
};

}  // namespace

absl::StatusOr<MutantBuild> BuildMutant(const Mutant& mutant, const Lab& lab, const Site& site) {
  if (!mutant.wrong.empty()) {
    return MutantBuild{.problem = "has a mistake in its description",
                       .output = mutant.wrong + "\n"};
  }
  auto build = Builder(mutant, lab, site).Build(BaseOfMutant::kNewestThatFits);
  if (!build.ok() || build->problem != kDoesNotCompile || mutant.generated()) return build;
  return Builder(mutant, lab, site).Build(BaseOfMutant::kNewestThatCompiles);
}

}  // namespace grading
