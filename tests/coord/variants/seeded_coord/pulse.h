// Part of Raftlab, under the MIT License (see LICENSE).
//
// A clerk's session: its signs of life, and the time until which it certainly lasts.

#ifndef RAFTLAB_COORD_PULSE_H_
#define RAFTLAB_COORD_PULSE_H_

#include <cstdint>

#include "absl/time/time.h"
#include "coord/link.h"
#include "coord/messages.h"

namespace coord {

// No function waits between two uses of a field, so there is no lock.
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
  bool IsCertain() const;
  // The last moment at which a time without certainty ended.
  absl::Time certain_since() const { return certain_since_; }

 private:
  void Beat();

  Link* const link_;
  const absl::Duration timeout_;
  const int64_t session_;
  bool has_begun_ = false;
  bool needs_proof_ = false;
  bool is_stopped_ = false;
  bool has_ended_ = false;
  int64_t beats_ = 0;
  absl::Time proven_ = absl::InfinitePast();  // when the newest command in the log left
  absl::Time certain_since_;
};

}  // namespace coord

#endif  // RAFTLAB_COORD_PULSE_H_
