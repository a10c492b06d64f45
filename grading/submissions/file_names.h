// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads the names of a submission's files. Browsers, platforms and students give one source file
// many names: "Server.cpp", "server (1).cc", "server-2.cc.txt", "ada_server_final.cc".

#ifndef RAFTLAB_GRADING_SUBMISSIONS_FILE_NAMES_H_
#define RAFTLAB_GRADING_SUBMISSIONS_FILE_NAMES_H_

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace grading {

// The ways in which a name resembles that of an editable file, the nearest first.
enum class Likeness {
  kSame,
  kCopy,   // it differs by letter case, by the suffix, or by the number of a copy
  kLoose,  // it has more words
  kBackup  // an editor's: "server.cc~", "server.cc.bak"
};

// Nothing if the name at the end of `path` does not resemble `wanted` ("raft/raft.cc"), or is
// nearer to another path in `editable`. So "paxos_log.cc" does not resemble "paxos.cc".
std::optional<Likeness> LikenessOf(std::string_view path, const std::string& wanted,
                                   const std::vector<std::string>& editable);

// Does the name resemble any of these paths?
bool ResemblesAny(std::string_view path, const std::vector<std::string>& editable);

// Is this the #include path of a header of C17, POSIX or zlib, such as "math.h" or "sys/time.h"?
bool IsSystemHeader(std::string_view included);

// Is this the name of an archive or a bundle?
bool HasArchiveSuffix(std::string_view path);
// "ada" for "ada.tar.gz".
std::string WithoutArchiveSuffix(std::string name);

// The folder of a build or of a tool that `path` is in: "lab/build/" for "lab/build/raft/raft.o".
// Empty if there is none.
std::string BuildFolderOf(std::string_view path);

// The names of the students, if the paths seem to be the work of several: "ada/raft.cc" and
// "bob.zip". Empty for the versions of one student, such as "old/raft.cc" and "final/raft.cc".
std::vector<std::string> SeveralAuthors(const std::vector<std::string>& paths,
                                        const std::vector<std::string>& editable);

// False for a name that any student could give to a submission: "lab2", "handin-2A", "raft_final".
bool MayNameAStudent(const std::string& name, const std::set<std::string>& labs);

// "raft.cc" and "lab/raft" for "lab/raft/raft.cc".
std::string LastPart(std::string_view path);
std::string ParentOf(std::string_view path);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_FILE_NAMES_H_
