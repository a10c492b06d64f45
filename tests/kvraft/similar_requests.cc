// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/similar_requests.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/calls.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/support/services/second_term.h"

namespace tests {
namespace {

using labrpc::Call;

constexpr int kSender = 0;  // the client whose request may be mistaken
constexpr int kTwin = 1;
constexpr int64_t kBatchMillis = 7;  // a leader may collect requests for 5 ms (page 3A)
constexpr char kAllConnected[] = "all servers are up and connected";

// Adds a sentence to the report of each failure during its lifetime.
class ScopedNote {
 public:
  ScopedNote(sim::World& world, std::string note) : world_(world), note_(std::move(note)) {
    world_.notes().push_back(note_);
  }
  ScopedNote(const ScopedNote&) = delete;
  ScopedNote& operator=(const ScopedNote&) = delete;
  ~ScopedNote() { std::erase(world_.notes(), note_); }

 private:
  sim::World& world_;
  const std::string note_;
};

// New clerks with the same past have the same sequence numbers, whichever operations they number. Their
// first operation also lets them register and find the leader.
void BootTwins(ChosenRequests& requests) {
  for (const int client : {kSender, kTwin}) {
    requests.NewClerk(client);
    requests.Check(client);
  }
}

bool IsAmongServers(const Cluster& servers, const Call& call) {
  const auto is_server = [&](sim::NodeId node) {
    return node >= servers.NodeOf(0) && node < servers.NodeOf(servers.size());
  };
  return is_server(call.from) && is_server(call.to);
}

void ReleaseHeld(labrpc::Network& network) {
  network.Hold({});
  for (const Call& call : network.Held()) network.Release(call.id);
}

// Begins the chosen request at these clients, and holds their requests to `server`. Returns when each has
// sent one. So the test decides when they arrive, however long a clerk searches for that server.
void BeginAndHold(Cluster& servers, ChosenRequests& requests, const std::vector<int>& clients,
                  int server) {
  std::set<sim::NodeId> clerks;
  for (const int client : clients) clerks.insert(requests.NodeOf(client));
  std::set<sim::NodeId> callers;
  servers.network().Hold([&](const Call& call) {
    const bool is_for_server = IsRequest(call) && call.to == servers.NodeOf(server);
    if (!is_for_server || !clerks.contains(call.from)) return false;
    callers.insert(call.from);
    return true;
  });
  for (const int client : clients) requests.Begin(client);
  WaitForStep([&] { return callers == clerks; }, /*pause_millis=*/1);
  servers.network().Hold({});
}

// One round of ReplaceWaitingEntries().
class ReplacedEntry {
 public:
  struct Plan {
    int kind = ChosenRequests::kRead;
    int older_client = kTwin;  // whose request is in the new leader's log
    bool is_equal = true;
  };

  ReplacedEntry(Cluster& servers, ChosenRequests& requests, const Plan& plan)
      : servers_(servers), requests_(requests), plan_(plan) {}

  void Play() {
    requests_.BeginRound();
    requests_.Choose(plan_.kind);
    BootTwins(requests_);
    old_leader_ = servers_.AwaitOneLeader();
    const int64_t entries_before = CommitWithoutOldLeader();
    if (!plan_.is_equal) requests_.Choose(plan_.kind);
    SleepMillis(1);  // operations that meet in one moment count as concurrent

    const ScopedNote note(servers_.world(), Explanation());
    servers_.ConnectClient(requests_.NodeOf(kSender), {old_leader_});
    BeginAndHold(servers_, requests_, {kSender}, old_leader_);
    const std::vector<Call> late = servers_.network().Held();
    AwaitCallOfSuccessor();
    for (const Call& request : late) DeliverBehindCopies(request, entries_before);
    // The old leader learns of the other entries. It is still the only server that the client reaches.
    ReleaseHeld(servers_.network());
    SleepMillis(300);

    for (int client = 0; client < ChosenRequests::kClients; ++client)
      servers_.ConnectClientToAll(requests_.NodeOf(client));
    requests_.Await(kSender, kAllConnected);
    requests_.Check(ChosenRequests::kObserver);
  }

 private:
  // The other servers execute the chosen request, and outdate it. Returns the number of their entries before
  // that request, such as the no-ops of Raft and of the service.
  int64_t CommitWithoutOldLeader() {
    const int64_t shared = servers_.last_committed();
    servers_.Partition({old_leader_});
    const std::vector<int> majority = {servers_.After(old_leader_), servers_.After(old_leader_, 2)};
    for (int client = 0; client < ChosenRequests::kClients; ++client)
      servers_.ConnectClient(requests_.NodeOf(client), majority);
    requests_.Begin(plan_.older_client);
    requests_.Await(plan_.older_client, "the client can reach a connected majority");
    const int64_t entries_before = servers_.last_committed() - shared - 1;
    requests_.Undo();
    return entries_before;
  }

  // Ends the partition, but holds the messages between the old leader and the others. With such a message at
  // hand, the test can overwrite the request's entry before even the shortest timeout ends its wait.
  void AwaitCallOfSuccessor() {
    const sim::NodeId old_leader = servers_.NodeOf(old_leader_);
    servers_.network().Hold([this, old_leader](const Call& call) {
      if (!IsAmongServers(servers_, call)) return false;
      if (call.to == old_leader && IsRequest(call)) is_called_ = true;
      return call.from == old_leader || call.to == old_leader;
    });
    servers_.Partition({});
    WaitForStep([this] { return is_called_; });
  }

  // Each copy takes an index in the old leader's log, so the request itself gets that of the older request.
  void DeliverBehindCopies(const Call& request, int64_t copies) {
    constexpr int64_t kMostCopies = 4;
    for (int64_t copy = 0; copy < std::min(copies, kMostCopies); ++copy) {
      servers_.network().Duplicate(request.id);
      SleepMillis(kBatchMillis);
    }
    servers_.network().Release(request.id);
    SleepMillis(kBatchMillis);
  }

  std::string Explanation() const {
    return absl::StrFormat(
        "Client %d's last request went to the deposed leader n%d. The new leader had committed %s "
        "request of client %d at its index. Identify an entry by index and term, or by client and "
        "sequence number.",
        kSender, servers_.NodeOf(old_leader_), plan_.is_equal ? "an earlier, equal" : "a different",
        plan_.older_client);
  }

  Cluster& servers_;
  ChosenRequests& requests_;
  const Plan plan_;
  int old_leader_ = 0;
  bool is_called_ = false;  // a request of another server is held for the old leader
};

// The work for OverwriteWaitingRequests(), in which the twin writes at the rival just before the sender's
// request begins to wait.
class EqualWrites {
 public:
  EqualWrites(Cluster& servers, ChosenRequests& requests)
      : servers_(servers), requests_(requests) {}

  void Begin(int client, int server) {
    // The first play has different requests, whose failure is easier to read.
    const bool is_equal = client == kSender && last_client_ == kTwin && rival_writes_ > 1;
    if (client == kTwin) ++rival_writes_;
    last_client_ = client;
    servers_.ConnectClient(requests_.NodeOf(client), {server});
    if (!is_equal) requests_.Choose(ChosenRequests::kRepeatable);
    Send(client);
  }

  void Finish() {
    last_client_ = ChosenRequests::kObserver;
    for (int client = 0; client < ChosenRequests::kClients; ++client)
      servers_.ConnectClientToAll(requests_.NodeOf(client));
    for (int client = 0; client < ChosenRequests::kClients; ++client)
      requests_.Await(client, kAllConnected);
    // The twins begin the next play with the same sequence number.
    while (writes_[kSender] != writes_[kTwin]) {
      const int behind = writes_[kSender] < writes_[kTwin] ? kSender : kTwin;
      requests_.Choose(ChosenRequests::kRepeatable);
      Send(behind);
      requests_.Await(behind, kAllConnected);
    }
    requests_.Check(ChosenRequests::kObserver);
    requests_.BeginRound();
  }

 private:
  void Send(int client) {
    ++writes_[static_cast<size_t>(client)];
    requests_.Begin(client);
  }

  Cluster& servers_;
  ChosenRequests& requests_;
  std::array<int, ChosenRequests::kClients> writes_ = {};
  int rival_writes_ = 0;
  int last_client_ = ChosenRequests::kObserver;
};

void SendEqualWritesTogether(Cluster& servers, ChosenRequests& requests) {
  requests.BeginRound();
  requests.Choose(ChosenRequests::kRepeatable);
  BootTwins(requests);
  const ScopedNote note(
      servers.world(),
      "Clients 0 and 1 sent equal requests with the same sequence number. Both "
      "must take effect, because only a request of the same client is a duplicate.");
  BeginAndHold(servers, requests, {kSender, kTwin}, servers.AwaitOneLeader());
  ReleaseHeld(servers.network());
  for (const int client : {kSender, kTwin}) requests.Await(client, kAllConnected);
  requests.Check(ChosenRequests::kObserver);
}

// Runs the chosen request, and holds the leader's first reply. A clerk with a timeout retries and returns, and
// that reply stays held. Any other clerk gets it after the longest timeout. Returns the call, if there was one.
std::optional<Call> RunWithSlowReply(Cluster& servers, ChosenRequests& requests, int leader) {
  constexpr absl::Duration kLongestRetry = absl::Milliseconds(1200);  // a timeout and a pause
  std::optional<Call> slow;
  servers.network().Hold([&](const Call& call) {
    const bool is_of_sender = IsBetween(call, requests.NodeOf(kSender), servers.NodeOf(leader));
    if (slow.has_value() || !is_of_sender || !IsReply(call)) return false;
    slow = call;
    return true;
  });
  requests.Begin(kSender);
  const absl::Time end = sim::Now() + kLongestRetry;
  while (!requests.HasReturned(kSender) && sim::Now() < end) SleepMillis(10);
  servers.network().Hold({});
  if (!requests.HasReturned(kSender)) ReleaseHeld(servers.network());
  requests.Await(kSender, kAllConnected);
  return slow;
}

// A copy of `previous` is committed while the held request waits at the leader, and no follower has its entry.
void ApplyCopyFirst(Cluster& servers, const Call& previous) {
  labrpc::Network& network = servers.network();
  network.Hold([&](const Call& call) { return IsAmongServers(servers, call) && IsReply(call); });
  network.Repeat(previous);
  SleepMillis(kBatchMillis);
  network.Hold([&](const Call& call) { return IsAmongServers(servers, call) && IsRequest(call); });
  for (const Call& call : network.Held()) {
    if (!IsAmongServers(servers, call)) network.Release(call.id);
  }
  SleepMillis(kBatchMillis);
  for (const Call& call : network.Held()) {
    if (IsReply(call)) network.Release(call.id);
  }
  SleepMillis(20);  // a request may poll for its result
}

void MeetPreviousRequest(Cluster& servers, ChosenRequests& requests, int previous_kind,
                         int next_kind) {
  labrpc::Network& network = servers.network();
  const int leader = servers.AwaitOneLeader();
  requests.BeginRound();
  requests.Choose(previous_kind);
  const std::optional<Call> previous = RunWithSlowReply(servers, requests, leader);
  requests.Undo();
  SleepMillis(1);  // operations that meet in one moment count as concurrent

  const ScopedNote note(servers.world(),
                        "Late messages of client 0's previous request arrived during its last one. "
                        "A reply or an applied entry answers only the request that it belongs to.");
  requests.Choose(next_kind);
  BeginAndHold(servers, requests, {kSender}, leader);
  if (previous.has_value()) {
    network.Release(previous->id);
    ApplyCopyFirst(servers, *previous);
  }
  ReleaseHeld(network);
  requests.Await(kSender, kAllConnected);
  requests.Check(ChosenRequests::kObserver);
}

}  // namespace

void ReplaceWaitingEntries(Cluster& servers, ChosenRequests& requests) {
  constexpr sim::Nanos kLastRound = 60'000'000'000;  // slow servers play fewer rounds
  // The round with different requests comes first, because its failure is the easiest to read.
  std::vector<ReplacedEntry::Plan> plans = {
      {.kind = ChosenRequests::kRepeatable, .is_equal = false}};
  for (const int older_client : {kTwin, kSender}) {
    for (int kind = 0; kind < requests.kinds(); ++kind)
      plans.push_back({.kind = kind, .older_client = older_client});
  }
  for (const ReplacedEntry::Plan& plan : plans) {
    if (servers.world().now() > kLastRound) return;
    ReplacedEntry(servers, requests, plan).Play();
  }
}

void OverwriteWithEqualRequests(Cluster& servers, ChosenRequests& requests) {
  requests.BeginRound();
  BootTwins(requests);
  EqualWrites writes(servers, requests);
  OverwriteWaitingRequests(servers, {.begin = std::bind_front(&EqualWrites::Begin, &writes),
                                     .finish = std::bind_front(&EqualWrites::Finish, &writes)});
}

void OverlapSimilarRequests(Cluster& servers, ChosenRequests& requests) {
  SendEqualWritesTogether(servers, requests);
  for (const int previous_kind : {ChosenRequests::kRepeatable, ChosenRequests::kRead}) {
    for (const int next_kind : {ChosenRequests::kRead, ChosenRequests::kRepeatable})
      MeetPreviousRequest(servers, requests, previous_kind, next_kind);
  }
}

}  // namespace tests
