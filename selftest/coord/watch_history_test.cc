// Part of Raftlab, under the MIT License (see LICENSE).
//
// Events that come while the call with their watch is still open.

#include "tests/coord/watch_history.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace tests {
namespace {

using coord::Event;
using testing::HasSubstr;

// A read of "/a" that returns at this time, after so many events.
TreeCall Read(bool watch, int64_t zxid, int64_t return_ns, size_t events = 0) {
  return {.operations = {watch ? coord::Watched(coord::Get("/a")) : coord::Get("/a")},
          .answers = {{.zxid = zxid}},
          .events = {events, Event{.kind = Event::Kind::kDataChanged, .path = "/a"}},
          .return_ns = return_ns};
}

// The only change has zxid 2, and is called at time 50.
std::string Fault(const std::vector<TreeCall>& calls) {
  const auto report = CheckWatches(
      calls, {{.zxid = 2, .path = "/a", .kind = Event::Kind::kDataChanged, .earliest_ns = 50}});
  return report.has_value() ? report->explanation : "";
}

TEST(WatchHistory, AnEventMayComeBeforeOrAfterItsReadReturns) {
  EXPECT_EQ(Fault({Read(true, 1, 60, 1), Read(false, 2, 70)}), "");
  EXPECT_EQ(Fault({Read(true, 1, 60), Read(false, 2, 70, 1)}), "");
  EXPECT_THAT(Fault({Read(true, 1, 60), Read(false, 2, 70)}), HasSubstr("has not heard"));
}

TEST(WatchHistory, AnEarlyEventEndsItsWatch) {
  EXPECT_THAT(Fault({Read(true, 1, 60, 1), Read(false, 2, 70, 1)}), HasSubstr("has no watch"));
}

TEST(WatchHistory, OneEventMayEndAnOldAndANewWatch) {
  EXPECT_EQ(Fault({Read(true, 1, 10), Read(true, 1, 60, 1), Read(false, 2, 70)}), "");
  EXPECT_EQ(Fault({Read(true, 1, 10), Read(true, 1, 60, 1), Read(false, 2, 70, 1)}), "");
}

TEST(WatchHistory, AWatchAfterAChangeInTheSameListMayGoOn) {
  const TreeCall list{.operations = {Watched(coord::Get("/a")), Watched(coord::Get("/a"))},
                      .answers = {{.zxid = 1}, {.zxid = 2}},
                      .return_ns = 60};
  const std::vector<TreeChange> changes = {{2, "/a", Event::Kind::kDataChanged},
                                           {3, "/a", Event::Kind::kDataChanged}};
  EXPECT_FALSE(CheckWatches({list, Read(false, 3, 70, 1)}, changes).has_value());
  EXPECT_FALSE(CheckWatches({list, Read(false, 3, 70, 2)}, changes).has_value());
  EXPECT_TRUE(CheckWatches({list, Read(false, 3, 70, 3)}, changes).has_value());
}

TEST(WatchHistory, AnEventThatNobodyHasCausedIsFoundAtOnce) {
  const TreeCall open_write{.client = 1, .operations = {coord::Set("/a", "x1y")}};
  EXPECT_TRUE(FindImpossibleEvent({Read(true, 1, 60, 1)}, 0).has_value());
  EXPECT_FALSE(FindImpossibleEvent({Read(true, 1, 60, 1), open_write}, 0).has_value());
}

TEST(WatchHistory, NoEventComesBeforeItsChange) {
  EXPECT_THAT(Fault({Read(true, 1, 40, 1)}), HasSubstr("has no watch"));
  EXPECT_THAT(Fault({Read(true, 2, 60, 1)}), HasSubstr("has no watch"));
}

}  // namespace
}  // namespace tests
