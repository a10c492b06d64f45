// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the logs that leaders show in their messages: Log Matching, Leader Append-Only and Leader
// Completeness (Figure 3).
//
// By Log Matching, an entry's index and term determine its command and all entries before it, in
// every log. So the oracle keeps each entry once, with the term of its predecessor. Following the
// predecessors back from an entry gives the log that ends with it.

#ifndef RAFTLAB_TESTS_ORACLES_LOG_ORACLE_H_
#define RAFTLAB_TESTS_ORACLES_LOG_ORACLE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "sim/world/world.h"
#include "tests/oracles/seen_messages.h"

namespace tests {

struct Position {
  int64_t index = 0;
  int64_t term = 0;
  bool operator==(const Position&) const = default;
};
struct PositionHash {
  size_t operator()(const Position& position) const {
    return static_cast<size_t>(position.index) * 0x9e3779b97f4a7c15 ^
           static_cast<size_t>(position.term) * 0xc2b2ae3d27d4eb4f;
  }
};

// "index 5 of term 2", or "index 0" for the end of an empty log.
std::string InWords(Position position);

class LogOracle {
 public:
  // A candidate tells how its log ends. The log does not change during the candidacy.
  void Campaigned(sim::NodeId candidate, const SeenVote& vote, Moment now);
  // The first message of a new leader leaves.
  void Elected(sim::NodeId leader, int64_t term, Moment now);
  // An AppendEntries leaves. REQUIRES: append->HasSaneIndices().
  void Sent(sim::NodeId leader, const std::shared_ptr<const SeenAppend>& append, Moment now);
  // An InstallSnapshot leaves.
  void Sent(sim::NodeId leader, const SeenSnapshot& snapshot, Moment now);

  // `first_by` is the first server to apply `index`, the next one. The leader of `term` committed
  // the entry, or an earlier leader did; `term` is 0 if unknown.
  void Committed(sim::NodeId first_by, int64_t index, int64_t term, Moment now);

  // The term of the entry at `index` in the log that has an entry at `end`; 0 if unknown.
  // REQUIRES: index <= end.index.
  int64_t TermAt(int64_t index, Position end) const;
  // The term at `index` in the log of the newest leader, by its messages; 0 if unknown.
  int64_t TermOfNewestLeaderAt(int64_t index) const;
  // True if some AppendEntries has carried this entry.
  bool HasSeen(Position position) const { return entries_.contains(position); }
  // True if some AppendEntries has carried an entry.
  bool has_seen_entry() const { return !entries_.empty(); }
  // True if some AppendEntries has had a prevLogIndex above 0.
  bool has_seen_previous_entry() const { return has_seen_previous_entry_; }

 private:
  struct Entry {
    int64_t previous_term;
    uint64_t command;
    std::string shown;
    sim::NodeId by;
    Moment at;
  };
  struct CommittedEntry {
    int64_t term = 0;     // the entry's; 0 if unknown
    int64_t by_term = 0;  // leaders of later terms must hold the entry
    sim::NodeId first_by = 0;
    Moment at;
  };
  struct Campaign {
    Position end;
    Moment at;
  };
  struct CheckedEntry {
    int64_t term = 0;
    int64_t previous_term = 0;
    uint64_t command = 0;
    bool operator==(const CheckedEntry&) const = default;
  };
  // A message in which a server has named an entry of its log.
  struct Claim {
    Position entry;
    Moment at;
    std::string_view rpc;  // a literal
  };
  struct KnownTerm {
    int64_t term;
    Claim source;  // of this entry, or of a later one from which Log Matching leads here
  };
  // The log of one term's leader.
  struct LeaderLog {
    std::map<int64_t, KnownTerm> terms;  // by index
    // Entries that need no second check when the leader sends them again: the last message, and the
    // consecutive entries after index `checked_from`.
    std::shared_ptr<const SeenAppend> last;
    int64_t checked_from = 0;
    std::vector<CheckedEntry> checked;
  };

  // Checks Log Matching: an entry and its predecessor are the same in every log.
  void CheckEntry(sim::NodeId leader, Position position, int64_t previous_term,
                  const SeenEntry& entry, Moment now);
  // Checks Leader Append-Only, and Leader Completeness for the entry committed at the claimed index.
  void CheckHolds(sim::NodeId leader, int64_t leader_term, LeaderLog& log, const Claim& claim,
                  Moment now);
  static void FailAppendOnly(sim::NodeId leader, int64_t leader_term, const KnownTerm& known,
                             const Claim& claim);
  void FailCompleteness(sim::NodeId leader, int64_t leader_term, int64_t index, const Claim& claim,
                        Moment now) const;
  static std::string Describe(const Claim& claim);
  // The term of the entry at `index` in the leader's log; 0 if unknown.
  int64_t TermInLogOf(int64_t leader_term, int64_t index);

  std::unordered_map<Position, Entry, PositionHash> entries_;  // never iterated
  std::map<int64_t, LeaderLog> logs_;                          // by leader's term
  std::map<std::pair<int64_t, sim::NodeId>, Campaign> campaigns_;
  std::vector<CommittedEntry> committed_;  // by index - 1
  bool has_seen_previous_entry_ = false;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_LOG_ORACLE_H_
