// Part of Raftlab, under the MIT License (see LICENSE).
//
// A clerk's way to the service. It stays with one server while that answers.

#ifndef RAFTLAB_COORD_LINK_H_
#define RAFTLAB_COORD_LINK_H_

#include <atomic>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "coord/messages.h"
#include "labrpc/labrpc.h"

namespace coord {

class Link {
 public:
  explicit Link(std::vector<labrpc::ClientEnd> servers) : servers_(std::move(servers)) {}

  // Tries one server after the other, until a reply is done or no longer wanted. Several fibers may
  // call it at once.
  Reply Ask(
      const Request& request, absl::Duration patience,
      const std::function<bool()>& is_wanted = [] { return true; });

 private:
  const std::vector<labrpc::ClientEnd> servers_;
  std::atomic<size_t> current_ = 0;  // a guess
};

}  // namespace coord

#endif  // RAFTLAB_COORD_LINK_H_
