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

// A client reads "/a" with a watch, hears these events, and then sees all changes.
bool IsLegal(const coord::Operation& read, coord::Code code,
             const std::vector<Event::Kind>& changes, const std::vector<Event::Kind>& heard,
             const EndedSessions& ended = {}) {
  std::vector<TreeChange> history;
  for (const Event::Kind kind : changes) history.push_back({std::ssize(history) + 2, "/a", kind});
  TreeCall last = Read(false, history.back().zxid, 70);
  for (const Event::Kind kind : heard) last.events.push_back({kind, "/a"});
  const TreeCall first{
      .operations = {Watched(read)}, .answers = {{.code = code, .zxid = 1}}, .return_ns = 10};
  return !CheckWatches({first, last}, history, ended).has_value();
}

TEST(WatchHistory, AnEventMayDescribeALaterChange) {
  using enum Event::Kind;
  using enum coord::Code;
  const coord::Operation exists = coord::Exists("/a");
  EXPECT_TRUE(IsLegal(exists, kNoNode, {kCreated, kDataChanged}, {kCreated}));
  EXPECT_TRUE(IsLegal(exists, kNoNode, {kCreated, kDataChanged}, {kDataChanged}));
  EXPECT_TRUE(IsLegal(exists, kNoNode, {kCreated, kDeleted}, {kDeleted}));
  EXPECT_TRUE(IsLegal(exists, kOk, {kDeleted, kCreated}, {kCreated}));
  EXPECT_FALSE(IsLegal(exists, kNoNode, {kCreated, kDataChanged}, {}));
  EXPECT_FALSE(IsLegal(exists, kNoNode, {kCreated, kDataChanged}, {kCreated, kDataChanged}));
}

TEST(WatchHistory, AnEventDescribesAChangeThatHasHappened) {
  using enum Event::Kind;
  using enum coord::Code;
  EXPECT_FALSE(IsLegal(coord::Exists("/a"), kNoNode, {kCreated}, {kDataChanged}));
  EXPECT_FALSE(IsLegal(coord::Get("/a"), kOk, {kDeleted, kCreated}, {kDataChanged}));
  EXPECT_FALSE(IsLegal(coord::Children("/a"), kOk, {kDataChanged, kDeleted}, {kDataChanged}));
}

TEST(WatchHistory, TheWatchesOfAnEndedSessionNeedNotFire) {
  using enum Event::Kind;
  EXPECT_TRUE(IsLegal(coord::Get("/a"), coord::Code::kOk, {kDataChanged}, {}, {{0, 2}}));
  EXPECT_FALSE(IsLegal(coord::Get("/a"), coord::Code::kOk, {kDataChanged}, {}, {{0, 3}}));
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
