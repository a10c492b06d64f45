// Part of Raftlab, under the MIT License (see LICENSE).
//
// The habits of a single-threaded protocol with callbacks work as on a real machine (docs/library.md).

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <pthread.h>
#include <thread>

#include "labrpc/event_loop.h"
#include "tests/cluster/plain_cluster.h"
#include "tests/harness/sim_test.h"

namespace {

struct Ask {
  uint32_t magic = 0;
};
BOOST_DESCRIBE_STRUCT(Ask, (), (magic))
using Answer = std::function<void(bool)>;

thread_local const char* t_context = nullptr;
thread_local int t_next_id = 0;

class Server {
 public:
  Server() {
    t_context = "set up";
    loop_.OnCall<Ask, bool>("Owner", [this](const Ask&, const Answer& answer) {
      answer(std::this_thread::get_id() == owner_);
    });
    loop_.OnCall<Ask, bool>("Context",
                            [](const Ask&, const Answer& answer) { answer(t_context != nullptr); });
    loop_.OnCall<Ask, bool>(
        "Id", [this](const Ask&, const Answer& answer) { answer(++t_next_id != id_of_tick_); });
    loop_.OnCall<Ask, bool>("Magic",
                            [](const Ask& ask, const Answer& answer) { answer(ask.magic != 0); });
    loop_.Every(absl::Seconds(1), [this] { id_of_tick_ = ++t_next_id; });
    loop_.Start();
  }

 private:
  const std::thread::id owner_ = std::this_thread::get_id();
  int id_of_tick_ = 0;
  labrpc::EventLoop loop_{"S"};
};

void ExpectYes(sim::World& world, const char* method, uint32_t magic = 1) {
  tests::PlainCluster cluster(world, {.servers = 1});
  tests::SleepMillis(1500);
  EXPECT_EQ(cluster.Call<bool>(0, method, Ask{magic}, absl::Seconds(1)), true);
}

SIM_TEST(Loop, RunsOnItsOwnThread) { ExpectYes(world, "S.Owner"); }
SIM_TEST(Loop, SeesItsContext) { ExpectYes(world, "S.Context"); }
SIM_TEST(Loop, MakesUniqueIds) { ExpectYes(world, "S.Id"); }
// This number is also the pattern that fills uninitialised memory.
SIM_TEST(Loop, MagicNumberIsNoMistake) { ExpectYes(world, "S.Magic", 0xAAAAAAAA); }

thread_local int t_configured = 0;
const int g_configured = t_configured = 42;
SIM_TEST(Main, SettingSurvives) { EXPECT_EQ(t_configured, g_configured); }

SIM_TEST(Main, AsksAboutItsThread) {
  pthread_attr_t attributes;
  EXPECT_EQ(pthread_getattr_np(pthread_self(), &attributes), 0);
  clockid_t clock = 0;
  EXPECT_EQ(pthread_getcpuclockid(pthread_self(), &clock), 0);
  cpu_set_t cores;
  EXPECT_EQ(pthread_getaffinity_np(pthread_self(), sizeof cores, &cores), 0);
}

[[noreturn]] void Refuse() {
  std::fputs("a hole", stderr);
  std::abort();
}
TEST(LogDeathTest, RefusesAHole) { EXPECT_DEATH(Refuse(), "a hole"); }

}  // namespace

extern "C" void raftlab_program(const sim::BootImage& /*image*/) { new Server; }
