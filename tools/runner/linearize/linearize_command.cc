// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab linearize` is a separate program, because only this command needs the checker.

#include <cerrno>
#include <cstring>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "command_line/arguments.h"
#include "command_line/last_resort.h"
#include "runner/linearize/linearize.h"
#include "runner/results/terminal.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

struct LinearizeOptions {
  std::string file;
  std::string format;     // empty: detected from the file
  std::string model;      // empty: named by the file
  std::string html;       // the output file
  std::string max_steps;  // limit of the search
  JepsenOptions jepsen;
};

absl::StatusOr<std::string> ReadHistory(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::stringstream text;
  // A folder can be opened, but not read.
  if (file && file.peek() != std::ifstream::traits_type::eof()) text << file.rdbuf();
  if (file.is_open() && !file.bad() && (file || file.eof())) return text.str();
  return absl::InvalidArgumentError(
      absl::StrCat(path, " cannot be read: ", std::strerror(errno), "."));
}

absl::StatusOr<Linearization> LinearizeAsTold(const LinearizeOptions& options) {
  linearizability::Limits limits{.wants_order = true};
  if (!options.max_steps.empty() &&
      (!absl::SimpleAtoi(options.max_steps, &limits.max_steps) || limits.max_steps == 0)) {
    return absl::InvalidArgumentError(
        absl::StrCat("--max-steps ", options.max_steps,
                     ": the number of search steps must be a positive integer, as in 50000000."));
  }
  ASSIGN_OR_RETURN(const std::string history, ReadHistory(options.file));
  std::optional<OutputFile> page;
  if (!options.html.empty()) {
    RETURN_IF_ERROR(CheckIsNoInput("--html", options.html, {options.file}));
    ASSIGN_OR_RETURN(OutputFile opened, OutputFile::Open("--html", options.html));
    page.emplace(std::move(opened));
  }
  ASSIGN_OR_RETURN(Linearization result, Linearize(options.file, history, options.format,
                                                   options.model, limits, options.jepsen));
  if (page) RETURN_IF_ERROR(page->Write(result.html));
  return result;
}

void ReadOptions(command_line::Arguments& line, LinearizeOptions* options) {
  line.Read("FILE", &options->file);
  line.Read("--model", &options->model);
  line.Read("--format", &options->format);
  line.Read("--initial", &options->jepsen.initial);
  line.Read("--ignore-nil-reads", &options->jepsen.ignores_nil_reads);
  line.Read("--html", &options->html);
  line.Read("--max-steps", &options->max_steps);
}

int Main(int argc, char** argv) {
  command_line::InstallLastResort();
  command_line::Arguments line("linearize", {argv + 1, argv + argc});
  LinearizeOptions options;
  ReadOptions(line, &options);
  if (const absl::Status status = line.Check(); !status.ok()) return Complain(status);
  if (line.PrintHelpIfAsked()) return kPassed;
  const absl::StatusOr<Linearization> result = LinearizeAsTold(options);
  if (!result.ok()) return Complain(result.status());
  Print(PlainText(result->text));
  if (const absl::Status printed = CheckStandardOutput(); !printed.ok()) return Complain(printed);
  return result->verdict == linearizability::Verdict::kLegal ? kPassed : kFailed;
}

}  // namespace
}  // namespace runner

int main(int argc, char** argv) { return runner::Main(argc, argv); }
