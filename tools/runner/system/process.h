// Part of Raftlab, under the MIT License (see LICENSE).
//
// Child processes that never outlive the tool. The tool itself has a single thread.

#ifndef RAFTLAB_RUNNER_SYSTEM_PROCESS_H_
#define RAFTLAB_RUNNER_SYSTEM_PROCESS_H_

#include <string>
#include <sys/types.h>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace runner {

// From now on, Ctrl-C and SIGTERM are only noted, so that the tool can print its results so far.
void CatchInterrupts();
int InterruptSignal();  // the received signal, or 0

// For a child that is about to become a program whose output we read: no message is translated.
void UsePlainLocale();

// The Python that the launcher has chosen (tools/launcher/environment.py). A tool that was started by
// hand takes the one in PATH.
std::string PythonPath();

// A child in its own process group. The destructor kills the group. The child also dies
// with this process.
class Child {
 public:
  // Starts `command` in the C locale, with one socket as its standard input and output.
  static absl::StatusOr<Child> Start(const std::vector<std::string>& command);
  // Forks a child that runs `body` and ends with its exit code.
  static absl::StatusOr<Child> Start(absl::FunctionRef<int()> body);

  Child(Child&& other) noexcept;
  Child& operator=(Child&&) = delete;
  ~Child();

  pid_t pid() const { return pid_; }

  // Sends as much of `*bytes` as the child can take, and removes it from `*bytes`.
  void Send(std::string* bytes);
  void CloseInput();

  enum class Event { kOutput, kEnd, kNothing };
  // Waits for output (appended to `*output`), the end of the output, room for input if
  // `wants_to_send`, an interrupt, or the timeout.
  Event Wait(absl::Duration timeout, bool wants_to_send, std::string* output);

  // Waits until Wait() would return at once for one of the children, or until the timeout.
  static void WaitForAny(const std::vector<const Child*>& children, absl::Duration timeout);

  // Asks the child to end, and waits a short time for its end.
  void Terminate();

  // Returns how the child ended, after it closed its output: "ended with exit code 3", "was killed
  // by signal 11 (Segmentation fault)", or "" for exit code 0. Kills a child that does not end.
  std::string Reap();
  // After Reap(): has a signal ended the child?
  bool was_killed() const { return was_killed_; }

 private:
  Child(pid_t pid, int socket) : pid_(pid), socket_(socket) {}

  pid_t pid_;  // -1 once reaped
  int socket_;
  bool was_killed_ = false;
};

// Describes a status of waitpid in the words of Child::Reap().
std::string EndInWords(int status);

// Returns the output of `command` if it ends with exit code 0 in time, not counting its waits for a
// processor. An error is half a sentence: "ended with exit code 1".
absl::StatusOr<std::string> OutputOf(const std::vector<std::string>& command,
                                     absl::Duration timeout, bool is_interruptible = true);
absl::StatusOr<std::string> OutputOfChild(Child child, absl::Duration timeout,
                                          bool is_interruptible = true);

// Does PATH contain this program?
bool IsInPath(const std::string& program);

// Runs `command`, found in PATH, with this process's own input and output. Returns its exit code,
// or 128 plus the signal.
absl::StatusOr<int> RunInForeground(const std::vector<std::string>& command);

// Replaces this process by `command`, found in PATH. Returns only on failure.
absl::Status Exec(const std::vector<std::string>& command);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_PROCESS_H_
