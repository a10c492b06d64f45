// Part of Raftlab, under the MIT License (see LICENSE).
//
// The bytes between two servers. Each side begins with a greeting. Then the side that has connected
// sends calls, and the other side sends replies.

#ifndef RAFTLAB_SERVE_NET_FRAMES_H_
#define RAFTLAB_SERVE_NET_FRAMES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace serve {

inline constexpr size_t kMostGreetingBytes = 16 << 10;
inline constexpr size_t kMostMethodBytes = 1 << 10;
// A snapshot must fit into one message.
inline constexpr size_t kMostMessageBytes = size_t{256} << 20;

struct PeerFrame {
  enum class Kind : uint32_t { kGreeting = 0x32504c52, kCall, kReply };  // "RLP2", and so on
  Kind kind = Kind::kGreeting;
  uint64_t id = 0;     // of the call
  std::string method;  // only a call has one
  std::string bytes;
  bool operator==(const PeerFrame&) const = default;
};

void AppendFrame(const PeerFrame& frame, std::string* out);

// Takes frames out of untrusted bytes. It keeps only bytes that have arrived, and refuses a frame at
// its head.
class PeerReader {
 public:
  // The first frame must be a greeting, and all others must be of this kind.
  explicit PeerReader(PeerFrame::Kind later) : later_(later) {}

  // Takes bytes from the front of `bytes`, until a frame is whole or none are left.
  std::optional<PeerFrame> Next(std::string_view* bytes);
  // The other side does not speak this protocol. No further frame will come.
  bool is_broken() const { return is_broken_; }
  // The bytes of the frame that is not whole yet.
  size_t partial_bytes() const { return frame_.bytes.size(); }

 private:
  const PeerFrame::Kind later_;
  PeerFrame::Kind expected_ = PeerFrame::Kind::kGreeting;
  std::string head_;
  PeerFrame frame_;
  bool is_broken_ = false;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_NET_FRAMES_H_
