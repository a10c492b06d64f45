// Part of Raftlab, under the MIT License (see LICENSE).
//
// Frames from a server that cannot be trusted. Any bytes give a value or an error, and never allocate
// much memory.

#include <cstdlib>
#include <cstring>
#include <functional>
#include <limits>
#include <new>
#include <random>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "selftest/sim/some_frames.h"

namespace {

// While g_counts is true, g_allocated adds up all allocations, an upper bound of the memory in use.
bool g_counts = false;
size_t g_allocated = 0;

}  // namespace

// Not inlined, or the compiler would think that free() does not match new.
[[gnu::noinline]] void* operator new(size_t bytes, const std::nothrow_t&) noexcept {
  if (g_counts) g_allocated += bytes;
  return std::malloc(bytes);
}
[[gnu::noinline]] void* operator new(size_t bytes) {
  if (void* memory = operator new(bytes, std::nothrow)) return memory;
  throw std::bad_alloc();
}
[[gnu::noinline]] void operator delete(void* memory) noexcept { std::free(memory); }
[[gnu::noinline]] void operator delete(void* memory, size_t) noexcept { std::free(memory); }

namespace sim {
namespace {

using ::testing::HasSubstr;

absl::Status ReadDoneOf(const StepResult& result, Nanos now = kNow) {
  StepResult read;
  return ReadDone(Body(Done(result)), now, &read);
}

// A reader of the judge, for untrusted bytes.
struct JudgesReader {
  const char* name;
  std::string frame;
  std::function<absl::Status(std::string_view)> read;
};

std::vector<JudgesReader> JudgesReaders() {
  std::vector<JudgesReader> readers(3);
  readers[0] = {"ReadDone", Done(SomeResult()), [](std::string_view bytes) {
                  StepResult result;
                  return ReadDone(bytes, kNow, &result);
                }};
  readers[1] = {"ReadWaits", "", [](std::string_view bytes) {
                  std::vector<FiberWait> waits;
                  return ReadWaits(bytes, &waits);
                }};
  WriteWaits({{.self = {"one"}}, {}, {.held_at = std::string(300, 'x')}}, &readers[1].frame);
  readers[2] = {"ReadFailed", "", [](std::string_view bytes) {
                  Failure failure;
                  return ReadFailed(bytes, &failure);
                }};
  WriteFailed(SomeFailure(), &readers[2].frame);
  return readers;
}

// For any bytes, an error has a sentence, and the allocated memory is in proportion.
void TryBytes(const JudgesReader& reader, std::string_view bytes) {
  g_allocated = 0;
  g_counts = true;
  const absl::Status status = reader.read(bytes);
  g_counts = false;
  ASSERT_TRUE(status.ok() || !status.message().empty());
  ASSERT_LE(g_allocated, 20 * bytes.size() + 1000) << reader.name << " of " << bytes.size();
}

void PutNumber(uint32_t number, size_t at, std::string* bytes) {
  std::memcpy(&(*bytes)[at], &number, sizeof(number));
}

TEST(HostileFrames, EveryTruncationIsAnError) {
  for (const JudgesReader& reader : JudgesReaders()) {
    const std::string_view body = Body(reader.frame);
    ASSERT_TRUE(reader.read(body).ok()) << reader.name;
    for (size_t size = 0; size < body.size(); ++size) {
      EXPECT_FALSE(reader.read(body.substr(0, size)).ok()) << reader.name << " of " << size;
      TryBytes(reader, body.substr(0, size));
    }
    EXPECT_FALSE(reader.read(std::string(body) + "x").ok()) << reader.name;
  }
}

TEST(HostileFrames, TruncatedInputsAreErrors) {
  std::string step;
  WriteStep(kNow, {{.id = 1, .method = "m", .bytes = "b"}}, &step);
  std::string boot;
  BootFrame small;
  small.image.state = "state";
  WriteBoot(small, &boot);
  Nanos now = 0;
  std::vector<Input> inputs;
  BootFrame image;
  for (size_t size = 0; size < Body(step).size(); ++size) {
    EXPECT_FALSE(ReadStep(Body(step).substr(0, size), &now, &inputs).ok());
  }
  for (size_t size = 0; size < Body(boot).size(); ++size) {
    EXPECT_FALSE(ReadBoot(Body(boot).substr(0, size), &image).ok());
  }
}

TEST(HostileFrames, RandomBytesAreHarmless) {
  std::mt19937_64 random(1);
  for (const JudgesReader& reader : JudgesReaders()) {
    for (int round = 0; round < 20'000; ++round) {
      std::string bytes(random() % 200, '\0');
      for (char& c : bytes) c = static_cast<char>(random() % 4 == 0 ? random() : random() % 3);
      TryBytes(reader, bytes);
    }
  }
}

TEST(HostileFrames, MutationsAreHarmless) {
  std::mt19937_64 random(2);
  for (const JudgesReader& reader : JudgesReaders()) {
    int accepted = 0;
    for (int round = 0; round < 50'000; ++round) {
      std::string bytes(Body(reader.frame));
      for (uint64_t changes = 1 + random() % 4; changes > 0; --changes) {
        const size_t at = random() % bytes.size();
        switch (random() % 4) {
          case 0:
            bytes[at] = static_cast<char>(random());
            break;
          case 1:
            bytes[at] = static_cast<char>(bytes[at] ^ (1 << random() % 8));
            break;
          case 2:
            bytes.erase(at, random() % 8);
            break;
          default:
            bytes.insert(at, random() % 8, static_cast<char>(random()));
        }
        if (bytes.empty()) bytes = "x";
      }
      accepted += reader.read(bytes).ok();
      TryBytes(reader, bytes);
    }
    EXPECT_GT(accepted, 0) << reader.name << ": the mutations reach nothing but the first checks";
  }
}

TEST(HostileFrames, GiantCountsAskForNothing) {
  const size_t count_at[] = {16, 0, 0};
  std::vector<JudgesReader> readers = JudgesReaders();
  // In ReadFailed, the count stands behind the verdict and the message.
  const size_t detail_at =
      4 + VerdictName(Verdict::kDeadlock).size() + 4 + SomeFailure().message.size();
  for (size_t i = 0; i < readers.size(); ++i) {
    for (const uint32_t count : {0xffffffffu, 0x7fffffffu, 0x40000000u, 1000u}) {
      std::string bytes(Body(readers[i].frame));
      PutNumber(count, i == 2 ? detail_at : count_at[i], &bytes);
      EXPECT_FALSE(readers[i].read(bytes).ok()) << readers[i].name;
      TryBytes(readers[i], bytes);
    }
  }
  // This count would fit if an output took only four bytes.
  std::string zeros(1 << 20, '\0');
  PutNumber((1 << 20) / 4 - 5, 16, &zeros);
  EXPECT_FALSE(readers[0].read(zeros).ok());
  TryBytes(readers[0], zeros);
}

TEST(HostileFrames, UnknownKindsAndVerdictsAreErrors) {
  StepResult one;
  one.clock = kNow + 1;
  one.outputs = {SomeOutput(Output::Kind::kSend, kNow)};
  std::string frame = Done(one);
  frame[kFrameHeaderBytes + 20] = static_cast<char>(Output::Kind::kWindow) + 1;
  StepResult result;
  EXPECT_FALSE(ReadDone(Body(frame), kNow, &result).ok());

  std::string failed;
  WriteFailed(SomeFailure(), &failed);
  failed[failed.find("deadlock")] = 'D';
  Failure failure;
  EXPECT_FALSE(ReadFailed(Body(failed), &failure).ok());
}

TEST(HostileFrames, AStepKeepsToItsTime) {
  StepResult result;
  result.clock = kNow;
  result.next_timer = kNow + 1;
  EXPECT_TRUE(ReadDoneOf(result).ok());
  result.clock = kNow - 1;
  EXPECT_THAT(ReadDoneOf(result).message(), HasSubstr("clock is before its beginning"));
  result.clock = kNow + kLongestStep + 61'000'000'000;
  EXPECT_THAT(ReadDoneOf(result).message(), HasSubstr("or long after it"));
  result.clock = kNever;
  EXPECT_FALSE(ReadDoneOf(result).ok());
  result.clock = std::numeric_limits<Nanos>::min();
  EXPECT_FALSE(ReadDoneOf(result).ok());
}

TEST(HostileFrames, AStepThatTakesNoTimeIsNotDueAgainAtOnce) {
  StepResult result;
  result.clock = kNow;
  result.next_timer = kNow;
  EXPECT_THAT(ReadDoneOf(result).message(), HasSubstr("next timer"));
  result.next_timer = kNow - 1;
  EXPECT_FALSE(ReadDoneOf(result).ok());
  result.next_timer = kNever;
  EXPECT_TRUE(ReadDoneOf(result).ok());
  // A step that took time may be due again at its end, or before. It then continues.
  result.clock = kNow + 1;
  result.next_timer = kNow;
  EXPECT_TRUE(ReadDoneOf(result).ok());
}

TEST(HostileFrames, OutputsAreOfTheirStepsTimeAndInOrder) {
  const auto with_outputs_at = [](std::vector<Nanos> times) {
    StepResult result;
    result.clock = kNow + 100;
    for (const Nanos at : times) {
      result.outputs.push_back(SomeOutput(Output::Kind::kSend, at));
    }
    return ReadDoneOf(result);
  };
  EXPECT_TRUE(with_outputs_at({kNow, kNow, kNow + 50, kNow + 100}).ok());
  EXPECT_FALSE(with_outputs_at({kNow - 1}).ok());
  EXPECT_FALSE(with_outputs_at({kNow + 101}).ok());
  EXPECT_THAT(with_outputs_at({kNow + 2, kNow + 1}).message(), HasSubstr("out of order"));
}

TEST(HostileFrames, AMessageIsNotAsLargeAsADisk) {
  StepResult result;
  result.clock = kNow;
  result.outputs = {SomeOutput(Output::Kind::kPersist, kNow)};
  result.outputs[0].bytes.resize((32 << 20) + 1);
  EXPECT_TRUE(ReadDoneOf(result).ok());
  result.outputs[0].kind = Output::Kind::kSend;
  EXPECT_THAT(ReadDoneOf(result).message(), HasSubstr("larger than 32 MiB"));
}

}  // namespace
}  // namespace sim
