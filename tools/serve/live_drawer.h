// Part of Raftlab, under the MIT License (see LICENSE).
//
// Draws the events of a real cluster: it adds them to the recording of a world that nobody runs.

#ifndef RAFTLAB_SERVE_LIVE_DRAWER_H_
#define RAFTLAB_SERVE_LIVE_DRAWER_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "report/viewer/recording.h"
#include "serve/events.h"
#include "sim/world/world.h"
#include "tests/oracles/recorder.h"

namespace serve {

// A copy knows all that the original knows, and draws into the same world.
class Drawer {
 public:
  // `server_groups` is Lab::server_groups. Times count from `began`. From now on, a failure in this
  // process is an exception, and the world's clock does not replace the real one.
  Drawer(sim::World* world, const std::vector<std::string>& server_groups, int64_t began);

  // Begins a new recording, with what is known so far.
  void Begin();
  void Add(const Event& event);

  viewer::Recording& recording() { return recording_; }

 private:
  // The servers of one Raft.
  struct Group {
    std::string name;
    tests::Servers servers;
  };
  using Key = std::pair<int, uint64_t>;  // the caller, and its number for the call
  using State = labrpc::Call::State;

  tests::Recorder& RecorderOf(int server);
  void Line(int server, const char* topic, const std::string& text);
  void Link(int from, int to, bool up);
  void Applied(int server, const std::string& bytes);
  void Message(const Event& event);
  void Sent(const Key& key, labrpc::Call call);
  void Moved(const labrpc::Call& call);

  sim::World* world_;
  viewer::Recording recording_;
  std::vector<Group> groups_;
  std::vector<tests::Recorder> recorders_;
  std::set<int> up_;
  std::set<int> stopped_;
  std::map<int, std::set<int>> cut_;
  std::map<Key, labrpc::Call> calls_;
  uint64_t last_id_ = 0;
  int64_t began_;
  int64_t now_ = 0;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_LIVE_DRAWER_H_
