// Part of Raftlab, under the MIT License (see LICENSE).
//
// Mistakes, each with the words of its report. HERE stands for a line of this file.

#include <condition_variable>
#include <future>
#include <shared_mutex>
#include <thread>

#include "labrpc/labrpc.h"
#include "selftest/standard/programs.h"
#include "sim/channel.h"
#include "sim/mutex.h"

namespace standard {
namespace {

#define HERE "selftest/standard/wrong_programs.cc:[0-9]+"

// ---- Threads. ----

PROGRAM(LockOrder, "locks at " HERE " a mutex that .* since " HERE ".*same order") {
  std::mutex one;
  std::shared_mutex other;
  const auto lock = [](auto& first, auto& second) {
    const std::lock_guard outer(first);
    Nap();
    const std::lock_guard inner(second);
  };
  Together([&] { lock(one, other); }, [&] { lock(other, one); });
}

PROGRAM(Upgrade, HERE " a mutex for writing, while it holds a shared lock") {
  std::shared_mutex mutex;
  const std::shared_lock reader(mutex);
  const std::lock_guard writer(mutex);
}

PROGRAM(LostCount, "wrong result") {
  static std::mutex mutex;
  int count = 0;
  Twice([&] {
    for (int i = 0; i < 20; ++i) {
      std::unique_lock lock(mutex);
      const int old = count;
      lock.unlock();
      lock.lock();
      count = old + 1;
    }
  });
  WANT(count == 40);
}

PROGRAM(WriteUnderSharedLock, "data race.*writes, and holds only a shared lock, taken at " HERE) {
  std::shared_mutex mutex;
  int count = 0;
  Twice([&] {
    const std::shared_lock lock(mutex);
    ++count;
  });
}

PROGRAM(RaceInAsync, "data race.*thread of " HERE) {
  int count = 0;
  const auto one = std::async(std::launch::async, [&] { ++count, Nap(); });
  const auto other = std::async(std::launch::async, [&] { ++count, Nap(); });
}

PROGRAM(NoJoin, "without join.*" HERE) { const std::thread thread(Nap, 1); }

PROGRAM(JoinUnderLock, "deadlock.*waits to join a thread at " HERE) {
  std::mutex mutex;
  const std::lock_guard outer(mutex);
  std::thread([&] { const std::lock_guard inner(mutex); }).join();
}

PROGRAM(Cancel, "does not support pthread_cancel.*" HERE) { pthread_cancel(pthread_self()); }

// ---- Memory. ----

[[gnu::noinline]] void StartCounting() {
  int count = 0;
  std::thread([&count] { Nap(), sim::Log(sim::Topic::kInfo, "%d", count + 1); }).detach();
}

#define DEAD_COUNT                                                                 \
  "reads a local variable of a function that has returned: " HERE ".*ended.*" HERE \
  " [a-z:]*StartCounting"

PROGRAM(LocalOfAnEndedFiber, DEAD_COUNT) { StartCounting(); }

PROGRAM(LocalUnderLaterCalls, DEAD_COUNT) {
  StartCounting();
  Twice([] { Nap(50); });
}

void ReadAfterGrowth(size_t size) {
  std::vector<int> numbers(size);
  const int& last = numbers.back();
  Together(
      [&] {
        Nap();
        WANT(last == 0);
      },
      [&] { numbers.resize(3 * size); });
}

PROGRAM(SmallBlock, "reads freed memory: " HERE ".*freed here: " HERE ".*wrong result") {
  ReadAfterGrowth(4);
}
PROGRAM(LargeBlock, "reads freed memory: " HERE ".*freed here: " HERE) { ReadAfterGrowth(4000); }

PROGRAM(DamagedStack, "\"program\" on n0 used a null pointer") {
  static_cast<volatile uintptr_t*>(__builtin_frame_address(0))[1] = 8;  // the return address
  Nap(*static_cast<volatile int*>(nullptr));
}

PROGRAM(FreedMutex, "uses freed memory: " HERE) {
  auto owner = std::make_unique<std::mutex>();
  Together([mutex = owner.get()] { Nap(), mutex->lock(); }, [&] { owner.reset(); });
}

struct Vote {
  int64_t term = 0;
  bool granted;
};
BOOST_DESCRIBE_STRUCT(Vote, (), (term, granted))

struct Count {
  int64_t term = 0;
  int votes;
};
BOOST_DESCRIBE_STRUCT(Count, (), (term, votes))

PROGRAM(UnsetBool, "an uninitialised bool.*" HERE) {
  const std::unique_ptr<Vote> vote(new Vote);
  Twice([&] { WANT(!vote->granted); });
}

#ifndef __clang__
PROGRAM(UnsetNumber, "an uninitialised value.*" HERE) {
  Count count;
  Twice([&] { WANT(count.votes > 0); });
}
#endif

PROGRAM(UnsetField, "the field Vote::granted") {
  Vote vote;
  labrpc::ClientEnd(sim::kJudge).Call<Vote>("Echo", vote);
}

PROGRAM(WrongReplyType, "expects the type Count, but the other side sends Vote.*" HERE) {
  labrpc::ClientEnd(sim::kJudge).Call<Count>("Echo", Vote{});
}

PROGRAM(WildPointer,
        "n[0-9] (followed a pointer with an impossible value|accessed invalid memory)") {
  Nap(*reinterpret_cast<volatile int*>(uintptr_t{1} << 55));
}

}  // namespace
}  // namespace standard
