// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/signals.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <cxxabi.h>
#include <exception>
#include <iterator>
#include <new>
#include <signal.h>
#include <stdexcept>
#include <string>
#include <string_view>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <ucontext.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/checked_index.h"
#include "sim/clock.h"
#include "sim/failure.h"
#include "sim/limits.h"
#include "sim/machine.h"
#include "sim/memory.h"
#include "sim/rules.h"
#include "sim/scheduler.h"
#include "sim/threads/thread.h"
#include "sim/variable_hooks.h"
#include "sim/world/library_errors.h"

#if defined(__SANITIZE_ADDRESS__)
#include <sanitizer/asan_interface.h>
#endif

namespace sim {
namespace {

constexpr int kTickMillis = 250;  // of CPU time in the program itself, without the kernel's
constexpr int kStillSeconds = 5;  // of real time, between two checks
constexpr int kStillLooks = 3;
constexpr int kCrashSignals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT};

uint64_t g_seen_switches = 0;  // at the last tick of CPU time
int g_busy_ticks = 0;
uint64_t g_still_switches = 0;  // at the last check
int g_still_looks = 0;
int64_t g_seen_cpu_micros = 0;
int64_t g_seen_sleeps = 0;
const void* g_loop_instruction = nullptr;  // where the last tick has found an endless loop
volatile sig_atomic_t g_is_out_of_time = 0;
volatile sig_atomic_t g_has_ticked = 0;

const bool* g_node_waits = nullptr;  // set in a node's own process
const Failure* g_awaits_backtrace = nullptr;
bool g_has_handlers = false;
bool g_counter_rests = false;

// Only code on a node's fiber can be the student's. In a node's own process, all code is.
bool OnStudentsSide() {
  if (g_node_waits != nullptr) return true;
  const Machine* machine = Machine::Current();
  return CurrentFiber() != nullptr && machine != nullptr && machine->id() != kJudge;
}

std::string WhoRuns() {
  const Fiber* fiber = CurrentFiber();
  const Machine* machine = Machine::Current();
  if (fiber == nullptr || machine == nullptr) {
    return g_node_waits != nullptr ? "the server's program while it was loaded (a static variable?)"
                                   : "the judge";
  }
  if (machine->id() == kJudge) return absl::StrFormat("the test's fiber \"%s\"", fiber->name);
  return absl::StrFormat("\"%s\" on n%d", fiber->name, machine->id());
}

void CatchCrash(int number);

// `what` continues the name of the running fiber.
Failure RunningFiber(const std::string& what, std::string advice = "") {
  return {.message = absl::StrCat(WhoRuns(), " ", what), .explanation = {std::move(advice)}};
}

// Gives the failure its rule and its backtrace.
[[noreturn]] void FailHere(const Rule& rule, Failure failure, const void* interrupted = nullptr) {
  failure.rule = OnStudentsSide() ? &rule : nullptr;
  failure.verdict = OnStudentsSide() ? rule.verdict : Verdict::kFrameworkFault;
  // The program may have damaged its stack. Then the backtrace crashes, and the failure goes without it.
  static bool has_failed = false;
  if (g_has_handlers && !std::exchange(has_failed, true)) CatchCrash(SIGSEGV);
  g_awaits_backtrace = &failure;
  failure.backtrace = CaptureBacktrace(interrupted);
  g_awaits_backtrace = nullptr;
  Fail(std::move(failure));
}

const void* InstructionOf(const void* context) {
  const mcontext_t& machine = static_cast<const ucontext_t*>(context)->uc_mcontext;
#if defined(__x86_64__)
  return reinterpret_cast<const void*>(machine.gregs[REG_RIP]);
#elif defined(__aarch64__)
  return reinterpret_cast<const void*>(machine.pc);
#else
  return nullptr;
#endif
}

// With PR_SET_TSC, reading the cycle counter raises SIGSEGV (lockdown.cc).
bool ReadsCycleCounter([[maybe_unused]] const siginfo_t* info, [[maybe_unused]] const void* at) {
#if defined(__x86_64__)
  constexpr unsigned char kRdtsc[] = {0x0f, 0x31};
  constexpr unsigned char kRdtscp[] = {0x0f, 0x01, 0xf9};
  return info->si_signo == SIGSEGV && info->si_code == SI_KERNEL && at != nullptr &&
         (std::memcmp(at, kRdtsc, sizeof(kRdtsc)) == 0 ||
          std::memcmp(at, kRdtscp, sizeof(kRdtscp)) == 0);
#else
  return false;
#endif
}

bool InGuardPage(const void* address) {
  const Fiber* fiber = CurrentFiber();
  if (fiber == nullptr) return false;
  const char* at = static_cast<const char*>(address);
  return at < fiber->stack && at >= fiber->stack - kGuardBytes;
}

// Empty if standard error cannot be read back, as in a replay. An isolated server may not call pread().
std::string EndOfPrintedText() {
  constexpr off_t kMostBytes = 4096;
  const off_t end = lseek(STDERR_FILENO, 0, SEEK_CUR);
  if (end <= 0) return "";
  std::string text(static_cast<size_t>(std::min(end, kMostBytes)), '\0');
  lseek(STDERR_FILENO, end - std::ssize(text), SEEK_SET);
  const bool is_read = read(STDERR_FILENO, text.data(), text.size()) == std::ssize(text);
  lseek(STDERR_FILENO, end, SEEK_SET);
  return is_read ? text : "";
}

[[noreturn]] void FailForSentSignal(int number, const void* interrupted) {
  const std::string what = number == SIGABRT ? DescribeAbort(EndOfPrintedText())
                                             : absl::StrFormat("died of %s", strsignal(number));
  FailHere(run_rules::kNoCrash, RunningFiber(what), interrupted);
}

Failure WildAccess(const std::string& what) {
  Failure failure = RunningFiber(what, absl::StrCat(kMayBeMemoryError, "."));
  failure.may_be_memory_error = true;
  return failure;
}

Failure CrashOf(int number, const siginfo_t& info) {
  const auto address = reinterpret_cast<uintptr_t>(info.si_addr);
  if (number == SIGSEGV && InGuardPage(info.si_addr)) {
    return RunningFiber(absl::StrFormat(
        "overflowed its stack of %d KiB (does a function have a large local array, or recurse "
        "forever?)",
        StackBytes() >> 10));
  }
  if (info.si_code == SI_KERNEL && number != SIGTRAP)  // x86 tells 0 for an impossible address
    return WildAccess("followed a pointer with an impossible value");
  if (number == SIGSEGV && address < 4096) {
    return RunningFiber(
        "used a null pointer",
        "If no pointer there can be null, look for a container that was never filled. Or look for "
        "a pointer to an object that no longer exists, such as a local variable of a function "
        "that has returned.");
  }
  if (number == SIGSEGV || number == SIGBUS)
    return WildAccess(absl::StrFormat("accessed invalid memory at address %#x", address));
  if (number == SIGFPE) return RunningFiber("divided an integer by zero");
  if (number == SIGILL || number == SIGTRAP) {  // -fsanitize=return, on x86 and on Arm
    return RunningFiber("executed a trap instruction (undefined behaviour)",
                        "Does the first function of the backtrace end without a return statement?");
  }
  return RunningFiber(absl::StrFormat("died of %s", strsignal(number)));
}

void OnCrash(int number, siginfo_t* info, void* context) {
  if (g_counter_rests && ReadsCycleCounter(info, InstructionOf(context))) {
    g_counter_rests = false;
    prctl(PR_SET_TSC, PR_TSC_ENABLE);
    CatchCrash(number);
    return;  // the instruction runs again
  }
  if (g_awaits_backtrace != nullptr) Fail(*std::exchange(g_awaits_backtrace, nullptr));
  if (g_node_waits != nullptr && ReadsCycleCounter(info, InstructionOf(context))) {
    FailHere(run_rules::kInterface,
             RunningFiber("read the processor's cycle counter, as a wait inside absl::Mutex does: "
                          "a server's only clock is virtual",
                          "Use sim::Now(), and wait with std::condition_variable."),
             InstructionOf(context));
  }
  const bool was_sent = info->si_code == SI_USER || info->si_code == SI_TKILL;
  if (was_sent) FailForSentSignal(number, InstructionOf(context));
  FailHere(run_rules::kNoCrash, CrashOf(number, *info), InstructionOf(context));
}

// The handler runs once, so a crash inside it ends the process.
void CatchCrash(int number) {
  struct sigaction action {};
  action.sa_sigaction = OnCrash;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER | static_cast<int>(SA_RESETHAND);
  sigaction(number, &action, nullptr);
}

// The limit holds for each file. A debug log grows over many runs, so it may be full without a mistake.
// Then only its write fails.
void OnOutputLimit(int) {
  const bool is_printed = std::max(lseek(STDOUT_FILENO, 0, SEEK_CUR),
                                   lseek(STDERR_FILENO, 0, SEEK_CUR)) >= kOutputLimitBytes;
  if (!is_printed && g_node_waits == nullptr && threads::IsOnNode()) {
    Machine::Current()->Warn(
        absl::StrFormat("a file that your server writes has reached %d MiB, so nothing more is "
                        "written to it. Delete the file",
                        kOutputLimitBytes >> 20));
    return;
  }
  FailHere(run_rules::kInterface,
           RunningFiber(absl::StrFormat("printed more than %d MiB", kOutputLimitBytes >> 20),
                        "Use sim::Log, which costs nothing until a run is replayed."));
}

[[noreturn]] void FailForLoop() {
  FailHere(
      run_rules::kNoHang,
      RunningFiber(absl::StrFormat("ran for %d s of real CPU time without waiting: an endless "
                                   "loop? (virtual time cannot advance until every fiber waits)",
                                   kHangCpuSeconds)),
      g_loop_instruction);
}

void OnCpuTick(int, siginfo_t*, void* context) {
  g_has_ticked = 1;
  if (SwitchCount() != g_seen_switches) {
    g_seen_switches = SwitchCount();
    g_busy_ticks = 0;
    return;
  }
  if (++g_busy_ticks * kTickMillis < kHangCpuSeconds * 1000) return;
  g_busy_ticks = 0;  // the report needs CPU time, too
  g_loop_instruction = InstructionOf(context);
  variables::RunOutsideOfRecorder([] { RunWhenHeapIsFree(FailForLoop); });
}

// The signal may interrupt the judge in the middle of a change. So the world ends the run before its
// next event. The kernel repeats the signal each second, and the second one does not wait.
void OnCpuLimit(int) {
  const bool has_waited = g_is_out_of_time != 0;
  g_is_out_of_time = 1;
  if (has_waited || g_node_waits != nullptr) RunWhenHeapIsFree(CheckCpuLimit);
}

int64_t CpuMicros(const rusage& usage) {
  return (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * int64_t{1'000'000} +
         usage.ru_utime.tv_usec + usage.ru_stime.tv_usec;
}

// The process uses no CPU and switches no fibers: it is blocked in a real wait, not a virtual one.
void OnStillTick(int) {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const int64_t cpu = CpuMicros(usage);
  const bool has_worked = SwitchCount() != g_still_switches || cpu - g_seen_cpu_micros >= 10'000;
  // A blocked process goes back to sleep after each tick, which is a voluntary context switch. A
  // process that only waits for a processor makes none.
  const bool has_slept = usage.ru_nvcsw != g_seen_sleeps;
  const bool waits_for_judge = g_node_waits != nullptr && *g_node_waits;
  const bool still = has_slept && !has_worked && !waits_for_judge;
  g_seen_sleeps = usage.ru_nvcsw;
  g_seen_cpu_micros = cpu;
  g_still_switches = SwitchCount();
  g_still_looks = still ? g_still_looks + 1 : 0;
  if (g_still_looks < kStillLooks) return;
  FailHere(
      run_rules::kNoHang,
      RunningFiber("is blocked in the operating system (does it read from a file or a socket?)",
                   "Use the tools in sim/."));
}

#if defined(__SANITIZE_ADDRESS__)
// AddressSanitizer has printed its own report, and is about to end the process.
void OnSanitizerEnd() {
  if (__asan_report_present() == 0) return;
  FailHere(run_rules::kNoCrash, RunningFiber("accessed invalid memory",
                                             absl::StrCat("AddressSanitizer calls this error ",
                                                          __asan_get_report_description(), ".")));
}
#endif

// A container throws these if it is to become impossibly large.
bool IsAboutSize(const std::exception& exception) {
  return dynamic_cast<const std::bad_alloc*>(&exception) != nullptr ||
         dynamic_cast<const std::length_error*>(&exception) != nullptr;
}

[[noreturn]] void OnTerminate() {
  std::string what = "std::terminate was called";
  Failure failure;
  if (const std::type_info* type = abi::__cxa_current_exception_type()) {
    int status = 0;
    char* name = abi::__cxa_demangle(type->name(), nullptr, nullptr, &status);
    what = absl::StrCat("an exception of type ", name != nullptr ? name : type->name(),
                        " escaped from a fiber");
    // Rethrowing is safe, because the exception is handled right here.
    try {
      std::rethrow_exception(std::current_exception());
    } catch (const std::exception& exception) {
      failure.bad_index = BadIndexIn(exception.what());
      const std::optional<std::string> bad_index = DescribeOutOfRange(exception.what());
      absl::StrAppend(&what, ": ", bad_index ? "it " + *bad_index : exception.what());
      failure.may_be_memory_error = IsAboutSize(exception);
      if (failure.may_be_memory_error) {
        failure.explanation.advice = absl::StrCat(
            kMayBeMemoryError, ": does the size come from a wrong index, or from an old iterator?");
      }
    } catch (...) {
    }
  } else if (CurrentFiber() != nullptr && !threads::OwnProcess().joinable.empty()) {
    failure.explanation.advice =
        "Is a std::thread destroyed or overwritten without join() or detach()?";
  }
  failure.message = absl::StrCat(WhoRuns(), ": ", what);
  FailHere(run_rules::kNoCrash, std::move(failure));
}

}  // namespace

// The standard library calls this when _GLIBCXX_ASSERTIONS finds an error, such as an index out of
// range. The default function would print the message and abort, so the report would not have it.
[[noreturn]] void FailAssertion(const char* function, const char* condition) {
  Failure failure = RunningFiber(DescribeLibraryAssertion(function, condition));
  if (NeedsAnItem(condition)) failure.bad_index = {.index = 0, .size = 0};
  FailHere(run_rules::kNoCrash, std::move(failure));
}

void FailForIndex(const char* function, const void* container, size_t index, size_t size) noexcept {
  Failure failure = RunningFiber(DescribeBadIndex(function, index, size));
  failure.bad_index = {static_cast<int64_t>(index), size, container};
  FailHere(run_rules::kNoCrash, std::move(failure));
}

namespace {

void Handle(int number, void (*handler)(int), int flags) {
  struct sigaction action {};
  action.sa_handler = handler;
  action.sa_flags = flags;
  sigaction(number, &action, nullptr);
}

void Handle(int number, void (*handler)(int, siginfo_t*, void*), int flags) {
  struct sigaction action {};
  action.sa_sigaction = handler;
  action.sa_flags = flags | SA_SIGINFO;
  sigaction(number, &action, nullptr);
}

void StartTimer(__itimer_which which, int64_t micros) {
  itimerval timer{};
  timer.it_interval.tv_sec = micros / 1'000'000;
  timer.it_interval.tv_usec = micros % 1'000'000;
  timer.it_value = timer.it_interval;
  setitimer(which, &timer, nullptr);
}

}  // namespace

void FailIfCrashSignal(int number) {
  if (std::ranges::count(kCrashSignals, number) > 0) FailForSentSignal(number, nullptr);
}

void CheckMemoryLimit() {
  g_has_ticked = 0;
  rusage usage{};
  if (g_limits.memory_mib == 0 || getrusage(RUSAGE_SELF, &usage) != 0) return;
  if (usage.ru_maxrss >> 10 < g_limits.memory_mib) return;
  Failure failure = FailureOf(
      run_rules::kResources,
      absl::StrFormat("the run has used more than its %d MiB of memory", g_limits.memory_mib));
  failure.by_real_clock = true;  // a replay may notice it at another event
  Fail(std::move(failure));
}

// An honest run needs a hundredth of this limit. So this is a hang, even if the judge runs now.
// The code that runs at this moment says nothing about the cause, so there is no backtrace.
void CheckCpuLimit() {
  if (g_has_ticked != 0) CheckMemoryLimit();
  if (g_is_out_of_time == 0) return;
  g_is_out_of_time = 0;
  Fail(run_rules::kRealTime, absl::StrFormat("the run used %d s of real CPU time. Do the last "
                                             "events show a request that is repeated endlessly?",
                                             g_limits.cpu_seconds));
}

void RestCycleCounter() {
#if defined(__x86_64__)  // as in ReadsCycleCounter
  g_counter_rests = g_has_handlers && prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0;
#endif
}

void SetNodeProcess(const bool* waiting) { g_node_waits = waiting; }

void InstallSignalHandlers() {
  static char stack[64 << 10];
  stack_t alternate{};
  alternate.ss_sp = stack;
  alternate.ss_size = sizeof(stack);
  sigaltstack(&alternate, nullptr);

  for (const int number : kCrashSignals) CatchCrash(number);
  g_has_handlers = true;
  Handle(SIGXFSZ, OnOutputLimit, SA_ONSTACK);
  Handle(SIGXCPU, OnCpuLimit, SA_ONSTACK);
  Handle(SIGVTALRM, OnCpuTick, SA_ONSTACK | SA_RESTART);
  Handle(SIGALRM, OnStillTick, SA_ONSTACK | SA_RESTART);
  StartTimer(ITIMER_VIRTUAL, kTickMillis * 1000);
  StartTimer(ITIMER_REAL, kStillSeconds * int64_t{1'000'000});
  std::set_terminate(OnTerminate);
#if defined(__SANITIZE_ADDRESS__)
  __sanitizer_set_death_callback(OnSanitizerEnd);
#endif
}

}  // namespace sim

namespace std {
void __glibcxx_assert_fail(const char* /*file*/, int /*line*/, const char* function,
                           const char* condition) noexcept {
  sim::FailAssertion(function, condition);
}
}  // namespace std
