// Part of Raftlab, under the MIT License (see LICENSE).
//
// A port for clients that speak Redis's protocol, such as redis-cli. It keeps the limits that hold for
// all connections together (limits.h).

#ifndef RAFTLAB_SERVE_REDIS_PORT_H_
#define RAFTLAB_SERVE_REDIS_PORT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "serve/redis/commands.h"

namespace serve {

class ClientConnection;

class RedisPort {
 public:
  // The acceptor is listening. The commands outlive the port.
  RedisPort(boost::asio::ip::tcp::acceptor acceptor, const Commands* commands);
  RedisPort(const RedisPort&) = delete;
  RedisPort& operator=(const RedisPort&) = delete;

 private:
  struct Entry {
    std::shared_ptr<ClientConnection> connection;
    size_t bytes = 0;  // its share of bytes_
  };

  void Accept();
  void Admit(boost::asio::ip::tcp::socket socket);
  // Takes note of a change of this connection.
  void Count(int64_t id);

  boost::asio::ip::tcp::acceptor acceptor_;
  const Commands* const commands_;
  const size_t most_connections_;
  boost::asio::steady_timer pause_;
  std::map<int64_t, Entry> connections_;
  int64_t last_id_ = 0;
  size_t bytes_ = 0;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_REDIS_PORT_H_
