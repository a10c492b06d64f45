// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SIM_WORLD_SYMBOLIZE_H_
#define RAFTLAB_SIM_WORLD_SYMBOLIZE_H_

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/failure.h"

namespace sim {

// Returns "raft/raft.cc:120 raft::Raft::Start(...)" for each frame of the project's own code,
// with frames of sim/ only if `framework`. Otherwise the given files stay out, too, unless they have
// all frames. Needs binutils' addr2line and debug information.
// Slow (a process per module): for reports only.
std::vector<std::string> Symbolize(std::vector<Frame> frames, bool framework);
// The same without the functions: "raft/raft.cc:120".
std::vector<std::string> PlacesOfFrames(const std::vector<Frame>& frames, bool framework);
// The innermost place outside of the given files, or "".
std::string OwnPlaceOfFrames(const std::vector<Frame>& frames);

// The same for several backtraces, with one process for all. The given files of the labs stay out.
std::vector<std::vector<std::string>> SymbolizeOwn(
    const std::vector<std::vector<Frame>>& backtraces);
// Their paths, with spaces between them. REQUIRES: the text lives as long as the program.
void SetGivenFiles(std::string_view paths);
// `line` begins with a path or a place, such as "raft/server.h:89".
bool IsInGivenFile(const std::string& line);
// Returns the path of a source as SymbolizeOwn shows it, or "" if that function leaves the source out.
std::string OwnSourcePath(const std::string& path);

// From now on, Symbolize also returns frames of sources outside of Raftlab, with their whole paths.
// Frames in the headers of Raftlab's dependencies stay out.
void ShowSourcesOfOtherProjects();

// Who looks up frames of other modules. Its answers are not trusted.
struct SymbolSource {
  std::vector<std::string> modules;
  // Returns the output of addr2line with these arguments. If it is empty, this process asks addr2line.
  std::function<std::string(const std::string& arguments)> ask;
};
void SetSymbolSource(SymbolSource source);
// The last of its modules. Without one, the servers are part of this program.
std::string ModuleOfServers();

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_SYMBOLIZE_H_
