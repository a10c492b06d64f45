// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests of lab 4's diagnoses, on made-up runs.

#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/strings/str_join.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "labgob/labgob.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/message_reading.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

using shardkv::Config;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using Kind = ShardJournal::Event::Kind;

enum class Error : uint8_t { kOk, kWrongGroup, kLocked };
struct Request {
  std::string value;
  int64_t sequence = 0;
};
BOOST_DESCRIBE_STRUCT(Request, (), (value, sequence))
struct Reply {
  Error error = Error::kOk;
};
BOOST_DESCRIBE_STRUCT(Reply, (), (error))
struct Question {
  int64_t number = 0;
  int64_t shard = 0;
};
BOOST_DESCRIBE_STRUCT(Question, (), (number, shard))
struct Answer {
  bool done = false;
  Config config = {};
  std::string data = {};
};
BOOST_DESCRIBE_STRUCT(Answer, (), (done, config, data))

constexpr sim::Nanos kSecond = 1'000'000'000;
// Each party has one server, which leads. Configuration 2 moves shard 0 from group 100 to 101.
constexpr int kControl = 0, kOld = 1, kNew = 2, kClient = 3;
const Config kFirst{.number = 1, .shards = {100, 100}};
const Config kSecondConfig{.number = 2, .shards = {101, 100}};
const std::string kKey = "0";  // in shard 0

class ShardDiagnosis : public testing::Test {
 protected:
  ShardDiagnosis() {
    for (const auto& [node, party] :
         {std::pair<int, Party>{kControl, kControllers}, {kOld, 100}, {kNew, 101}}) {
      journal_.SetParty(node, party);
      health_[party] = {.has_majority = true, .leader = node, .has_committed_in_term = true};
    }
    for (const int node : {kOld, kNew}) Adopt(node, kFirst);
    journal_.Learn(kSecondConfig);
    changes_ = {{.name = "the Join"}, {.name = "the Move", .node = kClient, .began = 2 * kSecond}};
    clerks_.Begin(kClient, 0);
    now_ = 3 * kSecond;
  }

  void Adopt(int node, const Config& config) {
    journal_.Learn(config);
    journal_.Add({Kind::kAdoption, node, now_, config.number});
  }
  void BothAdopt() {
    for (const int node : {kOld, kNew}) Adopt(node, kSecondConfig);
  }
  template <class Command>
  void Commit(int node, const Command& command) {
    journal_.Applied(node, {.index = ++index_, .data = labgob::Encode(command)}, now_);
  }
  template <class Args, class Result>
  void Call(int from, int to, const std::string& method, const Args& args, const Result& result) {
    using enum labrpc::Call::State;
    labrpc::Call call{.id = ++calls_,
                      .from = from,
                      .to = to,
                      .method = method,
                      .args = labgob::Encode(args),
                      .reply = labgob::Encode(result),
                      .sent_at = now_};
    for (const auto state : {kRequestSent, kHandling, kReplySent, kReplied}) {
      call.state = state;
      journal_.Observe(call, now_);
      clerks_.Observe(call, now_);
    }
  }
  void Wait() { now_ += 20 * kSecond; }
  void Refuse(int server, Error error = Error::kWrongGroup) {
    Call(kClient, server, "Do", Request{"x1y"}, Reply{error});
  }

  ShardScene MakeScene() const { return {journal_, clerks_, now_, health_, work_, changes_}; }
  static std::string Text(const sim::Diagnosis& diagnosis) {
    return absl::StrJoin(diagnosis.seen, " ") + " STEP " + diagnosis.step;
  }
  // Explains why the write of the client does not return.
  std::string Late(bool is_transaction = false) {
    work_.push_back({.name = "the write",
                     .node = kClient,
                     .began = 3 * kSecond,
                     .keys = {kKey},
                     .writes = {{kKey, "x1y", false}},
                     .is_transaction = is_transaction});
    const ShardScene scene = MakeScene();
    return Text(DiagnoseLateWork(scene, scene.work.back()));
  }
  // The client writes at this server.
  void Write(int server, int64_t sequence = 1) {
    if (work_.empty()) {
      work_.push_back(
          {.node = kClient, .began = now_, .keys = {kKey}, .writes = {{kKey, "x1y", false}}});
    }
    Commit(server, Request{"x1y", sequence});
    Call(kClient, server, "Do", Request{"x1y", sequence}, Reply{});
    work_[0].returned = ++now_;
  }
  // Explains a later read at this server.
  std::string Read(int server, const std::string& found) {
    Wait();
    Commit(server, Request{});
    Call(kClient, server, "Do", Request{}, Reply{});
    work_.push_back({.node = kClient, .began = now_, .returned = now_, .reads = {{kKey, found}}});
    return Text(DiagnoseWrongAnswer(MakeScene(), {0, 1}));
  }

  ShardJournal journal_{2};
  ClerkWatch clerks_;
  std::map<Party, RaftHealth> health_;
  std::vector<ClientWork> work_;
  std::vector<ClientWork> changes_;
  sim::Nanos now_ = kSecond;
  int64_t index_ = 0;
  uint64_t calls_ = 0;
};

// ---- Configurations and moves. ----

TEST_F(ShardDiagnosis, AGroupNeverAsksForTheConfiguration) {
  Wait();
  Refuse(kNew);
  EXPECT_THAT(Late(), HasSubstr("STEP the leader's loop that asks the controller"));
}

TEST_F(ShardDiagnosis, AGroupGetsTheConfigurationAndDoesNotAdoptIt) {
  Wait();
  Refuse(kNew);
  Call(kNew, kControl, "Query", Question{2}, Answer{true, kSecondConfig});
  EXPECT_THAT(Late(), HasSubstr("STEP the leader's step that proposes"));
  Commit(kNew, Answer{true, kSecondConfig});
  EXPECT_THAT(Late(), HasSubstr("STEP the execution of the entry with the configuration"));
}

TEST_F(ShardDiagnosis, ANewLeaderHasNoEntry) {
  Commit(kNew, Request{});
  health_[101].has_committed_in_term = false;
  Wait();
  Refuse(kNew);
  EXPECT_THAT(Late(), HasSubstr("STEP a new leader's first entry"));
}

TEST_F(ShardDiagnosis, AShardIsNeverFetched) {
  BothAdopt();
  Wait();
  Refuse(kNew);
  EXPECT_THAT(Late(), AllOf(HasSubstr("moves shard 0 from group 100 to group 101"),
                            HasSubstr("STEP the start of a move")));
}

TEST_F(ShardDiagnosis, AFetchIsNotRepeatedOrAlwaysRefused) {
  BothAdopt();
  Call(kNew, kOld, "Pull", Question{2, 0}, Answer{false});
  Wait();
  Refuse(kNew);
  EXPECT_THAT(Late(), HasSubstr("STEP the leader's loop that repeats Pull"));
  Call(kNew, kOld, "Pull", Question{2, 0}, Answer{false});
  EXPECT_THAT(Late(), HasSubstr("STEP the handler of Pull in group 100"));
}

TEST_F(ShardDiagnosis, TheChainGoesOnToAGroupThatIsBehind) {
  Adopt(kNew, kSecondConfig);
  Wait();
  Refuse(kNew);
  Call(kNew, kOld, "Pull", Question{2, 0}, Answer{false});
  EXPECT_THAT(Late(), AllOf(HasSubstr("Group 100 has been at configuration 1"),
                            HasSubstr("STEP the leader's loop that asks the controller")));
}

TEST_F(ShardDiagnosis, AShardIsNeverInstalled) {
  BothAdopt();
  Wait();
  Refuse(kNew);
  Call(kNew, kOld, "Pull", Question{2, 0}, Answer{true});
  EXPECT_THAT(Late(), HasSubstr("STEP the entry in which group 101 records the answer to Pull"));
}

TEST_F(ShardDiagnosis, AShardIsNeverDeleted) {
  BothAdopt();
  Call(kNew, kOld, "Pull", Question{2, 0}, Answer{true});
  EXPECT_THAT(Text(DiagnoseKeptShards(MakeScene())),
              AllOf(HasSubstr("group 100 has applied no command"), HasSubstr("STEP the deletion")));
}

// ---- Clerks and transactions. ----

TEST_F(ShardDiagnosis, AClerkAsksTheWrongGroup) {
  BothAdopt();
  Wait();
  Refuse(kOld);
  EXPECT_THAT(Late(), HasSubstr("it must ask the controller"));
  Call(kClient, kControl, "Query", Question{-1}, Answer{true, kSecondConfig});
  EXPECT_THAT(Late(), HasSubstr("STEP the clerk's steps from the controller's answer"));
}

TEST_F(ShardDiagnosis, ATransactionIsNeverPreparedOrNeverDecided) {
  BothAdopt();
  Wait();
  work_.push_back({.began = now_, .returned = now_, .keys = {kKey}});  // the shard has arrived
  Call(kClient, kNew, "Transact", Request{"x1y"}, Answer{false});
  EXPECT_THAT(Late(true), HasSubstr("that group has never prepared"));
  Commit(kNew, Request{"x1y"});
  EXPECT_THAT(Late(true), HasSubstr("the coordinator's decision"));
  Call(kNew, kOld, "Finish", Request{}, Answer{false});
  EXPECT_THAT(Late(true), HasSubstr("STEP the handler of Finish in group 100"));
}

TEST_F(ShardDiagnosis, ALockStaysWhileAClientIsDeaf) {
  BothAdopt();
  work_.push_back({.name = "the rival", .keys = {kKey}, .is_transaction = true, .is_deaf = true});
  Wait();
  Refuse(kNew, Error::kLocked);
  EXPECT_THAT(Late(true), AllOf(HasSubstr("makes a client deaf"),
                                HasSubstr("the rival, which has not returned"),
                                HasSubstr("STEP the freeing of keys")));
}

TEST_F(ShardDiagnosis, YoungerTransactionsPass) {
  BothAdopt();
  Wait();
  work_.assign(2, {.began = now_, .returned = now_, .keys = {kKey}, .is_transaction = true});
  Refuse(kNew, Error::kLocked);
  EXPECT_THAT(Late(true), HasSubstr("STEP the rule that lets a refused transaction through"));
}

// ---- Wrong answers. ----

TEST_F(ShardDiagnosis, AWriteIsLostInAMove) {
  Write(kOld);
  BothAdopt();
  EXPECT_THAT(Read(kNew, ""),
              AllOf(HasSubstr("is lost"), HasSubstr("no retry of the clerk, no restart"),
                    HasSubstr("STEP the hand-over")));
}

TEST_F(ShardDiagnosis, AWriteIsLostWithASnapshot) {
  BothAdopt();
  Wait();
  Write(kNew);
  journal_.Add({Kind::kRestartFromSnapshot, kNew, now_});
  EXPECT_THAT(Read(kNew, ""), AllOf(HasSubstr("n2 restarted from a snapshot"), HasSubstr("no move"),
                                    HasSubstr("STEP the loading of a snapshot")));
}

TEST_F(ShardDiagnosis, ARetryIsExecutedAgainAfterAMove) {
  Write(kOld);
  BothAdopt();
  Write(kNew);
  EXPECT_THAT(Read(kNew, "x1yx1y"), AllOf(HasSubstr("2 times, with equal bytes"),
                                          HasSubstr("numbers that move with a shard")));
}

TEST_F(ShardDiagnosis, ARetryHasANewNumber) {
  Write(kOld, 1);
  Write(kOld, 2);
  EXPECT_THAT(Read(kOld, "x1yx1y"), HasSubstr("STEP the clerk: all retries"));
}

TEST_F(ShardDiagnosis, APutDoesNotReplaceTheValue) {
  Write(kOld);
  work_[0].writes[0].is_whole = true;
  EXPECT_THAT(Read(kOld, "oldx1y"), HasSubstr("STEP the execution of a Put"));
}

TEST_F(ShardDiagnosis, TwoWritesWithOneTextAreNoRetry) {
  Write(kOld, 1);
  Write(kOld, 2);
  work_.push_back({.node = kClient, .began = now_, .returned = now_, .writes = {{kKey, "x1y"}}});
  work_.push_back({.began = ++now_, .returned = now_, .reads = {{kKey, "x1yx1y"}}});
  EXPECT_THAT(Text(DiagnoseWrongAnswer(MakeScene(), {0, 1, 2})),
              AllOf(HasSubstr("STEP the execution of Put"), Not(HasSubstr("twice"))));
}

TEST_F(ShardDiagnosis, ALeaderIsFarBehindItsLog) {
  BothAdopt();
  Wait();
  Refuse(kNew);
  health_[101].committed = 5000;
  health_[101].applied = {2000};
  EXPECT_THAT(Late(), HasSubstr("has committed index 5000, but applied only index 2000"));
}

TEST_F(ShardDiagnosis, AShardIsDeletedBeforeItIsFetched) {
  BothAdopt();
  Wait();
  Call(kNew, kOld, "Pull", Question{2, 0}, Answer{false});
  Call(kNew, kOld, "Drop", Question{2, 0}, Answer{true});
  Refuse(kNew);
  EXPECT_THAT(Late(), HasSubstr("may send Drop only after it has recorded the answer to Pull"));
}

TEST_F(ShardDiagnosis, ALeaderGivesUpRequestsThatItCouldAnswer) {
  BothAdopt();
  Wait();
  const auto ask_in_vain = [this](int caller) {
    for (int i = 0; i < 7; ++i) Call(caller, kNew, "Ask", Request{}, Answer{i == 0 || i == 6});
  };
  Refuse(kNew, Error::kLocked);
  ask_in_vain(kOld);  // a coordinator may refuse a question while it is at work
  EXPECT_THAT(Late(/*is_transaction=*/true), Not(HasSubstr("gives up")));
  ask_in_vain(kClient + 1);
  EXPECT_THAT(Late(/*is_transaction=*/true),
              HasSubstr("STEP the moment at which a server gives up"));
}

TEST_F(ShardDiagnosis, ALonelyClientReadsTheTextOfARefusedTransaction) {
  work_ = {{.name = "the first", .writes = {{kKey, "x1y"}}}, {.reads = {{kKey, "x1y"}}}};
  EXPECT_THAT(Text(DiagnoseLonelyTransaction(MakeScene(), work_[1])),
              HasSubstr("STEP the execution"));
  work_[0].is_refused = true;
  EXPECT_THAT(Text(DiagnoseLonelyTransaction(MakeScene(), work_[1])),
              HasSubstr("from the first, which was refused. STEP the end of a refused"));
}

TEST_F(ShardDiagnosis, AWrongOutcomeMayBeAnOldOne) {
  Call(kClient, kOld, "Transact", Request{}, Answer{.done = true, .data = "x1y"});
  const ClientWork first{.node = kClient, .began = now_ - 1};
  EXPECT_THAT(Text(DiagnoseWrongOutcome(MakeScene(), first, false)),
              HasSubstr("STEP the way of the texts"));
  const ClientWork second{.node = kClient, .began = ++now_};
  ++now_;
  Call(kClient, kOld, "Transact", Request{}, Answer{.done = true, .data = "x1y"});
  EXPECT_THAT(Text(DiagnoseWrongOutcome(MakeScene(), second, false)),
              HasSubstr("STEP the record that a transaction is done"));
}

// ---- The controller. ----

TEST_F(ShardDiagnosis, AJoinMovesNoShard) {
  EXPECT_THAT(Text(DiagnoseWrongControl(MakeScene(), shardkv_rules::kBalance)),
              HasSubstr("STEP the division"));
  journal_.Learn({.number = 3, .shards = kSecondConfig.shards, .groups = {{102, {7}}}});
  EXPECT_THAT(Text(DiagnoseWrongControl(MakeScene(), shardkv_rules::kBalance)),
              HasSubstr("moves no shard at all. STEP the execution of a Join or Leave"));
}

TEST_F(ShardDiagnosis, TheControllerNeverAnswers) {
  Wait();
  Call(kClient, kControl, "Join", Request{}, Answer{false});
  EXPECT_THAT(Text(DiagnoseLateControl(MakeScene(), kClient)), HasSubstr("to Raft::Start()"));
  Commit(kControl, Request{});
  EXPECT_THAT(Text(DiagnoseLateControl(MakeScene(), kClient)), HasSubstr("to the waiting request"));
}

TEST_F(ShardDiagnosis, TheControllerExecutesADuplicate) {
  for (int copy = 0; copy < 2; ++copy) {
    Call(kClient, kControl, "Move", Request{"", 7}, Answer{true});
    Commit(kControl, Request{"", 7});
  }
  changes_[1].returned = ++now_;
  EXPECT_THAT(
      Text(DiagnoseWrongControl(MakeScene(), shardkv_rules::kChangeOnce)),
      AllOf(HasSubstr("The Move is in the log 2 times"), HasSubstr("check for duplicates")));
}

// ---- Messages. ----

TEST(MessageReading, EmptyPartsAreLeftOut) {
  EXPECT_EQ(ShowMessage(labgob::Encode(Answer{.data = "a}\"b"})),
            R"(Answer{done: false, data: "a}\"b"})");
  EXPECT_EQ(KindOfMessage(labgob::Encode(Reply{Error::kLocked})), "kLocked");
}

TEST_F(ShardDiagnosis, HostileValuesDoNoHarm) {
  EXPECT_EQ(ShowMessage("\xff{{"), "unreadable bytes");
  EXPECT_EQ(Agrees(labgob::Encode(5)), std::nullopt);
  Wait();
  Call(kNew, kControl, "\n\xff", Question{INT64_MAX, -5},
       Answer{true, {.number = INT64_MAX, .shards = {INT64_MIN, 7}}});
  Call(kClient, kControl, "\n\xff", std::string(100'000, '{'),
       Answer{true, {.number = 3, .shards = {1}}});
  EXPECT_THAT(Late(), AllOf(Not(HasSubstr("\n")), Not(HasSubstr("\xff"))));
}

}  // namespace
}  // namespace tests
