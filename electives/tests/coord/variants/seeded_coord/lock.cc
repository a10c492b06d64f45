// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/lock.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/design_choices.h"
#include "coord/tree.h"
#include "sim/sim.h"

namespace coord {
namespace {

bool HasQueue() { return kLockNodes.Below("queue", 3) > 0; }

}  // namespace

Lock::Lock(Clerk* clerk, std::string path, std::string name)
    : clerk_(clerk), path_(std::move(path)), name_(std::move(name)) {}

bool Lock::Acquire() {
  if (!(HasQueue() ? WaitInTheQueue() : TakeTheNode())) return false;
  clerk_->pulse().set_needs_proof(true);
  do {
    if (clerk_->Do({Sync()}).front().code != Code::kOk) return false;
  } while (!clerk_->pulse().IsCertain());
  SetAcquired(sim::Now());
  return true;
}

bool Lock::TakeTheNode() {
  const absl::Duration longest = absl::Milliseconds(kLockNodes.Between("pause", 100, 1000));
  while (node_.empty()) {
    const Answer made = clerk_->Do({Ephemeral(Create(path_, name_))}).front();
    if (made.code == Code::kSessionEnded) return false;
    node_ = made.path;
    if (node_.empty()) sim::SleepFor(sim::Random::Duration(longest / 2, longest));
  }
  return true;
}

bool Lock::WaitInTheQueue() {
  if (node_.empty()) {
    const Operation ticket = Ephemeral(Numbered(Create(absl::StrCat(path_, "/t"), name_)));
    node_ = clerk_->Do({Create(path_, ""), ticket}).back().path;
  }
  while (true) {
    const Answer found = clerk_->Do({Children(path_)}).front();
    const std::set<std::string> queue(found.children.begin(), found.children.end());
    const auto own = queue.find(NameOf(node_));
    if (own == queue.end()) return false;
    if (own == queue.begin()) return true;
    if (!AwaitEnd(absl::StrCat(path_, "/", *std::prev(own)))) return false;
  }
}

bool Lock::AwaitEnd(const std::string& node) {
  if (const int64_t longest = kLockNodes.OneOf("polls the queue", {0, 0, 100, 1000}); longest > 0) {
    sim::SleepFor(sim::Random::Duration(absl::Milliseconds(1), absl::Milliseconds(longest)));
    return true;
  }
  {
    sim::MutexLock lock(&mu_);
    awaited_ = node;
  }
  if (clerk_->Do({Watched(Get(node))}).front().code == Code::kNoNode) return true;
  while (Awaits() && !clerk_->pulse().has_ended()) sim::SleepFor(absl::Milliseconds(50));
  return !clerk_->pulse().has_ended();
}

bool Lock::Awaits() const {
  sim::MutexLock lock(&mu_);
  return !awaited_.empty();
}

void Lock::SetAcquired(std::optional<absl::Time> time) {
  sim::MutexLock lock(&mu_);
  acquired_ = time;
}

void Lock::Release() {
  SetAcquired(std::nullopt);
  clerk_->pulse().set_needs_proof(false);
  if (!node_.empty()) clerk_->Do({Delete(std::exchange(node_, ""))});
}

bool Lock::Holds() const {
  sim::MutexLock lock(&mu_);
  const Pulse& pulse = clerk_->pulse();
  return acquired_.has_value() && pulse.IsCertain() &&
         (pulse.certain_since() <= *acquired_ || kDoubt.Flag("may pass"));
}

std::string Lock::Holder() {
  if (!HasQueue()) return clerk_->Do({Sync(), Get(path_)}).back().data;
  while (true) {
    const std::vector<std::string> queue = clerk_->Do({Sync(), Children(path_)}).back().children;
    if (queue.empty()) return "";
    const Answer first = clerk_->Do({Get(absl::StrCat(path_, "/", std::ranges::min(queue)))})[0];
    if (first.code != Code::kNoNode) return first.data;
  }
}

void Lock::Hear(const Event& event) {
  sim::MutexLock lock(&mu_);
  if (event.path == awaited_) awaited_.clear();
}

}  // namespace coord
