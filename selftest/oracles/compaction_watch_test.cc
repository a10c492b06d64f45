// Part of Raftlab, under the MIT License (see LICENSE).
//
// Compaction counts as missing only if no server keeps doing it.

#include "tests/raft/support/compaction_watch.h"

#include <cstdint>
#include <functional>

#include "gtest/gtest.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

sim::Occasions CountedSoFar() {
  return sim::CountedOccasions().empty() ? sim::Occasions{} : sim::CountedOccasions().front();
}

// Five servers apply an entry every 10 ms for 20 s. Their budget is a log of 400 entries.
double ShareDone(const std::function<int64_t(int server, int64_t index)>& entries_in_log) {
  constexpr int64_t kEntryBytes = 10;
  sim::SetStageOfTest("2D");
  const sim::Occasions before = CountedSoFar();
  CompactionWatch watch(raft_rules::kCompacts, 400 * kEntryBytes);
  for (int64_t index = 1; index <= 2000; ++index) {
    for (int server = 0; server < 5; ++server) {
      watch.Saved(server, entries_in_log(server, index) * kEntryBytes);
      watch.Applied(server, index * 10'000'000);
    }
  }
  const sim::Occasions after = CountedSoFar();
  return static_cast<double>(after.done - before.done) /
         static_cast<double>(after.needed - before.needed);
}

TEST(CompactionWatch, OneRoleIsEnough) {
  EXPECT_EQ(ShareDone([](int server, int64_t index) { return server == 2 ? index % 20 : index; }),
            1);
}

TEST(CompactionWatch, ThatRoleMayCompactLazily) {
  EXPECT_EQ(ShareDone([](int server, int64_t index) { return server == 2 ? index % 350 : index; }),
            1);
}

TEST(CompactionWatch, OneCompactionIsNotEnough) {
  EXPECT_LT(ShareDone([](int, int64_t index) { return index < 90 ? index : index - 90; }), 0.1);
}

}  // namespace
}  // namespace tests
