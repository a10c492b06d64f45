// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/clerk.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "sim/sim.h"

namespace coord {

Clerk::Clerk(std::vector<labrpc::ClientEnd> servers, absl::Duration timeout, OnEvent on_event)
    : servers_(std::move(servers)), timeout_(timeout), on_event_(std::move(on_event)) {
  // Use servers_ and on_event_ here: the parameters `servers` and `on_event` are empty after the
  // move.
  // Your code here (5A). Draw unique numbers with sim::Random.
}

std::vector<Answer> Clerk::Do(const std::vector<Operation>& operations) {
  // Your code here (5A). A call looks like this:
  //   std::optional<Reply> reply = servers_[i].Call<Reply>("CoordServer.Do", request);
  return {};
}

void Clerk::Close() {
  // Your code here (5B).
}

}  // namespace coord
