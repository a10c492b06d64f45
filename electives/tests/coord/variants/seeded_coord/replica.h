// Part of Raftlab, under the MIT License (see LICENSE).
//
// One server's copy of the ledger. Raft or another server feeds it, and requests wait for it.

#ifndef RAFTLAB_COORD_REPLICA_H_
#define RAFTLAB_COORD_REPLICA_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "absl/time/time.h"
#include "coord/journal.h"
#include "coord/ledger.h"
#include "coord/messages.h"
#include "raft/apply.h"
#include "sim/mutex.h"

namespace coord {

class Replica {
 public:
  // --- For the fiber that feeds the copy. ---
  void Apply(const raft::ApplyMsg& msg);
  void Take(const FeedReply& feed);
  std::string Save();

  // --- For requests. ---
  // Waits until the copy has settled the command, and is as new as the clerk. Not done after `wait`.
  Reply Await(const Request& request, absl::Duration wait);
  // Waits for an event of the request's watches, and is done after `wait`, too.
  Reply Listen(const Request& request, absl::Duration wait);
  FeedReply Feed(const FeedArgs& args);

  int64_t index();
  int64_t term();  // of the last entry
  bool HasEnded(int64_t session);
  // Returns the living sessions, without their answers.
  std::map<int64_t, Session> Living();

 private:
  void Execute(const Batch& batch);
  void Load(const std::string& ledger);
  Reply ReplyTo(const Request& request);

  sim::Mutex mu_;  // guards all fields
  sim::CondVar changed_;
  Ledger ledger_;
  Journal journal_;
  int64_t term_ = 0;
  std::deque<Batch> recent_;  // the entries up to the ledger's index
};

}  // namespace coord

#endif  // RAFTLAB_COORD_REPLICA_H_
