// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab submit` adds a note to its archive that names the student's compiler. If the files then fail to
// compile at the grader, the note may explain why.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_SUBMIT_NOTE_H_
#define RAFTLAB_RUNNER_SUBMIT_NOTE_H_

#include <string>
#include <string_view>

namespace grading {

inline constexpr char kSubmitNote[] = "raftlab-submit.json";

// The kind of the finding that a failed build had succeeded with another compiler.
inline constexpr char kOtherCompiler[] = "other-compiler";

// The name and version of this Raftlab's compiler, as in "g++ 15.3.0". Empty if it cannot be run.
std::string CompilerRelease();

std::string WriteSubmitNote(const std::string& compiler);

// Empty if the note is damaged. Students can edit it, so only a name with a version is accepted.
std::string CompilerInSubmitNote(std::string_view note);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_SUBMIT_NOTE_H_
