// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4C] Transactions in the state machine of a group: two-phase commit.
//
// A transaction needs a yes from every group that has one of its keys. The group of its first key
// is the coordinator. It decides, with one entry in its log:
//
//   coordinator   kOpen ----------------------> kDecide ------------------------> the client hears
//                        |              ^               |                  ^
//   each group           `-> kPrepare --' yes           `-> kFinish -------' done
//
// A group that has said yes keeps the keys locked, and must wait for the decision. It cannot know
// whether the others have said yes. If it hears nothing, it asks the coordinator.
//
// The client hears nothing before every group has finished. So the coordinator can forget a
// transaction when the same client begins the next one.

#ifndef RAFTLAB_SHARDKV_TRANSACTION_STATE_H_
#define RAFTLAB_SHARDKV_TRANSACTION_STATE_H_

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/describe.hpp>

#include "shardkv/transaction.h"

namespace shardkv {

// A client tries a transaction until it is done. Each attempt has its own locks and decision.
struct Attempt {
  int64_t client_id = 0;
  int64_t sequence = 0;  // grows with each transaction of the client
  int64_t number = 0;    // grows with each attempt

  auto operator<=>(const Attempt&) const = default;
};
BOOST_DESCRIBE_STRUCT(Attempt, (), (client_id, sequence, number))

// The steps for one group.
struct Part {
  Attempt attempt;
  int64_t began = 0;              // [4D] the first attempt, on the client's clock
  std::map<int64_t, Step> steps;  // by their places in the transaction
  std::vector<int> coordinator;   // the servers of the group that decides

  // [4D] An older transaction has a smaller value.
  auto birth() const { return std::pair(began, attempt.client_id); }
};
BOOST_DESCRIBE_STRUCT(Part, (), (attempt, began, steps, coordinator))

struct Vote {
  enum class Answer : uint8_t {
    kYes,      // the group keeps the keys locked, until it hears the decision
    kLocked,   // another transaction has one of the keys
    kRefused,  // a kCheck does not hold
    kNotHere,  // the group does not serve one of the keys
    kTooLate,  // the group has finished this attempt, or a later one of the client
  };
  Answer answer = Answer::kTooLate;
  std::map<int64_t, std::string> seen;  // by each kGet, or only by the kCheck; by place
};
BOOST_DESCRIBE_STRUCT(Vote, (), (answer, seen))

enum class Fate : uint8_t {
  kOpen,
  kDone,     // the client gets the outcome, now and whenever it asks again
  kAborted,  // the client tries again
};

// The last transaction of a client, at its coordinator.
struct Record {
  Attempt attempt;
  Fate fate = Fate::kAborted;
  Outcome outcome = {};  // if done
  // The servers of each group that takes part.
  // [4D] The configuration cannot tell them: by now, other groups may have the keys.
  std::vector<std::vector<int>> groups = {};

  bool is_committed() const { return fate == Fate::kDone && !outcome.refused_by.has_value(); }
};
BOOST_DESCRIBE_STRUCT(Record, (), (attempt, fate, outcome, groups))

// A log entry. It arrives inside of a ShardCommand.
struct TransactionCommand {
  enum class Kind : uint8_t {
    kOpen,     // begins `attempt`; the result is a Record
    kDecide,   // ends an open attempt with `record`; the result is the decision, a Record
    kPrepare,  // the result is a Vote
    kFinish,   // carries out the decision; the result is true
  };
  Kind kind = Kind::kOpen;
  Attempt attempt = {};
  std::string key = {};  // [4D] for kOpen: the first key
  Record record = {};
  Part part = {};
  bool commit = false;
};
BOOST_DESCRIBE_STRUCT(TransactionCommand, (), (kind, attempt, key, record, part, commit))

struct TransactionState {
  using Texts = std::map<std::string, std::string>;  // by key

  // ---- In every group that takes part. ----

  // Says yes if all steps are possible now, and locks their keys. `find` returns the value of a
  // key, or null if this group does not serve it.
  Vote Prepare(const Part& part, const std::function<const std::string*(const std::string&)>& find);
  // Unlocks the keys. Returns the writes of the attempt, if it is committed.
  Texts Finish(const Attempt& attempt, bool is_committed);
  // True if a transaction has locked the key. Several may read a key, but only one may write it.
  bool IsLocked(const std::string& key, bool for_writing) const;
  // The attempts that wait for their decision, with their coordinators.
  std::map<Attempt, std::vector<int>> Waiting() const;

  // An attempt to which this group has said yes. Its keys are locked.
  struct Prepared {
    std::vector<int> coordinator;
    std::set<std::string> reads;
    Texts writes;  // the values after the transaction
    Vote vote;
  };
  std::map<Attempt, Prepared> prepared;
  std::map<int64_t, Attempt> finished;  // the last one of each client

  // ---- In the coordinator. ----

  // Begins an attempt, and ends an earlier one. Returns an open record only for a new attempt. A
  // transaction that is done is not tried again.
  Record Open(const Attempt& attempt);
  // Decides the attempt in the record. If it is decided already, this changes nothing. Returns the
  // decision.
  Record Decide(const Record& decision);
  // [4D] Learns the records of the group that had a shard before.
  void Learn(const std::map<int64_t, Record>& records);

  std::map<int64_t, Record> decided;  // by client

  // ---- [4D] The oldest transaction gets its keys. ----

  // True if an older transaction, the elder, is waiting for one of the keys.
  bool MustYield(const Part& part) const;
  // Makes a refused transaction the elder, if no older one is waiting.
  void RememberElder(const Part& part);

  std::optional<Part> elder;  // the oldest transaction that this group has refused
  int64_t refusals = 0;       // of other transactions, since the elder was here
};
BOOST_DESCRIBE_STRUCT(TransactionState::Prepared, (), (coordinator, reads, writes, vote))
BOOST_DESCRIBE_STRUCT(TransactionState, (), (prepared, finished, decided, elder, refusals))

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_STATE_H_
