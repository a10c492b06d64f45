// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/withdraw.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "command_line/shell_word.h"
#include "grading/grading_log.h"
#include "grading/regrade.h"
#include "grading/stage_build.h"
#include "grading/tables/folders.h"
#include "grading/tables/times.h"
#include "grading/term/result_document.h"
#include "grading/term/store.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// ---- Which of the logged gradings does the command repeat? ----

// The entries of one run of `./lab grade`, by the names of its submissions.
using ClassGrading = std::map<std::string, LoggedGrading>;
using ClassGradings = std::map<int64_t, ClassGrading>;  // by their start

const std::string& CommandOf(const ClassGrading& grading) {
  return grading.begin()->second.command;
}

bool HasSameOptions(const LoggedGrading& one, const LoggedGrading& other) {
  const auto options_of = [](const std::string& command) {
    return command.substr(command.find(' ') + 1);
  };
  return options_of(one.command) == options_of(other.command);
}

// An interrupted command has not read all uploads. Moodle's times come with its worksheet, which the
// repeated command may lack.
bool MayBeSameUpload(const LoggedGrading& logged, const LoggedGrading& wanted) {
  const bool may_lack_worksheet = wanted.handed_in == 0 && HasSameOptions(logged, wanted);
  if (logged.handed_in != wanted.handed_in && !may_lack_worksheet) return false;
  return logged.upload.empty() || logged.upload == wanted.upload;
}

// `logged` lacks the submissions that the grader has moved out of received/.
bool HasSameUploads(const ClassGrading& logged, const ClassGrading& wanted) {
  return std::ranges::all_of(logged, [&](const auto& entry) {
    const auto other = wanted.find(entry.first);
    if (other == wanted.end() || entry.second.submissions != other->second.submissions)
      return false;
    return MayBeSameUpload(entry.second, other->second);
  });
}

bool WasInterrupted(const ClassGrading& grading) {
  return std::ranges::any_of(grading, [](const auto& it) { return it.second.upload.empty(); });
}

// The last grading that had these paths and files. Failing that, a folder may have changed since its last grading,
// as by `git pull`, or a download may have been renamed. Null if there is none.
const ClassGrading* FindRepeated(const ClassGradings& all, const ClassGrading& wanted,
                                 bool may_have_changed) {
  const ClassGrading *same = nullptr, *changed = nullptr, *renamed = nullptr;
  for (const auto& [started, grading] : all) {
    const bool has_command = CommandOf(grading) == CommandOf(wanted);
    const bool has_uploads = HasSameUploads(grading, wanted);
    // An interrupted run may seem to fit only because it has read too few uploads.
    if (has_command && same != nullptr && WasInterrupted(*same)) same = nullptr;
    if (has_command && has_uploads) same = &grading;
    if (has_command && may_have_changed) changed = &grading;
    if (has_uploads && HasSameOptions(grading.begin()->second, wanted.begin()->second))
      renamed = &grading;
  }
  if (same != nullptr) return same;
  return changed != nullptr ? changed : renamed;
}

// A command that ran again on the same files, as after an interruption, is still one command.
std::set<int64_t> RunsOfCommand(const ClassGradings& all, const ClassGrading& repeated) {
  std::set<int64_t> starts;
  for (const auto& [started, grading] : all) {
    if (CommandOf(grading) == CommandOf(repeated) && HasSameUploads(grading, repeated))
      starts.insert(started);
  }
  return starts;
}

// ---- The receipts of releases without a log. ----

// A build leaves out the files that have no effect, so a result may have fewer files than its upload.
bool HasFilesOf(const Submission& taken, const StoredResult& result) {
  const auto has_all = [&](const Submission& form) {
    return std::ranges::all_of(
        result.files, [&](const TakenFile& it) { return std::ranges::count(form.files, it) > 0; });
  };
  return has_all(taken) || has_all(taken.AsWritten());
}

// `wanted` is the receipt that a grading would leave today.
bool MayBeOfCommand(const Arrival& stored, const Arrival& wanted, bool has_owners) {
  if (stored.stages != wanted.stages || stored.ref != wanted.ref) return false;
  if (!wanted.ref.empty()) return true;
  const bool has_same_time = stored.time == wanted.time || (has_owners && wanted.time == 0);
  return has_same_time && (stored.converted ? 0 : stored.number) == wanted.number;
}

// One grading of a repository may store several commits. Those that another grading has seen stay.
// After `git pull`, the command's last commit is the newest one that was graded.
std::set<std::string> CommitsOfOtherGradings(const GradingLog& log, const Arrival& wanted) {
  std::vector<Arrival> tips;
  for (const LoggedGrading& grading : log) {
    if (!grading.is_of_earlier_release()) continue;
    for (const LoggedResult& result : grading.results) {
      for (const Arrival& it : result.receipts) {
        if (!it.history.empty() && MayBeOfCommand(it, wanted, false)) tips.push_back(it);
      }
    }
  }
  const auto own = std::ranges::max_element(tips, {}, [&](const Arrival& it) {
    return std::tuple(it.commit == wanted.commit, it.time, it.number);
  });
  std::set<std::string> commits;
  for (const Arrival& tip : tips) {
    if (tip.commit == own->commit) continue;
    for (const Commit& commit : tip.history) commits.insert(commit.id);
  }
  return commits;
}

// ---- The withdrawal. ----

// One folder of received/, and what the withdrawal does to it.
struct Received {
  std::vector<StoredResult> results;
  GradingLog log;
  std::vector<LoggedResult> withdrawn;
  bool has_unlogged_upload = false;  // which the command may have brought, and which stays
};

void WithdrawUnlogged(const Submission& taken, const Arrival& wanted, bool is_confirmed,
                      Received* received) {
  const std::set<std::string> kept_commits = CommitsOfOtherGradings(received->log, wanted);
  bool has_candidate = false, has_withdrawn = false;
  for (LoggedGrading& grading : received->log) {
    if (!grading.is_of_earlier_release()) continue;
    for (LoggedResult& logged : grading.results) {
      const bool has_files = std::ranges::any_of(received->results, [&](const StoredResult& it) {
        return logged.IsAbout(it) && HasFilesOf(taken, it);
      });
      const auto is_candidate = [&](const Arrival& it) {
        return MayBeOfCommand(it, wanted, !logged.owners.empty());
      };
      const auto is_of_upload = [&](const Arrival& it) {
        if (!is_candidate(it)) return false;
        return wanted.ref.empty() ? has_files : !kept_commits.contains(it.commit);
      };
      has_candidate |= std::ranges::any_of(logged.receipts, is_candidate);
      if (!is_confirmed || std::erase_if(logged.receipts, is_of_upload) == 0) continue;
      received->withdrawn.push_back(logged);
      has_withdrawn = true;
    }
  }
  received->has_unlogged_upload = has_candidate && !has_withdrawn;
}

// Has a withdrawn command replaced the runs of a version that stays?
bool HasRunsOfWithdrawn(const Received& received, const StoredResult& result) {
  std::string kept_tests;
  for (const LoggedGrading& grading : received.log) {
    for (const LoggedResult& it : grading.results) {
      if (!grading.is_withdrawn && it.IsAbout(result) && !it.receipts.empty())
        kept_tests = it.tests;
    }
  }
  if (kept_tests.empty() || kept_tests == TestsOf(result)) return false;
  return std::ranges::count(received.withdrawn, TestsOf(result), &LoggedResult::tests) > 0;
}

class Withdrawal {
 public:
  Withdrawal(const GradeOptions& options, const GradingPlan& plan)
      : options_(options), plan_(plan) {}

  absl::Status ReadFolder() {
    ASSIGN_OR_RETURN(const auto names, StoredNames(options_.out));
    for (const std::string& name : names) {
      Received& received = received_[name];
      ASSIGN_OR_RETURN(received.results, ReadResults(options_.out, name));
      ASSIGN_OR_RETURN(received.log, ReadLog(options_.out, name, received.results));
    }
    return absl::OkStatus();
  }

  absl::Status ReadUploads(const std::vector<SubmissionPath>& submissions,
                           const std::set<std::string>& confirmed, const Site& site,
                           const Sandbox& sandbox) {
    const std::vector<Stage>& stages = plan_.catalog.stages;
    ASSIGN_OR_RETURN(const auto gradings, NewGradings(options_, stages, submissions));
    for (size_t i = 0; i < submissions.size(); ++i) {
      const SubmissionPath& from = submissions[i];
      wanted_[from.name] = gradings[i];
      if (!received_.contains(from.name)) continue;
      ASSIGN_OR_RETURN(const auto scratch, ScratchFolder::Make());
      ASSIGN_OR_RETURN(const auto taken, TakeForPlan(plan_, from, site, sandbox, scratch.path()));
      wanted_[from.name].upload = UploadKey(from, taken);
      // The time of --collected tells a command's receipts from those of others, unless the log has the command.
      const bool is_logged = std::ranges::count(received_[from.name].log, gradings[i].command,
                                                &LoggedGrading::command) > 0;
      const bool has_own_time =
          !options_.collected.empty() && from.number == 0 && from.owners.empty() && !is_logged;
      WithdrawUnlogged(taken, ArrivalFor(ReceiptOf(from, taken.git, stages)),
                       has_own_time || confirmed.contains(from.name), &received_[from.name]);
    }
    return absl::OkStatus();
  }

  // Returns false if no logged command fits.
  bool WithdrawCommand(bool may_have_changed) {
    ClassGradings all;
    for (const auto& [name, received] : received_) {
      for (const LoggedGrading& it : received.log) {
        if (it.stages == stages()) all[it.started][name] = it;
      }
    }
    const ClassGrading* const repeated = FindRepeated(all, wanted_, may_have_changed);
    if (repeated == nullptr) return false;
    const std::set<int64_t> starts = RunsOfCommand(all, *repeated);
    for (auto& [name, received] : received_) {
      for (LoggedGrading& it : received.log) {
        if (starts.contains(it.started)) Mark(&it, &received);
      }
    }
    return true;
  }

  // Takes one submission's upload out of all commands that have brought it.
  void WithdrawUpload(const std::string& name) {
    if (!received_.contains(name)) return;
    for (LoggedGrading& it : received_[name].log) {
      if (it.stages == stages() && MayBeSameUpload(it, wanted_.at(name)))
        Mark(&it, &received_[name]);
    }
  }

  // The log changes last, so the same command can finish an interrupted withdrawal.
  absl::Status Write() {
    for (auto& [name, received] : received_) {
      if (received.withdrawn.empty()) continue;
      for (StoredResult& result : received.results) {
        const auto is_about = [&](const LoggedResult& it) { return it.IsAbout(result); };
        if (std::ranges::none_of(received.withdrawn, is_about)) continue;
        ReplayLog(received.log, &result);
        RETURN_IF_ERROR(WriteResult(options_.out, result, ""));
      }
      RETURN_IF_ERROR(WriteLog(options_.out, name, received.log));
    }
    return absl::OkStatus();
  }

  absl::StatusOr<std::string> Report() const {
    int64_t withdrawn = 0;
    std::vector<std::string> unlogged, rerun;
    for (const auto& [name, received] : received_) {
      if (!received.withdrawn.empty()) ++withdrawn;
      if (received.has_unlogged_upload) unlogged.push_back(name);
      const auto is_rerun = [&of = received](const auto& it) { return HasRunsOfWithdrawn(of, it); };
      if (std::ranges::any_of(received.results, is_rerun)) rerun.push_back(name);
    }
    if (withdrawn == 0 && unlogged.empty()) {
      return absl::InvalidArgumentError(absl::StrCat(
          "nothing is withdrawn, because these submissions were never graded with --stages ",
          absl::StrJoin(stages(), ","),
          "; repeat the mistaken command exactly, and add --withdraw."));
    }
    return WithdrawnText(withdrawn) + RerunText(rerun) + UnloggedText(unlogged);
  }

 private:
  const std::vector<std::string>& stages() const { return wanted_.begin()->second.stages; }

  void Mark(LoggedGrading* grading, Received* received) {
    grading->is_withdrawn = true;
    std::ranges::copy(grading->results, std::back_inserter(received->withdrawn));
    last_start_ = std::max(last_start_, grading->started);
  }

  std::string WithdrawnText(int64_t count) const {
    if (count == 0) return "";
    const UnixTime started = absl::ToUnixSeconds(absl::FromUnixMicros(last_start_));
    return absl::StrCat(
        "Withdrew ", Plural(count, "submission"),
        started == 0 ? "" : " from the grading of " + TimeText(started),
        ". An upload that another command has graded too still counts. Nothing was deleted: to "
        "restore the others, repeat this command without --withdraw.\n");
  }

  static std::string RerunText(const std::vector<std::string>& names) {
    if (names.empty()) return "";
    return absl::StrCat(
        "The withdrawn command also reran earlier uploads with other tests, seeds or options, and "
        "those results still count: ",
        absl::StrJoin(names, ", "), ". To replace them, repeat the earlier command.\n");
  }

  std::string UnloggedText(const std::vector<std::string>& names) const {
    if (names.empty()) return "";
    const auto folder = std::filesystem::path(options_.out) / "received";
    return absl::StrCat(
        "These uploads still count, because an earlier release graded them and did not record by "
        "which command: ",
        absl::StrJoin(names, ", "),
        ". To withdraw some of them, repeat this command with their folders after the download, "
        "as in ",
        command_line::ForShell(folder / names.front()), ", or with ",
        command_line::ForShell(folder), " for all.\n");
  }

  const GradeOptions& options_;
  const GradingPlan& plan_;
  std::map<std::string, Received> received_;  // by the name of the submission
  ClassGrading wanted_;                       // what the command would log today
  int64_t last_start_ = 0;                    // of the withdrawn gradings
};

// Folders and repositories change in place. A platform's next download may have the same path, but is another one.
bool ChangesInPlace(const SubmissionPath& from, const std::string& out_dir) {
  std::error_code error;
  const std::string downloads = std::filesystem::weakly_canonical(out_dir + "/downloads", error);
  const bool is_from_canvas = from.number != 0;
  return !is_from_canvas && !from.path.starts_with(downloads + "/");
}

}  // namespace

absl::StatusOr<std::set<std::string>> TakeConfirmedNames(GradeOptions* options) {
  std::set<std::string> names;
  for (const std::string& path : std::exchange(options->submissions, {})) {
    ASSIGN_OR_RETURN(const auto stored, StoredSubmissionsAt(path, options->out));
    for (const SubmissionPath& it : stored) names.insert(it.name);
    if (stored.empty()) options->submissions.push_back(path);
  }
  if (!options->submissions.empty()) return names;
  return absl::InvalidArgumentError(
      "--withdraw takes the download that was graded, not only the folder received/.");
}

absl::StatusOr<std::string> Withdraw(const GradeOptions& options, const GradingPlan& plan,
                                     const std::vector<SubmissionPath>& submissions,
                                     const std::set<std::string>& confirmed, const Site& site,
                                     const Sandbox& sandbox) {
  Withdrawal withdrawal(options, plan);
  RETURN_IF_ERROR(withdrawal.ReadFolder());
  RETURN_IF_ERROR(withdrawal.ReadUploads(submissions, confirmed, site, sandbox));
  const bool may_have_changed = std::ranges::all_of(
      submissions, [&](const SubmissionPath& it) { return ChangesInPlace(it, options.out); });
  if (!withdrawal.WithdrawCommand(may_have_changed)) {
    // No command had these paths, but they may name single submissions of a class.
    for (const SubmissionPath& from : submissions) {
      for (const std::string& path : options.submissions) {
        ASSIGN_OR_RETURN(const bool is_named, AreSameFile(path, from.path));
        if (is_named) withdrawal.WithdrawUpload(from.name);
      }
    }
  }
  RETURN_IF_ERROR(withdrawal.Write());
  return withdrawal.Report();
}

}  // namespace grading
