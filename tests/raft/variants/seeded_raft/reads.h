// Part of Raftlab, under the MIT License (see LICENSE).
//
// The reads that wait at a leader (dissertation, section 6.4).

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_READS_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_READS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "node.h"

namespace raft {

class Reads {
 public:
  using Answer = std::function<void(int64_t index)>;

  explicit Reads(const Node& node) : node_(node) {}

  // The newest round of requests. A round confirms the reads that began before it.
  int64_t round() const { return round_; }
  bool empty() const { return waiting_.empty(); }

  void Add(Answer answer);
  // Answers the confirmed reads, and begins a round for the others.
  void Act(const std::function<bool(int64_t round)>& is_confirmed);

 private:
  struct Read {
    int64_t round = 0;
    std::optional<int64_t> commit;  // the first commit index of this term that the read has seen
    Answer answer;
  };

  int64_t IndexOf(const Read& read) const;

  const Node& node_;
  int64_t round_ = 0;
  std::deque<Read> waiting_;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_READS_H_
