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

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace grading {

inline constexpr size_t kShortestKey = 16;      // bytes
inline constexpr size_t kLongestKey = 1 << 16;  // bytes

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

// The SHA-256 of the key. A course may publish it before the deadline to prove later that the key
// was already fixed.
std::string KeyCommitment(std::string_view key);

// Writes a new key that only its owner can read, and the group that may write into its folder. An
// existing file is kept.
absl::Status MakeKeyFile(const std::string& path);

// The bytes of the file without white space at the end. An error is a sentence with advice for the
// user.
absl::StatusOr<std::string> ReadKeyFile(const std::string& path);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_CRYPTO_H_
