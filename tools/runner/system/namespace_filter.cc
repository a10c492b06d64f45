// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/namespace_filter.h"

#include <cerrno>
#include <sched.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "runner/system/files.h"

namespace runner {
namespace {

bool IsProcSysReadOnly() {
  struct statvfs mount = {};
  return statvfs("/proc/sys/user", &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0;
}

// libseccomp itself kills a process that uses the calls of another architecture, such as i386.
bool AddRules(scmp_filter_ctx filter) {
  // On x86-64 and on Arm, the flags are the first argument of both calls.
  const scmp_arg_cmp makes_namespace = {0, SCMP_CMP_MASKED_EQ, CLONE_NEWUSER, CLONE_NEWUSER};
  for (const int call : {SCMP_SYS(unshare), SCMP_SYS(clone)}) {
    if (seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(EPERM), call, 1, &makes_namespace) != 0) {
      return false;
    }
  }
  // clone3 has its flags in memory, which no filter can read. After ENOSYS, glibc uses clone.
  return seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(clone3), 0) == 0;
}

// Returns the filter's BPF program, or "" after an error.
std::string CompileFilter() {
  const int file = memfd_create("filter", MFD_CLOEXEC);
  if (file < 0) return "";
  std::string program;
  if (scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW)) {
    if (AddRules(filter) && seccomp_export_bpf(filter, file) == 0) {
      program = ReadTextFile(absl::StrCat("/proc/self/fd/", file)).value_or("");
    }
    seccomp_release(filter);
  }
  close(file);
  return program;
}

}  // namespace

std::vector<std::string> BubblewrapWithoutUserNamespaces() {
  const std::string program = IsProcSysReadOnly() ? CompileFilter() : "";
  // Without a filter, bubblewrap refuses to start under a read-only /proc/sys. So no sandbox is weaker.
  if (program.empty()) return {"bwrap", "--disable-userns"};
  std::string escaped;
  for (const unsigned char byte : program) absl::StrAppendFormat(&escaped, "\\x%02x", byte);
  // Bubblewrap reads the filter from a file descriptor, and a command has only words. So bash opens one.
  // Without --norc, bash would read ~/.bashrc if its input is a socket.
  constexpr char kScript[] =
      R"(start() { exec bwrap --seccomp "${1##*/}" "${@:2}"; }; start <(printf "$0") "$@")";
  return {"bash", "--norc", "-c", kScript, escaped};
}

}  // namespace runner
