// Part of Raftlab, under the MIT License (see LICENSE).
//
// The output of the tool: results on standard output, progress and errors on standard error.

#ifndef RAFTLAB_RUNNER_RESULTS_TERMINAL_H_
#define RAFTLAB_RUNNER_RESULTS_TERMINAL_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "report/text/wrap.h"
#include "runner/results/verdict.h"

namespace runner {

// Exit codes of the tool. An interrupt adds its signal to kInterrupted: Ctrl-C gives 130.
enum ExitCode { kPassed = 0, kFailed = 1, kUsage = 2, kFault = 3, kInterrupted = 128 };

// Prints a message. Its commands get the launcher's name as the user types it (typed_name.h).
void Print(std::string_view text);

// Prints data, such as an exported file, unchanged.
void PrintData(std::string_view text);

// An error if any text for standard output was lost, as on a full disk.
absl::Status CheckStandardOutput();

// Prints "lab: <the status's message>" on standard error. Returns the exit code for the status.
int Complain(const absl::Status& status);
inline int ExitCodeOf(const absl::StatusOr<int>& code) {
  return code.ok() ? *code : Complain(code.status());
}

// Colours are only for terminals, and only without NO_COLOR.
bool UseColour();

// Tells the test programs the width of the terminal, if standard output is one.
void TellWidth();

using sim::Fitted;

std::string Paint(Verdict verdict, std::string_view text, bool colour);

// Shows progress in the last line of a terminal, or else prints a plain line every four seconds.
class ProgressBar {
 public:
  explicit ProgressBar(int runs, std::string unit = "run");
  ~ProgressBar() { Clear(); }

  // Without `failed`, the line does not count the failures.
  void Update(int done, std::optional<int> failed, std::string_view now_running);
  // Shows other work in place of the runs, such as "compiling ada, 3 of 9 files".
  void ShowWork(std::string_view work);
  void Clear();  // before anything else is printed

 private:
  bool IsDue();
  void Show(const std::string& text);

  const int runs_;
  const std::string unit_;
  const bool terminal_;
  absl::Time start_;
  absl::Time last_;
  bool shown_ = false;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_TERMINAL_H_
