// Part of Raftlab, under the MIT License (see LICENSE).
//
// A scenario for labrpc's own tests. All nodes serve "Echo", node 0 also runs a client fiber, and
// the test controls the network. Results come back through sim::Report and sim::Count.

#ifndef RAFTLAB_SELFTEST_LABRPC_SCENARIO_H_
#define RAFTLAB_SELFTEST_LABRPC_SCENARIO_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "labrpc/network.h"
#include "selftest/sim/scenario.h"

namespace labrpc {

using sim::Want;

using Judge = std::function<void(sim::World&, Network&)>;

struct Scenario {
  sim::RunOptions options = {};
  int nodes = 2;
  // Runs on a fiber of node 0 after each boot. The other nodes only serve.
  std::function<void()> client = [] {};
  // Runs on the judge's fiber after all nodes have booted. Without a test, ten seconds pass.
  Judge test = {};
};

// Every method counts its runs as "handled".
inline void ServeEcho() {
  Service echo("Echo");
  echo.Handle<int64_t>("Twice", [](const int64_t& number) {
    sim::Count("handled");
    return 2 * number;
  });
  echo.Handle<int64_t>("Text", [](const int64_t& number) {
    sim::Count("handled");
    return absl::StrCat("number ", number);
  });
  echo.Handle<std::string>("Length", [](const std::string& text) {
    sim::Count("handled");
    return static_cast<int64_t>(text.size());
  });
  echo.Handle<int64_t>("Zeros", [](const int64_t& length) {
    sim::Count("handled");
    return std::string(static_cast<size_t>(length), '0');
  });
  // Sleeps for this number of milliseconds, and returns it.
  echo.Handle<int64_t>("Slow", [](const int64_t& millis) {
    sim::Count("handled");
    sim::SleepFor(absl::Milliseconds(millis));
    sim::Count("handled to the end");
    return millis;
  });
  Serve(echo);
}

inline sim::RunBody BodyOf(const Scenario& scenario) {
  return [scenario](sim::World& world) {
    const auto program = [&scenario](const sim::BootImage& image) {
      ServeEcho();
      if (image.node == 0) sim::Go("client", scenario.client);
    };
    world.AddNodes(std::make_unique<sim::LocalHost>(world.host_options(), program), scenario.nodes);
    Network network(world);
    world.SetOutputHandler([&network](NodeId node, sim::Output& output) {
      if (output.kind == sim::Output::Kind::kSend) network.TakeSend(node, output);
      if (output.kind == sim::Output::Kind::kReply) network.TakeReply(node, output);
    });
    world.Run([&] {
      sim::BootAll(world);
      if (scenario.test) return scenario.test(world, network);
      sim::SleepFor(absl::Seconds(10));
    });
  };
}

inline sim::RunResult RunScenario(const Scenario& scenario) {
  return sim::RunInChild(scenario.options, BodyOf(scenario));
}

inline sim::RunResult RunAndExpectPass(const Scenario& scenario) {
  sim::RunResult result = RunScenario(scenario);
  EXPECT_EQ(sim::VerdictName(result.verdict), "pass") << result.message;
  return result;
}

// The usual scenario, with two nodes.
inline sim::RunResult RunAndExpectPass(const std::function<void()>& client, const Judge& test) {
  return RunAndExpectPass({.client = client, .test = test});
}

// Cuts the power of a node.
inline void CrashNode(sim::World& world, Network& network, NodeId node) {
  world.Crash(node);
  network.NodeCrashed(node);
}

inline std::optional<int64_t> Twice(int server, int64_t number) {
  return ClientEnd(server).Call<int64_t>("Echo.Twice", number);
}

inline void SleepMillis(int64_t millis) { sim::SleepFor(absl::Milliseconds(millis)); }

}  // namespace labrpc

#endif  // RAFTLAB_SELFTEST_LABRPC_SCENARIO_H_
