// Part of Raftlab, under the MIT License (see LICENSE).
//
// A steady cluster that answers reads (stage 2H). Each answer is checked against section 6.4 of
// Ongaro's dissertation:
//
//   - Its index covers every entry that any server had applied before the read began.
//   - A majority has answered requests that the leader sent after the read began.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_READS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_READS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "tests/raft/cluster.h"

namespace tests {

class Reads {
 public:
  Reads(sim::World& world, const Cluster::Options& options);

  Cluster& cluster() { return cluster_; }

  // REQUIRES: called before the voters change. From then on, only the first check is made.
  void AllowOtherVoters() { voters_change_ = true; }
  // From now on, each answer needs a majority of these voters.
  void SetVoters(const std::set<int>& voters) { voters_ = voters; }

  // Calls StartRead(). Returns the id if the server has begun the read.
  std::optional<std::string> Start(int server);
  // Reads at the leader, and waits until the leader has applied the index of its answer. Tries again
  // if the leader changes. Fails after 10 s.
  void AwaitRead();
  // Begins several reads at the leader, some of them at the same moment. Fails if the leader keeps its
  // term, and leaves one of them without an answer.
  void AwaitManyReads();

 private:
  struct Read {
    int server = 0;
    Moment began;
    int64_t applied_before = 0;    // by any server
    std::optional<int64_t> index;  // of the answer
  };

  Cluster::Options Watched(Cluster::Options options);
  // Returns false if the server stops leading first, or at the deadline.
  bool AwaitAnswer(const Read& read, absl::Time deadline);
  // `last` is the last read that a leader has begun, or null.
  sim::Diagnosis FindBlockedRead(const Read* last) const;
  void Answered(int server, const std::string& bytes);
  void CheckConfirmed(const std::string& id, const Read& read) const;

  std::optional<std::set<int>> voters_;  // if not all servers vote
  bool voters_change_ = false;
  std::map<std::string, Read> reads_;
  // By caller and callee: the time at which the newest answered request left.
  std::map<std::pair<int, int>, sim::Nanos> answered_;
  Cluster cluster_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_READS_H_
