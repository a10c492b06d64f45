// Part of Raftlab, under the MIT License (see LICENSE).
//
// The weather of a run: the faults that it has, and their strengths, drawn from the test's chance.
// Each run has only some of the faults, because faults that always come together hide each other's
// effects. With all faults at once, every run would also have the same kind of network.
//
//   const Forecast forecast = DrawForecast(world, {.crashes = true});
//   Cluster cluster(world, {.slowest_save = forecast.slowest_save});
//   Weather weather(cluster, forecast);
//   ...
//   weather.End();

#ifndef RAFTLAB_TESTS_CLUSTER_WEATHER_H_
#define RAFTLAB_TESTS_CLUSTER_WEATHER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/time/time.h"
#include "tests/cluster/basic_cluster.h"

namespace tests {

// A value of 0 means that the run does not have that fault.
struct Forecast {
  // The network.
  uint64_t loss_percent = 0;           // of requests, and of replies
  absl::Duration latest_request;       // the longest delay of a request
  uint64_t late_replies_of_three = 0;  // this many of three replies are at least 0.2 s late
  absl::Duration latest_reply;         // the longest delay of a reply
  uint64_t duplication_percent = 0;    // of requests
  // Repeated faults: the mean time between two of them.
  absl::Duration one_way_cuts;
  absl::Duration lone_servers;  // one server is cut off from all others
  absl::Duration pairs_apart;   // two servers do not reach each other, but all others
  absl::Duration pauses;
  absl::Duration crashes;
  // The disks.
  absl::Duration slowest_save;
  absl::Duration partitions;  // a repeated fault: the servers are split into two sides

  // For example "loss 12%, one-way cuts every 0.8 s"; "calm" if there are no faults.
  std::string ToString() const;
};

// Faults that only a later stage can survive.
struct Climate {
  bool crashes = false;
  bool slow_disks = false;
  bool pairs_apart = false;
  // Tests with different streams of chance have different weather in the same seed.
  std::string stream = "test";
  bool partitions = false;
};

// Draws the faults of a run, logs them, and notes them for the report of a failure.
Forecast DrawForecast(sim::World& world, const Climate& climate);

// Causes the faults of a forecast, from now until End().
class Weather {
 public:
  // The object must outlive the test's last wait, like the cluster.
  Weather(BasicCluster& cluster, const Forecast& forecast);
  Weather(const Weather&) = delete;
  Weather& operator=(const Weather&) = delete;

  // Sets a function to call right after a server resumes, while many messages wait for the server.
  void SetResumed(std::function<void(int server)> resumed) { resumed_ = std::move(resumed); }
  // Half of all cuts, pauses and crashes hit this server. Tests choose the presumed leader.
  void Aim(int server) { aim_ = server; }
  // Starts no more faults. Present faults stay until the test heals them.
  void End() { ended_ = true; }

 private:
  // Calls `fault` about once per `period`, or never if `period` is 0.
  void Repeat(const char* name, absl::Duration period, std::function<void()> fault);
  int Victim();
  // Sleeps for up to `most`, sometimes much less. False if the weather has ended meanwhile.
  bool Last(absl::Duration most);
  void CutOneWay();
  void CutOff();
  void CutPair();
  void Split();
  void Pause();
  void Crash();

  BasicCluster& cluster_;
  std::function<void(int)> resumed_;
  int aim_ = 0;
  bool ended_ = false;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_WEATHER_H_
