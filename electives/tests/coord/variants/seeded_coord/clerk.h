// Part of Raftlab, under the MIT License (see LICENSE).
//
// The client library. Each reply replaces the clerk's list of watches, so only one request at a time
// may count: a call of Do() goes before a call for events.

#ifndef RAFTLAB_COORD_CLERK_H_
#define RAFTLAB_COORD_CLERK_H_

#include <cstdint>
#include <functional>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/time/time.h"
#include "coord/link.h"
#include "coord/messages.h"
#include "coord/operation.h"
#include "coord/pulse.h"
#include "labrpc/labrpc.h"
#include "sim/mutex.h"

namespace coord {

class Clerk {
 public:
  using OnEvent = std::function<void(const Event&)>;

  Clerk(std::vector<labrpc::ClientEnd> servers, absl::Duration timeout, OnEvent on_event);
  Clerk(const Clerk&) = delete;
  Clerk& operator=(const Clerk&) = delete;

  std::vector<Answer> Do(const std::vector<Operation>& operations);
  void Close();

  Pulse& pulse() { return pulse_; }

 private:
  // All of these need `mu_`. It is free only during calls and pauses.

  // Carries out a part of a list with one request.
  std::vector<Answer> DoPart(const std::vector<Operation>& operations)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  Reply Send(const Command& command) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Accept(const Reply& reply);
  void TellLateEvents();
  void Listen(int64_t generation) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Pause(absl::Duration length) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const OnEvent on_event_;
  Link link_;
  Pulse pulse_;
  sim::Mutex mu_;  // guards the fields below, and keeps the events in order
  int64_t writes_ = 0;
  int64_t seen_index_ = 0;
  int64_t seen_zxid_ = 0;
  bool is_sending_ = false;
  std::vector<Watch> watches_;
  int64_t generation_ = 0;  // of `watches_`
  std::vector<Event> late_events_;
};

}  // namespace coord

#endif  // RAFTLAB_COORD_CLERK_H_
