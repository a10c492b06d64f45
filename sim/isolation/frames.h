// Part of Raftlab, under the MIT License (see LICENSE).
//
// The border of border.h as bytes, for a student's side in another process. The judge sends one
// frame to a node, and the node sends one frame back.
//
//   to the node        back
//   kBoot              kDone, without outputs
//   kStep              kDone
//   kDescribe          kWaits
//   any                kFailed: the student's side has ended the run
//
// A frame is its length (32 bits), its kind (one byte) and its fields. Numbers are little-endian.
// The length of a string comes before its bytes. Frames from a node are not trusted. A reader
// checks every length, number and order, and describes an error in one sentence.

#ifndef RAFTLAB_SIM_ISOLATION_FRAMES_H_
#define RAFTLAB_SIM_ISOLATION_FRAMES_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "sim/border.h"
#include "sim/choices.h"
#include "sim/failure.h"
#include "sim/races/uninitialised.h"
#include "sim/strategy.h"

namespace sim {

inline constexpr size_t kFrameHeaderBytes = 5;
// Limit for the outputs of one step. An honest step that saves a log of some hundred KiB a hundred
// times still fits.
inline constexpr uint32_t kMostFrameBytes = uint32_t{128} << 20;
// Limit for a text for people: a message or a line. Longer texts and longer lists are cut.
inline constexpr size_t kMostTextBytes = 1000;

enum class FrameKind : uint8_t { kBoot = 1, kStep, kDescribe, kDone, kWaits, kFailed };

// The data that a node's process receives before its first step.
struct BootFrame {
  BootImage image;
  StrategyKind strategy = StrategyKind::kRandom;
  StreamSeed schedule;
  StreamSeed random;
  bool logging = false;
  bool finds_races = false;
  races::Refill refill = {};
};

// The beginning of every frame.
struct FrameHeader {
  uint32_t bytes = 0;  // size of the body behind the header
  FrameKind kind = FrameKind::kStep;
};
// REQUIRES: at least kFrameHeaderBytes bytes.
FrameHeader ReadFrameHeader(std::string_view bytes);

// Each of these functions appends a whole frame to `out`.
void WriteBoot(const BootFrame& boot, std::string* out);
void WriteStep(Nanos now, const std::vector<Input>& inputs, std::string* out);
void WriteDescribe(std::string* out);
void WriteDone(const StepResult& result, std::string* out);
void WriteWaits(const std::vector<FiberWait>& waits, std::string* out);
void WriteFailed(const Failure& failure, std::string* out);

// Each of these functions reads the body of a frame, and allocates at most about ten times its
// size. On the node's side, which trusts the judge, an error is a framework fault.
absl::Status ReadBoot(std::string_view bytes, BootFrame* boot);
absl::Status ReadStep(std::string_view bytes, Nanos* now, std::vector<Input>* inputs);
// For a step that began at `now`. All times must be in order and within the step.
absl::Status ReadDone(std::string_view bytes, Nanos now, StepResult* result);
absl::Status ReadWaits(std::string_view bytes, std::vector<FiberWait>* waits);
absl::Status ReadFailed(std::string_view bytes, Failure* failure);

}  // namespace sim

#endif  // RAFTLAB_SIM_ISOLATION_FRAMES_H_
