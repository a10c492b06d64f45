// Part of Raftlab, under the MIT License (see LICENSE).
//
// Digests, and the seeds of graded runs. Each stage has its own key, which comes from the course key.
// It stays secret until the grades are out, so nobody can tune a Raft to the seeds. Later everybody
// can compute them again, and learns nothing about other stages.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_CRYPTO_H_
#define RAFTLAB_GRADING_SUBMISSIONS_CRYPTO_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace grading {

inline constexpr size_t kShortestKey = 16;      // bytes
inline constexpr size_t kLongestKey = 1 << 16;  // bytes

// The source of a stage's seeds.
struct StageSeeds {
  std::string stage;
  std::string seeds;      // a number, a range A..B, or kPlannedSeeds
  std::string key;        // the path of the course key; empty for a range
  bool is_early = false;  // the stage began before 0.8.0, and uses the course key itself

  // The key from which the seeds come.
  std::string KeyFrom(const std::string& course_key) const;
};
BOOST_DESCRIBE_STRUCT(StageSeeds, (), (stage, seeds, key, is_early))

// 64 hexadecimal digits.
std::string Sha256Hex(std::string_view bytes);

// 32 bytes (RFC 2104).
std::string HmacSha256(std::string_view key, std::string_view bytes);

// The HMAC of "raftlab stage 2A" under the course key, as 64 hexadecimal digits.
std::string StageKey(std::string_view course_key, const std::string& stage);

// `count` different seeds from 1 to kLargestSeed. The same key always gives the same seeds, and a
// larger count continues the list. Candidate i, from 0, is the first 8 bytes of the HMAC of
// "raftlab seed i", big-endian and modulo 2^53. Zeros and duplicates are skipped.
std::vector<uint64_t> DeriveSeeds(std::string_view key, int count);

// The seeds of the seed plan: those of DeriveSeeds(), sorted, and then each moved a little, so that ArePlanned() holds.
std::vector<uint64_t> DerivePlannedSeeds(std::string_view key);

// The SHA-256 of the key. A course may publish it before the deadline to prove later that the key
// was already fixed.
std::string KeyCommitment(std::string_view key);

// Writes `key`, or else a new key, so that only its owner can read it, and the group that may write into its
// folder. An existing file is kept.
absl::Status MakeKeyFile(const std::string& path, std::string key = "");

// The bytes of the file without white space at the end. An error is a sentence with advice for the
// user.
absl::StatusOr<std::string> ReadKeyFile(const std::string& path);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_CRYPTO_H_
