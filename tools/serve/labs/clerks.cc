// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/labs/clerks.h"

#include <algorithm>

#include "serve/redis/limits.h"

namespace serve {

void Clerk::EndAfter(const std::string& method, std::string args) {
  server_->CallClerk(
      machine_, method, std::move(args),
      [self = shared_from_this()](const std::optional<std::string>&) { self->End(); });
  server_->EndClerk(machine_, std::chrono::nanoseconds(kClientPatience).count());
}

void Clerk::Reboot() {
  End();
  machine_ = server_->BootClerk(config_, process_);
  is_busy_ = false;
}

ClerkPool::ClerkPool(Server* server, std::string config)
    : server_(server), config_(std::move(config)), timer_(*server->io()) {
  EndUnneeded();
}

bool ClerkPool::is_exhausted() const { return lent_ == kMostClerks; }

void ClerkPool::Borrow(const RequestPtr& request, Use use) {
  if (!is_exhausted()) return Lend(request, use);
  const auto place = waiters_.insert(waiters_.end(), {request, std::move(use)});
  request->on_end = [this, place] { waiters_.erase(place); };
}

void ClerkPool::Lend(const RequestPtr& request, const Use& use) {
  if (idle_.empty()) idle_.push_back(std::make_shared<Clerk>(server_, config_));
  const ClerkPtr clerk = std::move(idle_.back());
  idle_.pop_back();
  fewest_idle_ = std::min(fewest_idle_, idle_.size());
  ++lent_;
  request->on_end = [this, clerk] { TakeBack(clerk); };
  use(clerk);
}

void ClerkPool::TakeBack(const ClerkPtr& clerk) {
  --lent_;
  if (clerk->is_busy()) {
    clerk->End();
  } else {
    idle_.push_back(clerk);
  }
  if (waiters_.empty()) return;
  const Waiter next = std::move(waiters_.front());
  waiters_.pop_front();
  Lend(next.request, next.use);
}

void ClerkPool::EndUnneeded() {
  for (; fewest_idle_ > 0 && idle_.size() > 1; --fewest_idle_) {
    idle_.front()->End();
    idle_.erase(idle_.begin());
  }
  fewest_idle_ = idle_.size();
  timer_.expires_after(std::chrono::seconds(10));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) EndUnneeded();
  });
}

}  // namespace serve
