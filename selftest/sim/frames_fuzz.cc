// Part of Raftlab, under the MIT License (see LICENSE).
//
// Feeds untrusted bytes to the judge's frame readers. For any bytes, a reader returns a value or an
// error with a sentence. A returned value survives writing and reading again.

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "sim/isolation/frames.h"

namespace {

constexpr sim::Nanos kNow = 1'000'000;

void Demand(bool condition, const char* sentence) {
  if (condition) return;
  std::fprintf(stderr, "%s\n", sentence);
  std::abort();
}

std::string_view Body(const std::string& frame) {
  return std::string_view(frame).substr(sim::kFrameHeaderBytes);
}

// Reads a value, writes it and reads it again. Equal values are written as equal bytes.
template <class Value, class Read, class Write>
void Try(std::string_view bytes, Read read, Write write) {
  Value value;
  const absl::Status status = read(bytes, &value);
  if (!status.ok()) {
    Demand(!status.message().empty(), "an error without a sentence");
    return;
  }
  std::string frame;
  write(value, &frame);
  Value second;
  Demand(read(Body(frame), &second).ok(), "what was read could not be written and read again");
  std::string again;
  write(second, &again);
  Demand(again == frame, "writing and reading changed the value");
}

}  // namespace

// ReadFailed also gets a valid verdict in front, because the fuzzer would need long to find one.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static const std::string verdict("\5\0\0\0crash", 9);
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  Try<sim::StepResult>(
      bytes,
      [](std::string_view from, sim::StepResult* result) {
        return sim::ReadDone(from, kNow, result);
      },
      sim::WriteDone);
  Try<std::vector<sim::FiberWait>>(bytes, sim::ReadWaits, sim::WriteWaits);
  Try<sim::Failure>(bytes, sim::ReadFailed, sim::WriteFailed);
  const std::string with_verdict = verdict + std::string(bytes);
  Try<sim::Failure>(with_verdict, sim::ReadFailed, sim::WriteFailed);
  return 0;
}
