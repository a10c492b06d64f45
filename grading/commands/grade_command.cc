// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab grade PATH...` grades a class of submissions.

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "command_line/shell_word.h"
#include "grading/choices.h"
#include "grading/commands.h"
#include "grading/commands/grade_outcome.h"
#include "grading/commands/log_entries.h"
#include "grading/commands/output_checks.h"
#include "grading/commands/withdraw.h"
#include "grading/course_site.h"
#include "grading/find_submissions.h"
#include "grading/grade_class.h"
#include "grading/gradebook/policy/time_zone.h"
#include "grading/gradebook/semester.h"
#include "grading/gradebook/store/folder_lock.h"
#include "grading/gradebook/store/stored_exports.h"
#include "grading/hidden_places.h"
#include "grading/kept_branches.h"
#include "grading/make_plan.h"
#include "grading/migrations/old_store.h"
#include "grading/migrations/table_encodings.h"
#include "grading/parts.h"
#include "grading/reference_copies.h"
#include "grading/regrade.h"
#include "grading/reports/exports/class_junit.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/skeletons.h"
#include "grading/students/owners.h"
#include "grading/submissions/compile/machine_faults.h"
#include "grading/submissions/crypto.h"
#include "grading/tables/times.h"
#include "runner/results/terminal.h"
#include "runner/seeds.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Everything that is read and checked before the folder of the grades changes.
struct Prepared {
  GradeOptions options;
  Catalog catalog;  // all stages
  GradingPlan plan;
  SemesterTables tables;
  Store store;
  std::vector<DownloadRemarks> download_remarks;
};

int ExitCodeOf(const ClassGrades& grades) {
  const bool fault = std::ranges::any_of(grades.grades, [](const Grade& grade) {
    return !grade.results.fault.empty() || grade.results.faulty_tests() > 0;
  });
  return fault ? kFault : kPassed;
}

using CommitOfStage =
    std::tuple<std::string, std::string, std::string>;  // submission, stage, commit

// The commits that the grades need, now or after a withdrawal of the entries that have graded other
// commits than `own`. Recording a commit that is graded already costs no runs.
absl::StatusOr<std::set<NeededCommit>> NeededCommits(const Prepared& prepared,
                                                     const std::set<CommitOfStage>& own) {
  ASSIGN_OR_RETURN(Store store, ReadStore(prepared.options.out));
  std::set<NeededCommit> needed = CountSemester(prepared.catalog, prepared.tables, store).commits;
  size_t others = 0;
  for (StoredResult& result : store.results) {
    const auto& stages = prepared.plan.catalog.stages;
    if (std::ranges::count(stages, result.stage(), &Stage::name) == 0) continue;
    others += std::erase_if(result.receipts, [&](const Receipt& it) {
      return !it.ref.empty() && !own.contains({result.submission, result.stage(), it.commit});
    });
  }
  std::erase_if(store.results, [](const StoredResult& it) { return it.receipts.empty(); });
  if (others > 0) needed.merge(CountSemester(prepared.catalog, prepared.tables, store).commits);
  return needed;
}

// For each of the submissions that needs one, an earlier commit that is not among the `tried` ones.
absl::StatusOr<std::vector<SubmissionPath>> NextCommits(
    const Prepared& prepared, const std::vector<SubmissionPath>& submissions,
    std::set<NeededCommit>* tried) {
  const std::string& out = prepared.options.out;
  std::map<std::string, SubmissionPath> repositories;
  std::set<CommitOfStage> own;
  ASSIGN_OR_RETURN(const GradingLog log, ReadLog(out));
  for (const SubmissionPath& from : submissions) {
    if (IsStored(from, out)) continue;  // it has no history
    ASSIGN_OR_RETURN(const LogRecords records, ReadRecords(out, from.name, log));
    for (const LogRecord& record : records) {
      if (record.receipts.empty() || record.receipts.front().ref.empty()) continue;
      repositories[from.name] = from;
      if (std::ranges::count(record.entries, prepared.options.entry) > 0)
        own.emplace(from.name, record.stage, record.receipts.front().commit);
    }
  }
  std::vector<SubmissionPath> next;
  if (repositories.empty()) return next;
  ASSIGN_OR_RETURN(const auto all_needed, NeededCommits(prepared, own));
  for (const NeededCommit& needed : all_needed) {
    const auto found = repositories.find(needed.submission);
    if (found == repositories.end() || tried->contains(needed) ||
        std::ranges::count(prepared.plan.catalog.stages, needed.stage, &Stage::name) == 0) {
      continue;
    }
    SubmissionPath& from = found->second;
    if (from.git.commit.empty()) from.git.commit = needed.commit;
    if (from.git.commit != needed.commit) continue;
    from.stages.push_back(needed.stage);
    tried->insert(needed);
  }
  for (const auto& [name, from] : repositories) {
    if (!from.stages.empty()) next.push_back(from);
  }
  return next;
}

// The stored submissions that have further versions of these submissions' students, in the stages of
// the plan. At Gradescope, each version has another name.
absl::StatusOr<std::vector<SubmissionPath>> OtherVersions(
    const Prepared& prepared, const std::vector<SubmissionPath>& submissions) {
  const std::string& out = prepared.options.out;
  if (prepared.options.part > 0) {  // other parts may be writing the results of all other names
    if (IsStored(submissions.front(), out)) return std::vector<SubmissionPath>();
    return std::vector{StoredSubmission(submissions.front().name, out)};
  }
  ASSIGN_OR_RETURN(const Store store, ReadStore(out));
  Semester semester = CountSemester(prepared.catalog, prepared.tables, store);
  std::set<size_t> students;
  for (const SubmissionPath& from : submissions) {
    const std::vector<size_t>& senders = semester.students_of[from.name];
    students.insert(senders.begin(), senders.end());
  }
  std::map<std::pair<size_t, std::string>, std::vector<std::string>> versions;  // by student, stage
  for (const StoredResult& result : store.results) {
    if (std::ranges::count(prepared.plan.catalog.stages, result.stage(), &Stage::name) == 0)
      continue;
    for (const size_t student : semester.students_of[result.submission]) {
      if (students.contains(student))
        versions[{student, result.stage()}].push_back(result.submission);
    }
  }
  std::set<std::string> names;
  for (const auto& [key, of_student] : versions) {
    if (of_student.size() > 1) names.insert(of_student.begin(), of_student.end());
  }
  // A regrade of stored files has taken all versions of its name already.
  for (const SubmissionPath& from : submissions) {
    if (IsStored(from, out)) names.erase(from.name);
  }
  std::vector<SubmissionPath> stored;
  for (const std::string& name : names) stored.push_back(StoredSubmission(name, out));
  return stored;
}

// Grades the submissions, then the stored versions that compete with them, and then the earlier
// commits that their grades need.
absl::StatusOr<GradedClass> GradeAll(const Prepared& prepared,
                                     const std::vector<SubmissionPath>& submissions,
                                     const Site& site, const Sandbox& sandbox) {
  const GradeOptions& options = prepared.options;
  if (sandbox.kind() != Sandbox::Kind::kBubblewrap) Print(NoSandboxNotice() + "\n");
  // All temporary files are below this folder and are deleted with it, even if the grading of a
  // submission is interrupted.
  ASSIGN_OR_RETURN(const auto scratch, ScratchFolder::Make());
  setenv("TMPDIR", scratch.path().c_str(), 1);
  ASSIGN_OR_RETURN(const auto jobs, ParseJobs(options.campaign.jobs));
  ASSIGN_OR_RETURN(const auto shared, ScratchFolder::Make());
  GradingPlan plan = prepared.plan;
  plan.entry = options.entry;
  plan.shared_folder = shared.path();
  if (sandbox.kind() == Sandbox::Kind::kBubblewrap) plan.kept_folder = options.out + "/objects";
  ClassProgress progress(absl::Now());
  CatchInterrupts();
  GradedClass all;
  for (const SubmissionPath& from : submissions) all.kept.insert(from.name);
  const auto grade = [&](const std::vector<SubmissionPath>& round) -> absl::Status {
    if (round.empty()) return absl::OkStatus();
    ASSIGN_OR_RETURN(const auto graded,
                     GradeClass(plan, round, jobs, options.out, site, sandbox, &progress));
    for (const SubmissionPath& from : round) {
      if (!graded.kept.contains(from.name)) all.kept.erase(from.name);
    }
    all.remarks.insert(all.remarks.end(), graded.remarks.begin(), graded.remarks.end());
    all.has_fault |= graded.has_fault;
    return absl::OkStatus();
  };
  RETURN_IF_ERROR(grade(submissions));
  ASSIGN_OR_RETURN(const auto other_versions, OtherVersions(prepared, submissions));
  RETURN_IF_ERROR(grade(other_versions));
  std::set<NeededCommit> tried;
  while (true) {
    ASSIGN_OR_RETURN(const auto commits, NextCommits(prepared, submissions, &tried));
    if (commits.empty()) return all;
    RETURN_IF_ERROR(grade(commits));
  }
}

absl::Status WriteRequestedFiles(const GradeOptions& options, const ClassGrades& grades) {
  const auto write = [](const char* option, const std::string& path,
                        const std::string& text) -> absl::Status {
    const PrivateOutput private_output(FolderOfFile(path));
    ASSIGN_OR_RETURN(auto file, OutputFile::Open(option, path));
    return file.Write(text);
  };
  const CampaignOptions& paths = options.campaign;
  if (!paths.json.empty()) RETURN_IF_ERROR(write("--json", paths.json, ClassJson(grades)));
  if (!paths.junit.empty()) RETURN_IF_ERROR(write("--junit", paths.junit, ClassJunit(grades)));
  return absl::OkStatus();
}

absl::Status CheckRequestedFiles(const GradeOptions& options,
                                 const std::vector<SubmissionPath>& submissions) {
  std::vector<std::string> inputs;
  for (const StageSeeds& seeds : options.chosen.seeds) inputs.push_back(seeds.key);
  for (const SubmissionPath& from : submissions) inputs.push_back(from.path);
  for (const std::string& path : options.submissions) {
    // A folder of submissions may also have the file of an earlier command.
    if (std::error_code ignored; !std::filesystem::is_directory(path, ignored))
      inputs.push_back(path);
  }
  RETURN_IF_ERROR(CheckOutputFile("--json", options.campaign.json, options.out, inputs));
  return CheckOutputFile("--junit", options.campaign.junit, options.out, inputs);
}

// Counts all grades of the folder, and writes the reports. Only then is the entry finished.
absl::StatusOr<Semester> Finish(const Prepared& prepared, const Site& site, bool ends_entry) {
  const std::string& out = prepared.options.out;
  ASSIGN_OR_RETURN(Store store, ReadStore(out));
  if (ends_entry) {
    store.log[prepared.options.entry - 1].is_finished = true;
    store.remarks = RemarksOfLog(store.log, out);
  }
  store.settings = prepared.store.settings;
  if (prepared.options.withdraw) NoteChoicesThatCount(&store);
  Semester semester = CountSemester(prepared.catalog, prepared.tables, store);
  const Course& course = prepared.catalog.course;
  ASSIGN_OR_RETURN(const Skeletons skeletons, ReadSkeletons(site, course, semester.grades, out));
  ASSIGN_OR_RETURN(semester.copies, FindReferenceCopies(semester.grades, store, out));
  // This comes before the writes, after which no command could find the changes again.
  Print(ChangesText(semester, FirstScores::kOmitted));
  PostponeOtherNotices(StagesAtHand(prepared.plan.catalog.stages, semester.grades), &semester);
  ASSIGN_OR_RETURN(ExportRecord record, ReadExportRecord(out, store));
  RETURN_IF_ERROR(WriteSemester(&semester, store, std::move(record), out, {}, skeletons));
  RETURN_IF_ERROR(KeepSkeletons(skeletons, course, out));
  RETURN_IF_ERROR(WriteRequestedFiles(prepared.options, semester.grades));
  if (ends_entry) RETURN_IF_ERROR(WriteLog(out, store.log));
  return semester;
}

absl::StatusOr<int> SavePlan(const GradeOptions& options, const GradingPlan& plan,
                             const std::vector<SubmissionPath>& submissions) {
  RETURN_IF_ERROR(WriteParts(options, plan, submissions));
  using command_line::ForShell;
  const std::string out = ForShell(options.out);
  const auto command = [&](const char* script) {
    return absl::StrCat("  ", ForShell(Site::Find().root + "/grading/cluster/" + script), " ", out,
                        "\n");
  };
  Print(absl::StrCat(Plural(std::ssize(submissions), "part"),
                     ". Grade with one of these commands:\n", command("slurm.sh"),
                     command("parallel.sh"), "  ./lab grade --part K --out ", out,
                     "    for each K from 1 to ", submissions.size(),
                     ", and then ./lab grade --merge --out ", out, "\n"));
  return kPassed;
}

absl::StatusOr<int> Merge(const Prepared& prepared, const Site& site) {
  const std::string& out = prepared.options.out;
  ASSIGN_OR_RETURN(const std::vector<int> left, PartsLeft(out));
  ASSIGN_OR_RETURN(const Semester semester, Finish(prepared, site, /*ends_entry=*/left.empty()));
  PrintOutcome(prepared.plan.catalog.stages, semester, {}, {}, prepared.options.out);
  if (left.empty()) {
    Print(absl::StrCat("All parts are graded: see ", out, "/grades.html\n"));
    return ExitCodeOf(semester.grades);
  }
  return absl::UnavailableError(
      absl::StrCat(left.size() == 1 ? "1 part is" : absl::StrCat(left.size(), " parts are"),
                   " not graded yet: ", absl::StrJoin(left, ","),
                   ". Grade them, and merge again. The reports include all other parts."));
}

// The students of an export from Gradescope have seen the points of an autograder.
void QuestionSeeds(const std::vector<SubmissionPath>& submissions, const Prepared& prepared) {
  const auto is_from_gradescope = [](const SubmissionPath& it) {
    return !GradescopesName(it.name).empty();
  };
  if (std::ranges::none_of(submissions, is_from_gradescope)) return;
  if (!DiffersFromAutograder(prepared.options, prepared.catalog.course)) return;
  Print(
      "The autograder may have run other seeds, so students may have seen other points on "
      "Gradescope. To get those points, pass its --key and --seeds.\n");
}

absl::Status Prepare(const Site& site, Prepared* prepared) {
  GradeOptions& options = prepared->options;
  const bool has_plan = options.part > 0 || options.merge;
  if (options.submissions.empty() && !has_plan && !options.withdraw) {
    return absl::InvalidArgumentError(
        "specify the submissions, as in `./lab grade submissions/ --stages 2A --out grades/`. "
        "`./lab grade --reference` grades this tree.");
  }
  if (options.out.empty()) {
    return absl::InvalidArgumentError(
        "the folder for the grades is missing: add --out, as in --out grades/.");
  }
  absl::StatusOr<std::string> version = std::string();
  if (has_plan) version = ReadPlan(&options);
  if (!version.ok()) return version.status();
  RETURN_IF_ERROR(CheckFolderForGrades(options.out));
  // The plan has checked the folder for its parts.
  ASSIGN_OR_RETURN(prepared->store, options.part > 0 ? Store() : ReadStore(options.out));
  ASSIGN_OR_RETURN(options.stages, ChooseStages(options, prepared->store, site));
  ASSIGN_OR_RETURN(prepared->catalog, LoadCatalog(site));
  const Course& course = prepared->catalog.course;
  ASSIGN_OR_RETURN(const Remarks on_zone, UseTimeZone(course, prepared->store, options.out));
  if (!has_plan) {
    ASSIGN_OR_RETURN(options.chosen, MakeChoices(options, prepared->catalog, prepared->store));
  }
  // The plan tries the compiler, so it notices if a hidden folder has parts of it.
  HideStaffFiles(site, course);
  HideGrades(options.out);
  for (const StageSeeds& seeds : options.chosen.seeds) HideFromSandbox(seeds.key);
  for (const std::string& path : options.submissions) HideSubmission(path);
  if (!options.withdraw)
    RETURN_IF_ERROR(MakePlan(options, site, prepared->catalog, &prepared->plan));
  RETURN_IF_ERROR(AddUnbuiltStages(site, &prepared->catalog));
  if (has_plan && *version != VersionOf(prepared->plan)) {
    return absl::FailedPreconditionError(
        "the plan was made with different tests or a different compiler, so the grades could "
        "differ. Create the plan again, and use the same tests and compiler on all machines.");
  }
  RETURN_IF_ERROR(CheckTableEncodings(prepared->store.settings.remarks, options.out, ""));
  ASSIGN_OR_RETURN(prepared->tables, ReadTables(prepared->catalog, options.out, ""));
  std::ranges::copy(on_zone, std::back_inserter(prepared->tables.remarks));
  if (has_plan || options.withdraw) return absl::OkStatus();
  return CheckTestsOfCourse(site, options.stages);
}

absl::StatusOr<std::vector<SubmissionPath>> FindAll(Prepared* prepared) {
  const GradeOptions& options = prepared->options;
  if (options.merge) return std::vector<SubmissionPath>();
  if (options.part == 0) {
    auto found = FindNamedSubmissions(options, prepared->catalog.labs, &prepared->download_remarks);
    for (const DownloadRemarks& it : prepared->download_remarks)
      std::ranges::copy(it.remarks, std::back_inserter(prepared->tables.remarks));
    return found;
  }
  ASSIGN_OR_RETURN(auto part, ReadPart(options.out, options.part));
  return std::vector<SubmissionPath>{std::move(part)};
}

// A new row of a table is about the files and results that count now, and not about the next ones.
absl::Status KeepDecisions(const Prepared& prepared) {
  const SemesterTables& tables = prepared.tables;
  if (tables.marks.empty() && std::ranges::all_of(tables.rules, &PolicyRow::is_about_lateness))
    return absl::OkStatus();
  return WriteDecisions(prepared.options.out,
                        CountSemester(prepared.catalog, prepared.tables, prepared.store).decisions);
}

// Stores what must not depend on the results that are about to change.
absl::Status PrepareFolder(const Prepared& prepared, const Site& site) {
  const std::string& out = prepared.options.out;
  RETURN_IF_ERROR(RememberCourse(site, out));
  const FreeDaysOrder kept = KeptOrder(prepared.catalog, prepared.tables, prepared.store);
  RETURN_IF_ERROR(WriteFreeDaysOrder(out, kept));
  RETURN_IF_ERROR(ConvertStore(out, prepared.store));
  return KeepDecisions(prepared);
}

absl::StatusOr<int> GradeAndReport(const Prepared& prepared,
                                   const std::vector<SubmissionPath>& submissions, const Site& site,
                                   const Sandbox& sandbox) {
  const GradeOptions& options = prepared.options;
  const absl::Time start = absl::Now();
  const absl::StatusOr<GradedClass> graded = GradeAll(prepared, submissions, site, sandbox);
  if (absl::IsCancelled(graded.status())) {
    Print("Interrupted. Run the same command again to resume.\n");
    return kInterrupted + InterruptSignal();
  }
  if (!graded.ok()) return graded.status();
  for (const std::string& remark : TextsOf(graded->remarks)) Print(PlainText(remark) + "\n");
  if (options.part > 0) {
    if (graded->has_fault) return kFault;  // the part stays to be done
    Print(absl::StrCat(submissions[0].name, " is graded; --merge counts the points.\n"));
    RETURN_IF_ERROR(RemovePart(options.out, options.part));
    return kPassed;
  }
  ASSIGN_OR_RETURN(const Semester semester, Finish(prepared, site, /*ends_entry=*/true));
  PrintOutcome(prepared.plan.catalog.stages, semester, submissions, graded->kept,
               prepared.options.out);
  if (const int64_t until = semester.secret_seeds.LastSecond(); until != 0) {
    Print(absl::StrCat("Work may be handed in until ", TimeText(until),
                       ", so the students' reports hide its seeds. Afterwards, `./lab export all ",
                       command_line::ForShell(options.out), "` adds them.\n"));
  }
  Print(absl::StrFormat("%d graded in %.0f s: see %s\n", submissions.size(),
                        absl::ToDoubleSeconds(absl::Now() - start),
                        (std::filesystem::path(options.out) / "grades.html").string()));
  return graded->has_fault ? kFault : ExitCodeOf(semester.grades);
}

absl::StatusOr<int> WithdrawAndReport(const GradeOptions& given, Prepared prepared,
                                      const Site& site) {
  RETURN_IF_ERROR(CheckRequestedFiles(given, {}));
  if (!prepared.store.log.empty()) RETURN_IF_ERROR(PrepareFolder(prepared, site));
  ASSIGN_OR_RETURN(const Withdrawal withdrawal, Withdraw(given, prepared.catalog));
  prepared.plan.catalog.stages = withdrawal.stages;
  ASSIGN_OR_RETURN(const Semester semester, Finish(prepared, site, /*ends_entry=*/false));
  PrintOutcome(withdrawal.stages, semester, {}, {}, given.out);
  Print(PlainText(withdrawal.text));
  return kPassed;
}

absl::Status LogCommand(const GradeOptions& given, int64_t submissions, Prepared* prepared) {
  ASSIGN_OR_RETURN(LogEntry entry,
                   EntryOf(given, prepared->catalog.course, prepared->plan.catalog.stages));
  entry.submissions = submissions;
  entry.remarks = prepared->download_remarks;
  ASSIGN_OR_RETURN(prepared->options.entry, BeginEntry(entry, prepared->store, given.out));
  Print(absl::StrCat("This grading is entry ", prepared->options.entry, " of the log.\n"));
  return absl::OkStatus();
}

absl::StatusOr<int> GradeInFolder(const GradeOptions& given, const Site& site) {
  Prepared prepared = {.options = given};
  const GradeOptions& options = prepared.options;
  RETURN_IF_ERROR(Prepare(site, &prepared));
  if (options.withdraw) return WithdrawAndReport(given, std::move(prepared), site);
  const FoundSandbox found =
      options.merge ? FoundSandbox{Sandbox(Sandbox::Kind::kNone)} : FindSandbox();
  ASSIGN_OR_RETURN(std::vector<SubmissionPath> submissions, FindAll(&prepared));
  RETURN_IF_ERROR(CheckSandbox(found, options.no_sandbox));
  RETURN_IF_ERROR(CheckRequestedFiles(options, submissions));
  for (const SubmissionPath& from : submissions) HideSubmission(from.path);
  if (options.part == 0) {
    prepared.store.settings.strategy = prepared.plan.strategy;
    RETURN_IF_ERROR(KeepChoices(options, prepared.catalog.course, &prepared.store.settings));
    RETURN_IF_ERROR(PrepareFolder(prepared, site));
    if (!options.merge) {
      RETURN_IF_ERROR(KeepBranches(options, prepared.plan.catalog.stages, &submissions));
      RETURN_IF_ERROR(LogCommand(given, std::ssize(submissions), &prepared));
    }
    QuestionSeeds(submissions, prepared);
  }
  prepared.store.results.clear();  // the processes that grade need no copy of them
  if (options.merge) return Merge(prepared, site);
  if (options.plan) return SavePlan(options, prepared.plan, submissions);
  return GradeAndReport(prepared, submissions, site, found.sandbox);
}

absl::StatusOr<int> GradeUnderLock(const GradeOptions& options, const Site& site) {
  FolderLock lock(options.out,
                  options.part > 0 ? FolderLock::Use::kShared : FolderLock::Use::kAlone);
  RETURN_IF_ERROR(lock.status());
  absl::StatusOr<int> code = GradeInFolder(options, site);
  if (code.ok()) lock.KeepFile();
  return code;
}

}  // namespace

absl::StatusOr<int> GradeCommand(const GradeOptions& options, const Site& site) {
  const PrivateOutput private_output(options.out);
  // The folder must be there for its lock. A refused command leaves no empty one.
  const absl::StatusOr<bool> existed = PathExists(options.out);
  if (!options.out.empty()) RETURN_IF_ERROR(MakeFolder("--out", options.out));
  RETURN_IF_ERROR(existed.status());
  absl::StatusOr<int> code = GradeUnderLock(options, site);
  std::error_code is_not_empty;
  if (!*existed) std::filesystem::remove(options.out, is_not_empty);
  return code;
}

}  // namespace grading
