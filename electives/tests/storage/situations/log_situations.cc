// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/situations/log_situations.h"

#include <algorithm>
#include <string>
#include <utility>

#include "storage/folder.h"
#include "tests/storage/situations.h"

namespace tests {
namespace {

namespace seen = storage_situations;
using storage::LogCall;
using storage::Operation;

bool IsCopyOfFile(const std::string& entry, const SimulatedDisk& disk) {
  if (entry.empty() || seen::kOwnBytes.reached()) return false;
  const auto files = disk.Marks();
  return std::ranges::any_of(files, [&](const auto& file) {
    return disk.LengthOf(file.first) == std::ssize(entry) && disk.Files()[file.first] == entry;
  });
}

}  // namespace

void LogSituations::Started(const SimulatedDisk& disk) {
  seen::kFirstStart.ReachIf(disk.operations() == 0);
  seen::kOpenAfterRefusal.ReachIf(has_refused_ && is_damaged_);
  unflushed_.clear();
  calls_ = 0;
  has_failed_sync_ = has_failed_flush_ = false;
}

void LogSituations::Began(const LogCall& call, const LogModel& model, const SimulatedDisk& disk) {
  using enum LogCall::Kind;
  call_ = call.kind;
  ++calls_;
  if (call.kind == kOpen) return;
  if (call.kind == kAppend) seen::kOwnBytes.ReachIf(IsCopyOfFile(call.bytes, disk));
  if (call.kind != kFlush) return BeganChange(call, model);
  seen::kEmptyFlush.ReachIf(unflushed_.empty());
  seen::kLargeBatch.ReachIf(std::ranges::count(unflushed_, kAppend) >= 40);
  seen::kMixedFlush.ReachIf(std::set(unflushed_.begin(), unflushed_.end()).size() == 4);
  seen::kFlushAfterError.ReachIf(has_failed_flush_);
  unflushed_.clear();
}

void LogSituations::BeganChange(const LogCall& call, const LogModel& model) {
  using enum LogCall::Kind;
  const storage::Contents& log = model.newest();
  unflushed_.push_back(call.kind);
  if (call.kind == kAppend) {
    seen::kEmptyEntry.ReachIf(call.bytes.empty());
    seen::kZeroEntry.ReachIf(call.bytes.starts_with(std::string(storage::kSectorBytes, '\0')));
    seen::kLongEntry.ReachIf(call.bytes.size() > 65'536);
    seen::kAppendAfterTear.ReachIf(was_torn_);
  } else if (call.kind == kSaveTermAndVote) {
    seen::kVoteInSameTerm.ReachIf(call.number == log.term && call.voted_for != log.voted_for);
  } else if (call.kind == kTruncateFrom) {
    seen::kTruncatesFlushed.ReachIf(call.number <= model.promised().last_index());
    seen::kTruncatesUnflushed.ReachIf(call.number > model.promised().last_index());
    seen::kTruncatesAll.ReachIf(call.number == log.snapshot_index + 1);
  } else {
    has_snapshot_ = true;
    seen::kSnapshotKeepsEntries.ReachIf(call.number < log.last_index());
    seen::kSnapshotBeyondLog.ReachIf(call.number > log.last_index());
    seen::kEmptySnapshot.ReachIf(call.bytes.empty());
  }
}

void LogSituations::Did(const Operation& operation, bool fails, const storage::ErrorPlan& errors) {
  using enum Operation::Kind;
  if (!fails) return;
  has_failed_sync_ |= operation.kind == kSync;
  seen::kFailedSync.ReachIf(operation.kind == kSync);
  seen::kFailedWrite.ReachIf(operation.kind == kWrite && !operation.bytes.empty());
  seen::kFailedRead.ReachIf(operation.kind == kRead);
  seen::kFailedName.ReachIf(operation.kind == kCreate || operation.kind >= kRename);
  seen::kFullDisk.ReachIf(errors.is_full);
}

void LogSituations::Returned(LogCall::Kind function, bool is_ok) {
  call_.reset();
  if (function == LogCall::Kind::kFlush) {
    has_failed_flush_ |= !is_ok;
  } else {
    has_opened_ |= is_ok;
    has_refused_ = !is_ok;
  }
}

void LogSituations::Recovered(const LogModel& model) {
  seen::kUnflushedSurvives.ReachIf(model.newest() != model.promised());
  seen::kUnflushedIsLost.ReachIf(model.newest() == model.promised());
}

void LogSituations::PowerFailed(const SimulatedDisk::Loss& loss,
                                const SimulatedDisk::Outcome& outcome, const SimulatedDisk& disk) {
  bool is_torn = false;
  for (const auto& [file, marks] : disk.Marks()) {
    const size_t lost = marks.find(SimulatedDisk::kLost);
    if (lost == std::string::npos || loss.phrases.empty()) continue;
    is_torn |= marks.find(SimulatedDisk::kKept) != std::string::npos;
    seen::kHole.ReachIf(marks.find(SimulatedDisk::kKept, lost) != std::string::npos);
  }
  seen::kTornWrite.ReachIf(is_torn);
  seen::kSecondTear.ReachIf(is_torn && was_torn_);
  seen::kShortFile.ReachIf(loss.shortens_file);
  seen::kGapOfZeros.ReachIf(loss.has_gap && outcome.garbage == 0);
  seen::kGapOfGarbage.ReachIf(loss.has_gap && outcome.garbage != 0);
  seen::kLostFile.ReachIf(loss.undoes_create);
  seen::kLostRename.ReachIf(loss.undoes_rename);
  seen::kCutInFlush.ReachIf(call_ == LogCall::Kind::kFlush);
  seen::kCutInFirstOpen.ReachIf(call_ == LogCall::Kind::kOpen && !has_opened_);
  seen::kCutInRecovery.ReachIf(call_ == LogCall::Kind::kOpen && was_loss_);
  seen::kCutAfterKill.ReachIf(was_kill_ && calls_ == 1 && !call_.has_value());
  was_torn_ = is_torn;
  was_loss_ = !loss.phrases.empty();
  was_kill_ = false;
  call_.reset();
}

void LogSituations::Killed(const SimulatedDisk& disk) {
  seen::kKilledUnsynced.ReachIf(!disk.Doubts().empty());
  seen::kKilledAfterFailedSync.ReachIf(has_failed_sync_);
  was_kill_ = true;
  was_torn_ = was_loss_ = false;
  call_.reset();
}

void LogSituations::Spoiled(const SimulatedDisk::Sector& sector, SimulatedDisk::Damage damage) {
  is_damaged_ = true;
  seen::kFlippedBit.ReachIf(damage == SimulatedDisk::Damage::kOneBit);
  seen::kZeroedSector.ReachIf(damage == SimulatedDisk::Damage::kZeros);
  seen::kSpoiledSector.ReachIf(damage == SimulatedDisk::Damage::kGarbage);
  seen::kDamagedBeginning.ReachIf(sector.number == 0);
  seen::kDamagedSnapshot.ReachIf(has_snapshot_);
  seen::kDamagedAndTorn.ReachIf(was_torn_);
}

void RaftLogSituations::PowerFailedInSave(sim::Nanos now) {
  seen::kCutInSave.Reach();
  seen::kCutInSeveralSaves.ReachIf(std::exchange(last_cut_, now) == now);
}

void RaftLogSituations::Opened(bool is_ok, bool has_unconfirmed_save) {
  seen::kDamagedServer.ReachIf(!is_ok);
  seen::kUnconfirmedSave.ReachIf(has_unconfirmed_save);
}

}  // namespace tests
