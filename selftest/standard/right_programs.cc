// Part of Raftlab, under the MIT License (see LICENSE).
//
// Correct uses of threads and libraries.

#include <barrier>
#include <condition_variable>
#include <future>
#include <latch>
#include <semaphore>
#include <shared_mutex>
#include <thread>
#include <zlib.h>

#include "absl/container/btree_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/random/random.h"
#include "absl/strings/cord.h"
#include "absl/synchronization/mutex.h"
#include "labrpc/labrpc.h"
#include "selftest/standard/programs.h"
#include "sim/channel.h"
#include "sim/mutex.h"

namespace standard {
namespace {

using std::chrono_literals::operator""ms;

// Loses a count, and races, unless `lock` keeps the other thread out.
void CountUnder(const std::function<void()>& lock, const std::function<void()>& unlock) {
  int count = 0;
  Twice([&] {
    lock();
    const int old = count;
    Nap();
    count = old + 1;
    unlock();
  });
  WANT(count == 2);
}

template <class Mutex>
void CountUnder(Mutex&& mutex) {
  CountUnder([&] { mutex.lock(); }, [&] { mutex.unlock(); });
}

// `take` must wait for `give`, and order the two threads.
void HandOver(const std::function<void()>& give, const std::function<void()>& take) {
  bool is_given = false;
  Together(
      [&] {
        Nap(150);
        is_given = true;
        give();
      },
      [&] {
        take();
        WANT(is_given);
      });
}

void WantTimeout(const std::function<bool()>& wait_100_ms) {
  const absl::Time began = sim::Now();
  WANT(!wait_100_ms());
  WANT(absl::AbsDuration(sim::Now() - began - absl::Milliseconds(105)) <= absl::Milliseconds(5));
}

PROGRAM(Mutexes, "") {
  static std::mutex held_at_the_crash;
  CountUnder(held_at_the_crash);
  CountUnder(std::timed_mutex());
  CountUnder(std::shared_mutex());
  std::recursive_mutex recursive;
  CountUnder([&] { std::lock(recursive, recursive), recursive.unlock(); },
             [&] { recursive.unlock(); });
  absl::Mutex abseil;
  std::unique_ptr<absl::MutexLock> held;
  CountUnder([&] { held = std::make_unique<absl::MutexLock>(&abseil); }, [&] { held.reset(); });
  std::mutex one;
  sim::Mutex other;
  Together([&] { const std::scoped_lock both(one, other); },
           [&] { const std::scoped_lock both(other, one); });
}

PROGRAM(ReadersOverlap, "") {
  std::shared_mutex mutex;
  std::latch inside(2);
  std::unique_lock writer(mutex);
  const std::jthread readers(Twice, [&] {
    const std::shared_lock reader(mutex);
    inside.arrive_and_wait();
  });
  Nap();
  writer.unlock();
}

PROGRAM(Timeouts, "") {
  std::mutex mutex;
  std::condition_variable never;
  std::unique_lock lock(mutex);
  WantTimeout([&] { return never.wait_for(lock, 100ms) != std::cv_status::timeout; });
  WantTimeout([&] {
    return never.wait_until(lock, std::chrono::system_clock::now() + 100ms) !=
           std::cv_status::timeout;
  });
  WantTimeout([] {
    return std::promise<int>().get_future().wait_for(100ms) != std::future_status::timeout;
  });
  WantTimeout([] { return std::binary_semaphore(0).try_acquire_for(100ms); });
  std::shared_timed_mutex busy;
  const std::lock_guard holder(busy);
  const std::jthread reader(WantTimeout, [&] { return busy.try_lock_shared_for(100ms); });
}

PROGRAM(Signals, "") {
  std::promise<void> promise;
  HandOver([&] { promise.set_value(); }, [future = promise.get_future().share()] { future.get(); });
  std::binary_semaphore semaphore(0);
  HandOver([&] { semaphore.release(); }, [&] { semaphore.acquire(); });
  std::barrier barrier(2);
  HandOver([&] { barrier.arrive_and_wait(); }, [&] { barrier.arrive_and_wait(); });
  sem_t posix;
  sem_init(&posix, 0, 0);
  HandOver([&] { sem_post(&posix); }, [&] { sem_wait(&posix); });
  pthread_barrier_t meeting;
  pthread_barrier_init(&meeting, nullptr, 2);
  HandOver([&] { pthread_barrier_wait(&meeting); }, [&] { pthread_barrier_wait(&meeting); });
}

// The addresses of these flags differ between the modes, and the hash must not.
PROGRAM(ManyAtomicWaits, "") {
  std::vector<std::shared_ptr<std::atomic<bool>>> flags(20);
  std::vector<std::jthread> waiters;
  for (auto& flag : flags)
    waiters.emplace_back(
        [own = flag = std::make_shared<std::atomic<bool>>()] { own->wait(false); });
  for (const auto& flag : flags) {
    Nap(1);
    *flag = true;
    flag->notify_one();
  }
}

PROGRAM(Spins, "") {
  std::atomic_flag busy;
  CountUnder(
      [&] {
        while (busy.test_and_set()) continue;
      },
      [&] { busy.clear(); });
  HandOver([&] { busy.test_and_set(); },
           [&] {
             while (!busy.test()) std::this_thread::yield();
           });
}

PROGRAM(StopToken, "") {
  sim::Mutex mutex;
  std::condition_variable_any never;
  const std::jthread thread([&](const std::stop_token& stop) {
    std::unique_lock lock(mutex);
    never.wait(lock, stop, [] { return false; });
  });
  Nap();
}

PROGRAM(FirstUses, "") {
  std::once_flag once;
  int calls = 0;
  Twice([&] {
    static const int kSlow = (Nap(), 7);
    std::call_once(once, [&] { Nap(), ++calls; });
    WANT(kSlow == 7 && calls == 1);
  });
}

PROGRAM(OwnVariables, "") {
  const auto alive = std::make_shared<int>();
  const auto check = [&](int number) {
    thread_local int own = 5;
    thread_local const std::shared_ptr<int> kCopy = alive;
    try {
      std::async(std::launch::async, [=] {
        throw std::out_of_range(std::to_string(number));
      }).get();
    } catch (const std::out_of_range& error) {
      errno = own += number;
      Nap(number);
      WANT(errno == own && own == 5 + number && error.what() == std::to_string(number));
    }
  };
  Together([&] { check(10); }, [&] { check(20); });
  Nap();
  WANT(alive.use_count() == 1);
}

PROGRAM(Keys, "") {
  pthread_key_t key;
  pthread_key_create(&key, [](void* ends) { ++*static_cast<int*>(ends); });
  int ends = 0;
  std::thread thread([&] {
    pthread_setspecific(key, &ends);
    Nap(20);
    pthread_exit(nullptr);
  });
  Nap();
  WANT(pthread_getspecific(key) == nullptr && thread.get_id() != std::this_thread::get_id());
  thread.join();
  WANT(ends == 1);
}

// The test hands each request back to its machine.
PROGRAM(HandlersKeepTheirVariables, "") {
  labrpc::Service service("Own");
  service.Handle<int>("Add", [](int number) {
    thread_local std::vector<int> all;
    all.push_back(number);
    return all.size();
  });
  labrpc::Serve(service);
  for (size_t count = 1; count <= 3; ++count)
    WANT(labrpc::ClientEnd(0).Call<size_t>("Own.Add", 0) == count);
}

PROGRAM(CallsAtBoot, "") {
  const auto call = [] { WANT(labrpc::ClientEnd(sim::kJudge).Call<int>("Echo", 4) == 4); };
  call();
  Twice(call);
}

PROGRAM(SendWithRoom, "") {
  std::mutex mutex;
  const std::lock_guard lock(mutex);
  WANT(sim::Channel<int>(1).Send(1));
}

PROGRAM(Libraries, "") {
  absl::BitGen generator;
  const absl::flat_hash_set<std::string> set = {"a", std::string(absl::Cord("b"))};
  const absl::btree_map<int, int> map = {{1, absl::Uniform(generator, 5, 7)}};
  WANT(set.contains("b") && map.at(1) >= 5 && crc32(0, nullptr, 0) == 0);
}

// An empty optional has bytes that were never set.
PROGRAM(CopiesOfNothing, "") {
  const auto nothing = std::make_unique<std::optional<int64_t>>(std::nullopt);
  Twice([&] {
    const std::optional<int64_t> copy = *nothing;
    WANT(copy.value_or(3) == 3);
  });
}

}  // namespace
}  // namespace standard
