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
#include "tests/storage/guesses.h"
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

const sim::Guess* GuessForLostChange(const LogModel::Promise& promise, const Evidence& evidence) {
  using namespace storage_guesses;
  if (!promise.error.empty()) return &kIgnoredError;
  const Loss* const loss = LossBefore(promise, evidence);
  if (loss == nullptr)
    return evidence.was_torn && evidence.interrupted.empty() ? &kTornTail : nullptr;
  if (loss->oldest_kind == Loss::Kind::kDropped) return &kNoRewrite;
  return loss->oldest_kind == Loss::Kind::kName ? &kNoSyncFolder : &kNoSync;
}

// Null unless a fault of the disk explains the mistake.
const sim::Guess* GuessFor(const Mistake& mistake, const Evidence& evidence) {
  using namespace storage_guesses;
  if (!evidence.damage.empty()) return &kUnnoticedDamage;
  if (mistake.lost != nullptr) return GuessForLostChange(mistake.lost->promise, evidence);
  if (mistake.kind == Mistake::Kind::kReturned) return &kTornTail;
  return evidence.losses.empty() || !evidence.interrupted.empty() ? nullptr : &kNoChecksum;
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
  // The last fault says more than what Open() has returned.
  if (!seen.empty()) failure.diagnosis.summary = seen.back();
  failure.detail = DrawSectors("the sectors before Open()", evidence.marks);
  failure.diagnosis.servers = {evidence.node};
  sim::Fail(std::move(failure));
}

}  // namespace

void FailForRefusal(const Evidence& evidence, const std::string& error) {
  sim::Failure failure = sim::FailureOf(
      storage_rules::kStarts,
      absl::StrFormat("Open() on n%d has failed, though nothing is damaged", evidence.node),
      {.advice = absl::StrFormat("It returned %s.", ErrorInWords(error))});
  failure.diagnosis.is_complete = true;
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
                                "The log had promised " + InWords(model.promised()) + "."}};
  if (const sim::Guess* const guess = GuessFor(mistake, evidence))
    failure.diagnosis.step = guess->Text();
  if (const LogModel::Change* const lost = mistake.lost) {
    failure.diagnosis.seen.push_back(
        absl::StrFormat("The lost change is %s.", InWords(lost->call)));
    if (!lost->promise.error.empty())
      failure.diagnosis.seen.push_back(absl::StrFormat("%s had failed, but %s still succeeded.",
                                                       lost->promise.error,
                                                       FunctionOf(lost->promise.function)));
  }
  if (model.newest() != model.promised()) {
    failure.diagnosis.seen.push_back("After all calls, it had " + InWords(model.newest()) + ".");
  }
  FailWithEvidence(std::move(failure), evidence);
}

}  // namespace tests
