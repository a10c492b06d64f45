// Part of Raftlab, under the MIT License (see LICENSE).
//
// Names of machines, and their ports.

#ifndef RAFTLAB_SERVE_NET_ADDRESS_H_
#define RAFTLAB_SERVE_NET_ADDRESS_H_

#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

namespace serve {

struct Address {
  std::string host;
  int port = 0;
};

// Opens a port at one address of the host. An exception says why that is not possible.
boost::asio::ip::tcp::acceptor Listen(boost::asio::io_context* io, const Address& address);

// True if the host has addresses, and no other machine can reach them.
bool IsLoopback(const std::string& host);

}  // namespace serve

#endif  // RAFTLAB_SERVE_NET_ADDRESS_H_
