// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab wordcount`: counts the words of real files with the student's coordinator and workers.

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "command_line/arguments.h"
#include "command_line/last_resort.h"
#include "wordcount/folder.h"
#include "wordcount/processes.h"
#include "wordcount/words.h"

namespace wordcount {
namespace {

namespace fs = std::filesystem;

// As in the other commands of ./lab.
enum ExitCode : uint8_t {
  kDone = 0,
  kFailed = 1,
  kWrongCommand = 2,
  kFault = 3,
  kInterrupted = 130
};

struct Options {
  std::vector<std::string> files;
  int workers = 3;
  int reduces = 10;
  int timeout = 10;
  int slow = 0;
};

void ReadOptions(command_line::Arguments& line, Options* options) {
  constexpr int kHour = 3600;
  line.Read("FILES", &options->files);
  line.Read("--workers", &options->workers, 1, 64);
  line.Read("--reduces", &options->reduces, 1, 1000);
  line.Read("--timeout", &options->timeout, 1, kHour);
  line.Read("--slow", &options->slow, 0, kHour);
}

ExitCode Complain(const absl::Status& status, ExitCode code) {
  const bool is_whole = status.message().back() == '?' || status.message().back() == '.';
  absl::FPrintF(stderr, "wordcount: %s%s\n", status.message(), is_whole ? "" : ".");
  return absl::IsCancelled(status) ? kInterrupted : code;
}

std::string FindLibrary() {
  const char* const build = std::getenv("RAFTLAB_BUILD");
  std::error_code ignored;
  const fs::path folder = build != nullptr
                              ? fs::path(build)
                              : fs::read_symlink("/proc/self/exe", ignored).parent_path() / "..";
  return folder / "mapreduce/libmapreduce_server.so";
}

ExitCode CountIn(const Folder& folder, const Options& options, std::string* counts) {
  const absl::StatusOr<std::vector<std::string>> inputs = AddInputs(options.files, folder);
  if (!inputs.ok()) return Complain(inputs.status(), kWrongCommand);
  const JobSetup setup{.library = FindLibrary(),
                       .job = {*inputs, options.reduces, int64_t{1000} * options.timeout},
                       .workers = options.workers,
                       .map_delay = absl::Seconds(options.slow)};
  if (const absl::Status status = RunJob(setup, folder); !status.ok())
    return Complain(status, kFailed);
  absl::StatusOr<std::string> lines = CollectCounts(folder, options.reduces);
  if (!lines.ok()) return Complain(lines.status(), kFailed);
  *counts = *std::move(lines);
  return kDone;
}

ExitCode Count(const Options& options) {
  if (options.slow >= options.timeout) {
    return Complain(absl::InvalidArgumentError("--slow must be less than --timeout"),
                    kWrongCommand);
  }
  CatchInterruptions();
  const char* const temporary = std::getenv("TMPDIR");
  std::string path =
      absl::StrCat(temporary != nullptr ? temporary : "/tmp", "/raftlab-words-XXXXXX");
  if (mkdtemp(path.data()) == nullptr) {
    return Complain(absl::UnavailableError("cannot make " + path + ": " + strerror(errno)), kFault);
  }
  std::string counts;
  const ExitCode code = CountIn(Folder(path), options, &counts);
  std::error_code ignored;
  fs::remove_all(path, ignored);
  if (std::fwrite(counts.data(), 1, counts.size(), stdout) == counts.size() &&
      fflush(stdout) == 0) {
    return code;
  }
  return Complain(absl::UnavailableError(absl::StrCat("cannot print: ", strerror(errno))), kFault);
}

ExitCode Main(int argc, char** argv) {
  command_line::InstallLastResort();
  command_line::Arguments line("wordcount", {argv + 1, argv + argc});
  Options options;
  ReadOptions(line, &options);
  if (const absl::Status status = line.Check(); !status.ok()) {
    return Complain(status, absl::IsInvalidArgument(status) ? kWrongCommand : kFault);
  }
  return line.PrintHelpIfAsked() ? kDone : Count(options);
}

}  // namespace
}  // namespace wordcount

int main(int argc, char** argv) { return wordcount::Main(argc, argv); }
