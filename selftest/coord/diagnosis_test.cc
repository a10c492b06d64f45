// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each diagnosis of lab 5, on a run that is written by hand. Servers are n0 to n2, n3 is an observer,
// and client 0 is n4. Times are in milliseconds.

#include "tests/coord/diagnosis.h"

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "tests/coord/rules.h"

namespace tests::coord_diagnosis {

struct AnyMessage {
  std::string text = {};
  std::vector<coord::Answer> answers = {};
};
BOOST_DESCRIBE_STRUCT(AnyMessage, (), (text, answers))

namespace {

using coord::Answer;
using testing::HasSubstr;
using testing::Not;

constexpr sim::Nanos kMillisecond = 1'000'000;
constexpr sim::NodeId kClerk = 4;

class CoordDiagnosis : public testing::Test {
 protected:
  // A call that is answered at once.
  Exchange& Send(int64_t at, sim::NodeId from, sim::NodeId to, const std::string& text,
                 const AnyMessage& reply = {}) {
    at *= kMillisecond;
    const uint64_t id = traffic_.exchanges.size();
    return traffic_.exchanges[id] = {
               from, to, "Any.Call", labgob::Encode(AnyMessage{text}), labgob::Encode(reply), at,
               at,   at, at};
  }
  void Apply(int64_t at, sim::NodeId server, int64_t index, const std::string& text,
             raft::ApplyMsg::Kind kind = raft::ApplyMsg::Kind::kCommand) {
    traffic_.NoteApplied(server, labgob::Encode(raft::ApplyMsg{kind, index, 1, text}),
                         at * kMillisecond);
  }
  // Client 0 gets this answer from this server.
  void Call(int64_t at, sim::NodeId server, const coord::Operation& operation,
            const Answer& answer) {
    Send(at, kClerk, server, operation.path, {.answers = {answer}});
    calls_.push_back({0, {operation}, {answer}, {}, at * kMillisecond, at * kMillisecond});
  }
  // The entry is committed, and client 0 gets an answer with this zxid.
  void Create(int64_t index, sim::NodeId server, const std::string& name, int64_t zxid) {
    Apply(100 * index, server, index, name + "-text");
    Call(100 * index, server, coord::Create("/" + name, name + "-text"),
         {.zxid = zxid,
          .path = "/" + name,
          .stat = {.czxid = zxid, .mzxid = zxid, .pzxid = zxid, .data_length = 6}});
  }
  Evidence Facts() const {
    return {{.servers = 3,
             .observers = 1,
             .session_timeout = 2000 * kMillisecond,
             .now = 20'000 * kMillisecond,
             .leader = 0},
            traffic_,
            calls_};
  }
  static std::string Seen(const sim::Diagnosis& found) { return absl::StrJoin(found.seen, " "); }

  Traffic traffic_;
  std::vector<TreeCall> calls_;
};

TEST_F(CoordDiagnosis, FollowsALateWriteToItsFirstMissingStep) {
  const TreeCall call{.operations = {coord::Set("/a", "x1y")}};
  EXPECT_THAT(LateCall(Facts(), call, {.step = ClerkBlock::Step::kSkipsServer}).step,
              HasSubstr("next server"));
  Send(19'000, kClerk, 1, "x1y");
  EXPECT_THAT(LateCall(Facts(), call, {}).step, HasSubstr("n1's service: passing a write on"));
  Send(19'000, 1, 0, "x1y");
  EXPECT_THAT(LateCall(Facts(), call, {}).step, HasSubstr("Raft::Start()"));
  Apply(19'000, 1, 1, "x1y");
  EXPECT_THAT(LateCall(Facts(), call, {}).step, HasSubstr("n1's service: executing"));
  Send(19'500, kClerk, 1, "x1y", {.answers = {Answer{}}});
  EXPECT_THAT(LateCall(Facts(), call, {}).step, HasSubstr("the clerk: accepting"));
}

TEST_F(CoordDiagnosis, FindsAnObserverThatStaysWithALostServer) {
  const TreeCall call{.operations = {coord::Get("/a")}};
  Apply(100, 0, 1, "x1y");
  Send(19'000, kClerk, 3, "/a");
  EXPECT_THAT(Seen(LateCall(Facts(), call, {})), HasSubstr("asked no server"));
  Send(19'000, 3, 2, "").arrived = sim::kNever;
  EXPECT_THAT(LateCall(Facts(), call, {}).step, HasSubstr("another server"));
}

TEST_F(CoordDiagnosis, NamesTheFirstIndexAtWhichTwoServersDiffer) {
  Create(1, 0, "a", 1);
  Create(2, 0, "b", 2);
  Apply(250, 2, 2, "", raft::ApplyMsg::Kind::kSnapshot);
  Create(3, 2, "c", 2);
  const sim::Diagnosis found = WrongHistory(Facts(), CheckTree(calls_, {}));
  EXPECT_THAT(Seen(found), HasSubstr("n0 and n2 first differ at index 3"));
  EXPECT_THAT(Seen(found), HasSubstr("n2 got another server's snapshot through index 2"));
  EXPECT_THAT(found.step, HasSubstr("snapshot, at n2"));
}

TEST_F(CoordDiagnosis, FindsTheRetryBehindAnUnknownChange) {
  Create(1, 0, "a", 1);
  Apply(200, 0, 2, "a-text");
  Create(3, 0, "b", 3);
  const sim::Diagnosis found = WrongHistory(Facts(), CheckTree(calls_, {}));
  EXPECT_THAT(Seen(found), HasSubstr("at index 1 and again at 2"));
  EXPECT_THAT(found.step, HasSubstr("duplicates"));
  EXPECT_THAT(found.step, Not(HasSubstr("snapshot")));
}

TEST_F(CoordDiagnosis, AsksForTheZxidInAReadThatGoesBack) {
  Create(1, 0, "a", 1);
  Call(200, 1, coord::Get("/a"), {.code = coord::Code::kNoNode});
  const sim::Diagnosis found = WrongHistory(Facts(), CheckTree(calls_, {}));
  EXPECT_THAT(Seen(found), HasSubstr("n1 had taken no entry"));
  EXPECT_THAT(found.step, HasSubstr("must carry zxid 1"));
}

TEST_F(CoordDiagnosis, FindsTheSideThatLosesAnAnswer) {
  const TreeCall call{.operations = {coord::Sync()}};
  Send(100, kClerk, 1, "");
  EXPECT_THAT(WrongCount(Facts(), call).step, HasSubstr("the server's answers"));
  Send(200, kClerk, 1, "", {.answers = {{.zxid = 7}}});
  EXPECT_THAT(WrongCount(Facts(), call).step, HasSubstr("the clerk: returning"));
  EXPECT_THAT(Seen(WrongCount(Facts(), call)), HasSubstr("[Answer{code: kOk, zxid: 7}]"));
}

TEST_F(CoordDiagnosis, TellsASilentClerkFromAHastyLeader) {
  traffic_.leaders = {{0, 0}};
  Create(1, 1, "a", 1);
  Call(3000, 1, coord::Sync(), {.code = coord::Code::kSessionEnded});
  EXPECT_THAT(Seen(EarlyEnd(Facts(), 0)), HasSubstr("last heard at 0.100 s, by n1"));
  EXPECT_THAT(EarlyEnd(Facts(), 0).step, HasSubstr("the clerk's signs of life"));
  Call(1400, 1, coord::Get("/a"), {});
  EXPECT_THAT(EarlyEnd(Facts(), 0).step, HasSubstr("unless a read counts"));
  Send(1500, kClerk, 2, "");
  EXPECT_THAT(EarlyEnd(Facts(), 0).step, HasSubstr("each sign of life must reach it"));
  traffic_.leaders.push_back({2, 2500 * kMillisecond});
  EXPECT_THAT(EarlyEnd(Facts(), 0).step, HasSubstr("a new leader"));
}

TEST_F(CoordDiagnosis, FollowsASessionThatNeverEnds) {
  traffic_.leaders = {{0, 0}};
  Create(1, 1, "a", 1);
  EXPECT_THAT(LateEnd(Facts(), 0, true).step, HasSubstr("every server executes it"));
  EXPECT_THAT(LateEnd(Facts(), 0, false).step, Not(HasSubstr("snapshot")));
  traffic_.NoteBoot(0, false, 0);
  traffic_.NoteBoot(0, true, 500 * kMillisecond);
  EXPECT_THAT(LateEnd(Facts(), 0, false).step, HasSubstr("snapshot"));
  EXPECT_THAT(OpenAfterClose(Facts(), 0, 500 * kMillisecond).step,
              HasSubstr("the clerk's Close()"));
}

TEST_F(CoordDiagnosis, FollowsAnEventThatNeverComes) {
  Call(100, 1, Watched(coord::Get("/a")), {});
  calls_.back().return_ns = 101 * kMillisecond;
  const auto step = [this] { return LateEvent(Facts(), {0, 0}, 500 * kMillisecond).step; };
  EXPECT_THAT(step(), HasSubstr("setting the watch"));
  Send(200, kClerk, 1, "/a");
  EXPECT_THAT(step(), HasSubstr("asking again"));
  Send(600, kClerk, 1, "/a");
  EXPECT_THAT(step(), HasSubstr("comparison of watch and tree"));
  Send(700, kClerk, 1, "/a", {.text = "/a"});
  EXPECT_THAT(step(), HasSubstr("telling the client"));
}

TEST_F(CoordDiagnosis, FindsTheOldCopyBehindAFalseEvent) {
  Apply(50, 0, 1, "x1y");
  Call(100, 0, Watched(coord::Get("/a")), {});
  Send(200, kClerk, 2, "/a", {.text = "/a"});
  const coord::Event event{coord::Event::Kind::kDeleted, "/a"};
  calls_.push_back({.events = {event}, .return_ns = 300 * kMillisecond});
  EXPECT_THAT(FalseEvent(Facts(), 1, event).step, HasSubstr("older than the watch"));
  Apply(150, 2, 1, "x1y");
  EXPECT_THAT(FalseEvent(Facts(), 1, event).step, HasSubstr("which has made this event"));
  calls_.back().events.push_back(event);
  EXPECT_THAT(FalseEvent(Facts(), 1, event).step, HasSubstr("an event ends all watches"));
}

TEST_F(CoordDiagnosis, FindsTheNodeInTheWayOfAWaiter) {
  using State = LockScene::State;
  const auto step = [this](const LockScene::Node& first) {
    const LockScene lock{{{first}}, {State::kIdle, State::kAcquiring}, {}};
    return StuckLock(Facts(), lock).step;
  };
  EXPECT_THAT(step({"/lock/1", 1}), HasSubstr("Hear()"));
  EXPECT_THAT(step({"/lock/0", 0}), HasSubstr("Release()"));
  EXPECT_THAT(step({"/lock/0", 0, false, true}), HasSubstr("must be ephemeral"));
  EXPECT_THAT(step({"/lock/0", 0, true, true}), HasSubstr("session"));
  EXPECT_THAT(step({"/lock/0", std::nullopt}), HasSubstr("the node that it makes"));
}

TEST_F(CoordDiagnosis, TellsAnEarlyAcquireFromALateHolds) {
  const LockScene both{{{{"/lock/0", 0}, {"/lock/1", 1}}}, {}, {}};
  const LockScene newer{{{{"/lock/1", 1}}}, {}, {}};
  Send(100, kClerk, 0, "");
  EXPECT_THAT(TwoHolders(Facts(), both, 1, 0).step, HasSubstr("Acquire()"));
  EXPECT_THAT(TwoHolders(Facts(), newer, 1, 0).step, HasSubstr("when a request left"));
  EXPECT_THAT(LostLock(Facts(), both, 0).step, HasSubstr("several in each timeout"));
  Send(19'000, kClerk, 0, "", {.answers = {{.code = coord::Code::kSessionEnded}}});
  EXPECT_THAT(TwoHolders(Facts(), newer, 1, 0).step, HasSubstr("only an entry in the log"));
  EXPECT_THAT(Seen(UnnoticedEnd(Facts(), 0, 0)), HasSubstr("n0 told the clerk"));
}

TEST_F(CoordDiagnosis, SurvivesUnreadableMessages) {
  Exchange& exchange = Send(19'000, kClerk, 1, "");
  exchange.method = exchange.args = exchange.reply = std::string("\x1b[2J\xff", 5);
  traffic_.NoteApplied(1, exchange.args, 0);
  const std::string seen = Seen(LateCall(Facts(), {.operations = {coord::Get("/a")}}, {}));
  EXPECT_THAT(seen, HasSubstr("?[2J?: unreadable bytes"));
}

TEST_F(CoordDiagnosis, ASessionEndsBeforeItsTimeout) {
  traffic_.leaders.push_back({});
  calls_.push_back(
      {0, {coord::Sync()}, {{.code = coord::Code::kSessionEnded}}, {}, 0, 600 * kMillisecond});
  EXPECT_THAT(EarlyEnd(Facts(), 0).step, HasSubstr("answers kSessionEnded by itself"));
  Send(500, kClerk, 0, "");
  EXPECT_THAT(EarlyEnd(Facts(), 0).step, HasSubstr("its check whether a session has ended"));
}

TEST_F(CoordDiagnosis, AcquireGivesUpAfterAGoodAnswer) {
  EXPECT_THAT(EarlyRefusal(Facts(), 0).step, HasSubstr("no call"));
  Send(500, kClerk, 0, "/lock");
  EXPECT_THAT(EarlyRefusal(Facts(), 0).step, HasSubstr("its check of the last answer"));
}

TEST_F(CoordDiagnosis, FindsACallThatIsRepeatedWithoutEnd) {
  for (int i = 0; i < 2000; ++i) Send(100, kClerk, 1, std::to_string(i));
  EXPECT_TRUE(Flood(Facts()).empty());
  for (int i = 0; i < 2000; ++i) Send(100, kClerk, 1, "/a");
  EXPECT_THAT(Flood(Facts()).step, HasSubstr("the handling of this reply on n4"));
}

TEST_F(CoordDiagnosis, AWaiterClaimsToHoldTheLock) {
  LockScene lock{.nodes = {{{"/lock/n0", 1}, {"/lock/n1", 0}}},
                 .clients = {LockScene::State::kAcquiring, LockScene::State::kHolding}};
  EXPECT_THAT(TwoHolders(Facts(), lock, 1, 0).step, testing::StartsWith("Holds()"));
  lock.clients[0] = LockScene::State::kHolding;
  EXPECT_THAT(TwoHolders(Facts(), lock, 1, 0).step, testing::StartsWith("Acquire()"));
}

TEST_F(CoordDiagnosis, ANewLeaderMustWaitForASilentClient) {
  traffic_.leaders.push_back({});
  Send(100, kClerk, 0, "");
  EXPECT_THAT(EarlyEnd(Facts(), 0).step, testing::StartsWith("the clerk's signs of life"));
  traffic_.leaders.push_back({1, 19'000 * kMillisecond});
  EXPECT_THAT(EarlyEnd(Facts(), 0).step, testing::StartsWith("the leader's clock"));
}

}  // namespace
}  // namespace tests::coord_diagnosis
