// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds a write that a read has missed or should not have found, among contradicting operations.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_ANOMALY_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_ANOMALY_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "tests/shardkv/shard_scene.h"

namespace tests {

struct Anomaly {
  enum class Kind : uint8_t {
    kEqualTexts,   // several writes have this text, so the read tells nothing about one of them
    kNotReplaced,  // the read has found something in front of a Put's text
    kDoubled,      // the value has its own beginning again, with several texts
    kTwice,
    kRefused,
    kMissing,
    kOther,
  };
  Kind kind = Kind::kOther;
  const ClientWork* writer = nullptr;
  const ClientWork* reader = nullptr;
  ClientWork::Text write;
};

// Returns the clearest pair of a write and a read among these elements of ShardScene::work.
std::optional<Anomaly> FindAnomaly(const ShardScene& scene, const std::vector<size_t>& witness);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_ANOMALY_H_
