// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/net/connection.h"

#include <utility>

#include <boost/asio/connect.hpp>
#include <boost/asio/write.hpp>

#include "absl/strings/str_cat.h"

namespace serve {

Connection::Connection(boost::asio::io_context* io, PeerFrame::Kind expected)
    : socket_(*io), reader_(expected) {}

void Connection::Connect(const Address& address, Handlers handlers) {
  handlers_ = std::move(handlers);
  auto resolver = std::make_shared<boost::asio::ip::tcp::resolver>(socket_.get_executor());
  resolver->async_resolve(address.host, absl::StrCat(address.port),
                          [self = shared_from_this(), resolver](
                              const boost::system::error_code& error, const auto& found) {
                            if (error || self->is_closed_) return self->Close();
                            boost::asio::async_connect(
                                self->socket_, found,
                                [self](const boost::system::error_code& wrong, const auto&) {
                                  wrong ? self->Close() : self->Open();
                                });
                          });
}

void Connection::Start(boost::asio::ip::tcp::socket socket, Handlers handlers) {
  socket_ = std::move(socket);
  handlers_ = std::move(handlers);
  Open();
}

void Connection::Open() {
  boost::system::error_code ignored;
  socket_.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
  is_open_ = true;
  Read();
  Write();
}

bool Connection::Send(const PeerFrame& frame) {
  if (is_closed_ || frame.bytes.size() > kMostMessageBytes || unsent_.size() > kMostUnsentToPeer) {
    return false;
  }
  AppendFrame(frame, &unsent_);
  Write();
  return true;
}

void Connection::Close() {
  if (std::exchange(is_closed_, true)) return;
  const auto self = shared_from_this();  // the handler may drop the last other owner
  boost::system::error_code ignored;
  socket_.close(ignored);
  if (handlers_.on_close) handlers_.on_close();
}

bool Connection::HasLongFrameGrown() {
  const size_t before = std::exchange(partial_bytes_, reader_.partial_bytes());
  return partial_bytes_ >= received_.size() && partial_bytes_ != before;
}

void Connection::Read() {
  socket_.async_read_some(
      boost::asio::buffer(received_),
      [self = shared_from_this()](const boost::system::error_code& error, size_t bytes) {
        if (error) return self->Close();
        self->Take({self->received_.data(), bytes});
      });
}

// Takes all frames that have arrived, so that one step of the server can handle them together.
void Connection::Take(std::string_view bytes) {
  while (!is_closed_) {
    std::optional<PeerFrame> frame = reader_.Next(&bytes);
    if (!frame) return reader_.is_broken() ? Close() : Read();
    handlers_.on_frame(*std::move(frame));
  }
}

void Connection::Write() {
  if (!is_open_ || is_closed_ || !sending_.empty() || unsent_.empty()) return;
  sending_ = std::exchange(unsent_, {});
  // Without the condition, each turn of the event loop would write only 64 KiB.
  const auto all = [](const boost::system::error_code& error, size_t) {
    return error ? 0 : kMostMessageBytes;
  };
  boost::asio::async_write(
      socket_, boost::asio::buffer(sending_), all,
      [self = shared_from_this()](const boost::system::error_code& error, size_t) {
        std::string().swap(self->sending_);
        error ? self->Close() : self->Write();
      });
}

}  // namespace serve
