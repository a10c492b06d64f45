// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server without a mutex. One fiber owns the state, and takes requests and Raft's steps from an
// inbox.

#ifndef RAFTLAB_KVRAFT_KV_SERVER_H_
#define RAFTLAB_KVRAFT_KV_SERVER_H_

#include <cstdint>
#include <variant>

#include "kvraft/desk.h"
#include "kvraft/kv_messages.h"
#include "kvraft/store.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "sim/channel.h"

namespace kvraft {

class KvServer {
 public:
  KvServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
           int64_t max_raft_state);
  KvServer(const KvServer&) = delete;
  KvServer& operator=(const KvServer&) = delete;

 private:
  struct SnapshotDue {};
  using Event = std::variant<Ticket, raft::ApplyMsg, SnapshotDue>;

  Answer Handle(const Request& request);
  void LoadSavedSnapshot();
  void RunLoop();
  void Compact(int64_t index);

  raft::Raft* const raft_;
  raft::Persister* const persister_;
  const int64_t max_raft_state_;
  Store store_;
  Desk desk_;
  sim::Channel<Event> inbox_;
  int64_t applied_ = 0;
  bool is_snapshot_planned_ = false;
};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_KV_SERVER_H_
