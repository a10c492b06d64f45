// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages of the groups. A request is a list of commands, and each command names a shard.

#ifndef RAFTLAB_SHARDKV_SHARD_MESSAGES_H_
#define RAFTLAB_SHARDKV_SHARD_MESSAGES_H_

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/describe.hpp>

#include "labgob/labgob.h"
#include "shardkv/transaction.h"

namespace shardkv {

// The comments name the bodies of the command and of its result.
enum class Verb : uint8_t {
  kPlain,       // Part -> Vote
  kPeek,        // Part -> Vote, which has the values in `found`
  kPrepare,     // Part -> Vote
  kOnePhase,    // Plan -> Decision
  kCoordinate,  // Plan -> Decision; no entry
  kDecide,      // Proposal -> Decision
  kFinish,      // Ending
  kForget,      // Attempt
  kAdopt,       // Config
  kFetch,       // the number of the change -> Parcel; no entry
  kInstall,     // Parcel
  kArrived,     // the number of the change; no entry
  kDelete,      // the number of the change
  kReported,    // the number of the change
};

// The name of the RPC for a request that begins with this verb.
std::string MethodOf(Verb verb);

struct Command {
  Verb verb = Verb::kPlain;
  size_t shard = 0;
  std::string body;
  int64_t number = 0;  // of the configuration in which the sender has looked up the group
};
BOOST_DESCRIBE_STRUCT(Command, (), (verb, shard, body, number))

template <class Body>
Command MakeCommand(Verb verb, size_t shard, const Body& body) {
  return {verb, shard, labgob::Encode(body)};
}

enum class Status : uint8_t { kUnknown, kDone, kElsewhere, kLocked, kRefused, kBehind };

struct Result {
  Status status = Status::kUnknown;
  // With kElsewhere: the servers that may have the shard. With kBehind: the number of its configuration.
  std::string body;
};
BOOST_DESCRIBE_STRUCT(Result, (), (status, body))

struct Request {
  std::vector<Command> commands;
  int64_t now = 0;  // milliseconds, set by the leader
};
BOOST_DESCRIBE_STRUCT(Request, (), (commands, now))

struct Response {
  bool answered = false;
  std::vector<Result> results;
};
BOOST_DESCRIBE_STRUCT(Response, (), (answered, results))

struct Attempt {
  uint64_t client = 0;
  int64_t serial = 0;
  int64_t tries = 0;  // the failed attempts before this one

  auto operator<=>(const Attempt&) const = default;
};
BOOST_DESCRIBE_STRUCT(Attempt, (), (client, serial, tries))

using Values = std::map<std::string, std::string>;

// The steps of an attempt on one shard.
struct Part {
  Attempt attempt;
  int64_t born = 0;  // microseconds
  size_t home = 0;
  std::map<int64_t, Step> steps;  // by their places in the transaction
  Values expected;                // read without locks
};
BOOST_DESCRIBE_STRUCT(Part, (), (attempt, born, home, steps, expected))

using Plan = std::map<size_t, Part>;  // by shard

struct Vote {
  std::map<int64_t, std::string> seen;    // by each kGet
  std::map<int64_t, std::string> failed;  // by each kCheck that does not hold
  Values found;
};
BOOST_DESCRIBE_STRUCT(Vote, (), (seen, failed, found))

Outcome Combine(const std::vector<Vote>& votes);

// A refused client keeps younger ones from its keys for a while.
struct Claim {
  int64_t born = 0;
  int64_t until = 0;
  std::set<std::string> keys;
};
BOOST_DESCRIBE_STRUCT(Claim, (), (born, until, keys))

// The claim of a refused attempt. The first attempts may have none.
std::optional<Claim> ClaimOf(const Plan& plan);

struct Proposal {
  Attempt attempt;
  std::optional<Outcome> outcome;  // without one, the proposal is to abort
  std::set<size_t> others;         // the other shards of the transaction
  std::optional<Claim> claim;
};
BOOST_DESCRIBE_STRUCT(Proposal, (), (attempt, outcome, others, claim))

struct Decision {
  bool writes = false;             // this attempt's writes count
  std::optional<Outcome> outcome;  // of the transaction, if it is over
  bool is_stalled = false;         // a shard has not voted
};
BOOST_DESCRIBE_STRUCT(Decision, (), (writes, outcome, is_stalled))

struct Ending {
  Attempt attempt;
  bool writes = false;
  std::optional<Claim> claim;
};
BOOST_DESCRIBE_STRUCT(Ending, (), (attempt, writes, claim))

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_MESSAGES_H_
