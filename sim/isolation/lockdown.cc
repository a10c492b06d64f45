// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/isolation/lockdown.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/isolation/node_control.h"
#include "sim/isolation/old_systems.h"
#include "sim/rules.h"
#include "sim/scheduler.h"
#include "sim/world/run.h"

namespace sim {
namespace {

// Of addresses. The stacks of the fibers use few of their pages.
constexpr rlim_t kMostMemoryBytes =
    (rlim_t{1} << 30) +
    run_rules::kResources.count(3) * ((run_rules::kNoCrash.count() << 10) + kGuardBytes);
constexpr int kSystemCalls = 1024;
constexpr int64_t kNodeProcessId = 2;

// Written by the signal handler, read between steps.
bool g_any_refused = false;
bool g_refused[kSystemCalls];
bool g_told[kSystemCalls];

[[noreturn]] void Die(const char* what) {
  std::fprintf(stderr, "node host: %s\n", what);
  _exit(3);
}

// Builds one filter.
class Filter {
 public:
  // `otherwise` is the action for calls without a rule.
  explicit Filter(uint32_t otherwise) : context_(seccomp_init(otherwise)) {
    if (context_ == nullptr) Die("seccomp is not there");
  }
  ~Filter() { seccomp_release(context_); }
  Filter(const Filter&) = delete;
  Filter& operator=(const Filter&) = delete;

  void Allow(std::initializer_list<int> calls) {
    for (const int call : calls) Add(SCMP_ACT_ALLOW, call, {});
  }
  void AllowIf(int call, std::vector<scmp_arg_cmp> conditions) {
    Add(SCMP_ACT_ALLOW, call, std::move(conditions));
  }
  void Refuse(int call, std::vector<scmp_arg_cmp> conditions = {}) {
    Add(SCMP_ACT_TRAP, call, std::move(conditions));
  }
  // Refuses without a note. Honest libraries try these calls, and work without them.
  void Deny(int error, int call, std::vector<scmp_arg_cmp> conditions = {}) {
    Add(SCMP_ACT_ERRNO(static_cast<uint32_t>(error)), call, std::move(conditions));
  }

  std::vector<sock_filter> Program() {
    // The filter checks the calls of every step first, and all others in a tree.
    seccomp_attr_set(context_, SCMP_FLTATR_CTL_OPTIMIZE, 2);
    for (const int call : {SCMP_SYS(read), SCMP_SYS(write)}) {
      seccomp_syscall_priority(context_, call, 255);
    }
    const int file = memfd_create("raftlab-filter", MFD_CLOEXEC);
    if (file < 0 || seccomp_export_bpf(context_, file) != 0) Die("cannot make a seccomp filter");
    std::vector<sock_filter> program(static_cast<size_t>(lseek(file, 0, SEEK_END)) /
                                     sizeof(sock_filter));
    const auto bytes = static_cast<ssize_t>(program.size() * sizeof(sock_filter));
    if (pread(file, program.data(), static_cast<size_t>(bytes), 0) != bytes) {
      Die("cannot read a seccomp filter back");
    }
    close(file);
    return program;
  }

 private:
  void Add(uint32_t action, int call, std::vector<scmp_arg_cmp> conditions) {
    if (call < 0) return;  // this architecture has no such call
    if (seccomp_rule_add_array(context_, action, call, static_cast<unsigned>(conditions.size()),
                               conditions.data()) != 0) {
      Die("cannot make a seccomp rule");
    }
  }

  scmp_filter_ctx context_;
};

scmp_arg_cmp Is(unsigned argument, uint64_t value) {
  return {.arg = argument, .op = SCMP_CMP_EQ, .datum_a = value, .datum_b = 0};
}

scmp_arg_cmp AtMost(unsigned argument, uint64_t value) {
  return {.arg = argument, .op = SCMP_CMP_LE, .datum_a = value, .datum_b = 0};
}

scmp_arg_cmp Masked(unsigned argument, uint64_t mask, uint64_t value) {
  return {.arg = argument, .op = SCMP_CMP_MASKED_EQ, .datum_a = mask, .datum_b = value};
}

// PR_SET_VMA. Abseil names its memory with it, and expects that some kernels refuse.
constexpr uint64_t kNameMemory = 0x53564d41;

// Allows private memory, the process's own signals, its frames and its printed text.
void AllowRunning(Filter* filter) {
  filter->Allow({SCMP_SYS(brk), SCMP_SYS(munmap), SCMP_SYS(mremap), SCMP_SYS(mprotect),
                 SCMP_SYS(madvise), SCMP_SYS(rt_sigaction), SCMP_SYS(rt_sigreturn),
                 SCMP_SYS(sigaltstack), SCMP_SYS(getrusage), SCMP_SYS(sched_yield),
                 SCMP_SYS(restart_syscall), SCMP_SYS(close)});
  // The process may read its own CPU time, but no clock that it shares with other servers.
  for (const uint64_t clock : {CLOCK_PROCESS_CPUTIME_ID, CLOCK_THREAD_CPUTIME_ID}) {
    filter->AllowIf(SCMP_SYS(clock_gettime), {Is(0, clock)});
  }
  // Every step reads and writes a frame, and the kernel is faster without checks of arguments. No
  // check is needed: every open descriptor is the node's own, for its frames or its printed text.
  filter->Allow({SCMP_SYS(read), SCMP_SYS(write)});
  // Only private futexes: all servers share the pages of libraries, and could reach each other
  // there. No timeout: a wait must not become a sleep.
  filter->AllowIf(SCMP_SYS(futex), {Masked(1, FUTEX_PRIVATE_FLAG, FUTEX_PRIVATE_FLAG), Is(3, 0)});
  filter->AllowIf(SCMP_SYS(mmap), {Masked(3, MAP_SHARED | MAP_PRIVATE, MAP_PRIVATE)});
  for (const int call : {SCMP_SYS(writev), SCMP_SYS(lseek)}) {
    filter->AllowIf(call, {AtMost(0, kFramesOut)});
  }
  filter->AllowIf(SCMP_SYS(ppoll), {Is(1, 0), Is(2, 0)});  // for signals only, without a timeout
  filter->Deny(ENOTTY, SCMP_SYS(ioctl));
  filter->Deny(ENOSYS, SCMP_SYS(getrandom));
  filter->Deny(ENOSYS, kClone3Call);  // some C libraries try it before clone
}

bool IsOneOf(int call, std::initializer_list<long> calls) {
  return std::find(calls.begin(), calls.end(), call) != calls.end();
}

[[noreturn]] void FailForEnding(const char* how) {
  Failure failure = FailureOf(run_rules::kInterface);
  failure.message =
      absl::StrFormat("the program %s in the middle of the test; a server must not exit", how);
  failure.backtrace = CaptureBacktrace();
  Fail(std::move(failure));
}

// The registers that hold a system call's arguments and its result.
#if defined(__x86_64__)
uint64_t ArgumentOf(const mcontext_t& machine, size_t index) {
  constexpr int kRegisters[] = {REG_RDI, REG_RSI, REG_RDX};
  return static_cast<uint64_t>(machine.gregs[kRegisters[index]]);
}
void SetResult(int64_t result, mcontext_t* machine) { machine->gregs[REG_RAX] = result; }
#elif defined(__aarch64__)
uint64_t ArgumentOf(const mcontext_t& machine, size_t index) { return machine.regs[index]; }
void SetResult(int64_t result, mcontext_t* machine) {
  machine->regs[0] = static_cast<uint64_t>(result);
}
#else
#error "say here how this processor passes a system call's arguments and result"
#endif

// Emulates sigprocmask, but never blocks SIGSYS. The kernel ends a process that makes a refused
// call while SIGSYS is blocked. fork() has blocked all signals since glibc 2.41, and posix_spawn()
// always has.
int64_t ChangeSignalMask(const mcontext_t& machine, sigset_t* mask) {
  constexpr uint64_t kNeverBlocked = uint64_t{1} << (SIGSYS - 1);
  const auto* wanted = reinterpret_cast<const uint64_t*>(ArgumentOf(machine, 1));
  auto* old = reinterpret_cast<uint64_t*>(ArgumentOf(machine, 2));
  uint64_t blocked = 0;  // the kernel's signal sets have 64 bits, the C library's more
  std::memcpy(&blocked, mask, sizeof(blocked));
  const uint64_t before = blocked;
  if (wanted != nullptr) {
    switch (static_cast<int>(ArgumentOf(machine, 0))) {
      case SIG_BLOCK:
        blocked |= *wanted;
        break;
      case SIG_UNBLOCK:
        blocked &= ~*wanted;
        break;
      case SIG_SETMASK:
        blocked = *wanted;
        break;
      default:
        return -EINVAL;
    }
    blocked &= ~kNeverBlocked;
    std::memcpy(mask, &blocked, sizeof(blocked));
  }
  if (old != nullptr) *old = before;
  return 0;
}

void OnRefusedCall(int, siginfo_t* info, void* context) {
  const int call = info->si_syscall;
  auto* interrupted = static_cast<ucontext_t*>(context);
  if (call == SYS_rt_sigprocmask) {
    // The new mask takes effect when this handler returns.
    SetResult(ChangeSignalMask(interrupted->uc_mcontext, &interrupted->uc_sigmask),
              &interrupted->uc_mcontext);
    return;
  }
  // All processes see the same ID. Growing IDs would reveal which server was started first.
  if (IsOneOf(call, {SYS_getpid, SYS_gettid})) {
    return SetResult(kNodeProcessId, &interrupted->uc_mcontext);
  }
  if (IsOneOf(call, {SYS_exit, SYS_exit_group})) FailForEnding("ended its own process");
  if (IsOneOf(call, {SYS_kill, SYS_tkill, SYS_tgkill})) {
    FailForEnding("sent a signal (abort(), or a failed assertion?)");
  }
  if (call >= 0 && call < kSystemCalls) g_refused[call] = g_any_refused = true;
  SetResult(-EPERM, &interrupted->uc_mcontext);
}

void SetLimit(__rlimit_resource resource, rlim_t soft, rlim_t hard) {
  const rlimit limit{.rlim_cur = soft, .rlim_max = hard};
  if (setrlimit(resource, &limit) != 0) Die("cannot limit a node's process");
}

}  // namespace

Lockdown MakeLockdown() {
  Lockdown lockdown;
  {
    Filter filter(SCMP_ACT_TRAP);
    AllowRunning(&filter);
    filter.Allow({SCMP_SYS(pread64), kCloseRangeCall, SCMP_SYS(fstat)});
    filter.AllowIf(SCMP_SYS(newfstatat), {Masked(3, AT_EMPTY_PATH, AT_EMPTY_PATH)});
    filter.AllowIf(SCMP_SYS(prctl), {Is(0, PR_SET_SECCOMP)});
    filter.Deny(EINVAL, SCMP_SYS(prctl), {Is(0, kNameMemory)});
    filter.AllowIf(SCMP_SYS(openat), {Masked(2, O_ACCMODE | O_CREAT | O_TRUNC | O_PATH, O_RDONLY)});
    lockdown.loading = filter.Program();
  }
  {
    // Works together with the first filter, and also refuses the loader's calls.
    Filter filter(SCMP_ACT_ALLOW);
    for (const int call : {SCMP_SYS(pread64), SCMP_SYS(openat)}) filter.Refuse(call);
    filter.Refuse(SCMP_SYS(prctl), {Is(0, PR_SET_SECCOMP)});
    // The timestamps of a pipe are a clock that all servers share. The C library makes these calls
    // before it first prints, but works without them.
    for (const int call : {SCMP_SYS(fstat), SCMP_SYS(newfstatat)}) filter.Deny(EPERM, call);
    lockdown.running = filter.Program();
  }
  return lockdown;
}

void LimitProcess() {
  SetLimit(RLIMIT_CORE, 0, 0);
  SetLimit(RLIMIT_CPU, kCpuLimitSeconds, kCpuLimitSeconds + 5);
  SetLimit(RLIMIT_AS, kMostMemoryBytes, kMostMemoryBytes);
  SetLimit(RLIMIT_FSIZE, static_cast<rlim_t>(kOutputLimitBytes),
           static_cast<rlim_t>(kOutputLimitBytes));
  SetLimit(RLIMIT_NOFILE, kMostFiles, kMostFiles);
  struct sigaction action {};
  action.sa_sigaction = OnRefusedCall;
  action.sa_flags = SA_SIGINFO | SA_NODEFER;
  sigaction(SIGSYS, &action, nullptr);
  // The cycle counter would show a server how long others take. Not all processors can hide it.
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) Die("cannot give up privileges");
}

void PutInForce(const std::vector<sock_filter>& filter) {
  const sock_fprog program{.len = static_cast<unsigned short>(filter.size()),
                           .filter = const_cast<sock_filter*>(filter.data())};
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0) != 0) {
    Die("cannot put a seccomp filter in force");
  }
}

std::vector<std::string> TakeRefusals() {
  std::vector<std::string> sentences;
  if (!g_any_refused) return sentences;
  g_any_refused = false;
  for (int call = 0; call < kSystemCalls; ++call) {
    if (!g_refused[call] || g_told[call]) continue;
    g_told[call] = true;
    char* name = seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, call);
    sentences.push_back(absl::StrFormat(
        "a server asked the operating system for \"%s\", and was refused: it has its messages, its "
        "Persister and its memory, and nothing else",
        name != nullptr ? name : "an unknown call"));
    std::free(name);
  }
  return sentences;
}

}  // namespace sim
