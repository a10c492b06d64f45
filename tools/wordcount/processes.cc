// Part of Raftlab, under the MIT License (see LICENSE).

#include "wordcount/processes.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <map>
#include <memory>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "labgob/labgob.h"
#include "wordcount/link.h"
#include "wordcount/machine_process.h"

namespace wordcount {
namespace {

using mapreduce::kCoordinatorNode;

// A call to a dead process fails after this time, so that its caller does not spin.
constexpr int kLookMillis = 50;

volatile std::sig_atomic_t g_is_interrupted = 0;

class Processes {
 public:
  Processes() = default;
  Processes(const Processes&) = delete;
  Processes& operator=(const Processes&) = delete;
  ~Processes() {
    for (const Process& process : processes_) {
      if (process.link == nullptr) continue;
      kill(process.id, SIGKILL);
      waitpid(process.id, nullptr, 0);
    }
  }

  absl::Status Start(const MachineSetup& setup, const Folder& folder) {
    int sockets[2];
    const bool has_sockets = socketpair(AF_UNIX, SOCK_STREAM, 0, sockets) == 0;
    const pid_t id = has_sockets ? fork() : -1;
    if (id < 0)
      return absl::UnavailableError(absl::StrCat("cannot start a process: ", strerror(errno)));
    if (id == 0) {
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      signal(SIGINT, SIG_IGN);
      signal(SIGTERM, SIG_DFL);
      dup2(STDERR_FILENO, STDOUT_FILENO);  // the program's own text is no part of the result
      close(sockets[0]);
      processes_.clear();
      RunMachine(setup, folder, sockets[1]);
    }
    close(sockets[1]);
    processes_.push_back({id, std::make_unique<Link>(sockets[0])});
    return absl::OkStatus();
  }

  absl::Status Run() {
    while (!is_done_) {
      std::vector<pollfd> interests;
      for (const Process& process : processes_) {
        if (process.link != nullptr) interests.push_back(process.link->Interest());
      }
      poll(interests.data(), interests.size(), kLookMillis);
      if (g_is_interrupted != 0) return absl::CancelledError("interrupted");
      for (sim::NodeId node = 0; node < std::ssize(processes_) && !is_done_; ++node) {
        if (absl::Status status = Serve(node); !status.ok()) return status;
      }
      LoseCallsToTheDead();
    }
    return absl::OkStatus();
  }

 private:
  struct Process {
    pid_t id = 0;
    std::unique_ptr<Link> link;  // null when the process has ended
  };
  struct OpenCall {
    sim::NodeId from = 0;
    sim::NodeId to = 0;
    uint64_t id = 0;  // the caller's number for it
    absl::Time sent;
  };

  bool IsAlive(sim::NodeId node) const {
    return node >= 0 && node < std::ssize(processes_) && processes_[node].link != nullptr;
  }
  void Send(sim::NodeId node, const Letter& letter) {
    if (IsAlive(node)) processes_[node].link->Send(letter);
  }

  absl::Status Serve(sim::NodeId node) {
    if (!IsAlive(node)) return absl::OkStatus();
    for (Letter& letter : processes_[node].link->Exchange()) {
      if (letter.kind == Letter::Kind::kReturned) {
        is_done_ = is_done_ || node == kCoordinatorNode;
      } else if (letter.kind == Letter::Kind::kRequest) {
        calls_[++last_call_] = {node, letter.to, letter.id, absl::Now()};
        letter.id = last_call_;
        Send(letter.to, letter);
      } else if (const auto call = calls_.extract(letter.id); !call.empty()) {
        letter.id = call.mapped().id;
        Send(call.mapped().from, letter);
      }
    }
    return processes_[node].link->is_open() ? absl::OkStatus() : Bury(node);
  }

  absl::Status Bury(sim::NodeId node) {
    int status = 0;
    waitpid(processes_[node].id, &status, 0);
    processes_[node].link = nullptr;
    const int number = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    if (node == kCoordinatorNode || (number != SIGKILL && number != SIGTERM)) {
      const std::string how = number == 0 ? "" : absl::StrCat(" (", strsignal(number), ")");
      return absl::AbortedError(
          absl::StrCat("the job cannot continue: ", NameOf(node), " has ended", how));
    }
    absl::FPrintF(stderr, "wordcount: %s was killed\n", NameOf(node));
    const bool has_worker = std::any_of(processes_.begin() + 1, processes_.end(),
                                        [](const Process& other) { return other.link != nullptr; });
    return has_worker ? absl::OkStatus()
                      : absl::AbortedError("the job cannot continue: no worker is left");
  }

  void LoseCallsToTheDead() {
    const absl::Time early = absl::Now() - absl::Milliseconds(kLookMillis);
    std::erase_if(calls_, [&](const auto& entry) {
      const OpenCall& call = entry.second;
      if (IsAlive(call.to) || call.sent > early) return false;
      Send(call.from, {.kind = Letter::Kind::kLost, .id = call.id});
      return true;
    });
  }

  std::vector<Process> processes_;  // by machine
  std::map<uint64_t, OpenCall> calls_;
  uint64_t last_call_ = 0;
  bool is_done_ = false;
};

}  // namespace

void CatchInterruptions() {
  struct sigaction action = {};  // without SA_RESTART, so that a read from a terminal ends too
  action.sa_handler = [](int) { g_is_interrupted = 1; };
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaction(number, &action, nullptr);
}

absl::Status RunJob(const JobSetup& setup, const Folder& folder) {
  Processes processes;
  for (sim::NodeId node = 0; node <= setup.workers; ++node) {
    const MachineSetup machine{
        .library = setup.library,
        .image = {.node = node,
                  .servers = 1 + setup.workers,
                  .config = node == kCoordinatorNode ? labgob::Encode(setup.job) : ""},
        .map_delay = setup.map_delay};
    if (absl::Status status = processes.Start(machine, folder); !status.ok()) return status;
  }
  return processes.Run();
}

}  // namespace wordcount
