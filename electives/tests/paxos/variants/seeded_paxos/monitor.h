// Part of Raftlab, under the MIT License (see LICENSE).
//
// The one mutex of a server. Each fiber holds it all the time, except during calls and waits.

#ifndef RAFTLAB_PAXOS_MONITOR_H_
#define RAFTLAB_PAXOS_MONITOR_H_

#include <optional>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace paxos {

class Monitor : public sim::Mutex {
 public:
  // Starts a fiber that holds the mutex.
  template <class Work>
  void Go(const char* name, Work work) {
    sim::Go(name, [this, work = std::move(work)] {
      sim::MutexLock lock(this);
      work();
    });
  }

  // Frees the mutex while `wait` runs. So `wait` must not use the state of the server.
  template <class Wait>
  auto Outside(Wait wait) ABSL_NO_THREAD_SAFETY_ANALYSIS {
    Unlock();
    const absl::Cleanup relock = [this]() ABSL_NO_THREAD_SAFETY_ANALYSIS { Lock(); };
    return wait();
  }

  template <class Reply, class Args>
  std::optional<Reply> Call(const labrpc::ClientEnd& peer, const char* method, const Args& args) {
    return Outside([&] { return peer.Call<Reply>(method, args); });
  }
  void Await(sim::CondVar* changed) ABSL_NO_THREAD_SAFETY_ANALYSIS { changed->Wait(this); }
  void SleepFor(absl::Duration length) {
    Outside([&] { sim::SleepFor(length); });
  }
  void SleepUntil(absl::Time end) {
    Outside([&] { sim::SleepUntil(end); });
  }
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_MONITOR_H_
