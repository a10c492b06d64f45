// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of lab 5 that messages show. Students choose their messages, so the watch
// reads none. A request counts for the call that its client has open, and a server leads while it
// sends AppendEntries.

#ifndef RAFTLAB_TESTS_COORD_SITUATIONS_MESSAGE_WATCH_H_
#define RAFTLAB_TESTS_COORD_SITUATIONS_MESSAGE_WATCH_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "absl/time/time.h"
#include "labrpc/network.h"
#include "sim/world/world.h"
#include "tests/coord/tree_history.h"
#include "tests/raft/cluster.h"

namespace tests::coord_situations {

class MessageWatch {
 public:
  // The cluster may be made later, but before the first message.
  MessageWatch(sim::World& world, Cluster* servers, sim::NodeId first_client,
               absl::Duration session_timeout)
      : world_(world),
        cluster_(servers),
        first_client_(first_client),
        timeout_(absl::ToInt64Nanoseconds(session_timeout)) {}

  // Takes every message of the run.
  void Observe(const labrpc::Call& call);
  void Booted(sim::NodeId server);
  void Began(sim::NodeId node, const TreeCall& call);
  // Also takes the events that a client hears between its calls.
  void Returned(sim::NodeId node, const TreeCall& call);

 private:
  struct Server {
    sim::Nanos booted = 0;
    std::optional<sim::Nanos> led = {};  // its last AppendEntries since the boot
    int64_t committed = 0;               // at an observer's last contact with a server
  };
  struct Client {
    // The open call:
    enum class Kind : uint8_t { kNone, kRead, kSync, kWrite };
    Kind kind = Kind::kNone;
    std::string text = {};  // of a write
    sim::Nanos began = 0;
    std::optional<sim::NodeId> first_server = {};
    // The last reply:
    sim::NodeId server = 0;
    int64_t applied = 0;  // by that server
    std::optional<sim::NodeId> server_of_watch = {};
  };

  void Leads(sim::NodeId server);
  void RequestArrives(const labrpc::Call& call, const Client& client);
  void WriteArrives(const labrpc::Call& call, const Client& client);
  bool IsLeading(sim::NodeId server);
  bool ReachesMajority(sim::NodeId server) const;
  int64_t LastAppliedBy(sim::NodeId server) const;

  sim::World& world_;
  Cluster* const cluster_;
  const sim::NodeId first_client_;
  const sim::Nanos timeout_;
  std::map<sim::NodeId, Server> servers_;  // and observers
  std::map<sim::NodeId, Client> clients_;
  std::optional<sim::NodeId> leading_;  // the last server that has begun to lead
  sim::Nanos led_ = 0;                  // the last AppendEntries of any server
  sim::Nanos written_ = 0;              // the beginning of the last write or Sync
};

}  // namespace tests::coord_situations

#endif  // RAFTLAB_TESTS_COORD_SITUATIONS_MESSAGE_WATCH_H_
