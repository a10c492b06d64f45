// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/impossible_values.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/numeric/int128.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "labgob/unset.h"
#include "sim/memory.h"

namespace sim {
namespace {

static_assert(labgob::kFillBytes[0] == kFreshByte);

// True if `value` is near an integer of four or eight bytes that are all `byte`. Near is enough,
// because a program may have counted on from there.
bool IsNearPattern(absl::int128 value, uint8_t byte) {
  constexpr int kNear = 1000;
  const uint64_t bytes = byte * uint64_t{0x0101010101010101};
  const absl::int128 patterns[] = {bytes, static_cast<int64_t>(bytes), static_cast<uint32_t>(bytes),
                                   static_cast<int32_t>(bytes)};
  for (const absl::int128 pattern : patterns) {
    if (pattern - kNear <= value && value <= pattern + kNear) return true;
  }
  return false;
}

// No run is long enough for such a term or index. A program may use the largest integer for "none".
bool IsTooLarge(absl::string_view name, absl::int128 value) {
  constexpr int64_t kLargest = 1'000'000'000'000;
  const bool counts =
      absl::EndsWithIgnoreCase(name, "term") || absl::EndsWithIgnoreCase(name, "index");
  return counts && (value > kLargest || value < -kLargest) && value != INT64_MAX &&
         value != UINT64_MAX;
}

// `name` is the word before the number. Returns null for an ordinary number.
const char* OriginOf(absl::string_view name, absl::int128 value) {
  if (std::ranges::any_of(labgob::kFillBytes,
                          [value](uint8_t byte) { return IsNearPattern(value, byte); })) {
    return "comes from uninitialised memory. Does each variable get an initial value? Does a fiber "
           "capture a variable by reference?";
  }
  if (IsNearPattern(value, kFreedByte)) {
    return "comes from freed memory. Is a reference or an iterator used after its container has "
           "changed? Does a fiber capture a variable by reference?";
  }
  if (IsTooLarge(name, value)) {
    return "is too large for a counter or an index. Does the code read outside a container, or "
           "from "
           "freed memory?";
  }
  return nullptr;
}

}  // namespace

std::string ExplainImpossibleValue(std::string_view text) {
  const absl::string_view all(text.data(), text.size());
  absl::string_view before;
  for (const absl::string_view word :
       absl::StrSplit(all, absl::ByAnyChar(" =:/,.;()[]{}"), absl::SkipEmpty())) {
    absl::int128 value = 0;
    const char* origin = absl::SimpleAtoi(word, &value) ? OriginOf(before, value) : nullptr;
    if (origin != nullptr) return absl::StrFormat("%s: %s %s", kMayBeMemoryError, word, origin);
    before = word;
  }
  return "";
}

}  // namespace sim
