// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab SA: checks of the page's steps. They give no points, and need none of the later steps.

#include <algorithm>
#include <string>

#include "absl/strings/match.h"
#include "tests/harness/registry.h"
#include "tests/storage/log_bench.h"

namespace tests {
namespace {

LAB_TEST(StepSA, FlushIsDurable, 0, "The disk has the flushed entries after a power cut") {
  LogBench log(world);
  log.Open();
  for (int batch = 0; batch < 2; ++batch) {
    log.AppendNew(2, 30);
    log.Flush();
  }
  const storage::Contents flushed = log.contents();
  log.CutPower();
  const auto files = log.now().disk().Files();
  const auto is_on_disk = [&files](const std::string& entry) {
    return std::ranges::any_of(
        files, [&](const auto& file) { return absl::StrContains(file.second, entry); });
  };
  // A log may also encode its entries. Then only its own Open() can find them.
  if (!std::ranges::all_of(flushed.entries, is_on_disk)) log.Open();
}

LAB_TEST(StepSA, AnyEntries, 0, "Open() returns empty, binary and long entries") {
  LogBench log(world);
  log.Open();
  for (const std::string& entry :
       {std::string(), std::string("a\0\n\xff", 4), log.NewBytes(70'000)})
    log.Append(entry);
  log.Flush();
  log.CutPower();
  log.Open();
}

LAB_TEST(StepSA, TornRecord, 0, "Open() stops at a record that a power cut has torn") {
  LogBench log(world);
  log.Open();
  log.AppendNew(1, 40);
  log.Flush();
  const auto moments = log.Record([&log] {
    log.AppendNew(3, 90);
    log.Flush();
  });
  log.ForEachPowerCut(moments, {}, [&log] { log.Open(); });
}

}  // namespace
}  // namespace tests
