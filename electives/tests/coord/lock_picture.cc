// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/lock_picture.h"

#include "viewer/facts.h"

namespace tests {
namespace {

constexpr viewer::Table kLockBars{
    "Lock", viewer::Form::kBars,
    "A client holds the lock: its Acquire() has returned true, and no Holds() has said false. The "
    "test asks Holds() only now and then."};

}  // namespace

void LockPicture::Began(sim::World& world, sim::NodeId node, Function function) {
  viewer::Recording* const recording = world.recording();
  if (recording == nullptr) return;
  if (function == Function::kAcquire) viewer::AddTable(*recording, kLockBars);
  if (function == Function::kRelease) End(*recording, node);
}

void LockPicture::Returned(sim::World& world, sim::NodeId node, Function function, bool is_true) {
  viewer::Recording* const recording = world.recording();
  if (recording == nullptr) return;
  if (function == Function::kAcquire && is_true) {
    while (!holders_.empty()) End(*recording, *holders_.begin());
    Begin(*recording, node, recording->last_line());
  } else if (function == Function::kHolds && !is_true) {
    End(*recording, node);
  } else if (function == Function::kHolds && !holders_.contains(node) && ended_.contains(node)) {
    Begin(*recording, node, ended_[node]);
  }
}

void LockPicture::Begin(viewer::Recording& recording, sim::NodeId node, int64_t line) {
  holders_.insert(node);
  viewer::Facts(recording, node, line)
      .Set(kLockBars, "", {.label = "holds the lock", .colour = 4, .is_firm = true});
}

void LockPicture::End(viewer::Recording& recording, sim::NodeId node) {
  if (holders_.erase(node) == 0) return;
  ended_[node] = recording.last_line();
  viewer::Facts(recording, node).End(kLockBars, "");
}

}  // namespace tests
