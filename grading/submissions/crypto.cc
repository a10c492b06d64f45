// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/crypto.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <set>
#include <sys/stat.h>
#include <unistd.h>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "grading/model/runner_names.h"
#include "runner/seed_plan.h"
#include "runner/seeds.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr size_t kDigestBytes = 32;

uint64_t SeedOf(std::string_view digest) {
  uint64_t number = 0;
  for (const char byte : digest.substr(0, 8)) {
    number = (number << 8) | static_cast<unsigned char>(byte);
  }
  return number & kLargestSeed;
}

// A group that may write into the key's folder is that of the graders, who all need the key.
absl::StatusOr<mode_t> ModeOfKey(const std::string& path) {
  const std::string folder = std::filesystem::path(path).parent_path() / ".";
  struct stat found = {};
  if (stat(folder.c_str(), &found) != 0) return FileError("write", path, errno);
  const bool is_of_group = (found.st_mode & (S_IWGRP | S_IWOTH)) == S_IWGRP;
  const bool key_gets_group = (found.st_mode & S_ISGID) != 0 || found.st_gid == getegid();
  return is_of_group && key_gets_group ? 0640 : 0600;
}

std::string NewKey() {
  unsigned char bytes[kDigestBytes];
  if (RAND_bytes(bytes, sizeof(bytes)) != 1) std::abort();  // a key that can be guessed is none
  return absl::BytesToHexString(
      absl::string_view(reinterpret_cast<const char*>(bytes), sizeof(bytes)));
}

absl::Status KeyNotOpened(const std::string& path, int error) {
  const absl::Status failure = FileError("read the course key", path, error);
  if (error == EACCES) {
    return absl::UnavailableError(absl::StrCat(
        failure.message(), " Ask its owner to share it with your group: chmod g+r ", path));
  }
  if (error != ENOENT) return failure;
  RETURN_IF_ERROR(PathExists(path).status());
  return absl::InvalidArgumentError(absl::StrCat(
      "there is no course key ", path, ". If your course has a key already, copy it there. ",
      "Otherwise make one with: openssl rand -hex 32 > ", path.empty() ? "course.key" : path));
}

}  // namespace

std::string Sha256Hex(std::string_view bytes) {
  std::string digest(kDigestBytes, '\0');
  // This fails only if OpenSSL has no SHA-256. Without SHA-256 no grade may be made.
  if (SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
             reinterpret_cast<unsigned char*>(digest.data())) == nullptr) {
    std::abort();
  }
  return absl::BytesToHexString(digest);
}

std::string HmacSha256(std::string_view key, std::string_view bytes) {
  std::string digest(kDigestBytes, '\0');
  if (HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
           reinterpret_cast<unsigned char*>(digest.data()), nullptr) == nullptr) {
    std::abort();
  }
  return digest;
}

std::string StageKey(std::string_view course_key, const std::string& stage) {
  return absl::BytesToHexString(HmacSha256(course_key, "raftlab stage " + stage));
}

std::string StageSeeds::KeyFrom(const std::string& course_key) const {
  return is_early ? course_key : StageKey(course_key, stage);
}

std::vector<uint64_t> DeriveSeeds(std::string_view key, int count) {
  std::vector<uint64_t> seeds;
  std::set<uint64_t> known = {0};
  for (uint64_t i = 0; static_cast<int>(seeds.size()) < count; ++i) {
    const uint64_t seed = SeedOf(HmacSha256(key, absl::StrCat("raftlab seed ", i)));
    if (known.insert(seed).second) seeds.push_back(seed);
  }
  return seeds;
}

std::vector<uint64_t> DerivePlannedSeeds(std::string_view key) {
  std::vector<uint64_t> seeds = DeriveSeeds(key, kSeedsOfPlan);
  Sort(seeds);
  static_assert(kLargestSeed % kCycleOfVariants >= kSeedsOfPlan);
  for (uint64_t place = 0; uint64_t & seed : seeds) seed += ++place - seed % kCycleOfVariants;
  return seeds;
}

std::string KeyCommitment(std::string_view key) { return Sha256Hex(key); }

absl::Status MakeKeyFile(const std::string& path, std::string key) {
  const absl::StatusOr<bool> exists = PathExists(path);
  if (!exists.ok() || *exists) return exists.status();
  if (key.empty()) key = NewKey();
  key += "\n";
  ASSIGN_OR_RETURN(const mode_t mode, ModeOfKey(path));
  // The key gets its name only when it is complete, because no command ever replaces a key.
  const std::string unfinished = absl::StrCat(path, ".", getpid(), ".tmp");
  const int file = open(unfinished.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (file < 0) return OutputError("write", path, errno);
  errno = ENOSPC;  // the cause of a short write
  bool is_done = write(file, key.data(), key.size()) == static_cast<ssize_t>(key.size());
  is_done &= close(file) == 0;
  // Unlike rename(), link() keeps a key that has come meanwhile. Some disks have no hard links.
  if (is_done && link(unfinished.c_str(), path.c_str()) != 0 && errno != EEXIST) {
    is_done = std::rename(unfinished.c_str(), path.c_str()) == 0;
  }
  const absl::Status status = is_done ? absl::OkStatus() : FileError("write", path, errno);
  unlink(unfinished.c_str());
  return status;
}

absl::StatusOr<std::string> ReadKeyFile(const std::string& path) {
  const auto error = [&](const std::string& why) {
    return absl::InvalidArgumentError(absl::StrCat("the course key ", path, " ", why));
  };
  // Another key gives other seeds, so a key that is there must never be replaced.
  const char* const advice = "; specify the correct file, or restore it from your backup.";
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return KeyNotOpened(path, errno);
  std::string key(kLongestKey + 1, '\0');
  size_t length = 0;
  ssize_t got = 0;
  while (length < key.size() && (got = read(file, key.data() + length, key.size() - length)) > 0) {
    length += static_cast<size_t>(got);
  }
  const int why = errno;
  close(file);
  if (got < 0) return FileError("read the course key", path, why);
  if (length > kLongestKey) {
    return error(absl::StrCat("is longer than ", kLongestKey, " bytes", advice));
  }
  key.resize(length);
  while (!key.empty() && std::strchr(" \t\r\n", key.back()) != nullptr) key.pop_back();
  if (key.empty()) return error(absl::StrCat("is empty", advice));
  if (key.size() < kShortestKey) {
    return error(absl::StrCat("has ", key.size(), " bytes and needs at least ", kShortestKey,
                              ", or it can be guessed", advice));
  }
  return key;
}

}  // namespace grading
