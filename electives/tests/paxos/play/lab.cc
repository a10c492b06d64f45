// Part of Raftlab, under the MIT License (see LICENSE).
//
// Scenarios for lab P: proposals, and their two phases as goals. The log of stage PC has the steps of
// lab 2 instead.

#include <algorithm>
#include <functional>
#include <map>
#include <memory>

#include "absl/strings/str_format.h"
#include "tests/cluster/calls.h"
#include "tests/cluster/live.h"
#include "tests/paxos/drive.h"
#include "tests/paxos/paxos_cluster.h"
#include "tests/play/common_steps.h"
#include "tests/raft/play/raft_adapter.h"

namespace tests::play {
namespace {

class PaxosAdapter : public Adapter {
 public:
  PaxosAdapter(Driver& driver, PaxosCluster& cluster) : driver_(driver), cluster_(cluster) {
    driver_.Observe([this](const Call& message) {
      if (IsRequest(message, kAccept)) in_phase_two_.insert(message.from);
      if (IsReply(message, kAccept)) answered_[message.from].insert(message.to);
    });
  }

  void AddWords(Vocabulary* vocabulary) override {
    const auto own = [this](auto method) { return std::bind_front(method, this); };
    vocabulary->steps.push_back(
        {"propose SERVER SLOT VALUE", "calls Start()", own(&PaxosAdapter::Propose)});
    vocabulary->goals = {
        {"prepare SERVER [at SERVER...]",
         "the server wins phase 1 with these acceptors; its Accept stays pending",
         own(&PaxosAdapter::Prepare)},
        {"accept SERVER [at SERVER...]", "these acceptors answer its Accept, with yes or no",
         own(&PaxosAdapter::Accept)},
        {"learn SLOT [on SERVER...]", "everything runs until these servers have decided the slot",
         own(&PaxosAdapter::Learn)},
    };
    vocabulary->conditions = {
        {"decided SLOT VALUE [on SERVER...]",
         "all listed servers have decided the value (any server, if none is listed)",
         own(&PaxosAdapter::CheckDecided), /*is_about_given_value=*/true},
    };
  }

 private:
  absl::Status Propose(const Arguments& step) {
    if (absl::Status status = driver_.CheckRuns(step.subject); !status.ok()) return status;
    driver_.WithClock(step.subject,
                      [&] { cluster_.Start(step.subject, step.number, step.values.front()); });
    return absl::OkStatus();
  }

  // The calls to other acceptors are lost, because a proposer may wait for each answer in turn.
  absl::Status PlayPhase(const Arguments& goal, const char* method,
                         const Driver::Predicate& is_reached, const char* lack) {
    const NodeId proposer = goal.subject;
    const Nodes acceptors = driver_.PartnersOf(goal);
    if (absl::Status status = driver_.CheckReaches(proposer, acceptors); !status.ok())
      return status;
    const auto is_of_phase = [&](const Call& it) {
      return it.from == proposer && it.method == method;
    };
    const auto is_wanted = [&](const Call& it) {
      return is_of_phase(it) && acceptors.contains(it.to);
    };
    const auto is_lost = [&](const Call& it) { return is_of_phase(it) && !is_wanted(it); };
    if (!driver_.Pursue({.delivers = is_wanted,
                         .drops = is_lost,
                         .clocks = {proposer},
                         .is_reached = is_reached})) {
      return Misfit(absl::StrFormat("in %s of its own time, n%d %s",
                                    absl::FormatDuration(kPatience), proposer, lack));
    }
    driver_.Pursue({.delivers = is_wanted});
    driver_.DropAll(is_lost);
    return absl::OkStatus();
  }

  absl::Status Prepare(const Arguments& goal) {
    in_phase_two_.erase(goal.subject);
    const auto has_won = [&] { return in_phase_two_.contains(goal.subject); };
    return PlayPhase(goal, kPrepare, has_won,
                     "has sent no new Accept. Does it propose, and are the acceptors a majority?");
  }

  absl::Status Accept(const Arguments& goal) {
    Nodes& answered = answered_[goal.subject];
    answered.clear();
    // A proposer need not ask more than a majority, so only named acceptors must answer.
    const Nodes named = goal.nodes.empty() ? Nodes() : driver_.PartnersOf(goal);
    const auto have_answered = [&] {
      return !answered.empty() && std::ranges::includes(answered, named);
    };
    return PlayPhase(goal, kAccept, have_answered,
                     "has not sent Accept to these acceptors. Has it won phase 1 with them?");
  }

  absl::Status Learn(const Arguments& goal) {
    Nodes running = driver_.roster().servers;
    std::erase_if(running, [this](NodeId server) { return !driver_.CheckRuns(server).ok(); });
    Nodes undecided = goal.NodesOr(running);
    if (undecided.empty()) return Misfit("no server runs");
    const auto have_decided = [&] {
      std::erase_if(undecided,
                    [&](NodeId server) { return cluster_.HasDecided(server, goal.number); });
      return undecided.empty();
    };
    if (driver_.Flow(paxos_rules::kDecision.time(), have_decided)) return absl::OkStatus();
    return Misfit(absl::StrFormat("after %s, the slot is still open on %s",
                                  paxos_rules::kDecision.Shown(),
                                  driver_.roster().NamesOf(undecided)));
  }

  Finding CheckDecided(const Arguments& condition) {
    const std::string& wanted = condition.values.front();
    const auto has_decided = [&](NodeId server) {
      const std::string* const value = cluster_.DecisionOf(server, condition.number);
      return value != nullptr && *value == wanted;
    };
    return CheckOnServers(driver_, condition, Cluster::Shown(wanted) + " is decided", has_decided);
  }

  Driver& driver_;
  PaxosCluster& cluster_;
  // Both are about the time since the proposer's current goal began.
  Nodes in_phase_two_;
  std::map<NodeId, Nodes> answered_;  // the acceptors, by proposer
};

void BootPaxos(sim::World& world, const Script& script) {
  if (script.stage == "PC") return BootLog(world, script);
  new PaxosCluster(world, {.servers = script.servers});
}

std::unique_ptr<Adapter> AdaptPaxos(Driver& driver) {
  if (g_live<PaxosCluster> == nullptr) return AdaptLog(driver);
  return std::make_unique<PaxosAdapter>(driver, *g_live<PaxosCluster>);
}

[[maybe_unused]] const bool has_scenarios = RegisterScenarios(
    {.folder = "paxos",
     .dialect = {.lab = "P", .stages = {"PA", "PB", "PC"}, .options = {"snapshots"}},
     .boot = BootPaxos,
     .adapt = AdaptPaxos});

}  // namespace
}  // namespace tests::play
