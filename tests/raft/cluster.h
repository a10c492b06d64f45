// Part of Raftlab, under the MIT License (see LICENSE).
//
// A Raft cluster as a test sees it. A test gives commands to the servers, and checks the entries that
// they apply. The oracles see every message. The faults are in tests/cluster/basic_cluster.h.
//
// Names: Await... waits in virtual time and fails the run at a deadline. Check... fails it at once.
// Both report the expected and the actual state. Every query to a server may let some virtual time
// pass.

#ifndef RAFTLAB_TESTS_RAFT_CLUSTER_H_
#define RAFTLAB_TESTS_RAFT_CLUSTER_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "labgob/labgob.h"
#include "labrpc/network.h"
#include "raft/program.h"
#include "report/diagnoser.h"
#include "sim/failure.h"
#include "sim/sim.h"
#include "sim/world/world.h"
#include "tests/cluster/basic_cluster.h"
#include "tests/cluster/call_diagnosis.h"
#include "tests/harness/machines.h"
#include "tests/oracles/apply_oracle.h"
#include "tests/oracles/diagnosis/health.h"
#include "tests/oracles/message_oracles.h"
#include "tests/oracles/rules.h"
#include "tests/oracles/servers.h"
#include "tests/raft/support/compaction_watch.h"

namespace tests {

namespace diagnosis {
class RecentHistory;
struct FailureState;
}  // namespace diagnosis
class SituationWatch;

class Cluster : public BasicCluster {
 public:
  struct Options {
    // Set if a run has several clusters. Failures begin with it.
    std::string name;
    int servers = 3;
    bool reliable = true;
    bool snapshots = false;    // the service makes a snapshot at every tenth index
    int never_snapshots = -1;  // except on this server
    absl::Duration slowest_save = absl::ZeroDuration();  // the longest time of a save
    // If set, a later lab's service runs on the servers' Rafts and boots from this configuration.
    // The service makes its own commands and snapshots.
    std::optional<std::string> service_config;
    // Called at each boot ("boot"), at each save ("save"), and for each event of a server: "apply" and
    // the service's own.
    std::function<void(int server, const std::string& event, const std::string& bytes)>
        service_event = {};
    // Describes the servers in reports, if they run no Raft.
    std::function<std::vector<std::string>()> service_states = {};
    // Called when a message between two servers leaves or arrives.
    labrpc::Network::Observer service_message = {};
    int clients = 0;                   // additional machines for clients
    bool pauses_at_snapshots = false;  // a server may pause when a snapshot is due
    bool service_asks = false;         // lab 2's service is slow, and calls GetState() often
    bool steady = false;               // the rules of stage 2E are in force
    bool echoes = false;               // see Echo(); for runs with slow disks
    // Stage 2F: the first voters. The members may change, and all other servers wait to join.
    std::optional<std::set<int>> founders = {};
    int64_t service_pause_millis = 200;  // with `service_asks`: at each tenth entry
  };

  // Makes new machines, or uses those of `machines` from `first_node` on. Boots and connects all
  // servers. In lab 2, calls to unreachable servers take up to 7 s to fail.
  Cluster(sim::World& world, const Options& options);
  Cluster(Machines& machines, int first_node, const Options& options);
  // Checks the RPC budget of the whole run and fills in the run's statistics.
  ~Cluster() override;

  bool is_steady() const { return options_.steady; }
  bool has_service() const { return options_.service_config.has_value(); }
  bool has_founders() const { return options_.founders.has_value(); }
  bool runs_raft() const { return messages_.other_rules() == nullptr; }
  // True if the test has made a command. The tests of 2A make none.
  bool has_commands() const { return commands_made_ > 0; }
  // Returns a new command at each call.
  std::string NewCommand();
  // The number of InstallSnapshot requests so far.
  int64_t installs() const { return installs_; }
  // True if some server has sent an AppendEntries.
  bool has_sent_heartbeat() const { return has_sent_heartbeat_; }

  // --- Faults, besides those of BasicCluster. ---

  // Pauses the server, until Resume, when its service is about to make the next snapshot. -1: none.
  void PauseAtSnapshot(int server) { pauses_at_snapshot_ = server; }
  // Stops only the service there, until EndStall(). Its Raft goes on, but can deliver nothing.
  // REQUIRES: the server does not restart before EndStall().
  void StallAtSnapshot(int server) { stalls_at_snapshot_ = server; }
  bool has_stalled() const { return end_stall_ != nullptr; }
  void EndStall();
  // The service calls Snapshot() on a new fiber, for the index that is `age` before its last applied entry. Does nothing
  // if it has applied no entry since its boot.
  void OfferSnapshot(int server, int64_t age);
  // Cuts off the leader with as many others as fit into a minority. Returns that minority, and
  // stores the other servers in `*majority`.
  std::vector<int> CutOffLeader(std::vector<int>* majority);
  // Calls StartOver, and waits until all servers have applied one command. Returns their leader.
  int StartOverWithLeader();

  // --- Queries. A server that is down or paused gives no answer. ---

  // Gives a command to one server. Fails the run if Start does not return at once.
  std::optional<raft::StartReply> Start(int server, const std::string& command);
  // Like Start, for tests that search for the leader. Spares a server that has refused a moment ago
  // and has made no call since, as a new leader would.
  std::optional<raft::StartReply> Offer(int server, const std::string& command);
  std::optional<raft::GetStateReply> GetState(int server);
  // True if GetState() says so.
  bool Leads(int server) { return GetState(server).value_or(raft::GetStateReply{}).is_leader; }
  // The number of servers that have applied `index`. Stores the entry's command in `command`; the
  // oracles check that all servers have the same.
  int CountApplied(int64_t index, std::string* command = nullptr) const;
  bool HasApplied(int server, int64_t index) const {
    return applies_.At(NodeOf(server), index) != nullptr;
  }
  int64_t last_committed() const { return applies_.last_committed(); }
  // The largest index that a majority may have committed, applied or not.
  int64_t MayBeCommittedThrough() const {
    return std::max(last_committed(), messages_.MayBeCommittedThrough());
  }
  // The largest index of an applied entry that contains `text`; 0 if there is none.
  int64_t IndexOf(std::string_view text) const { return applies_.IndexOf(text); }
  // All such entries, each as "term/index".
  std::vector<std::string> EntriesWith(std::string_view text) const {
    return applies_.EntriesWith(text);
  }
  // The size in bytes of the largest Raft state on a server's disk.
  int64_t LogSize();
  // True if some server's disk has a snapshot.
  bool HasSavedSnapshot();
  // Finds the leader and the first blocked step in the messages so far. Asks no server, so no time
  // passes. A failure without a diagnosis gets the blocked step by itself.
  RaftHealth Health() const;
  // Adds the facts about this log to the diagnosis of a service on it. If an operation `is_late` and
  // the log is blocked, the diagnosis of the log replaces that of the service.
  void AddFacts(bool is_late, sim::Diagnosis* diagnosis) const;

  // --- Checks. ---

  // Waits for a leader among the connected servers, and checks that each term has only one. Returns
  // the leader of the newest term. Looks every half second.
  int AwaitOneLeader();
  // Checks that all connected servers are in the same term, and returns that term.
  int64_t CheckTerms();
  // Checks that no connected server believes that it leads. In a plain Raft, which need not step down,
  // this excuses a leader that a majority has elected.
  void CheckNoLeader();
  // Checks that no reply so far carried an older term than its request.
  void CheckReplyTerms();
  // Checks that the entry at `index` was applied with `term`, and that all servers have applied each
  // index with the same term. REQUIRES: index <= last_committed().
  void CheckAppliedTerms(int64_t index, int64_t term) const { applies_.CheckTerms(index, term); }
  // Waits one second, and checks that the servers make few RPCs. `advice` ends the failure.
  void CheckIdle(std::string_view advice = "");
  // Checks that nothing is applied at `index` or later. `why` completes "nobody may, because ...".
  void CheckNothingAppliedFrom(int64_t index, std::string_view why,
                               const sim::Rule& rule = raft_rules::kCommitMajority,
                               const sim::Explanation& explanation = {});

  struct Agreement {
    int expected = 1;    // servers that must apply the command
    bool retry = false;  // give the command again if it is lost
  };
  // Gives a command to the leader and waits until `expected` servers have applied it. Returns its
  // index. The limits are those of raft_rules::kAgreement. Without `retry`, the short
  // limit holds unless a newer term has begun.
  int64_t AwaitAgreement(const std::string& command, const Agreement& agreement);
  // Waits until `servers` servers have applied `index`, and returns the command. Returns nothing if
  // a server is in a newer term than `start_term` (unless that is -1). Fails for raft_rules::kCatchUp.
  std::optional<std::string> AwaitApplied(int64_t index, int servers, int64_t start_term = -1);
  // Waits without any command until each connected server has applied all that the leader has applied.
  // A later command would hide a leader that forgets a follower while it has nothing new.
  // REQUIRES: the connected servers run, reach each other, and are a majority.
  void CheckCatchUpInSilence();
  // Returns false if the condition does not hold within the time that a compaction may take.
  bool AwaitCompaction(const std::function<bool()>& is_compacted);
  // Fails the run if a server's Raft has saved far more than `max_raft_state`, the limit of its service,
  // and does not compact it in time. The server `cut_off` cannot commit its entries, and is left out.
  void CheckCompacts(int64_t max_raft_state, int cut_off = -1);
  // Commits enough commands for several snapshots, if the service makes any. One must then be saved.
  // REQUIRES: all servers are up and connected.
  void AwaitSavedSnapshot();
  // For the tests of nextIndex and of the consistency check, which a leader avoids if it always
  // sends its whole log. If no request has named a previous entry yet, this commits large commands
  // and replaces the leader. REQUIRES: at least three servers, which are all up and connected.
  void CheckUsesNextIndex();
  // Fails the run if all disks are empty. REQUIRES: an entry is committed.
  void CheckSomethingIsSaved();
  // These two end a test of snapshots, which must not pass if its subject has never happened. If the
  // run has not shown the work yet, they end all faults and held messages, and make the work
  // necessary. The first demands that a saved log has become shorter. The second also demands that
  // a leader has sent its snapshot. Both do nothing if the service makes no snapshots.
  void CheckCompaction();
  void CheckInstallation();
  // Ends a test with faults. Calls HealMajority, and the majority must agree on a new command. The
  // other servers stay disconnected.
  void AwaitProgressOfMajority();

  // The command in quotes, or the beginning of a long one.
  static std::string Shown(const std::string& command);

  void EndPausesAtSnapshots() { pauses_at_snapshots_ = false; }

 private:
  friend class ElectiveCalls;

  // A server is spared until this moment, while it has made this number of calls.
  struct Spared {
    sim::Nanos until = 0;
    int64_t calls = 0;
  };

  struct LastSave {
    size_t state_bytes = 0;
    std::string snapshot;
  };

  static Setup SetupOf(const Options& options);
  void Begin();
  void Boot(int server) override;
  void HandleOutput(int server, sim::Output& output) override;
  void HandleMessage(const labrpc::Call& call) override;
  void ResetOracles() override;
  std::vector<std::string> DescribeServers() const override;
  // The snapshot interval of lab 2's service on this server; 0 if it makes no snapshots.
  int64_t SnapshotInterval(int server) const;
  // Checks the snapshot on the server's disk, and returns its index; 0 if there is none.
  int64_t CheckSnapshotOnDisk(int server);
  // Checks that a majority has voted for the server, which says that it leads `term`.
  void CheckElected(int server, int64_t term);
  // A rare message may cause a save at its receiver. So a copy of the last AppendEntries for that server
  // arrives right behind it, and meets any work that the server does outside its lock.
  void Echo(const labrpc::Call& call);
  void HandleApplied(int server, const std::string& bytes);
  // Fails the run because these servers lead. Its picture marks where they began to.
  [[noreturn]] void FailForLeaders(const sim::Rule& rule, const std::vector<int>& leaders,
                                   std::string message, sim::Explanation explanation = {});
  raft::Members LatestMembers() const;  // see ElectiveCalls::CommittedMembers()
  // GetState for the checks that explain a false leader themselves.
  std::optional<raft::GetStateReply> AskState(int server);
  // Gives the command to the connected servers in turn until one accepts it as leader.
  std::optional<raft::StartReply> StartAnywhere(const std::string& command);
  // True if a connected server is in a newer term.
  bool TermHasPassed(int64_t term);
  [[noreturn]] void FailAgreement(const std::string& command, const Agreement& agreement,
                                  absl::Duration waited, const std::vector<int64_t>& indices);
  // Gives a few more commands. True if some request has carried an entry by then.
  bool SendsEntriesUnderLoad();
  // The connected server with the newest term, if it leads.
  std::optional<int> FindLeader();
  // Checks the term of a single server, which no message shows.
  void CheckTermAlone(int64_t term);
  void CheckRpcBudget();
  void CheckSnapshotIsSaved();
  void NoteSave(int server);
  void EndFaultsAndSchedule();
  // Commits more entries than a compacted log may hold, or fewer if `is_enough` says so.
  void CommitLongLog(int servers, const std::function<bool()>& is_enough);
  diagnosis::FailureState FailureStateNow() const;
  std::optional<sim::Diagnosis> Diagnose(const sim::Failure& failure,
                                         std::optional<sim::NodeId> in_step) const;

  const Options options_;
  bool pauses_at_snapshots_ = options_.pauses_at_snapshots;
  const Servers servers_{.first = NodeOf(0), .count = size()};
  MessageOracles messages_{world(), servers_, options_.steady, options_.founders};
  ApplyOracle applies_{world(), servers_, options_.service_config.has_value()};
  int pauses_at_snapshot_ = -1;  // no server
  int stalls_at_snapshot_ = -1;
  std::function<void()> end_stall_;
  int64_t installs_ = 0;
  // The work that the run has shown so far. StartOver() keeps it.
  bool has_sent_heartbeat_ = false;
  bool has_sent_entry_ = false;
  bool has_compacted_ = false;
  bool has_begun_change_ = false;
  bool has_begun_replacement_ = false;
  std::vector<LastSave> last_saves_ = std::vector<LastSave>(Index(size()));
  int64_t saves_ = 0;
  CompactionWatch compactions_{raft_rules::kCompacts, raft_rules::kLogSize.count()};
  // The last index that each server has applied as an entry, and not from a snapshot, since its boot.
  std::vector<int64_t> last_entries_ = std::vector<int64_t>(Index(size()), 0);
  PerServer<std::optional<labrpc::Call>> last_appends_{servers_};  // only with `echoes`
  // From GetState, in the server's current life.
  std::vector<int64_t> newest_term_ = std::vector<int64_t>(Index(size()), 0);
  int64_t starts_ = 0;
  int stuck_commands_ = 0;  // the last ones that were committed only after a retry
  int64_t commands_made_ = 0;
  int next_to_ask_ = 0;
  std::vector<Spared> spared_ = std::vector<Spared>(Index(size()));
  std::unique_ptr<diagnosis::RecentHistory> recent_;
  CallJournal calls_{world()};  // only of other protocols than Raft
  std::unique_ptr<SituationWatch> situations_;
  const sim::Diagnoser diagnoser_{std::bind_front(&Cluster::Diagnose, this)};
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_CLUSTER_H_
