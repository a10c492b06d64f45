// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab serve`: the student's service as real processes, for real clients. The first process starts
// one for each server and watches them.

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include <CLI/CLI.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/ip/host_name.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "serve/events.h"
#include "serve/lab.h"
#include "serve/live_page.h"
#include "serve/redis/port.h"
#include "serve/say.h"
#include "serve/server.h"
#include "sim/check.h"

namespace serve {
namespace {

namespace fs = std::filesystem;

constexpr int kPeerPorts = 1000;  // above the port for clients
constexpr int kPagePort = 900;
constexpr int kLooksForLeader = 25;  // five a second
constexpr int kWrongUse = 2;
constexpr int kFault = 3;
// Real-time signals wait in a queue, so none is lost if several servers come back at once.
const int kRestartSignal = SIGRTMIN;

// The folder of this program.
fs::path Here() { return fs::canonical("/proc/self/exe").parent_path(); }

struct Options {
  int lab = 3;
  int servers = 3;  // with lab 4: in each group
  int port = 7000;
  std::vector<std::string> hosts;
  int self = -1;
  int restart = -1;
  int one = -1;  // this process is that server
  bool fresh = false;
  bool page = false;
  std::string data = Here() / "disks";
};

std::string Name(int server) { return absl::StrCat("n", server); }
std::string FolderOf(const Options& options, int server) {
  return absl::StrCat(options.data, "/lab", options.lab, "/", Name(server));
}
// With --hosts, the servers go round the machines.
size_t MachineOf(const Options& options, int server) {
  return static_cast<size_t>(server) % options.hosts.size();
}
std::string HostOf(const Options& options, int server) {
  return options.hosts.empty() ? "127.0.0.1" : options.hosts[MachineOf(options, server)];
}
bool IsHere(const Options& options, int server) {
  return options.self < 0 || MachineOf(options, server) == static_cast<size_t>(options.self);
}
Address ForClients(const Options& options, int server) {
  return {HostOf(options, server), options.port + server};
}
Address ForServers(const Options& options, int server) {
  Address address = ForClients(options, server);
  address.port += kPeerPorts;
  return address;
}

// `page` is the socket of the live page, or -1.
int RunServer(const Options& options, const Lab& lab, int page, bool comes_back) {
  SetSpeaker(Name(options.one));
  auto disk = Disk::Open(FolderOf(options, options.one));
  if (!disk.ok()) {
    Say(std::string(disk.status().message()));
    return kFault;
  }
  Server::Options given = {
      .library = Here() / absl::StrCat("../", lab.folder, "/lib", lab.folder, "_server.so"),
      .self = options.one,
      .server_config = lab.server_configs[static_cast<size_t>(options.one)],
      .page = page,
      .on_event = lab.on_event};
  for (size_t i = 0; i < lab.server_configs.size(); ++i) {
    given.servers.push_back(ForServers(options, static_cast<int>(i)));
  }
  // Only other machines need more than the loopback interface.
  given.interface = options.hosts.empty() ? "127.0.0.1" : "0.0.0.0";
  const Address clients = {given.interface, ForClients(options, options.one).port};
  signal(SIGPIPE, SIG_IGN);  // a student's process that has ended is reported
  try {
    boost::asio::io_context io(1);
    Server server(&io, std::move(given), *std::move(disk));
    Commands commands;
    AddCommands(lab, &server, &commands);
    const RedisPort port(Listen(&io, clients), &commands);
    if (comes_back) Say("comes back from its disk.");  // not sooner: clients can connect now
    io.run();
  } catch (const boost::system::system_error& error) {
    Say(absl::StrCat("cannot open port ", clients.port, " or ", clients.port + kPeerPorts, ": ",
                     error.code().message(),
                     ". Another cluster may have it: stop that, or give another --port."));
    return kFault;
  }
  return 0;
}

// Gives a command to a server, as a person would type it.
boost::asio::ip::tcp::socket Type(boost::asio::io_context* io, const Address& address,
                                  const std::string& command) {
  boost::asio::ip::tcp::socket socket(*io);
  boost::asio::connect(socket, boost::asio::ip::tcp::resolver(*io).resolve(
                                   address.host, absl::StrCat(address.port)));
  boost::asio::write(socket, boost::asio::buffer(command + "\r\n"));
  return socket;
}

// The same, and returns the reply, or nothing if the server is not there yet.
std::string Ask(const Address& address, const std::string& command) {
  try {
    boost::asio::io_context io;
    boost::asio::ip::tcp::socket socket = Type(&io, address, command);
    std::string text;
    const auto until = command == "INFO" ? "\n\r\n" : "\r\n";
    boost::asio::read_until(socket, boost::asio::dynamic_buffer(text), until);
    return text;
  } catch (const boost::system::system_error&) {
    return "";
  }
}

// The servers that have these words in their line of the reply to INFO.
std::vector<int> ServersWith(const std::string& words, const std::string& info) {
  std::vector<int> servers;
  for (const absl::string_view line : absl::StrSplit(info, '\n')) {
    if (absl::StrContains(line, words))
      servers.push_back(std::atoi(std::string(line.substr(1)).c_str()));
  }
  return servers;
}

// Starts the servers, tells what to do with them, and watches them until an interrupt.
class Cluster {
 public:
  Cluster(const Options& options, Lab lab) : options_(options), lab_(std::move(lab)) {
    sigemptyset(&signals_);
    for (const int signal : {SIGINT, SIGTERM, SIGCHLD, kRestartSignal})
      sigaddset(&signals_, signal);
    sigprocmask(SIG_BLOCK, &signals_, nullptr);
  }

  int Run() {
    if (options_.page) StartPage();
    for (int i = 0; i < static_cast<int>(lab_.server_configs.size()); ++i) {
      if (IsHere(options_, i)) Start(i, false);
    }
    for (int looks = 1;; ++looks) {
      const timespec soon{.tv_sec = 0, .tv_nsec = 200'000'000};
      siginfo_t signal{};
      const int number = sigtimedwait(&signals_, &signal, told_ ? nullptr : &soon);
      if (number == SIGINT || number == SIGTERM) return Stop();
      if (number == kRestartSignal) Restart(signal.si_value.sival_int);
      if (number == SIGCHLD && !Reap()) return Stop(), kFault;
      if (!told_) told_ = Tell();
      if (!told_ && looks == kLooksForLeader) TellWhyNoLeader();
    }
  }

 private:
  void Start(int server, bool comes_back) {
    const pid_t process = fork();
    if (process == 0) {
      sigprocmask(SIG_UNBLOCK, &signals_, nullptr);
      prctl(PR_SET_PDEATHSIG, SIGKILL);  // no server may outlive the lock on its disk
      Options one = options_;
      one.one = server;
      std::exit(RunServer(one, lab_, events_[1], comes_back));
    }
    processes_[process] = server;
  }

  // The live page has a process of its own.
  void StartPage() {
    SIM_CHECK(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, events_) == 0,
              "no more open files");
    const pid_t cluster = getpid();
    page_ = fork();
    if (page_ != 0) return;
    sigprocmask(SIG_UNBLOCK, &signals_, nullptr);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    LivePage page = {
        .port = options_.port + kPagePort,
        .events = events_[0],
        .server_groups = lab_.server_groups,
        .command =
            [this](int server, const std::string& command) {
              boost::asio::io_context io;
              Type(&io, ForClients(options_, server), command);
            },
        .restart =
            [cluster](int server) { sigqueue(cluster, kRestartSignal, {.sival_int = server}); }};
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
    const auto servers = static_cast<int>(lab_.server_configs.size());
    if (server >= servers)
      return Say(
          absl::StrCat("there is no ", Name(server), ": the last one is ", Name(servers - 1), "."));
    for (const auto& [process, running] : processes_) {
      if (running == server) return Say(Name(server) + " is running.");
    }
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
      const int server = processes_[process];
      processes_.erase(process);
      if (!told_ && (WIFEXITED(status) || processes_.empty())) return false;
      EventLog(server, events_[1]).Tell({.kind = Event::Kind::kEnded});
      Say(absl::StrCat(Name(server), " has ended",
                       WIFSIGNALED(status) ? ", killed by a signal" : "",
                       ". Bring it back with:  ", "./lab serve --restart ", server));
    }
    return true;
  }

  // Prints what one can type, as soon as every Raft has a leader.
  bool Tell() const {
    const Address first = ForClients(options_, processes_.begin()->second);
    const std::vector<int> leaders = ServersWith(": leader", Ask(first, "INFO"));
    const std::set<std::string> rafts(lab_.server_groups.begin(), lab_.server_groups.end());
    if (leaders.size() < std::max<size_t>(1, rafts.size())) return false;
    if (is_new_ && options_.self <= 0) {
      for (const Words& words : lab_.begin) Ask(first, absl::StrJoin(words, " "));
    }
    const auto line = [](const std::string& command, const std::string& what) {
      return absl::StrFormat("  %-28s  %s\n", command, what);
    };
    std::string text = absl::StrCat(
        "\nYour servers run: ", lab_.server_configs.size(), " processes. In another terminal:\n\n",
        line(absl::StrCat("redis-cli -p ", first.port, " ", lab_.example), "any server will do"),
        line(absl::StrCat("redis-cli -p ", first.port, " info"), "roles and terms"),
        line(absl::StrCat("redis-cli -p ", first.port, " commands"), "all commands"));
    for (const auto& [process, server] : processes_) {
      if (server != leaders.back()) continue;
      text += line(absl::StrCat("kill -9 ", process),
                   absl::StrCat(Name(server), ", a leader; the others go on"));
      text += line(absl::StrCat("./lab serve --restart ", server), "it comes back from its disk");
    }
    if (options_.page) {
      text += line(absl::StrCat("http://127.0.0.1:", options_.port + kPagePort),
                   "in a browser: the servers as they work");
    }
    std::fputs(absl::StrCat(text, "\nCtrl-C stops all of them. What they have saved stays in ",
                            options_.data, ".\n\n")
                   .c_str(),
               stderr);
    if (!options_.hosts.empty()) TellOfMissing();
    return true;
  }

  // Names the servers that do not answer. False if there are none.
  bool TellOfMissing() const {
    const std::string info = Ask(ForClients(options_, processes_.begin()->second), "INFO");
    std::vector<std::string> missing;
    for (const int server : ServersWith(": no answer", info)) {
      const Address address = ForServers(options_, server);
      missing.push_back(absl::StrCat(Name(server), " at ", address.host, ":", address.port));
    }
    if (missing.empty()) return false;
    Say(absl::StrCat("no answer yet from ", absl::StrJoin(missing, " and "),
                     ": check the name, the firewall, and that ./lab serve runs there."));
    return true;
  }

  void TellWhyNoLeader() const {
    if (!TellOfMissing()) Say("the servers run, but they elect nobody. Does ./lab test 2A pass?");
  }

  int Stop() {
    for (const auto& [process, server] : processes_) kill(process, SIGKILL);
    if (page_ > 0) kill(page_, SIGKILL);
    while (wait(nullptr) > 0) {
    }
    return 0;
  }

  const Options options_;
  const Lab lab_;
  sigset_t signals_;
  const bool is_new_ = !fs::exists(FolderOf(options_, 0));  // nobody has saved anything
  std::map<pid_t, int> processes_;
  pid_t page_ = -1;
  int events_[2] = {-1, -1};  // the page reads from the first, and servers write to the second
  bool told_ = false;         // how to use the cluster
};

// Locks the folder of the disks until this process ends. Returns 0, or the process of a running
// cluster that has the lock. Several machines may share the folder, so each has its own lock.
pid_t LockDisks(const Options& options) {
  const std::string path = absl::StrCat(options.data, "/lock-", boost::asio::ip::host_name());
  const int file = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  struct flock lock = {.l_type = F_WRLCK};
  if (fcntl(file, F_SETLK, &lock) != 0) fcntl(file, F_GETLK, &lock);
  return lock.l_pid;
}

int AskToRestart(const Options& options) {
  const pid_t process = LockDisks(options);
  if (process > 0 && sigqueue(process, kRestartSignal, {.sival_int = options.restart}) == 0)
    return 0;
  Say("no cluster is running: ./lab serve starts one.");
  return kWrongUse;
}

int Main(int argc, char** argv) {
  Options options;
  CLI::App app("Runs your service as real processes, and real clients talk to it.", "./lab serve");
  std::string labs;
  for (const auto& [number, unused] : Labs()) {
    absl::StrAppend(&labs, labs.empty() ? "" : ", ", number);
  }
  app.add_option("--lab", options.lab,
                 absl::StrCat("the lab of the service: ", labs, " (default 3)"));
  app.add_option("--servers", options.servers, "how many (default 3); in lab 4: in each group")
      ->check(CLI::Range(1, 9));
  app.add_option("--port", options.port,
                 "the port of n0 for clients (default 7000); n1 has the next one")
      ->check(CLI::Range(1, 64'000));
  app.add_option(
         "--hosts", options.hosts,
         "spread the servers over these machines, as in ada,bob,eve; type the same command on "
         "each of them, with another --self")
      ->delimiter(',');
  app.add_option("--self", options.self, "with --hosts: which of them this machine is, from 0 on");
  app.add_flag(
      "--page", options.page,
      "show the servers in a browser, with buttons that cut links, and pause and kill servers");
  app.add_option("--restart", options.restart, "bring a server back that has ended, as in 1");
  app.add_flag("--fresh", options.fresh, "forget what an earlier cluster has saved");
  app.add_option("--data", options.data, "the folder for the servers' disks");
  CLI11_PARSE(app, argc, argv);
  const auto machines = static_cast<int>(options.hosts.size());
  if ((machines == 0) != (options.self < 0) || options.self >= std::max(1, machines)) {
    Say("--hosts and --self belong together, as in --hosts ada,bob,eve --self 0.");
    return kWrongUse;
  }
  if (options.page && machines > 0) {
    Say("--page shows servers on one machine, so it does not go with --hosts.");
    return kWrongUse;
  }
  if (options.restart >= 0) return AskToRestart(options);
  if (!Labs().contains(options.lab)) {
    Say(absl::StrCat("--lab ", options.lab, ": there are ", labs, "."));
    return kWrongUse;
  }
  std::error_code error;
  fs::create_directories(options.data, error);
  if (error) {
    Say(absl::StrCat("cannot write to ", options.data, ": ", error.message(), "."));
    return kFault;
  }
  if (const pid_t other = LockDisks(options); other != 0) {
    Say(absl::StrCat("a cluster runs already (process ", other,
                     "): stop it, or give another --data and --port."));
    return kWrongUse;
  }
  Lab lab = Labs().at(options.lab)(options.servers);
  for (int server = 0; options.fresh && server < std::ssize(lab.server_configs); ++server) {
    if (IsHere(options, server)) fs::remove_all(FolderOf(options, server), error);
  }
  return Cluster(options, std::move(lab)).Run();
}

}  // namespace
}  // namespace serve

int main(int argc, char** argv) { return serve::Main(argc, argv); }
