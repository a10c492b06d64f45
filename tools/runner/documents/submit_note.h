// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab submit` adds a note to its archive that names the student's compiler and the stages. The first may
// explain why the files fail to compile at the grader, and the second shows a download that is graded for
// the wrong assignment.

#ifndef RAFTLAB_RUNNER_DOCUMENTS_SUBMIT_NOTE_H_
#define RAFTLAB_RUNNER_DOCUMENTS_SUBMIT_NOTE_H_

#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

namespace runner {

inline constexpr char kSubmitNote[] = "raftlab-submit.json";

// The kind of the finding that a failed build had succeeded with another compiler.
inline constexpr char kOtherCompiler[] = "other-compiler";

// The name and version of this Raftlab's compiler, as in "g++ 15.3.0". Empty if it cannot be run.
std::string CompilerRelease();

struct SubmitNote {
  std::string compiler;
  std::vector<std::string> stages;  // that the files were packed for; empty in the first format
};
BOOST_DESCRIBE_STRUCT(SubmitNote, (), (compiler, stages))

std::string WriteSubmitNote(const SubmitNote& note);

// Students can edit the note, so a field is empty unless it has the form that `./lab submit` writes.
SubmitNote ParseSubmitNote(std::string_view text);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_DOCUMENTS_SUBMIT_NOTE_H_
