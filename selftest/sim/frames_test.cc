// Part of Raftlab, under the MIT License (see LICENSE).
//
// Frames between processes: every value arrives unchanged.

#include <limits>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "selftest/sim/some_frames.h"

namespace sim {
namespace {

TEST(Frames, AFailureCarriesItsWarningRecords) {
  const Warning refusal = {Warning::Kind::kRefusal, "a.cc:7", "refused", "socket"};
  Failure sent = SomeFailure();
  sent.warnings = {refusal, {.kind = Warning::Kind::kMisuse, .text = "of the judge"}};
  std::string frame;
  WriteFailed(sent, &frame);
  Failure read;
  ASSERT_TRUE(ReadFailed(frame.substr(kFrameHeaderBytes), &read).ok());
  EXPECT_EQ(read.warnings, (std::vector<Warning>{refusal, {.text = "of the judge"}}));
}

TEST(Frames, TheHeaderTellsLengthAndKind) {
  const std::string frame = Done(SomeResult());
  const FrameHeader header = ReadFrameHeader(frame);
  EXPECT_EQ(header.bytes, frame.size() - kFrameHeaderBytes);
  EXPECT_EQ(header.kind, FrameKind::kDone);
  std::string two = frame;
  WriteDescribe(&two);
  EXPECT_EQ(two.substr(0, frame.size()), frame);
  EXPECT_EQ(ReadFrameHeader(two.substr(frame.size())).kind, FrameKind::kDescribe);
}

TEST(Frames, BootComesBack) {
  BootFrame boot;
  boot.image = {.node = 4,
                .servers = 5,
                .life = 17,
                .state = std::string("\0state", 6),
                .snapshot = std::string(100'000, 's'),
                .config = "config"};
  boot.strategy = StrategyKind::kPct;
  boot.schedule.words[0] = 1;
  boot.random.words[1] = std::numeric_limits<uint64_t>::max();
  boot.logging = true;
  std::string frame;
  WriteBoot(boot, &frame);
  EXPECT_EQ(ReadFrameHeader(frame).kind, FrameKind::kBoot);
  BootFrame read;
  ASSERT_TRUE(ReadBoot(Body(frame), &read).ok());
  EXPECT_EQ(read.image.node, 4);
  EXPECT_EQ(read.image.servers, 5);
  EXPECT_EQ(read.image.life, 17);
  EXPECT_EQ(read.image.state, boot.image.state);
  EXPECT_EQ(read.image.snapshot, boot.image.snapshot);
  EXPECT_EQ(read.image.config, "config");
  EXPECT_EQ(read.strategy, StrategyKind::kPct);
  EXPECT_TRUE(read.logging);
  std::string again;
  WriteBoot(read, &again);
  EXPECT_EQ(again, frame);
}

TEST(Frames, StepComesBack) {
  const std::vector<Input> inputs = {
      {.kind = Input::Kind::kRequest, .id = 9, .method = "Judge.Start", .bytes = "args"},
      {.kind = Input::Kind::kLost, .id = std::numeric_limits<uint64_t>::max()}};
  std::string frame;
  WriteStep(kNow, inputs, &frame);
  EXPECT_EQ(ReadFrameHeader(frame).kind, FrameKind::kStep);
  Nanos now = 0;
  std::vector<Input> read = {{.id = 1}};
  ASSERT_TRUE(ReadStep(Body(frame), &now, &read).ok());
  EXPECT_EQ(now, kNow);
  ASSERT_EQ(read.size(), 2u);
  EXPECT_EQ(read[0].method, "Judge.Start");
  EXPECT_EQ(read[0].bytes, "args");
  EXPECT_EQ(read[1].kind, Input::Kind::kLost);
  EXPECT_EQ(read[1].id, std::numeric_limits<uint64_t>::max());
}

TEST(Frames, DoneComesBack) {
  const StepResult result = SomeResult();
  StepResult read;
  read.outputs.resize(3);
  ASSERT_TRUE(ReadDone(Body(Done(result)), kNow, &read).ok());
  EXPECT_EQ(read.clock, result.clock);
  EXPECT_EQ(read.next_timer, result.next_timer);
  ASSERT_EQ(read.outputs.size(), result.outputs.size());
  for (size_t i = 0; i < read.outputs.size(); ++i) {
    EXPECT_EQ(read.outputs[i].kind, result.outputs[i].kind);
    EXPECT_EQ(read.outputs[i].at, result.outputs[i].at);
    EXPECT_EQ(read.outputs[i].id, result.outputs[i].id);
    EXPECT_EQ(read.outputs[i].to, result.outputs[i].to);
    EXPECT_EQ(read.outputs[i].has_extra, result.outputs[i].has_extra);
    EXPECT_EQ(read.outputs[i].method, result.outputs[i].method);
    EXPECT_EQ(read.outputs[i].bytes, result.outputs[i].bytes);
    EXPECT_EQ(read.outputs[i].extra, result.outputs[i].extra);
  }
}

TEST(Frames, WaitsAndFailuresComeBack) {
  const FiberWait wait = {.self = {"timer", WaitKind::kMutex, "a.cc:1"},
                          .waited = 2'000'000'000,
                          .holder = {"main", WaitKind::kSleep, "a.cc:3"},
                          .held_at = "a.cc:2"};
  std::string frame;
  WriteWaits({{}, wait}, &frame);
  std::vector<FiberWait> read;
  ASSERT_TRUE(ReadWaits(Body(frame), &read).ok());
  ASSERT_EQ(read.size(), 2u);
  EXPECT_EQ(read[1].Describe(),
            "\"timer\" waits for a mutex, at a.cc:1, for 2.000 s; \"main\" has held it since "
            "a.cc:2, and sleeps at a.cc:3");

  Failure failure = SomeFailure();
  failure.explanation.advice = "Look here.";
  failure.places = wait.Places();
  failure.waits = {wait};
  frame.clear();
  WriteFailed(failure, &frame);
  Failure back;
  ASSERT_TRUE(ReadFailed(Body(frame), &back).ok());
  EXPECT_EQ(back.verdict, Verdict::kDeadlock);
  EXPECT_EQ(back.WholeMessage(), failure.WholeMessage());
  EXPECT_EQ(back.places, failure.places);
  EXPECT_EQ(back.waits.at(0).Describe(), wait.Describe());
  EXPECT_EQ(back.detail, failure.detail);
  ASSERT_EQ(back.backtrace.size(), 2u);
  EXPECT_EQ(back.backtrace[0].module, "/lab/libserver.so");
  EXPECT_EQ(back.backtrace[1].offset, uint64_t{0xffffffffffff});
}

TEST(Frames, TextForPeopleIsCut) {
  const std::string much(1 << 20, 'x');
  Failure failure = SomeFailure();
  failure.message = much;
  failure.detail.assign(5000, "line");
  failure.detail[0] = much;
  failure.backtrace.assign(5000, {much.substr(0, 5000), 1});
  std::string frame;
  WriteFailed(failure, &frame);
  Failure read;
  ASSERT_TRUE(ReadFailed(Body(frame), &read).ok());
  EXPECT_EQ(read.message.size(), kMostTextBytes);
  EXPECT_EQ(read.detail[0].size(), kMostTextBytes);
  EXPECT_EQ(read.detail.size(), 100u);
  EXPECT_EQ(read.backtrace.size(), 64u);
  EXPECT_EQ(read.backtrace[0].module.size(), kMostTextBytes);

  StepResult result = SomeResult();
  for (Output& output : result.outputs) output.bytes = much;
  StepResult back;
  ASSERT_TRUE(ReadDone(Body(Done(result)), kNow, &back).ok());
  for (const Output& output : back.outputs) {
    const bool text = output.kind == Output::Kind::kLog || output.kind == Output::Kind::kWarning;
    EXPECT_EQ(output.bytes.size(), text ? kMostTextBytes : much.size());
  }
}

}  // namespace
}  // namespace sim
