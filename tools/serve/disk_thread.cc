// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk_thread.h"

#include <cstdlib>
#include <utility>

#include <boost/asio/post.hpp>

#include "labgob/labgob.h"
#include "serve/say.h"

namespace serve {

void DiskThread::Save(std::string change, std::function<void()> then) {
  boost::asio::post(thread_, [this, change = std::move(change), then = std::move(then)]() mutable {
    Use([&change](Disk* disk) { disk->Save(labgob::Decode<DiskChange>(change).value()); });
    boost::asio::post(*io_, std::move(then));
  });
}

void DiskThread::Use(const std::function<void(Disk* disk)>& use) {
  const std::lock_guard lock(mutex_);
  use(&disk_);
  const absl::Status status = disk_.Sync();
  if (status.ok()) return;
  Say(std::string(status.message()));
  std::_Exit(1);
}

}  // namespace serve
