// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/sandbox.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/system/namespace_filter.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/run_limited.h"
#include "runner/system/tool_path.h"

namespace runner {
namespace {

using Words = std::vector<std::string>;

// Returns the conda environment that this program was built with, or "". Like /usr, it has the
// compiler, its tools, and the libraries of the servers.
std::string CondaEnvironment() {
  const auto prefix =
      std::filesystem::path(ToolPath(RAFTLAB_CXX_COMPILER)).parent_path().parent_path();
  std::error_code error;
  return std::filesystem::is_directory(prefix / "conda-meta", error) ? prefix.string() : "";
}

std::string SearchPath() {
  const std::string conda = CondaEnvironment();
  return absl::StrCat(conda, conda.empty() ? "" : "/bin:", "/usr/bin:/usr/sbin:/bin:/sbin");
}

void Append(Words* words, const Words& more) {
  words->insert(words->end(), more.begin(), more.end());
}

// Drops all privileges, and prevents new ones.
Words DropPrivileges() {
  Words words = {"setpriv", "--no-new-privs"};
  if (geteuid() == 0) {
    const std::string user = absl::StrCat(kSandboxUser);
    Append(&words, {absl::StrCat("--reuid=", user), absl::StrCat("--regid=", user),
                    "--clear-groups", "--inh-caps=-all", "--pdeathsig", "KILL"});
  }
  return words;
}

// Sets the limits inside the sandbox, so that only its own processes count.
Words Limit(const SandboxLimits& limits) {
  Words words = {"prlimit", "--core=0"};
  const auto add = [&](const char* option, int64_t limit) {
    if (limit > 0) words.push_back(absl::StrCat("--", option, "=", limit));
  };
  if (const int64_t seconds = absl::ToInt64Seconds(limits.cpu); seconds > 0) {
    words.push_back(
        absl::StrCat("--cpu=", seconds, ":", seconds + 1));  // first SIGXCPU, then SIGKILL
  }
  add("as", limits.memory_bytes);
  add("fsize", limits.file_bytes);
  add("nproc", limits.processes);
  add("nofile", limits.open_files);
  words.push_back("--");
  return words;
}

// The canonical paths that HideFromSandbox() has been given. A folder comes before its content.
std::set<std::filesystem::path>& HiddenPlaces() {
  static std::set<std::filesystem::path> places;
  return places;
}

// The package raftlab-staff has the solutions. The launcher has its place in RAFTLAB_SECRETS.
std::set<std::filesystem::path> PlacesToHide(const std::filesystem::path& visible) {
  std::set<std::filesystem::path> places = HiddenPlaces();
  const char* const named = std::getenv("RAFTLAB_SECRETS");
  for (const std::filesystem::path& package :
       {visible / "lib/raftlab-staff", visible / "local/lib/raftlab-staff",
        std::filesystem::path(named == nullptr ? "" : named)}) {
    std::error_code is_absent;
    places.insert(std::filesystem::canonical(package, is_absent));
  }
  return places;
}

// bubblewrap cannot mount anything in a folder that kSandboxUser may not enter. Returns the part of
// `path` up to the first such folder below `top`.
std::filesystem::path ReachablePart(const std::filesystem::path& top,
                                    const std::filesystem::path& path) {
  if (geteuid() != 0) return path;
  std::filesystem::path part;
  for (const std::filesystem::path& name : path) {
    part /= name;
    struct stat found = {};
    if (stat((top / part).c_str(), &found) != 0 || (found.st_mode & S_IXOTH) == 0) break;
  }
  return part;
}

// Shows a file or folder, and covers the hidden places in it. The empty folders that cover them are
// added to `covers`. They are still writable, because a later bind may need its mount point there.
Words Show(const SandboxBind& bind, std::set<std::string>* covers) {
  namespace fs = std::filesystem;
  Words words = {"--ro-bind", bind.host, bind.inside};
  std::error_code error;
  const fs::path top = fs::canonical(bind.host, error);
  if (!fs::is_directory(top, error)) return words;
  std::string covered;
  for (const fs::path& place : PlacesToHide(top)) {
    if (!place.string().starts_with(top.string() + "/")) continue;
    const fs::path part = ReachablePart(top, place.lexically_relative(top));
    const std::string inside = bind.inside / part;
    if (!covered.empty() && (inside + "/").starts_with(covered + "/")) continue;
    covered = inside;
    if (fs::is_directory(top / part, error)) {
      Append(&words, {"--tmpfs", inside});
      covers->insert(inside);
    } else if (fs::exists(top / part, error)) {
      Append(&words, {"--ro-bind", "/dev/null", inside});
    }
  }
  return words;
}

// Shows /usr, and the folders of the root that belong to it.
Words System(std::set<std::string>* covers) {
  namespace fs = std::filesystem;
  Words words;
  for (const char* name : {"/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/libx32"}) {
    std::error_code error;
    if (fs::is_symlink(name, error) && name != std::string_view("/usr")) {
      Append(&words, {"--symlink", fs::read_symlink(name, error).string(), name});
    } else if (fs::is_directory(name, error)) {
      Append(&words, Show({name, name}, covers));
    }
  }
  Append(&words, {"--ro-bind-try", "/etc/alternatives", "/etc/alternatives"});
  return words;
}

Words Bubblewrap(const SandboxSpec& spec, const SandboxLimits& limits) {
  Words words = BubblewrapWithoutUserNamespaces();
  Append(&words, {"--unshare-all", "--unshare-user", "--new-session", "--die-with-parent"});
  Append(&words, {"--cap-drop", "ALL", "--hostname", "sandbox"});
  Append(&words, {"--clearenv", "--setenv", "PATH", SearchPath()});
  for (const auto& [name, value] : spec.environment) Append(&words, {"--setenv", name, value});
  std::set<std::string> covers;
  Append(&words, System(&covers));
  if (limits.tmp_bytes > 0) Append(&words, {"--size", absl::StrCat(limits.tmp_bytes)});
  Append(&words, {"--tmpfs", "/tmp"});
  if (const std::string conda = CondaEnvironment(); !conda.empty()) {
    Append(&words, Show({conda, conda}, &covers));
  }
  if (spec.proc) Append(&words, {"--proc", "/proc"});
  if (spec.devices) Append(&words, {"--dev", "/dev"});
  if (!spec.devices) Append(&words, {"--dev-bind", "/dev/null", "/dev/null"});
  for (const SandboxBind& bind : spec.read_only) Append(&words, Show(bind, &covers));
  for (const std::string& cover : covers) Append(&words, {"--remount-ro", cover});
  for (const SandboxBind& bind : spec.writable) Append(&words, {"--bind", bind.host, bind.inside});
  Append(&words, {"--remount-ro", "/", "--chdir", spec.working_folder, "--"});
  return words;
}

// Replaces the environment, and sets the working folder.
Words Environment(const SandboxSpec& spec, const std::string& working_folder) {
  Words words = {"env", "-i", absl::StrCat("--chdir=", working_folder),
                 absl::StrCat("PATH=", SearchPath())};
  for (const auto& [name, value] : spec.environment) {
    words.push_back(absl::StrCat(name, "=", value));
  }
  return words;
}

// Returns the error of running `true` in bubblewrap, or an empty string if it works.
std::string WhyNoBubblewrap() {
  for (const char* program : {"bwrap", "setpriv", "prlimit"}) {
    if (!IsInPath(program)) return absl::StrCat("the program ", program, " is not installed");
  }
  const SandboxLimits limits = {.wall = absl::Seconds(20)};
  const auto run =
      RunLimited(Sandbox(Sandbox::Kind::kBubblewrap).Command({}, limits, {"true"}), limits);
  if (!run.ok()) return std::string(run.status().message());
  if (run->ok()) return "";
  const std::vector<std::string> lines = absl::StrSplit(run->output, '\n');
  return absl::StrCat("bubblewrap ", run->Why(),
                      lines[0].empty() ? "" : ", saying: ", PlainText(lines[0]));
}

// Ubuntu denies ordinary users the namespaces for bubblewrap, unless an AppArmor profile exists.
bool IsForbiddenByAppArmor() {
  std::ifstream file("/proc/sys/kernel/apparmor_restrict_unprivileged_userns");
  int restricted = 0;
  return file >> restricted && restricted == 1;
}

std::string CureOfNoBubblewrap() {
  for (const char* program : {"bwrap", "setpriv", "prlimit"}) {
    if (IsInPath(program)) continue;
    return "`sudo apt-get install bubblewrap util-linux` installs it.";
  }
  if (IsForbiddenByAppArmor()) {
    return "Ubuntu blocks bubblewrap for ordinary users. Allow it with the AppArmor profile from "
           "the package apparmor-profiles: `sudo apt-get install apparmor-profiles && sudo "
           "install -m 644 /usr/share/apparmor/extra-profiles/bwrap-userns-restrict "
           "/etc/apparmor.d/ && sudo systemctl reload apparmor`.";
  }
  return "Bubblewrap needs user namespaces. Start a container with `--security-opt "
         "seccomp=unconfined --security-opt apparmor=unconfined`; on your own machine, check that "
         "`sysctl user.max_user_namespaces` is not 0.";
}

}  // namespace

Words Sandbox::Command(const SandboxSpec& spec, const SandboxLimits& limits,
                       const Words& program) const {
  Words words = DropPrivileges();
  words.push_back("--");
  switch (kind_) {
    case Kind::kBubblewrap:
      Append(&words, Bubblewrap(spec, limits));
      break;
    case Kind::kNone:
      Append(&words, Environment(spec, PathOf(spec, spec.working_folder)));
      break;
  }
  Append(&words, Limit(limits));
  Append(&words, program);
  return words;
}

std::string Sandbox::PathOf(const SandboxSpec& spec, const std::string& inside) const {
  if (kind_ == Kind::kBubblewrap) return inside;
  for (const auto* binds : {&spec.read_only, &spec.writable}) {
    for (const SandboxBind& bind : *binds) {
      if (inside == bind.inside) return bind.host;
      if (absl::StartsWith(inside, bind.inside + "/")) {
        return bind.host + inside.substr(bind.inside.size());
      }
    }
  }
  return inside;
}

std::string NoSandboxNotice() {
  const std::string user = geteuid() == 0 ? absl::StrCat("as user ", kSandboxUser) : "as this user";
  return absl::StrCat("Student code runs with limits alone, ", user,
                      ": it sees the files that this user may read.");
}

FoundSandbox FindSandbox() {
  const std::string why = WhyNoBubblewrap();
  if (why.empty()) return {Sandbox(Sandbox::Kind::kBubblewrap), "", ""};
  return {Sandbox(Sandbox::Kind::kNone),
          absl::StrCat("There is no sandbox, so student code can read and write all files that ",
                       geteuid() == 0 ? absl::StrCat("user ", kSandboxUser) : "this user",
                       " can: ", why, "."),
          CureOfNoBubblewrap()};
}

absl::Status MachineFault(const std::string& cause) {
  return absl::UnavailableError(absl::StrCat(cause, ". `./lab doctor` checks this machine."));
}

absl::Status TryInSandbox(const Sandbox& sandbox, const SandboxSpec& spec, SandboxLimits limits,
                          const Words& program, const std::string& what) {
  limits.wall = absl::Minutes(2);
  limits.output_bytes = 4 << 10;
  const auto run = RunLimited(sandbox.Command(spec, limits, program), limits);
  if (absl::IsCancelled(run.status())) return run.status();
  if (!run.ok()) return MachineFault(absl::StrCat(what, ": ", run.status().message()));
  if (run->ok()) return absl::OkStatus();
  const Words lines = absl::StrSplit(run->output, '\n', absl::SkipEmpty());
  const std::string cause = lines.empty() ? "a trial " + run->Why() : PlainText(lines.front());
  return MachineFault(absl::StrCat(what, ": ", cause));
}

void HideFromSandbox(const std::string& path) {
  std::error_code is_absent;
  HiddenPlaces().insert(std::filesystem::canonical(path, is_absent));
}

absl::Status GiveToSandbox(const std::string& folder) {
  if (geteuid() != 0 || lchown(folder.c_str(), kSandboxUser, kSandboxUser) == 0) {
    return absl::OkStatus();
  }
  return absl::InternalError(
      absl::StrCat("cannot give ", folder, " to the sandbox: ", std::strerror(errno)));
}

}  // namespace runner
