// Part of Raftlab, under the MIT License (see LICENSE).

#include "primary_backup.h"

#include "linearizability/simple_models.h"
#include "tests/cluster/clients.h"
#include "tests/cluster/sweep.h"
#include "tests/cluster/weather.h"
#include "tests/harness/sim_test.h"

namespace {

using linearizability::RegisterInput;
using linearizability::RegisterOutput;
using tests::SleepMillis;

constexpr RegisterInput kRead;
RegisterInput Write(int64_t value) { return {RegisterInput::Kind::kWrite, value}; }

// The three machines, and two clients.
struct Store {
  explicit Store(sim::World& world, const std::string& config = "")
      : cluster(world, {.servers = 3, .config = config, .clients = 2}),
        clients(cluster, std::bind_front(&Store::Attempt, this)) {}

  tests::Try<RegisterOutput> Attempt(int client, int server, const RegisterInput& input) {
    Request request;
    if (input.kind == RegisterInput::Kind::kWrite) request.write = input.value;
    const auto answer =
        cluster.CallFrom<Answer>(client, server, "Store.Execute", request, absl::Seconds(1));
    if (!answer) return {};
    if (!answer->is_primary) return tests::Try<RegisterOutput>::Refused();
    return {RegisterOutput{.value = answer->value}};
  }

  // Client 0 begins at the primary, and client 1 at the backup. All machines keep running.
  void CutTheLinkAndWork() {
    cluster.CutPair(kPrimary, kBackup);
    SleepMillis(800);
    clients.Do(0, Write(2));
    clients.Do(1, kRead);
  }

  tests::PlainCluster cluster;
  tests::Clients<linearizability::RegisterModel> clients;
};

// This test fails: both servers go on alone, and client 1 reads an old value.
SIM_TEST(WithoutArbiter, SplitBrain) {
  Store store(world, kWithoutArbiter);
  store.clients.MustDo(0, Write(1));
  store.CutTheLinkAndWork();
}

SIM_TEST(WithArbiter, IsLinearizable) {
  Store store(world);
  const auto start_over = [&] {
    store.cluster.StartOver();
    store.clients.StartOver();
    store.clients.MustDo(0, Write(1));
  };
  const auto read = [&] {
    const bool all_are_up =
        store.cluster.up(kPrimary) && store.cluster.up(kBackup) && store.cluster.up(kArbiter);
    if (all_are_up) store.clients.MustDo(0, kRead);
  };
  tests::Sweep(store.cluster)
      .Run({{.about = "the link between primary and backup is cut",
             .before = start_over,
             .play = [&] { store.CutTheLinkAndWork(); },
             .after = read,
             .allows = tests::AllKinds}});
}

SIM_TEST(WithArbiter, RandomFaults) {
  Store store(world);
  const tests::Climate climate{.crashes = true, .slow_disks = true, .partitions = true};
  tests::Weather weather(store.cluster, tests::DrawForecast(world, climate));
  store.clients.Work(12, [](int64_t number) { return number % 2 == 0 ? Write(number) : kRead; });
  weather.End();
}

// The backup alone is no majority. It has the number, and still must not serve it.
SIM_TEST(WithArbiter, NoTakeoverWhileItIsDown) {
  Store store(world);
  store.clients.MustDo(0, Write(1));
  store.cluster.Crash(kArbiter);
  store.cluster.Crash(kPrimary);
  EXPECT_FALSE(store.clients.Do(1, kRead, absl::Seconds(10)).has_value());
  EXPECT_EQ(store.cluster.Shown(kBackup, "role"), "asking");
  store.cluster.RestartAndConnect(kArbiter);
  EXPECT_EQ(store.clients.MustDo(1, kRead).value, 1);
}

}  // namespace
