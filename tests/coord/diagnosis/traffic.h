// Part of Raftlab, under the MIT License (see LICENSE).
//
// Keeps the calls and the applied entries of lab 5's service, for the report of a failure.

#ifndef RAFTLAB_TESTS_COORD_DIAGNOSIS_TRAFFIC_H_
#define RAFTLAB_TESTS_COORD_DIAGNOSIS_TRAFFIC_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "sim/border.h"

namespace tests {

// A call that is not Raft's. A time is kNever if the call has not come so far.
struct Exchange {
  sim::NodeId from = 0;
  sim::NodeId to = 0;
  std::string method = {};
  std::string args = {};
  std::string reply = {};
  sim::Nanos sent = 0;
  sim::Nanos arrived = sim::kNever;
  sim::Nanos answered = sim::kNever;
  sim::Nanos received = sim::kNever;
};

struct ServerMoment {
  sim::NodeId server = 0;
  sim::Nanos at = 0;
  std::string bytes = {};     // an encoded raft::ApplyMsg, if the server has applied one
  bool has_snapshot = false;  // on its disk, if the server has booted
};

struct Traffic {
  void Observe(const labrpc::Call& call, sim::Nanos now);
  void NoteApplied(sim::NodeId server, const std::string& bytes, sim::Nanos now);
  void NoteBoot(sim::NodeId server, bool has_snapshot, sim::Nanos now) {
    boots.push_back({.server = server, .at = now, .has_snapshot = has_snapshot});
  }
  // False if the run has had too many bytes to keep.
  bool is_complete() const;

  std::map<uint64_t, Exchange> exchanges;  // by the id of the call, and so by `sent`
  std::vector<ServerMoment> applied;
  std::vector<ServerMoment> boots;
  std::vector<ServerMoment> leaders;  // a server sends AppendEntries after a long pause

 private:
  size_t bytes_ = 0;
  std::map<sim::NodeId, sim::Nanos> last_append_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_DIAGNOSIS_TRAFFIC_H_
