// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/redis/client_connection.h"

#include <optional>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>

#include "absl/strings/str_cat.h"
#include "serve/redis/limits.h"
#include "serve/redis/reply.h"

namespace serve {
namespace {

constexpr size_t kReadBytes = 1 << 14;
constexpr int kRequestsInTurn = 64;  // then Raft and the other clients have their turn

size_t BytesOf(const Words& words) {
  size_t bytes = 0;
  for (const std::string& word : words) bytes += word.size();
  return bytes;
}

}  // namespace

ClientConnection::ClientConnection(boost::asio::ip::tcp::socket socket, int64_t id,
                                   const Commands* commands, std::function<void()> on_change)
    : socket_(std::move(socket)),
      commands_(commands),
      on_change_(std::move(on_change)),
      client_(std::make_shared<Client>(Client{.id = id})),
      arrived_(kReadBytes, '\0'),
      timer_(socket_.get_executor()) {}

size_t ClientConnection::held_bytes() const {
  if (is_closed()) return 0;
  return reader_.held_bytes() + unsent_.size() + sending_.size() + client_->name.size() +
         (request_ != nullptr ? BytesOf(request_->words) : 0) +
         (client_->transaction.has_value() ? BytesOf(client_->transaction->queued) : 0);
}

void ClientConnection::Work() {
  if (is_closed() || is_working_) return;
  const auto self = shared_from_this();
  is_working_ = true;
  ExecuteRequests();
  if (has_left_ && request_ != nullptr && request_->waits_for_others) Stop();
  is_working_ = false;
  if (is_stopped_ && unsent_bytes() == 0) {
    if (has_left_) return Close();
    // Closing with unread bytes would reset the connection, and the client could miss its last reply.
    boost::system::error_code ignored;
    socket_.shutdown(boost::asio::socket_base::shutdown_send, ignored);
  }
  Write();
  Read();
  WatchWaiting();
  on_change_();
}

void ClientConnection::ExecuteRequests() {
  for (int done = 0; !is_stopped_ && request_ == nullptr && unsent_bytes() < kMostUnsentBytes;
       ++done) {
    if (done == kRequestsInTurn) {
      return boost::asio::post(socket_.get_executor(),
                               [self = shared_from_this()] { self->Work(); });
    }
    RequestReader::Result next = reader_.Next();
    if (next.kind == RequestReader::Result::Kind::kBroken) return Stop(ErrorReply(next.error));
    if (next.kind == RequestReader::Result::Kind::kIncomplete) return has_left_ ? Stop() : void();
    Execute(std::move(next));
  }
}

void ClientConnection::Execute(RequestReader::Result next) {
  const auto deliver = [self = shared_from_this()](const std::optional<std::string>& reply) {
    self->request_ = nullptr;
    self->is_timed_ = false;
    if (self->is_stopped_) return;
    if (reply.has_value()) self->unsent_ += *reply;
    if (!reply.has_value() || self->client_->quits) self->Stop();
    self->Work();
  };
  const auto request = std::make_shared<Request>(std::move(next.words), client_, deliver);
  request_ = request;
  if (next.kind == RequestReader::Result::Kind::kTooLarge)
    return Commands::Refuse(request, next.error);
  commands_->Execute(request);
}

void ClientConnection::Stop(const std::string& last_reply) {
  if (std::exchange(is_stopped_, true)) return;
  is_timed_ = false;
  if (const RequestPtr request = request_; request != nullptr) {
    request->HangUp();  // an error would claim that the request has changed nothing
  } else {
    unsent_ += last_reply;
  }
  (void)std::exchange(reader_, RequestReader());
  if (client_->on_leave) client_->on_leave();
  (void)std::exchange(*client_, Client());
}

void ClientConnection::Evict(const std::string& error) {
  if (is_stopped_ || unsent_bytes() > 0) return Close();
  Stop(ErrorReply(error));
  Work();
}

void ClientConnection::Close() {
  const auto self = shared_from_this();
  Stop();
  boost::system::error_code ignored;
  socket_.close(ignored);
  timer_.cancel();
  on_change_();
}

void ClientConnection::Read() {
  // If requests pile up, TCP holds the client back.
  if (is_reading_ || has_left_ || reader_.unread_bytes() >= kMostRequestBytes) return;
  is_reading_ = true;
  socket_.async_read_some(
      boost::asio::buffer(arrived_),
      [self = shared_from_this()](const boost::system::error_code& error, size_t bytes) {
        self->is_reading_ = false;
        self->has_left_ = error.failed();
        if (!self->is_stopped_)
          self->reader_.Add(std::string_view(self->arrived_).substr(0, bytes));
        self->Work();
      });
}

void ClientConnection::Write() {
  if (is_writing_ || unsent_bytes() == 0) return;
  if (sending_.empty()) sending_.swap(unsent_);
  is_writing_ = true;
  socket_.async_write_some(
      boost::asio::buffer(sending_) + sent_,
      [self = shared_from_this()](const boost::system::error_code& error, size_t bytes) {
        self->is_writing_ = false;
        self->is_timed_ = false;
        self->sent_ += bytes;
        if (error || self->sent_ == self->sending_.size()) {  // after an error, nobody reads
          std::string().swap(self->sending_);
          self->sent_ = 0;
        }
        self->Work();
      });
}

void ClientConnection::WatchWaiting() {
  const bool is_held_up = request_ != nullptr
                              ? has_left_
                              : unsent_bytes() >= kMostUnsentBytes && reader_.unread_bytes() > 0;
  const bool waits = is_stopped_ || is_held_up;
  if (std::exchange(is_timed_, waits) || !waits) return;
  timer_.expires_after(kClientPatience);
  timer_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    const bool is_due = self->timer_.expiry() <= boost::asio::steady_timer::clock_type::now();
    if (!error && self->is_timed_ && is_due && !self->is_closed()) self->LosePatience();
  });
}

void ClientConnection::LosePatience() {
  if (is_stopped_) return Close();
  Stop(ErrorReply(absl::StrCat("the client does not read its replies, and more than ",
                               kMostUnsentBytes, " bytes wait")));
  Work();
}

}  // namespace serve
