// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests of lab 4's oracles for configurations and for owners of shards.

#include <functional>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/sim/scenario.h"
#include "tests/shardkv/config_oracle.h"
#include "tests/shardkv/owner_oracle.h"

namespace tests {
namespace {

using shardkv::Config;
using shardkv::Gid;
using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Optional;
using testing::StartsWith;

Config Make(int64_t number, std::vector<Gid> shards, const std::vector<Gid>& gids) {
  Config config{.number = number, .shards = std::move(shards), .groups = {}};
  for (const Gid gid : gids) config.groups[gid] = {static_cast<int>(gid)};
  return config;
}

auto FailsWith(const testing::Matcher<std::string>& message) {
  return Optional(testing::Property(&sim::Failure::WholeMessage, message));
}

// ---- Configurations. ----

TEST(FindImbalance, GroupsDifferByOne) {
  EXPECT_EQ(FindImbalance(Make(1, {1, 1, 2}, {1, 2})), std::nullopt);
  EXPECT_EQ(FindImbalance(Make(1, {1, 2}, {1, 2, 3})), std::nullopt);
  EXPECT_EQ(FindImbalance(Make(0, {0, 0}, {})), std::nullopt);
  EXPECT_THAT(FindImbalance(Make(1, {1, 1}, {1, 2})),
              FailsWith(HasSubstr("group 1 has 2 shards and group 2 has 0")));
  EXPECT_THAT(FindImbalance(Make(1, {1, 3}, {1, 2})),
              FailsWith(HasSubstr("a shard is assigned to 3, which is not a group")));
  EXPECT_THAT(FindImbalance(Make(1, {1, 0}, {1})),
              FailsWith(HasSubstr("a shard is assigned to 0")));
}

TEST(FindWrongMoves, NoShardMovesThatNeedNot) {
  const Config before = Make(1, {1, 1, 2, 2}, {1, 2});
  EXPECT_EQ(FindWrongMoves(before, Make(2, {1, 3, 2, 2}, {1, 2, 3})), std::nullopt);
  EXPECT_THAT(FindWrongMoves(before, Make(2, {1, 3, 2, 1}, {1, 2, 3})),
              FailsWith(HasSubstr("2 shards moved, but 1 would suffice")));
  EXPECT_EQ(FindWrongMoves(before, Make(2, {2, 2, 2, 2}, {2})), std::nullopt);
  // After a Move, a Join may move more shards to restore the balance.
  EXPECT_EQ(FindWrongMoves(Make(1, {1, 1, 1, 1}, {1, 2}), Make(2, {1, 1, 2, 3}, {1, 2, 3})),
            std::nullopt);
}

// Returns the verdict and message of the run if the oracle fails it; empty otherwise.
std::string Verdict(const std::function<void(ConfigOracle&)>& script) {
  const sim::RunResult result = sim::RunScenario({.nodes = 1, .test = [&](sim::World&) {
                                                    ConfigOracle oracle;
                                                    script(oracle);
                                                  }});
  if (result.verdict == sim::Verdict::kPass) return "";
  return std::string(sim::VerdictName(result.verdict)) + ": " + result.WholeMessage();
}

const Config kNone = Make(0, {0, 0}, {});
const Config kOne = Make(1, {1, 1}, {1});
const Config kTwo = Make(2, {1, 2}, {1, 2});
const Config kThree = Make(3, {2, 2}, {2});

TEST(ConfigOracle, ANumberMeansOneConfiguration) {
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.Published(kOne);
                oracle.Published(kOne);
              }),
              IsEmpty());
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.Published(kOne);
                oracle.Booted(4, false);
                oracle.Adopted(4, Make(1, {1, 1}, {1, 2}));
              }),
              AllOf(StartsWith("safety: n4 has configuration 1: groups 1 2"),
                    HasSubstr("; a Query has configuration 1: groups 1,")));
}

TEST(ConfigOracle, ServersAdoptOneAfterTheOther) {
  const auto adopt_first_and_third = [](ConfigOracle& oracle) {
    oracle.Booted(4, false);
    oracle.Adopted(4, kOne);
    oracle.Adopted(4, kThree);
  };
  EXPECT_THAT(Verdict(adopt_first_and_third),
              StartsWith("safety: n4 adopted configuration 3 after configuration 1"));
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.Booted(4, false);
                oracle.Adopted(4, kOne);
                oracle.Adopted(4, kOne);
              }),
              StartsWith("safety: n4 adopted configuration 1 after configuration 1"));
}

TEST(ConfigOracle, SnapshotsAndRestartsSkipSome) {
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.Booted(4, false);
                oracle.Adopted(4, kOne);
                oracle.LoadedSnapshot(4);
                oracle.Adopted(4, kThree);
                oracle.Booted(4, true);
                oracle.Adopted(4, kTwo);
                oracle.Adopted(4, kThree);
                oracle.Booted(4, false);
                oracle.Adopted(4, kOne);
              }),
              IsEmpty());
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.Booted(4, true);
                oracle.Adopted(4, kOne);
                oracle.Adopted(4, kThree);
              }),
              StartsWith("safety: n4 adopted"));
}

TEST(ConfigOracle, AQueuedSnapshotExplainsALaterGap) {
  const auto adopt_from_queue = [](ConfigOracle& oracle) {
    oracle.Booted(4, false);
    oracle.LoadedSnapshot(4);
    oracle.Adopted(4, kOne);  // this entry was queued ahead of the snapshot
    oracle.Adopted(4, kThree);
  };
  EXPECT_THAT(Verdict(adopt_from_queue), IsEmpty());
  EXPECT_THAT(Verdict([&](ConfigOracle& oracle) {
                adopt_from_queue(oracle);
                oracle.Adopted(4, kThree);
              }),
              StartsWith("safety: n4 adopted configuration 3 after configuration 3"));
}

TEST(ConfigOracle, AllOfThemAreSeenAtTheEnd) {
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.CheckAll({kNone, kOne, kTwo, kThree});
              }),
              IsEmpty());
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.CheckAll({kNone, kTwo});
              }),
              StartsWith("linearizability: Query(1) returned configuration 2"));
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.CheckAll({kNone, kOne, Make(2, {2, 2}, {1, 2})});
              }),
              StartsWith("contract: group 2 has 2 shards"));
  EXPECT_THAT(Verdict([](ConfigOracle& oracle) {
                oracle.Booted(4, false);
                oracle.Adopted(4, kOne);
                oracle.CheckAll({kNone});
              }),
              StartsWith("safety: n4 has configuration 1, but the controller's newest is 0"));
}

TEST(ConfigOracle, AMoveMayPutOneShardAnywhere) {
  const Config moved = Make(2, {1, 1}, {1, 2});
  EXPECT_THAT(Verdict([&](ConfigOracle& oracle) {
                oracle.CheckAll({kNone, Make(1, {1, 2}, {1, 2}), moved});
              }),
              IsEmpty());
  EXPECT_THAT(Verdict([&](ConfigOracle& oracle) {
                oracle.CheckAll({Make(0, {0, 0, 0, 0}, {}), Make(1, {1, 2, 1, 2}, {1, 2}),
                                 Make(2, {1, 1, 1, 1}, {1, 2})});
              }),
              StartsWith("contract: group 1 has 4 shards"));
}

// ---- Owners. ----

// Clients send requests and get replies. Times are in seconds.
class OwnerScript {
 public:
  // A complete operation on a key of shard 0.
  void Do(int client, Gid gid, double asked_at, double returned_at) {
    Begin(client);
    Ask(client, gid, asked_at);
    Answer(client, gid);
    Return(client, returned_at);
  }
  void Begin(int client) { oracle.Begins(client); }
  void Ask(int client, Gid gid, double at) {
    call_ = {.id = call_.id + 1, .sent_at = Nanos(at)};
    oracle.Moved(client, gid, call_);
  }
  void Answer(int client, Gid gid) {
    labrpc::Call reply = call_;
    reply.state = labrpc::Call::State::kReplied;
    oracle.Moved(client, gid, reply);
  }
  void Return(int client, double at) { oracle.Returns(client, std::string(1, '\0'), Nanos(at)); }
  void Change(double at) { oracle.ChangeBegins(Nanos(at)); }

  OwnerOracle oracle;

 private:
  static sim::Nanos Nanos(double seconds) { return static_cast<sim::Nanos>(seconds * 1e9); }
  labrpc::Call call_;
};

// Shard 0 moves from group 1 to group 2 and back.
const std::vector<Config> kThereAndBack = {kNone, Make(1, {1, 1}, {1, 2}), Make(2, {2, 1}, {1, 2}),
                                           Make(3, {1, 1}, {1, 2})};

TEST(OwnerOracle, OneAfterTheOther) {
  OwnerScript run;
  for (const double at : {0.5, 1.5, 2.5}) run.Change(at);
  run.Do(0, 1, 1, 2);
  run.Do(1, 2, 3, 4);
  run.Do(0, 1, 5, 6);
  EXPECT_EQ(run.oracle.FindWrongOwner(kThereAndBack), std::nullopt);
  run.Do(1, 2, 7, 8);
  EXPECT_THAT(run.oracle.FindWrongOwner(kThereAndBack),
              FailsWith(AllOf(
                  StartsWith("group 2 served client 1"),
                  HasSubstr("group 1, which owns the key's shard, 0, as of configuration 3, had "
                            "already served client 0 at 6.000000 s"))));
}

TEST(OwnerOracle, AnswersThatOverlapSayNothing) {
  OwnerScript run;
  for (const double at : {0.5, 1.5}) run.Change(at);
  const std::vector<Config> there(kThereAndBack.begin(), kThereAndBack.begin() + 3);
  run.Do(1, 2, 3, 4);
  run.Do(0, 1, 3.5, 6);
  EXPECT_EQ(run.oracle.FindWrongOwner(there), std::nullopt);
  run.Do(0, 1, 4.5, 5);
  EXPECT_THAT(run.oracle.FindWrongOwner(there), FailsWith(HasSubstr("only one group")));
}

TEST(OwnerOracle, AnAnswerAtTheSecondTryMayBeOfTheFirst) {
  OwnerScript run;
  for (const double at : {0.5, 1.5}) run.Change(at);
  const std::vector<Config> there(kThereAndBack.begin(), kThereAndBack.begin() + 3);
  run.Do(1, 2, 3, 4);
  run.Begin(0);
  run.Ask(0, 1, 2);  // carried out, but the reply is lost
  run.Ask(0, 2, 4);
  run.Ask(0, 1, 5);
  run.Answer(0, 1);
  run.Return(0, 6);
  EXPECT_EQ(run.oracle.FindWrongOwner(there), std::nullopt);
}

TEST(OwnerOracle, ASecondGroupMayOnlyAcknowledgeADuplicate) {
  OwnerScript run;
  for (const double at : {0.5, 1.5}) run.Change(at);
  const std::vector<Config> there(kThereAndBack.begin(), kThereAndBack.begin() + 3);
  run.Begin(0);
  run.Ask(0, 1, 1);  // carried out, but the reply is lost
  run.Ask(0, 2, 3);
  run.Answer(0, 2);
  run.Return(0, 4);
  run.Do(1, 1, 5, 6);  // group 1 has not adopted configuration 2 yet
  EXPECT_EQ(run.oracle.FindWrongOwner(there), std::nullopt);
}

TEST(OwnerOracle, NobodyServesAheadOfItsTime) {
  OwnerScript run;
  run.Change(0.5);
  run.Do(1, 2, 1, 2);
  run.Change(3);
  EXPECT_THAT(run.oracle.FindWrongOwner(kThereAndBack),
              FailsWith(HasSubstr(
                  "No configuration up to then assigns the key's shard, 0, to that group")));
}

TEST(OwnerOracle, AClerkThatAsksManyAtOnceIsNotJudged) {
  OwnerScript run;
  for (const double at : {0.5, 1.5}) run.Change(at);
  run.Do(1, 2, 3, 4);
  run.Begin(0);
  run.Ask(0, 1, 5);
  labrpc::Call first{.id = 77, .state = labrpc::Call::State::kReplied};
  run.oracle.Moved(0, 1, first);
  run.Answer(0, 1);
  run.Return(0, 6);
  EXPECT_EQ(run.oracle.FindWrongOwner({kThereAndBack.begin(), kThereAndBack.begin() + 3}),
            std::nullopt);
}

}  // namespace
}  // namespace tests
