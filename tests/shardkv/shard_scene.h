// Part of Raftlab, under the MIT License (see LICENSE).
//
// A failed run of lab 4, with the questions and sentences that its diagnoses share.

#ifndef RAFTLAB_TESTS_SHARDKV_SHARD_SCENE_H_
#define RAFTLAB_TESTS_SHARDKV_SHARD_SCENE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "shardkv/config.h"
#include "sim/failure.h"
#include "tests/cluster/clerk_watch.h"
#include "tests/oracles/diagnosis/health.h"
#include "tests/shardkv/shard_journal.h"

namespace tests {

// An operation or a transaction of a client, or a call to the controller.
struct ClientWork {
  struct Text {
    std::string key;
    std::string text;
    bool is_whole = true;  // false for an appended text
  };
  std::string name;  // client 1's Get("00")
  sim::NodeId node = 0;
  sim::Nanos began = 0;
  sim::Nanos returned = sim::kNever;
  std::vector<std::string> keys;
  std::vector<Text> writes;
  std::vector<Text> reads;
  bool is_transaction = false;
  bool is_refused = false;
  bool is_deaf = false;  // the test drops the answers to its client
  std::string control;   // the encoded ControlArgs of a Join, Leave or Move

  bool is_open() const { return returned == sim::kNever; }
};

// The calls of one method from one party to another one. Each shard and each VerbOf() has its
// own talk.
struct Talk {
  ShardJournal::Exchanges calls;
  const ShardJournal::Exchange* answer = nullptr;  // the most telling one of the last answers

  const ShardJournal::Exchange& last() const { return *calls.back(); }
  std::optional<bool> agrees() const;  // false if there is no answer
  bool is_refused() const { return answer != nullptr && agrees() == false; }
  bool says_locked() const;
  std::string method() const;
};

struct ShardMove {
  size_t shard = 0;
  int64_t number = 0;  // of the configuration
  Party from = shardkv::kNobody;
  Party to = shardkv::kNobody;
};

// All moves, also from nobody. The list ends before the first configuration that is not known.
std::vector<ShardMove> MovesOf(const std::map<int64_t, shardkv::Config>& configs, size_t shards);

struct ShardScene {
  const ShardJournal& journal;
  const ClerkWatch& clerks;
  sim::Nanos now = 0;
  std::map<Party, RaftHealth> health;
  std::vector<ClientWork> work;     // the history of the groups' clients
  std::vector<ClientWork> changes;  // each Join, Leave and Move
  std::map<int64_t, shardkv::Config> configs = journal.Configs();

  // A step that has not happened since this moment is missing. No usual pause is so long.
  sim::Nanos lately() const { return now - 5'000'000'000; }
  size_t ShardOf(const std::string& key) const { return shardkv::ShardOf(key, journal.shards()); }
  RaftHealth HealthOf(Party party) const;
  // By the newest configuration that is known. Nobody, if that is no group of the run.
  Party OwnerOf(const std::string& key) const;
  std::vector<ShardMove> Moves() const { return MovesOf(configs, journal.shards()); }
  // No message about this configuration is older.
  sim::Nanos BeginOf(int64_t number) const;
  // The group's first report of its newest configuration, or of this one. Null if there is none.
  const ShardJournal::Event* AdoptionOf(Party group, std::optional<int64_t> number = {}) const;
  // The group's newest configuration. Nothing if the solution does not call ReportAdopted().
  std::optional<int64_t> NumberOf(Party group) const;
  // False if the group's configurations between these moments give the key to other groups.
  bool MayHaveOwned(Party group, const std::string& key, sim::Nanos since, sim::Nanos until) const;
  // The last restart or loaded snapshot of the server between these moments, or null.
  const ShardJournal::Event* LastRecovery(sim::NodeId server, sim::Nanos since,
                                          sim::Nanos until) const;
  // The last answer of a group that the client has heard, a success if possible; or null.
  const ShardJournal::Exchange* AnswerTo(const ClientWork& work) const;
  // The talk with the latest call comes last.
  std::vector<Talk> TalksOf(const ShardJournal::Exchanges& calls) const;
  // The same for the matching calls of the last seconds, while the work was open.
  std::vector<Talk> RecentTalks(
      const ClientWork& work,
      const std::function<bool(const ShardJournal::Exchange&)>& matches) const;

  // Whole sentences.
  std::string Describe(const Talk& talk) const;
  std::string DescribeAdoption(Party group) const;
  // Counts the committed entries of each kind.
  std::string DescribeLog(Party party, sim::Nanos since, sim::Nanos until = sim::kNever) const;
};

std::string Describe(const ShardJournal::Event& recovery);
std::string NameOf(Party party);

// "once", "3 times"
std::string ShowTimes(size_t count);
std::string Capitalized(std::string text);

// Takes over the diagnosis of the party's Raft. Returns false if that Raft is not blocked.
bool BlameRaft(const ShardScene& scene, Party party, sim::Diagnosis& diagnosis);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_SHARD_SCENE_H_
