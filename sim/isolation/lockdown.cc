// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/isolation/lockdown.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <execinfo.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <optional>
#include <poll.h>
#include <seccomp.h>
#include <span>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/isolation/node_control.h"
#include "sim/isolation/old_systems.h"
#include "sim/limits.h"
#include "sim/rules.h"
#include "sim/scheduler.h"
#include "sim/threads/places.h"
#include "sim/warning.h"
#include "sim/world/signals.h"

namespace sim {
namespace {

// Of addresses. The stacks of the fibers use few of their pages.
constexpr rlim_t kMostMemoryBytes =
    (rlim_t{1} << 30) +
    run_rules::kResources.count(3) * ((run_rules::kNoCrash.count() << 10) + kGuardBytes);
constexpr int64_t kNodeProcessId = 2;

// The first refusal of a system call. The signal handler writes it, so it needs no heap.
struct Refusal {
  int call;
  std::array<void*, 32> callers;
};
std::array<Refusal, 64> g_refusals;
size_t g_refusal_count = 0;
size_t g_told_refusals = 0;
size_t g_host_modules = 0;

// Ends the process for a fault of the machine. The judge takes an exit code for such a fault, because
// the filter keeps a server from exiting. sim/interpose.cc would report _exit() as the server's call.
[[noreturn]] void Die(const std::string& cause) {
  std::fprintf(stderr, "%s\n", cause.c_str());
  syscall(SYS_exit_group, 3);
  std::abort();
}

[[noreturn]] void DieOfRefusal(const char* what) {
  Die(absl::StrFormat("this machine refuses %s (%s)", what, std::strerror(errno)));
}

// Builds one filter.
class Filter {
 public:
  // `otherwise` is the action for calls without a rule.
  explicit Filter(uint32_t otherwise) : context_(seccomp_init(otherwise)) {
    if (context_ == nullptr) Die("libseccomp cannot make a filter on this machine");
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
    if (file < 0) DieOfRefusal("the system call memfd_create");
    if (seccomp_export_bpf(context_, file) != 0) Die("cannot make a seccomp filter");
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
                 SCMP_SYS(sigaltstack), SCMP_SYS(getrusage), SCMP_SYS(restart_syscall)});
  // A yield succeeds without effect. On a busy machine, a loop of real yields would neither sleep
  // nor use CPU time, and so escape the time limits (fair_clock.h).
  filter->Deny(0, SCMP_SYS(sched_yield));
  filter->AllowIf(SCMP_SYS(close), {AtMost(0, kDiscardedFile - 1)});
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

// The calls of a debug log, apart from those that OnRefusedCall answers. The "error" 0 is a success
// without any effect.
void DiscardFiles(Filter* filter) {
  for (const int call : {SCMP_SYS(writev), SCMP_SYS(lseek)})
    filter->AllowIf(call, {Is(0, kDiscardedFile)});
  for (const int call : {SCMP_SYS(close), SCMP_SYS(fsync), SCMP_SYS(fdatasync), SCMP_SYS(ftruncate),
                         SCMP_SYS(fchmod), SCMP_SYS(flock)}) {
    filter->Deny(0, call, {Is(0, kDiscardedFile)});
  }
  for (const int call : {SCMP_SYS(mkdir), SCMP_SYS(mkdirat), SCMP_SYS(rename), SCMP_SYS(renameat),
                         SCMP_SYS(renameat2)}) {
    filter->Deny(0, call);
  }
  for (const int call : {SCMP_SYS(statx), SCMP_SYS(access), SCMP_SYS(faccessat), SCMP_SYS(unlink),
                         SCMP_SYS(unlinkat), SCMP_SYS(rmdir)}) {
    filter->Deny(ENOENT, call);
  }
}

bool IsOneOf(int call, std::initializer_list<long> calls) {
  return std::find(calls.begin(), calls.end(), call) != calls.end();
}

[[noreturn]] void FailForEnding(const char* how) {
  Failure failure = FailureOf(run_rules::kInterface);
  failure.message = absl::StrFormat("the program %s in the middle of the test", how);
  failure.explanation.advice = "A server must not exit.";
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

// Emulates stat. std::filesystem::create_directories looks for a folder to begin with, so a few exist.
// The argument with the number `path_argument` is the path, and the next one gets the result.
int64_t DescribePath(const mcontext_t& machine, size_t path_argument) {
  const std::string_view path = reinterpret_cast<const char*>(ArgumentOf(machine, path_argument));
  const bool exists = path == "/" || path == "." || path == "/tmp";
  if (!exists) return -ENOENT;
  auto* const about = reinterpret_cast<struct stat*>(ArgumentOf(machine, path_argument + 1));
  *about = {};
  about->st_mode = S_IFDIR | S_IRWXU;
  return 0;
}

// The result of a call that belongs to a discarded file, or nothing for any other call.
std::optional<int64_t> ResultForDiscardedFile(int call, const mcontext_t& machine) {
  if (call == SYS_newfstatat) return DescribePath(machine, 1);
  if (IsOneOf(call, {SCMP_SYS(stat), SCMP_SYS(lstat)})) return DescribePath(machine, 0);
  if (call == SYS_openat) {
    // O_EXCL asks whether another process came first, and a debug log has no such question.
    const uint64_t flags = ArgumentOf(machine, 2);
    const bool is_log = (flags & O_ACCMODE) != O_RDONLY && (flags & O_EXCL) == 0;
    return is_log ? std::optional<int64_t>(kDiscardedFile) : std::nullopt;
  }
  if (static_cast<int>(ArgumentOf(machine, 0)) != kDiscardedFile) return std::nullopt;
  const auto second = static_cast<int>(ArgumentOf(machine, 1));
  if (call == SYS_fcntl) return second == F_GETFL ? O_RDWR : 0;
  // freopen() of the standard output: the text is still printed.
  const bool is_dup = call == SCMP_SYS(dup2) || call == SYS_dup3;
  return is_dup ? std::optional<int64_t>(second) : std::nullopt;
}

void NoteRefusal(int call) {
  const std::span noted = std::span(g_refusals).first(g_refusal_count);
  if (noted.size() == g_refusals.size() || std::ranges::count(noted, call, &Refusal::call) > 0)
    return;
  Refusal& refusal = g_refusals[g_refusal_count++];
  refusal.call = call;
  backtrace(refusal.callers.data(), static_cast<int>(refusal.callers.size()));
}

// " at MARK", or "" if the server's code is not among the callers. That code is the module that was
// loaded after all modules of the node host.
std::string PlaceOf(const Refusal& refusal) {
  const std::vector<threads::Module>& modules = threads::FindModules();
  if (modules.size() <= g_host_modules) return "";
  const std::string mark = threads::MarkOf(refusal.callers, modules[g_host_modules]);
  return mark == threads::kMarkBegin ? "" : absl::StrCat(mark, std::string(threads::kMarkEnd));
}

// No signal is sent. But abort() and its like get the same verdict as with all servers in one process.
[[noreturn]] void FailForSignal(int call, const mcontext_t& machine) {
  // tkill and tgkill come from raise(), in which the C library may use a thread's real, cached ID.
  const bool is_for_itself = call != SYS_kill || ArgumentOf(machine, 0) == kNodeProcessId;
  const auto number = static_cast<int>(ArgumentOf(machine, call == SYS_tgkill ? 2 : 1));
  if (is_for_itself) FailIfCrashSignal(number);
  FailForEnding("sent a signal");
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
  if (IsOneOf(call, {SYS_kill, SYS_tkill, SYS_tgkill}))
    FailForSignal(call, interrupted->uc_mcontext);
  if (const auto result = ResultForDiscardedFile(call, interrupted->uc_mcontext))
    return SetResult(*result, &interrupted->uc_mcontext);
  NoteRefusal(call);
  SetResult(-EPERM, &interrupted->uc_mcontext);
}

// A limit of a process, with the option and the unit of bash's `ulimit`.
struct Resource {
  __rlimit_resource number;
  char option;
  rlim_t unit = 1;
};

// A lower limit than ours would end correct servers. So the process does not start under it.
void SetLimit(Resource resource, rlim_t soft, rlim_t hard) {
  const rlimit wanted{.rlim_cur = soft, .rlim_max = hard};
  rlimit present{};
  getrlimit(resource.number, &present);
  if (setrlimit(resource.number, &wanted) == 0) return;
  if (present.rlim_max >= hard) DieOfRefusal("to limit a process");
  Die(absl::StrFormat("`ulimit -%c` is %d on this machine, and an isolated server needs %d",
                      resource.option, present.rlim_max / resource.unit, hard / resource.unit));
}

}  // namespace

Lockdown MakeLockdown() {
  g_host_modules = threads::FindModules().size();
  Lockdown lockdown;
  {
    Filter filter(SCMP_ACT_TRAP);
    AllowRunning(&filter);
    DiscardFiles(&filter);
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
    filter.Deny(EPERM, SCMP_SYS(fstat));
    filter.Deny(EPERM, SCMP_SYS(newfstatat), {Masked(3, AT_EMPTY_PATH, AT_EMPTY_PATH)});
    lockdown.running = filter.Program();
  }
  return lockdown;
}

void LimitProcess() {
  const int null = open("/dev/null", O_RDWR);
  if (null < 0 || dup2(null, kDiscardedFile) < 0) DieOfRefusal("to open /dev/null");
  close(null);
  SetLimit({RLIMIT_CORE, 'c'}, 0, 0);
  SetLimit({RLIMIT_CPU, 't'}, kCpuLimitSeconds, kCpuLimitSeconds + 5);
  SetLimit({RLIMIT_AS, 'v', 1024}, kMostMemoryBytes, kMostMemoryBytes);
  SetLimit({RLIMIT_FSIZE, 'f', 1024}, static_cast<rlim_t>(kOutputLimitBytes),
           static_cast<rlim_t>(kOutputLimitBytes));
  SetLimit({RLIMIT_NOFILE, 'n'}, kMostFiles, kMostFiles);
  struct sigaction action {};
  action.sa_sigaction = OnRefusedCall;
  action.sa_flags = SA_SIGINFO | SA_NODEFER;
  sigaction(SIGSYS, &action, nullptr);
  // The cycle counter would show a server how long others take. Not all processors can hide it.
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) DieOfRefusal("to drop privileges");
}

void PutInForce(const std::vector<sock_filter>& filter) {
  const sock_fprog program{.len = static_cast<unsigned short>(filter.size()),
                           .filter = const_cast<sock_filter*>(filter.data())};
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0) != 0) {
    DieOfRefusal("seccomp filters");
  }
}

bool TryLockdown(const Lockdown& lockdown) {
  int ends[2];
  if (pipe(ends) != 0) DieOfRefusal("a pipe");
  const pid_t child = fork();
  if (child < 0) DieOfRefusal("another process");
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    LimitProcess();
    PutInForce(lockdown.loading);
    PutInForce(lockdown.running);
    // An emulator may accept a filter, and then ignore it.
    if (syscall(SYS_getuid) != -1) Die("this machine ignores seccomp filters");
    // The filter forbids an exit, so the child reports its success and waits to be killed.
    [[maybe_unused]] const ssize_t told = write(ends[1], "l", 1);
    while (true) ppoll(nullptr, 0, nullptr, nullptr);
  }
  close(ends[1]);
  char answer = 0;
  const bool is_locked = read(ends[0], &answer, 1) == 1;
  close(ends[0]);
  if (is_locked) kill(child, SIGKILL);
  int status = 0;
  waitpid(child, &status, 0);
  if (!is_locked && WIFSIGNALED(status)) {
    std::fprintf(stderr, "a locked-down process dies of signal %d (%s) on this machine\n",
                 WTERMSIG(status), strsignal(WTERMSIG(status)));
  }
  return is_locked;
}

std::vector<Warning> TakeRefusalWarnings() {
  std::vector<Warning> warnings;
  while (g_told_refusals < g_refusal_count) {
    const Refusal& refusal = g_refusals[g_told_refusals++];
    char* name = seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, refusal.call);
    const std::string call = name != nullptr ? name : "an unknown call";
    std::free(name);
    const std::string place = PlaceOf(refusal);
    const std::string text = absl::StrFormat(
        "a server asked the operating system for \"%s\"%s, which is not allowed: a server may use "
        "only its messages, its Persister and its memory",
        call, place.empty() ? "" : " at " + place);
    warnings.push_back(
        {.kind = Warning::Kind::kRefusal, .place = place, .text = text, .subject = call});
  }
  return warnings;
}

}  // namespace sim
