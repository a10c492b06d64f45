// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decodes bytes that this program has encoded.

#ifndef RAFTLAB_SHARDKV_BYTES_H_
#define RAFTLAB_SHARDKV_BYTES_H_

#include <string_view>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"

namespace shardkv {

template <class T>
T Unpack(std::string_view bytes) {
  absl::StatusOr<T> value = labgob::Decode<T>(bytes);
  SIM_CHECK(value.ok(), "the bytes have another type");
  return *std::move(value);
}

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_BYTES_H_
