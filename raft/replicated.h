// Part of Raftlab, under the MIT License (see LICENSE).
//
// A Raft with its disk. The servers of labs 3 to 5 use it.

#ifndef RAFTLAB_RAFT_REPLICATED_H_
#define RAFTLAB_RAFT_REPLICATED_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/program.h"
#include "raft/program_server.h"
#include "raft/raft.h"
#include "sim/border.h"
#include "sim/show_variables.h"

namespace raft {

// Server `me` of `peers`. It answers the judge's call "Judge.GetState".
struct Replicated {
  Replicated(const sim::BootImage& image, std::vector<labrpc::ClientEnd> peers, int me,
             int64_t slowest_save_micros)
      : persister(image.state, image.snapshot, absl::Microseconds(slowest_save_micros)),
        raft(std::move(peers), me, &persister, &apply_channel) {
    sim::ShowVariables(&raft, "raft");
    program_internal::ServeGetState([this](const GetStateArgs&) {
      const Raft::State state = raft.GetState();
      return GetStateReply{.term = state.term, .is_leader = state.is_leader};
    });
  }

  Persister persister;
  ApplyChannel apply_channel;
  Raft raft;
};

}  // namespace raft

#endif  // RAFTLAB_RAFT_REPLICATED_H_
