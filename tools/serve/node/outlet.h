// Part of Raftlab, under the MIT License (see LICENSE).
//
// Thins out the outputs of a machine before they leave its process. A student's Raft is written for
// small tests: it saves its whole log for each entry, and may send its whole snapshot with each
// heartbeat. Nothing here could not happen with a simulated disk and network, too.
//
// Saves. The saves of a step become one, before the first message that depends on any of them. Its
// `bytes` are an encoded DiskChange (serve/disk/delta.h).
//
// A leader's entries. AppendEntries leaves before a deferred save (sim/saves.h), so that the leader
// and its followers write at the same time (Ongaro's dissertation, section 10.2.1). This is safe for
// three reasons. The term was saved before the election. The entries of earlier steps are saved,
// because a deferred save holds the whole step. And the next step waits for the disk, so the leader
// counts no unsaved entry.
//
// Large calls. A large call is lost while another one to the same server is under way. It is also lost
// while a call from before the last snapshot is under way, because its reply may show that the
// follower needs no snapshot.
//
// Repeated calls. A long call is lost if it repeats the last one, which is still under way. A leader may
// send the same entries to a slow follower with each new command, and again after each of the replies.

#ifndef RAFTLAB_SERVE_NODE_OUTLET_H_
#define RAFTLAB_SERVE_NODE_OUTLET_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/border.h"

namespace serve {

inline constexpr size_t kLargeCallBytes = 512 << 10;
inline constexpr size_t kLongCallBytes = 4 << 10;

class Outlet {
 public:
  // The contents of the disk at boot.
  Outlet(std::string state, std::string snapshot);

  // Call these around each step.
  void BeforeStep(std::vector<sim::Input>* inputs);
  void AfterStep(sim::StepResult* result);

 private:
  struct CallUnderWay {
    sim::NodeId to = 0;
    bool holds_back = false;  // large calls to the same server
  };

  // False if the call is lost.
  bool LetPass(const sim::Output& call);
  bool IsRepeated(const sim::Output& call) const;
  void JoinSaves(std::vector<sim::Output>* outputs);

  std::string state_;
  std::string snapshot_;
  std::map<uint64_t, CallUnderWay> calls_;
  std::map<sim::NodeId, sim::Output> last_long_calls_;  // except large ones
  std::vector<uint64_t> lost_;  // the machine learns of them with its next step
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_NODE_OUTLET_H_
