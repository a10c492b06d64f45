// Part of Raftlab, under the MIT License (see LICENSE).
//
// Remote calls between the servers of a real cluster, over TCP. As in the simulated network, a call
// may get no answer: the caller learns only that, and only after some time.
//
// No call passes a connection before both sides have accepted each other's greeting. Other bytes on
// the port end only their own connection.

#ifndef RAFTLAB_SERVE_NET_PEERS_H_
#define RAFTLAB_SERVE_NET_PEERS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "serve/net/address.h"

namespace serve {

// So many connections may wait for their greeting. A further one ends the oldest.
inline constexpr size_t kMostStrangers = 64;

// Receives the reply. Nothing: there will never be one.
using Answer = std::function<void(std::optional<std::string> reply)>;
struct Call {
  uint64_t id = 0;  // from its caller: each one is larger than the one before
  std::string method;
  std::string args;
};
using CallHandler = std::function<void(int from, Call call, Answer answer)>;

struct Greetings {
  std::function<std::string()> make;
  // Returns the number of the server that has sent this greeting, or nothing to refuse it.
  std::function<std::optional<int>(const std::string& greeting)> accept;
};

class Connection;
class Link;

class Peers {
 public:
  // Server `self` listens at its port on the interface, and gives each call to `handler`.
  Peers(boost::asio::io_context* io, std::vector<Address> addresses, int self,
        const std::string& interface, Greetings greetings, CallHandler handler);
  ~Peers();

  // `answer` is called once, and never before this function has returned.
  void Send(int to, Call call, Answer answer);

  // True if a further part of a long call has arrived since the last question, but not its end.
  bool HasLongMessageGrown();

  // From now on, no message passes between this server and that one.
  void Cut(int server) { cut_.insert(server); }
  void Heal() { cut_.clear(); }

 private:
  void Accept();
  void Welcome(boost::asio::ip::tcp::socket socket);
  // Returns the number of the caller, or -1.
  int Greet(const std::shared_ptr<Connection>& connection, const std::string& greeting);

  boost::asio::io_context* const io_;
  const std::vector<Address> addresses_;
  const Greetings greetings_;
  const CallHandler handler_;
  boost::asio::ip::tcp::acceptor acceptor_;
  std::set<int> cut_;
  std::vector<std::shared_ptr<Link>> to_;        // to each server; null until the first call
  std::vector<std::weak_ptr<Connection>> from_;  // from each server
  std::deque<std::shared_ptr<Connection>> strangers_;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_NET_PEERS_H_
