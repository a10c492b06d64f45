// Part of Raftlab, under the MIT License (see LICENSE).
//
// The files that CMake's targets take from a solution (cmake/solution.cmake). They lie in BUILD/LAB/.
//
//   joined.o            all linked objects, for a test program with the servers in its own process
//   program.o           the given program.cc, for the target LAB_program
//   archived.txt        lists the other objects, and those that only an own test may need, for the target LAB
//   solution_version.cc changes with these objects, so that CMake makes the target LAB again
//   server_objects.txt  for ./lab mutants: a line for each linked source, with a tab and its object

#ifndef RAFTLAB_RUNNER_SOLUTION_LOCAL_OUTPUTS_H_
#define RAFTLAB_RUNNER_SOLUTION_LOCAL_OUTPUTS_H_

#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/status.h"
#include "runner/solution/local_build.h"
#include "runner/solution/remarks.h"

namespace runner {

// BUILD/LAB/request.json, as raftlab_describe_solution() writes and explains it.
struct BuildRequest {
  std::string framework, work;
  std::vector<std::string> our_folders, moved, ready;
  std::string compiler, linker, nm, objcopy, node_host;
  std::vector<std::string> nm_options, link_options, objects_depends, covered_depends;
  bool rarely_edited = false;
  bool on_paxos = false;
  bool own_templates = false;
};
BOOST_DESCRIBE_STRUCT(BuildRequest, (),
                      (framework, work, our_folders, moved, ready, compiler, linker, nm, objcopy,
                       node_host, nm_options, link_options, objects_depends, covered_depends,
                       rarely_edited, on_paxos, own_templates))

// `request` names the binutils. `usable` are the sources for own tests.
absl::Status WriteOutputs(const LocalLab& local, const BuildRequest& request,
                          const LocalBuild& build, const std::vector<Unit>& usable);
bool HasOutputs(const LocalLab& local);

// Writes covered.o in the place of joined.o, unless it is up to date.
absl::Status WriteCoveredObject(const LocalLab& local, const BuildRequest& request,
                                const LocalBuild& build);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_LOCAL_OUTPUTS_H_
