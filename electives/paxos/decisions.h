// Part of Raftlab, under the MIT License (see LICENSE).
//
// The channel through which Paxos tells the service above it which values are chosen.

#ifndef RAFTLAB_PAXOS_DECISIONS_H_
#define RAFTLAB_PAXOS_DECISIONS_H_

#include <cstdint>
#include <optional>
#include <string>

#include <boost/describe.hpp>

#include "sim/channel.h"

namespace paxos {

struct Decision {
  int64_t slot = 0;
  std::string value;
};
BOOST_DESCRIBE_STRUCT(Decision, (), (slot, value))

class DecisionChannel : private sim::Channel<Decision> {
 public:
  // Returns when the service has received the decision. Slots may come in any order, and a decision
  // may come again. Do not hold a mutex during Send().
  using Channel::Send;

  // Waits for the next decision. The tests see every decision that a service receives.
  std::optional<Decision> Receive(const char* file = __builtin_FILE(), int line = __builtin_LINE());
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_DECISIONS_H_
