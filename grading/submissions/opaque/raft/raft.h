// Part of Raftlab, under the MIT License (see LICENSE).
//
// The public interface of the reference's Raft. With `--raft reference`, a student's service sees
// this file in place of raft/raft.h. The lab pages explain the methods.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_OPAQUE_RAFT_RAFT_H_
#define RAFTLAB_GRADING_SUBMISSIONS_OPAQUE_RAFT_RAFT_H_

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/members.h"
#include "raft/messages.h"
#include "raft/options.h"
#include "raft/persister.h"

namespace raft {

class Raft {
 public:
  struct StartResult {
    bool is_leader = false;
    int64_t index = 0;
    int64_t term = 0;
  };
  struct State {
    int64_t term = 0;
    bool is_leader = false;
  };

  Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
       ApplyChannel* apply_channel, const Options& options = {});
  Raft(const Raft&) = delete;
  Raft& operator=(const Raft&) = delete;

  StartResult Start(std::string command);
  State GetState();
  void Snapshot(int64_t index, std::string snapshot);
  bool TransferLeadership(int successor);
  StartResult ChangeMembers(Change change, int server);
  StartResult ReplaceVoters(const std::set<int>& voters);
  bool StartRead(std::string id);

 private:
  // Room for the reference's fields; see fits.cc. A server is never destroyed.
  [[maybe_unused]] alignas(std::max_align_t) unsigned char fields_[4096];
};

}  // namespace raft

#endif  // RAFTLAB_GRADING_SUBMISSIONS_OPAQUE_RAFT_RAFT_H_
