// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/command/cluster.h"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "serve/command/banner.h"
#include "serve/command/console.h"
#include "serve/command/server_process.h"
#include "serve/events.h"
#include "serve/live_page.h"
#include "serve/say.h"
#include "sim/check.h"

namespace serve {
namespace {

constexpr int kLooksForLeader = 25;  // five a second
// Real-time signals wait in a queue, so none is lost if several servers come back at once.
const int kRestartSignal = SIGRTMIN;

class Cluster {
 public:
  Cluster(const Options& options, const Lab& lab, const DataFolder& data)
      : options_(options), lab_(lab), data_(data) {
    sigemptyset(&signals_);
    for (const int signal : {SIGINT, SIGTERM, SIGCHLD, kRestartSignal})
      sigaddset(&signals_, signal);
    sigprocmask(SIG_BLOCK, &signals_, nullptr);
  }

  int Run() {
    if (options_.page) StartPage();
    for (int i = 0; i < std::ssize(lab_.server_configs); ++i) {
      if (options_.IsHere(i) && std::ranges::count(options_.without, i) == 0) Start(i, false);
    }
    for (int looks = 1;; ++looks) {
      const timespec soon{.tv_sec = 0, .tv_nsec = 200'000'000};
      siginfo_t signal{};
      const int number = sigtimedwait(&signals_, &signal, told_ ? nullptr : &soon);
      if (number == SIGINT || number == SIGTERM) return Stop(0);
      if (number == kRestartSignal) Restart(signal.si_value.sival_int);
      if (number == SIGCHLD && !Reap()) return Stop(kFault);
      if (!told_) told_ = TellHowToUse(options_, lab_, data_, processes_, page_address_);
      if (!told_ && looks == kLooksForLeader) TellWhyNoLeader(options_, processes_);
    }
  }

 private:
  // As fork(). The child ends with this process.
  pid_t Fork() const {
    const pid_t parent = getpid();
    const pid_t process = fork();
    SIM_CHECK(process >= 0, "no more processes");
    if (process != 0) return process;
    sigprocmask(SIG_UNBLOCK, &signals_, nullptr);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) _exit(kFault);
    return 0;
  }

  void Start(int server, bool comes_back) {
    const pid_t process = Fork();
    if (process == 0) {
      std::exit(RunServer(options_, lab_, data_,
                          {.server = server, .page = events_[1], .comes_back = comes_back}));
    }
    processes_[server] = process;
  }

  // The live page has a process of its own.
  void StartPage() {
    SIM_CHECK(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, events_) == 0,
              "no more open files");
    const pid_t cluster = getpid();
    const std::string token = MakePageToken();
    page_address_ = PageAddress(options_.port + kPagePort, token);
    page_ = Fork();
    if (page_ != 0) return;
    LivePage page = {.port = options_.port + kPagePort,
                     .events = events_[0],
                     .token = token,
                     .server_groups = lab_.server_groups,
                     .command =
                         [this](int server, const std::string& command) {
                           TellServer(options_.ForClients(server), command);
                         },
                     .restart = [cluster](int server) { AskToRestart(cluster, server); }};
    page.server_groups.resize(lab_.server_configs.size());
    try {
      ServePage(page);
    } catch (const boost::system::system_error& error) {
      Say(absl::StrCat("cannot open port ", page.port, " for the page: ", error.code().message(),
                       "."));
    }
    std::exit(kFault);
  }

  void Restart(int server) {
    const std::string name = ServerName(server);
    const auto servers = static_cast<int>(lab_.server_configs.size());
    if (server >= servers) {
      return Say(
          absl::StrCat("there is no ", name, ": the last one is ", ServerName(servers - 1), "."));
    }
    if (!options_.IsHere(server)) {
      return Say(
          absl::StrCat(name, " belongs to ", options_.HostOf(server), ": run the command there."));
    }
    if (processes_.contains(server)) return Say(name + " is running.");
    Start(server, true);
  }

  // Removes the servers that have ended. False if one could not even begin, and has said why.
  bool Reap() {
    int status = 0;
    for (pid_t process = 0; (process = waitpid(-1, &status, WNOHANG)) > 0;) {
      if (process == page_) {
        page_ = -1;
        if (!told_) return false;
        Say("the page has ended.");
        continue;
      }
      const auto ended = std::ranges::find(processes_, process, &Processes::value_type::second);
      if (ended == processes_.end()) continue;
      const int server = ended->first;
      processes_.erase(ended);
      if (!told_ && (WIFEXITED(status) || processes_.empty())) return false;
      EventLog(server, events_[1]).Tell({.kind = Event::Kind::kEnded});
      Say(absl::StrCat(ServerName(server), " has ended",
                       WIFSIGNALED(status) ? ", killed by a signal" : "",
                       ". Bring it back with:  ", options_.RestartCommand(server)));
    }
    return true;
  }

  int Stop(int exit_code) {
    for (const auto& [server, process] : processes_) kill(process, SIGKILL);
    if (page_ > 0) kill(page_, SIGKILL);
    while (wait(nullptr) > 0) {
    }
    return exit_code;
  }

  const Options& options_;
  const Lab& lab_;
  const DataFolder& data_;
  sigset_t signals_;
  Processes processes_;
  pid_t page_ = -1;
  std::string page_address_;
  int events_[2] = {-1, -1};  // the page reads from the first, and servers write to the second
  bool told_ = false;         // how to use the cluster
};

}  // namespace

int RunCluster(const Options& options, const Lab& lab, const DataFolder& data) {
  return Cluster(options, lab, data).Run();
}

bool AskToRestart(pid_t cluster, int server) {
  return sigqueue(cluster, kRestartSignal, {.sival_int = server}) == 0;
}

}  // namespace serve
