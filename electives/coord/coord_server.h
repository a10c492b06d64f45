// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server of the service. Raft gives every server the same log, and each server has a copy of the
// tree (state.h). In lab 3, only the leader answers. Here every server answers from its own copy:
//
//   - reads at once, without the log
//   - writes as soon as their entry has been executed here. A server that does not lead gives them
//     to the leader first.
//
// Fibers: each request has its own fiber. One more fiber executes the entries that Raft has
// committed. `mu_` guards the state that they share.

#ifndef RAFTLAB_COORD_COORD_SERVER_H_
#define RAFTLAB_COORD_COORD_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <deque>  // [5D]
#include <map>    // [5B]
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/time/time.h"
#include "coord/messages.h"
#include "coord/state.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "sim/mutex.h"

namespace coord {

class CoordServer {
 public:
  // Creates the service above this server's Raft and loads the persister's snapshot, if any.
  // Compacts Raft's log when the state that Raft saves reaches `max_raft_state` bytes; 0 means
  // never. `servers` are all servers, and this one is servers[self]. The constructor must return at
  // once. All pointers outlive the server.
  // [5D] For an observer, `raft` is null, `self` is the number of `servers`, and nobody else sends
  // anything on the channel.
  CoordServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
              int64_t max_raft_state, std::vector<labrpc::ClientEnd> servers, size_t self);
  CoordServer(const CoordServer&) = delete;
  CoordServer& operator=(const CoordServer&) = delete;

  // The RPC for clerks.
  Reply Do(const ClerkArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  // The RPC for other servers. If this server leads, adds the request to the log.
  AcceptReply Accept(const Request& request);
  // [5C] The RPC for clerks with a watch. Waits for its event. After a while, returns without one.
  Reply Await(const ClerkArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  // [5D] The RPC for observers. Waits for the next step. After a while, returns without one.
  FetchReply Fetch(const FetchArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  // An entry may be lost, and a server may be cut off from the others. So no call waits longer than
  // this, and the caller can try another server.
  static constexpr absl::Duration kPatience = absl::Milliseconds(500);
  // The pause after a round in which no other server could help.
  static constexpr absl::Duration kRoundPause = absl::Milliseconds(50);

  // Finds the leader and gives it the request. False if no server says for some time that it leads.
  // The entry may still be lost later.
  bool GiveToLeader(const Request& request) ABSL_LOCKS_EXCLUDED(mu_);
  // The applier's fiber. Executes the entries that Raft has committed. Never returns.
  void ApplyCommitted() ABSL_LOCKS_EXCLUDED(mu_);
  // Handles one step from Raft.
  void Apply(const raft::ApplyMsg& msg) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Replaces the state with the state in a snapshot.
  void Restore(const std::string& snapshot) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  raft::Raft* const raft_;
  raft::Persister* const persister_;
  raft::ApplyChannel* const apply_channel_;
  const int64_t max_raft_state_;
  const std::vector<labrpc::ClientEnd> servers_;
  const size_t self_;

  sim::Mutex mu_;
  State state_ ABSL_GUARDED_BY(mu_);
  sim::CondVar applied_;                    // the state has changed
  size_t leader_ ABSL_GUARDED_BY(mu_) = 0;  // the last leader that this server knows

  // ---- [5B] Sessions: sessions.cc. ----

  // While this server leads, ends the sessions of silent clients. Runs on its own fiber.
  void WatchSessions() ABSL_LOCKS_EXCLUDED(mu_);
  // Returns requests that end the sessions whose timeout has passed without news.
  std::vector<Request> EndSilentSessions() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // The last request of a session, and the time at which this leader first saw it.
  struct News {
    int64_t number = 0;
    absl::Time seen;
  };
  std::map<int64_t, News> news_ ABSL_GUARDED_BY(mu_);  // by session

  // ---- [5C] Watches: watches.cc. ----

  // Returns the watches that have ended, with their events.
  std::vector<Fired> EventsOf(const std::vector<Watch>& watches) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // ---- [5D] Observers: observers.cc. ----

  // Keeps a step that this server has executed, so that Fetch() can return it.
  void KeepForObservers(const raft::ApplyMsg& msg) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Takes the place of an observer's Raft: sends committed steps on the channel, without a gap.
  void FetchSteps() ABSL_LOCKS_EXCLUDED(mu_);

  std::deque<raft::ApplyMsg> steps_ ABSL_GUARDED_BY(mu_);  // the newest steps, in order
};

}  // namespace coord

#endif  // RAFTLAB_COORD_COORD_SERVER_H_
