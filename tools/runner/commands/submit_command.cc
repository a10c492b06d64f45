// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab submit 2B` builds the student's files in a fresh copy, with the grader's options. It packs the files
// that this build has read (solution/plan.h), and then tests the copy. If it leaves a file out, it first builds
// the others again without that file.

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
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "runner/commands/commands.h"
#include "runner/commands/submit_documents.h"
#include "runner/commands/submit_trial.h"
#include "runner/documents/submit_note.h"
#include "runner/guide/last_runs.h"
#include "runner/results/terminal.h"
#include "runner/solution/diagnostics.h"
#include "runner/solution/local_build.h"
#include "runner/solution/local_compiler.h"
#include "runner/solution/remarks.h"
#include "runner/solution/source_set.h"
#include "runner/system/files.h"
#include "runner/system/generated_files.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/run_limited.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

using Paths = std::vector<std::string>;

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

// A grader has the given files of a handout unchanged.
absl::Status CheckOriginals(const std::string& root, const Paths& given) {
  if (TextOfFile(absl::StrCat(root, "/", kChecksums)).empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto check,
                   RunIn(root, {"LC_ALL=C", "sha256sum", "--check", "--quiet", kChecksums}));
  Paths changed;
  std::ranges::copy_if(given, std::back_inserter(changed), [&](const std::string& path) {
    return absl::StrContains("\n" + check.output, absl::StrCat("\n", path, ": FAILED"));
  });
  if (changed.empty()) return absl::OkStatus();
  return NotPacked(absl::StrCat("you have changed ", absl::StrJoin(changed, ", "),
                                ". A grader uses the handout's version, so restore it first."));
}

void PrintLines(const std::vector<std::string>& lines) {
  for (const std::string& line : lines) Print(line + "\n");
}

// What a build has found out.
struct Packing {
  Paths files;
  std::vector<std::string> remarks;
  std::vector<std::string> ties;  // as in UnlinkedSources
};

// The given files and the student's files in an empty folder, as at the grader.
class FreshCopy {
 public:
  FreshCopy(ScratchFolder folder, PlanInput input, const Site& site)
      : folder_(std::move(folder)), tree_(folder_.path()), input_(std::move(input)), site_(site) {
    input_.node_host = site.NodeHostPath();
    // A tree that has run no isolated server has only the host's stand-in (tests/CMakeLists.txt).
    if (!std::filesystem::exists(input_.node_host))
      input_.node_host = site.build + "/tests/server_symbols";
  }

  absl::Status Fill(const Paths& given) {
    absl::Status status;
    for (const std::string& path : given) {
      status.Update(WriteNewFile(top(), path, TextOfFile(InTree(site_.root, path))));
    }
    // As at the grader, all files have one date, because `#pragma once` depends on it.
    const auto date = std::filesystem::file_time_type::clock::now();
    std::error_code ignored;
    for (const auto& [path, text] : input_.texts) {
      status.Update(WriteNewFile(top(), path, text));
      std::filesystem::last_write_time(tree_.PlaceOf(path), date, ignored);
    }
    // The installed package has precompiled the common headers, or else the student's own build.
    std::string built = absl::StrCat(site_.build, "/", kPrecompiled, ".gch");
    if (!std::filesystem::exists(built, ignored)) {
      built = site_.build + "/CMakeFiles/solutions_precompiled.dir/cmake_pch.hxx.gch";
    }
    std::filesystem::create_symlink(built, absl::StrCat(top(), "/", kPrecompiled, ".gch"), ignored);
    return status;
  }

  // Makes the file library().
  absl::StatusOr<Packing> Build() {
    ProgressBar bar(1);
    LocalSettings settings = Settings();
    settings.on_step = [&bar](int /*done*/, int /*all*/, const std::string& sources) {
      bar.ShowWork("compiling " + sources);
    };
    std::vector<std::string> our_folders;  // the grader compiles the ready objects itself
    for (const auto& [source, archive] : settings.ready)
      our_folders.push_back(std::filesystem::path(archive).parent_path());
    LocalCompiler compiler(std::move(settings), input_.texts, tree_);
    const absl::StatusOr<Plan> plan = BuildSolution(input_, &compiler);
    bar.Clear();
    if (!plan.ok()) return plan.status();
    const LocalBuild build = {input_, *plan, &compiler};
    if (!plan->ok()) return NotPacked(WhyNot(build));
    ASSIGN_OR_RETURN(const auto missing, MissingAtGrader(build, tree_, top(), our_folders));
    if (!missing.empty()) return NotPacked(absl::StrJoin(missing, "\n"));
    ASSIGN_OR_RETURN(const UnlinkedSources unlinked, LookAtUnlinked(build));
    return PackingOf(*plan, unlinked);
  }

  const std::string& top() const { return folder_.path(); }
  std::string library() const { return top() + "/libserver.so"; }

 private:
  LocalSettings Settings() const {
    LocalSettings settings = {
        .framework = top(), .folder = top(), .link = {CompilerPath()}, .library = library()};
    std::ranges::copy(LinkerOptions(top()), std::back_inserter(settings.link));
    for (const std::string& lab : input_.source_set.folders) {
      ToolCommand command = absl::StrSplit(CompilerOptions(), ' ');
      command.insert(command.begin(), CompilerPath());
      std::ranges::copy(IncludeOptions(input_.source_set, lab, top()), std::back_inserter(command));
      // The last map that fits counts, and the first one is for the compiler's own folder.
      for (const char* end : {"=", "/="}) command.push_back("-ffile-prefix-map=" + top() + end);
      // LAB_STAFF begin
      command.emplace_back("-DLAB_SOLUTION=1");
      // LAB_STAFF end
      // No file of a student has a part such as ".unit" in its path.
      settings.labs[lab] = {.command = command, .folder = absl::StrCat(top(), "/", lab, ".units")};
      settings.ready.merge(ReadySources({site_.build, lab}));
    }
    return settings;
  }

  std::string WhyNot(const LocalBuild& build) const {
    // Each path must open from the student's folder. Of two matches, the longer one is replaced.
    std::map<std::string, std::string> places = {{top() + "/", ""}};
    for (const std::string& path : GivenFiles(input_.source_set, site_.root)) {
      if (site_.IsFolder()) places[tree_.PlaceOf(path)] = absl::StrCat(site_.root, "/", path);
    }
    std::string output = absl::StrReplaceAll(build.plan.failed.output, places);
    output = "your files do not build in a fresh copy.\n" + UpToFirstError(output);
    if (!build.plan.broken.empty() && build.plan.problems.size() == 1) return output;
    return (build.plan.failed.output.empty() ? "" : output) + WhyNotBuilt(build);
  }

  // A listed file stays although the build has not read it, because a grader's program may need the stubs
  // of a later stage. Only a source that has lost against a rival must not come along.
  Packing PackingOf(const Plan& plan, const UnlinkedSources& unlinked) const {
    Packing packing = {.remarks = unlinked.remarks, .ties = unlinked.ties};
    Paths left;
    for (const auto& [path, text] : input_.texts) {
      const bool is_harmless =
          !IsSource(path) || std::ranges::count(unlinked.usable, Unit{path}) > 0;
      const bool is_kept =
          plan.files.contains(path) || (!input_.added.contains(path) && is_harmless);
      if (is_kept) {
        packing.files.push_back(path);
      } else if (IsSource(path)) {
        left.push_back(PlainText(path));
      }
    }
    if (!left.empty()) {
      packing.remarks.push_back("Left out, because no other file needs them: " +
                                absl::StrJoin(left, ", "));
    }
    return packing;
  }

  const ScratchFolder folder_;
  const DiskTree tree_;
  PlanInput input_;
  const Site& site_;
};

// Runs a tool of `cmake -E`. Its libarchive converts the names of files from the locale's encoding.
absl::Status RunTar(const std::string& folder, const Paths& arguments) {
  Paths command = {"LC_ALL=C.UTF-8", "cmake", "-E", "tar"};
  command.insert(command.end(), arguments.begin(), arguments.end());
  ASSIGN_OR_RETURN(const auto run, RunIn(folder, command));
  return run.ok() ? absl::OkStatus() : absl::InternalError("cmake -E tar: " + run.output);
}

// On a disk that ignores letter case, a platform would unpack such a file over the given one.
absl::Status CheckLetterCase(const Paths& packed, const Paths& given) {
  for (const std::string& path : packed) {
    if (!IsNameAmong(path, given)) continue;
    return NotPacked(PlainText(path) +
                     " differs from a given file only by letter case, so rename it.");
  }
  return absl::OkStatus();
}

// Unpacks the zip again, because the format may change a name.
absl::Status CheckZip(const std::string& zip, const std::string& copy, const Paths& packed) {
  ASSIGN_OR_RETURN(const auto unpacked, ScratchFolder::Make());
  RETURN_IF_ERROR(RunTar(unpacked.path(), {"xf", zip}));
  for (const std::string& path : packed) {
    if (ReadTextFile(absl::StrCat(unpacked.path(), "/", path)) ==
        ReadTextFile(absl::StrCat(copy, "/", path)))
      continue;
    return NotPacked(absl::StrCat("a grader would not find ", PlainText(path),
                                  " in the zip, so choose a plainer name."));
  }
  return absl::OkStatus();
}

absl::Status WriteArchive(const std::string& zip, const std::string& out, const Site& site) {
  ASSIGN_OR_RETURN(const std::string bytes, ReadTextFile(zip));
  const PrivateOutput private_output(FolderOfFile(out));
  ASSIGN_OR_RETURN(auto archive, OutputFile::Open("--out", out));
  // The launcher passes the default name of an assignment's zip as --out.
  const bool has_default_name =
      std::filesystem::path(out).filename().string().starts_with("handin-");
  if (has_default_name) RETURN_IF_ERROR(PrepareToReplace(RecordOfOutputs(site), out, bytes));
  return archive.Write(bytes);
}

absl::Status Pack(const Texts& texts, const SubmitNote& note, const std::string& out,
                  const Site& site) {
  ASSIGN_OR_RETURN(const auto folder, ScratchFolder::Make());
  absl::Status status;
  Paths files;
  for (const auto& [path, text] : texts) {
    status.Update(WriteNewFile(folder.path(), path, text));
    files.push_back(path);
  }
  status.Update(WriteNewFile(folder.path(), kSubmitNote, WriteSubmitNote(note)));
  const std::string zip = folder.path() + "/packed.units.zip";
  Paths arguments = {"cf", zip, "--format=zip", "--", kSubmitNote};
  arguments.insert(arguments.end(), files.begin(), files.end());
  if (status.ok()) status = RunTar(folder.path(), arguments);
  if (status.ok()) status = CheckZip(zip, folder.path(), files);
  if (status.ok()) status = WriteArchive(zip, out, site);
  if (status.ok()) Print(absl::StrCat("Packed ", PlainText(absl::StrJoin(files, ", ")), "\n"));
  return status;
}

// The archive is written already, so a problem here is no error of the command.
void PrintTrial(const Stage& stage, const FreshCopy& copy, const Site& site) {
  // Another preset may put the service on another Raft than that of the copy.
  const bool is_usual = site.build.ends_with("/release");
  const absl::StatusOr<std::string> text =
      TryBothWays(stage.name, is_usual ? copy.library() : site.ServersPath(stage.program), site);
  if (InterruptSignal() != 0) return;
  Print(text.ok() ? *text : absl::StrCat("No test has run: ", text.status().message(), "\n"));
}

// `names` is one stage, or the stages of an assignment: "2A+2B" (tools/launcher/assignments.py).
absl::StatusOr<std::vector<Stage>> StagesNamed(const std::string& names,
                                               const std::vector<Lab>& labs) {
  const std::vector<Stage> all = StagesOf(labs);
  std::vector<Stage> stages;
  for (const std::string& name : Paths(absl::StrSplit(names, '+'))) {
    const auto found = std::ranges::find(all, name, &Stage::name);
    if (found == all.end()) {
      Paths known;
      for (const Stage& stage : all) known.push_back(stage.name);
      return absl::InvalidArgumentError(absl::StrCat(
          "there is no stage ", name, " here. There are ", absl::StrJoin(known, ", "), "."));
    }
    stages.push_back(*found);
  }
  return stages;
}

// The fresh copies of the labs, by their test programs. Each lab has other given files.
using FreshCopies = std::map<std::string, FreshCopy>;

// The student's files, by test program. They are all read before the first build, and never again.
using PlanInputs = std::map<std::string, PlanInput>;

// The view of a student's folder has a link to that folder (tools/install/folder/view.py).
std::string TopOfOwnFiles(const Site& site) {
  return site.IsFolder() ? site.root + "/.folder" : site.root;
}

absl::StatusOr<PlanInputs> ReadInputs(const std::vector<Stage>& stages,
                                      const std::vector<Lab>& labs, const Site& site) {
  DiskTree tree(TopOfOwnFiles(site));
  PlanInputs inputs;
  Texts first_read;  // two labs may share a file
  for (const Stage& stage : stages) {
    if (inputs.contains(stage.program)) continue;
    const SourceSet source_set =
        SourceSetOf(labs, LabOf(labs, stage.program), /*reference_below=*/false, site.root);
    PlanInput input = ReadPlanInput(&tree, source_set, site.root);
    for (auto& [path, text] : input.texts) text = first_read.emplace(path, text).first->second;
    PrintLines(UncompiledSources(&tree, input));
    inputs.emplace(stage.program, std::move(input));
  }
  return inputs;
}

// Adds or replaces the copy of the program's lab.
absl::StatusOr<Packing> BuildCopy(const std::string& program, const PlanInput& input,
                                  const Site& site, FreshCopies* copies) {
  const Paths given = GivenFiles(input.source_set, site.root);
  RETURN_IF_ERROR(CheckOriginals(site.root, given));
  ASSIGN_OR_RETURN(auto folder, ScratchFolder::Make());
  copies->erase(program);
  FreshCopy& copy = copies->try_emplace(program, std::move(folder), input, site).first->second;
  RETURN_IF_ERROR(copy.Fill(given));
  ASSIGN_OR_RETURN(Packing packing, copy.Build());
  RETURN_IF_ERROR(CheckLetterCase(packing.files, given));
  return packing;
}

// Returns the files to pack. Afterwards, each copy has been built from these files alone.
absl::StatusOr<Texts> BuildCopies(PlanInputs inputs, const Site& site, FreshCopies* copies,
                                  std::set<std::string>* ties) {
  Print("Building your files in a fresh copy.\n");
  Texts packed;
  for (const auto& [program, input] : inputs) {
    ASSIGN_OR_RETURN(const Packing packing, BuildCopy(program, input, site, copies));
    PrintLines(packing.remarks);
    ties->insert(packing.ties.begin(), packing.ties.end());
    for (const std::string& path : packing.files) packed[path] = input.texts.at(path);
  }
  const auto is_left_out = [&](const auto& file) { return !packed.contains(file.first); };
  for (auto& [program, input] : inputs) {
    if (std::erase_if(input.texts, is_left_out) == 0) continue;
    RETURN_IF_ERROR(BuildCopy(program, input, site, copies).status());
  }
  return packed;
}

absl::Status Submit(const std::string& names, const std::string& out, bool runs_tests,
                    const Site& site) {
  ASSIGN_OR_RETURN(const auto labs, LoadLabs(site.root));
  ASSIGN_OR_RETURN(const std::vector<Stage> stages, StagesNamed(names, labs));
  RETURN_IF_ERROR(OutputFile::Open("--out", out).status());
  ASSIGN_OR_RETURN(PlanInputs inputs, ReadInputs(stages, labs, site));
  FreshCopies copies;
  std::set<std::string> ties;
  ASSIGN_OR_RETURN(Texts files, BuildCopies(std::move(inputs), site, &copies, &ties));
  ASSIGN_OR_RETURN(const Course course, ReadCourse(site.root));
  RETURN_IF_ERROR(AddDocuments(DocumentsOf(course.markings, stages, StagesOf(labs)),
                               TopOfOwnFiles(site), &files));
  Paths packed;
  for (const auto& [path, text] : files) packed.push_back(TopOfOwnFiles(site) + "/" + path);
  RETURN_IF_ERROR(CheckIsNoInput("--out", out, packed));
  SubmitNote note = {.compiler = CompilerRelease()};
  for (const Stage& stage : stages) note.stages.push_back(stage.name);
  RETURN_IF_ERROR(Pack(files, note, out, site));
  Print(absl::StrCat("They build. Submit ", out, runs_tests ? ".\n" : ". No test has run.\n"));
  for (const Stage& stage : stages) {
    if (!runs_tests || InterruptSignal() != 0) break;
    if (stages.size() > 1) Print(stage.name + ": ");
    PrintTrial(stage, copies.at(stage.program), site);
  }
  PrintLines({ties.begin(), ties.end()});
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<int> SubmitCommand(const SubmitOptions& options, const Site& site) {
  const std::string stage = absl::AsciiStrToUpper(options.stage);
  const std::string out = options.out.empty() ? "handin-" + stage + ".zip" : options.out;
  const absl::Status status = Submit(stage, out, !options.no_tests, site);
  if (InterruptSignal() != 0) return kInterrupted + InterruptSignal();
  return status.ok() ? kPassed : Complain(status);
}

}  // namespace runner
