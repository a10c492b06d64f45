// Part of Raftlab, under the MIT License (see LICENSE).
//
// [5D] The lock is a queue of ephemeral nodes with numbers, and the first node holds it (section
// 2.4 of the ZooKeeper paper). Each client watches only the node before its own, so a release wakes
// one client.

#include "coord/lock.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/sim.h"

namespace coord {

Lock::Lock(Clerk* clerk, std::string path, std::string name)
    : clerk_(clerk), path_(std::move(path)), name_(std::move(name)) {}

bool Lock::Acquire() {
  // The first client makes the lock's own node. For the others, it exists.
  const std::vector<Answer> made = clerk_->Do(
      {Create(path_, ""), Ephemeral(Numbered(Create(absl::StrCat(path_, "/n"), name_)))});
  if (made[1].code != Code::kOk) return false;
  node_ = made[1].path;
  while (true) {
    const std::optional<std::string> before = NodeBefore();
    if (!before.has_value()) return false;
    if (before->empty()) {
      is_held_ = true;
      return true;
    }
    // The event may come as soon as the watch is set, so Hear() must know the node before that.
    {
      sim::MutexLock lock(&mu_);
      awaited_ = *before;
    }
    if (clerk_->Do({Watched(Get(*before))}).front().code != Code::kOk) continue;
    // If that node goes, its client may only have given up. So look again.
    sim::MutexLock lock(&mu_);
    // No event tells of the end of the client's own session.
    while (!awaited_.empty() && !clerk_->has_ended()) changed_.WaitFor(&mu_, absl::Seconds(1));
  }
}

std::optional<std::string> Lock::NodeBefore() const {
  const Answer found = clerk_->Do({Children(path_)}).front();
  if (found.code != Code::kOk) return std::nullopt;
  std::string before;
  for (const std::string& name : found.children) {
    const std::string node = absl::StrCat(path_, "/", name);
    if (node < node_) before = std::max(before, node);
  }
  return before;
}

void Lock::Hear(const Event& event) {
  sim::MutexLock lock(&mu_);
  if (event.path != awaited_) return;
  awaited_.clear();
  changed_.WakeAll();
}

void Lock::Release() {
  is_held_ = false;
  clerk_->Do({Delete(node_)});
}

bool Lock::Holds() const { return is_held_ && sim::Now() < clerk_->lasts_until(); }

std::string Lock::Holder() {
  while (true) {
    // Without the Sync, an old copy of the tree could name an earlier holder.
    const std::vector<std::string> names = clerk_->Do({Sync(), Children(path_)}).back().children;
    if (names.empty()) return "";
    const std::string first = absl::StrCat(path_, "/", *std::ranges::min_element(names));
    const Answer found = clerk_->Do({Get(first)}).front();
    if (found.code == Code::kOk) return found.data;  // otherwise the holder has just gone
  }
}

}  // namespace coord
