// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 5 as a test sees it: a cluster of servers (cluster.h), and clients. Each client's clerk begins at a
// server of its own.
//
// At the end of a test all faults end, and on some seeds all servers restart. A last client then syncs and
// reads the whole tree, and all answers of the test must be right (tree_history.h). Tests write only texts of NewText.
//
// The judge must know when a session has ended. So a client whose session may end has a home, a node of
// its own, and makes its ephemeral nodes only there. The home's Stat names the last change of its children.

#ifndef RAFTLAB_TESTS_COORD_COORD_CLUSTER_H_
#define RAFTLAB_TESTS_COORD_COORD_CLUSTER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/operation.h"
#include "sim/failure.h"
#include "tests/cluster/pause_budget.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/rules.h"
#include "tests/coord/situations/message_watch.h"
#include "tests/coord/tree_history.h"
#include "tests/harness/machines.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/services/claims.h"

namespace tests {

class CoordCluster {
 public:
  // The time limit of a call while no server is faulty. It allows for several elections.
  static constexpr absl::Duration kLongestCall = coord_rules::kProgress.time();

  struct Options {
    int servers = 5;
    int observers = 0;  // 5D: their numbers follow those of the servers
    int clients = 1;
    bool reliable = true;
    int64_t max_raft_state = 0;  // bytes; 0: the service makes no snapshots
    absl::Duration slowest_save = absl::ZeroDuration();
    absl::Duration session_timeout = kLongerThanAnyRun;
    // 5D: the clients use the lock, which changes the tree in its own way. So nobody checks the tree.
    bool only_locks = false;
    std::map<int, absl::Duration> other_timeouts = {};  // by client, in place of `session_timeout`
  };

  // Boots all servers, and a clerk for each client. All can reach each other.
  CoordCluster(sim::World& world, const Options& options);
  CoordCluster(const CoordCluster&) = delete;
  CoordCluster& operator=(const CoordCluster&) = delete;
  // Ends the test, as above.
  ~CoordCluster();

  Cluster& servers() { return servers_; }
  sim::Choices& chance() { return servers_.chance(); }
  // Clients run on the machines after those of the servers and observers.
  sim::NodeId NodeOf(int client) const { return all_servers() + client; }
  std::string NewText();

  // From now on, the client's clerk reaches only these servers.
  void ConnectClient(int client, const std::vector<int>& servers) {
    Connect(NodeOf(client), servers);
  }
  // The same for an observer.
  void ConnectObserver(int observer, const std::vector<int>& servers) {
    Connect(observer, servers);
  }
  // All servers lose their power, and boot again.
  void RestartServers();
  // The observer loses its power, and boots again.
  void RestartObserver(int observer);
  // The client's requests arrive, but it hears no server.
  void Deafen(int client);
  // From now on, the client's session may end.
  void MayEnd(int client) { ended_.try_emplace(client); }
  // The client's machine loses its power. REQUIRES: it has no open call.
  void Crash(int client);
  // Boots a client's machine again. It has a new session.
  void Restart(int client);
  // Ends the client's session by Clerk::Close. Its home must be empty then. Only one client at a
  // time may do this.
  void Close(int client, absl::Duration limit = kLongestCall);

  // The path of the client's home, and that of a new node in it.
  static std::string HomeOf(int client) { return absl::StrCat("/home", client); }
  std::string NewPath(int client) { return absl::StrCat(HomeOf(client), "/", NewText()); }

  // Each client has one call at a time. These wait until it has returned, and fail the run if that
  // takes too long.
  coord::Answer Do(int client, const coord::Operation& operation);
  std::vector<coord::Answer> Do(int client, const std::vector<coord::Operation>& operations);
  // The same without a time limit, for calls that begin while no server can answer.
  std::vector<coord::Answer> DoSometime(int client,
                                        const std::vector<coord::Operation>& operations);

  // True if the client has heard an event since its last call. It calls nobody now.
  bool HearsEvent(int client);
  // The same for an event of this path, since the client's last watched read of it.
  bool HasHeard(int client, const std::string& path);
  // The same as HearsEvent, but returns the events, and leaves them out of the history.
  std::vector<coord::Event> TakeEvents(int client);
  // The last operation of this client. REQUIRES: it has made a call.
  TreePlace LastPlace(int client) const;
  // The client's last watched read of this path. REQUIRES: there is one.
  TreePlace LastWatch(int client, const std::string& path) const;

  // In the background, the client repeats its work until EndWork().
  void BeginWork(int client, std::function<void()> work);
  // Begins other work in the background.
  void BeginOnce(int client, std::function<void()> work);
  // Begins a single call in the background.
  void Begin(int client, const std::vector<coord::Operation>& operations);
  // Ends all faults, and waits until all background work has ended.
  void EndWork();
  bool is_ending() const { return is_ending_; }
  // Clients that wait for each other need more time: EndWork() begins its wait again.
  void NoteProgress() { progress_at_ = sim::Now(); }

  // Waits for the time of coord_rules::kPauses. Meanwhile, all machines must pause between their tries.
  void CheckPauses();

  // Fails the run.
  [[noreturn]] void Fail(const sim::Rule& rule, std::string message,
                         sim::Explanation explanation = {});
  [[noreturn]] void Fail(sim::Verdict verdict, std::string message);
  // Adds a diagnosis (diagnosis.h). If Raft is blocked, a late call gets Raft's diagnosis instead.
  using Diagnose = std::function<sim::Diagnosis(const coord_diagnosis::Evidence&)>;
  [[noreturn]] void FailWithDiagnosis(const sim::Rule& rule, std::string message,
                                      const Diagnose& diagnose, sim::Explanation explanation = {});
  // For a diagnosis: another client asks this server, or any. Returns nothing if that takes long.
  std::optional<std::vector<coord::Answer>> Probe(const std::vector<coord::Operation>& operations,
                                                  std::optional<int> server = {});

 private:
  // The client that reads the tree at the end.
  int reader() const { return options_.clients; }
  int all_servers() const { return options_.servers + options_.observers; }
  std::vector<int> AllServers() const;
  void Connect(sim::NodeId node, const std::vector<int>& servers);
  void BootObserver(int observer);
  std::vector<coord::Answer> Call(int client, const std::vector<coord::Operation>& operations,
                                  absl::Duration limit);
  void CheckReplicated(size_t call);
  void CheckEvents(size_t call);
  void CheckSnapshots();
  void CheckPause(const labrpc::Call& call);
  void CheckClosed(size_t call);
  // REQUIRES: no call is open, and the whole tree was read.
  void CheckHistory();
  [[noreturn]] void FailForHistory(const TreeReport& report);
  std::optional<sim::Diagnosis> DiagnoseCrash(const sim::Failure& failure,
                                              std::optional<sim::NodeId> node) const;
  [[noreturn]] void FailForOpenClose(int client);
  Cluster::Options OptionsOfServers();
  [[noreturn]] void FailForLateness(const TreeCall& call);
  void Record(const TreeCall& call);
  void ReadTree();
  // A session may end while the tree is read. So the homes are read last.
  void ReadHomes();
  // Finds the changes that ended sessions, after the whole tree was read.
  void FindEnds();

  const Options options_;
  Machines machines_;
  CallJournal journal_{machines_.world()};
  PauseBudget* pauses_ = nullptr;  // during CheckPauses()
  coord_situations::MessageWatch situations_;
  Cluster servers_;
  std::vector<TreeCall> calls_;
  EndedSessions ended_;
  std::set<int> watching_;             // clients that have set a watch, and did not crash
  std::map<int, sim::Nanos> closing_;  // the beginning of each open Close(), by client
  std::set<int> closed_;               // clients after Close(), until they restart
  Claims claims_;
  int64_t texts_made_ = 0;
  int working_ = 0;
  bool is_ending_ = false;
  bool is_failing_ = false;
  const sim::Diagnoser diagnoser_{std::bind_front(&CoordCluster::DiagnoseCrash, this)};
  TreeReport accused_;  // for the picture
  absl::Time progress_at_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_COORD_CLUSTER_H_
