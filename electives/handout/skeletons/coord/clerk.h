// Part of Raftlab, under the MIT License (see LICENSE).
//
// The client library of the service. A clerk stays with one server while that answers, and goes to
// the next one if it does not.
//
// Writes are linearizable, as in lab 3: each takes effect exactly once, at one moment between call
// and return. Reads are weaker. Any server may answer them from its own copy, so they may miss the
// newest changes of other clients. But a client never goes back in time: an answer shows at least
// the changes that an earlier answer has shown. A Sync is a write that changes nothing.

#ifndef RAFTLAB_COORD_CLERK_H_
#define RAFTLAB_COORD_CLERK_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/time/time.h"
#include "coord/messages.h"
#include "coord/operation.h"
#include "labrpc/labrpc.h"
#include "sim/mutex.h"

namespace coord {

// Only one fiber at a time may use a clerk.
class Clerk {
 public:
  using OnEvent = std::function<void(const Event&)>;

  // Each clerk gets the servers in a different order. `timeout` is the time after which the session
  // of a silent clerk ends (5B). `on_event` is called for each event of a watch, and never waits
  // (5C).
  Clerk(std::vector<labrpc::ClientEnd> servers, absl::Duration timeout, OnEvent on_event);
  Clerk(const Clerk&) = delete;
  Clerk& operator=(const Clerk&) = delete;

  // Carries out the operations in this order, and returns an answer for each. Retries until all are
  // done, however long that takes. Operations of other clients may come in between.
  std::vector<Answer> Do(const std::vector<Operation>& operations);
  // Ends the session (5B). It also ends when the servers have heard nothing of the clerk for some
  // time. The client's ephemeral nodes end with it, and all further answers are kSessionEnded.
  void Close();

 private:
  const std::vector<labrpc::ClientEnd> servers_;
  const absl::Duration timeout_;
  const OnEvent on_event_;
  // Your fields here (5A).
};

}  // namespace coord

#endif  // RAFTLAB_COORD_CLERK_H_
