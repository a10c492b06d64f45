// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/paxos_cluster.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "paxos/program.h"
#include "report/viewer/recording.h"
#include "sim/rules.h"
#include "tests/cluster/live.h"
#include "tests/paxos/guesses.h"
#include "tests/paxos/rules.h"

namespace tests {

PaxosCluster::PaxosCluster(sim::World& world, const Options& options)
    : oracle_(world, options.servers),
      picture_(world),
      situations_(world, options.servers),
      decisions_(static_cast<size_t>(options.servers)),
      done_(static_cast<size_t>(options.servers)),
      has_unusual_values_(options.unusual_values),
      servers_(
          world,
          {.servers = options.servers,
           .reliable = options.reliable,
           .slowest_save = options.slowest_save,
           .service_config = labgob::Encode(paxos::ServerConfig{
               .slowest_save_micros = absl::ToInt64Microseconds(options.slowest_save)}),
           .service_event = [this](int server, const std::string& event,
                                   const std::string& bytes) { HandleEvent(server, event, bytes); },
           .service_states = [this] { return DescribeServers(); },
           .service_message = [this](const labrpc::Call& call) { HandleMessage(call); }}) {
  sim::AddGuesses(paxos_guesses::kOfRules);
  g_live<PaxosCluster> = this;
}

PaxosCluster::~PaxosCluster() {
  g_live<PaxosCluster> = nullptr;
  std::set<int64_t> decided;
  for (const auto& decisions : decisions_) {
    for (const auto& [slot, value] : decisions) decided.insert(slot);
  }
  servers_.world().stats()["commits"] += std::ssize(decided);
}

std::vector<int> PaxosCluster::All() const {
  std::vector<int> all(static_cast<size_t>(size()));
  std::iota(all.begin(), all.end(), 0);
  return all;
}

// ---- Events of the servers. ----

void PaxosCluster::HandleEvent(int server, const std::string& event, const std::string& bytes) {
  std::map<int64_t, std::string>& decisions = decisions_[static_cast<size_t>(server)];
  if (event == "boot") {
    decisions.clear();
    picture_.Refresh();
    std::erase_if(started_, [server](const auto& started) { return started.first == server; });
  }
  if (event == "save") oracle_.Saved(server);
  if (event != "decide") return;
  const auto decision = labgob::Decode<paxos::Decision>(bytes);
  if (!decision.ok()) {
    servers_.Accuse(server, sim::run_rules::kGivenReports,
                    absl::StrFormat("n%d's report of a decision cannot be decoded (%s)", server,
                                    decision.status().message()),
                    {.advice = "Only the given paxos/program.cc may send reports to the tests."});
  }
  const int64_t slot = decision->slot;
  const std::string& value = decision->value;
  sim::World& world = servers_.world();
  world.trace().Record(world.now(), server, sim::Topic::kAply, {slot}, value, [&] {
    return absl::StrFormat("slot %d is decided: %s", slot, ShownValue(value));
  });
  if (viewer::Recording* recording = world.recording()) {
    recording->Changed(server, viewer::Change::kApplied,
                       absl::StrFormat("hears that %s is chosen for slot %d", value, slot), slot);
  }
  picture_.Decided(server, slot, value);
  oracle_.Decided(server, *decision);
  situations_.Decided(server, slot);
  decisions.emplace(slot, value);
}

void PaxosCluster::HandleMessage(const labrpc::Call& call) {
  picture_.Moved(call);
  oracle_.Moved(call);
  situations_.Moved(call);
  NoteLearn(call);
}

// ---- Calls of the service. ----

std::string PaxosCluster::NewValue() {
  std::string value = absl::StrCat("v", ++values_);
  if (!has_unusual_values_) return value;
  switch (servers_.world().choices("values").Choose(12, "kind")) {
    case 0:
      return "";
    case 1:
      return "equal";
    case 2:
      return value.insert(0, kUnusualBytes);
    case 3:
      return value.insert(0, 300, 'x');
    default:
      return value;
  }
}

std::string PaxosCluster::Start(int server, int64_t slot) {
  const std::string value = NewValue();
  Start(server, slot, value);
  return value;
}

void PaxosCluster::Start(int server, int64_t slot, const std::string& value) {
  oracle_.Given(slot, value);
  situations_.Started(server, slot, value);
  started_.emplace(server, slot);
  sim::World& world = servers_.world();
  world.trace().Record(world.now(), server, sim::Topic::kCmnd, {slot}, value, [&] {
    return absl::StrFormat("start slot %d with %s", slot, ShownValue(value));
  });
  servers_.AskAtOnce(server, "Start",
                     labgob::Encode(paxos::StartArgs{.slot = slot, .value = value}));
}

void PaxosCluster::StartOnce(int server, int64_t slot) {
  if (!started_.contains({server, slot})) Start(server, slot);
}

void PaxosCluster::Done(int server, int64_t slot) {
  sim::Log(sim::Topic::kTest, "n%d's service is done with the slots up to %d", server, slot);
  int64_t& done = done_[static_cast<size_t>(server)];
  done = std::max(done, slot);
  picture_.Done(server, done);
  situations_.Done(server, slot);
  servers_.AskAtOnce(server, "Done", labgob::Encode(paxos::DoneArgs{.slot = slot}));
}

int64_t PaxosCluster::Min(int server) {
  const auto answer = servers_.AskAtOnce(server, "Min", labgob::Encode(paxos::MinArgs{}));
  if (!answer.has_value()) return 0;
  const auto reply = labgob::Decode<paxos::MinReply>(*answer);
  if (!reply.ok()) return 0;
  picture_.Keeps(server, reply->slot);
  oracle_.Keeps(server, reply->slot);
  situations_.Keeps(server, reply->slot);
  return reply->slot;
}

void PaxosCluster::CheckKept(int server, int64_t slot, std::string_view why) {
  const int64_t min = Min(server);
  if (min <= slot) return;
  servers_.Fail(
      paxos_rules::kKeepSlots,
      absl::StrFormat("Min() of n%d returns %d, so the slots before are forgotten", server, min),
      {.advice = absl::StrFormat("But slot %d is still needed, because %s.", slot, why)});
}

void PaxosCluster::CheckMin(int server) {
  CheckKept(server, std::ranges::min(done_) + 1, "a service has not called Done() for it");
}

int64_t PaxosCluster::AwaitForgotten(int64_t slot, int64_t next) {
  const absl::Time end = sim::Now() + paxos_rules::kForgetSlots.time();
  for (const int server : All()) {
    for (int64_t min = Min(server); min != slot; min = Min(server)) {
      if (min > slot) CheckKept(server, slot, "a service has not called Done() for it");
      if (sim::Now() >= end) {
        servers_.Fail(paxos_rules::kForgetSlots,
                      absl::StrFormat("Min() of n%d returns %d after %s with new slots", server,
                                      min, paxos_rules::kForgetSlots.Shown()),
                      {.advice = absl::StrFormat("It should be %d, 1 more than the least slot for "
                                                 "which a service has called Done().",
                                                 slot)});
      }
      for (const int proposer : All()) Start(proposer, next++);
      SleepMillis(300);
    }
  }
  return next;
}

// ---- Decisions. ----

const std::string* PaxosCluster::DecisionOf(int server, int64_t slot) const {
  const auto& decisions = decisions_[static_cast<size_t>(server)];
  const auto found = decisions.find(slot);
  return found == decisions.end() ? nullptr : &found->second;
}

void PaxosCluster::AwaitDecision(int64_t slot, const std::vector<int>& servers,
                                 absl::Duration limit, const sim::Rule& rule) {
  const absl::Time end = sim::Now() + limit;
  for (const int server : servers) {
    while (!HasDecided(server, slot) && slot > done_[static_cast<size_t>(server)]) {
      if (sim::Now() >= end) FailForSilence(rule, server, slot, limit);
      SleepMillis(1);
    }
  }
}

void PaxosCluster::AwaitFirstDecision(int64_t slot) {
  Start(size() - 1, slot);
  AwaitDecision(slot, All());
}

void PaxosCluster::CheckOpen(int64_t slot, std::string_view why) {
  for (int server = 0; server < size(); ++server) {
    if (!HasDecided(server, slot)) continue;
    servers_.Accuse(server, paxos_rules::kChosenByMajority,
                    absl::StrFormat("n%d's service heard that %s is chosen for slot %d", server,
                                    ShownValue(*DecisionOf(server, slot)), slot),
                    {.advice = absl::StrFormat("Expected no decision, because %s.", why)});
  }
}

void PaxosCluster::CheckDecision(int server, int64_t slot, const std::string& value,
                                 std::string_view why) {
  const std::string& decided = *DecisionOf(server, slot);
  if (decided == value) return;
  servers_.Accuse(
      server, paxos_rules::kOneValue,
      absl::StrFormat("n%d's service heard that %s is chosen for slot %d", server,
                      ShownValue(decided), slot),
      {.advice = absl::StrFormat("It must be %s, because %s.", ShownValue(value), why)});
}

}  // namespace tests
