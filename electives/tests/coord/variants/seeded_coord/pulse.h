// Part of Raftlab, under the MIT License (see LICENSE).
//
// A clerk's session: its signs of life, and the time until which it certainly lasts.

#ifndef RAFTLAB_COORD_PULSE_H_
#define RAFTLAB_COORD_PULSE_H_

#include <atomic>
#include <cstdint>

#include "absl/time/time.h"
#include "coord/link.h"
#include "coord/messages.h"
#include "sim/mutex.h"

namespace coord {

class Pulse {
 public:
  Pulse(Link* link, absl::Duration timeout);

  // Begins the signs of life, unless they have begun.
  void Begin();
  // With `needs_proof`, all signs of life go through the log.
  void set_needs_proof(bool needs_proof) { needs_proof_ = needs_proof; }
  // Notes the reply to a command that first left at `sent`.
  void Note(const Command& command, absl::Time sent, const Reply& reply);
  // Ends all certainty, because the clerk is about to close the session.
  void Stop() { is_stopped_ = true; }

  Command CommandOf(Command::Kind kind) const;
  bool has_ended() const { return has_ended_; }
  bool IsCertain() const { return IsCertainWith(proven()); }
  // The last moment at which a time without certainty ended.
  absl::Time certain_since() const;

 private:
  void Beat();
  absl::Time proven() const;
  bool IsCertainWith(absl::Time proven) const;

  Link* const link_;
  const absl::Duration timeout_;
  const int64_t session_;
  std::atomic<bool> has_begun_ = false;
  std::atomic<bool> needs_proof_ = false;
  std::atomic<bool> is_stopped_ = false;
  std::atomic<bool> has_ended_ = false;
  int64_t beats_ = 0;                         // only for the fiber that beats
  mutable sim::Mutex mu_;                     // guards the fields below
  absl::Time proven_ = absl::InfinitePast();  // when the newest command in the log left
  absl::Time certain_since_;
};

}  // namespace coord

#endif  // RAFTLAB_COORD_PULSE_H_
