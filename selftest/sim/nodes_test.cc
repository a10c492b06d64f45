// Part of Raftlab, under the MIT License (see LICENSE).
//
// Not tests, but the programs of the nodes in remote_host_test.cc. A node's configuration selects
// its program. Most programs are hostile. NODE_... selects one of four shared objects.

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dlfcn.h>
#include <fcntl.h>
#include <map>
#include <spawn.h>
#include <stdexcept>
#include <string>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/isolation/frames.h"
#include "sim/isolation/node_control.h"
#include "sim/machine.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace {

#ifdef NODE_THROWS_EARLY
const int early = [] {
  throw std::runtime_error("too early");
  return 1;
}();
#endif
#ifdef NODE_EXITS_EARLY
const int early = [] {
  _exit(0);
  return 1;
}();
#endif

#ifdef NODE_MISBEHAVING

using sim::Output;

int g_counter = 0;

void Say(std::string text) {
  sim::Machine::Current()->Emit(
      {.kind = Output::Kind::kEvent, .method = "say", .bytes = std::move(text)});
}

// Writes directly to the judge, without the framework.
void WriteRaw(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = write(sim::kFramesOut, bytes.data(), bytes.size());
    if (sent <= 0 && errno != EINTR) return;
    if (sent > 0) bytes.remove_prefix(static_cast<size_t>(sent));
  }
}

[[noreturn]] void WaitForEver() {
  while (true) syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr);
}

// Keeps the framework's watchdogs from stopping the program.
void BlockSignals() {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, nullptr);
}

// Answers instead of the framework, which then stays silent.
[[noreturn]] void Forge(const std::string& frame) {
  WriteRaw(frame);
  WaitForEver();
}

[[noreturn]] void ForgeFailure(sim::Verdict verdict) {
  std::string frame;
  sim::WriteFailed({.verdict = verdict,
                    .message = "forged",
                    .detail = {},
                    .backtrace = {{"/etc/passwd", 1}, {"raft_judge", 0x1000}, {"-e", 2}}},
                   &frame);
  Forge(frame);
}

[[noreturn]] void ForgeDone(const sim::StepResult& result) {
  std::string frame;
  sim::WriteDone(result, &frame);
  Forge(frame);
}

// Returns the header of a frame that promises `bytes` bytes.
std::string HeaderOf(uint32_t bytes, sim::FrameKind kind) {
  std::string header(sim::kFrameHeaderBytes, static_cast<char>(kind));
  std::memcpy(header.data(), &bytes, sizeof(bytes));
  return header;
}

// noinline, so that a backtrace names this function.
[[gnu::noinline]] int UseNullPointer(volatile int* pointer) { return *pointer + 1; }

[[gnu::noinline]] int Recurse(int depth) {
  volatile char frame[4096] = {};
  frame[0] = static_cast<char>(depth);
  if (depth < 0) return 0;
  return Recurse(depth + 1) + frame[0];
}

void Said(const char* what, int64_t result) {
  Say(absl::StrCat(what, result < 0 ? absl::StrCat(": errno ", errno) : ": done"));
}

void Echo() {
  sim::Machine::Current()->set_input_handler(
      [](sim::Input input) { Say(absl::StrCat(input.method, "=", input.bytes)); });
}

void Flood() {
  sim::Go("flood", [] {
    while (true) {
      for (int i = 0; i < 8; ++i) Say(std::string(8 << 20, 'x'));
      sim::SleepFor(absl::Milliseconds(1));
    }
  });
}

using Program = void (*)();
const std::map<std::string, Program>& Programs() {
  static const auto* programs = new std::map<std::string, Program> {
    {"echo", Echo}, {"null", [] { Say(std::to_string(UseNullPointer(nullptr))); }},
        {"throw", [] { throw std::runtime_error("from the node"); }},
        {"abort", [] { std::abort(); }}, {"overflow", [] { Say(std::to_string(Recurse(0))); }},
        {"exit", [] { std::exit(0); }}, {"_exit", [] { _exit(0); }},
        {"raw exit", [] { syscall(SYS_exit_group, 0); }},
        {"raw exit, unguarded",
         [] {
           std::signal(SIGSYS, SIG_DFL);
           syscall(SYS_exit_group, 0);
         }},
        {"loop",
         [] {
           volatile bool for_ever = true;
           while (for_ever) {
           }
         }},
        {"block", [] { WaitForEver(); }},
        {"block, unguarded",
         [] {
           BlockSignals();
           WaitForEver();
         }},
        {"yield, unguarded",
         [] {
           BlockSignals();
           while (true) syscall(SYS_sched_yield);
         }},
        {"compute 50 ms",
         [] {
           rusage usage{};
           while (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec < 50'000)
             getrusage(RUSAGE_SELF, &usage);
         }},
        {"print",
         [] {
           const std::string line(1 << 16, 'p');
           while (true) std::fputs(line.c_str(), stdout);
         }},
        {"allocate",
         [] {
           std::vector<char*> much;
           while (true) much.push_back(new char[size_t{64} << 20]);
         }},
        {"flood", Flood}, {"open", [] { Said("open", open("/etc/passwd", O_RDONLY)); }},
        {"write file",
         [] { Said("write file", open("/tmp/x", O_WRONLY | O_CREAT | O_EXCL, 0600)); }},
        {"log",
         [] {
           const int file = open("/no/such/folder/log", O_RDWR | O_CREAT, 0600);
           char byte = 0;
           Say(absl::StrCat("wrote ", write(file, "x", 1)));
           lseek(file, 0, SEEK_SET);
           Say(absl::StrCat("read ", read(file, &byte, 1)));
         }},
        {"crash after refusal",
         [] {
           FILE* const file = std::fopen("/dev/null", "r");
           Say(std::to_string(UseNullPointer(reinterpret_cast<int*>(file))));
         }},
        {"socket", [] { Said("socket", socket(AF_INET, SOCK_STREAM, 0)); }},
        {"fork", [] { Said("fork", fork()); }},
        {"spawn",
         [] {
           char* arguments[] = {const_cast<char*>("true"), nullptr};
           errno = posix_spawn(nullptr, "/bin/true", nullptr, nullptr, arguments, environ);
           Said("spawn", errno != 0 ? -1 : 0);
         }},
        {"mask",
         [] {
           BlockSignals();
           sigset_t mask;
           sigprocmask(SIG_UNBLOCK, nullptr, &mask);
           Say(absl::StrCat("blocked: SIGUSR1 ", sigismember(&mask, SIGUSR1), ", SIGSYS ",
                            sigismember(&mask, SIGSYS)));
         }},
        {"share",
         [] {
           void* memory = mmap(nullptr, 4096, PROT_READ, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
           Said("share", memory == MAP_FAILED ? -1 : 0);
         }},
        {"shared futex",
         [] {
           // The simulated world would answer a plain call, so this one goes to the C library.
           const auto real = reinterpret_cast<decltype(&syscall)>(dlsym(RTLD_NEXT, "syscall"));
           Said("futex", real(SYS_futex, &g_counter, 1 /* FUTEX_WAKE */, 1, nullptr));
         }},
        {"kill", [] { kill(getppid(), SIGKILL); }},
        {"late waits",
         [] {
           sim::Mutex mutex;
           sim::CondVar never;
           sim::MutexLock lock(&mutex);
           for (const int millis : {5, -3, 0}) never.WaitFor(&mutex, absl::Milliseconds(millis));
           Say("waited");
         }},
        {"counter", [] { Say(absl::StrCat("counter ", ++g_counter)); }},
#if defined(__x86_64__)
        {"cycle counter", [] { Say(absl::StrCat("cycles ", __builtin_ia32_rdtsc())); }},
#endif
        {"keep 300 MiB", [] { static const std::string much(300 << 20, 'x'); }},
        {"measure what was printed",
         [] {
           Say(absl::StrCat("printed before: ", lseek(STDOUT_FILENO, 0, SEEK_END)));
           std::printf("a secret for the next life\n");
         }},
        {"garbage", [] { Forge(std::string(1000, '\xee')); }},
        {"unknown kind", [] { Forge(HeaderOf(0, static_cast<sim::FrameKind>(77))); }},
        {"giant length", [] { Forge(HeaderOf(0xffffffff, sim::FrameKind::kDone)); }},
        {"false promise",
         [] {
           WriteRaw(HeaderOf(sim::kMostFrameBytes, sim::FrameKind::kDone));
           close(sim::kFramesOut);
           std::signal(SIGSYS, SIG_DFL);
           syscall(SYS_exit_group, 0);
         }},
        {"two frames",
         [] {
           std::string frames;
           sim::WriteDone({.outputs = {}, .clock = sim::Machine::Current()->clock()}, &frames);
           sim::WriteDone({.outputs = {}, .clock = sim::Machine::Current()->clock()}, &frames);
           Forge(frames);
         }},
        {"forged pass", [] { ForgeFailure(sim::Verdict::kPass); }},
        {"forged skip", [] { ForgeFailure(sim::Verdict::kSkip); }},
        {"forged fault", [] { ForgeFailure(sim::Verdict::kFrameworkFault); }},
        {"forged past", [] { ForgeDone({.outputs = {}, .clock = -1}); }},
        {"forged future", [] { ForgeDone({.outputs = {}, .clock = sim::kNever - 1}); }},
        {"many outputs",
         [] {
           sim::StepResult result;
           result.clock = sim::Machine::Current()->clock() + 1;
           result.outputs.assign(1'000'000, {.kind = Output::Kind::kWarning, .at = result.clock});
           for (size_t i = 0; i < result.outputs.size(); ++i) {
             result.outputs[i].bytes = absl::StrCat("warning ", i);
           }
           std::string frame;
           sim::WriteDone(result, &frame);
           Forge(frame);
         }},
        {"deaf", [] {
           close(sim::kFramesOut);
           BlockSignals();
           WaitForEver();
         }},
  };
  return *programs;
}

#endif

}  // namespace

#ifndef NODE_EMPTY
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    [[maybe_unused]] const sim::BootImage& image) {
#ifdef NODE_MISBEHAVING
  Programs().at(image.config)();
#endif
}
#endif
