// Part of Raftlab, under the MIT License (see LICENSE).
//
// The work of the leader's service: it gives commands to Raft, and proposes the end of silent sessions.

#ifndef RAFTLAB_COORD_LEADERSHIP_H_
#define RAFTLAB_COORD_LEADERSHIP_H_

#include <cstdint>
#include <map>
#include <utility>

#include "absl/time/time.h"
#include "coord/messages.h"
#include "coord/replica.h"
#include "raft/raft.h"
#include "sim/mutex.h"

namespace coord {

class Leadership {
 public:
  // `raft` is null on an observer, which never leads.
  Leadership(raft::Raft* raft, Replica* replica);

  Standing standing() const;
  // Gives the commands to Raft soon, if this server leads.
  Standing Propose(const Batch& proposed);
  // Notes a sign of life that does not go through the log.
  Standing Hear(const Command& command);

 private:
  struct News {
    int64_t last_index = 0;
    absl::Time at;
  };
  // True if Raft has got the command in this term. Another copy would only fill the log.
  bool IsStarted(const Command& command, int64_t term);
  void Flush();
  void WatchTheClock();
  Batch Expired(absl::Time leads_since);

  raft::Raft* const raft_;
  Replica* const replica_;
  sim::Mutex mu_;  // guards the fields below
  Batch collected_;
  // The term and the number of the newest command, by session and kind.
  std::map<std::pair<int64_t, Command::Kind>, std::pair<int64_t, int64_t>> started_;
  std::map<int64_t, News> news_;  // by session
};

}  // namespace coord

#endif  // RAFTLAB_COORD_LEADERSHIP_H_
