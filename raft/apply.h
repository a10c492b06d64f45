// Part of Raftlab, under the MIT License (see LICENSE).
//
// The channel through which Raft hands committed entries and snapshots to the service above it.

#ifndef RAFTLAB_RAFT_APPLY_H_
#define RAFTLAB_RAFT_APPLY_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include <boost/describe.hpp>

#include "sim/channel.h"

namespace raft {

// One step of the state machine. Every server sends the same steps in the same order. Their indices
// have no gaps and begin right after the snapshot that the server booted from.
struct ApplyMsg {
  enum class Kind : uint8_t {
    kCommand,   // apply `data`, the command at `index`
    kNoop,      // nothing to apply: the entry at `index` is Raft's own. `data` is empty, or the
                // command of a members entry (2F)
    kSnapshot,  // replace the whole state with the snapshot `data`, which covers the log
                // through `index`
    kRead,      // 2H, no step: answer the read with the id `data` as soon as `index` is applied
  };
  Kind kind = Kind::kCommand;
  int64_t index = 0;
  int64_t term = 0;  // of the entry at `index`, which may be older than the current term
  std::string data;
};
BOOST_DESCRIBE_STRUCT(ApplyMsg, (), (kind, index, term, data))

class ApplyChannel : private sim::Channel<ApplyMsg> {
 public:
  // Returns when the service has received the step. The service may call Raft before it receives
  // the next step, so Raft must not hold its mutex during Send().
  bool Send(ApplyMsg msg, const char* file = __builtin_FILE(), int line = __builtin_LINE());

  // Waits for the next step. The tests see every step that a service receives.
  std::optional<ApplyMsg> Receive(const char* file = __builtin_FILE(), int line = __builtin_LINE());

 private:
  std::deque<sim::Origin> senders_;  // of the waiting steps; only in a run with a log
};

}  // namespace raft

#endif  // RAFTLAB_RAFT_APPLY_H_
