// Part of Raftlab, under the MIT License (see LICENSE).
//
// The internals of other libraries that sim/ relies on. sim/threads/README.md explains each of them.

#include <atomic>
#include <cassert>
#include <condition_variable>
#include <cstring>
#include <dlfcn.h>
#include <future>
#include <malloc.h>
#include <random>
#include <stop_token>
#include <thread>

#include "absl/random/random.h"
#include "absl/synchronization/mutex.h"
#include "labgob/labgob.h"
#include "labgob/unset.h"
#include "selftest/standard/programs.h"
#include "sim/channel.h"
#include "sim/entry.h"
#include "sim/machine.h"
#include "sim/threads/modules.h"

namespace standard {
namespace {

#define IN_ASSUMPTIONS "selftest/standard/assumptions.cc:[0-9]+"

// True if `draw` takes numbers from the machine's own stream.
bool UsesOwnNumbers(const std::function<void()>& draw) {
  const uint64_t before = sim::Machine::Current()->random().Peek();
  draw();
  return sim::Machine::Current()->random().Peek() != before;
}

// ---- glibc. ----

ASSUMPTION(MutexKind, "", "glibc keeps the type of a mutex in the two low bits of __data.__kind") {
  for (const int type : {PTHREAD_MUTEX_NORMAL, PTHREAD_MUTEX_RECURSIVE, PTHREAD_MUTEX_ERRORCHECK}) {
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_settype(&attributes, type);
    pthread_mutex_t mutex;
    pthread_mutex_init(&mutex, &attributes);
    WANT((mutex.__data.__kind & 3) == type);
  }
}

ASSUMPTION(OnceIsDone, "", "glibc's pthread_once marks a finished flag with the value 2") {
  const auto real = reinterpret_cast<decltype(&pthread_once)>(dlsym(RTLD_NEXT, "pthread_once"));
  pthread_once_t once = PTHREAD_ONCE_INIT;
  real(&once, [] {});
  WANT(once == 2);
}

ASSUMPTION(ModuleNames, "",
           "the C and C++ runtimes are shared libraries with the names libc and libstdc++") {
  for (const char* symbol : {"getppid", "__cxa_get_globals"}) {
    const sim::threads::Module* const module = sim::threads::ModuleOf(dlsym(RTLD_NEXT, symbol));
    WANT(module != nullptr && module->is_runtime);
  }
}

#ifndef __SANITIZE_ADDRESS__
ASSUMPTION(ReplaceableHeap, "",
           "glibc's own functions call the program's malloc, and __libc_malloc is glibc's heap") {
  char* const copy = strdup(sim::TopicName(sim::Topic::kInfo).data());
  WANT(copy[malloc_usable_size(copy) - 1] == labgob::kFillBytes[0]);
  std::free(copy);
  const std::vector<char> large(100'000);
  WANT(malloc_usable_size(const_cast<char*>(large.data())) >= large.size());
}
#endif

ASSUMPTION(AssertOverload, "^pass.*assert.false. at " IN_ASSUMPTIONS,
           "glibc's assert calls __assert_fail without a qualifier, and with an int as its line") {
  assert(false);
}

// ---- libstdc++. ----

ASSUMPTION(ThreadStart, "", "std::thread starts each thread in _M_start_thread") {
  const sim::Fiber* fiber = nullptr;
  std::thread([&fiber] { fiber = sim::CurrentFiber(); }).join();
  WANT(fiber != nullptr && fiber->name.starts_with("thread of "));
}

ASSUMPTION(SingleThreadedFlag, "",
           "libstdc++ asks only __libc_single_threaded whether it needs to wake a waiter") {
  std::stop_source source;
  sim::Go("alarm", [source]() mutable {
    Nap();
    source.request_stop();
  });
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait(lock, source.get_token(), [] { return false; });
}

ASSUMPTION(ExceptionsInFlight, "",
           "libstdc++ keeps the exceptions in flight in its own thread_local variables") {
  try {
    throw 1;
  } catch (int) {
    std::thread([] { WANT(std::current_exception() == nullptr); }).join();
    WANT(std::current_exception() != nullptr);
  }
}

ASSUMPTION(StaticGuard, "",
           "the first byte of a static variable's guard says that the variable is initialised") {
  // The real functions, which run outside of a run, must agree with ours about the first byte.
  using Acquire = int (*)(int64_t*);
  using Release = void (*)(int64_t*);
  int64_t guard = 0;
  WANT(reinterpret_cast<Acquire>(dlsym(RTLD_NEXT, "__cxa_guard_acquire"))(&guard) == 1);
  reinterpret_cast<Release>(dlsym(RTLD_NEXT, "__cxa_guard_release"))(&guard);
  WANT(*reinterpret_cast<const char*>(&guard) != 0);
}

ASSUMPTION(FutexBySyscall, "",
           "libstdc++ waits for a future or an atomic with syscall(SYS_futex)") {
  std::atomic<int> word = 0;
  const std::future<void> done = std::async(std::launch::async, [&word] { word.wait(0); });
  Nap();
  word = 1;
  word.notify_one();
  done.wait();
}

ASSUMPTION(
    SpinBeforeFutex, "",
    "libstdc++ reads an atomic and yields before it waits on a futex that many atomics share") {
  std::array<std::atomic<bool>, 64> flags = {};
  std::vector<std::jthread> waiters;
  for (std::atomic<bool>& flag : flags) waiters.emplace_back([&flag] { flag.wait(false); });
  Nap();
  for (std::atomic<bool>& flag : flags) {
    flag = true;
    flag.notify_one();
  }
}

ASSUMPTION(EndlessDeadline, "",
           "libstdc++ passes the latest steady time to a condition unchanged, or as an overflow "
           "into the 18th century") {
  std::mutex mutex;
  std::condition_variable changed;
  std::unique_lock lock(mutex);
  const absl::Time began = sim::Now();
  const std::jthread waker([&changed] {
    Nap(100);
    changed.notify_all();
  });
  changed.wait_until(lock, std::chrono::steady_clock::time_point::max());
  WANT(sim::Now() - began >= absl::Milliseconds(100));
}

ASSUMPTION(RandomDevice, "", "std::random_device takes each number from _M_getval") {
  WANT(UsesOwnNumbers([] { std::random_device()(); }));
}

ASSUMPTION(TreeFunctions, "moves an iterator in freed memory: " IN_ASSUMPTIONS,
           "std::map and std::set call the _Rb_tree functions that sim/race_hooks.h renames") {
  std::map<int, int> numbers = {{1, 1}, {2, 2}, {3, 3}};
  for (const auto& [number, value] : numbers) numbers.erase(number);
}

ASSUMPTION(SubscriptMacro, "std::vector::operator..: the index is -1, and the size is 3",
           "std::vector checks an index with the macro __glibcxx_requires_subscript") {
  const std::vector<int> log(3);
  Nap(log[log.front() - 1]);
}

// ---- The compiler. ----

ASSUMPTION(
    AccessHooks, "data race.*" IN_ASSUMPTIONS,
    "-fsanitize=thread calls a __tsan_ function at each access, in code with frame pointers") {
  int count = 0;
  Twice([&count] { ++count; });
}

struct Flags {
  int count;
};
BOOST_DESCRIBE_STRUCT(Flags, (), (count))

ASSUMPTION(FillPattern, "the field Flags::count",
           "-ftrivial-auto-var-init=pattern fills a variable with the byte in labgob/unset.h") {
  Flags flags;
  labgob::Encode(flags);
}

#ifdef __clang__
#define READS_UNSET ""
#else
#define READS_UNSET "an uninitialised value"
#endif

ASSUMPTION(FillWithoutHook, READS_UNSET, "g++ calls no write hook when it fills a local variable") {
  Flags flags;
  Twice([&] { WANT(flags.count != 0); });
}

// ---- Boost. ----

ASSUMPTION(RunningContext, "",
           "Boost.Fiber keeps its running context as a plain pointer in a thread_local variable") {
  Twice([] {
    Nap();
    WANT(sim::IsOnStackOf(*sim::CurrentFiber(), __builtin_frame_address(0)));
  });
}

// ---- Abseil. ----

ASSUMPTION(AbseilMutexNames, "",
           "the functions of absl::Mutex have the symbols that sim/race_hooks.h renames") {
  absl::Mutex mutex;
  {
    const absl::MutexLock lock(&mutex);
    WANT(sim::CurrentFiber()->held.size() == 1);
  }
  {
    const absl::ReaderMutexLock lock(&mutex);
    WANT(sim::CurrentFiber()->held.size() == 1);
  }
  WANT(sim::CurrentFiber()->held.empty());
}

ASSUMPTION(
    AbseilWaiter, "wait inside absl::Mutex.*" IN_ASSUMPTIONS,
    "Abseil sets per_thread_synch.waitp, and then asks for its priority or waits on a futex") {
  absl::Mutex mutex;
  const absl::MutexLock lock(&mutex);
  absl::CondVar().Wait(&mutex);
}

ASSUMPTION(AbseilSeeds, "",
           "each absl::BitGen takes its seed from RandenPool::Fill or GetEntropyFromRandenPool") {
  for (int i = 0; i < 2; ++i) WANT(UsesOwnNumbers([] { absl::BitGen()(); }));
}

}  // namespace
}  // namespace standard
