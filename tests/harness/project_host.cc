// Part of Raftlab, under the MIT License (see LICENSE).
//
// The host of a project that uses Raftlab as a library. Its servers run in the run's own process.
// Such a project has no ./lab, and its sources may be anywhere.

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <unistd.h>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "report/gdb_frames.h"
#include "sim/border.h"
#include "sim/limits.h"
#include "sim/world/symbolize.h"
#include "tests/harness/detector_rules.h"
#include "tests/harness/host.h"
#include "tests/harness/real_files.h"
#include "tests/harness/runner.h"

// The project's program, which boots on each machine.
extern "C" void raftlab_program(const sim::BootImage& image);

namespace tests {
namespace {

constexpr char kLimitsHelp[] = R"(
With each of these:
  --gdb                  with --replay: in the debugger
  --stack-kib N          the stack of each fiber (default 256)
  --virtual-seconds N    the longest run (default 120)
  --cpu-seconds N        the processor time of a run (default 40)
  --memory-mib N         the memory of a run (default: no limit)
)";
[[maybe_unused]] const bool has_help = (HelpOfHost() = kLimitsHelp, true);

// The flags that a replay must repeat.
std::string& LimitFlags() {
  static auto* flags = new std::string;
  return *flags;
}

// Removes the flag, and returns a complaint if its value is bad.
std::string TakeLimit(const std::string& flag, int64_t least, int64_t* limit,
                      std::vector<std::string>* arguments) {
  constexpr int64_t kMost = 1'000'000;
  const auto place = std::ranges::find(*arguments, flag);
  if (place == arguments->end()) return "";
  if (place + 1 == arguments->end() || !absl::SimpleAtoi(place[1], limit) || *limit < least ||
      *limit > kMost) {
    return absl::StrCat(flag, " needs a whole number from ", least, " to ", kMost);
  }
  absl::StrAppend(&LimitFlags(), " ", flag, " ", *limit);
  arguments->erase(place, place + 2);
  return "";
}

// The name of this program as one word for a shell.
std::string QuotedProgram() {
  constexpr char kPlain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+./";
  std::string name = program_invocation_name;
  if (name.find_first_not_of(kPlain) == std::string::npos) return name;
  return absl::StrCat("'", absl::StrReplaceAll(name, {{"'", "'\\''"}}), "'");
}

// Replaces this process by gdb, with the same arguments. Returns only if that fails.
void BecomeDebugger(const std::vector<std::string>& arguments) {
  std::vector<const char*> command = {
      "gdb", "-q", "-ex", sim::kFoldFramesInGdb, "--args", program_invocation_name, "--no-fork"};
  for (const std::string& argument : arguments) command.push_back(argument.c_str());
  command.push_back(nullptr);
  execvp(command[0], const_cast<char* const*>(command.data()));
}

}  // namespace

std::unique_ptr<sim::Host> MakeHost(sim::World& world) {
  return std::make_unique<sim::LocalHost>(world.host_options(), &raftlab_program);
}

std::string PrepareHosts(std::vector<std::string>* arguments) {
  if (std::erase(*arguments, "--gdb") > 0) {
    BecomeDebugger(*arguments);
    return "--gdb needs the debugger gdb, which is not installed";
  }
  sim::RunLimits& limits = sim::g_limits;
  for (const std::string& complaint :
       {TakeLimit("--stack-kib", 64, &limits.stack_kib, arguments),
        TakeLimit("--virtual-seconds", 1, &limits.virtual_seconds, arguments),
        TakeLimit("--cpu-seconds", 1, &limits.cpu_seconds, arguments),
        TakeLimit("--memory-mib", 1, &limits.memory_mib, arguments)}) {
    if (!complaint.empty()) return complaint;
  }
  limits.stack_kib = (limits.stack_kib + 63) / 64 * 64;  // whole pages on each processor
  RaceIsRule() = false;  // a project's tests decide for themselves what fails
  ReplayWords() = QuotedProgram() + " --replay";
  sim::ShowSourcesOfOtherProjects();
  WatchRealFiles("sim::SaveState and BootImage::state (sim/save_state.h)");
  if (std::ranges::count(*arguments, "--html") > 0) arguments->emplace_back("--variables");
  return "";
}

void ReleaseHosts() {}

std::string HostFlag() { return LimitFlags(); }

}  // namespace tests
