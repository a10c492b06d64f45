// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab SC: damage to synced bytes is reported, and never taken for data or for a torn write.
// Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018.

#include <cstdint>
#include <map>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/world/occasions.h"
#include "tests/harness/registry.h"
#include "tests/storage/log_bench.h"
#include "tests/storage/rules.h"

namespace tests {
namespace {

void FlushEntries(LogBench& log, int flushes, int64_t bytes) {
  for (int i = 0; i < flushes; ++i) {
    log.AppendNew(static_cast<int>(log.Between(1, 2)), bytes);
    log.Flush();
  }
}

// Damages one old sector at a time, in each way. In a long log, the seed chooses the sectors.
// REQUIRES: the power is off.
void DamageEachSector(LogBench& log, size_t most) {
  using enum SimulatedDisk::Damage;
  const LogBench::Moment whole = log.now();
  log.Open();  // a log that always refuses is not honest
  for (const SimulatedDisk::Sector& sector : whole.SomeOldSectors(most, log.chance())) {
    for (const SimulatedDisk::Damage damage : {kOneBit, kZeros, kGarbage}) {
      log.GoBackTo(whole);
      log.Spoil(sector, damage);
      log.Open();
      // The first Open() must not remove the signs of the damage.
      log.KillProcess();
      log.Open();
    }
  }
}

// Tells a log without any check for damage from a log with a mistake in that check, which costs far
// less. A log that repairs damage needs no error, so its rare wrong result proves nothing either.
// REQUIRES: the power is off. It is off again afterwards.
void CheckNoticesDamage(LogBench& log) {
  const LogBench::Moment whole = log.now();
  log.Open();  // wrong contents without damage are a mistake of an earlier stage
  std::map<LogBench::Opening, int> openings;
  for (const SimulatedDisk::Sector& sector : whole.SomeOldSectors(12, log.chance())) {
    if (sector.number == 0) continue;  // a log of stage SA may already check the file's header
    log.GoBackTo(whole);
    log.Spoil(sector, SimulatedDisk::Damage::kOneBit);
    const LogBench::Opening opening = log.TryOpen();
    ++openings[opening];
    sim::CountOccasion(storage_rules::kNoticesDamage,
                       /*is_done=*/opening != LogBench::Opening::kWrong);
  }
  using enum LogBench::Opening;
  if (openings[kRefused] == 0 && openings[kWrong] > openings[kRight]) {
    log.now().Fail(
        storage_rules::kNoticesDamage,
        absl::StrFormat("one bit flipped in each of %d old sectors in turn",
                        openings[kWrong] + openings[kRight]),
        {.advice = absl::StrFormat(
             "Open() never reported the damage, and returned wrong contents for %d of them.",
             openings[kWrong])},
        "");
  }
  log.GoBackTo(whole);
}

LAB_TEST(DamageSC, OneSector, 10, "One bit flips in the middle of a log") {
  LogBench log(world);
  log.Open();
  for (int i = 0; i < 3; ++i) {
    log.AppendNew(1, 100);
    log.Flush();
  }
  log.CutPower();
  const std::vector<SimulatedDisk::Sector> sectors = log.now().OldSectors();
  if (!sectors.empty()) log.Spoil(sectors[sectors.size() * 2 / 3], SimulatedDisk::Damage::kOneBit);
  log.Open();
  log.CheckCost();
}

LAB_TEST(DamageSC, Entries, 35, "Each old sector of a log is damaged") {
  LogBench log(world);
  log.Open();
  FlushEntries(log, 4, log.Between(30, 70));
  log.Append("");  // a short last record
  log.Flush();
  log.CutPower();
  CheckNoticesDamage(log);
  DamageEachSector(log, 30);
  log.CheckCost();
}

LAB_TEST(DamageSC, Votes, 25, "Damage never revives an old vote or a removed entry") {
  LogBench log(world);
  log.Open();
  log.SaveTermAndVote(1, 0);
  FlushEntries(log, 2, 40);
  log.TruncateFrom(2);
  log.Flush();
  log.SaveTermAndVote(2, 1);
  log.Flush();
  log.KillProcess();
  log.Open();
  FlushEntries(log, 1, 70);
  log.CutPower();
  DamageEachSector(log, 30);
  log.CheckCost();
}

LAB_TEST(DamageSC, Snapshot, 25, "A snapshot or a long entry is damaged") {
  LogBench log(world);
  log.Open();
  FlushEntries(log, 3, 40);
  log.SaveSnapshot(2, log.NewBytes(6000));
  log.Flush();
  FlushEntries(log, 1, 5000);
  FlushEntries(log, 1, 70);
  log.CutPower();
  DamageEachSector(log, 16);
  log.CheckCost();
}

LAB_TEST(DamageSC, WithTornWrite, 30, "A torn write neither counts as damage nor hides it") {
  LogBench log(world);
  log.Open();
  FlushEntries(log, 3, 70);
  const auto moments = log.Record([&] {
    log.AppendNew(4, 70);
    log.Flush();
  });
  log.ForEachPowerCut(moments, {.outcomes = 24, .cuts = 30}, [&] { log.Open(); });
  log.ForEachPowerCut({LogBench::Riskiest(moments)}, {.outcomes = 6},
                      [&] { DamageEachSector(log, 3); });
  log.CheckCost();
}

}  // namespace
}  // namespace tests
