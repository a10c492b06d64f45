// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/grading_log.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "grading/regrade.h"
#include "grading/submissions/crypto.h"
#include "grading/term/result_document.h"
#include "grading/term/store.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr char kGradingsSchema[] = "raftlab-gradings-1";

struct StoredGradings {
  GradingLog gradings;
};
BOOST_DESCRIBE_STRUCT(StoredGradings, (), (gradings))

std::string LogPath(const std::string& out_dir, const std::string& submission) {
  return absl::StrCat(ReceivedFolder(out_dir), "/", submission, "/gradings.json");
}

LoggedResult LoggedFormOf(const StoredResult& result) {
  LoggedResult logged = {.stage = result.stage(),
                         .digest = result.digest,
                         .tests = TestsOf(result),
                         .source = result.source,
                         .owners = result.owners,
                         .has_namesake = result.has_namesake};
  for (const Receipt& receipt : result.receipts) logged.receipts.push_back(ArrivalFor(receipt));
  return logged;
}

// The result has only the receipts and the senders.
StoredResult MergedReceipts(const GradingLog& log, const StoredResult& result) {
  StoredResult merged;
  for (const LoggedGrading& grading : log) {
    if (grading.is_withdrawn) continue;
    for (const LoggedResult& logged : grading.results) {
      if (!logged.IsAbout(result) || logged.receipts.empty()) continue;
      StoredResult next = {
          .source = logged.source, .owners = logged.owners, .has_namesake = logged.has_namesake};
      for (const Arrival& it : logged.receipts) next.receipts.push_back(ReceiptIn(it));
      KeepReceipts(merged, &next);
      merged = std::move(next);
    }
  }
  return merged;
}

void AddUnloggedReceipts(const std::vector<StoredResult>& results, GradingLog* log) {
  LoggedGrading earlier;
  for (StoredResult result : results) {
    const std::vector<Receipt> logged = MergedReceipts(*log, result).receipts;
    std::erase_if(result.receipts, [&](const Receipt& receipt) {
      const auto is_it = [&](const Receipt& it) { return IsSameHandIn(it, receipt); };
      return receipt.is_withdrawn || std::ranges::any_of(logged, is_it);
    });
    if (!result.receipts.empty()) earlier.results.push_back(LoggedFormOf(result));
  }
  if (!earlier.results.empty()) log->push_back(std::move(earlier));
}

absl::StatusOr<std::string> CommandKey(const GradeOptions& options) {
  std::set<std::string> paths;
  for (const std::string& path : options.submissions) {
    std::error_code error;
    paths.insert(std::filesystem::weakly_canonical(path, error).string());
    if (error) return FileError("read", path, error.value());
  }
  const std::vector<std::string> fields = {options.branch,           options.tag,
                                           options.collected,        options.raft,
                                           options.counting,         options.campaign.seeds,
                                           options.campaign.strategy};
  return absl::StrCat(Sha256Hex(absl::StrJoin(paths, "\n")), " ",
                      Sha256Hex(absl::StrJoin(fields, "\n")));
}

}  // namespace

std::string TestsOf(const StoredResult& result) {
  return absl::StrCat(result.judge, " ", result.plan);
}

std::string UploadKey(const SubmissionPath& from, const Submission& taken) {
  std::string key =
      absl::StrCat(taken.digest, " ", from.number, " ", taken.git.ref, " ", taken.git.commit);
  for (const FoundDocument& it : taken.documents) absl::StrAppend(&key, " ", it.file.sha256);
  return Sha256Hex(key);
}

absl::StatusOr<std::vector<LoggedGrading>> NewGradings(
    const GradeOptions& options, const std::vector<Stage>& stages,
    const std::vector<SubmissionPath>& submissions) {
  LoggedGrading grading = {.started = absl::ToUnixMicros(absl::Now()),
                           .submissions = std::ssize(submissions)};
  ASSIGN_OR_RETURN(grading.command, CommandKey(options));
  for (const Stage& stage : stages) grading.stages.push_back(stage.name);
  std::vector<LoggedGrading> gradings;
  for (const SubmissionPath& from : submissions) {
    grading.source = Sha256Hex(from.path);
    grading.handed_in = from.handed_in;
    gradings.push_back(grading);
  }
  return gradings;
}

absl::StatusOr<GradingLog> ReadLog(const std::string& out_dir, const std::string& submission,
                                   const std::vector<StoredResult>& results) {
  const std::string path = LogPath(out_dir, submission);
  const auto text = ReadTextFile(path);
  if (!text.ok() && !absl::IsNotFound(text.status())) return text.status();
  absl::StatusOr<StoredGradings> stored = StoredGradings();
  if (text.ok()) stored = labgob::ReadDocument<StoredGradings>(kGradingsSchema, *text);
  if (!stored.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat(path, " cannot be read: ", stored.status().message(),
                     "; use the Raftlab that wrote it, or remove it, which changes no grade."));
  }
  AddUnloggedReceipts(results, &stored->gradings);
  return std::move(stored->gradings);
}

absl::Status WriteLog(const std::string& out_dir, const std::string& submission,
                      const GradingLog& log) {
  return WriteDurably(out_dir, LogPath(out_dir, submission),
                      labgob::WriteDocument(kGradingsSchema, StoredGradings{log}));
}

absl::Status LogCommand(const GradeOptions& options, const std::vector<Stage>& stages,
                        const std::vector<SubmissionPath>& submissions) {
  ASSIGN_OR_RETURN(const auto gradings, NewGradings(options, stages, submissions));
  for (size_t i = 0; i < submissions.size(); ++i) {
    if (IsStored(submissions[i], options.out)) continue;
    const std::string& name = submissions[i].name;
    ASSIGN_OR_RETURN(const auto results, ReadResults(options.out, name));
    ASSIGN_OR_RETURN(GradingLog log, ReadLog(options.out, name, results));
    log.push_back(gradings[i]);
    RETURN_IF_ERROR(WriteLog(options.out, name, log));
  }
  return absl::OkStatus();
}

absl::Status LogResult(const std::string& out_dir, const SubmissionPath& from,
                       const std::string& upload, const StoredResult& result) {
  ASSIGN_OR_RETURN(GradingLog log, ReadLog(out_dir, from.name, {}));
  // Other commands may run between a plan and its parts.
  const std::string source = Sha256Hex(from.path);
  const auto grading = std::find_if(log.rbegin(), log.rend(), [&](const LoggedGrading& it) {
    return it.source == source && it.stages == result.receipts.front().stages;
  });
  if (grading == log.rend()) return absl::OkStatus();  // an earlier release has made the plan
  const bool is_earlier_commit = !from.git.commit.empty();
  if (!is_earlier_commit) grading->upload = upload;
  const LoggedResult logged = LoggedFormOf(result);
  if (std::ranges::count(grading->results, logged) > 0) return absl::OkStatus();
  grading->results.push_back(logged);
  return WriteLog(out_dir, from.name, log);
}

absl::Status LogMove(const std::string& out_dir, const StoredResult& old,
                     const std::string& digest) {
  ASSIGN_OR_RETURN(GradingLog log, ReadLog(out_dir, old.submission, {}));
  if (log.empty()) return absl::OkStatus();
  for (LoggedGrading& grading : log) {
    for (LoggedResult& logged : grading.results) {
      if (logged.IsAbout(old)) logged.digest = digest;
    }
  }
  return WriteLog(out_dir, old.submission, log);
}

void ReplayLog(const GradingLog& log, StoredResult* result) {
  for (Receipt& receipt : result->receipts) receipt.is_withdrawn = true;
  StoredResult merged = MergedReceipts(log, *result);
  if (merged.receipts.empty()) return;
  KeepReceipts(*result, &merged);
  result->source = std::move(merged.source);
  result->owners = std::move(merged.owners);
  result->has_namesake = merged.has_namesake;
  result->receipts = std::move(merged.receipts);
}

}  // namespace grading
