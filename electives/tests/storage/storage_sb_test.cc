// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab SB: votes, truncations and snapshots survive crashes, and so does recovery itself. The tests
// of ErrorSB add errors of the disk.

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/storage/log_bench.h"
#include "tests/storage/rules.h"

namespace tests {
namespace {

// Opens a new log, and gives it a vote and flushed entries.
void Fill(LogBench& log, int flushes, int64_t bytes) {
  log.Open();
  log.SaveTermAndVote(1, 2);
  for (int i = 0; i < flushes; ++i) {
    log.AppendNew(2, bytes);
    log.Flush();
  }
}

// Each kind of change, with a Flush() after each.
void ChangeEverything(LogBench& log) {
  log.AppendNew(2, 70);
  log.Flush();
  log.SaveTermAndVote(log.contents().term + 1, 1);
  log.Flush();
  log.TruncateFrom(log.contents().last_index());
  log.Flush();
  log.SaveSnapshot(log.contents().snapshot_index + 1, log.NewBytes(130));
  log.Flush();
  log.AppendNew(1, 70);
  log.Flush();
}

void ChangeAtRandom(LogBench& log) {
  const int64_t first = log.contents().snapshot_index + 1;
  const int64_t last = log.contents().last_index();
  const int64_t kind = log.Between(0, 9);
  if (kind == 0) {
    const int64_t index = log.Between(first, last + 2);
    log.SaveSnapshot(index, log.NewBytes(log.Between(8, 200)));
  } else if (kind == 1 && first <= last) {
    log.TruncateFrom(log.Between(first, last));
  } else if (kind == 2) {
    const int64_t term = log.contents().term + log.Between(0, 2);
    log.SaveTermAndVote(term, static_cast<int>(log.Between(-1, 4)));
  } else if (kind <= 4) {
    log.Flush();
  } else {
    log.AppendNew(1, log.Between(8, 150));
  }
}

// The result of Open() must survive a power cut, and so must a later entry.
void CheckBothRecoveries(LogBench& log) {
  const LogBench::Moment crashed = log.now();
  log.Open();
  log.CutPower();
  log.Open();
  log.GoBackTo(crashed);
  log.CheckRecovery();
}

LAB_TEST(LogSB, TermAndVote, 8, "Term and vote change together") {
  LogBench log(world);
  Fill(log, 1, log.Between(8, 72));
  const auto moments = log.Record([&] {
    log.SaveTermAndVote(2, -1);
    log.Flush();
    log.SaveTermAndVote(2, 0);
    log.Flush();
    log.SaveTermAndVote(3, 1);
    log.SaveTermAndVote(int64_t{1} << 40, 300);
    log.Flush();
  });
  log.ForEachPowerCut(moments, {.outcomes = 24, .cuts = 60}, [&] { log.CheckRecovery(); });
  log.CheckCost();
}

LAB_TEST(LogSB, Truncation, 10, "Removed entries stay removed, and leave no hole") {
  LogBench log(world);
  Fill(log, 12, 300);
  const auto moments = log.Record([&] {
    log.TruncateFrom(log.Between(2, 6));
    log.SaveTermAndVote(2, 0);
    log.Flush();
    log.AppendNew(2, 20);
    log.TruncateFrom(log.contents().last_index());
    log.Flush();
    log.TruncateFrom(1);
    log.AppendNew(1, 300);
    log.Flush();
  });
  log.ForEachPowerCut(moments, {.outcomes = 16, .cuts = 80}, [&] { log.CheckRecovery(); });
  log.CheckCost();
}

LAB_TEST(LogSB, LostRename, 3, "The power fails just before a snapshot is durable") {
  LogBench log(world);
  Fill(log, 1, 30);
  const auto moments = log.Record([&] {
    log.SaveSnapshot(1, log.NewBytes(60));
    log.Flush();
  });
  // The last moment with an unsynced change.
  const auto last = std::find_if(moments.rbegin(), moments.rend(), [](const auto& moment) {
    return !moment.disk().Doubts().empty();
  });
  if (last != moments.rend()) log.GoBackTo(*last);
  log.CutPower();
  log.CheckRecovery();
  log.CheckCost();
}

LAB_TEST(LogSB, Snapshots, 12, "A snapshot replaces its entries atomically") {
  LogBench log(world);
  Fill(log, 4, log.Between(20, 150));
  const auto moments = log.Record([&] {
    const std::string first = log.NewBytes(150);  // compilers order arguments differently
    log.SaveSnapshot(log.Between(3, 7), first);
    log.Flush();
    log.AppendNew(1, 20);
    log.Flush();
    log.SaveSnapshot(log.contents().last_index(), "");
    log.Flush();
    log.SaveSnapshot(int64_t{1} << 33, log.NewBytes(30));
    log.AppendNew(1, 20);
    log.Flush();
  });
  log.ForEachPowerCut(moments, {.outcomes = 12, .cuts = 70}, [&] {
    // The files of a half-made snapshot must not disturb the next snapshot.
    log.Open();
    if (log.Between(0, 1) == 1) log.SaveSnapshot(log.contents().last_index() + 1, log.NewBytes(8));
    log.AppendNew(1, 20);
    log.Flush();
    log.CutPower();
    log.Open();
  });
  log.CheckCost();
}

// A log in several files removes many of them now. Each removal may be undone, independently.
LAB_TEST(LogSB, LongLog, 6, "A snapshot replaces a long log") {
  LogBench log(world);
  Fill(log, 24, int64_t{250} << log.Between(0, 4));
  const auto moments = log.Record([&] {
    const int64_t index = log.contents().last_index() - log.Between(0, 4);
    log.SaveSnapshot(index, log.NewBytes(60));
    log.Flush();
  });
  log.ForEachPowerCut(moments, {.outcomes = 8, .cuts = 24}, [&] { log.Open(); });
  log.ForEachPowerCut({moments.back()}, {.outcomes = 8}, [&] { log.CheckRecovery(); });
  log.CheckCost();
}

LAB_TEST(LogSB, Order, 9, "Different kinds of changes survive in order") {
  LogBench log(world);
  Fill(log, 2, 60);
  const auto moments = log.Record([&] {
    log.AppendNew(1, 60);
    log.SaveTermAndVote(2, 0);
    log.TruncateFrom(3);
    log.AppendNew(2, 60);
    log.SaveTermAndVote(3, 1);
    log.Flush();
    log.AppendNew(2, 60);
    log.SaveSnapshot(2, log.NewBytes(60));
    log.TruncateFrom(4);
    log.SaveTermAndVote(4, -1);
    log.SaveSnapshot(3, log.NewBytes(60));
    log.AppendNew(1, 60);
    log.Flush();
  });
  log.ForEachPowerCut(moments, {.outcomes = 24, .cuts = 120}, [&] { log.Open(); });
  log.CheckCost();
}

LAB_TEST(LogSB, KilledProcess, 8, "A process dies between a rename and its sync") {
  LogBench log(world);
  Fill(log, 2, 100);
  log.ForEachKill(log.Record([&] { ChangeEverything(log); }), [&] { CheckBothRecoveries(log); });
  log.CheckCost();
}

LAB_TEST(LogSB, CutInRecovery, 9, "The power fails again, after each operation of Open()") {
  LogBench log(world);
  Fill(log, 2, 100);
  const auto moments = log.Record([&] { ChangeEverything(log); });
  const auto cut_in_open = [&] {
    const auto recovery = log.Record([&] { log.Open(); });
    log.ForEachPowerCut(recovery, {.outcomes = 6, .cuts = 5}, [&] { log.Open(); });
  };
  log.ForEachPowerCut(moments, {.outcomes = 8, .cuts = 24}, cut_in_open);
  log.ForEachKill({LogBench::Riskiest(moments)}, cut_in_open);
  log.CheckCost();
}

LAB_TEST(LogSB, FreesSpace, 6, "A snapshot frees the space used by its entries") {
  constexpr int64_t kSnapshotBytes = 4000;
  constexpr int64_t kEntryBytes = 500;
  const int64_t most = storage_rules::kFreesSpace.count(0) * (kSnapshotBytes + kEntryBytes) +
                       storage_rules::kFreesSpace.count(1);
  LogBench log(world);
  const auto compact = [&] {
    log.AppendNew(4, kEntryBytes);
    log.Flush();
    log.SaveSnapshot(log.contents().last_index() - 1, log.NewBytes(kSnapshotBytes));
    log.Flush();
  };
  log.Open();
  for (int round = 0; round < 20; ++round) {
    log.CutPowerAtRandom(log.Record(compact));  // it may leave files behind
    log.Open();
    compact();
    int64_t bytes = 0;
    for (const auto& [name, file] : log.now().disk().Files()) bytes += std::ssize(file);
    if (bytes <= most) continue;
    log.now().Fail(storage_rules::kFreesSpace,
                   absl::StrFormat("the files have %d bytes after a snapshot", bytes),
                   {.advice = absl::StrFormat("Expected at most %d.", most)});
  }
  log.CheckCost();
}

LAB_TEST(LogSB, Everything, 9, "Random calls with crashes and disk errors") {
  LogBench log(world);
  for (int life = 0; life < 60; ++life) {
    const bool has_error = log.Between(0, 3) == 0;
    const int64_t last = std::max<int64_t>(15, log.now().operations());  // as in the life before
    const storage::ErrorPlan errors{.first = has_error ? log.Between(0, last) : -1};
    const auto moments = log.Record([&] {
      if (!log.Open(errors)) return;
      for (int64_t left = log.Between(1, 12); left > 0; --left) ChangeAtRandom(log);
      log.Flush();
    });
    const int64_t crash = log.Between(0, 3);
    if (crash == 0) log.GoBackTo(moments[log.Between(0, std::ssize(moments) - 1)]);
    crash < 2 ? log.KillProcess() : log.CutPowerAtRandom(moments);
  }
  log.CheckRecovery();
  log.CheckCost();
}

LAB_TEST(LogSB, FewBytes, 3, "Votes and truncations are cheap, even after a snapshot") {
  LogBench log(world);
  Fill(log, 10, 1000);
  log.SaveSnapshot(1, log.NewBytes(10'000));
  log.Flush();
  for (int round = 0; round < 60; ++round) {
    log.AppendNew(1, 10);
    log.Flush();
    log.SaveTermAndVote(2 + round, 0);
    log.Flush();
    log.TruncateFrom(log.contents().last_index());
    log.Flush();
  }
  // The budget ends the run only now, so that all these calls count as occasions of the main task.
  sim::Enforce(storage_rules::kFewBytes);
  log.Flush();
  log.CutPower();
  log.Open();
}

// ---- Errors of the disk. ----

// Runs Open() and the steps again and again, and each time another operation fails. The steps go on
// after a failed Flush(). REQUIRES: no process runs.
void ForEachError(LogBench& log, bool is_full, const LogBench::Steps& steps,
                  const LogBench::Steps& then) {
  constexpr size_t kMostErrors = 50;
  const LogBench::Moment before = log.now();
  log.Open();
  steps();
  for (const size_t failing : log.SomeOperations(kMostErrors)) {
    log.GoBackTo(before);
    if (log.Open({.first = static_cast<int64_t>(failing), .is_full = is_full})) steps();
    then();
  }
}

void CutPowerAndRecover(LogBench& log) {
  log.ForEachPowerCut({log.now()}, {.outcomes = 3}, [&] { log.CheckRecovery(); });
}

LAB_TEST(ErrorSB, EveryOperation, 8, "Each operation fails once, followed by a power cut") {
  LogBench log(world);
  ForEachError(
      log, /*is_full=*/false, [&] { ChangeEverything(log); }, [&] { CutPowerAndRecover(log); });
  log.CheckCost();
}

LAB_TEST(ErrorSB, FullDisk, 4, "The disk fills up, then has space after a restart") {
  LogBench log(world);
  Fill(log, 1, 100);
  log.KillProcess();
  ForEachError(
      log, /*is_full=*/true, [&] { ChangeEverything(log); },
      [&] {
        log.KillProcess();
        log.CheckRecovery();
      });
  log.CheckCost();
}

LAB_TEST(ErrorSB, KilledAfterError, 6, "After a failed sync, only the cache has the data") {
  LogBench log(world);
  Fill(log, 1, 100);
  log.KillProcess();
  ForEachError(
      log, /*is_full=*/false, [&] { ChangeEverything(log); },
      [&] {
        log.KillProcess();
        CheckBothRecoveries(log);
      });
  log.CheckCost();
}

LAB_TEST(ErrorSB, InRecovery, 5, "Each operation of Open() fails once") {
  LogBench log(world);
  Fill(log, 1, 100);
  const auto moments = log.Record([&] {
    log.AppendNew(1, 200);
    log.Flush();
    log.SaveSnapshot(1, log.NewBytes(30));
    log.Flush();
  });
  log.ForEachKill(moments, [&] {
    ForEachError(
        log, /*is_full=*/false, [] {},
        [&] {
          log.CutPower();
          log.Open();
        });
  });
  log.CheckCost();
}

}  // namespace
}  // namespace tests
