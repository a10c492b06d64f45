// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab submit 2B` packs the files that a grader takes, after it has built them in a fresh copy.
// It puts its own zip through the grader's rule for a student's files, and then tests the copy.

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "runner/commands.h"
#include "runner/linking.h"
#include "runner/names.h"
#include "runner/results/terminal.h"
#include "runner/sdk.h"
#include "runner/submit_trial.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/run_limited.h"

namespace grading {
namespace {

using Paths = std::vector<std::string>;

constexpr char kChecksums[] = "MANIFEST.sha256";  // of a handout's given files

// An error that the student can repair.
absl::Status NotPacked(const std::string& why) {
  return absl::InvalidArgumentError("nothing was packed: " + why);
}

absl::StatusOr<LimitedRun> RunIn(const std::string& folder, const Paths& command) {
  Paths in_folder = {"env", "-C", folder};
  in_folder.insert(in_folder.end(), command.begin(), command.end());
  return RunLimited(in_folder, {.wall = absl::Minutes(10), .output_bytes = 4 << 20});
}

std::string TextOfFile(const std::string& path) { return ReadTextFile(path).value_or(""); }

// In a handout, a grader has only those given files that the handout had, and has them unchanged.
absl::Status KeepOriginals(const std::string& root, Paths* given) {
  const std::string checksums = TextOfFile(absl::StrCat(root, "/", kChecksums));
  if (checksums.empty()) return absl::OkStatus();
  std::erase_if(*given, [&](const std::string& path) {
    return !absl::StrContains(checksums, absl::StrCat("  ", path, "\n"));
  });
  const auto check = RunIn(root, {"LC_ALL=C", "sha256sum", "--check", "--quiet", kChecksums});
  if (!check.ok()) return check.status();
  Paths changed;
  std::ranges::copy_if(*given, std::back_inserter(changed), [&](const std::string& path) {
    return absl::StrContains("\n" + check->output, absl::StrCat("\n", path, ": FAILED"));
  });
  if (changed.empty()) return absl::OkStatus();
  return NotPacked(absl::StrCat("you have changed ", absl::StrJoin(changed, ", "),
                                ". A grader uses the handout's version, so restore it first."));
}

absl::Status CopyFiles(const std::string& root, const Paths& paths, const std::string& copy) {
  for (const std::string& path : std::set<std::string>(paths.begin(), paths.end())) {
    absl::Status status = WriteNewFile(copy, path, TextOfFile(absl::StrCat(root, "/", path)));
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

// `paths` may have files of other labs, too.
absl::Status CheckLimits(const Lab& lab, const Paths& paths, const std::string& root) {
  int64_t files = 0;
  int64_t bytes = 0;
  for (const std::string& path : paths) {
    if (!path.starts_with(lab.folder + "/")) continue;
    ++files;
    std::error_code error;
    bytes += static_cast<int64_t>(std::filesystem::file_size(absl::StrCat(root, "/", path), error));
    if (error) return NotPacked(absl::StrCat("cannot read ", path, ": ", error.message(), "."));
    if (!IsNameAmong(path.substr(lab.folder.size() + 1), lab.manifest.given)) continue;
    return NotPacked(path + " differs from a given file only by letter case, so rename it.");
  }
  const std::string exceeded = ExceededLimit(lab.folder, files, bytes);
  return exceeded.empty() ? absl::OkStatus() : NotPacked(exceeded + ".");
}

// Asks handout/own_files.py, as the build at home does. Prints the C++ files that it leaves out.
absl::StatusOr<Paths> FilesAtHome(const Lab& lab, const std::string& root) {
  const auto run = RunIn(root, {"python3", "-BEm", "handout.own_files", lab.folder, lab.folder,
                                absl::StrJoin(lab.manifest.given, ","), ""});
  if (!run.ok()) return run.status();
  if (!run->ok()) return absl::InternalError("handout/own_files.py has failed: " + run->output);
  Paths paths;
  for (const absl::string_view line : absl::StrSplit(run->output, '\n', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> row = absl::StrSplit(line, absl::MaxSplits(' ', 1));
    if (row.first == "unused") {
      Print(PlainText(row.second) + "\n");
    } else {
      paths.push_back(absl::StrCat(lab.folder, "/", row.second));
    }
  }
  return paths;
}

// The student's files in the labs' folders. Those in subfolders count for the limits only if needed.
absl::StatusOr<Paths> FindOwnFiles(const std::vector<Lab>& labs, const Sdk& sdk,
                                   const std::string& root) {
  Paths own;
  for (const Lab& lab : labs) {
    if (std::ranges::count(sdk.folders, lab.folder) == 0) continue;
    absl::StatusOr<Paths> paths = FilesAtHome(lab, root);
    if (!paths.ok()) return paths.status();
    own.insert(own.end(), paths->begin(), paths->end());
    std::erase_if(*paths, IsInSubfolder);
    if (absl::Status status = CheckLimits(lab, *paths, root); !status.ok()) return status;
  }
  return own;
}

// Compiles sources in the fresh copy, each one alone.
class CopyCompiler {
 public:
  CopyCompiler(std::string copy, const Sdk& sdk, const Site& site)
      : copy_(std::move(copy)), sdk_(sdk), node_host_(site.NodeHostPath()) {
    // The installed package has precompiled the common headers, or else the student's own build.
    std::string built = absl::StrCat(site.build, "/", kPrecompiled, ".gch");
    std::error_code ignored;
    if (!std::filesystem::exists(built, ignored)) {
      built = site.build + "/CMakeFiles/raftlab_precompiled.dir/cmake_pch.hxx.gch";
    }
    std::filesystem::create_symlink(built, absl::StrCat(copy_, "/", kPrecompiled, ".gch"), ignored);
  }

  absl::StatusOr<std::optional<Symbols>> Compile(const std::string& source) {
    Paths command = absl::StrSplit(CompilerOptions(), ' ');
    command.insert(command.begin(), CompilerPath());
    std::ranges::copy(IncludeOptions(sdk_, source), std::back_inserter(command));
    command.insert(command.end(), {"-MD", "-c", source, "-o", source + ".o"});
    // LAB_STAFF begin
    command.emplace_back("-DLAB_SOLUTION=1");
    // LAB_STAFF end
    auto build = RunIn(copy_, command);
    if (!build.ok()) return build.status();
    outputs_[source] = build->output.substr(0, 4000);
    if (!build->ok()) {
      std::ranges::copy(OptionsWithoutAsserts(), std::back_inserter(command));
      build = RunIn(copy_, command);
      if (!build.ok()) return build.status();
    }
    if (!build->ok()) return std::nullopt;
    read_[source] = ParseDependencies(TextOfFile(absl::StrCat(copy_, "/", source, ".d")));
    const auto listing = RunIn(copy_, {"nm", "--format=posix", source + ".o"});
    if (!listing.ok()) return listing.status();
    return symbols_[source] = ParseSymbols(listing->output, sdk_.folders);
  }

  // Makes the file library().
  absl::Status Link(const std::vector<LinkSource>& sources) {
    Paths command = LinkerOptions();
    command.insert(command.begin(), {CompilerPath(), "-o", library()});
    for (const LinkSource& source : sources) {
      if (const auto symbol = FindReplacedSymbol(symbols_[source.path], node_host_)) {
        return NotPacked(
            absl::StrCat("both Raftlab and ", source.path, " define ", Demangle(*symbol), "."));
      }
      command.push_back(source.path + ".o");
    }
    const auto linked = RunIn(copy_, command);
    if (!linked.ok()) return linked.status();
    if (!linked->ok())
      return NotPacked("your files do not link in a fresh copy.\n" +
                       linked->output.substr(0, 4000));
    const auto listing = RunIn(copy_, {"nm", "-D", "--format=posix", library()});
    if (!listing.ok()) return listing.status();
    const auto symbol = FindUnloadableSymbol(listing->output, node_host_);
    if (!symbol.has_value()) return absl::OkStatus();
    return NotPacked(absl::StrCat("your code needs ", Demangle(*symbol),
                                  ", which is in no library of a server."));
  }
  std::string library() const { return copy_ + "/libserver.so"; }

  std::string Demangle(const std::string& symbol) const {
    const auto run = RunIn(copy_, {"c++filt", "--", symbol});
    return run.ok() && run->ok() ? run->output.substr(0, run->output.find('\n')) : symbol;
  }

  const std::string& OutputOf(const std::string& source) { return outputs_[source]; }
  const std::set<std::string>& FilesReadBy(const std::string& source) { return read_[source]; }

 private:
  const std::string copy_;
  const Sdk& sdk_;
  const std::string node_host_;
  std::map<std::string, Symbols> symbols_;
  std::map<std::string, std::string> outputs_;
  std::map<std::string, std::set<std::string>> read_;
};

// Builds the copy, and returns the files of `own` that are listed or needed.
absl::StatusOr<Paths> BuildCopy(CopyCompiler* compiler, const Sdk& sdk, const Paths& listed,
                                Paths own) {
  using Role = LinkSource::Role;
  std::vector<LinkSource> sources;
  for (const std::string& path : sdk.sources) sources.push_back({path, Role::kGiven});
  for (const std::string& path : own) {
    const bool is_listed = std::ranges::count(listed, path) > 0;
    if (IsSource(path)) sources.push_back({path, is_listed ? Role::kListed : Role::kAdded});
  }
  ProgressBar bar(static_cast<int>(sources.size()), "file");
  int done = 0;
  const auto linking = ChooseSources(sources, [&](const std::string& path) {
    bar.Update(done++, std::nullopt, "compiling " + path);
    return compiler->Compile(path);
  });
  bar.Clear();
  if (!linking.ok()) return linking.status();
  if (!linking->broken.empty() && (!linking->ok || linking->broken[0].role == Role::kListed)) {
    return NotPacked("your files do not build in a fresh copy.\n" +
                     compiler->OutputOf(linking->broken[0].path));
  }
  if (!linking->ok || std::ranges::any_of(linking->clashes, &Clash::is_doubtful)) {
    const auto demangle = [&](const std::string& symbol) { return compiler->Demangle(symbol); };
    return NotPacked(WhyNotLinked(*linking, demangle) + ".");
  }
  if (absl::Status status = compiler->Link(linking->linked); !status.ok()) return status;
  std::set<std::string> used(listed.begin(), listed.end());
  for (const LinkSource& source : linking->linked) {
    used.insert(compiler->FilesReadBy(source.path).begin(),
                compiler->FilesReadBy(source.path).end());
  }
  const auto unused = std::stable_partition(
      own.begin(), own.end(), [&](const std::string& path) { return used.contains(path); });
  if (unused != own.end()) {
    Print(absl::StrCat("Left out, because no other file needs them: ",
                       absl::StrJoin(unused, own.end(), ", "), "\n"));
  }
  own.erase(unused, own.end());
  return own;
}

// Runs a tool of `cmake -E`. Its libarchive converts the names of files from the locale's encoding.
absl::Status RunTar(const std::string& folder, const Paths& arguments) {
  Paths command = {"LC_ALL=C.UTF-8", "cmake", "-E", "tar"};
  command.insert(command.end(), arguments.begin(), arguments.end());
  const auto run = RunIn(folder, command);
  if (!run.ok()) return run.status();
  return run->ok() ? absl::OkStatus() : absl::InternalError("cmake -E tar: " + run->output);
}

// Unpacks the zip, and takes its files as the grader takes those of a lab that is in place.
absl::Status CheckIntake(const std::string& zip, const std::vector<Lab>& labs,
                         const Paths& packed) {
  const auto unpacked = ScratchFolder::Make();
  if (!unpacked.ok()) return unpacked.status();
  if (absl::Status status = RunTar(unpacked->path(), {"xf", zip}); !status.ok()) return status;
  std::set<std::string> lost(packed.begin(), packed.end());
  for (const Lab& lab : labs) {
    const Paths taken = lab.SolutionPaths(unpacked->path());
    if (absl::Status status = CheckLimits(lab, taken, unpacked->path()); !status.ok())
      return status;
    for (const std::string& path : taken) lost.erase(path);
  }
  if (lost.empty()) return absl::OkStatus();
  return NotPacked(absl::StrCat("a grader would not take ", PlainText(absl::StrJoin(lost, ", ")),
                                " from the zip, so choose a plainer name."));
}

absl::Status PackCopy(const std::string& copy, const std::vector<Lab>& labs, const Paths& own,
                      OutputFile* archive) {
  const std::string zip = copy + "/packed.zip";
  Paths arguments = {"cf", zip, "--format=zip"};
  arguments.insert(arguments.end(), own.begin(), own.end());
  absl::Status status = RunTar(copy, arguments);
  if (status.ok()) status = CheckIntake(zip, labs, own);
  return status.ok() ? archive->Write(TextOfFile(zip)) : status;
}

// The archive is written already, so a problem here is no error of the command.
void PrintTrial(const Stage& stage, const std::string& library, const Site& site) {
  // Another preset may put the service on another Raft than that of the copy.
  const bool is_usual = site.build.ends_with("/release");
  const absl::StatusOr<std::string> text =
      TryBothWays(stage.name, is_usual ? library : site.ServersPath(stage.program), site);
  if (InterruptSignal() != 0) return;
  Print(text.ok() ? *text : absl::StrCat("No test has run: ", text.status().message(), "\n"));
}

absl::Status Submit(const std::string& stage, const std::string& out, bool runs_tests,
                    const Site& site) {
  const auto labs = LoadLabs(site.root);
  if (!labs.ok()) return labs.status();
  const std::vector<Stage> stages = StagesOf(*labs);
  const auto found = std::ranges::find(stages, stage, &Stage::name);
  if (found == stages.end()) {
    Paths names;
    for (const Stage& known : stages) names.push_back(known.name);
    return absl::InvalidArgumentError(absl::StrCat("there is no stage ", stage, " here. There are ",
                                                   absl::StrJoin(names, ", "), "."));
  }
  auto archive = OutputFile::Open("--out", out);
  if (!archive.ok()) return archive.status();
  const Sdk sdk = SdkOf(*labs, LabOf(*labs, found->program), /*reference_below=*/false, site.root);
  const absl::StatusOr<Paths> own = FindOwnFiles(*labs, sdk, site.root);
  if (!own.ok()) return own.status();
  Paths files = GivenFiles(sdk, site.root);
  absl::Status status = KeepOriginals(site.root, &files);
  if (!status.ok()) return status;
  files.insert(files.end(), own->begin(), own->end());
  const auto copy = ScratchFolder::Make();
  if (!copy.ok()) return copy.status();
  Print(absl::StrCat("Building a fresh copy with ", absl::StrJoin(*own, ", "), "\n"));
  if (status = CopyFiles(site.root, files, copy->path()); !status.ok()) return status;
  CopyCompiler compiler(copy->path(), sdk, site);
  const absl::StatusOr<Paths> needed = BuildCopy(&compiler, sdk, StudentsFiles(*labs, sdk), *own);
  if (!needed.ok()) return needed.status();
  if (status = PackCopy(copy->path(), *labs, *needed, &*archive); !status.ok()) return status;
  Print(absl::StrCat("They build. Hand in ", out, runs_tests ? ".\n" : ". No test has run.\n"));
  if (runs_tests) PrintTrial(*found, compiler.library(), site);
  return absl::OkStatus();
}

}  // namespace

int SubmitCommand(const SubmitOptions& options, const Site& site) {
  const std::string stage = absl::AsciiStrToUpper(options.stage);
  const std::string out = options.out.empty() ? "handin-" + stage + ".zip" : options.out;
  const absl::Status status = Submit(stage, out, !options.no_tests, site);
  if (InterruptSignal() != 0) return kInterrupted + InterruptSignal();
  return status.ok() ? kPassed : Complain(status);
}

}  // namespace grading
