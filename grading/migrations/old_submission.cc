// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/old_submission.h"

#include <algorithm>
#include <filesystem>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "grading/gradebook/store/store.h"
#include "grading/gradebook/store/stored_reports.h"
#include "grading/migrations/any_format.h"
#include "grading/reports/export.h"
#include "grading/tables/folders.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// ---- gradings.json, which only 0.22.0 wrote. ----

constexpr char kGradingsSchema[] = "raftlab-gradings-1";

// What one command has added to one result.
struct LoggedResult {
  std::string stage;
  std::string digest;
  std::string tests;
  std::string source;
  std::vector<std::string> owners;
  bool has_namesake = false;
  std::vector<OldReceipt> receipts;
};
BOOST_DESCRIBE_STRUCT(LoggedResult, (),
                      (stage, digest, tests, source, owners, has_namesake, receipts))

struct LoggedGrading {
  int64_t started = 0;  // in microseconds of Unix time; 0 for the receipts of earlier releases
  std::vector<std::string> stages;
  std::string command;  // the digest of its paths, a space, and the digest of its options
  int64_t submissions = 0;
  std::string source;
  int64_t handed_in = 0;
  std::string upload;
  std::vector<LoggedResult> results;
  bool is_withdrawn = false;
};
BOOST_DESCRIBE_STRUCT(LoggedGrading, (),
                      (started, stages, command, submissions, source, handed_in, upload, results,
                       is_withdrawn))

struct StoredGradings {
  std::vector<LoggedGrading> gradings;
};
BOOST_DESCRIBE_STRUCT(StoredGradings, (), (gradings))

absl::StatusOr<StoredGradings> ReadGradings(const std::string& path) {
  const auto text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) return StoredGradings();
  RETURN_IF_ERROR(text.status());
  auto stored = labgob::ReadDocument<StoredGradings>(kGradingsSchema, *text);
  if (stored.ok()) return stored;
  return absl::InvalidArgumentError(
      absl::StrCat(path, " cannot be read: ", stored.status().message(),
                   "; use the Raftlab that wrote it, or remove it, which changes no grade."));
}

// ---- The documents of the versions. ----

absl::StatusOr<std::vector<OldResult>> ReadOldResults(const std::string& out_dir,
                                                      const std::string& folder) {
  std::vector<OldResult> results;
  ASSIGN_OR_RETURN(const auto names, ListFolders(folder));
  for (const std::string& name : names) {
    const std::string home = absl::StrCat(folder, "/", name);
    const auto text = ReadTextFile(home + "/grade.json");
    if (absl::IsNotFound(text.status())) continue;  // its grading was interrupted
    RETURN_IF_ERROR(text.status());
    absl::StatusOr<OldResult> result = OldResultFromJson(*text);
    if (!result.ok()) {
      return BadFile(home + "/grade.json", result.status(),
                     "remove its folder, and grade that submission again.");
    }
    const Grade& document = result->document;
    const bool has_one_stage = document.origins.size() == 1 && document.sheet.stages.size() == 1;
    if (!has_one_stage || FolderOf(out_dir, document.origins.front()) != home) {
      return absl::InvalidArgumentError(absl::StrCat(
          home, " has the results of another submission or stage; restore its original name."));
    }
    results.push_back(*std::move(result));
  }
  RestoreReceipts(&results);
  return results;
}

// ---- The records. ----

bool HasReceipt(const std::vector<Receipt>& all, const Receipt& receipt) {
  return std::ranges::any_of(all, [&](const Receipt& it) { return IsSameHandIn(it, receipt); });
}

bool IsAbout(const LogRecord& record, const StoredResult& run) {
  return record.stage == run.stage() && record.digest == run.digest;
}

// Returns its number. 0.22.0 could withdraw a command for only some submissions, which makes two entries.
int AddEntry(LogEntry entry, OldSubmission* old) {
  if (entry.is_withdrawn) entry.converted_from += ", withdrawn";
  const auto known =
      std::ranges::find(old->entries, entry.converted_from, &LogEntry::converted_from);
  if (known != old->entries.end()) return known->number;
  entry.number = static_cast<int>(old->entries.size()) + 1;
  entry.is_finished = true;
  old->entries.push_back(std::move(entry));
  return old->entries.back().number;
}

// Records receipts whose commands nobody knows. `record` has the version and its senders.
void AddUnlogged(LogRecord record, const StoredResult& run, bool is_withdrawn, OldSubmission* old) {
  // Receipts of the same stages stay together, and all stay in their order.
  const std::vector<Receipt> receipts = std::exchange(record.receipts, {});
  for (const Receipt& receipt : receipts) {
    const int entry = AddEntry({.time = run.graded.value_or(0),
                                .stages = receipt.stages,
                                .converted_from = "stages " + absl::StrJoin(receipt.stages, ","),
                                .is_withdrawn = is_withdrawn},
                               old);
    if (!record.receipts.empty() && record.entries.front() != entry && !record.is_fault) {
      old->records.push_back(record);
      record.receipts.clear();
    }
    record.entries = {entry};
    record.receipts.push_back(receipt);
  }
  if (!record.receipts.empty()) old->records.push_back(std::move(record));
}

void AddGrading(const LoggedGrading& grading, OldSubmission* old) {
  const std::pair<std::string, std::string> digests = absl::StrSplit(grading.command, ' ');
  LogEntry entry = {.time = grading.started / 1'000'000,
                    .stages = grading.stages,
                    .paths_digest = digests.first,
                    .options_digest = digests.second,
                    .converted_from = absl::StrCat("started ", grading.started),
                    .is_withdrawn = grading.is_withdrawn};
  if (!grading.results.empty())
    entry.download = std::filesystem::path(grading.results.front().source).parent_path().filename();
  const int number = grading.started == 0 ? 0 : AddEntry(std::move(entry), old);
  for (const LoggedResult& logged : grading.results) {
    LogRecord record = {.entries = {number},
                        .stage = logged.stage,
                        .digest = logged.digest,
                        .run = 1,
                        .source = logged.source,
                        .owners = logged.owners,
                        .has_namesake = logged.has_namesake};
    const auto run = std::ranges::find_if(
        old->runs, [&](const StoredResult& it) { return IsAbout(record, it); });
    if (run == old->runs.end()) continue;
    record.is_fault = run->is_fault();
    // The document decides what counts: a killed command may have written only one of the two files.
    for (const OldReceipt& it : logged.receipts) {
      if (grading.is_withdrawn || HasReceipt(run->receipts, ReceiptIn(it)))
        record.receipts.push_back(ReceiptIn(it));
    }
    if (record.receipts.empty()) continue;
    if (number == 0) {
      AddUnlogged(std::move(record), *run, grading.is_withdrawn, old);
    } else {
      old->records.push_back(std::move(record));
    }
  }
}

// Records whatever the document of a version has and the records so far do not give.
void AddRest(const StoredResult& run, const std::vector<Receipt>& withdrawn, OldSubmission* old) {
  LogRecord record = RecordOf(run, 0);
  record.receipts = withdrawn;
  for (const LogRecord& known : old->records) {
    if (!IsAbout(known, run)) continue;
    std::erase_if(record.receipts,
                  [&](const Receipt& it) { return HasReceipt(known.receipts, it); });
  }
  AddUnlogged(record, run, /*is_withdrawn=*/true, old);

  record.receipts = run.receipts;
  for (const LoggedVersion& version : Replay(old->entries, old->name, old->records)) {
    const StoredResult& now = version.senders;
    const bool has_senders = std::tie(now.source, now.owners, now.has_namesake) ==
                             std::tie(run.source, run.owners, run.has_namesake);
    if (!IsAbout(*version.record, run) || !has_senders) continue;
    std::erase_if(record.receipts,
                  [&](const Receipt& it) { return std::ranges::count(now.receipts, it) > 0; });
  }
  // The record of a fault replaces the earlier ones.
  if (run.is_fault() && !record.receipts.empty()) record.receipts = run.receipts;
  AddUnlogged(record, run, /*is_withdrawn=*/false, old);
}

}  // namespace

absl::StatusOr<OldSubmission> ReadOldSubmission(const std::string& out_dir, const std::string& name,
                                                const std::vector<OldResult>& in_report) {
  const std::string folder = absl::StrCat(ReceivedFolder(out_dir), "/", name);
  ASSIGN_OR_RETURN(std::vector<OldResult> results, ReadOldResults(out_dir, folder));
  const auto home = [&](const OldResult& it) { return FolderOf(out_dir, it.document.origins[0]); };
  for (const OldResult& it : in_report) {
    if (std::ranges::count(results, home(it), home) == 0) results.push_back(it);
  }
  // The record of any other version would end a fault.
  std::stable_partition(results.begin(), results.end(), [](const OldResult& it) {
    return it.document.sheet.stages[0].possible != 0;
  });
  OldSubmission old = {.name = name};
  std::vector<std::vector<Receipt>> withdrawn;
  for (OldResult& result : results) {
    withdrawn.emplace_back();
    for (const OldReceipt& it : result.receipts) {
      if (it.withdrawn) withdrawn.back().push_back(ReceiptIn(it));
    }
    old.runs.push_back(ResultIn(std::move(result)));
  }
  ASSIGN_OR_RETURN(const StoredGradings stored, ReadGradings(folder + "/gradings.json"));
  for (const LoggedGrading& grading : stored.gradings) AddGrading(grading, &old);
  for (size_t i = 0; i < old.runs.size(); ++i) AddRest(old.runs[i], withdrawn[i], &old);
  return old;
}

}  // namespace grading
