// Part of Raftlab, under the MIT License (see LICENSE).
//
// Saves changes in the background. One save covers all changes since the last one.

#ifndef RAFTLAB_PAXOS_DISK_H_
#define RAFTLAB_PAXOS_DISK_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "sim/channel.h"
#include "sim/sim.h"

namespace paxos {

class Disk {
 public:
  // `save` writes the present state. The disk collects changes for `delay` before it calls `save`.
  Disk(absl::Duration delay, std::function<void()> save) : delay_(delay), save_(std::move(save)) {}

  void NoteChange() {
    if (changes_++ == saved_) sim::Go("disk", [this] { SaveAll(); });
  }

  // Returns when all earlier changes are saved.
  void AwaitSaved() {
    for (const int64_t needed = changes_; saved_ < needed;) {
      const auto saved = next_save_;
      saved->Receive();
    }
  }

 private:
  using Signal = sim::Channel<bool>;

  void SaveAll() {
    while (saved_ < changes_) {
      if (delay_ > absl::ZeroDuration()) sim::SleepFor(delay_);
      const int64_t covered = changes_;
      save_();
      saved_ = covered;
      std::exchange(next_save_, std::make_shared<Signal>())->Close();
    }
  }

  const absl::Duration delay_;
  const std::function<void()> save_;
  int64_t changes_ = 0;
  int64_t saved_ = 0;
  std::shared_ptr<Signal> next_save_ = std::make_shared<Signal>();
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_DISK_H_
