// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/basic_cluster.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "report/viewer/recording.h"
#include "sim/rules.h"
#include "sim/world/busy_time.h"
#include "tests/cluster/live.h"

namespace tests {
namespace {

using sim::Verdict;

// The time limit of a query. A longer call waits for a reply, a commit, or a lock that
// is held over a remote call. Interruptions by the scheduler are far shorter.
constexpr absl::Duration kAtOnce = sim::run_rules::kAtOnce.time();
// A query may also wait for a mutex that is held over saves: on a slow disk, for up to this many.
constexpr int64_t kSavesAhead = sim::run_rules::kAtOnce.count(1);

constexpr char kPartlyCut[] = "partly cut";

}  // namespace

BasicCluster::BasicCluster(sim::World& world, const Setup& setup, int clients)
    : BasicCluster(std::make_unique<Machines>(world, setup.servers + clients), setup) {}

BasicCluster::BasicCluster(std::unique_ptr<Machines> own, const Setup& setup)
    : BasicCluster(*own, 0, setup) {
  own_machines_ = std::move(own);
}

BasicCluster::BasicCluster(Machines& machines, int first_node, const Setup& setup)
    : setup_(setup),
      first_node_(first_node),
      machines_(machines),
      world_(machines.world()),
      network_(machines.network()),
      chance_(world_.choices("test")),
      connected_(Index(size()), false),
      paused_(Index(size()), false),
      pauses_(Index(size()), 0) {}

BasicCluster::~BasicCluster() {
  g_live<BasicCluster> = nullptr;
  world_.RemoveStates(this);
}

void BasicCluster::SwitchOn() {
  g_live<BasicCluster> = this;
  world_.stats()["servers"] += size();
  world_.AddStates(this, [this] { return DescribeServers(); });
  if (viewer::Recording* recording = world_.recording()) {
    recording->Add("group", name(), first_node_, size());
  }
  const auto output = [this](sim::NodeId node, sim::Output& made) {
    const sim::FailureContext context(Context());
    HandleOutput(node - first_node_, made);
    if (made.kind == sim::Output::Kind::kPersist) {
      CountTowardsCrash(node - first_node_, CrashPoint::kSave);
    }
  };
  const auto sent = [this](sim::NodeId node) {
    CountTowardsCrash(node - first_node_, CrashPoint::kMessage);
  };
  const auto message = [this](const labrpc::Call& call) {
    const sim::FailureContext context(Context());
    HandleMessage(call);
  };
  machines_.Add(
      {.first = first_node_, .count = size(), .output = output, .sent = sent, .message = message});
  network_.SetReliable(setup_.reliable);
  for (int server = 0; server < size(); ++server) Boot(server);
  for (int server = 0; server < size(); ++server) Connect(server);
}

std::optional<std::string> BasicCluster::AskAtOnce(int server, const std::string& method,
                                                   std::string args) {
  if (!up(server) || paused(server)) return std::nullopt;
  const int incarnation = world_.incarnation(NodeOf(server));
  const int pauses = pauses_[Index(server)];
  const absl::Duration limit = kAtOnce + kSavesAhead * setup_.slowest_save;
  const sim::Nanos busy_before = sim::BusyTimeOf(NodeOf(server));
  std::optional<std::string> answer =
      network_.Ask(NodeOf(server), "Judge." + method, std::move(args), limit);
  if (!answer.has_value() && up(server) && world_.incarnation(NodeOf(server)) == incarnation &&
      pauses_[Index(server)] == pauses) {
    sim::Failure failure = sim::FailureOf(sim::run_rules::kAtOnce);
    failure.message =
        absl::StrFormat("%s() on n%d must return immediately, but has not returned after %s",
                        method, NodeOf(server), absl::FormatDuration(limit));
    failure.waits = world_.Waits(NodeOf(server));
    const auto wait = std::ranges::find(failure.waits, "Judge." + method,
                                        [](const sim::FiberWait& it) { return it.self.fiber; });
    if (wait != failure.waits.end()) {
      failure.explanation.advice = "It " + wait->Predicate() + ".";
      failure.places = wait->Places();
      failure.waits.clear();
    }
    if (const sim::Nanos busy = sim::BusyTimeOf(NodeOf(server)) - busy_before; busy > 0) {
      failure.explanation.Advise(absl::StrFormat(
          "Also, fiber switches and locks kept the server busy for %d ms, at 1 us each: look for a "
          "WakeAll() that wakes hundreds of fibers.",
          busy / 1'000'000));
    }
    Fail(std::move(failure));
  }
  return answer;
}

int64_t BasicCluster::TotalReceivedRpcs() const {
  int64_t total = 0;
  for (int server = 0; server < size(); ++server) total += network_.received(NodeOf(server));
  return total;
}

void BasicCluster::Fail(sim::Failure failure) {
  const sim::FailureContext context(Context());
  sim::Fail(std::move(failure));
}

void BasicCluster::Fail(const sim::Rule& rule, std::string message, sim::Explanation explanation) {
  Fail(sim::FailureOf(rule, std::move(message), std::move(explanation)));
}

void BasicCluster::Fail(Verdict verdict, std::string message) {
  sim::Failure failure;
  failure.verdict = verdict;
  failure.message = std::move(message);
  Fail(std::move(failure));
}

void BasicCluster::Accuse(sim::NodeId node, const sim::Rule& rule, std::string message,
                          sim::Explanation explanation) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.diagnosis.servers = {node};
  Fail(std::move(failure));
}

void BasicCluster::FailUnlessExcused(const sim::Rule& rule, std::string message,
                                     sim::Explanation explanation) {
  const sim::FailureContext context(Context());
  sim::FailUnlessExcused(rule, std::move(message), std::move(explanation));
}

void BasicCluster::FailForBytes(int server, std::string_view what, const absl::Status& why) {
  Fail(sim::run_rules::kGivenReports,
       absl::StrFormat("n%d sent a report of %s that cannot be decoded (%s)", NodeOf(server), what,
                       why.message()),
       {.advice = "Only the given program.cc may send reports to the tests."});
}

std::string BasicCluster::NameOf(int server) const { return absl::StrCat("n", NodeOf(server)); }

std::string BasicCluster::NamesOf(const std::vector<int>& servers) const {
  return absl::StrJoin(
      servers, " ", [this](std::string* out, int server) { absl::StrAppend(out, NameOf(server)); });
}

const char* BasicCluster::DescribeLinks(int server) const {
  if (paused(server)) return "paused";
  int working = 0;
  int cut = 0;
  for (int other = 0; other < size(); ++other) {
    if (other == server || !connected(other)) continue;
    ++(network_.LinkUp(NodeOf(server), NodeOf(other)) ? working : cut);
    ++(network_.LinkUp(NodeOf(other), NodeOf(server)) ? working : cut);
  }
  if (connected(server) && cut == 0) return "connected";
  return working == 0 ? "cut off" : kPartlyCut;
}

std::string BasicCluster::DescribeReach(int server) const {
  if (std::string_view(DescribeLinks(server)) != kPartlyCut) return "";
  std::vector<int> reached;
  for (int other = 0; other < size(); ++other) {
    if (other != server && network_.LinkUp(NodeOf(server), NodeOf(other))) reached.push_back(other);
  }
  return "  reaches " + (reached.empty() ? "nobody" : NamesOf(reached));
}

}  // namespace tests
