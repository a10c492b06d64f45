// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4 as a test sees it: a shard controller, replica groups, and clients of both. The controller
// and each group are a Cluster (cluster.h), on a common network. The machines are in this order:
// the controller, the groups, the controller's clients, the groups' clients (kv_clients.h). Clients
// may be misled: they ask a second controller, which no group asks. It is on the last machines.

#ifndef RAFTLAB_TESTS_SHARDKV_SHARD_CLUSTER_H_
#define RAFTLAB_TESTS_SHARDKV_SHARD_CLUSTER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "shardkv/config.h"
#include "shardkv/program.h"
#include "sim/failure.h"
#include "tests/cluster/pause_budget.h"
#include "tests/harness/machines.h"
#include "tests/kvraft/kv_clients.h"
#include "tests/kvraft/raft_timer.h"
#include "tests/raft/cluster.h"
#include "tests/shardkv/config_oracle.h"
#include "tests/shardkv/owner_oracle.h"
#include "tests/shardkv/situations/group_history.h"
#include "tests/shardkv/situations/shard_watch.h"
#include "tests/shardkv/stuck_clerks.h"

namespace tests {

using shardkv::Config;
using shardkv::Gid;

class ShardCluster : public KvClients {
 public:
  struct Options {
    int groups = 3;
    std::vector<int> sizes;  // servers of each group; 3 for all further groups
    int clients = 1;
    int misled = 0;       // this many clients, the last ones, ask the other controller
    int controls = 1;     // clients of the controller
    int controllers = 3;  // the controller's servers
    int64_t shards = 10;
    bool reliable = true;
    int64_t max_raft_state = 0;                          // of the groups, in bytes; 0: no snapshots
    absl::Duration slowest_save = absl::ZeroDuration();  // how long a group's disk may take
    bool has_audit = true;  // the destructor checks all configurations, and their balance
  };

  // Boots all machines. No group has joined yet.
  ShardCluster(sim::World& world, const Options& options);
  ShardCluster(const ShardCluster&) = delete;
  ShardCluster& operator=(const ShardCluster&) = delete;
  // Heals the controller, and checks all configurations and the owners that have answered. Then
  // checks the history.
  ~ShardCluster();

  Cluster& controller() { return *controller_; }
  // Groups have the numbers 0 to groups()-1.
  Cluster& group(int group) { return *groups_[static_cast<size_t>(group)]; }
  int groups() const { return options_.groups; }
  labrpc::Network& network() override { return machines_.network(); }
  sim::Choices& chance() { return controller_->chance(); }
  RaftTimer& controller_timer() { return controller_timer_; }
  StuckClerks& stuck_clerks() { return stuck_clerks_; }

  // The group's id in configurations: 100, 101, ...
  static Gid GidOf(int group) { return 100 + group; }
  // The machines of the group.
  std::vector<int> NodesOf(int group) const;
  // The group of a machine; -1 if the machine belongs to no group.
  int GroupOf(sim::NodeId node) const;
  sim::NodeId NodeOf(int client) const override {
    return ControlNode(options_.controls + IsMisled()) + client;
  }

  // --- Calls to the controller by one of its clients. Each waits until the call has returned, and
  // fails the run if that takes too long. ---

  void Join(const std::vector<int>& groups, int control = 0);
  void Leave(const std::vector<int>& groups, int control = 0);
  // Join and Leave by id. These groups need not exist.
  void JoinGids(const shardkv::Groups& groups, int control = 0);
  void LeaveGids(const std::vector<Gid>& gids, int control = 0);
  void Move(int64_t shard, Gid gid, int control = 0);
  Config Query(int64_t number = -1, int control = 0);
  // Waits without a deadline. Returns nullopt if the client goes away meanwhile.
  std::optional<Config> Control(int control, const shardkv::ControlArgs& args);
  std::optional<Config> TryMove(int64_t shard, Gid gid, int control);
  // A client of the controller goes away with its pending call, and comes back.
  void NewControl(int control);
  // From now on the client reaches only these servers of the controller.
  void ConnectControl(int control, const std::vector<int>& servers);
  // The client of the other controller.
  int MisledControl() const { return options_.controls; }

  // --- Faults. ---

  void CrashGroup(int group);
  void RestartGroup(int group);
  // The server that leads the group in the newest term; -1 if no server leads.
  int LeaderOf(int group);
  // Waits until the group has a leader.
  int AwaitLeaderOf(int group);
  // Cuts or restores all links between two groups.
  void SetLinks(int group, int other, bool up);
  // Cuts or restores the links between a group's server and all machines outside the group.
  void SetOutsideLinks(int group, int server, bool up);
  // Cuts or restores the links between the group and the controller.
  void SetControllerLinks(int group, bool up);
  // Sets whether the client gets replies from the group. Its requests always arrive.
  void SetHears(int client, int group, bool hears);
  // Cuts or restores the links between the client and the group.
  void SetClientLinks(int client, int group, bool up);
  // The group's leader keeps only its links to these clients, and they reach no other server of the
  // group.
  void IsolateLeader(int group, const std::vector<int>& clients);
  // Restores all links of the group's servers.
  void ConnectGroup(int group);
  // Ends a test. On some seeds all running servers restart, and the result is true.
  bool RestartOnSomeSeeds();
  // The same, and after the restart the client reads all keys.
  void RestartAndReadOnSomeSeeds(int client);
  // Restarts a cluster of one server. Then copies of the last requests to it arrive.
  void RestartAndRepeatRequests(Cluster& single);

  // --- Claims. ---

  // No Raft of a group has saved more than eight times the limit. Without a limit,
  // there are no snapshots.
  void CheckLogSizes();
  // The bytes on the disk of one server, or on the disks of all groups.
  int64_t StoredBytes(int group, int server);
  int64_t StoredBytes();
  // True if the text of a write has entered the log of another group, after the write had returned.
  // Only a move brings it there. A solution may move its data in another form, so false proves nothing.
  bool HasSeenMove() const;
  // The newest configuration that a server of the group has reported to adopt; 0 if there is none.
  int64_t LastAdopted(int group) const;

  // --- Reports. ---

  // The rule for a newest configuration with wrong contents: a change was either lost or executed wrongly.
  const sim::Rule& RuleOfWrongNewest(const Config& config) const;
  // Fails the run. Without a diagnosis, the report tells the last calls.
  using KvClients::Fail;
  [[noreturn]] void Fail(const sim::Rule& rule, std::string message,
                         sim::Explanation explanation = {});
  [[noreturn]] void Fail(const sim::Rule& rule, std::string message, sim::Diagnosis diagnosis,
                         sim::Explanation explanation = {});
  // The same for the oldest open call to the controller.
  [[noreturn]] void FailForLateControl(const sim::Rule& rule, std::string message,
                                       sim::Explanation explanation = {});
  // The same for operations or calls to the controller in this period, which have taken too long.
  [[noreturn]] void FailForSpeed(const sim::Rule& rule, absl::Time began, absl::Time end,
                                 std::string message, sim::Explanation explanation = {});
  sim::Diagnosis DiagnoseLateness(const ClientWork& late, const std::string& key) override;
  sim::Diagnosis DiagnoseResults(const std::vector<ClientWork>& work) override;

  // A transaction of the client begins or returns. A plain operation is one step.
  void BeginSteps(int client, std::vector<shardkv::Step> steps, bool is_transaction);
  void EndSteps(int client, bool is_refused) { situations_.Returns(NodeOf(client), is_refused); }
  // True for a clerk's call to another group than the first one that it has called for its steps.
  // A clerk that coordinates a transaction makes such calls.
  bool IsCallToFurtherGroup(const labrpc::Call& call) const;

 private:
  // A write that has returned, and a group that its clerk has not asked.
  struct Elsewhere {
    std::string text;
    int group = 0;
    int64_t last_committed = 0;  // in that group, when the write returned
  };

  static int SizeOf(const Options& options, int group);
  static int MachinesOf(const Options& options);
  bool IsMisled() const { return options_.misled > 0; }
  sim::NodeId FirstNodeOf(int group) const;
  sim::NodeId ControlNode(int control) const { return FirstNodeOf(options_.groups) + control; }
  // The machine of the judge's own client of the controller, after all other clients.
  sim::NodeId AuditorNode() const { return NodeOf(options_.clients); }
  sim::NodeId OtherController() const { return AuditorNode() + 1; }
  // The machines of the controller, or of the other controller, which begins at `first`.
  std::vector<int> Controllers(sim::NodeId first = 0) const;
  // The same in random order.
  std::vector<int> ShuffledControllers(sim::NodeId first);
  std::unique_ptr<Cluster> MakeController(const std::string& name, sim::NodeId first);
  std::optional<Config> Control(int control, const shardkv::ControlArgs& args,
                                absl::Duration limit);
  std::optional<Config> AskClerk(sim::NodeId node, const shardkv::ControlArgs& args,
                                 absl::Duration limit);
  // Like AskClerk, and checks the answer before any test can take it for the result of a change.
  std::optional<Config> AskForConfig(sim::NodeId node, int64_t number, absl::Duration limit);
  void CheckShardCount(sim::NodeId node, const Config& config);
  int64_t ReturnedChanges() const;
  // Fails the run if a configuration with this number cannot exist yet.
  void CheckNumber(const Config& config);
  // Fails the run if the call takes too long.
  Config ControlNow(int control, const shardkv::ControlArgs& args);
  [[noreturn]] void FailForLateness(shardkv::ControlKind kind);
  void BootControl(sim::NodeId node);
  void SetLinks(const std::vector<int>& nodes, const std::vector<int>& others, bool up);
  // A server of a group has booted or reports an event.
  void HandleEvent(sim::NodeId node, const std::string& event, const std::string& bytes);
  // False if the step that the server has just applied is a known entry, and no snapshot.
  bool MayBeNews(sim::NodeId node);
  void HandleMessage(const labrpc::Call& call);
  void Begins(int client) override;
  void Returns(int client, const std::string& key) override;
  std::vector<const Cluster*> CarriedOutBy(int client) override;
  // Replaces the tables of the groups' Raft servers with DescribeGroups(), and sets up the inspection of variables.
  void PrepareReports();
  std::vector<std::string> DescribeGroups() const;
  // These add a guess to the facts about a stuck client, and return true if they have one.
  bool BlameClerk(const ClientWork& late, int owner, sim::Diagnosis* diagnosis) const;
  bool BlameRaft(sim::Diagnosis* diagnosis) const;
  void AddGroupBehind(sim::Diagnosis* diagnosis) const;
  // Fails the run if the last Move has certainly made this configuration, and has not moved its shard.
  void CheckLastMove(const Config& config);
  std::string DescribeAdoptions() const;
  // Fails the run if some of the configurations cannot be in the controller's log.
  void CheckLogged(const Config& newest);
  // Reads all configurations, and uses them to check the run.
  void Audit();

  sim::World& world() override { return machines_.world(); }
  void BootClerk(int client) override;

  const Options options_;
  ConfigOracle configs_;
  OwnerOracle owners_;
  GroupHistory past_;
  PauseBudget pauses_{kvraft_rules::kClerkPauses};
  std::vector<ClientWork> changes_;
  shardkv::ControlArgs last_change_;
  std::vector<ClientWork> controls_;  // also the Queries
  ShardWatch situations_;
  StuckClerks stuck_clerks_;
  RaftTimer controller_timer_;
  std::vector<Elsewhere> writes_;
  std::map<sim::NodeId, int> first_groups_;  // of each clerk since BeginSteps()
  Machines machines_;
  std::unique_ptr<Cluster> controller_;
  std::unique_ptr<Cluster> other_controller_;  // only if clients are misled
  std::vector<std::unique_ptr<Cluster>> groups_;
  int64_t unlogged_changes_ = 0;  // changes that returned before any entry was committed
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_SHARD_CLUSTER_H_
