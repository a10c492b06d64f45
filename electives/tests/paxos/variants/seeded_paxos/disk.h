// Part of Raftlab, under the MIT License (see LICENSE).
//
// Saves changes in the background. One save covers all changes since the last one.

#ifndef RAFTLAB_PAXOS_DISK_H_
#define RAFTLAB_PAXOS_DISK_H_

#include <cstdint>
#include <functional>
#include <utility>

#include "absl/time/time.h"
#include "paxos/monitor.h"
#include "sim/mutex.h"

namespace paxos {

class Disk {
 public:
  // `save` writes the present state. The disk collects changes for `delay` before it calls `save`.
  Disk(Monitor* monitor, absl::Duration delay, std::function<void()> save)
      : monitor_(*monitor), delay_(delay), save_(std::move(save)) {}

  void NoteChange() {
    if (changes_++ == saved_) monitor_.Go("disk", [this] { SaveAll(); });
  }

  // Returns when all earlier changes are saved.
  void AwaitSaved() {
    for (const int64_t needed = changes_; saved_ < needed;) monitor_.Await(&save_ended_);
  }

 private:
  void SaveAll() {
    while (saved_ < changes_) {
      if (delay_ > absl::ZeroDuration()) monitor_.SleepFor(delay_);
      const int64_t covered = changes_;
      save_();
      saved_ = covered;
      save_ended_.WakeAll();
    }
  }

  Monitor& monitor_;
  const absl::Duration delay_;
  const std::function<void()> save_;
  int64_t changes_ = 0;
  int64_t saved_ = 0;
  sim::CondVar save_ended_;
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_DISK_H_
