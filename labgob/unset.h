// Part of Raftlab, under the MIT License (see LICENSE).
//
// Recognises values that were never set, by the fill pattern of their memory. Internal to labgob.

#ifndef RAFTLAB_LABGOB_UNSET_H_
#define RAFTLAB_LABGOB_UNSET_H_

#include <bit>
#include <cstdint>
#include <type_traits>

namespace labgob {

// The heap of sim/ fills new blocks with the first byte. g++ and clang fill local variables with the others.
inline constexpr uint8_t kFillBytes[] = {0x5a, 0xfe, 0xaa};

// The other compiler's pattern is an ordinary number, such as the mask 0xAAAAAAAA.
#ifdef __clang__
constexpr uint8_t kFillOfLocals = kFillBytes[2];
#else
constexpr uint8_t kFillOfLocals = kFillBytes[1];
#endif

template <class T>
[[gnu::always_inline]] inline bool IsUnset(const T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    return *reinterpret_cast<const uint8_t*>(&value) > 1;
  } else if constexpr (std::is_scalar_v<T> && (sizeof(T) == 4 || sizeof(T) == 8)) {
    using Bits = std::conditional_t<sizeof(T) == 4, uint32_t, uint64_t>;
    constexpr Bits kOnes = ~Bits{0} / 0xff;
    const auto bits = std::bit_cast<Bits>(value);
    return bits == kOnes * kFillBytes[0] || bits == kOnes * kFillOfLocals;
  } else {
    return false;
  }
}

// Tells the simulated world, if the program has one. `type` is a TypeSignature.
void NoteUnsetField(const char* type, const char* field);

}  // namespace labgob

#endif  // RAFTLAB_LABGOB_UNSET_H_
