// Part of Raftlab, under the MIT License (see LICENSE).
//
// sim::Channel<T> passes values from fiber to fiber in order, as Go's channels do.
//
//   sim::Channel<int> channel;          // unbuffered: Send waits for a receiver
//   sim::Go("producer", [&] { channel.Send(1); channel.Close(); });
//   while (std::optional<int> value = channel.Receive()) Use(*value);

#ifndef RAFTLAB_SIM_CHANNEL_H_
#define RAFTLAB_SIM_CHANNEL_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "absl/time/time.h"
#include "sim/fiber.h"
#include "sim/race_hooks.h"
#include "sim/sim.h"

namespace sim {

template <class T>
class Channel {
 public:
  // Holds up to `capacity` unreceived values. With 0, Send waits for a receiver.
  explicit Channel(size_t capacity = 0) : capacity_(capacity) {}
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  // Waits until there is room, or until the value is received if the capacity is 0. Do not hold a
  // mutex during Send: the receiver may need it. Returns false and drops the value if the channel
  // was already closed.
  [[gnu::always_inline]] bool Send(T value, const char* file = __builtin_FILE(),
                                   int line = __builtin_LINE()) {
    return MoveIn(value, {file, line});
  }

  // Waits for the next value. Returns nullopt if the channel is closed and empty.
  std::optional<T> Receive(const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
    const races::Section section(this);
    while (values_.empty() && !closed_) receivers_.Wait(WaitKind::kReceive, {file, line});
    return Take();
  }

  // Like Receive, but waits at most `timeout`. Returns nullopt on timeout.
  [[gnu::always_inline]] std::optional<T> ReceiveFor(absl::Duration timeout,
                                                     const char* file = __builtin_FILE(),
                                                     int line = __builtin_LINE()) {
    return TakeWithin(timeout, {file, line});
  }

  // Returns the next value if there is one now. Never waits.
  std::optional<T> TryReceive() {
    const races::Section section(this);
    return Take();
  }

  // Closes the channel. Later sends are refused. Receivers get the remaining values, then nullopt.
  void Close() {
    const races::Section section(this);
    closed_ = true;
    receivers_.WakeAll();
    senders_.WakeAll();
  }

  size_t size() const {
    const races::Section section(this);
    return values_.size();
  }

 private:
  bool MoveIn(T& value, Place place) {
    const races::Section section(this);
    if (closed_) return false;
    if (values_.size() >= capacity_) WarnOfHeldLocks("a channel's ", "Send", place);
    const uint64_t ticket = sent_++;
    values_.push_back(std::move(value));
    receivers_.WakeOne();
    while (ticket >= received_ + capacity_ && !closed_) senders_.Wait(WaitKind::kSend, place);
    return true;
  }

  std::optional<T> TakeWithin(const absl::Duration& timeout, Place place) {
    const races::Section section(this);
    const Nanos deadline = DeadlineAfter(internal::NowNanos(), timeout);
    while (values_.empty() && !closed_) {
      if (!receivers_.WaitUntil(deadline, WaitKind::kReceive, place)) break;
    }
    return Take();
  }

  std::optional<T> Take() {
    if (values_.empty()) return std::nullopt;
    std::optional<T> value(std::move(values_.front()));
    values_.pop_front();
    ++received_;
    // Only the oldest sender can continue, but WakeOne may pick another one. So wake all of them.
    senders_.WakeAll();
    return value;
  }

  const size_t capacity_;
  std::deque<T> values_;
  uint64_t sent_ = 0;
  uint64_t received_ = 0;
  bool closed_ = false;
  WaitQueue senders_;
  WaitQueue receivers_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_CHANNEL_H_
