// Part of Raftlab, under the MIT License (see LICENSE).
//
// A project that uses the library. library_test.py knows which of these tests must fail, and how.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstring>
#include <deque>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <poll.h>
#include <string>
#include <sys/select.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <thread>
#include <vector>

#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "linearizability/simple_models.h"
#include "sim/channel.h"
#include "sim/mutex.h"
#include "sim/report_to_test.h"
#include "sim/save_state.h"
#include "tests/cluster/clients.h"
#include "tests/cluster/plain_cluster.h"
#include "tests/cluster/sweep.h"
#include "tests/cluster/weather.h"
#include "tests/harness/sim_test.h"

namespace {

using tests::PlainCluster;
using tests::SleepMillis;

// The work of the method Probe.Run. All machines share the test's process.
std::function<void()>& Work() {
  static auto* work = new std::function<void()>([] {});
  return *work;
}

// Returns the virtual time that a server needs for the work.
absl::Duration RunOnServer(PlainCluster& cluster, std::function<void()> work) {
  Work() = std::move(work);
  const auto millis = cluster.Call<int64_t>(0, "Probe.Run", true, absl::Seconds(60));
  EXPECT_TRUE(millis.has_value());
  return absl::Milliseconds(millis.value_or(0));
}

// Two fibers of a server run these at the same time.
void RunTogether(sim::World& world, const std::function<void()>& one,
                 const std::function<void()>& other) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [&] {
    sim::Go("one", one);
    sim::Go("other", other);
    SleepMillis(10);
  });
}

SIM_TEST(Fails, Expectation) { EXPECT_EQ(1, 2); }

SIM_TEST(Fails, NoSuchClient) { PlainCluster(world, {.servers = 3}).ConnectClient(7, {0}); }

SIM_TEST(Fails, PollForFile) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [] {
    pollfd input{.fd = 0, .events = POLLIN, .revents = 0};
    poll(&input, 1, 10);
  });
}

SIM_TEST(Fails, OddSeeds) { EXPECT_EQ(world.options().seed % 2, 0U); }

SIM_TEST(Fails, StaleReadAmongManyOpenWrites) {
  using linearizability::RegisterInput;
  using Try = tests::Try<linearizability::RegisterOutput>;
  PlainCluster cluster(world, {.servers = 1});
  tests::Clients<linearizability::RegisterModel> clients(
      cluster, [](int, int, const RegisterInput& input) {
        return input.value > 100 ? Try{} : Try{linearizability::RegisterOutput{.value = 1}};
      });
  for (int64_t value = 101; value < 150; ++value)
    clients.Do(0, {RegisterInput::Kind::kWrite, value});
  for (const int64_t value : {1, 2}) clients.Do(0, {RegisterInput::Kind::kWrite, value});
  clients.Do(0, {});
}

// A server checks under one lock, and acts under the next one.
SIM_TEST(Fails, Window) {
  PlainCluster cluster(world, {.servers = 1});
  sim::Mutex mu;
  int stock = 0;
  Work() = [&] {
    mu.Lock();
    const bool has_stock = stock > 0;
    mu.Unlock();
    const sim::MutexLock lock(&mu);
    if (has_stock) sim::Report("stock", --stock);
  };
  cluster.OnReport<int>("stock", [](int /*server*/, int left) { EXPECT_GE(left, 0); });
  const auto buy = [&](int /*server*/) {
    cluster.Call<int64_t>(0, "Probe.Run", true, absl::Seconds(1));
  };
  tests::Sweep(cluster).Run(
      {{.about = "a sale", .before = [&] { stock = 1; }, .play = [&] { buy(0); }, .supply = buy}});
}

// n1 takes each value from n0, even an old one. Then many heartbeats come before the wrong answer.
SIM_TEST(Fails, OldMessage) {
  using linearizability::RegisterInput;
  PlainCluster cluster(world, {.servers = 2});
  const auto send = [&cluster](const char* method, int64_t value) {
    RunOnServer(cluster, [=] { labrpc::ClientEnd(1).Call<int64_t>(method, value); });
  };
  tests::Clients<linearizability::RegisterModel> clients(
      cluster, [&](int /*client*/, int /*server*/, const RegisterInput& input) {
        if (input.kind == RegisterInput::Kind::kWrite) send("Probe.Set", input.value);
        const auto value = cluster.Call<int64_t>(1, "Probe.Get", int64_t{0}, absl::Seconds(1));
        return tests::Try<linearizability::RegisterOutput>{{{.value = value.value_or(0)}}};
      });
  for (const int64_t value : {41, 42}) clients.Do(0, {RegisterInput::Kind::kWrite, value});
  send("Probe.Set", 41);
  for (int64_t beat = 100; beat < 140; ++beat) send("Probe.Get", beat);
  clients.Do(0, {});
}

// library_test.py expects a warning for each line with a name that ends in .db.
SIM_TEST(Files, EachWayToRead) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [] {
    struct stat about;
    std::error_code error;
    std::ifstream("stream.db").get();
    std::fstream("both.db").get();
    EXPECT_EQ(std::fopen("fopen.db", "r"), nullptr);
    EXPECT_EQ(open("open.db", O_RDONLY), -1);
    EXPECT_EQ(openat(AT_FDCWD, "openat.db", O_RDWR), -1);
    EXPECT_EQ(stat("stat.db", &about), -1);
    EXPECT_EQ(errno, ENOENT);
    EXPECT_EQ(access("access.db", F_OK), -1);
    EXPECT_EQ(opendir("opendir.db"), nullptr);
    EXPECT_FALSE(std::filesystem::exists("exists.db"));
    const std::filesystem::directory_iterator listing("listing.db", error);
    std::thread([] { std::ifstream("thread.db").get(); }).join();
  });
}

SIM_TEST(Files, BeforeACrash) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [] {
    if (!std::ifstream("missing")) std::abort();
  });
}

// The runs must be the same with and without the warning.
SIM_TEST(Files, OnRequest) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [] {
    sim::Go("other", [] { sim::Report("number", sim::Random::Int(0, 1000)); });
    if (std::getenv("PROBE_READS") != nullptr) std::ifstream("requested").get();
    sim::Report("number", sim::Random::Int(0, 1000));
  });
}

SIM_TEST(Files, NoStateOfAServer) {
  PlainCluster cluster(world, {.servers = 1});
  cluster.OnReport<int>("read", [](int /*server*/, int /*fact*/) { std::ifstream("input").get(); });
  std::ifstream("input").get();
  RunOnServer(cluster, [] {
    sim::Report("read", 0);
    std::filesystem::create_directories("logs/n0");
    EXPECT_TRUE(std::ofstream("logs/n0/debug.log", std::ios::app) << "text");
    std::filesystem::remove_all("logs");
    for (const char* path : {"/dev/urandom", "/proc/self/stat", "/sys/kernel"})
      std::ifstream(path).get();
    absl::TimeZone zone;
    absl::LoadTimeZone("Europe/Paris", &zone);
    absl::LocalTimeZone();
    const time_t now = 0;
    EXPECT_NE(std::localtime(&now), nullptr);
  });
}

SIM_TEST(Limits, DeepStack) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [] {
    volatile char large[300 << 10];
    for (size_t i = sizeof(large); i > 0; i -= 1024) large[i - 1] = 1;
  });
}

SIM_TEST(Limits, LongRun) { SleepMillis(200'000); }

SIM_TEST(Limits, MuchMemory) {
  EXPECT_EQ(std::string(size_t{100} << 20, 'x').find('y'), std::string::npos);
}

SIM_TEST(Passes, FaultsTouchCalls) {
  PlainCluster cluster(world, {.servers = 2, .clients = 2});
  const auto answers = [&](int client) {
    return cluster.CallFrom<int64_t>(client, 0, "Probe.Run", true, absl::Seconds(1)).has_value();
  };
  cluster.Disconnect(0);
  EXPECT_FALSE(answers(0));
  cluster.Connect(0);
  cluster.ConnectClient(cluster.ClientNode(1), {1});
  EXPECT_TRUE(answers(0));
  EXPECT_FALSE(answers(1));
  cluster.HealAll();
  EXPECT_TRUE(answers(1));
}

SIM_TEST(Passes, WaitsTakeVirtualTime) {
  PlainCluster cluster(world, {.servers = 1});
  const auto waits = [] {
    poll(nullptr, 0, 1000);
    timeval timeout{.tv_sec = 2, .tv_usec = 0};
    select(0, nullptr, nullptr, nullptr, &timeout);
    std::mutex mu;
    std::condition_variable changed;
    std::unique_lock lock(mu);
    changed.wait_for(lock, std::chrono::milliseconds(40), [] { return false; });
    changed.wait_until(lock, std::chrono::system_clock::now() + std::chrono::milliseconds(80),
                       [] { return false; });
  };
  EXPECT_NEAR(absl::ToDoubleMilliseconds(RunOnServer(cluster, waits)), 3124,
              4);  // a lock may stall
}

SIM_TEST(Passes, SlowDisks) {
  PlainCluster cluster(world, {.servers = 1});
  const auto saves = [] {
    for (int i = 0; i < 100; ++i) sim::SaveState("x");
  };
  EXPECT_EQ(RunOnServer(cluster, saves), absl::ZeroDuration());
  const tests::Weather weather(cluster, {.slowest_save = absl::Milliseconds(4)});
  cluster.RestartAndConnect(0);
  EXPECT_GT(RunOnServer(cluster, saves), absl::Milliseconds(100));
}

SIM_TEST(Races, Number) {
  [[maybe_unused]] static int number = 0;
  RunTogether(
      world, [] { ++number; }, [] { ++number; });
}

SIM_TEST(Races, Memcpy) {
  static std::vector<char> bytes(64);
  const auto copy = [] { std::memcpy(bytes.data(), &bytes[32], bytes.size() / 2); };
  RunTogether(world, copy, copy);
}

SIM_TEST(Races, String) {
  static std::string text = "a text that is too long for the string itself";
  RunTogether(
      world, [] { text += "!"; }, [] { EXPECT_NE(text, ""); });
}

SIM_TEST(Races, Map) {
  static std::map<int, int> map = {{1, 1}};
  RunTogether(
      world, [] { map[2] = 2; }, [] { EXPECT_EQ(map.count(3), 0U); });
}

SIM_TEST(Races, DifferentLocks) {
  [[maybe_unused]] static int number = 0;
  const auto add = [] {
    static std::deque<sim::Mutex> locks(2);
    static std::atomic<size_t> used = 0;
    const sim::MutexLock lock(&locks[used++]);
    SleepMillis(1);
    ++number;
  };
  RunTogether(world, add, add);
}

// Keeps a read whose value nobody uses.
template <class T>
T Load(const T& object) {
  return static_cast<const volatile T&>(object);
}

// A new block of the same size would take the place of the freed one.
void ReadReplacedBlock(
    sim::World& world, size_t size, const std::function<void(int)>& use, void (*before)() = [] {}) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [&] {
    before();
    auto numbers = std::make_unique<std::vector<int>>(size, 7);
    const int& last = numbers->back();
    numbers.reset();
    numbers = std::make_unique<std::vector<int>>(size, 7);
    Load(numbers->back());
    use(Load(last));
  });
}

SIM_TEST(Memory, SmallBlock) {
  ReadReplacedBlock(world, 4, [](int) {});
}

SIM_TEST(Memory, LargeBlock) {
  ReadReplacedBlock(world, 10'000, [](int) {});
}

// The assertion holds in every run without the detector's quarantine.
SIM_TEST(Memory, LuckyValue) {
  ReadReplacedBlock(world, 4, [](int last) { EXPECT_EQ(last, 7); });
}

SIM_TEST(Memory, LocalOfAnEndedFiber) {
  const auto start_reader = [] {
    int local = 1;
    sim::Go("reader", [&local] {
      SleepMillis(2);
      Load(local);
    });
  };
  RunTogether(world, start_reader, [] {
    SleepMillis(1);
    sim::Go("next owner of the stack", [] { SleepMillis(5); });
  });
}

SIM_TEST(Memory, UninitialisedDelay) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [] {
    const std::unique_ptr<int> delay(new int);
    if (Load(*delay) > 0) SleepMillis(1);
  });
}

struct Sent {
  int count = 0;
};
BOOST_DESCRIBE_STRUCT(Sent, (), (count))

struct Expected {
  int total = 0;
};
BOOST_DESCRIBE_STRUCT(Expected, (), (total))

void CallWithAnotherType() {
  labrpc::Service service("Types");
  service.Handle<Expected>("Take", [](const Expected& args) { return args.total; });
  labrpc::Serve(service);
  labrpc::ClientEnd(0).Call<int>("Types.Take", Sent{});
}

SIM_TEST(Memory, AfterAnotherType) {
  ReadReplacedBlock(
      world, 4, [](int) {}, CallWithAnotherType);
}

SIM_TEST(Harmless, AnotherType) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, CallWithAnotherType);
}

SIM_TEST(Harmless, UninitialisedValue) {
  PlainCluster cluster(world, {.servers = 1});
  RunOnServer(cluster, [] { Load(*std::unique_ptr<int>(new int)); });
}

SIM_TEST(Passes, SynchronisedFibersDoNotRace) {
  [[maybe_unused]] static int by_std_mutex = 0;
  static std::mutex std_mutex;
  static std::atomic<bool> is_ready = false;
  static std::string behind_flag;
  static sim::Mutex queue_mutex;
  static std::deque<std::unique_ptr<std::string>> queue;
  const auto channel = std::make_shared<sim::Channel<std::string*>>(1);
  const auto shared = std::make_shared<const std::string>(100, 'x');
  const auto common = [shared] {
    static const std::vector<int> kOnce(100, 1);
    EXPECT_EQ(kOnce.size(), std::shared_ptr(shared)->size());
    const std::lock_guard lock(std_mutex);
    ++by_std_mutex;
  };
  const auto give = [=] {
    common();
    behind_flag = "ready";
    is_ready = true;
    channel->Send(new std::string("by a channel"));
    auto text = std::make_unique<std::string>("by a queue");
    const sim::MutexLock lock(&queue_mutex);
    queue.push_back(std::move(text));
  };
  const auto take = [=] {
    common();
    while (!is_ready) SleepMillis(1);
    EXPECT_EQ(behind_flag, "ready");
    const std::unique_ptr<std::string> sent(channel->Receive().value_or(nullptr));
    *sent += "!";
    SleepMillis(1);
    queue_mutex.Lock();
    const std::unique_ptr<std::string> queued = std::move(queue.front());
    queue_mutex.Unlock();
    *queued += "!";
  };
  RunTogether(world, give, take);
}

TEST(Outside, RealThreadsHaveRealAtomicsAndLocks) {
  constexpr int kEach = 1'000'000;
  std::atomic<int> added = 0;
  std::atomic<double> swapped = 0;
  int locked = 0;
  std::mutex mutex;
  const auto count = [&] {
    for (int i = 0; i < kEach; ++i) ++added, swapped += 1;
    for (int i = 0; i < kEach; ++i) {
      const std::lock_guard lock(mutex);
      ++locked;
    }
    return syscall(SYS_gettid);
  };
  auto other = std::async(std::launch::async, count);
  const auto own_id = count();
  EXPECT_NE(other.get(), own_id);
  EXPECT_EQ(std::tuple(added.load(), swapped.load(), locked),
            std::tuple(2 * kEach, 2.0 * kEach, 2 * kEach));
}

SIM_TEST(Passes, ThreadsOfTheTest) {
  std::promise<int> promise;
  world.At(1'000'000, [&] { promise.set_value(7); });
  EXPECT_EQ(std::async(std::launch::async, [&] { return promise.get_future().get(); }).get(), 7);
}

}  // namespace

extern "C" void raftlab_program(const sim::BootImage& /*image*/) {
  labrpc::Service service("Probe");
  service.Handle<bool>("Run", [](bool /*unused*/) {
    const absl::Time began = sim::Now();
    Work()();
    return absl::ToInt64Milliseconds(sim::Now() - began);
  });
  const auto kept = std::make_shared<std::atomic<int64_t>>(0);
  service.Handle<int64_t>("Get", [kept](int64_t /*unused*/) { return kept->load(); });
  service.Handle<int64_t>("Set", [kept](int64_t value) {
    sim::SaveState(labgob::Encode(value));
    return *kept = value;
  });
  labrpc::Serve(service);
}
