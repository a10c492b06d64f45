// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/net/peers.h"

#include <chrono>
#include <map>
#include <utility>

#include <boost/asio/steady_timer.hpp>

#include "serve/net/connection.h"

namespace serve {
namespace {

constexpr std::chrono::seconds kLongestCall{5};
// A caller learns of a loss after this time at the earliest, so that it does not retry without a pause.
constexpr std::chrono::milliseconds kRetryPause{100};

void AfterRetryPause(boost::asio::io_context* io, std::function<void()> then) {
  auto pause = std::make_shared<boost::asio::steady_timer>(*io, kRetryPause);
  pause->async_wait([pause, then = std::move(then)](const boost::system::error_code&) { then(); });
}

void Lose(boost::asio::io_context* io, Answer answer) {
  AfterRetryPause(io, [answer = std::move(answer)] { answer(std::nullopt); });
}

}  // namespace

// The calls to one server, over one connection.
//
// A server is silent if it has sent nothing during a whole call, as when it is paused or cut off. Then
// callers learn of a loss soon, as in the simulated network. Otherwise, code that always tries its last
// leader first could use up its patience there, again and again.
class Link : public std::enable_shared_from_this<Link> {
 public:
  Link(boost::asio::io_context* io, bool is_silent)
      : io_(io),
        connection_(std::make_shared<Connection>(io, PeerFrame::Kind::kReply)),
        clock_(*io),
        is_silent_(is_silent) {}

  bool has_ended() const { return has_ended_; }
  bool is_silent() const { return is_silent_; }

  void Connect(const Address& address, int to, const Greetings& greetings) {
    const auto take = [weak = weak_from_this(), to, accept = greetings.accept](PeerFrame frame) {
      const auto self = weak.lock();
      if (self == nullptr) return;
      self->heard_at_ = std::chrono::steady_clock::now();
      self->is_silent_ = false;
      if (frame.kind == PeerFrame::Kind::kReply) return self->End(frame.id, std::move(frame.bytes));
      accept(frame.bytes) == to ? self->SendHeld() : self->connection_->Close();
    };
    const auto close = [weak = weak_from_this()] {
      if (const auto self = weak.lock()) AfterRetryPause(self->io_, [self] { self->EndAll(); });
    };
    connection_->Connect(address, {.on_frame = take, .on_close = close});
    connection_->Send({.bytes = greetings.make()});
  }

  void Send(Call call, Answer answer) {
    PeerFrame frame = {PeerFrame::Kind::kCall, call.id, std::move(call.method),
                       std::move(call.args)};
    if (is_greeted_ ? !connection_->Send(frame) : held_bytes_ > kMostUnsentToPeer) {
      return Lose(io_, std::move(answer));
    }
    Await(call.id, std::move(answer));
    if (is_greeted_) return;
    held_bytes_ += frame.bytes.size();
    held_.push_back(std::move(frame));
  }

  // The answer will come, or the call has lasted too long.
  void Await(uint64_t id, Answer answer) {
    calls_[id] = {std::move(answer), std::chrono::steady_clock::now() + kLongestCall};
    if (!is_watching_) WatchCalls();
    if (!is_silent_) return;
    AfterRetryPause(io_, [self = shared_from_this(), id] {
      if (self->is_silent_) self->End(id, std::nullopt);
    });
  }

 private:
  struct PendingCall {
    Answer answer;
    std::chrono::steady_clock::time_point deadline;
  };

  void SendHeld() {
    is_greeted_ = true;
    for (const PeerFrame& frame : std::exchange(held_, {})) connection_->Send(frame);
  }

  // Ends calls that have waited for too long. Their numbers are in the order of their deadlines.
  void WatchCalls() {
    is_watching_ = !calls_.empty();
    if (!is_watching_) return;
    clock_.expires_at(calls_.begin()->second.deadline);
    clock_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
      if (error) return;
      if (!self->is_greeted_) self->connection_->Close();  // a new attempt may be quicker
      const auto now = std::chrono::steady_clock::now();
      while (!self->calls_.empty() && self->calls_.begin()->second.deadline <= now) {
        if (self->heard_at_ + kLongestCall <= self->calls_.begin()->second.deadline)
          self->is_silent_ = true;
        self->End(self->calls_.begin()->first, std::nullopt);
      }
      self->WatchCalls();
    });
  }

  void End(uint64_t id, std::optional<std::string> reply) {
    auto call = calls_.extract(id);
    if (!call.empty()) call.mapped().answer(std::move(reply));
  }

  void EndAll() {
    has_ended_ = true;
    clock_.cancel();
    for (auto& [id, call] : std::exchange(calls_, {})) call.answer(std::nullopt);
  }

  boost::asio::io_context* const io_;
  const std::shared_ptr<Connection> connection_;
  boost::asio::steady_timer clock_;
  bool is_silent_;
  std::chrono::steady_clock::time_point heard_at_;
  bool is_greeted_ = false;
  bool is_watching_ = false;
  bool has_ended_ = false;
  std::vector<PeerFrame> held_;  // until the greeting
  size_t held_bytes_ = 0;
  std::map<uint64_t, PendingCall> calls_;
};

Peers::Peers(boost::asio::io_context* io, std::vector<Address> addresses, int self,
             const std::string& interface, Greetings greetings, CallHandler handler)
    : io_(io),
      addresses_(std::move(addresses)),
      greetings_(std::move(greetings)),
      handler_(std::move(handler)),
      acceptor_(Listen(io, {interface, addresses_[static_cast<size_t>(self)].port})),
      to_(addresses_.size()),
      from_(addresses_.size()) {
  Accept();
}

Peers::~Peers() = default;

void Peers::Accept() {
  acceptor_.async_accept(
      [this](const boost::system::error_code& error, boost::asio::ip::tcp::socket socket) {
        if (error == boost::asio::error::operation_aborted) return;
        if (error) return AfterRetryPause(io_, [this] { Accept(); });  // no more open files
        Welcome(std::move(socket));
        Accept();
      });
}

void Peers::Welcome(boost::asio::ip::tcp::socket socket) {
  if (strangers_.size() == kMostStrangers) strangers_.front()->Close();
  const auto connection = std::make_shared<Connection>(io_, PeerFrame::Kind::kCall);
  strangers_.push_back(connection);
  const std::weak_ptr<Connection> weak = connection;
  const auto take = [this, weak, from = -1](PeerFrame frame) mutable {
    if (frame.kind == PeerFrame::Kind::kGreeting) {
      from = Greet(weak.lock(), frame.bytes);
      return;
    }
    if (cut_.contains(from)) return;  // the caller waits in vain
    handler_(
        from, {frame.id, std::move(frame.method), std::move(frame.bytes)},
        [weak, id = frame.id](std::optional<std::string> reply) {
          const auto caller = weak.lock();
          if (caller == nullptr || !reply) return;
          caller->Send({.kind = PeerFrame::Kind::kReply, .id = id, .bytes = *std::move(reply)});
        });
  };
  connection->Start(std::move(socket), {.on_frame = take, .on_close = [this, weak] {
                                          std::erase(strangers_, weak.lock());
                                        }});
  // Both sides greet at once, so that each can tell its user why it refuses the other.
  connection->Send({.bytes = greetings_.make()});
}

int Peers::Greet(const std::shared_ptr<Connection>& connection, const std::string& greeting) {
  const std::optional<int> from = greetings_.accept(greeting);
  if (!from) {
    connection->Close();
    return -1;
  }
  std::erase(strangers_, connection);
  // A server has one connection to this one, so its earlier connection is dead.
  const auto earlier = std::exchange(from_[static_cast<size_t>(*from)], connection).lock();
  if (earlier != nullptr) earlier->Close();
  return *from;
}

bool Peers::HasLongMessageGrown() {
  bool has_grown = false;
  for (const std::weak_ptr<Connection>& from : from_) {
    if (const auto connection = from.lock()) has_grown |= connection->HasLongFrameGrown();
  }
  return has_grown;
}

void Peers::Send(int to, Call call, Answer answer) {
  if (to < 0 || to >= std::ssize(to_))
    return Lose(io_, std::move(answer));  // there is no such server
  std::shared_ptr<Link>& link = to_[static_cast<size_t>(to)];
  if (link == nullptr || link->has_ended()) {
    link = std::make_shared<Link>(io_, link != nullptr && link->is_silent());
    link->Connect(addresses_[static_cast<size_t>(to)], to, greetings_);
  }
  // A message that is cut off is lost on its way, and nobody knows its method.
  if (cut_.contains(to)) return link->Await(call.id, std::move(answer));
  link->Send(std::move(call), std::move(answer));
}

}  // namespace serve
