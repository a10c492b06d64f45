// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab SA: entries survive power cuts and killed processes.

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/storage/log_bench.h"
#include "tests/storage/rules.h"

namespace tests {
namespace {

// Appends new entries, and flushes them.
void AddBatch(LogBench& log, int entries, int64_t bytes) {
  log.AppendNew(entries, bytes);
  log.Flush();
}

LAB_TEST(LogSA, Reopen, 4, "Flushed entries survive a restart") {
  LogBench log(world);
  for (int round = 0; round < 4; ++round) {
    log.Open();
    log.Flush();
    AddBatch(log, round, log.Between(8, 40));
    AddBatch(log, 1, log.Between(8, 200));
    round < 2 ? log.KillProcess() : log.CutPower();
  }
  log.Open();
}

LAB_TEST(LogSA, AnyBytes, 8, "Entries may be empty or contain arbitrary bytes") {
  LogBench log(world);
  log.Open();
  AddBatch(log, 2, 20);
  AddBatch(log, 1, 20);
  // Recovery must not take the records inside of an entry for its own.
  const auto moments = log.Record([&] {
    for (const auto& [name, bytes] : log.now().disk().Files()) log.Append(bytes);
    log.Flush();
    log.Append("");
    log.Append(std::string(150, '\0'));
    log.Append("");
    log.Flush();
  });
  log.Append(std::string(70, '\xff') + "\n\r\n ");
  AddBatch(log, 1, 70'000);
  log.CutPower();
  log.CheckRecovery();
  log.ForEachPowerCut(moments, {.outcomes = 24, .cuts = 50}, [&] { log.Open(); });
  log.CheckCost();
}

LAB_TEST(LogSA, TornWrite, 6, "One sector in the middle of a write is lost") {
  LogBench log(world);
  log.Open();
  AddBatch(log, 1, 40);
  log.GoBackTo(LogBench::Riskiest(log.Record([&] { AddBatch(log, 1, 200); })));
  SimulatedDisk::Outcome outcome;
  int sectors = 0;
  for (const SimulatedDisk::Doubt& doubt : log.now().disk().Doubts()) {
    const bool is_lost = doubt.is_sector && ++sectors == 3;
    outcome.options.push_back(is_lost ? doubt.options - 1 : 0);
  }
  log.CutPower(outcome);
  log.CheckRecovery();
  log.CheckCost();
}

LAB_TEST(LogSA, EveryOperation, 18, "The power fails after each operation") {
  LogBench log(world);
  const int64_t bytes = log.Between(8, 48);
  const auto moments = log.Record([&] {
    log.Open();
    for (const int entries : {1, 3, 2}) AddBatch(log, entries, bytes);
  });
  log.ForEachPowerCut(moments, {.outcomes = 128}, [&] { log.CheckRecovery(); });
  log.CheckCost();
}

LAB_TEST(LogSA, EveryCombination, 16, "Unsynced sectors survive in every combination") {
  LogBench log(world);
  log.Open();
  AddBatch(log, 1, log.Between(8, 72));
  const auto moments = log.Record([&] { AddBatch(log, 3, 90); });
  // Enough for eight sectors with three lengths.
  log.ForEachPowerCut(moments, {.outcomes = 768, .cuts = 400}, [&] { log.Open(); });
  log.CheckCost();
}

// A leader sends lost entries again. If the last one differs, its old version must stay lost.
LAB_TEST(LogSA, OldRecords, 12, "The remains of a torn write never reappear") {
  LogBench log(world);
  log.Open();
  AddBatch(log, 1, log.Between(8, 72));
  const std::vector<std::string> entries = {log.NewBytes(50), log.NewBytes(50), log.NewBytes(50)};
  const auto first = log.Record([&] {
    for (const std::string& entry : entries) log.Append(entry);
    log.Flush();
  });
  log.ForEachPowerCut({LogBench::Riskiest(first)}, {.outcomes = 12, .cuts = 12}, [&] {
    log.Open();
    const auto second = log.Record([&] {
      while (log.contents().last_index() < 3) log.Append(entries[log.contents().last_index() - 1]);
      AddBatch(log, 1, 50);
    });
    log.ForEachPowerCut({LogBench::Riskiest(second)}, {.outcomes = 20, .cuts = 20},
                        [&] { log.Open(); });
  });
  log.ForEachPowerCut(first, {.outcomes = 12, .cuts = 20}, [&] { log.CheckRecovery(); });
  log.CheckCost();
}

LAB_TEST(LogSA, KilledProcess, 12, "A process dies, and the power fails after the next Open()") {
  LogBench log(world);
  const auto moments = log.Record([&] {
    log.Open();
    for (const int entries : {2, 1}) AddBatch(log, entries, log.Between(30, 150));
  });
  log.ForEachKill(moments, [&] {
    log.Open();
    log.CutPower();
    log.Open();
  });
  log.ForEachKill(moments, [&] { log.CheckRecovery(); });
  log.CheckCost();
}

LAB_TEST(LogSA, ManyCuts, 12, "One log survives many power cuts") {
  LogBench log(world);
  for (int life = 0; life < 40; ++life) {
    log.Open();
    for (int64_t left = log.Between(0, 2); left > 0; --left) AddBatch(log, 1, log.Between(8, 300));
    const int entries = static_cast<int>(log.Between(1, 5));
    log.CutPowerAtRandom(log.Record([&] { AddBatch(log, entries, log.Between(8, 120)); }));
  }
  log.CheckRecovery();
  log.CheckCost();
}

LAB_TEST(LogSA, FewBytes, 6, "The cost of an entry does not grow with the log") {
  sim::Enforce(storage_rules::kFewBytes);
  LogBench log(world);
  log.Open();
  AddBatch(log, 50, 1000);
  log.CutPower();
  log.Open();
  for (int round = 0; round < 100; ++round) AddBatch(log, 1, 10);
  log.CutPower();
  log.Open();
}

LAB_TEST(LogSA, FewSyncs, 6, "Many entries share the syncs of one Flush()") {
  constexpr int kBatches = 10;
  LogBench log(world);
  log.Open();
  const int64_t before = log.now().syncs();
  for (int batch = 0; batch < kBatches; ++batch) {
    AddBatch(log, storage_rules::kFewSyncs.count(0), 10);
  }
  const int64_t syncs = log.now().syncs() - before;
  if (syncs > kBatches * storage_rules::kFewSyncs.count(1)) {
    log.now().Fail(storage_rules::kFewSyncs,
                   absl::StrFormat("%d calls of Flush() and their entries have needed %d syncs",
                                   kBatches, syncs));
  }
  log.CutPower();
  log.Open();
  log.CheckCost();
}

}  // namespace
}  // namespace tests
