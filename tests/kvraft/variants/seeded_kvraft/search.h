// Part of Raftlab, under the MIT License (see LICENSE).
//
// The search for a server that does one request. Each call has a fiber, so a late answer counts.

#ifndef RAFTLAB_KVRAFT_SEARCH_H_
#define RAFTLAB_KVRAFT_SEARCH_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include "absl/time/time.h"
#include "kvraft/kv_messages.h"
#include "labrpc/labrpc.h"
#include "sim/channel.h"

namespace kvraft {

// The end of a call. A lost call is not done.
struct Outcome {
  size_t server = 0;
  Answer answer;
};

class Search {
 public:
  Search(std::vector<labrpc::ClientEnd> servers, Request request);
  Search(const Search&) = delete;
  Search& operator=(const Search&) = delete;
  ~Search() { outcomes_->Close(); }

  // Both return the first outcome that is done.
  Outcome AskInTurn(size_t first);
  Outcome AskAllAtOnce();

 private:
  void Call(size_t server);
  std::optional<Outcome> AwaitUntil(absl::Time deadline);

  const std::vector<labrpc::ClientEnd> servers_;
  const Request request_;
  const absl::Duration patience_;
  const std::shared_ptr<sim::Channel<Outcome>> outcomes_;
};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_SEARCH_H_
