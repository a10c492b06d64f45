// Part of Raftlab, under the MIT License (see LICENSE).
//
// Raftlab's own tree has the elective labs in electives/. Everything else names their files without that
// folder, as in "paxos/paxos.cc", because students have them at the top (handout/layout.py).

#ifndef RAFTLAB_RUNNER_SYSTEM_TREE_H_
#define RAFTLAB_RUNNER_SYSTEM_TREE_H_

#include <string>
#include <vector>

namespace runner {

// The folder below which a file or a folder has this name. A missing one belongs to `tree` itself.
std::string RootWith(const std::string& tree, const std::string& name);

inline std::string InTree(const std::string& tree, const std::string& name) {
  return RootWith(tree, name) + "/" + name;
}

// The names of the folders with a lab.json.
std::vector<std::string> LabFoldersIn(const std::string& tree);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_TREE_H_
