// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_STORAGE_CHECKSUM_H_
#define RAFTLAB_STORAGE_CHECKSUM_H_

#include <cstdint>
#include <string_view>

#include "sim/choices.h"

namespace storage {

// Returns a checksum of the bytes, of their number, and of `salt`. It has 64 bits, so wrong bytes
// never fit it by chance. The salt may be a place in a file, or the checksum of earlier bytes.
inline uint64_t Checksum(std::string_view bytes, uint64_t salt = 0) {
  return sim::HashBytes(bytes, salt);
}

}  // namespace storage

#endif  // RAFTLAB_STORAGE_CHECKSUM_H_
