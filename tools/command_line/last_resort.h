// Part of Raftlab, under the MIT License (see LICENSE).
//
// Ends a program with one sentence after a failure that no absl::Status can carry.

#ifndef RAFTLAB_COMMAND_LINE_LAST_RESORT_H_
#define RAFTLAB_COMMAND_LINE_LAST_RESORT_H_

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <new>
#include <unistd.h>

namespace command_line {

// From now on, a lack of memory or an uncaught exception ends the program with the exit code of a
// fault (docs/formats.md). Each file appears only when it is complete, so a command may stop anywhere.
// A forked child behaves as before, because it may run a student's code or have a limit of its own.
inline void InstallLastResort() {
  constexpr int kFault = 3;
  static const pid_t program = getpid();
  // To catch std::bad_alloc would not do: a stream swallows it, and then seems to be at its end.
  std::set_new_handler([] {
    if (getpid() != program) throw std::bad_alloc();
    std::fputs("lab: the command ran out of memory; free some, or raise `ulimit -v`.\n", stderr);
    std::_Exit(kFault);
  });
  static const std::terminate_handler usual = std::set_terminate([] {
    if (getpid() != program || std::current_exception() == nullptr) usual();
    try {
      throw;
    } catch (const std::exception& error) {
      std::fprintf(stderr, "lab: the command cannot continue: %s.\n", error.what());
      std::_Exit(kFault);
    }
  });
}

}  // namespace command_line

#endif  // RAFTLAB_COMMAND_LINE_LAST_RESORT_H_
