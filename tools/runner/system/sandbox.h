// Part of Raftlab, under the MIT License (see LICENSE).
//
// Keeps programs that process a student's files apart from the machine. A sandbox turns a program
// and its limits into a longer command, and run_limited.h runs this command.
//
// In bubblewrap, a program sees only the files of its spec, its own processes and a private /tmp.
// It has no network and no capabilities, and cannot gain privileges or make user namespaces. If the
// tool runs as root, the program runs as kSandboxUser, because root ignores the limit on processes.
// That user must therefore be able to read the spec's files, as it can in a ScratchFolder.

#ifndef RAFTLAB_RUNNER_SYSTEM_SANDBOX_H_
#define RAFTLAB_RUNNER_SYSTEM_SANDBOX_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "runner/system/files.h"

namespace runner {

// A value of 0 means no limit.
struct SandboxLimits {
  absl::Duration cpu = absl::Seconds(60);   // per process, in whole seconds
  absl::Duration wall = absl::Seconds(90);  // for all processes together
  int64_t memory_bytes = 0;                 // address space per process; 0 for sanitizers
  int64_t file_bytes = int64_t{64} << 20;   // per file
  int64_t tmp_bytes = int64_t{256} << 20;   // for all files in the private /tmp
  int processes = 64;
  int open_files = 64;
  int64_t output_bytes = 64 << 10;  // the rest is read and dropped
};

// A file or folder of this machine, and its path inside the sandbox.
struct SandboxBind {
  std::string host;
  std::string inside;
};

struct SandboxSpec {
  std::vector<SandboxBind> read_only;  // in addition to /usr
  std::vector<SandboxBind> writable;   // GiveToSandbox() makes a folder writable
  std::string working_folder = "/tmp";
  std::vector<std::pair<std::string, std::string>> environment;  // complete, except for PATH
  bool devices = false;  // a small /dev instead of /dev/null alone
  bool proc = false;     // a /proc that shows the sandbox
};

class Sandbox {
 public:
  enum class Kind {
    kBubblewrap,
    kNone,  // only limits, and no root: the program sees the user's files and network
  };

  explicit Sandbox(Kind kind) : kind_(kind) {}

  Kind kind() const { return kind_; }

  // Returns the command that runs `program`: a path inside, or a name in /usr/bin, and arguments.
  std::vector<std::string> Command(const SandboxSpec& spec, const SandboxLimits& limits,
                                   const std::vector<std::string>& program) const;

  // Returns the program's own path for a file that the spec places at `inside`. Without a sandbox,
  // this is the path on the host.
  std::string PathOf(const SandboxSpec& spec, const std::string& inside) const;

 private:
  Kind kind_;
};

struct FoundSandbox {
  Sandbox sandbox;
  std::string warning;  // why there is no protection, in one sentence; empty if there is
  std::string cure;     // instructions for a repair, in whole sentences
};

// One sentence about the user that runs student code without bubblewrap, and about what it can read.
std::string NoSandboxNotice();

// Returns bubblewrap if a first run shows that it works on this machine.
FoundSandbox FindSandbox();

// An error for which no student is to blame. `cause` is a sentence without its end.
absl::Status MachineFault(const std::string& cause);

// Runs a trusted `program` in the sandbox. Returns a MachineFault if it fails, with the first line of
// its output. `what` begins that sentence, as in "the compiler does not work".
absl::Status TryInSandbox(const Sandbox& sandbox, const SandboxSpec& spec, SandboxLimits limits,
                          const std::vector<std::string>& program, const std::string& what);

// From now on, no sandbox of this process or its forks shows this file or folder, even if it lies
// below /usr or another visible folder. Only a bind of a spec can show a part of it. Links are followed,
// and a path that leads nowhere is ignored.
void HideFromSandbox(const std::string& path);

// Makes a new, empty folder writable for sandboxed programs.
absl::Status GiveToSandbox(const std::string& folder);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_SANDBOX_H_
