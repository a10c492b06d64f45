// Part of Raftlab, under the MIT License (see LICENSE).
//
// The connection of one client. Its requests are executed one after the other, and the replies leave
// in the same order.
//
// A client may leave without waiting. Its complete requests are still executed, unless one of them
// lasts longer than kClientPatience or waits for other clients.

#ifndef RAFTLAB_SERVE_REDIS_CLIENT_CONNECTION_H_
#define RAFTLAB_SERVE_REDIS_CLIENT_CONNECTION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "serve/redis/commands.h"
#include "serve/redis/request.h"
#include "serve/redis/request_reader.h"

namespace serve {

class ClientConnection : public std::enable_shared_from_this<ClientConnection> {
 public:
  // `on_change` is called when held_bytes() or is_closed() may have changed.
  ClientConnection(boost::asio::ip::tcp::socket socket, int64_t id, const Commands* commands,
                   std::function<void()> on_change);

  // Does all that is possible now. The first call starts the connection.
  void Work();
  // Ends the connection, and frees its buffers. The client gets the error if it is due a reply next.
  void Evict(const std::string& error);

  bool is_closed() const { return !socket_.is_open(); }
  size_t held_bytes() const;

 private:
  void ExecuteRequests();
  void Execute(RequestReader::Result next);
  // Executes no more requests. The replies so far still leave, and then this one.
  void Stop(const std::string& last_reply = "");
  void Close();
  void Read();
  void Write();
  // Runs the timer while the connection waits for something that may never come.
  void WatchWaiting();
  void LosePatience();
  size_t unsent_bytes() const { return unsent_.size() + sending_.size() - sent_; }

  boost::asio::ip::tcp::socket socket_;
  const Commands* const commands_;
  const std::function<void()> on_change_;
  const std::shared_ptr<Client> client_;

  std::string arrived_;  // the buffer of the socket's reads
  RequestReader reader_;
  bool is_reading_ = false;
  bool has_left_ = false;  // the client sends nothing more

  RequestPtr request_;  // null between requests
  bool is_working_ = false;
  bool is_stopped_ = false;

  std::string unsent_;
  std::string sending_;  // does not change during a write
  size_t sent_ = 0;      // of sending_
  bool is_writing_ = false;

  boost::asio::steady_timer timer_;
  bool is_timed_ = false;  // progress resets it
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_REDIS_CLIENT_CONNECTION_H_
