// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/net/address.h"

#include "absl/strings/str_cat.h"

namespace serve {
namespace {

// Prefers an address that other machines can reach.
boost::asio::ip::tcp::endpoint Resolve(boost::asio::io_context* io, const Address& address) {
  const auto found =
      boost::asio::ip::tcp::resolver(*io).resolve(address.host, absl::StrCat(address.port));
  for (const auto& entry : found) {
    if (!entry.endpoint().address().is_loopback()) return entry.endpoint();
  }
  return found.begin()->endpoint();
}

}  // namespace

boost::asio::ip::tcp::acceptor Listen(boost::asio::io_context* io, const Address& address) {
  return {*io, Resolve(io, address), /*reuse_addr=*/true};
}

bool IsLoopback(const std::string& host) {
  try {
    boost::asio::io_context io;
    return Resolve(&io, {host, 0}).address().is_loopback();
  } catch (const boost::system::system_error&) {
    return false;
  }
}

}  // namespace serve
