// Part of Raftlab, under the MIT License (see LICENSE).
//
// The C++ files of a lab's folder, by their paths alone. The sources among them are those that a build may
// compile. Which files it then reads is a question for the compiler (solution/plan.h).

#ifndef RAFTLAB_RUNNER_OWN_FILES_H_
#define RAFTLAB_RUNNER_OWN_FILES_H_

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace runner {

inline constexpr std::string_view kSourceSuffixes[] = {".cc", ".cpp", ".cxx", ".c++"};
inline constexpr std::string_view kHeaderSuffixes[] = {".h",   ".hh",  ".hpp", ".hxx", ".h++",
                                                       ".inc", ".inl", ".ipp", ".tcc", ".tpp"};

// By the suffix of the path. A source is compiled, and a header is included.
bool IsSource(std::string_view path);
bool IsHeader(std::string_view path);

// Does the path, such as "raft/util/log.h", lie in a subfolder of its lab?
bool IsInSubfolder(std::string_view path);

// Is the name one of `names`, on a disk that ignores letter case?
bool IsNameAmong(std::string_view name, const std::vector<std::string>& names);

// Do the #include paths of the framework or of its libraries begin with this folder?
bool IsFrameworkFolder(std::string_view name);

// Has a build or a tool made the folder with this name, or is it one of our published solutions?
bool IsBuildFolder(std::string_view name);

// A lab's own files lie in at most this many nested subfolders.
inline constexpr int kDeepestSubfolder = 8;

// Returns the student's files among `paths`. All paths are relative to the lab's folder, as
// "util/log.h" is. `lab` is the name of that folder, and `given` has the names of its given files.
std::set<std::string> OwnFilesAmong(const std::set<std::string>& paths, const std::string& lab,
                                    const std::vector<std::string>& given);

// Says why a C++ file that is neither given nor hidden is not among them: "it counts as an old copy of
// raft/raft.cc, ...". Empty if it is among them.
std::string WhyNotOwn(const std::string& path, const std::set<std::string>& paths,
                      const std::string& lab, const std::vector<std::string>& given);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_OWN_FILES_H_
