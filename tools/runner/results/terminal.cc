// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/terminal.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "command_line/typed_name.h"
#include "report/text/wrap.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"

namespace runner {
namespace {

constexpr absl::Duration kRedraw = absl::Milliseconds(100);
constexpr absl::Duration kPlainLine = absl::Seconds(4);
constexpr int kBarWidth = 24;

int error_of_print = 0;  // the errno of a failed Print()

}  // namespace

void Print(std::string_view text) { PrintData(command_line::WithTypedName(text)); }

void PrintData(std::string_view text) {
  const bool is_taken = std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
  if (!is_taken || std::fflush(stdout) != 0) error_of_print = errno;
}

absl::Status CheckStandardOutput() {
  Print("");
  if (error_of_print == 0 && std::ferror(stdout) == 0) return absl::OkStatus();
  return FileError("write to", "standard output", error_of_print != 0 ? error_of_print : EIO);
}

int Complain(const absl::Status& status) {
  const std::string sentence =
      PlainText(std::string_view(status.message().data(), status.message().size()));
  std::fprintf(stderr, "lab: %s\n", command_line::WithTypedName(sentence).c_str());
  return status.code() == absl::StatusCode::kInvalidArgument ? kUsage : kFault;
}

bool UseColour() {
  const char* no_colour = std::getenv("NO_COLOR");
  return isatty(STDOUT_FILENO) == 1 && (no_colour == nullptr || *no_colour == '\0');
}

void TellWidth() {
  winsize size = {};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return;
  setenv(sim::kColumnsVariable, absl::StrCat(size.ws_col).c_str(), 1);
}

std::string Paint(Verdict verdict, std::string_view text, bool colour) {
  const std::string plain(text);
  if (!colour) return plain;
  const char* code = "\x1b[31m";                               // red: a failure
  if (verdict == Verdict::kPass) code = "\x1b[32m";            // green
  if (verdict == Verdict::kSkip) code = "\x1b[2m";             // faint
  if (verdict == Verdict::kFrameworkFault) code = "\x1b[33m";  // yellow: a framework fault
  return absl::StrCat(code, plain, "\x1b[0m");
}

ProgressBar::ProgressBar(int runs, std::string unit)
    : runs_(runs),
      unit_(std::move(unit)),
      terminal_(isatty(STDERR_FILENO) == 1),
      start_(absl::Now()),
      last_(start_) {}

void ProgressBar::Update(int done, std::optional<int> failed, std::string_view now_running) {
  if (!IsDue()) return;
  const std::string text =
      absl::StrFormat("%s of %s%s, %.0f s, %s", WithCommas(done), Plural(runs_, unit_),
                      failed ? absl::StrCat(", ", *failed, " failed") : "",
                      absl::ToDoubleSeconds(last_ - start_), std::string(now_running));
  if (!terminal_) return Show(text);
  const int full = static_cast<int>(int64_t{kBarWidth} * std::min(done, runs_) / runs_);
  Show("[" + std::string(full, '=') + std::string(kBarWidth - full, ' ') + "] " + text);
}

void ProgressBar::ShowWork(std::string_view work) {
  if (!IsDue()) return;
  Show(absl::StrFormat("%s, %.0f s", std::string(work), absl::ToDoubleSeconds(last_ - start_)));
}

bool ProgressBar::IsDue() {
  const absl::Time now = absl::Now();
  if (now - last_ < (terminal_ ? kRedraw : kPlainLine)) return false;
  last_ = now;
  return true;
}

void ProgressBar::Show(const std::string& text) {
  std::fprintf(stderr, terminal_ ? "\r\x1b[K%.78s" : "%s\n", text.c_str());
  std::fflush(stderr);
  shown_ = terminal_;
}

void ProgressBar::Clear() {
  if (!shown_) return;
  std::fprintf(stderr, "\r\x1b[K");
  std::fflush(stderr);
  shown_ = false;
}

}  // namespace runner
