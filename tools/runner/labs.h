// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each lab is a folder with a manifest, lab.json. It is the only place that lists the lab's stages,
// its given files and the files of its skeleton. CMake and handout/manifest.py read it as well.

#ifndef RAFTLAB_RUNNER_LABS_H_
#define RAFTLAB_RUNNER_LABS_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/statusor.h"
#include "runner/own_files.h"
#include "runner/results/results.h"

namespace runner {

struct LabStage {
  std::string name;  // "2A"
  std::string title;
  double share = 0;                 // of the lab, in proportion to its other stages
  std::vector<std::string> edited;  // the files of the skeleton that this stage brings
  // Stages of other labs that a student must have solved. A manifest may leave it out.
  std::vector<std::string> needs;
};
BOOST_DESCRIBE_STRUCT(LabStage, (), (name, title, share, edited, needs))

struct LabManifest {
  std::string lab;  // "2"
  std::string title;
  std::vector<std::string> builds_on;  // folders of other labs whose code the servers use
  // Those of `builds_on` of which the servers use only given files. A manifest may leave it out.
  std::vector<std::string> given_only;
  // The C++ files of the folder that students may not change. All others belong to the solution.
  // Without this list, every file is given that no stage calls edited.
  std::vector<std::string> given;
  std::vector<LabStage> stages;
  // Edited files that a submission may leave out: those of the handout take their place.
  std::vector<std::string> optional;
};
BOOST_DESCRIBE_STRUCT(LabManifest, (), (lab, title, builds_on, given_only, given, stages, optional))

struct Lab {
  std::string folder;  // "raft"
  LabManifest manifest;

  // Edited files as "raft/raft.h", in the order of the manifest.
  std::vector<std::string> EditedPaths() const;
  // The same for all files of the solution (own_files.h), in the lab's folder below `tree`. Those of
  // its subfolders come last.
  std::vector<std::string> SolutionPaths(const std::string& tree) const;
};

// The limits of a solution in one lab's folder.
inline constexpr int64_t kMostSolutionFiles = 64;
inline constexpr int64_t kMostSolutionBytes = 1 << 20;
// Says which limit these files exceed: "raft/ has 70 C++ files, and ...". Empty if there is none. An empty
// `folder` stands for the files outside of the labs' folders.
std::string ExceededLimit(const std::string& folder, int64_t files, int64_t bytes);

// The folder with the skeleton of a lab, in a tree of the staff.
std::string SkeletonFolder(const std::string& tree, const std::string& folder);

// The skeletons that a student's tree has received, by path. Empty in a tree of the staff.
std::map<std::string, std::string> ReceivedSkeletons(const std::string& tree);

// The names of the sources and headers in a folder, in order. A missing folder has none.
std::vector<std::string> CxxFilesIn(const std::string& folder);

// The labs in the tree `root`, by name. The error is a sentence that names the file and the place
// in it.
absl::StatusOr<std::vector<Lab>> LoadLabs(const std::string& root);

std::vector<Stage> StagesOf(const std::vector<Lab>& labs);

// The lab of the test program "raft_tests". REQUIRES: the program is one of StagesOf(labs).
const Lab& LabOf(const std::vector<Lab>& labs, const std::string& program);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LABS_H_
