// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_MAPREDUCE_WORKER_H_
#define RAFTLAB_MAPREDUCE_WORKER_H_

#include <atomic>
#include <cstdint>
#include <optional>

#include "labrpc/labrpc.h"
#include "mapreduce/bench.h"
#include "mapreduce/design.h"
#include "mapreduce/messages.h"
#include "sim/channel.h"

namespace mapreduce {

class Worker {
 public:
  Worker(int me, labrpc::ClientEnd coordinator, Files* files, Functions* functions);
  void Run();

 private:
  static constexpr int64_t kNoTicket = -1;

  void Pull();
  Note Obey(const Order& order);
  std::optional<Receipt> Work(const Ticket& ticket);
  void Report(const std::optional<Receipt>& receipt);
  std::optional<Order> Send(const Note& note);

  const Design design_;
  const labrpc::ClientEnd coordinator_;
  Files* const files_;
  Bench bench_;
  std::atomic<int64_t> works_on_ = kNoTicket;  // a serial number
  std::atomic<bool> is_busy_ = false;
  sim::Channel<bool> stop_;
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_WORKER_H_
