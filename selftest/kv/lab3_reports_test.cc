// Part of Raftlab, under the MIT License (see LICENSE).

#include <cstdint>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kvraft/kv_messages.h"
#include "kvraft/program.h"
#include "labgob/labgob.h"
#include "selftest/kv/made_up_calls.h"
#include "tests/kvraft/early_answer.h"
#include "tests/kvraft/late_answer.h"
#include "tests/kvraft/wrong_answer.h"

namespace tests {
namespace {

using testing::HasSubstr;

// One client works on the key "k" of the server n0.
class Lab3ReportsTest : public testing::Test {
 protected:
  using Kind = linearizability::KvInput::Kind;
  static constexpr sim::NodeId kClient = 1;

  void Begin(Kind kind, const std::string& text = "") {
    history_.push_back({.input = {.kind = kind, .key = "k", .value = text}, .call_ns = ++now_});
    trail_.Begins(kClient, now_);
  }
  void Commit(const std::string& command) {
    trail_.Applies(0, {.index = ++index_, .data = command}, ++now_);
  }
  void Call(const std::string& request, const std::string& value = "",
            kvraft::Error error = kvraft::Error::kOk) {
    const std::string reply = labgob::Encode(kvraft::GetReply{.error = error, .value = value});
    for (const labrpc::Call& call : StatesOf(
             {.from = kClient, .to = 0, .args = request, .reply = reply}, history_.back().call_ns))
      trail_.Observe(call, now_);
  }
  void Return(const std::string& value = "") {
    history_.back().output.value = value;
    history_.back().return_ns = ++now_;
    trail_.Returns(kClient);
  }
  void Write(const std::string& text, Kind kind = Kind::kAppend) {
    Begin(kind, text);
    Commit("k " + text);
    Call("k " + text);
    Return();
  }
  void Boot(const std::string& snapshot) { trail_.Boots(0, snapshot, ++now_); }
  void Install(const std::string& snapshot) {
    trail_.Applies(0, {.kind = raft::ApplyMsg::Kind::kSnapshot, .index = index_, .data = snapshot},
                   ++now_);
  }
  std::string StepForGet(const std::string& value, bool is_logged = true) {
    Begin(Kind::kGet);
    if (is_logged) Commit("k");
    Call("k", value);
    Return(value);
    return DiagnoseWrongAnswer(trail_, history_, "k").step;
  }
  std::string StepForRefusals(sim::NodeId leader) const {
    return DiagnoseLateAnswer(trail_, history_.back(),
                              {.step = ClerkBlock::Step::kRefusal, .server = 0}, leader)
        .step;
  }

  KvTrail trail_;
  linearizability::KvHistory history_;
  sim::Nanos now_ = 0;
  int64_t index_ = 0;
};

TEST_F(Lab3ReportsTest, ARightValueBlamesNobody) {
  Write("x1y");
  Commit("k x1y");
  Write("x2y");
  EXPECT_EQ(StepForGet("x1yx2y"), "");
}

TEST_F(Lab3ReportsTest, ADuplicateIsExecuted) {
  Write("x1y");
  Commit("k x1y");
  EXPECT_THAT(StepForGet("x1yx1y"), HasSubstr("check for duplicates"));
}

TEST_F(Lab3ReportsTest, ADuplicateIsExecutedAfterASnapshot) {
  Write("x1y");
  Boot("x1y");
  Commit("k x1y");
  EXPECT_THAT(StepForGet("x1yx1y"), HasSubstr("snapshots: they must keep the numbers"));
}

TEST_F(Lab3ReportsTest, ARetryHasANewNumber) {
  Begin(Kind::kAppend, "x1y");
  for (const char* request : {"k x1y 1", "k x1y 2"}) {
    Commit(request);
    Call(request);
  }
  Return();
  EXPECT_THAT(StepForGet("x1yx1y"), HasSubstr("the clerk's retries"));
}

TEST_F(Lab3ReportsTest, ASnapshotIsNotLoaded) {
  Write("x1y");
  Boot("x1y");
  EXPECT_THAT(StepForGet(""), HasSubstr("when the service boots"));
}

TEST_F(Lab3ReportsTest, AGapIsPassedOnInALaterSnapshot) {
  Write("x1y");
  Install("x1y");
  Write("x2y");
  Boot("x2y");
  EXPECT_THAT(StepForGet("x2y"), HasSubstr("kSnapshot"));
}

TEST_F(Lab3ReportsTest, ASnapshotLacksItsLastEntry) {
  Write("x1y");
  Write("x2y");
  Boot("x1y");
  EXPECT_THAT(StepForGet("x1y"), HasSubstr("the making of snapshots"));
}

TEST_F(Lab3ReportsTest, AReadDoesNotWait) {
  Write("x1y");
  Boot("");
  EXPECT_THAT(StepForGet("", /*is_logged=*/false), HasSubstr("the handler of Get"));
}

TEST_F(Lab3ReportsTest, AGetTakesAnotherEntryForItsOwn) {
  Commit(labgob::Encode(kvraft::OperateArgs{.kind = kvraft::OperationKind::kGet}));
  Write("x1y");
  EXPECT_THAT(StepForGet(""), HasSubstr("the match of applied entries"));
}

TEST_F(Lab3ReportsTest, APutAppends) {
  Write("x1y");
  Write("x2y", Kind::kPut);
  EXPECT_THAT(StepForGet("x1yx2y"), HasSubstr("the execution of a write"));
}

TEST_F(Lab3ReportsTest, AClerkSendsTheOtherKind) {
  Write("x1y");
  Begin(Kind::kAppend, "x2y");
  const std::string request = labgob::Encode(kvraft::PutAppendArgs{.key = "k", .value = "x2y"});
  Commit(request);
  Call(request);
  Return();
  EXPECT_THAT(StepForGet("x2y"), HasSubstr("the clerk: the arguments"));
}

TEST_F(Lab3ReportsTest, TwoWritesHaveTheSameNumbers) {
  for (const char* text : {"x1y", "x2y"}) {
    Begin(Kind::kPut, text);
    const std::string request =
        labgob::Encode(kvraft::PutAppendArgs{.key = "k", .value = text, .sequence = 1});
    Commit(request);
    Call(request);
    Return();
  }
  EXPECT_THAT(StepForGet("x1y"), HasSubstr("the clerk's identity"));
}

TEST_F(Lab3ReportsTest, AClerkTakesARefusalForAnAnswer) {
  Begin(Kind::kPut, "x1y");
  Call("k x1y", "", kvraft::Error::kWrongLeader);
  Return();
  EXPECT_THAT(DiagnoseEarlyAnswer(trail_, history_, 0).step, HasSubstr("the clerk's loop"));
}

TEST_F(Lab3ReportsTest, AServerTakesAnotherEntryForItsOwn) {
  Begin(Kind::kPut, "x1y");
  Commit("j x2y");
  Call("k x1y");
  Return();
  EXPECT_THAT(DiagnoseEarlyAnswer(trail_, history_, 0).step, HasSubstr("match of applied entries"));
}

TEST_F(Lab3ReportsTest, TheStepsOfALeader) {
  Begin(Kind::kPut, "x1y");
  EXPECT_THAT(StepForRefusals(0), HasSubstr("up to its call of Raft::Start()"));
  Commit("k x1y");
  EXPECT_THAT(StepForRefusals(0), HasSubstr("from an applied entry to the waiting request"));
  EXPECT_THAT(StepForRefusals(2), HasSubstr("if the entry is lost"));
}

TEST_F(Lab3ReportsTest, AServerAnswersLongAfterTheEntry) {
  Begin(Kind::kPut, "x1y");
  Commit("k x1y");
  now_ += kOneSecond;
  Call("k x1y");
  Return();
  EXPECT_THAT(DiagnoseSlowAnswers(trail_, history_, 0).step, HasSubstr("must wake at once"));
}

}  // namespace
}  // namespace tests
