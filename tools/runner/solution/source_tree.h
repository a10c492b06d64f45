// Part of Raftlab, under the MIT License (see LICENSE).
//
// Gathers all files of a student's tree that the compiler may read: the sources in a lab's folder, and
// each file that an #include can reach from them, whatever its name or folder. Only the build knows
// which of these files are the solution (plan.h).
//
// The same function reads the folder locally, and the archive or commit at the grader.

#ifndef RAFTLAB_RUNNER_SOLUTION_SOURCE_TREE_H_
#define RAFTLAB_RUNNER_SOLUTION_SOURCE_TREE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace runner {

// The texts of files, by their paths in the tree: "raft/raft.h".
using Texts = std::map<std::string, std::string>;

// A tree with the shape of a handout. All paths are relative to its top.
class SourceTree {
 public:
  virtual ~SourceTree() = default;

  // The files in the folder and its subfolders, without those of builds. "" is the top.
  virtual std::set<std::string> FilesBelow(const std::string& folder) = 0;
  // Returns nothing if there is no such file, or if it cannot be read.
  virtual std::optional<std::string> Read(const std::string& path) = 0;
};

// A folder of this machine. It follows links, as the compiler does.
class DiskTree : public SourceTree {
 public:
  // `moved` has the places of those labs whose folders lie outside of `top`.
  explicit DiskTree(std::string top, std::map<std::string, std::string> moved = {});

  std::set<std::string> FilesBelow(const std::string& folder) override;
  std::optional<std::string> Read(const std::string& path) override;

  std::string PlaceOf(const std::string& path) const;
  // The reverse. Returns nothing for a place outside of the tree.
  std::optional<std::string> PathAt(const std::string& place) const;

 private:
  const std::string top_;
  std::map<std::string, std::string> moved_;
};

struct LabFolder {
  std::string name;                 // "raft"
  std::vector<std::string> listed;  // the paths of the files that lab.json lets students edit
  std::vector<std::string> given;   // the names of its given files
};

// The compiler tries at most this many sources of a lab, and is offered at most this many files. A
// solution is much smaller (kMostSolutionFiles), but may lie beside a library of which it uses a part.
inline constexpr size_t kMostTriedSources = 128;
inline constexpr size_t kMostGatheredFiles = 1000;
inline constexpr size_t kMostGatheredBytes = 32 << 20;

// `other_labs` are the folders in which `#include <log.h>` may also find a header. The paths in `ours`
// are those of the given files, which no file of the student replaces.
Texts GatherFiles(SourceTree* tree, const LabFolder& lab,
                  const std::vector<std::string>& other_labs, const std::set<std::string>& ours);

// The paths at which the compiler looks for the `name` in an #include of `includer`, in its order.
std::vector<std::string> PlacesOfInclude(const std::string& includer, const std::string& name,
                                         const std::vector<std::string>& labs);

// Returns the sources of the lab that a build may compile, those in subfolders last.
std::vector<std::string> SourcesAmong(const std::set<std::string>& paths, const LabFolder& lab);

// Can a zip, a commit and a grades folder all hold a file with this path?
bool IsPortablePath(const std::string& path);

// "raft" for "raft/util/log.h".
std::string TopFolderOf(const std::string& path);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_SOURCE_TREE_H_
