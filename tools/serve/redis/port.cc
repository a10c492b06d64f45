// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/redis/port.h"

#include <algorithm>
#include <chrono>
#include <sys/resource.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "serve/redis/client_connection.h"
#include "serve/redis/limits.h"
#include "serve/redis/reply.h"

namespace serve {
namespace {

// Clients must leave enough open files for the clerks, the peers and the disk.
size_t ReserveFilesForClients() {
  constexpr rlim_t kOtherFiles = 8 * kMostClerks;
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur =
      std::max(files.rlim_cur, std::min<rlim_t>(files.rlim_max, kMostConnections + kOtherFiles));
  setrlimit(RLIMIT_NOFILE, &files);
  return std::min<size_t>(kMostConnections, files.rlim_cur > 2 * kOtherFiles
                                                ? files.rlim_cur - kOtherFiles
                                                : files.rlim_cur / 2);
}

}  // namespace

RedisPort::RedisPort(boost::asio::ip::tcp::acceptor acceptor, const Commands* commands)
    : acceptor_(std::move(acceptor)),
      commands_(commands),
      most_connections_(ReserveFilesForClients()),
      pause_(acceptor_.get_executor()) {
  Accept();
}

void RedisPort::Accept() {
  acceptor_.async_accept([this](const boost::system::error_code& error,
                                boost::asio::ip::tcp::socket socket) {
    if (error == boost::asio::error::operation_aborted) return;
    if (!error) {
      Admit(std::move(socket));
      return Accept();
    }
    pause_.expires_after(std::chrono::milliseconds(100));  // the system may have no more open files
    pause_.async_wait([this](const boost::system::error_code& aborted) {
      if (!aborted) Accept();
    });
  });
}

void RedisPort::Admit(boost::asio::ip::tcp::socket socket) {
  boost::system::error_code ignored;
  if (connections_.size() >= most_connections_) {
    const std::string error = ErrorReply("max number of clients reached");
    socket.write_some(boost::asio::buffer(error), ignored);  // a new socket has room for it
    return;
  }
  socket.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
  // A machine that loses power closes no connection, and its client may hold the lock of lab 5.
  socket.set_option(boost::asio::socket_base::keep_alive(true), ignored);
  const int64_t id = ++last_id_;
  const auto connection = std::make_shared<ClientConnection>(std::move(socket), id, commands_,
                                                             [this, id] { Count(id); });
  connections_[id] = {connection};
  connection->Work();
}

void RedisPort::Count(int64_t id) {
  const auto found = connections_.find(id);
  if (found == connections_.end()) return;
  Entry& entry = found->second;
  bytes_ -= std::exchange(entry.bytes, entry.connection->held_bytes());
  bytes_ += entry.bytes;
  if (entry.connection->is_closed()) connections_.erase(found);
  if (bytes_ <= kMostBufferedBytes) return;
  const auto bytes_of = [](const auto& other) { return other.second.bytes; };
  const auto largest = std::ranges::max_element(connections_, {}, bytes_of)->second.connection;
  largest->Evict(absl::StrCat("the buffers of all clients may have at most ", kMostBufferedBytes,
                              " bytes, and this connection has the largest"));
}

}  // namespace serve
