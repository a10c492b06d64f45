// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/evidence.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/failure.h"
#include "sim/world/occasions.h"
#include "tests/storage/diagnosis/sector_picture.h"
#include "tests/storage/diagnosis/words.h"
#include "tests/storage/rules.h"

namespace tests {
namespace {

using Loss = SimulatedDisk::Loss;
using Mistake = LogModel::Mistake;

// The loss that has undone the oldest operation; null if nothing was lost.
const Loss* OldestLoss(const Evidence& evidence) {
  const auto oldest = std::ranges::min_element(evidence.losses, {}, &Loss::oldest);
  return oldest != evidence.losses.end() ? &*oldest : nullptr;
}

// The loss of something that was written before the promise; null if there is none.
const Loss* LossBefore(const LogModel::Promise& promise, const Evidence& evidence) {
  const Loss* const loss = OldestLoss(evidence);
  return loss != nullptr && loss->oldest < promise.operations ? loss : nullptr;
}

// Blames the last crashed call that has replaced bytes or names. Empty if there is none.
std::string StepOfInterruption(const Evidence& evidence) {
  std::string step;
  for (const auto& [function, operation] : evidence.interrupted) {
    if (operation.empty()) continue;
    step = absl::StrFormat(
        "Check the order of operations and syncs in %s: the crash came after %s. Remove old data "
        "only once its replacement is durable",
        FunctionOf(function), operation);
  }
  if (step.empty() || !evidence.losses.empty()) return step;
  return step +
         ". No bytes were lost, so also check what this call writes, which changes it writes, and "
         "how Open() reads them";
}

std::string StepOfLostChange(const LogModel::Change& change, const Evidence& evidence) {
  const LogModel::Promise& promise = change.promise;
  const std::string function = FunctionOf(promise.function);
  if (!promise.error.empty()) {
    return absl::StrFormat("Check the result of %s: it was an error, but %s still succeeded",
                           promise.error, function);
  }
  if (const Loss* const loss = LossBefore(promise, evidence)) {
    if (loss->oldest_kind == Loss::Kind::kDropped) {
      return "Check Open(): a sync failed in an earlier process. Its sectors reach the disk only "
             "if they are written again";
    }
    return function + (loss->oldest_kind == Loss::Kind::kName
                           ? " returned before a SyncFolder() made the names durable. Check "
                             "whether Open() also needs that call"
                           : " returned before a Sync() made the bytes durable. Sync first");
  }
  if (std::string step = StepOfInterruption(evidence); !step.empty()) return step;
  if (evidence.was_torn) {
    return "Check the previous Open(), which followed a power cut: new records must start right "
           "after the last complete record. Then check the records and files that " +
           function + " writes";
  }
  if (promise.function == storage::LogCall::Kind::kOpen) {
    return "Check what the earlier Open() writes or truncates. Then check where the next Flush() "
           "writes, and how Open() reads the records";
  }
  return absl::StrFormat(
      "Check what Flush() writes, and how Open() reads it. Then check the state that Flush() "
      "starts from: %s and the earlier Open() must tell it what to write, and where",
      FunctionOf(change.call.kind));
}

// Blames the way of the wrong field, from its call through the file.
std::string StepOfWrongField(const storage::Contents& contents, const LogModel& model) {
  const auto has_pair = [&](const storage::Contents& other) {
    return other.term == contents.term && other.voted_for == contents.voted_for;
  };
  const bool has_snapshot = model.newest().snapshot_index > 0;
  if (!has_pair(model.promised()) && !has_pair(model.newest())) {
    return has_snapshot ? "Check the term and vote in the records that Flush() writes, including "
                          "with a snapshot. Then check how Open() reads them, and SaveTermAndVote()"
                        : "Check the change that SaveTermAndVote() makes and records. Then check "
                          "how Flush() writes the term and vote, and how Open() reads them";
  }
  const std::string of_open = ". Finally, check what Open() reads and the state that it leaves";
  if (!has_snapshot && contents.last_index() <= model.newest().last_index()) {
    return "Check which records Flush() writes, and where. Then check the change that Append() or "
           "TruncateFrom() makes and records" +
           of_open;
  }
  return absl::StrCat("Check the change that ",
                      has_snapshot ? "SaveSnapshot() or TruncateFrom()" : "TruncateFrom()",
                      " makes and records. Then check the records and files that Flush() writes",
                      of_open);
}

std::string StepOf(const Mistake& mistake, const Evidence& evidence, const std::string& of_field) {
  if (!evidence.damage.empty()) {
    return "Check Open(): a checksum must cover every byte, and an invalid record followed by "
           "flushed data is not a torn write";
  }
  if (mistake.lost != nullptr) return StepOfLostChange(*mistake.lost, evidence);
  if (mistake.kind == Mistake::Kind::kReturned) {
    return "Check that the earlier Open() removes all bytes after the last complete record, and "
           "then syncs";
  }
  const std::string of_interruption = StepOfInterruption(evidence);
  if (evidence.losses.empty()) {
    return of_interruption.empty()
               ? of_field
               : of_field + ". Also check the order of operations in the crashed call";
  }
  if (!of_interruption.empty()) return of_interruption;
  return "Check the checksums in Open(): any unsynced sector may be lost, even if a later one "
         "survives. Ignore everything after the first invalid record. Then check the records that "
         "Flush() writes";
}

const sim::Rule& RuleOf(const Mistake& mistake, const Evidence& evidence) {
  if (!evidence.damage.empty()) return storage_rules::kHonest;
  if (mistake.kind == Mistake::Kind::kApart) return storage_rules::kTogether;
  if (mistake.kind == Mistake::Kind::kReturned) return storage_rules::kStable;
  if (mistake.lost == nullptr) return storage_rules::kPrefix;
  const LogModel::Promise& promise = mistake.lost->promise;
  const Loss* const loss = LossBefore(promise, evidence);
  if (!promise.error.empty() || (loss != nullptr && loss->oldest_kind == Loss::Kind::kDropped)) {
    return storage_rules::kAfterError;
  }
  return promise.function == storage::LogCall::Kind::kOpen ? storage_rules::kStable
                                                           : storage_rules::kDurable;
}

[[noreturn]] void FailWithEvidence(sim::Failure failure, const Evidence& evidence) {
  std::vector<std::string>& seen = failure.diagnosis.seen;
  for (const std::string& error : evidence.errors) seen.push_back(error + " has failed.");
  for (const Evidence::Interruption& interruption : evidence.interrupted) {
    seen.push_back("A crash came in the middle of " + FunctionOf(interruption.function) + ".");
  }
  for (const Loss& loss : evidence.losses) {
    seen.push_back("At a power cut, " + absl::StrJoin(loss.phrases, ", and ") + ".");
  }
  if (!evidence.damage.empty()) seen.push_back("Since the damage, " + evidence.damage + ".");
  failure.detail = DrawSectors("the sectors before Open()", evidence.marks);
  failure.diagnosis.servers = {evidence.node};
  sim::Fail(std::move(failure));
}

}  // namespace

void FailForRefusal(const Evidence& evidence, const std::string& error) {
  sim::Failure failure = sim::FailureOf(
      storage_rules::kStarts,
      absl::StrFormat("Open() on n%d has failed, though nothing is damaged. It returned %s",
                      evidence.node, ErrorInWords(error)));
  std::string& step = failure.diagnosis.step;
  step = "Find where Open() returns this error";
  if (const Loss* const loss = OldestLoss(evidence)) {
    step += loss->oldest_kind == Loss::Kind::kDropped
                ? ": a failed sync dropped these sectors, and they were not written again"
                : ": a power cut may leave any part of the unsynced changes";
  } else if (!evidence.errors.empty()) {
    step += ": a failed operation may leave the files half changed";
  }
  if (const std::string other = StepOfInterruption(evidence); !other.empty()) {
    step += ". The error may be justified. " + other;
  } else {
    step +=
        ". If the error is justified, check what Flush() writes, and where. Then check each step "
        "that removes, truncates or renames a file, including in an earlier Open()";
  }
  FailWithEvidence(std::move(failure), evidence);
}

void FailForContents(const Evidence& evidence, const LogModel& model,
                     const storage::Contents& contents) {
  const Mistake mistake = model.FindMistake(contents);
  const storage::Contents& promised = model.promised();
  const bool has_only_entries = contents.term == 0 && contents.snapshot_index == 0 &&
                                !contents.entries.empty() && contents.entries == promised.entries;
  const bool disk_was_sound = evidence.damage.empty() && evidence.errors.empty();
  const bool stores_no_vote =
      has_only_entries && promised.term > 0 && disk_was_sound && promised.snapshot_index == 0;
  if (stores_no_vote) sim::CountOccasion(storage_rules::kKeepsVotes, /*is_done=*/false);
  sim::Failure failure =
      sim::FailureOf(stores_no_vote ? storage_rules::kKeepsVotes : RuleOf(mistake, evidence),
                     absl::StrFormat("Open() on n%d has %s", evidence.node, mistake.words));
  failure.diagnosis = {.seen = {"Open() returned " + InWords(contents) + ".",
                                "The log had promised " + InWords(model.promised()) + "."},
                       .step = StepOf(mistake, evidence, StepOfWrongField(contents, model))};
  if (model.newest() != model.promised()) {
    failure.diagnosis.seen.push_back("After all calls, it had " + InWords(model.newest()) + ".");
  }
  FailWithEvidence(std::move(failure), evidence);
}

}  // namespace tests
