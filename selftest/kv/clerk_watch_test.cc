// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/clerk_watch.h"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kvraft/kv_messages.h"
#include "labgob/labgob.h"
#include "selftest/kv/made_up_calls.h"

namespace tests {
namespace {

class ClerkWatchTest : public testing::Test {
 protected:
  using State = labrpc::Call::State;
  using Step = ClerkBlock::Step;
  static constexpr sim::NodeId kClient = 3;
  static constexpr sim::NodeId kLeader = 1;

  ClerkWatchTest() { watch_.Begin(kClient, 0); }

  static std::string Reply(kvraft::Error error) {
    return labgob::Encode(kvraft::GetReply{.error = error});
  }
  // One call in each second from 0 on.
  void Call(int times, sim::NodeId server, const std::string& reply, State last = State::kReplied) {
    for (sim::Nanos at = 0; at < times * kOneSecond; at += kOneSecond) {
      for (const labrpc::Call& call : StatesOf(
               {.from = kClient, .to = server, .method = "Kv.Get\n", .reply = reply}, at, last))
        watch_.Observe(call, at);
    }
  }
  ClerkBlock Block() const { return watch_.FindBlock(kClient, {kLeader}, 10 * kOneSecond); }

  const std::string ok_ = Reply(kvraft::Error::kOk);
  const std::string refusal_ = Reply(kvraft::Error::kWrongLeader);
  ClerkWatch watch_;
};

TEST_F(ClerkWatchTest, CallsOfAnEarlierOperationDoNotCount) {
  Call(1, kLeader, ok_);
  watch_.Begin(kClient, kOneSecond);
  EXPECT_EQ(Block().step, Step::kNoCall);
}

TEST_F(ClerkWatchTest, NoRetryAfterALoss) {
  Call(1, kLeader, "", State::kRequestSent);
  EXPECT_EQ(Block().step, Step::kStopsCalling);
}

TEST_F(ClerkWatchTest, NoRetryAfterARefusal) {
  Call(1, 0, refusal_);
  EXPECT_EQ(Block().step, Step::kStopsCalling);
}

TEST_F(ClerkWatchTest, AlwaysTheSameServer) {
  Call(10, 0, refusal_);
  EXPECT_EQ(Block().step, Step::kSkipsServer);
  EXPECT_EQ(Block().sentence,
            "The clerk still calls n0, but it has not called n1 in this operation");
}

TEST_F(ClerkWatchTest, AnAnswerDoesNotEndTheOperation) {
  Call(10, kLeader, ok_);
  EXPECT_EQ(Block().step, Step::kIgnoresAnswer);
}

TEST_F(ClerkWatchTest, AServerKeepsTheRequest) {
  Call(1, 2, "", State::kHandling);
  EXPECT_EQ(Block().step, Step::kNoAnswer);
  EXPECT_EQ(Block().server, 2);
}

TEST_F(ClerkWatchTest, TheLeaderRefuses) {
  Call(10, kLeader, refusal_);
  EXPECT_EQ(Block().step, Step::kRefusal);
}

TEST_F(ClerkWatchTest, UnreadableRepliesBlameNobody) {
  Call(10, kLeader, std::string(100'000, '\x1b'));
  EXPECT_EQ(Block().step, Step::kUnknown);
  EXPECT_THAT(Block().sentence, testing::MatchesRegex("[ -~]{1,300}"));
}

TEST_F(ClerkWatchTest, OnlyAClerkWithoutPausesIsRestless) {
  for (int i = 0; i < 300; ++i) Call(1, 0, refusal_);
  EXPECT_TRUE(watch_.IsRestless(kClient, kOneSecond / 5));
  EXPECT_FALSE(watch_.IsRestless(kClient, kOneSecond));
}

}  // namespace
}  // namespace tests
