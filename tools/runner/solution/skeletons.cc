// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/skeletons.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_split.h"
#include "runner/sdk.h"
#include "runner/solution/outline.h"
#include "runner/solution/tokens.h"
#include "runner/system/files.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "tools/runner/solution/released_skeletons.txt.h"

namespace grading {
namespace {

// Returns the SHA-256 of each text, by path. A student's machine needs no OpenSSL, so this asks coreutils.
absl::StatusOr<Texts> DigestsOfTexts(const Texts& texts) {
  constexpr size_t kDigestBytes = 64;
  if (texts.empty()) return Texts();
  ASSIGN_OR_RETURN(const ScratchFolder scratch, ScratchFolder::Make());
  std::vector<std::string> command = {"/usr/bin/env", "-C", scratch.path(), "sha256sum", "--"};
  for (const auto& [path, text] : texts) {
    RETURN_IF_ERROR(WriteNewFile(scratch.path(), path, text));
    command.push_back(path);
  }
  const absl::StatusOr<std::string> output = OutputOf(command, absl::Minutes(1));
  if (!output.ok())
    return absl::InternalError("sha256sum " + std::string(output.status().message()));
  Texts digests;
  for (const absl::string_view line : absl::StrSplit(*output, '\n', absl::SkipEmpty())) {
    digests[std::string(line.substr(kDigestBytes + 2))] = std::string(line.substr(0, kDigestBytes));
  }
  return digests;
}

}  // namespace

std::vector<std::string> ReleasedSkeletonsOf(const std::string& path) {
  std::vector<std::string> digests;
  for (const absl::string_view line : absl::StrSplit(embedded::released_skeletons_txt, '\n')) {
    if (line.substr(line.find(' ') + 1) == path)
      digests.emplace_back(line.substr(0, line.find(' ')));
  }
  return digests;
}

absl::StatusOr<std::set<std::string>> FindUntouched(const Texts& texts,
                                                    const std::vector<std::string>& listed,
                                                    const std::string& tree) {
  std::set<std::string> untouched;
  Texts others;
  // In a student's tree, ReadSkeleton() would take the student's own file for the skeleton.
  const bool is_students = std::filesystem::exists(tree + "/" + kChecksums);
  Texts received = ReceivedSkeletons(tree);
  for (const std::string& path : listed) {
    if (!IsSource(path) || !texts.contains(path)) continue;
    const std::string skeleton =
        is_students ? received[path] : ReadSkeleton(tree, path).value_or("");
    if (IsPartOf(texts.at(path), skeleton)) {
      untouched.insert(path);
    } else {
      others[path] = BareCode(texts.at(path));
    }
  }
  ASSIGN_OR_RETURN(const Texts digests, DigestsOfTexts(others));
  for (const auto& [path, digest] : digests) {
    if (std::ranges::count(ReleasedSkeletonsOf(path), digest) > 0) untouched.insert(path);
  }
  return untouched;
}

}  // namespace grading
