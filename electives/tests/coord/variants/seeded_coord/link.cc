// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/link.h"

#include <optional>

#include "coord/calls.h"
#include "coord/design_choices.h"
#include "coord/watch_list.h"
#include "sim/sim.h"

namespace coord {
namespace {

// The server of the last reply may still have the watches.
Request WithoutWatches(Request request) {
  if (ServersKeepWatches() && request.watches.has_value() && !request.watches->empty()) {
    request.digest = DigestOf(*request.watches);
    request.watches.reset();
  }
  return request;
}

}  // namespace

Reply Link::Ask(const Request& request, absl::Duration patience,
                const std::function<bool()>& is_wanted) {
  const absl::Duration pause = absl::Milliseconds(kTimers.Between("pause", 5, 100));
  const size_t first = current_;
  Calls<Reply> calls;
  for (size_t tries = 0; is_wanted(); ++tries) {
    const size_t server = (first + tries) % servers_.size();
    calls.Begin(server, servers_[server], "Coord.Ask",
                tries == 0 ? WithoutWatches(request) : request);
    const absl::Time deadline = sim::Now() + patience;
    while (auto result = calls.Next(deadline)) {
      if (result->reply.has_value() && result->reply->done) {
        if (result->server != first) current_ = result->server;
        return *std::move(result->reply);
      }
      if (result->server == server) break;
    }
    const bool ends_round = (tries + 1) % servers_.size() == 0;
    if (ends_round || kTimers.Flag("pause after each call")) sim::SleepFor(pause);
  }
  return {};
}

}  // namespace coord
