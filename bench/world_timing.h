// Part of Raftlab, under the MIT License (see LICENSE).
//
// Timing for the benchmarks of sim and the layers above it. A process can run only one world,
// so each batch of operations is a separate run in a child process. The child reads its CPU clock
// right before the first and right after the last operation. The time excludes the fork, the boot
// and the page faults of a warm-up. It includes everything that the world does for the operations.
//
// The `Time` column is that CPU time in nanoseconds per operation. Other load on the machine hardly
// changes it. The `CPU` column is that of the parent, which only forks; ignore it.

#ifndef RAFTLAB_BENCH_WORLD_TIMING_H_
#define RAFTLAB_BENCH_WORLD_TIMING_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <time.h>

#include <benchmark/benchmark.h>

#include "absl/time/time.h"
#include "report/run.h"
#include "sim/sim.h"
#include "sim/world/host.h"
#include "sim/world/world.h"

namespace bench {

// CPU time of this thread, the only one of a run. A world keeps CPU clocks real. The clock of the
// process would advance in whole ticks here, because a run has a limit on its CPU time.
inline int64_t CpuNanos() {
  timespec now;
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return now.tv_sec * int64_t{1'000'000'000} + now.tv_nsec;
}

// Measures the time between Begin and End, once per run. Any fiber may call them.
class StopWatch {
 public:
  void Begin() { begun_ = CpuNanos(); }
  void End() {
    sim::World::Current().stats()["cpu nanos"] = CpuNanos() - begun_;
    done_ = true;
  }
  bool done() const { return done_; }

 private:
  int64_t begun_ = 0;
  bool done_ = false;
};

// Runs `body` repeatedly, each time in a child and with another seed. Each call of `body` performs
// `operations` operations and times them.
inline void TimeRuns(benchmark::State& state, int64_t operations,
                     const std::function<void(sim::World&, StopWatch&)>& body,
                     sim::StrategyKind strategy = sim::StrategyKind::kRandom) {
  sim::RunOptions options{.strategy = strategy};
  while (state.KeepRunningBatch(operations)) {
    const sim::RunResult result = sim::RunInChild(options, [&body](sim::World& world) {
      StopWatch watch;
      body(world, watch);
    });
    ++options.seed;
    const auto nanos = result.stats.find("cpu nanos");
    if (result.verdict != sim::Verdict::kPass || nanos == result.stats.end()) {
      state.SkipWithError(result.message.empty() ? "nothing was timed"
                                                 : result.WholeMessage().c_str());
      return;
    }
    state.SetIterationTime(static_cast<double>(nanos->second) / 1e9);
  }
}

// The same for a program on one node. `program` runs there on its own fiber until it has timed
// its operations.
inline void TimeOnNode(benchmark::State& state, int64_t operations,
                       const std::function<void(StopWatch&)>& program, sim::StrategyKind strategy) {
  const auto body = [&program](sim::World& world, StopWatch& watch) {
    const auto boot = [&program, &watch](const sim::BootImage&) {
      sim::Go("bench", [&program, &watch] { program(watch); });
    };
    world.AddNodes(std::make_unique<sim::LocalHost>(world.host_options(), boot), 1);
    world.Run([&world, &watch] {
      world.Boot(0, 1, "");
      while (!watch.done()) sim::SleepFor(absl::Seconds(1));
    });
  };
  TimeRuns(state, operations, body, strategy);
}

}  // namespace bench

#endif  // RAFTLAB_BENCH_WORLD_TIMING_H_
