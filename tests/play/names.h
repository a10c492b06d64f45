// Part of Raftlab, under the MIT License (see LICENSE).
//
// How a scenario names machines and messages. A message's id would change with each seed and each
// edit of the code, so its name consists of its direction, its method and its place in the queue.

#ifndef RAFTLAB_TESTS_PLAY_NAMES_H_
#define RAFTLAB_TESTS_PLAY_NAMES_H_

#include <optional>
#include <set>
#include <string>

#include "labrpc/network.h"

namespace tests::play {

using labrpc::Call;
using sim::NodeId;
using Nodes = std::set<NodeId>;

// The machines of a run: first the servers n0, n1, ..., and then the clients c0, c1, ...
struct Roster {
  Nodes servers;
  Nodes clients;

  Nodes All() const;
  std::string NameOf(NodeId node) const;
  std::string NamesOf(const Nodes& nodes) const;
  // "n1>n0 RequestVote reply", without the place in the queue.
  std::string NameOf(const Call& message) const;
};

// A Call is a message, too: its request or its reply, according to its state.
NodeId SenderOf(const Call& message);
NodeId ReceiverOf(const Call& message);
// "RequestVote", without the name of the service.
std::string MethodOf(const Call& message);

// `FROM>TO [METHOD] [reply] [@K|all]`
struct MessagePattern {
  Nodes senders;
  Nodes receivers;
  std::string method;  // empty: any
  bool is_reply = false;
  std::optional<int> place = 1;  // among the matching messages, the oldest first; none: all of them

  bool Matches(const Call& message) const;
};

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_NAMES_H_
