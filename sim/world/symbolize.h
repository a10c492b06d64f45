// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SIM_WORLD_SYMBOLIZE_H_
#define RAFTLAB_SIM_WORLD_SYMBOLIZE_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/failure.h"

namespace sim {

// A line of the project's own code on a stack.
struct CodeLine {
  std::string ToString() const { return place + ' ' + function; }
  bool operator==(const CodeLine&) const = default;

  std::string file = {};
  std::string place = {};     // "raft/raft.cc:120"
  std::string function = {};  // "raft::Raft::Start()", or "a lambda in raft::Raft::Start()"
  std::string name = {};      // "Start" for both
  bool is_lambda = false;
};

enum class CodeOf : uint8_t {
  kStudent,
  kLab,        // the given files, too, but only if the student's files have no frame
  kFramework,  // all of the project
};

// Innermost first. Needs binutils' addr2line and debug information. Frames that this process has not
// looked up yet are slow (a process per module), so this is for reports only.
std::vector<CodeLine> Symbolize(const std::vector<Frame>& frames, CodeOf wanted = CodeOf::kStudent);
// Saves processes before several calls of Symbolize.
void LookUpFrames(const std::vector<Frame>& frames);

// The paths of the given files of the labs, with spaces between them.
// REQUIRES: the text lives as long as the program.
void SetGivenFiles(std::string_view paths);
// `line` begins with a path or a place, such as "raft/server.h:89".
bool IsInGivenFile(const std::string& line);
// Returns the path of a source as Symbolize shows it, or "" if the source is not the student's.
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
