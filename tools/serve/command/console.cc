// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/command/console.h"

#include <poll.h>

#include <boost/asio/connect.hpp>
#include <boost/asio/write.hpp>

#include "absl/strings/str_cat.h"

namespace serve {
namespace {

constexpr int kLongestAnswerMillis = 7000;  // longer than a call to a silent server

// An exception says that the server is not there.
boost::asio::ip::tcp::socket Type(boost::asio::io_context* io, const Address& address,
                                  const std::string& command) {
  boost::asio::ip::tcp::socket socket(*io);
  boost::asio::connect(socket, boost::asio::ip::tcp::resolver(*io).resolve(
                                   address.host, absl::StrCat(address.port)));
  boost::asio::write(socket, boost::asio::buffer(command + "\r\n"));
  return socket;
}

}  // namespace

std::string AskServer(const Address& address, const std::string& command) {
  try {
    boost::asio::io_context io;
    boost::asio::ip::tcp::socket socket = Type(&io, address, command);
    std::string text;
    while (!text.ends_with(text.starts_with('$') ? "\n\r\n" : "\r\n")) {
      pollfd readable = {.fd = socket.native_handle(), .events = POLLIN};
      if (poll(&readable, 1, kLongestAnswerMillis) <= 0) return "";
      char bytes[4096];
      text.append(bytes, socket.read_some(boost::asio::buffer(bytes)));
    }
    return text;
  } catch (const boost::system::system_error&) {
    return "";
  }
}

void TellServer(const Address& address, const std::string& command) {
  try {
    boost::asio::io_context io;
    Type(&io, address, command);
  } catch (const boost::system::system_error&) {
    return;
  }
}

}  // namespace serve
