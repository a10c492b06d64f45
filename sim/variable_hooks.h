// Part of Raftlab, under the MIT License (see LICENSE).
//
// The framework reports events to the recorder of variables (variables/README.md). In a run without
// a recorder, each hook only tests one pointer.

#ifndef RAFTLAB_SIM_VARIABLE_HOOKS_H_
#define RAFTLAB_SIM_VARIABLE_HOOKS_H_

#include <cstddef>
#include <vector>

#include "sim/fiber.h"
#include "sim/variable_recorder.h"

namespace sim::variables {

// Null in most runs. It is also null during each call of the recorder, because the answers to the
// recorder's questions (RunFacts) pass hooks themselves.
extern Recorder* g_recorder;
// True after the first call of ShowVariables in this process, also without a recorder.
extern bool g_has_root_objects;

// Lends the recorder for one call. REQUIRES: g_recorder is not null.
class RecorderCall {
 public:
  RecorderCall();
  ~RecorderCall();
  RecorderCall(const RecorderCall&) = delete;
  RecorderCall& operator=(const RecorderCall&) = delete;

  Recorder* operator->() const { return recorder_; }

 private:
  Recorder* const recorder_;
};

// For a signal handler whose `action` ends the run. If the signal has interrupted the recorder, the
// action runs when the recorder returns, so that the recording is whole.
void RunOutsideOfRecorder(void (*action)());

void RecordWrite(const void* address, size_t bytes, const void* frame);
void RecordTurn(const Fiber* fiber);

// Call this before the bytes are written or freed.
[[gnu::always_inline]] inline void NoteWrite(const void* address, size_t bytes) {
  if (g_recorder != nullptr) [[unlikely]] {
    RecordWrite(address, bytes, __builtin_frame_address(0));
  }
}

void RecordRead(const void* address);
// Call this before the bytes are read.
[[gnu::always_inline]] inline void NoteRead(const void* address) {
  if (g_recorder != nullptr) [[unlikely]] {
    RecordRead(address);
  }
}
// A failure calls this. The code that handles it may pass hooks, too.
void KeepLastReads();
// The last addresses that the turn had read by then, latest first.
std::vector<const void*> LastReads();

// `fiber` runs next. It is null at the end of a step.
inline void NoteTurn(const Fiber* fiber) {
  if (g_recorder != nullptr) RecordTurn(fiber);
}

inline void NotePowerOff(NodeId node) {
  if (g_recorder != nullptr) RecorderCall()->PowerOff(node);
}

void RecordOutput(const Output& output);
inline void NoteOutput(const Output& output) {
  if (g_recorder != nullptr) RecordOutput(output);
}

// The running fiber is the first one of its machine.
inline void NoteBoot(const BootImage& image) {
  if (g_recorder != nullptr) RecorderCall()->Boot(!image.snapshot.empty());
}

inline void NoteDelivery(const Delivery& delivery) {
  if (g_recorder != nullptr) RecorderCall()->Deliver(delivery);
}

// The running fiber begins to work on this input. Only a request needs its method and its bytes.
inline void NoteInput(const Input& input) {
  if (g_recorder != nullptr) RecorderCall()->TakeInput(input);
}

inline void NoteStart(const Fiber& fiber) {
  if (g_recorder != nullptr) RecorderCall()->WakeByRunningFiber(&fiber);
}

void RecordWake(const Fiber& fiber);
// REQUIRES: the fiber still has the reason of its wait.
inline void NoteWake(const Fiber& fiber) {
  if (g_recorder != nullptr) RecordWake(fiber);
}

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLE_HOOKS_H_
