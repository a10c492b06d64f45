// Part of Raftlab, under the MIT License (see LICENSE).
//
// Frames in both directions over one socket (frames.h).

#ifndef RAFTLAB_SERVE_NET_CONNECTION_H_
#define RAFTLAB_SERVE_NET_CONNECTION_H_

#include <array>
#include <functional>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "serve/net/address.h"
#include "serve/net/frames.h"

namespace serve {

// While more bytes than this wait for a slow server, further messages to it are lost.
inline constexpr size_t kMostUnsentToPeer = 16 << 20;

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  struct Handlers {
    std::function<void(PeerFrame frame)> on_frame;
    std::function<void()> on_close;  // called once, also if the connection never opens
  };

  // The other side sends a greeting, and then frames of this kind.
  Connection(boost::asio::io_context* io, PeerFrame::Kind expected);

  // Either of these, once. Start() is for a socket that is open.
  void Connect(const Address& address, Handlers handlers);
  void Start(boost::asio::ip::tcp::socket socket, Handlers handlers);

  // False if the frame is lost at once: it is too large, too much waits, or the connection is closed.
  bool Send(const PeerFrame& frame);
  void Close();
  // True if a frame has grown since the last call, and is not whole yet.
  bool HasLongFrameGrown();

 private:
  void Open();
  void Read();
  void Take(std::string_view bytes);
  void Write();

  boost::asio::ip::tcp::socket socket_;
  PeerReader reader_;
  Handlers handlers_;
  size_t partial_bytes_ = 0;  // at the last HasLongFrameGrown()
  bool is_open_ = false;
  bool is_closed_ = false;
  std::array<char, 1 << 16> received_;
  std::string unsent_;
  std::string sending_;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_NET_CONNECTION_H_
