// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/delta.h"

#include <algorithm>
#include <cstring>

namespace serve {
namespace {

constexpr size_t kSampleBytes = 32;  // so many equal bytes show that both sides agree again
constexpr size_t kFirstWindow = 4096;
constexpr size_t kMostPasses = 16;  // over the new bytes, for all searches together

// A place in the old bytes, and one in the new bytes.
struct Places {
  size_t old = 0;
  size_t now = 0;
};

size_t EqualAtStart(std::string_view a, std::string_view b) {
  const size_t most = std::min(a.size(), b.size());
  size_t equal = 0;
  for (const size_t step : {size_t{1024}, size_t{32}, size_t{1}}) {
    while (equal + step <= most && std::memcmp(&a[equal], &b[equal], step) == 0) equal += step;
  }
  return equal;
}

// Finds where two texts agree again after a difference at their start. It looks for samples of the
// old text in a growing window of the new one. `budget` limits the bytes that it looks at.
std::optional<Places> FindAgreement(std::string_view old, std::string_view now, size_t* budget) {
  if (old.size() < kSampleBytes || now.size() < kSampleBytes) return std::nullopt;
  for (size_t window = kFirstWindow; window / 8 < std::max({old.size(), now.size(), kFirstWindow});
       window *= 2) {
    const size_t searched = std::min(window, now.size());
    // The first sample survives an insertion. The others survive a replacement or a removal.
    for (const size_t skip : {size_t{0}, window / 32, window / 4}) {
      const size_t sample = std::min(skip, old.size() - kSampleBytes);
      if (*budget < searched) return std::nullopt;
      const void* found = memmem(now.data(), searched, &old[sample], kSampleBytes);
      if (found == nullptr) {
        *budget -= searched;
        continue;
      }
      Places at = {sample, static_cast<size_t>(static_cast<const char*>(found) - now.data())};
      *budget -= at.now;
      while (at.old > 0 && at.now > 0 && old[at.old - 1] == now[at.now - 1]) --at.old, --at.now;
      return at;
    }
  }
  return std::nullopt;
}

}  // namespace

Delta DeltaOf(std::string_view old, std::string_view now) {
  Delta delta;
  size_t budget = kMostPasses * (now.size() + kFirstWindow);
  size_t from = 0;
  for (std::optional<Places> next = Places{}; next.has_value();
       next = FindAgreement(old.substr(from), now, &budget)) {
    from += next->old;
    const size_t kept = EqualAtStart(old.substr(from), now.substr(next->now));
    delta.push_back({.added = std::string(now.substr(0, next->now)), .from = from, .kept = kept});
    from += kept;
    now.remove_prefix(next->now + kept);
  }
  if (!now.empty()) delta.push_back({.added = std::string(now), .from = from});
  return delta;
}

// Works in place, because a second buffer of this size would cost more than the moves.
bool ApplyDelta(const Delta& delta, std::string* bytes) {
  std::vector<size_t> places;  // of each kept part in the new bytes
  size_t size = 0;
  size_t used = 0;
  for (const Piece& piece : delta) {
    if (piece.from < used || piece.from > bytes->size()) return false;
    if (piece.kept > bytes->size() - piece.from) return false;
    used = piece.from + piece.kept;
    places.push_back(size + piece.added.size());
    size = places.back() + piece.kept;
  }
  bytes->resize(std::max(size, bytes->size()));
  char* const data = bytes->data();
  // In these orders, no move overwrites a part that has yet to move.
  for (size_t i = 0; i < delta.size(); ++i) {
    if (places[i] < delta[i].from)
      std::memmove(data + places[i], data + delta[i].from, delta[i].kept);
  }
  for (size_t i = delta.size(); i-- > 0;) {
    if (places[i] > delta[i].from)
      std::memmove(data + places[i], data + delta[i].from, delta[i].kept);
  }
  for (size_t i = 0; i < delta.size(); ++i) {
    const std::string& added = delta[i].added;
    added.copy(data + places[i] - added.size(), added.size());
  }
  bytes->resize(size);
  return true;
}

}  // namespace serve
