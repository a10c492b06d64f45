// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/events.h"

#include <chrono>
#include <sys/socket.h>

#include "labgob/labgob.h"

namespace serve {

int64_t SteadyNow() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

void EventLog::Tell(Event event) const {
  if (socket_ < 0) return;
  event.server = server_;
  event.at = SteadyNow();
  const std::string bytes = labgob::Encode(event);
  (void)send(socket_, bytes.data(), bytes.size(), MSG_DONTWAIT);
}

}  // namespace serve
