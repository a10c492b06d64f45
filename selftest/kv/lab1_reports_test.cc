// Part of Raftlab, under the MIT License (see LICENSE).

#include <cstdint>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "labgob/labgob.h"
#include "selftest/kv/made_up_calls.h"
#include "tests/kvserver/lock_mistake.h"
#include "tests/kvserver/wrong_result.h"

namespace tests {
namespace {

using testing::HasSubstr;

// Clients work on the key "k". A client runs on the machine with its own number.
class Lab1ReportsTest : public testing::Test {
 protected:
  using Error = kvserver::Error;
  using Kind = kvserver::OperationKind;
  using State = labrpc::Call::State;

  void Begin(int client, Kind kind) {
    client_ = client;
    log_.Begins(client, {.client = client, .args = {.kind = kind, .key = "k", .value = "a"}});
  }
  void Call(const char* method, const std::string& args, const std::string& reply,
            State last = State::kReplied) {
    for (const labrpc::Call& call :
         StatesOf({.from = client_, .method = method, .args = args, .reply = reply}, ++now_, last))
      log_.Observe(call, now_);
  }
  void Put(const std::string& value, int64_t version, Error error, State last = State::kReplied) {
    Call("KvServer.Put",
         labgob::Encode(kvserver::PutArgs{.key = "k", .value = value, .version = version}),
         labgob::Encode(kvserver::PutReply{.error = error}), last);
  }
  void Get(const kvserver::GetReply& reply) {
    Call("KvServer.Get", labgob::Encode(kvserver::GetArgs{.key = "k"}), labgob::Encode(reply));
  }
  void Return(Error error = Error::kOk) { log_.Returns(client_, {.error = error}); }
  void WriteLock(int client, Kind kind, const std::string& value, int64_t version) {
    Begin(client, kind);
    Put(value, version, Error::kOk);
    Return();
  }
  std::string StepOfServer() const {
    return FindMistakeOfServer(log_).value_or(sim::Diagnosis{}).step;
  }
  std::string StepOfClerk() const {
    return FindMistakeOfClerk(log_).value_or(sim::Diagnosis{}).step;
  }

  CallLog log_;
  int client_ = 0;
  sim::Nanos now_ = 0;
};

TEST_F(Lab1ReportsTest, TheServerWritesAnOldVersion) {
  WriteLock(1, Kind::kPut, "a", 0);
  WriteLock(2, Kind::kPut, "a", 0);
  EXPECT_THAT(StepOfServer(), HasSubstr("handler of Put"));
  EXPECT_EQ(StepOfClerk(), "");
}

TEST_F(Lab1ReportsTest, AServerMayRepeatItsAnswer) {
  Begin(1, Kind::kPut);
  Put("a", 0, Error::kOk, State::kReplySent);
  Put("a", 0, Error::kOk);
  Return();
  EXPECT_EQ(StepOfServer() + StepOfClerk(), "");
}

TEST_F(Lab1ReportsTest, TheClerkDeniesItsWrite) {
  Begin(1, Kind::kPut);
  Put("a", 0, Error::kOk, State::kReplySent);
  Put("a", 0, Error::kVersion);
  Return(Error::kVersion);
  EXPECT_EQ(StepOfServer(), "");
  EXPECT_THAT(StepOfClerk(), HasSubstr("after a lost message: kVersion for a retry"));
}

TEST_F(Lab1ReportsTest, UnreadableCallsBlameNobody) {
  Begin(1, Kind::kPut);
  Call("KvServer.Put", "\xff", "\xff");
  Return(Error::kMaybe);
  EXPECT_EQ(StepOfServer() + StepOfClerk(), "");
}

TEST_F(Lab1ReportsTest, AcquireReturnsWithoutAWrite) {
  WriteLock(1, Kind::kAcquire, "one", 0);
  Begin(2, Kind::kAcquire);
  Put("two", 0, Error::kVersion);
  EXPECT_THAT(DiagnoseTwoHolders(log_, "k", 1, 2).step, HasSubstr("Acquire(): only kOk"));
}

TEST_F(Lab1ReportsTest, ReleaseFreesTheLockOfAnother) {
  WriteLock(1, Kind::kAcquire, "one", 0);
  WriteLock(3, Kind::kRelease, "", 1);
  WriteLock(2, Kind::kAcquire, "two", 2);
  EXPECT_THAT(DiagnoseTwoHolders(log_, "k", 1, 2).step, HasSubstr("Release()"));
}

TEST_F(Lab1ReportsTest, AcquireWaitsForItself) {
  Begin(1, Kind::kAcquire);
  Put("one", 0, Error::kOk, State::kReplySent);
  Get({.value = "one", .version = 1});
  EXPECT_THAT(DiagnoseEndlessLock(log_, 1).step, HasSubstr("its own Put has written"));
}

TEST_F(Lab1ReportsTest, ReleaseWritesNothing) {
  WriteLock(1, Kind::kAcquire, "one", 0);
  Begin(1, Kind::kRelease);
  Return();
  Begin(2, Kind::kAcquire);
  Get({.value = "one", .version = 1});
  EXPECT_THAT(DiagnoseEndlessLock(log_, 2).step, HasSubstr("Release(): it must write"));
}

}  // namespace
}  // namespace tests
