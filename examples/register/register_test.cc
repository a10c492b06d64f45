// Part of Raftlab, under the MIT License (see LICENSE).

#include "register.h"

#include "linearizability/simple_models.h"
#include "tests/cluster/clients.h"
#include "tests/cluster/weather.h"
#include "tests/harness/sim_test.h"

namespace {

using linearizability::RegisterInput;
using linearizability::RegisterOutput;
using Try = tests::Try<RegisterOutput>;

constexpr sim::Rule kOneCopy{"register.one-copy", sim::Verdict::kLinearizability, "",
                             "Herlihy and Wing, 1990", "The register behaves like a single copy."};

// Each fourth operation writes a new number.
RegisterInput Draw(int64_t number) {
  return number % 4 == 0 ? RegisterInput{RegisterInput::Kind::kWrite, number} : RegisterInput{};
}

SIM_TEST(Register, IsLinearizable) {
  tests::PlainCluster cluster(world, {.servers = 3, .clients = 3});
  const auto attempt = [&](int client, int server, const RegisterInput& input) {
    Request request;
    if (input.kind == RegisterInput::Kind::kWrite) request.write = input.value;
    const auto answer =
        cluster.CallFrom<Answer>(client, server, "Register.Execute", request, absl::Seconds(3));
    return answer && answer->ok ? Try{RegisterOutput{.value = answer->value}} : Try{};
  };
  tests::Clients<linearizability::RegisterModel> clients(cluster, attempt, kOneCopy);
  const tests::Climate climate{.crashes = true, .stream = "weather", .partitions = true};
  tests::Weather weather(cluster, tests::DrawForecast(world, climate));
  clients.Work(16, Draw);
  weather.End();
  cluster.HealAll();
  clients.MustDo(0, RegisterInput{});
}

}  // namespace
