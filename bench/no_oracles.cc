// Part of Raftlab, under the MIT License (see LICENSE).
//
// Replaces tests/oracles/message_oracles.cc in a program for oracles.sh, which measures the cost of
// the oracles. The tests are the same, but nothing checks the messages.

#include "tests/oracles/message_oracles.h"

namespace tests {

MessageOracles::MessageOracles(sim::World& world, const Servers& servers, bool,
                               const std::optional<std::set<int>>& founders)
    : world_(world),
      reader_(world),
      recorder_(world, servers),
      saves_(servers),
      terms_(world, saves_, servers),
      members_(logs_, servers, founders),
      elections_(world, saves_, members_, servers),
      commits_(saves_, servers),
      promises_(elections_, logs_, saves_, servers),
      own_calls_(servers),
      servers_(servers) {}
void MessageOracles::Moved(const labrpc::Call&) {}
void MessageOracles::Applied(sim::NodeId, const raft::ApplyMsg&) {}
void MessageOracles::TookCommand(sim::NodeId, int64_t, int64_t, Moment, const std::string&) {}
void MessageOracles::AnsweredChange(sim::NodeId, const raft::StartReply&, Moment) {}
void MessageOracles::CheckElected(int64_t, sim::NodeId) {}
Standing MessageOracles::StandingOf(sim::NodeId, int64_t) const { return {}; }

}  // namespace tests
