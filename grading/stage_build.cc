// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/stage_build.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/gradebook/named_student.h"
#include "grading/gradebook/store/stored_reports.h"
#include "grading/hidden_places.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"
#include "grading/submissions/compile/machine_faults.h"
#include "grading/submissions/file_names.h"
#include "runner/documents/documents.h"
#include "runner/documents/submit_note.h"
#include "runner/results/terminal.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace grading {
namespace {

using FilePaths = std::vector<std::string>;

// Does a given file include the header of this file? Then its lab cannot be built without it.
bool IsUsedByGivenFiles(const std::string& path, const SourceSet& source_set, const Site& site) {
  const std::string header = absl::StrCat("\"", path.substr(0, path.rfind('.')), ".h\"");
  return std::ranges::any_of(source_set.files, [&](const std::string& given) {
    return absl::StrContains(ReadTextFile(InTree(site.root, given)).value_or(""), header);
  });
}

absl::StatusOr<EditableFile> DescribeFile(const std::string& path, const std::vector<Lab>& labs,
                                          const SourceSet& source_set, const Site& site) {
  ASSIGN_OR_RETURN(std::string skeleton, ReadSkeleton(site.root, path));
  const bool is_optional = std::ranges::count(source_set.replaceable, path) > 0;
  return EditableFile{.path = path,
                      .required = !is_optional && IsUsedByGivenFiles(path, source_set, site),
                      .is_needed = false,
                      .skeleton = std::move(skeleton),
                      .given = LabOf(labs, ParentOf(path) + "_tests").manifest.given,
                      .is_optional = is_optional};
}

// Builds a lab again and again, with the files of fewer stages each time.
class StageBuilder {
 public:
  StageBuilder(const Lab& lab, FilePaths listed, StudentBuildRequest request)
      : lab_(lab), listed_(std::move(listed)), request_(std::move(request)) {}

  // The skeleton stands in for optional files, and for files of the stages after `last`.
  absl::StatusOr<StudentBuild> Build(int last, const Sandbox& sandbox) {
    StudentBuildRequest request = request_;
    for (const std::string& path : listed_) {
      const bool is_known = std::ranges::count(request.source_set.replaceable, path) > 0;
      const bool is_taken = std::ranges::count(request.taken, path) > 0;
      if (!is_known && !is_taken && Need(path) > last)
        request.source_set.replaceable.push_back(path);
    }
    // A broken source stays broken as long as its headers stay.
    const bool is_same = request.taken == tried_.taken &&
                         request.source_set.replaceable == tried_.source_set.replaceable;
    if (has_tried_ && (is_same || (!failed_.broken.empty() && !headers_changed_))) return failed_;
    tried_ = request;
    has_tried_ = true;
    ASSIGN_OR_RETURN(StudentBuild build, BuildStudent(request, sandbox));
    failed_ = build;
    headers_changed_ = false;
    if (!build.outcome.ok || left_out_.empty()) return build;
    build.findings.push_back(
        {.kind = "later-stage",
         .text = absl::StrCat("The submission builds only without the files of later stages, so "
                              "the given ones are used: ",
                              absl::StrJoin(left_out_, ", "), ".")});
    return build;
  }

  // Drops the files of the last stage that has any, or of the stage `last`. Returns that stage.
  int DropLastStage(int last) {
    for (const std::string& path : request_.taken) last = std::max(last, Need(path));
    for (const std::string& path : listed_)
      headers_changed_ |= IsHeader(path) && Need(path) == last;
    std::erase_if(request_.taken, [&](const std::string& path) {
      if (Need(path) != last) return false;
      if (path == failed_.broken) failed_.broken.clear();
      left_out_.push_back(path);
      return true;
    });
    return last;
  }

 private:
  int Need(const std::string& path) const { return FirstNeed(lab_, path); }

  const Lab& lab_;
  const FilePaths listed_;
  StudentBuildRequest request_;
  FilePaths left_out_;
  bool has_tried_ = false;
  StudentBuildRequest tried_;  // the last request, and its result
  StudentBuild failed_;
  bool headers_changed_ = false;
};

// Adds a possible reason for a failed build that is not the student's fault.
void CompareCompilers(const Submission& submission, std::vector<Finding>* findings) {
  if (submission.note.compiler.empty()) return;
  const std::string ours = CompilerRelease();
  if (ours.empty() || ours == submission.note.compiler) return;
  findings->insert(findings->begin(),
                   {Finding::Severity::kError, kOtherCompiler,
                    absl::StrCat("The submission was packed with ", submission.note.compiler,
                                 " but graded with ", ours,
                                 ", so the compiler may be the cause of the failed build.")});
}

// Builds one selection of a submission's files.
absl::StatusOr<LabBuild> BuildSelection(const GradingPlan& plan, std::vector<Stage> stages,
                                        const Submission& submission, const std::string& folder,
                                        const Site& site, const Sandbox& sandbox) {
  LabBuild built = {.submission = &submission, .folder = folder};
  std::erase_if(stages, [&](const Stage& stage) {
    return !IsComplete(submission.files, plan.editable, stage.name);
  });
  if (stages.empty()) return built;
  const Lab& lab = LabOf(plan.catalog.labs, stages[0].program);
  StudentBuildRequest request = {.files = folder,
                                 .added = submission.added,
                                 .untouched = submission.untouched,
                                 .tree = site.root,
                                 .source_set = SourceSetOfStage(plan, stages[0], site),
                                 .library = absl::StrCat(folder, "/", lab.folder, ".so"),
                                 .node_host = site.NodeHostPath(),
                                 .on_compile = plan.on_compile,
                                 .shared_folder = plan.shared_folder,
                                 .kept_folder = plan.kept_folder,
                                 .jobs = plan.jobs,
                                 .deadline = plan.budget.deadline()};
  for (const TakenFile& file : FilesOfLab(submission, request.source_set))
    request.taken.push_back(file.path);
  StageBuilder builder(lab, StudentsFiles(plan.catalog.labs, request.source_set), request);
  // After each failure, the files of the last stage go, and with them the stages that need them.
  while (!stages.empty()) {
    const int last = StageNumber(lab, stages.back().name);
    ASSIGN_OR_RETURN(StudentBuild build, builder.Build(last, sandbox));
    if (!build.outcome.ok) {
      build.findings.insert(build.findings.begin(), submission.excuses.begin(),
                            submission.excuses.end());
      CompareCompilers(submission, &build.findings);
    }
    // A function that is missing only because its file was dropped is not the cause to report.
    const bool is_telling = build.outcome.ok || !build.broken.empty();
    for (const Stage& stage : stages) {
      if (is_telling || !built.stages.contains(stage.name)) built.stages[stage.name] = build;
    }
    if (build.outcome.ok) {
      ASSIGN_OR_RETURN(auto isolation, Isolation::Make(site, sandbox, request.library));
      built.isolation.emplace(std::move(isolation));
      break;
    }
    const int dropped = builder.DropLastStage(last);
    std::erase_if(stages, [&](const Stage& it) { return StageNumber(lab, it.name) >= dropped; });
  }
  return built;
}

size_t BuiltStages(const LabBuild& built) {
  return std::ranges::count_if(built.stages, [](const auto& it) { return it.second.outcome.ok; });
}

// In GRADES/submissions/, a student's login stands for their folder. Any other path stays as it is.
absl::StatusOr<std::string> WithoutLogin(const std::string& path) {
  namespace fs = std::filesystem;
  const fs::path folder = (fs::path(path) / "").parent_path();
  const std::string out_dir = folder.parent_path() / "..";
  const bool may_be_login = folder.parent_path().filename() == "submissions" && !fs::exists(folder);
  if (!may_be_login || !fs::exists(out_dir + "/grades.json")) return path;
  ASSIGN_OR_RETURN(const ClassGrades grades, ReadClass(out_dir));
  const absl::StatusOr<const Grade*> grade = FindNamedStudent(grades, folder.filename());
  if (grade.ok()) return (folder.parent_path() / (*grade)->submission).string();
  if (!absl::IsNotFound(grade.status())) return grade.status();
  return absl::InvalidArgumentError(absl::StrCat("no submission in ", folder.parent_path().string(),
                                                 " ", grade.status().message()));
}

// The folder with the files of the test's stage. For a folder of grades, also sets the Raft as it was graded.
absl::StatusOr<std::string> FolderToReplay(const std::string& path, const Test& test,
                                           GradingPlan* plan) {
  // Only a folder of grades is trusted to say what was graded.
  if (!std::filesystem::exists(path + "/../../grades.json")) return path;
  const std::string folder = absl::StrCat(path, "/files/", test.stage);
  if (!std::filesystem::exists(folder)) {
    return absl::InvalidArgumentError(
        absl::StrCat("--submission ", path, ": nothing of ", test.stage, " was graded there."));
  }
  const auto grade = ReadGradeFile(path + "/grade.json", "");
  if (!grade.ok()) return folder;
  plan->reference_raft = grade->raft == "reference";
  const auto lacked_assertions = [](const Finding& it) {
    return it.kind == kWithoutAssertions || it.kind == kStaleAssertion;
  };
  if (std::ranges::any_of(FindingsOfStage(grade->findings, test.stage), lacked_assertions))
    Print("These files were graded without their assertions, so this replay may differ.\n");
  return folder;
}

}  // namespace

SourceSet SourceSetOfStage(const GradingPlan& plan, const Stage& stage, const Site& site) {
  const std::vector<Lab>& labs = plan.catalog.labs;
  return SourceSetOf(labs, LabOf(labs, stage.program), plan.reference_raft, site.root);
}

absl::StatusOr<std::vector<EditableFile>> SelectEditable(const GradingPlan& plan,
                                                         const Site& site) {
  std::vector<EditableFile> editable;
  for (const Stage& stage : plan.catalog.stages) {
    const Lab& lab = LabOf(plan.catalog.labs, stage.program);
    const SourceSet source_set = SourceSetOfStage(plan, stage, site);
    for (const std::string& path : StudentsFiles(plan.catalog.labs, source_set)) {
      auto file = std::ranges::find(editable, path, &EditableFile::path);
      if (file == editable.end()) {
        ASSIGN_OR_RETURN(EditableFile described,
                         DescribeFile(path, plan.catalog.labs, source_set, site));
        file = editable.insert(file, std::move(described));
      }
      if (FirstNeed(lab, path) > StageNumber(lab, stage.name)) continue;
      file->is_needed = true;
      file->stages.push_back(stage.name);
    }
  }
  return editable;
}

absl::StatusOr<Submission> TakeForPlan(const GradingPlan& plan, const SubmissionPath& from,
                                       const Site& site, const Sandbox& sandbox,
                                       const std::string& folder) {
  std::set<std::string> ours;
  for (const Stage& stage : plan.catalog.stages) {
    const FilePaths given = GivenFiles(SourceSetOfStage(plan, stage, site), site.root);
    ours.insert(given.begin(), given.end());
  }
  const Catalog& catalog = plan.catalog;
  return TakeSubmission(
      from, plan.editable, sandbox, folder, ours,
      DocumentsOf(catalog.course.markings, catalog.stages, StagesOf(catalog.labs)));
}

std::vector<TakenFile> FilesOfLab(const Submission& submission, const SourceSet& source_set) {
  const auto is_reached = [&](const std::string& path) {
    return std::ranges::any_of(submission.outside, [&](const auto& of_lab) {
      return std::ranges::count(source_set.folders, of_lab.first) > 0 &&
             of_lab.second.contains(path);
    });
  };
  std::vector<TakenFile> files;
  for (const TakenFile& file : submission.files) {
    if (IsInReference(source_set, file.path)) continue;
    if (IsStudents(source_set, file.path) || is_reached(file.path)) files.push_back(file);
  }
  return files;
}

absl::StatusOr<LabBuild> BuildLab(const GradingPlan& plan, const std::vector<Stage>& stages,
                                  const Submission& submission, const std::string& folder,
                                  const Site& site, const Sandbox& sandbox) {
  const auto build = [&](const Submission& selection, const std::string& files) {
    return BuildSelection(plan, stages, selection, files, site, sandbox);
  };
  if (submission.as_written == nullptr) return build(submission, folder);
  absl::StatusOr<LabBuild> written =
      build(*submission.as_written, absl::StrCat(folder, "/", kAsWritten));
  if (!written.ok() || BuiltStages(*written) == stages.size()) return written;

  const SourceSet source_set = SourceSetOfStage(plan, stages[0], site);
  const std::vector<TakenFile> plain_files = FilesOfLab(*submission.as_written, source_set);
  const std::vector<TakenFile> guessed_files = FilesOfLab(submission, source_set);
  if (guessed_files == plain_files) return written;
  absl::StatusOr<LabBuild> guessed = build(submission, folder);
  if (!guessed.ok() || BuiltStages(*guessed) > BuiltStages(*written)) return guessed;
  // Both have failed. If the guesses have repaired a name, their error is the one that remains.
  const bool has_repair = std::ranges::any_of(guessed_files, [&](const TakenFile& file) {
    return std::ranges::count(plain_files, file) == 0;
  });
  const bool is_tie = BuiltStages(*guessed) == BuiltStages(*written);
  return is_tie && has_repair ? std::move(guessed) : std::move(written);
}

absl::StatusOr<Isolation> BuildServers(const std::string& path, bool no_sandbox, const Test& test,
                                       const Site& site) {
  const FoundSandbox available = FindSandbox();
  RETURN_IF_ERROR(CheckSandbox(available, no_sandbox));
  const Sandbox& sandbox = available.sandbox;
  GradingPlan plan;
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site));
  ASSIGN_OR_RETURN(plan.catalog, SelectStages(catalog, test.stage));
  ASSIGN_OR_RETURN(const std::string folder, WithoutLogin(path));
  ASSIGN_OR_RETURN(const std::string from, FolderToReplay(folder, test, &plan));
  ASSIGN_OR_RETURN(plan.editable, SelectEditable(plan, site));
  FilePaths paths;
  for (const EditableFile& file : plan.editable) paths.push_back(file.path);
  ASSIGN_OR_RETURN(const auto found, FindSubmissions(from, paths));
  if (found.submissions.size() != 1) {
    return absl::InvalidArgumentError(absl::StrCat(
        "--submission ", path, " has ", found.submissions.size(), " submissions: specify one."));
  }
  HideStaffFiles(site, catalog.course);
  HideSubmission(folder);
  HideSubmission(found.submissions[0].path);
  std::error_code is_absent;
  for (auto above = std::filesystem::canonical(folder, is_absent); above.has_relative_path();
       above = above.parent_path()) {
    if (std::filesystem::exists(above / "grades.json", is_absent)) HideGrades(above);
  }
  std::fprintf(stderr, "compiling the submission %s sandbox\n",
               available.warning.empty() ? "in the" : "without a");
  ProgressBar bar(1);
  plan.on_compile = [&](int done, int all) {
    bar.ShowWork(absl::StrCat("compiling, ", done, " of ", all, " files"));
  };
  ASSIGN_OR_RETURN(const auto scratch, ScratchFolder::Make());
  ASSIGN_OR_RETURN(const auto taken,
                   TakeForPlan(plan, found.submissions[0], site, sandbox, scratch.path()));
  ASSIGN_OR_RETURN(auto built,
                   BuildLab(plan, plan.catalog.stages, taken, scratch.path(), site, sandbox));
  if (built.isolation.has_value()) return *std::move(built.isolation);
  for (const Finding& finding : built.submission->findings) {
    if (finding.severity != Finding::Severity::kError) continue;
    return absl::InvalidArgumentError(absl::StrCat(path, ": ", finding.text));
  }
  return absl::InvalidArgumentError(
      absl::StrCat(path, " does not compile:\n", built.stages[test.stage].outcome.output));
}

}  // namespace grading
