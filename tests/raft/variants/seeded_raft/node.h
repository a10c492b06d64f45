// Part of Raftlab, under the MIT License (see LICENSE).
//
// The state that all parts of a server share, and the loop that runs after each event.
// One mutex guards everything. An event never sends a request: it changes the state, and then
// Drive() lets the server's task act.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_NODE_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_NODE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "design.h"
#include "disk.h"
#include "labrpc/labrpc.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace raft {

// A campaign or a leadership. A follower has no task.
class Task {
 public:
  virtual ~Task() = default;
  // Does all that is due. It may end the task by Node::Begin().
  virtual void Act() = 0;
  // The next time at which Act() has work without an event.
  virtual absl::Time NextDue() const = 0;
};

class Leader;

class Node {
 public:
  Node(std::vector<labrpc::ClientEnd> ends, int id, Persister& persister, const Options& options);

  // Replaces the task. Replies to the calls of the old task are dropped.
  void Begin(std::shared_ptr<Task> task);
  Leader* leader() const;  // or null
  void Drive();
  // Figure 2, Rules for All Servers, rule 2.
  void SeeTerm(int64_t term);
  void ResetTimer();
  bool HasMajority(const std::function<bool(int)>& counts) const;
  // The fiber that watches the time. It calls `on_timeout` when the election timer expires.
  void RunClock(const std::function<void()>& on_timeout);

  // Calls `peer` on a new fiber. A reply is an event.
  template <class Reply, class Args>
  void Call(int peer, std::string_view method, Args args,
            std::function<void(const Args&, const Reply&)> on_reply) {
    sim::Go("call", [this, peer, method, args = std::move(args), on_reply, tasks = tasks_] {
      const std::optional<Reply> reply = peers[peer].Call<Reply>(method, args);
      if (!reply.has_value()) return;
      sim::MutexLock lock(&mutex);
      SeeTerm(reply->term);
      if (tasks == tasks_) on_reply(args, *reply);
      Drive();
    });
  }

  const std::vector<labrpc::ClientEnd> peers;
  const int me;
  const bool has_founders;
  sim::Mutex mutex;
  Durable state;
  const Design design;
  Disk disk;
  absl::Time timeout;  // of the election timer
  absl::Time leader_heard = absl::InfinitePast();
  int64_t delivered;  // the service has the log through this index, or will get it next
  sim::CondVar deliverable;

 private:
  absl::Time NextDue() const;

  std::shared_ptr<Task> task_;
  int64_t tasks_ = 0;
  absl::Time alarm_;  // the clock's fiber sleeps until then
  sim::CondVar alarm_moved_;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_NODE_H_
