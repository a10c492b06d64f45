// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/skeletons.h"

#include <filesystem>

#include "runner/solution/outline.h"
#include "runner/solution/source_set.h"

namespace runner {

std::set<std::string> FindUntouched(const Texts& texts, const std::vector<std::string>& listed,
                                    const std::string& tree) {
  std::set<std::string> untouched;
  // In a student's tree, ReadSkeleton() would take the student's own file for the skeleton.
  const bool is_students = std::filesystem::exists(tree + "/" + kChecksums);
  Texts received = ReceivedSkeletons(tree);
  for (const std::string& path : listed) {
    if (!IsSource(path) || !texts.contains(path)) continue;
    const std::string skeleton =
        is_students ? received[path] : ReadSkeleton(tree, path).value_or("");
    if (IsPartOf(texts.at(path), skeleton)) untouched.insert(path);
  }
  return untouched;
}

}  // namespace runner
