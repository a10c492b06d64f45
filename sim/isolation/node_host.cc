// Part of Raftlab, under the MIT License (see LICENSE).
//
//   node_host LIBRARY
//   node_host --try      only tries whether this machine can lock a process down (TryLockdown)
//
// Starts a process for each life of each node (node_process.h). The judge's requests come from
// descriptor kControlSocket. The sandbox of the node host holds only the system's libraries and
// LIBRARY, the student's code. The node host never loads LIBRARY. Every node's process begins as
// the same trusted code, locks itself down, and only then loads LIBRARY.

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <fcntl.h>
#include <poll.h>
#include <string>
#include <string_view>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/failure.h"
#include "sim/isolation/lockdown.h"
#include "sim/isolation/node_control.h"
#include "sim/isolation/node_process.h"
#include "sim/isolation/old_systems.h"
#include "sim/memory.h"
#include "sim/scheduler.h"
#include "sim/world/processor.h"

namespace sim {
namespace {

constexpr int kFirstFreeFile = kFramesOut + 1;
constexpr int kPreparedFibers = 8;  // enough for most lives

// The process of a node or of addr2line. `life` is its life pipe (node_control.h).
struct Watched {
  pid_t pid;
  int life;  // -1 after the process was killed
};

class NodeHost {
 public:
  explicit NodeHost(std::string library) : library_(std::move(library)), lockdown_(MakeLockdown()) {
    sigset_t ended;
    sigemptyset(&ended);
    sigaddset(&ended, SIGCHLD);
    sigprocmask(SIG_BLOCK, &ended, nullptr);
    children_ended_ = signalfd(-1, &ended, SFD_NONBLOCK | SFD_CLOEXEC);
    signal(SIGPIPE, SIG_IGN);
  }

  // Serves requests until the judge is gone.
  void Serve() {
    if (send(kControlSocket, "r", 1, MSG_NOSIGNAL) != 1) return;
    while (true) {
      std::vector<pollfd> wait = {{kControlSocket, POLLIN, 0}, {children_ended_, POLLIN, 0}};
      for (const Watched& child : watched_) wait.push_back({child.life, 0, 0});
      poll(wait.data(), wait.size(), -1);
      // The judge has closed its end of a life pipe: end that process.
      for (size_t i = 2; i < wait.size(); ++i) {
        if (wait[i].revents != 0) End(&watched_[i - 2]);
      }
      ReapEnded();
      if (wait[0].revents == 0) continue;
      NodeRequest request;
      int files[kMostRequestFiles];
      int file_count = 0;
      if (!ReceiveRequest(kControlSocket, &request, files, &file_count)) return EndAll();
      if (request.kind == NodeRequest::Kind::kNode && file_count == 4) {
        StartNode(request.cpu, files);
      } else if (request.kind == NodeRequest::Kind::kSymbols && file_count == 2) {
        StartSymbols(request.text, files);
      } else {
        // Some descriptors did not fit into this process. The judge sees the pipes close.
        for (int i = 0; i < file_count; ++i) close(files[i]);
      }
    }
  }

 private:
  void StartNode(int cpu, const int* files) {
    KeepOnProcessor(cpu);  // before the fork, so that the new process need not move
    const pid_t pid = fork();
    if (pid == 0) {
      UnblockSignals();
      TakeAsOutput(files[2]);
      dup2(files[2], STDERR_FILENO);
      MoveTo(kFramesIn, kFramesOut, files);
      CloseFrom(kFirstFreeFile);
      LiveAsNode(library_, lockdown_);
    }
    for (const int file : {files[0], files[1], files[2]}) close(file);
    Watch(pid, files[3]);
  }

  void StartSymbols(const std::string& arguments, const int* files) {
    const pid_t pid = fork();
    if (pid == 0) {
      UnblockSignals();
      TakeAsOutput(files[0]);
      dup2(open("/dev/null", O_WRONLY), STDERR_FILENO);
      CloseFrom(kControlSocket);
      const rlimit seconds{.rlim_cur = 10, .rlim_max = 10};
      setrlimit(RLIMIT_CPU, &seconds);
      std::vector<std::string> words = absl::StrSplit("addr2line " + arguments, ' ');
      std::vector<char*> argv;
      for (std::string& word : words) argv.push_back(word.data());
      argv.push_back(nullptr);
      execvp(argv[0], argv.data());
      _exit(127);
    }
    close(files[0]);
    Watch(pid, files[1]);
  }

  // A pid of -1 means that fork failed. The judge sees the pipe close.
  void Watch(pid_t pid, int life) {
    if (pid > 0) {
      watched_.push_back({pid, life});
    } else {
      close(life);
    }
  }

  void ReapEnded() {
    signalfd_siginfo signal;
    while (read(children_ended_, &signal, sizeof(signal)) > 0) {
    }
    int status = 0;
    while (true) {
      const pid_t pid = waitpid(-1, &status, WNOHANG);
      if (pid <= 0) return;
      for (size_t i = 0; i < watched_.size(); ++i) {
        if (watched_[i].pid != pid) continue;
        if (watched_[i].life >= 0) {
          // The write fails if the judge has closed its end.
          [[maybe_unused]] const ssize_t told = write(watched_[i].life, &status, sizeof(status));
          close(watched_[i].life);
        }
        watched_.erase(watched_.begin() + static_cast<ptrdiff_t>(i));
        break;
      }
    }
  }

  void EndAll() {
    for (const Watched& child : watched_) kill(child.pid, SIGKILL);
    while (wait(nullptr) > 0) {
    }
  }

  static void End(Watched* child) {
    kill(child->pid, SIGKILL);
    close(child->life);
    child->life = -1;
  }

  // The judge shares this open file, and learns the ID of this process from the file's owner
  // (HostedProcess). The kernel translates the ID from the sandbox's PID namespace, and the system
  // call filter keeps a server from changing the owner.
  static void TakeAsOutput(int file) {
    fcntl(file, F_SETOWN, getpid());
    dup2(file, STDOUT_FILENO);
  }

  // Copies first, because `files` may already use the numbers `in` and `out`.
  static void MoveTo(int in, int out, const int* files) {
    const int copy_in = fcntl(files[0], F_DUPFD, kFirstFreeFile);
    const int copy_out = fcntl(files[1], F_DUPFD, kFirstFreeFile);
    dup2(copy_in, in);
    dup2(copy_out, out);
  }

  static void UnblockSignals() {
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, nullptr);
    signal(SIGPIPE, SIG_IGN);
  }

  const std::string library_;
  const Lockdown lockdown_;
  int children_ended_ = -1;
  std::vector<Watched> watched_;
};

}  // namespace
}  // namespace sim

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fprintf(stderr, "node_host needs the path of the students' shared object\n");
    return 2;
  }
  // The first backtrace loads a library, which a node's process could not do.
  sim::CaptureBacktrace();
  // A server cannot read the files of time zones. With this zone, neither glibc nor Abseil needs one later.
  setenv("TZ", "UTC", 1);
  tzset();
  // Prepared once, for all lives.
  sim::GuardMemory();
  sim::PrepareFibers(sim::kPreparedFibers);
  if (std::string_view(argv[1]) == "--try") _exit(sim::TryLockdown(sim::MakeLockdown()) ? 0 : 3);
  sim::NodeHost(argv[1]).Serve();
  _exit(0);
}
