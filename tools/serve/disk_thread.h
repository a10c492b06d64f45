// Part of Raftlab, under the MIT License (see LICENSE).
//
// Writes a server's saves beside its event loop.

#ifndef RAFTLAB_SERVE_DISK_THREAD_H_
#define RAFTLAB_SERVE_DISK_THREAD_H_

#include <functional>
#include <mutex>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>

#include "serve/disk/disk.h"

namespace serve {

// A server whose disk fails must send nothing more. So the process then says why, and ends.
class DiskThread {
 public:
  DiskThread(boost::asio::io_context* io, Disk disk) : io_(io), disk_(std::move(disk)) {}

  // Returns at once. The event loop calls `then` when the encoded DiskChange is safe.
  void Save(std::string change, std::function<void()> then);
  // Waits for a save that is under way. The changes of `use` are safe when this function returns.
  void Use(const std::function<void(Disk* disk)>& use);

 private:
  boost::asio::io_context* const io_;
  std::mutex mutex_;  // guards the disk
  Disk disk_;
  boost::asio::thread_pool thread_{1};
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_DISK_THREAD_H_
