// Part of Raftlab, under the MIT License (see LICENSE).
//
// The student's clerks, as the commands of clients use them. A clerk costs memory and time, so their
// number has a limit.

#ifndef RAFTLAB_SERVE_LABS_CLERKS_H_
#define RAFTLAB_SERVE_LABS_CLERKS_H_

#include <chrono>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/steady_timer.hpp>

#include "labgob/labgob.h"
#include "serve/redis/request.h"
#include "serve/server.h"

namespace serve {

// One clerk beside this server. It has one call at a time.
class Clerk : public std::enable_shared_from_this<Clerk> {
 public:
  // Boots it. `config` is its sim::BootImage::config.
  Clerk(Server* server, std::string config, Process process = Process::kShared)
      : server_(server),
        config_(std::move(config)),
        process_(process),
        machine_(server->BootClerk(config_, process)) {}

  // Gives the result to `then`, unless the request has ended meanwhile.
  template <class Returned, class Args>
  void Call(const RequestPtr& request, const std::string& method, const Args& args,
            std::function<void(Returned)> then) {
    is_busy_ = true;
    server_->CallClerk(machine_, method, labgob::Encode(args),
                       [self = shared_from_this(), request,
                        then = std::move(then)](const std::optional<std::string>& bytes) {
                         self->is_busy_ = false;
                         if (request->has_ended()) return;
                         absl::StatusOr<Returned> returned =
                             labgob::Decode<Returned>(bytes.value_or(""));
                         if (!returned.ok()) return request->HangUp();
                         then(*std::move(returned));
                       });
  }

  // Ends it, even in the middle of a call.
  void End() { server_->EndClerk(machine_); }
  // The same, but it first gets some time for this call. REQUIRES: it has its own process.
  void EndAfter(const std::string& method, std::string args);
  // Replaces it with a new clerk.
  void Reboot();

  bool is_busy() const { return is_busy_; }

 private:
  Server* const server_;
  const std::string config_;
  const Process process_;
  int machine_;
  bool is_busy_ = false;
};

using ClerkPtr = std::shared_ptr<Clerk>;

// Up to kMostClerks equal clerks, which requests borrow.
class ClerkPool {
 public:
  using Use = std::function<void(const ClerkPtr& clerk)>;

  ClerkPool(Server* server, std::string config);
  ClerkPool(const ClerkPool&) = delete;
  ClerkPool& operator=(const ClerkPool&) = delete;

  // Calls `use` as soon as a clerk is free. The request has the clerk until it ends. If it ends during
  // a call, the clerk ends, too: nobody waits for its retries.
  void Borrow(const RequestPtr& request, Use use);
  // True if a request would have to wait.
  bool is_exhausted() const;

 private:
  struct Waiter {
    RequestPtr request;
    Use use;
  };

  void Lend(const RequestPtr& request, const Use& use);
  void TakeBack(const ClerkPtr& clerk);
  // Ends the clerks that nobody has needed for a while, except one. Repeats itself.
  void EndUnneeded();

  Server* const server_;
  const std::string config_;
  std::vector<ClerkPtr> idle_;  // the last one was used last
  size_t fewest_idle_ = 0;      // since EndUnneeded()
  size_t lent_ = 0;
  std::list<Waiter> waiters_;
  boost::asio::steady_timer timer_;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_LABS_CLERKS_H_
