// Part of Raftlab, under the MIT License (see LICENSE).
//
// A part of a submission as a student's tree. A reader gets the contents only of files that somebody has asked
// for (entries.h), so this tree notes each file that a further pass must read.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ENTRY_TREE_H_
#define RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ENTRY_TREE_H_

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "grading/submissions/plain_files.h"
#include "runner/solution/source_tree.h"

namespace grading {

// The files whose contents are wanted.
struct WantedFiles {
  std::set<std::string> names;
  // A reader lists no file in the folder of a build, so these are the ends of whole paths, and of their folders.
  std::set<std::string> in_builds;

  bool Has(const std::string& path) const;
  void Add(const WantedFiles& more);
  bool operator==(const WantedFiles&) const = default;
};

class EntryTree : public SourceTree {
 public:
  // Returns the text that Read() gives for a file.
  using Repair = std::function<std::string(const std::string& path, const std::string& text)>;

  // `top` is the folder around the labs: "ada/", or "". The files in `chosen` come before the entries.
  // REQUIRES: the other arguments outlive the tree.
  EntryTree(std::string top, const Entries& entries, const PlainFiles& files, const Texts& chosen,
            Repair repair)
      : top_(std::move(top)),
        entries_(entries),
        files_(files),
        chosen_(chosen),
        repair_(std::move(repair)) {}

  std::set<std::string> FilesBelow(const std::string& folder) override;
  std::optional<std::string> Read(const std::string& path) override;

  const WantedFiles& unread() const { return unread_; }
  // The paths in the submission of files that were asked for, but that exceed kLargestFile.
  const std::set<std::string>& too_large() const { return too_large_; }

 private:
  void WantNeighbours(const std::string& path);

  const std::string top_;
  const Entries& entries_;
  const PlainFiles& files_;
  const Texts& chosen_;
  const Repair repair_;
  WantedFiles unread_;
  std::set<std::string> too_large_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_ENTRY_TREE_H_
