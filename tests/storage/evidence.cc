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
        "the order of operations and syncs in %s: the crash came after %s. Old data may go only "
        "when its replacement is durable",
        FunctionOf(function), operation);
  }
  if (step.empty() || !evidence.losses.empty()) return step;
  return step +
         ". No byte is lost, so also the bytes that this call writes, the changes that they come "
         "from, and the way in which Open() reads them";
}

std::string StepOfLostChange(const LogModel::Change& change, const Evidence& evidence) {
  const LogModel::Promise& promise = change.promise;
  const std::string function = FunctionOf(promise.function);
  if (!promise.error.empty()) {
    return absl::StrFormat("the result of %s: it was an error, but %s has succeeded after it",
                           promise.error, function);
  }
  if (const Loss* const loss = LossBefore(promise, evidence)) {
    if (loss->oldest_kind == Loss::Kind::kDropped) {
      return "Open(): a sync of an earlier process had failed. Its sectors reach the disk only if "
             "they are written again";
    }
    return function + (loss->oldest_kind == Loss::Kind::kName
                           ? ": it has returned before a SyncFolder() made the names durable. "
                             "Open() may need that call, too"
                           : ": it has returned before a Sync() made the bytes durable");
  }
  if (std::string step = StepOfInterruption(evidence); !step.empty()) return step;
  if (evidence.was_torn) {
    return "the Open() before this one, which came after a power cut: new records must begin "
           "right behind the last whole record. Then the records and files that " +
           function + " writes";
  }
  if (promise.function == storage::LogCall::Kind::kOpen) {
    return "the earlier Open(): the bytes that it writes or cuts. Then the place at which the next "
           "Flush() writes. Then the way in which Open() reads the records";
  }
  return absl::StrFormat(
      "the bytes that Flush() writes, and the way in which Open() reads them. Then the state that "
      "Flush() starts from: %s and the earlier Open() must tell it what to write, and where",
      FunctionOf(change.call.kind));
}

// Blames the way of the wrong field, from its call through the file.
std::string StepOfWrongField(const storage::Contents& contents, const LogModel& model) {
  const auto has_pair = [&](const storage::Contents& other) {
    return other.term == contents.term && other.voted_for == contents.voted_for;
  };
  const bool has_snapshot = model.newest().snapshot_index > 0;
  if (!has_pair(model.promised()) && !has_pair(model.newest())) {
    return has_snapshot
               ? "the term and the vote in the records that Flush() writes, also beside a "
                 "snapshot. Then the way in which Open() reads them. Then SaveTermAndVote()"
               : "the change that SaveTermAndVote() makes and notes. Then the term and the vote in "
                 "the records that Flush() writes, and Open() reads";
  }
  const std::string of_open = ". Then Open(): its reading, and the state that it leaves";
  if (!has_snapshot && contents.last_index() <= model.newest().last_index()) {
    return "the records that Flush() writes, and their place. Then the change that Append() or "
           "TruncateFrom() makes and notes" +
           of_open;
  }
  return absl::StrCat("the change that ",
                      has_snapshot ? "SaveSnapshot() or TruncateFrom()" : "TruncateFrom()",
                      " makes and notes. Then the records and files that Flush() writes", of_open);
}

std::string StepOf(const Mistake& mistake, const Evidence& evidence, const std::string& of_field) {
  if (!evidence.damage.empty()) {
    return "Open(): each byte needs a checksum, and a bad record with flushed data behind it is "
           "not a torn "
           "write";
  }
  if (mistake.lost != nullptr) return StepOfLostChange(*mistake.lost, evidence);
  if (mistake.kind == Mistake::Kind::kReturned) {
    return "the earlier Open(): it must remove all bytes behind the last whole record, and sync "
           "this";
  }
  const std::string of_interruption = StepOfInterruption(evidence);
  if (evidence.losses.empty()) {
    return of_interruption.empty()
               ? of_field
               : of_field + ". Also the order of operations in the crashed call";
  }
  if (!of_interruption.empty()) return of_interruption;
  return "Open() and the checksums: any unsynced sector may be missing, also before one that has "
         "arrived. Nothing behind the first bad record counts. Then the records that Flush() "
         "writes";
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
  step = "the place in Open() that returns this error";
  if (const Loss* const loss = OldestLoss(evidence)) {
    step += loss->oldest_kind == Loss::Kind::kDropped
                ? ": a failed sync has dropped these sectors, and they were not written again"
                : ": a power cut may leave any part of the unsynced changes";
  } else if (!evidence.errors.empty()) {
    step += ": a failed operation may leave the files half changed";
  }
  if (const std::string other = StepOfInterruption(evidence); !other.empty()) {
    step += ". If that error is right, look at " + other;
  } else {
    step +=
        ". If that error is right, look at the bytes that Flush() writes, and at their place. "
        "Then at each step that removes, cuts or renames a file, also in an earlier Open()";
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
