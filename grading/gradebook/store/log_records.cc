// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/log_records.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/store/durable_files.h"
#include "grading/gradebook/store/store.h"
#include "grading/migrations/any_format.h"
#include "grading/reports/export.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/grade_view.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

// labgob/json.h knows no optional fields. Here, an absent value is null.
#define RAFTLAB_JSON_OPTIONAL(T)                                                              \
  template <>                                                                                 \
  inline Written Write(const std::optional<T>& value) {                                       \
    return value ? Write(*value) : Written();                                                 \
  }                                                                                           \
  template <>                                                                                 \
  inline void Reader::Read(Parsed& json, const std::string& place, std::optional<T>* value) { \
    if (!json.is_null()) Read(json, place, &value->emplace());                                \
  }
namespace labgob::json_internal {
RAFTLAB_JSON_OPTIONAL(int64_t)
RAFTLAB_JSON_OPTIONAL(grading::Sighting)
}  // namespace labgob::json_internal

namespace grading {

// The names of these fields are keys of the two formats.
BOOST_DESCRIBE_STRUCT(LatePolicy, (),
                      (uses_zone_of_deadline, grades_each_side_of_merge, most_retreats,
                       spares_free_days))
BOOST_DESCRIBE_STRUCT(Receipt, (),
                      (stages, assignment, time, number, rank, late, draft, chosen, extension,
                       commit, ref, asked, history, doubts, active, has_our_solution, policy,
                       documents, packed_for))
BOOST_DESCRIBE_STRUCT(LogRecord, (),
                      (entries, stage, digest, run, is_fault, replaces, source, owners,
                       has_namesake, receipts))
BOOST_DESCRIBE_STRUCT(StoredResult, (),
                      (submission, source, owners, has_namesake, receipts, files, digest, run,
                       judge, plan, graded, framework, compiler, raft, races, findings, build, runs,
                       score, arrived))

namespace {

constexpr char kReceiptsSchema[] = "raftlab-receipts-2";
constexpr char kRunSchema[] = "raftlab-run-2";

// The fields of a result that the file of its run leaves out.
constexpr const char* kKeysOfSenders[] = {"submission",   "source",   "owners",
                                          "has_namesake", "receipts", "arrived"};

struct StoredRecords {
  std::string submission;
  LogRecords records;
};
BOOST_DESCRIBE_STRUCT(StoredRecords, (), (submission, records))

std::string RecordsPath(const std::string& out_dir, const std::string& submission) {
  return absl::StrCat(ReceivedFolder(out_dir), "/", submission, "/receipts.json");
}

std::string RunPath(const std::string& out_dir, const std::string& submission,
                    const LogRecord& record) {
  const Origin origin = {.stage = record.stage, .files = record.digest, .submission = submission};
  return absl::StrCat(FolderOf(out_dir, origin), "/run-", record.run, ".json");
}

// Null if all entries of the record are withdrawn.
const LogEntry* FirstThatCounts(const GradingLog& log, const std::string& submission,
                                const LogRecord& record) {
  for (const int number : record.entries) {
    if (log[number - 1].CountsFor(submission)) return &log[number - 1];
  }
  return nullptr;
}

// Does the order of these two records matter?
bool Interfere(const LogRecord& a, const LogRecord& b) {
  if (a.stage != b.stage) return false;
  if (a.digest == b.digest || a.is_fault || b.is_fault) return true;
  return !a.replaces.empty() || !b.replaces.empty();
}

// A command mostly finds what the last one has found. Then their entries share the record.
void AddRecord(LogRecord record, LogRecords* records) {
  const int entry = record.entries.front();
  const auto last = std::find_if(records->rbegin(), records->rend(),
                                 [&](const LogRecord& it) { return Interfere(it, record); });
  if (last != records->rend()) {
    const bool has_entry = std::ranges::count(last->entries, entry) > 0;
    const bool has_run = last->digest == record.digest && last->run == record.run;
    if (has_entry && has_run && record.receipts.empty()) return;
    record.entries = last->entries;
    if (record == *last) {
      if (!has_entry) last->entries.push_back(entry);
      return;
    }
    record.entries = {entry};
  }
  records->push_back(std::move(record));
}

}  // namespace

LogRecord RecordOf(const StoredResult& result, int entry) {
  return {.entries = {entry},
          .stage = result.stage(),
          .digest = result.digest,
          .run = result.run,
          .is_fault = result.is_fault(),
          .source = result.source,
          .owners = result.owners,
          .has_namesake = result.has_namesake,
          .receipts = result.receipts};
}

std::vector<LoggedVersion> Replay(const GradingLog& log, const std::string& submission,
                                  const LogRecords& records) {
  constexpr char kFault[] = "fault";
  std::map<std::pair<std::string, std::string>, LoggedVersion> versions;  // by stage and digest
  for (const LogRecord& record : records) {
    const LogEntry* const entry = FirstThatCounts(log, submission, record);
    if (entry == nullptr) continue;
    if (!record.receipts.empty()) versions.erase({record.stage, kFault});
    const std::string own = record.is_fault ? kFault : record.digest;
    LoggedVersion next = {
        &record,
        entry,
        {submission, record.source, record.owners, record.has_namesake, record.receipts}};
    // An entry without a command stands for many gradings of an earlier release, at unknown times.
    if (!entry->paths_digest.empty()) next.senders.arrived = entry->time;
    std::vector<std::string> digests = record.replaces;
    digests.push_back(own);
    for (const std::string& digest : digests) {
      const auto earlier = versions.extract({record.stage, digest});
      if (earlier.empty()) continue;
      const LoggedVersion& known = earlier.mapped();
      if (next.senders.receipts.empty()) {
        next.senders = known.senders;
      } else {
        KeepReceipts(known.senders, &next.senders);
      }
      next.senders.arrived = std::min(next.senders.arrived, known.senders.arrived);
      if (digest != own || known.record->run != record.run) continue;
      next.record = known.record;
      next.entry = known.entry;
    }
    // A regrade counts for nothing once the uploads of its version are withdrawn.
    if (!next.senders.receipts.empty()) versions[{record.stage, own}] = std::move(next);
  }
  std::vector<LoggedVersion> all;
  for (auto& [key, version] : versions) all.push_back(std::move(version));
  return all;
}

StoredResult ResultOf(LoggedVersion version, StoredResult run) {
  run.source = std::move(version.senders.source);
  run.owners = std::move(version.senders.owners);
  run.has_namesake = version.senders.has_namesake;
  run.receipts = std::move(version.senders.receipts);
  run.arrived = version.senders.arrived;
  // The run itself may be older, and stem from a withdrawn entry.
  if (version.entry->converted_from.empty()) run.graded = version.entry->time;
  return run;
}

absl::StatusOr<LogRecords> ReadRecords(const std::string& out_dir, const std::string& submission,
                                       const GradingLog& log) {
  const std::string path = RecordsPath(out_dir, submission);
  const auto text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) return LogRecords();
  RETURN_IF_ERROR(text.status());
  absl::StatusOr<nlohmann::json> json = OpenReceipts(kReceiptsSchema, *text);
  auto stored = json.ok() ? labgob::FromJson<StoredRecords>(*std::move(json)) : json.status();
  if (!stored.ok()) return UnreadableFile(path, stored.status().message());
  if (stored->submission != submission) {
    return absl::InvalidArgumentError(
        absl::StrCat(ReceivedFolder(out_dir), "/", submission,
                     " has the results of another submission; restore its original name."));
  }
  for (const LogRecord& record : stored->records) {
    for (const int number : record.entries) {
      if (number >= 1 && number <= std::ssize(log)) continue;
      return absl::InvalidArgumentError(absl::StrCat(path, " belongs to entry ", number, ", which ",
                                                     ReceivedFolder(out_dir),
                                                     "/log.json lacks; restore that file."));
    }
  }
  return std::move(stored->records);
}

absl::Status WriteRecords(const std::string& out_dir, const std::string& submission,
                          const LogRecords& records) {
  return WriteDurably(out_dir, RecordsPath(out_dir, submission),
                      labgob::WriteDocument(kReceiptsSchema, StoredRecords{submission, records}));
}

absl::StatusOr<StoredResult> ReadRun(const std::string& out_dir, const std::string& submission,
                                     const LogRecord& record) {
  static const auto* const empty = new nlohmann::json(labgob::ToJson(StoredResult()));
  const std::string path = RunPath(out_dir, submission, record);
  const auto text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) {
    return absl::InvalidArgumentError(
        absl::StrCat(path, " is missing; restore it, or move the folder ", submission,
                     " out of received/ and grade that submission's downloads again."));
  }
  RETURN_IF_ERROR(text.status());
  auto json = OpenRun(kRunSchema, *text);
  if (!json.ok()) return UnreadableFile(path, json.status().message());
  for (const char* key : kKeysOfSenders) (*json)[key] = empty->at(key);
  auto run = labgob::FromJson<StoredResult>(*std::move(json));
  if (!run.ok()) return UnreadableFile(path, run.status().message());
  if (run->stage() != record.stage || run->digest != record.digest || run->run != record.run)
    return UnreadableFile(path, "it has the runs of another version");
  run->submission = submission;
  return run;
}

absl::Status WriteRun(const std::string& out_dir, const StoredResult& result) {
  StoredResult run = result;
  run.findings = FindingsOfStage(std::move(run.findings), run.stage());
  run.runs = WithoutPasses({.results = std::move(run.runs)}).results;
  nlohmann::ordered_json json = labgob::ToJson(run);
  for (const char* key : kKeysOfSenders) json.erase(key);
  return WriteDurably(out_dir, RunPath(out_dir, run.submission, RecordOf(run, 0)),
                      labgob::DumpDocument(kRunSchema, json));
}

absl::StatusOr<std::vector<StoredResult>> ReadResults(const std::string& out_dir,
                                                      const std::string& submission) {
  ASSIGN_OR_RETURN(const GradingLog log, ReadLog(out_dir));
  ASSIGN_OR_RETURN(const LogRecords records, ReadRecords(out_dir, submission, log));
  std::vector<StoredResult> results;
  for (LoggedVersion& version : Replay(log, submission, records)) {
    ASSIGN_OR_RETURN(StoredResult run, ReadRun(out_dir, submission, *version.record));
    results.push_back(ResultOf(std::move(version), std::move(run)));
  }
  return results;
}

absl::StatusOr<std::vector<StoredResult>> ReadRuns(const std::string& out_dir,
                                                   const std::string& submission) {
  ASSIGN_OR_RETURN(const GradingLog log, ReadLog(out_dir));
  ASSIGN_OR_RETURN(const LogRecords records, ReadRecords(out_dir, submission, log));
  std::set<std::string> paths;
  std::vector<StoredResult> runs;
  for (auto it = records.rbegin(); it != records.rend(); ++it) {
    if (it->is_fault || !paths.insert(RunPath(out_dir, submission, *it)).second) continue;
    ASSIGN_OR_RETURN(runs.emplace_back(), ReadRun(out_dir, submission, *it));
  }
  return runs;
}

absl::Status RecordResult(const std::string& out_dir, int entry, StoredResult result,
                          const std::vector<std::string>& replaces, const std::string& files) {
  ASSIGN_OR_RETURN(const GradingLog log, ReadLog(out_dir));
  ASSIGN_OR_RETURN(const LogRecords earlier, ReadRecords(out_dir, result.submission, log));
  const std::filesystem::path home = FolderOf(out_dir, result);
  for (const TakenFile& file : files.empty() ? std::vector<TakenFile>() : result.files) {
    ASSIGN_OR_RETURN(const std::string text, ReadTextFile(absl::StrCat(files, "/", file.path)));
    RETURN_IF_ERROR(WriteDurably(out_dir, home / "files" / file.path, text));
  }
  if (result.run == 0) {
    for (const LogRecord& it : earlier) {
      if (it.stage == result.stage() && it.digest == result.digest)
        result.run = std::max(result.run, it.run);
    }
    ++result.run;
    RETURN_IF_ERROR(WriteRun(out_dir, result));
  }
  LogRecord record = RecordOf(result, entry);
  record.replaces = replaces;
  LogRecords records = earlier;
  AddRecord(std::move(record), &records);
  return records == earlier ? absl::OkStatus() : WriteRecords(out_dir, result.submission, records);
}

}  // namespace grading
