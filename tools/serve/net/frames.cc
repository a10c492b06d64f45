// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/net/frames.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace serve {
namespace {

struct FrameHead {
  PeerFrame::Kind kind = PeerFrame::Kind::kGreeting;
  uint32_t method_bytes = 0;
  uint64_t id = 0;
  uint64_t bytes = 0;
};

bool IsWithinLimits(const FrameHead& head) {
  const bool is_call = head.kind == PeerFrame::Kind::kCall;
  const bool is_greeting = head.kind == PeerFrame::Kind::kGreeting;
  return (head.method_bytes > 0) == is_call && head.method_bytes <= kMostMethodBytes &&
         head.bytes <= (is_greeting ? kMostGreetingBytes : kMostMessageBytes);
}

// Moves bytes to `part`. True if it has its size then.
bool Fill(std::string* part, size_t size, std::string_view* bytes) {
  const size_t more = std::min(size - part->size(), bytes->size());
  part->append(bytes->substr(0, more));
  bytes->remove_prefix(more);
  return part->size() == size;
}

}  // namespace

void AppendFrame(const PeerFrame& frame, std::string* out) {
  const FrameHead head = {.kind = frame.kind,
                          .method_bytes = static_cast<uint32_t>(frame.method.size()),
                          .id = frame.id,
                          .bytes = frame.bytes.size()};
  out->append(reinterpret_cast<const char*>(&head), sizeof(head));
  *out += frame.method;
  *out += frame.bytes;
}

std::optional<PeerFrame> PeerReader::Next(std::string_view* bytes) {
  if (is_broken_ || !Fill(&head_, sizeof(FrameHead), bytes)) return std::nullopt;
  FrameHead head;
  std::memcpy(&head, head_.data(), sizeof(head));
  is_broken_ = head.kind != expected_ || !IsWithinLimits(head);
  if (is_broken_ || !Fill(&frame_.method, head.method_bytes, bytes) ||
      !Fill(&frame_.bytes, head.bytes, bytes)) {
    return std::nullopt;
  }
  head_.clear();
  expected_ = later_;
  frame_.kind = head.kind;
  frame_.id = head.id;
  return std::exchange(frame_, {});
}

}  // namespace serve
