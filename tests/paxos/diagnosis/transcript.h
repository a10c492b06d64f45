// Part of Raftlab, under the MIT License (see LICENSE).
//
// The recent calls between the servers. A run only copies their bytes. The diagnoses decode them
// after a failure.

#ifndef RAFTLAB_TESTS_PAXOS_DIAGNOSIS_TRANSCRIPT_H_
#define RAFTLAB_TESTS_PAXOS_DIAGNOSIS_TRANSCRIPT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "labgob/labgob.h"
#include "labrpc/network.h"
#include "sim/border.h"

namespace tests::paxos_diagnosis {

using sim::Nanos;
using sim::NodeId;

struct SeenCall {
  NodeId from = 0;
  NodeId to = 0;
  int from_life = 0;  // as World::incarnation
  int to_life = 0;
  std::string method;
  std::string args;
  std::string reply;
  Nanos sent = 0;
  std::optional<Nanos> arrived;
  std::optional<Nanos> answered;
  std::optional<Nanos> returned;
};

class Transcript {
 public:
  explicit Transcript(size_t most_calls) : most_calls_(most_calls) {}

  // REQUIRES: called whenever a message leaves or arrives, before an oracle sees it.
  void Moved(const labrpc::Call& call, Nanos now);
  // A server has done something else, such as a report to its service.
  void Interrupt() { leaving_ = 0; }

  // By id, which is the order of sending.
  const std::map<uint64_t, SeenCall>& calls() const { return calls_; }
  // True if no call is missing that was sent at this time or later.
  bool Covers(Nanos since) const { return since > dropped_; }
  // The call whose request or reply was the last event, if that event was a departure.
  const SeenCall* leaving() const;

 private:
  const size_t most_calls_;
  std::map<uint64_t, SeenCall> calls_;
  size_t bytes_ = 0;
  Nanos dropped_ = -1;  // the time of the last call that was removed
  uint64_t leaving_ = 0;
};

// A diagnosis must not fail, so unreadable bytes give an empty message.
template <class Message>
Message Peek(const std::string& bytes) {
  return labgob::Decode<Message>(bytes).value_or(Message{});
}

}  // namespace tests::paxos_diagnosis

#endif  // RAFTLAB_TESTS_PAXOS_DIAGNOSIS_TRANSCRIPT_H_
