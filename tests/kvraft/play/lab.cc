// Part of Raftlab, under the MIT License (see LICENSE).
//
// Scenarios for lab 3: the operations of clients, beside the goals of Raft. The messages between a
// clerk and a server are the student's own, so the goals only look at their directions.

#include <functional>
#include <map>
#include <memory>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/calls.h"
#include "tests/cluster/live.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/raft/play/raft_adapter.h"

namespace tests::play {
namespace {

constexpr int64_t kMaxRaftState = 1000;  // bytes, as in the tests of 3B

class KvAdapter : public Adapter {
 public:
  KvAdapter(Driver& driver, KvCluster& cluster)
      : driver_(driver), cluster_(cluster), raft_(driver, cluster.servers()) {}

  void StopTest() override {
    raft_.StopTest();
    cluster_.SetSaved({});
    // A clerk of the test may be in an operation, which then stays open in the history.
    for (int client = 0; client < cluster_.clients(); ++client) cluster_.NewClerk(client);
  }

  void AddWords(Vocabulary* vocabulary) override {
    raft_.AddWords(vocabulary);
    const auto own = [this](auto method) { return std::bind_front(method, this); };
    const auto begin = [this](OperationKind kind) {
      return std::bind_front(&KvAdapter::Begin, this, kind);
    };
    vocabulary->steps.push_back(
        {"put CLIENT KEY WORD", "begins a Put", begin(OperationKind::kPut)});
    vocabulary->steps.push_back(
        {"append CLIENT KEY WORD", "begins an Append", begin(OperationKind::kAppend)});
    vocabulary->steps.push_back({"get CLIENT KEY", "begins a Get", begin(OperationKind::kGet)});
    vocabulary->goals.push_back({"serve CLIENT at SERVER",
                                 "the server replies to the client; the reply stays pending",
                                 own(&KvAdapter::Serve)});
    vocabulary->goals.push_back(
        {"finish CLIENT", "everything runs until its operation returns", own(&KvAdapter::Finish)});
    vocabulary->conditions.push_back({"returned CLIENT [VALUE]",
                                      "its last operation has returned, with this value",
                                      own(&KvAdapter::CheckReturned)});
  }

  void AfterStep() override {
    raft_.AfterStep();
    cluster_.CheckHistory();
  }

 private:
  std::string NameOf(NodeId client) const { return driver_.roster().NameOf(client); }
  bool IsBusy(NodeId client) const {
    return operations_.contains(client) && !operations_.at(client)->done;
  }

  absl::Status Begin(OperationKind kind, const Arguments& step) {
    const NodeId client = step.subject;
    if (IsBusy(client))
      return Misfit("the last operation of " + NameOf(client) + " has not returned");
    const std::string value = kind == OperationKind::kGet ? "" : step.values[1];
    operations_[client] = cluster_.Begin(client - cluster_.NodeOf(0), kind, step.values[0], value);
    return absl::OkStatus();
  }

  absl::Status Serve(const Arguments& goal) {
    const NodeId client = goal.subject;
    const NodeId server = *goal.nodes.begin();
    if (absl::Status status = driver_.CheckReaches(client, {server}); !status.ok()) return status;
    if (!IsBusy(client)) return Misfit(NameOf(client) + " has no pending operation");
    const auto is_answer = [&](const Call& it) {
      return IsBetween(it, client, server) && IsReply(it);
    };
    const bool has_answered = driver_.Pursue({
        .delivers =
            [&](const Call& it) { return IsBetween(it, client, server) || it.from == server; },
        .drops = [&](const Call& it) { return it.from == client && it.to != server; },
        .clocks = {client, server},
        .is_reached = [&] { return !driver_.Movable(is_answer).empty(); },
    });
    if (has_answered) return absl::OkStatus();
    return Misfit(absl::StrFormat("n%d did not reply to %s within %s", server, NameOf(client),
                                  absl::FormatDuration(kPatience)));
  }

  absl::Status Finish(const Arguments& goal) {
    const NodeId client = goal.subject;
    if (!operations_.contains(client))
      return Misfit(NameOf(client) + " has not started an operation");
    const sim::Rule& progress = kvraft_rules::kProgress;
    if (driver_.Flow(progress.time(), [&] { return !IsBusy(client); })) return absl::OkStatus();
    return Misfit(absl::StrFormat(
        "the operation of %s did not return within %s. Can the client reach a majority?",
        NameOf(client), progress.Shown()));
  }

  Finding CheckReturned(const Arguments& condition) {
    const NodeId client = condition.subject;
    if (!operations_.contains(client))
      return {false, NameOf(client) + " has not started an operation"};
    const std::string operation = "the operation of " + NameOf(client);
    if (!driver_.RunClocks({client}, kReactionTime, [&] { return !IsBusy(client); })) {
      return {false, operation + " has not returned"};
    }
    const std::string& value = operations_.at(client)->value;
    return {condition.values.empty() || condition.values.front() == value,
            operation + " has returned " + Cluster::Shown(value)};
  }

  Driver& driver_;
  KvCluster& cluster_;
  RaftAdapter raft_;
  std::map<NodeId, std::shared_ptr<const KvClients::Pending>>
      operations_;  // the last of each client
};

void BootService(sim::World& world, const Script& script) {
  new KvCluster(world,
                {.servers = script.servers,
                 .clients = script.clients,
                 .max_raft_state = script.options.contains("snapshots") ? kMaxRaftState : 0});
}

std::unique_ptr<Adapter> AdaptService(Driver& driver) {
  return std::make_unique<KvAdapter>(driver, *g_live<KvCluster>);
}

[[maybe_unused]] const bool has_scenarios =
    RegisterScenarios({.folder = "kvraft",
                       .dialect = {.lab = "3",
                                   .stages = {"3A", "3B"},
                                   .options = {"snapshots", "symptoms"},
                                   .has_clients = true},
                       .boot = BootService,
                       .adapt = AdaptService});

}  // namespace
}  // namespace tests::play
