// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/model/finding.h"

#include <algorithm>

namespace grading {
namespace {

// A finding of these kinds states a fact about the student's own work. It names no table, option or
// suspicion of the staff, and no other student.
// clang-format off
constexpr std::string_view kPublicKinds[] = {
    // The upload cannot be read.
    "damaged", "empty", "encrypted", "no-archive", "no-commit", "too-deep", "too-large", "too-many", "unreadable",
    // Which files were taken.
    "ambiguous", "archive", "build-folder", "duplicate", "encoding", "flat", "git", "hardlink", "include",
    "later-stage", "left-out", "missing-file", "no-file", "no-text", "other-branch", "other-files", "path",
    "renamed", "skeleton", "skeleton-copy", "symlink", "uncommitted",
    // The build and the runs.
    "assertions", "budget", "build", "lost-by-refusal", "other-compiler", "refused-call", "stale-assertion",
    "stopped-early", "unusual",
    // Which version counts.
    "draft", "excused", "extension", "late", "late-without-time", "no-order", "other-assignment",
    "other-submission", "tied-versions", "unbuilt-commit",
};
// clang-format on

}  // namespace

Audience AudienceOfKind(std::string_view kind) {
  return std::ranges::count(kPublicKinds, kind) > 0 ? Audience::kStudent : Audience::kStaff;
}

}  // namespace grading
