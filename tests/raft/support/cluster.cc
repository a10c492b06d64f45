// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/cluster.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "report/recorded_variables.h"
#include "report/viewer/recording.h"
#include "tests/harness/call_label.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/added_fields.h"
#include "tests/oracles/diagnosis/inspector.h"
#include "tests/oracles/diagnosis/recent_history.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"
#include "tests/oracles/situations/watch.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

using sim::NodeId;

// MIT's snapshot interval in 2D: a snapshot after indices 9, 19, 29, ...
constexpr int64_t kSnapshotInterval = raft_rules::kLogSize.count(1);

// Constructs the object anew in place, since some of these objects cannot be assigned.
template <class T, class... Args>
void MakeAnew(T& object, Args&&... args) {
  std::destroy_at(&object);
  std::construct_at(&object, std::forward<Args>(args)...);
}

}  // namespace

BasicCluster::Setup Cluster::SetupOf(const Options& options) {
  return {.name = options.name,
          .servers = options.servers,
          .reliable = options.reliable,
          .slowest_save = options.slowest_save};
}

Cluster::Cluster(sim::World& world, const Options& options)
    : BasicCluster(world, SetupOf(options), options.clients), options_(options) {
  Begin();
}

Cluster::Cluster(Machines& machines, int first_node, const Options& options)
    : BasicCluster(machines, first_node, SetupOf(options)), options_(options) {
  Begin();
}

namespace {

// The evidence for a failure of a service has neither the fields nor the messages of its Raft.
void KeepRaftInBackground(sim::World& world) {
  sim::variables::InspectOnlyAbove({"Raft", "Persister", "ApplyChannel"});
  world.evidence().is_background = [](const sim::Failure& failure, sim::Topic topic,
                                      std::string_view method) {
    using enum sim::Topic;
    if (failure.rule == nullptr || failure.rule->id.starts_with("raft.")) return false;
    return method.starts_with("Raft.") ||
           std::ranges::count(std::array{kTerm, kVote, kRole, kComt}, topic) > 0;
  };
}

}  // namespace

void Cluster::Begin() {
  recent_ = std::make_unique<diagnosis::RecentHistory>(servers_, options_.steady);
  situations_ = std::make_unique<SituationWatch>(servers_, options_.steady, options_.founders);
  if (runs_raft()) {
    g_label_of_call = LabelOfRaftCall;
    sim::AddGuesses(raft_guesses::kOfRules);
    diagnosis::writes::InspectVariables({.has_service = options_.service_config.has_value(),
                                         .changes_members = options_.founders.has_value()});
  }
  if (options_.service_config.has_value()) KeepRaftInBackground(world());
  network().SetLongDelays(!options_.service_config.has_value());  // clerks try all servers in turn
  SwitchOn();
}

Cluster::~Cluster() {
  world().stats()["commits"] += last_committed();
  CheckRpcBudget();
  CheckSnapshotIsSaved();
}

std::string Cluster::NewCommand() {
  return absl::StrCat(++commands_made_, "-", chance().Choose(1'000'000, "command"));
}

// ---- Faults. ----

std::vector<int> Cluster::CutOffLeader(std::vector<int>* majority) {
  const int leader = AwaitOneLeader();
  std::vector<int> minority;
  majority->clear();
  for (int step = 0; step < size(); ++step) {
    const bool with_leader = step < (size() - 1) / 2;
    (with_leader ? minority : *majority).push_back(After(leader, step));
  }
  Partition(minority);
  return minority;
}

int Cluster::StartOverWithLeader() {
  StartOver();
  AwaitAgreement(NewCommand(), {.expected = size(), .retry = true});
  return AwaitOneLeader();
}

void Cluster::AwaitProgressOfMajority() {
  const int majority = HealMajority();
  // A command right after the faults finds other bugs, so the seeds take turns.
  if (VariantOfSeed(world(), 2) == 0) CheckCatchUpInSilence();
  AwaitAgreement(NewCommand(), {.expected = majority, .retry = true});
}

void Cluster::ResetOracles() {
  compactions_.StartOver();
  MakeAnew(*recent_, servers_, options_.steady);
  MakeAnew(*situations_, servers_, options_.steady, options_.founders);
  MakeAnew(messages_, world(), servers_, options_.steady, options_.founders);
  MakeAnew(applies_, world(), servers_, options_.service_config.has_value());
}

// ---- Output of the servers. ----

void Cluster::HandleOutput(int server, sim::Output& output) {
  if (output.kind == sim::Output::Kind::kEvent) {
    if (output.method == "apply") HandleApplied(server, output.bytes);
    if (options_.service_event) options_.service_event(server, output.method, output.bytes);
  }
  if (output.kind == sim::Output::Kind::kPersist) {
    messages_.Persisted(NodeOf(server));
    NoteSave(server);
    if (options_.service_event) options_.service_event(server, "save", "");
  }
}

void Cluster::HandleMessage(const labrpc::Call& call) {
  installs_ += IsRequest(call, kInstallSnapshot);
  if (IsRequest(call, kAppendEntries)) has_sent_heartbeat_ = true;
  if (messages_.other_rules() == nullptr) {
    recent_->Moved(call, messages_.reader(), world().now(), world().traced_outputs().current());
    if (!options_.service_config.has_value()) situations_->Moved(call, messages_.reader());
  }
  if (!runs_raft() || options_.service_states) calls_.Observe(call);
  messages_.Moved(call);
  if (messages_.has_seen_entry()) has_sent_entry_ = true;
  if (options_.echoes && options_.slowest_save > absl::ZeroDuration()) Echo(call);
  if (options_.service_message) options_.service_message(call);
}

void Cluster::Echo(const labrpc::Call& call) {
  using State = labrpc::Call::State;
  constexpr sim::Nanos kBehind = 50'000;
  constexpr sim::Nanos kOldest =
      1'000'000'000;  // or a dead leader would prevent elections for ever
  const std::optional<diagnosis::Rpc> rpc = diagnosis::RpcOf(call, options_.steady);
  if (!rpc.has_value() || call.duplicate || call.state == State::kReplySent) return;
  if (rpc == diagnosis::Rpc::kAppend) {
    if (call.state == State::kRequestSent) last_appends_[call.to] = call;
    return;
  }
  const auto& last = last_appends_[call.state == State::kHandling ? call.to : call.from];
  if (call.state == State::kRequestSent || !last.has_value()) return;
  // A leader behind a cut link goes on sending. Its echoes would prevent elections for ever, too.
  if (world().now() - last->sent_at > kOldest || !network().LinkUp(last->from, last->to)) return;
  world().At(world().now() + kBehind, [this, request = *last] { network().Repeat(request); });
}

int64_t Cluster::SnapshotInterval(int server) const {
  return options_.snapshots && server != options_.never_snapshots ? kSnapshotInterval : 0;
}

void Cluster::HandleApplied(int server, const std::string& bytes) {
  const auto msg = labgob::Decode<raft::ApplyMsg>(bytes);
  if (!msg.ok()) FailForBytes(server, "an applied entry", msg.status());
  const NodeId node = NodeOf(server);
  if (!applies_.Applied(node, *msg)) return;
  messages_.Applied(node, *msg);
  recent_->Applied(node, *msg, world().now(), world().traced_outputs().current());
  situations_->Applied(node, *msg);
  if (options_.service_config.has_value()) return messages_.Offered(node, msg->index);
  if (msg->kind != raft::ApplyMsg::Kind::kSnapshot) last_entries_[Index(server)] = msg->index;
  const int64_t interval = SnapshotInterval(server);
  if (interval > 0) compactions_.Applied(server, world().now());
  const bool snapshot_due = interval > 0 && msg->kind != raft::ApplyMsg::Kind::kSnapshot &&
                            (msg->index + 1) % interval == 0;
  if (!snapshot_due) return;
  messages_.Offered(node, msg->index);
  if (pauses_at_snapshot_ == server) {
    pauses_at_snapshot_ = -1;
    Pause(server);
  }
  if (pauses_at_snapshots_ && chance().Chance(1, 3, "pause-at-snapshot")) {
    Pause(server);
    world().At(world().now() + static_cast<sim::Nanos>(chance().Choose(800, "still")) * 1'000'000,
               [this, server] { Resume(server); });
  }
  recent_->Compacted(node, msg->index);
  situations_->Compacted(node, msg->index);
  messages_.Compacted(node, msg->index, msg->term);
  const auto make_snapshot = [this, node, index = msg->index] {
    network().Tell(
        node, "Judge.Snapshot",
        labgob::Encode(raft::SnapshotArgs{.index = index, .snapshot = applies_.SnapshotAt(index)}));
  };
  if (stalls_at_snapshot_ != server) return make_snapshot();
  end_stall_ = make_snapshot;
}

void Cluster::OfferSnapshot(int server, int64_t age) {
  const NodeId node = NodeOf(server);
  const int64_t index = last_entries_[Index(server)] - age;
  if (!up(server) || index < 1) return;
  messages_.Offered(node, index);
  if (index > (*recent_)[node].compacted)
    messages_.Compacted(node, index, applies_.At(node, index)->term);
  recent_->Compacted(node, index);
  situations_->Compacted(node, index);
  sim::Log(sim::Topic::kTest, "the service of %s calls Snapshot(%d)", NameOf(server), index);
  network().Tell(
      node, "Judge.SnapshotNow",
      labgob::Encode(raft::SnapshotArgs{.index = index, .snapshot = applies_.SnapshotAt(index)}));
}

void Cluster::EndStall() {
  stalls_at_snapshot_ = -1;
  if (has_stalled()) std::exchange(end_stall_, nullptr)();
}

// ---- Boots. ----

int64_t Cluster::CheckSnapshotOnDisk(int server) {
  const std::string& snapshot = world().disk(NodeOf(server)).snapshot;
  if (snapshot.empty()) return 0;
  const std::optional<int64_t> index = applies_.SnapshotIndex(raft::WithoutMembers(snapshot));
  if (index.has_value()) return *index;
  Fail(raft_rules::kSnapshotContent,
       absl::StrFormat(
           "n%d restarted with a snapshot on its disk that no service ever made (%d bytes)",
           NodeOf(server), snapshot.size()),
       {.advice = "Raft must save the service's bytes unchanged."});
}

void Cluster::Boot(int server) {
  newest_term_[Index(server)] = 0;
  last_entries_[Index(server)] = 0;
  const NodeId node = NodeOf(server);
  if (options_.service_config.has_value()) {
    const bool has_snapshot = !world().disk(node).snapshot.empty();
    has_snapshot ? applies_.BootedFromOwnSnapshot(node) : applies_.Booted(node, 0);
    recent_->Booted(node, 0, world().now(), has_snapshot);
    if (options_.service_event) options_.service_event(server, "boot", "");
    world().Boot(node, size(), *options_.service_config);
    return messages_.Booted(node);
  }
  applies_.Booted(node, CheckSnapshotOnDisk(server));
  recent_->Booted(node, applies_.last_applied(node), world().now());
  situations_->Booted(node);
  raft::ServerConfig config{
      .snapshot_interval = SnapshotInterval(server),
      .slowest_save_micros = absl::ToInt64Microseconds(options_.slowest_save),
      .asks = options_.service_asks,
      .steady = options_.steady,
      .founders = options_.founders,
      .pause_millis = options_.service_pause_millis,
  };
  if (config.founders.has_value() && !config.founders->contains(server)) config.founders->clear();
  world().Boot(node, size(), labgob::Encode(config));
  messages_.Booted(node);
}

// ---- Queries. ----

std::string Cluster::Shown(const std::string& command) {
  if (command.size() <= 40) return "\"" + absl::CHexEscape(command) + "\"";
  return absl::StrFormat("\"%s...\" (%d bytes)", command.substr(0, 20), command.size());
}

std::optional<raft::StartReply> Cluster::Start(int server, const std::string& command) {
  const Moment asked = messages_.Now();
  applies_.Given(command);
  const auto reply = Ask<raft::StartReply>(server, "Start", raft::StartArgs{.command = command});
  if (!reply.has_value()) return std::nullopt;
  world().trace().Record(
      world().now(), NodeOf(server), sim::Topic::kCmnd,
      {reply->is_leader, reply->index, reply->term}, command, [&] {
        return reply->is_leader ? absl::StrFormat("%s accepted at %d/%d", Shown(command),
                                                  reply->term, reply->index)
                                : absl::StrFormat("%s refused, not the leader", Shown(command));
      });
  recent_->Started(NodeOf(server), *reply, world().now());
  situations_->Started(NodeOf(server), *reply);
  if (reply->is_leader) {
    ++starts_;
    CheckTermAlone(reply->term);
    const sim::FailureContext context(Context());
    messages_.TookCommand(NodeOf(server), reply->term, reply->index, asked, Shown(command));
    if (messages_.other_rules() == nullptr)
      applies_.Placed(NodeOf(server), reply->index, reply->term, command);
  }
  return *reply;
}

std::optional<raft::GetStateReply> Cluster::GetState(int server) {
  const auto state = AskState(server);
  if (state.has_value() && state->is_leader) CheckElected(server, state->term);
  return state;
}

raft::Members Cluster::LatestMembers() const {
  return applies_.LatestMembers().value_or(raft::Members{
      .voters = options_.founders.value_or(std::set<int>()), .learners = {}, .old_voters = {}});
}

void Cluster::CheckElected(int server, int64_t term) {
  const sim::FailureContext context(Context());
  messages_.CheckElected(term, NodeOf(server));
}

void Cluster::CheckTermAlone(int64_t term) {
  if (size() > 1 || !runs_raft() || term >= 1) return;
  FailUnlessExcused(
      raft_rules::kLeadOwnTerm, absl::StrFormat("%s claims to lead term %d", NameOf(0), term),
      {.citation =
           "Even a single server begins a new term when it starts an election (section 5.2)."});
}

std::optional<raft::GetStateReply> Cluster::AskState(int server) {
  // Answers may overtake each other. Compare this one only with terms known before the question.
  const int64_t newest_before = newest_term_[Index(server)];
  const int incarnation = world().incarnation(NodeOf(server));
  const auto reply = Ask<raft::GetStateReply>(server, "GetState", raft::GetStateArgs{});
  if (!reply.has_value()) return std::nullopt;
  if (world().incarnation(NodeOf(server)) != incarnation) return std::nullopt;
  if (reply->term < newest_before) {
    FailUnlessExcused(raft_rules::kNewestTerm,
                      absl::StrFormat("n%d was in term %d and is now in term %d", NodeOf(server),
                                      newest_before, reply->term),
                      {.citation = "currentTerm must never decrease (Figure 2: latest term server "
                                   "has seen, increases monotonically)."});
  }
  if (reply->is_leader) CheckTermAlone(reply->term);
  recent_->Says(NodeOf(server), reply->term, reply->is_leader, world().now());
  situations_->Says(NodeOf(server), reply->term, reply->is_leader);
  messages_.Says(NodeOf(server), reply->term, reply->is_leader);
  int64_t& newest = newest_term_[Index(server)];
  newest = std::max(newest, reply->term);
  return *reply;
}

int Cluster::CountApplied(int64_t index, std::string* command) const {
  int count = 0;
  for (int server = 0; server < size(); ++server) {
    const raft::ApplyMsg* msg = applies_.At(NodeOf(server), index);
    if (msg == nullptr) continue;
    ++count;
    if (command != nullptr) *command = msg->data;
  }
  return count;
}

int64_t Cluster::LogSize() {
  int64_t largest = 0;
  for (int server = 0; server < size(); ++server) {
    largest = std::max(largest, static_cast<int64_t>(world().disk(NodeOf(server)).state.size()));
  }
  return largest;
}

// ---- Failures. ----

void Cluster::FailForLeaders(const sim::Rule& rule, const std::vector<int>& leaders,
                             std::string message, sim::Explanation explanation) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  for (const int leader : leaders) {
    if (world().recording() == nullptr) break;
    const int64_t line = world().recording()->LastChange(NodeOf(leader), viewer::Change::kLeads);
    if (line != viewer::Recording::kNoLine) failure.lines.push_back(line);
  }
  Fail(std::move(failure));
}

}  // namespace tests
