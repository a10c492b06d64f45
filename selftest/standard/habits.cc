// Part of Raftlab, under the MIT License (see LICENSE).
//
// Ordinary habits of programmers. Each must give the same run in one process and with isolated servers.
// A program that sleeps for a number thereby shows that number to the test.

#include <cassert>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <malloc.h>
#include <random>
#include <stop_token>
#include <sys/select.h>
#include <thread>
#include <unistd.h>

#include "absl/random/random.h"
#include "absl/time/clock.h"
#include "labrpc/event_loop.h"
#include "selftest/standard/programs.h"
#include "sim/channel.h"

namespace standard {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

#define IN_HABITS "selftest/standard/habits.cc:[0-9]+"

// ---- Logs. ----

PROGRAM(DebugLog, "") {
  std::filesystem::create_directories("/dev");
  FILE* const log = std::fopen("/dev/null", "a");
  WANT(log != nullptr);
  const time_t now = std::time(nullptr);
  WANT(std::fprintf(log, "%d\n", std::localtime(&now)->tm_hour) > 0);
  WANT(std::fclose(log) == 0);
  for (int i = 0; i < 40; ++i) {  // more than a server has descriptors
    std::ofstream stream("/dev/null", std::ios::app);
    stream << absl::FormatTime(absl::Now()) << std::string(10'000, 'x') << std::endl;
    WANT(stream.good());
  }
}

PROGRAM(AssertIsEvaluated, "") {
  int calls = 0;
  assert(++calls == 1);
  WANT(calls == 1);
}

PROGRAM(AssertEndsNoRun, "^pass.*assert.1 > 2. at " IN_HABITS " was false") { assert(1 > 2); }

PROGRAM(AssertBeforeACrash, "^crash.*assert.number != nullptr. at " IN_HABITS ".*null pointer") {
  int* volatile number = nullptr;
  assert(number != nullptr);
  Nap(*number);
}

// ---- Clocks and random numbers. ----

PROGRAM(SeedsFollowTheRun, "") {
  for (const int64_t seed :
       {int64_t{std::clock()}, int64_t{steady_clock::now().time_since_epoch().count()}})
    Nap(static_cast<int>(std::mt19937(seed)() % 100));
  absl::BitGen generator;
  Nap(absl::Uniform(generator, 0, 1000));
}

PROGRAM(LoopsOnTheClock, "") {
  const steady_clock::time_point until = steady_clock::now() + std::chrono::microseconds(20'500);
  while (steady_clock::now() < until)
    std::this_thread::sleep_for(
        std::chrono::duration_cast<milliseconds>(until - steady_clock::now()));
  const absl::Time deadline = sim::Now() + absl::Milliseconds(200);
  while (sim::Now() < deadline) continue;
  const clock_t end = std::clock() + CLOCKS_PER_SEC / 10;
  while (std::clock() < end) continue;
}

PROGRAM(ASleepUsesNoCpuTime, "") {
  const clock_t before = std::clock();
  Nap(500);
  WANT(std::clock() - before < CLOCKS_PER_SEC / 1000);
}

PROGRAM(SleepsWithPselect, "") {
  const absl::Time began = sim::Now();
  const timespec duration = {.tv_sec = 0, .tv_nsec = 100'000'000};
  pselect(0, nullptr, nullptr, nullptr, &duration, nullptr);
  WANT(sim::Now() - began >= absl::Milliseconds(100));
}

#ifndef __SANITIZE_ADDRESS__
PROGRAM(RaceOnATime, "data race.*writes.*" IN_HABITS) {
  const auto last_heard = std::make_unique<absl::Time>();
  Twice([&] { *last_heard = sim::Now(); });
}

// One fiber passes a field to a function of sim/, and another one writes the field.
template <class Field, class Use>
void PassUnguarded(const Field& initial, Use use) {
  const auto field = std::make_unique<Field>(initial);
  Together([&] { use(*field); }, [&] { *field = initial; });
}

#define RACY_READ "data race.*reads.*" IN_HABITS
constexpr absl::Duration kShort = absl::Milliseconds(1);

PROGRAM(RaceInSleepUntil, RACY_READ) {
  PassUnguarded(sim::Now(), [](const absl::Time& due) { sim::SleepUntil(due); });
}

PROGRAM(RaceInSleepFor, RACY_READ) {
  PassUnguarded(kShort, [](const absl::Duration& pause) { sim::SleepFor(pause); });
}

PROGRAM(RaceInRandomDuration, RACY_READ) {
  PassUnguarded(kShort, [](const absl::Duration& high) { sim::Random::Duration({}, high); });
}

PROGRAM(RaceInWaitFor, RACY_READ) {
  PassUnguarded(kShort, [](const absl::Duration& timeout) {
    sim::Mutex mutex;
    const sim::MutexLock lock(&mutex);
    sim::CondVar().WaitFor(&mutex, timeout);
  });
}

PROGRAM(RaceInReceiveFor, RACY_READ) {
  PassUnguarded(kShort,
                [](const absl::Duration& timeout) { sim::Channel<int>().ReceiveFor(timeout); });
}

PROGRAM(RaceInSend, RACY_READ) {
  PassUnguarded(kShort,
                [](const absl::Duration& value) { sim::Channel<absl::Duration>(1).Send(value); });
}

PROGRAM(RaceInLog, RACY_READ) {
  PassUnguarded(int64_t{3}, [](const int64_t& term) { sim::Log(sim::Topic::kTerm, "%d", term); });
}
#endif

// ---- Threads. ----

PROGRAM(AsksAboutItself, "") {
  cpu_set_t processors;
  WANT(pthread_getaffinity_np(pthread_self(), sizeof(processors), &processors) == 0);
  WANT(CPU_COUNT(&processors) == 4 && sysconf(_SC_NPROCESSORS_ONLN) == 4);
  WANT(sched_getaffinity(0, sizeof(processors), &processors) == 0 && CPU_COUNT(&processors) == 4);
  pthread_attr_t attributes;
  void* stack = nullptr;
  size_t bytes = 0;
  WANT(pthread_getattr_np(pthread_self(), &attributes) == 0);
  pthread_attr_getstack(&attributes, &stack, &bytes);
  WANT(static_cast<size_t>(static_cast<char*>(__builtin_frame_address(0)) -
                           static_cast<char*>(stack)) < bytes);
  clockid_t clock = 0;
  timespec used;
  WANT(pthread_getcpuclockid(pthread_self(), &clock) == 0 && clock_gettime(clock, &used) == 0);
  WANT(pthread_kill(pthread_self(), 0) == 0);
  const auto block = std::make_unique<std::array<char, 24>>();
  WANT(malloc_usable_size(block.get()) >= 24 && malloc_usable_size(block.get()) < 100);
}

#if __GLIBC_PREREQ(2, 31)
PROGRAM(JoinsByAClock, "") {
  pthread_t thread;
  pthread_create(
      &thread, nullptr, [](void*) -> void* { return nullptr; }, nullptr);
  timespec deadline;
  clock_gettime(CLOCK_MONOTONIC, &deadline);
  ++deadline.tv_sec;
  WANT(pthread_clockjoin_np(thread, nullptr, CLOCK_MONOTONIC, &deadline) == 0);
}
#endif

PROGRAM(ANewKeyHasNoValue, "") {
  pthread_key_t key;
  pthread_key_create(&key, nullptr);
  sim::Channel<pthread_key_t> new_key;
  const std::jthread thread([&] {
    pthread_setspecific(key, &key);
    WANT(pthread_getspecific(*new_key.Receive()) == nullptr);
  });
  Nap();
  pthread_key_delete(key);
  pthread_key_t next;
  pthread_key_create(&next, nullptr);
  new_key.Send(next);
}

// The fiber that sets the loop up has ended when the callbacks run.
PROGRAM(CallbacksAreOneThread, "") {
  thread_local std::vector<int> steps;
  sim::Go("set up", [] {
    steps.push_back(1);
    const auto owner = std::this_thread::get_id();
    auto* const loop = new labrpc::EventLoop("Loop");
    loop->Every(absl::Milliseconds(100), [owner] {
      WANT(std::this_thread::get_id() == owner);
      steps.push_back(2);
    });
    loop->OnCall<int, size_t>("Steps", [owner](int, const std::function<void(size_t)>& answer) {
      WANT(std::this_thread::get_id() == owner);
      answer(steps.size());
    });
    loop->Start();
  });
  Nap(250);
  WANT(labrpc::ClientEnd(0).Call<size_t>("Loop.Steps", 0) == 3U && steps.empty());
}

}  // namespace
}  // namespace standard
