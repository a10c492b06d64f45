// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "serve/net/frames.h"

namespace serve {
namespace {

using FrameKind = PeerFrame::Kind;

std::string Stream(const std::vector<PeerFrame>& frames) {
  std::string bytes;
  for (const PeerFrame& frame : frames) AppendFrame(frame, &bytes);
  return bytes;
}

// Feeds the bytes in parts of random sizes.
std::vector<PeerFrame> Feed(std::string_view bytes, PeerReader* reader, std::mt19937* random) {
  std::vector<PeerFrame> frames;
  while (!bytes.empty()) {
    std::string_view part = bytes.substr(0, 1 + (*random)() % 60);
    bytes.remove_prefix(part.size());
    while (std::optional<PeerFrame> frame = reader->Next(&part)) frames.push_back(*frame);
  }
  return frames;
}

bool IsRefused(std::string_view bytes) {
  PeerReader reader(FrameKind::kCall);
  while (reader.Next(&bytes)) {
  }
  return reader.is_broken();
}

TEST(PeerFrames, RefusesAFrameAtItsHead) {
  constexpr size_t kHead = 24;
  const std::string greeting = Stream({{}});
  const PeerFrame call = {FrameKind::kCall, 1, "Raft.AppendEntries", ""};
  EXPECT_FALSE(IsRefused(greeting + Stream({call})));
  EXPECT_TRUE(IsRefused(std::string(kHead, '\0')));
  EXPECT_TRUE(IsRefused(Stream({call})));
  EXPECT_TRUE(IsRefused(greeting + greeting));
  EXPECT_TRUE(IsRefused(greeting + Stream({{.kind = FrameKind::kCall}})));
  EXPECT_TRUE(IsRefused(greeting + Stream({{.kind = FrameKind::kReply}})));
  EXPECT_TRUE(
      IsRefused(Stream({{.bytes = std::string(kMostGreetingBytes + 1, 'x')}}).substr(0, kHead)));
  std::string huge = Stream({call});
  huge[kHead - 4] = 1;  // 4 GiB
  EXPECT_TRUE(IsRefused(greeting + huge));
}

TEST(PeerFrames, FuzzFindsOnlyFramesThatWereSent) {
  std::mt19937 random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::vector<PeerFrame> frames = {{.bytes = std::string(random() % 30, 'g')}};
    for (auto left = random() % 4; left > 0; --left) {
      frames.push_back({FrameKind::kCall, random(), std::string(1 + random() % 9, 'm'),
                        std::string(random() % 40, 'b')});
    }
    std::string bytes = Stream(frames);
    const auto edits = random() % 3;
    for (size_t i = 0; i < edits; ++i) {
      bytes.replace(random() % bytes.size(), random() % 3, random() % 3,
                    static_cast<char>(random()));
    }
    PeerReader reader(FrameKind::kCall);
    const std::vector<PeerFrame> read = Feed(bytes, &reader, &random);
    ASSERT_TRUE(edits > 0 || read == frames) << "round " << round;
    ASSERT_TRUE(bytes.starts_with(Stream(read))) << "round " << round;
    for (size_t i = 0; i < read.size(); ++i) {
      ASSERT_EQ(read[i].kind, i == 0 ? FrameKind::kGreeting : FrameKind::kCall);
    }
  }
}

}  // namespace
}  // namespace serve
