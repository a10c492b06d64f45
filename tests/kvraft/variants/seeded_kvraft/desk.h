// Part of Raftlab, under the MIT License (see LICENSE).
//
// The desk turns requests into entries, and applied entries into answers. An entry is a list of
// requests, which may be empty.

#ifndef RAFTLAB_KVRAFT_DESK_H_
#define RAFTLAB_KVRAFT_DESK_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "absl/time/time.h"
#include "kvraft/kv_messages.h"
#include "kvraft/store.h"
#include "raft/apply.h"
#include "raft/raft.h"
#include "sim/channel.h"

namespace kvraft {

// A request that waits for its answer.
struct Ticket {
  Request request;
  std::shared_ptr<sim::Channel<Answer>> answer;
  absl::Time deadline;
  int64_t index = 0;  // of its entry; 0 while it has none
  int64_t term = 0;
};

// Only one fiber may use a desk.
class Desk {
 public:
  Desk(raft::Raft* raft, Store* store);

  void Accept(Ticket ticket);
  void Apply(const raft::ApplyMsg& step);
  // Does the work that is due, and returns the time of the next work.
  absl::Time Tick();

 private:
  using Ruling = std::function<std::optional<Answer>(const Ticket&)>;

  // Answers each ticket for which the ruling has an answer.
  void Settle(const Ruling& ruling);
  void Refuse(const std::function<bool(const Ticket&)>& keeps_failing);
  // Gives the tickets without an entry to Raft, in one entry.
  void StartEntry();
  void LookAtRaft();

  raft::Raft* const raft_;
  Store* const store_;
  std::vector<Ticket> tickets_;
  absl::Time next_entry_ = absl::InfiniteFuture();
  absl::Time next_look_ = absl::InfiniteFuture();
  int64_t greeted_term_ = 0;  // the last term with an entry of the service's own
};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_DESK_H_
