// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/shard_cluster.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "sim/rules.h"
#include "tests/harness/plural.h"
#include "tests/raft/one_server.h"
#include "tests/raft/wire.h"
#include "tests/shardkv/control_picture.h"
#include "tests/shardkv/diagnosis/moves.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

using shardkv::ControlArgs;
using shardkv::ControlKind;
using shardkv::ProgramConfig;
using shardkv::Role;

// The deadline for a call to the controller while its servers are up and connected.
constexpr absl::Duration kLongestControl = shardkv_rules::kControlProgress.time();

constexpr KvClients::Words kWords = {.clerk = "shardkv/shard_clerk.cc",
                                     .server = "shardkv/shard_server.cc",
                                     .program = "shardkv/program.cc"};

const char* NameOf(ControlKind kind) {
  switch (kind) {
    case ControlKind::kJoin:
      return "Join";
    case ControlKind::kLeave:
      return "Leave";
    case ControlKind::kMove:
      return "Move";
    case ControlKind::kQuery:
      return "Query";
  }
  return "?";
}

// Such as "the Join of 100 101".
std::string NameOf(const ControlArgs& args) {
  if (args.kind == ControlKind::kQuery) return absl::StrCat("the Query of ", args.number);
  if (args.kind == ControlKind::kMove) {
    return absl::StrCat("the Move of shard ", args.shard, " to ", args.gid);
  }
  std::string name = absl::StrCat("the ", NameOf(args.kind), " of");
  for (const auto& [gid, servers] : args.groups) absl::StrAppend(&name, " ", gid);
  for (const Gid gid : args.gids) absl::StrAppend(&name, " ", gid);
  return name;
}

ShardCluster::Options WithSupportedSizes(ShardCluster::Options options) {
  options.controllers = SupportedSize(options.controllers);
  for (int& size : options.sizes) size = SupportedSize(size);
  return options;
}

}  // namespace

int ShardCluster::SizeOf(const Options& options, int group) {
  const auto index = static_cast<size_t>(group);
  return index < options.sizes.size() ? options.sizes[index] : 3;
}

int ShardCluster::MachinesOf(const Options& options) {
  int count = options.controllers + options.controls + options.clients + 1;
  for (int group = 0; group < options.groups; ++group) count += SizeOf(options, group);
  return options.misled > 0 ? count + 1 + options.controllers : count;
}

ShardCluster::ShardCluster(sim::World& world, const Options& options)
    : KvClients(options.clients, kWords),
      options_(WithSupportedSizes(options)),
      past_(world, static_cast<size_t>(options.shards)),
      situations_(world, past_, changes_),
      stuck_clerks_(world),
      machines_(world, MachinesOf(options_)) {
  controller_ = MakeController("the controller", 0);
  ProgramConfig config{.role = Role::kGroup,
                       .shards = options.shards,
                       .max_raft_state = options.max_raft_state,
                       .slowest_save_micros = absl::ToInt64Microseconds(options.slowest_save)};
  config.controllers = Controllers();
  for (int group = 0; group < options.groups; ++group) {
    config.peers = NodesOf(group);
    config.gid = GidOf(group);
    for (const int node : config.peers) past_.SetParty(node, config.gid);
    situations_.AddServers(config.gid, FirstNodeOf(group), SizeOf(options_, group));
    auto events = [this, first = FirstNodeOf(group)](int server, const std::string& event,
                                                     const std::string& bytes) {
      HandleEvent(first + server, event, bytes);
    };
    groups_.push_back(
        std::make_unique<Cluster>(machines_, FirstNodeOf(group),
                                  Cluster::Options{.name = absl::StrCat("group ", config.gid),
                                                   .servers = SizeOf(options_, group),
                                                   .reliable = options.reliable,
                                                   .slowest_save = options.slowest_save,
                                                   .service_config = labgob::Encode(config),
                                                   .service_event = std::move(events)}));
  }
  if (IsMisled()) other_controller_ = MakeController("the other controller", OtherController());
  for (int control = 0; control < options.controls + IsMisled(); ++control) {
    BootControl(ControlNode(control));
  }
  machines_.SetWatch([this](const labrpc::Call& call) { HandleMessage(call); });
  PrepareReports();
  BeginHistory();
}

ShardCluster::~ShardCluster() {
  if (options_.has_audit) Audit();
  EndHistory();
  machines_.world().evidence().RemoveStates(this);
}

std::unique_ptr<Cluster> ShardCluster::MakeController(const std::string& name, sim::NodeId first) {
  ProgramConfig config{.role = Role::kController, .shards = options_.shards};
  config.peers = Controllers(first);
  config.controllers = config.peers;
  const Party party = first == 0 ? kControllers : kOtherControllers;
  for (const int node : config.peers) past_.SetParty(node, party);
  situations_.AddServers(party, first, options_.controllers);
  auto events = [this, first](int server, const std::string& event, const std::string& bytes) {
    if (event != "adopt") HandleEvent(first + server, event, bytes);
  };
  return std::make_unique<Cluster>(machines_, first,
                                   Cluster::Options{.name = name,
                                                    .servers = options_.controllers,
                                                    .reliable = options_.reliable,
                                                    .service_config = labgob::Encode(config),
                                                    .service_event = std::move(events)});
}

void ShardCluster::BootControl(sim::NodeId node) {
  const sim::NodeId first =
      IsMisled() && node == ControlNode(MisledControl()) ? OtherController() : 0;
  const ProgramConfig clerk{.role = Role::kCtrlClerk,
                            .shards = options_.shards,
                            .controllers = ShuffledControllers(first)};
  machines_.world().Boot(node, options_.controllers, labgob::Encode(clerk));
}

sim::NodeId ShardCluster::FirstNodeOf(int group) const {
  sim::NodeId node = options_.controllers;
  for (int before = 0; before < group; ++before) node += SizeOf(options_, before);
  return node;
}

int ShardCluster::GroupOf(sim::NodeId node) const {
  const Party party = past_.PartyOf(node);
  return party > 0 ? static_cast<int>(party - GidOf(0)) : -1;
}

std::vector<int> ShardCluster::NodesOf(int group) const {
  std::vector<int> nodes(static_cast<size_t>(SizeOf(options_, group)));
  std::iota(nodes.begin(), nodes.end(), FirstNodeOf(group));
  return nodes;
}

std::vector<int> ShardCluster::Controllers(sim::NodeId first) const {
  std::vector<int> nodes(static_cast<size_t>(options_.controllers));
  std::iota(nodes.begin(), nodes.end(), first);
  return nodes;
}

std::vector<int> ShardCluster::ShuffledControllers(sim::NodeId first) {
  std::vector<int> nodes = Controllers(first);
  for (size_t i = nodes.size(); i > 1; --i) {
    std::swap(nodes[i - 1], nodes[chance().Choose(i, "clerk-order")]);
  }
  return nodes;
}

void ShardCluster::BootClerk(int client) {
  const bool is_misled = client >= options_.clients - options_.misled;
  const ProgramConfig clerk{.role = Role::kShardClerk,
                            .shards = options_.shards,
                            .controllers = ShuffledControllers(is_misled ? OtherController() : 0)};
  situations_.BootsClerk(NodeOf(client));
  world().Boot(NodeOf(client), options_.controllers, labgob::Encode(clerk));
}

// ---- The controller. ----

std::optional<Config> ShardCluster::AskClerk(sim::NodeId node, const ControlArgs& args,
                                             absl::Duration limit) {
  sim::World& world = controller_->world();
  world.trace().Record(world.now(), node, sim::Topic::kCmnd,
                       {static_cast<int64_t>(args.kind), args.number}, "", [&args] {
                         const auto text = labgob::Describe(labgob::Encode(args));
                         return absl::StrCat(NameOf(args.kind), " ", text.ok() ? *text : "");
                       });
  pauses_.Begin(node);
  situations_.ControlBegins(node);
  const size_t number = controls_.size();
  controls_.push_back({NameOf(args), node, world.now()});
  RecordControlBegins(world, controls_);
  const auto answer = network().Ask(node, "Judge.Control", labgob::Encode(args), limit);
  if (answer.has_value() || limit == kLongerThanAnyRun) controls_[number].returned = world.now();
  if (!answer.has_value()) return std::nullopt;
  situations_.ControlReturns(node);
  auto reply = labgob::Decode<shardkv::ControlReply>(*answer);
  if (!reply.ok()) {
    Fail(sim::run_rules::kGivenReports,
         absl::StrFormat("a report of a controller's clerk cannot be decoded (%s); only the given "
                         "shardkv/program.cc may send reports to the tests",
                         reply.status().message()));
  }
  const bool is_query = args.kind == ControlKind::kQuery;
  RecordControlReturns(
      world, controls_[number],
      is_query ? absl::StrCat("returned configuration ", reply->config.number) : "returned");
  if (is_query && std::ssize(reply->config.shards) != options_.shards) {
    const std::string message = absl::StrFormat(
        "a Query returned a configuration of %d shards; each configuration has %d, even if no "
        "group owns them",
        reply->config.shards.size(), options_.shards);
    if (network().sent(node) == 0) {
      controller_->Fail(shardkv_rules::kConfigurations,
                        message +
                            ". Write the clerk first (shardkv/ctrl_clerk.cc), then the service "
                            "(shardkv/ctrl_server.cc)");
    }
    Fail(shardkv_rules::kConfigurations, message);
  }
  return std::move(reply->config);
}

std::optional<Config> ShardCluster::Control(int control, const ControlArgs& args,
                                            absl::Duration limit) {
  if (control == MisledControl()) return AskClerk(ControlNode(control), args, limit);
  const bool is_query = args.kind == ControlKind::kQuery;
  const size_t change = changes_.size();
  if (!is_query) {
    owners_.ChangeBegins(world().now());
    last_change_ = args;
    changes_.push_back(
        {.name = NameOf(args), .node = ControlNode(control), .began = world().now()});
  }
  const int64_t before = controller_->last_committed();
  std::optional<Config> config = AskClerk(ControlNode(control), args, limit);
  if (!is_query && config.has_value()) changes_[change].returned = world().now();
  const bool is_logged = controller_->MayBeCommittedThrough() > before;
  if (!is_query && config.has_value() && !is_logged) ++unlogged_changes_;
  if (is_query && config.has_value()) {
    CheckNumber(*config);
    configs_.Published(*config);
    past_.Learn(*config);
  }
  return config;
}

void ShardCluster::CheckLastMove(const Config& config) {
  if (last_change_.kind != ControlKind::kMove || config.number != std::ssize(changes_) ||
      std::ssize(config.shards) != options_.shards || !config.groups.contains(last_change_.gid) ||
      last_change_.shard < 0 || last_change_.shard >= options_.shards ||
      config.shards[static_cast<size_t>(last_change_.shard)] == last_change_.gid) {
    return;
  }
  // Concurrent changes may take effect in any order.
  const auto overlaps = [this](const ClientWork& it) {
    return it.returned > changes_.back().began;
  };
  if (std::any_of(changes_.begin(), changes_.end() - 1, overlaps)) return;
  sim::Diagnosis diagnosis = DescribeWork(past_.calls(), {changes_.back()});
  diagnosis.step =
      "The controller's execution of a Move: it moves one shard, and balances nothing.";
  Fail(
      shardkv_rules::kConfigurations,
      absl::StrFormat("%s has not moved that shard there; %s", changes_.back().name, Shown(config)),
      std::move(diagnosis));
}

void ShardCluster::CheckNumber(const Config& config) {
  if (config.number >= 0 && config.number <= owners_.changes()) return;
  Fail(shardkv_rules::kChangeOnce,
       absl::StrFormat("a Query returned configuration %d, but the test asked for %s: each "
                       "change makes one configuration; %s",
                       config.number, Counted(owners_.changes(), "change"), Shown(config)));
}

std::optional<Config> ShardCluster::Control(int control, const ControlArgs& args) {
  return Control(control, args, kLongerThanAnyRun);
}

Config ShardCluster::ControlNow(int control, const ControlArgs& args) {
  std::optional<Config> config = Control(control, args, kLongestControl);
  if (!config.has_value()) FailForLateness(args.kind);
  return *std::move(config);
}

Config ShardCluster::AskClerkNow(sim::NodeId node, const ControlArgs& args) {
  std::optional<Config> config = AskClerk(node, args, kLongestControl);
  if (!config.has_value()) FailForLateness(args.kind);
  return *std::move(config);
}

void ShardCluster::FailForLateness(ControlKind kind) {
  FailForLateControl(
      shardkv_rules::kControlProgress,
      absl::StrFormat("a %s has not returned after %s, though a majority of the controller's "
                      "servers is up and connected",
                      NameOf(kind), absl::FormatDuration(kLongestControl)));
}

void ShardCluster::NewControl(int control) {
  machines_.world().Crash(ControlNode(control));
  network().NodeCrashed(ControlNode(control));
  BootControl(ControlNode(control));
}

void ShardCluster::ConnectControl(int control, const std::vector<int>& servers) {
  for (int server = 0; server < options_.controllers; ++server) {
    const bool up = std::ranges::find(servers, server) != servers.end();
    network().SetLink(ControlNode(control), server, up);
    network().SetLink(server, ControlNode(control), up);
  }
}

void ShardCluster::Join(const std::vector<int>& groups, int control) {
  shardkv::Groups joining;
  for (const int group : groups) joining[GidOf(group)] = NodesOf(group);
  JoinGids(joining, control);
}

void ShardCluster::Leave(const std::vector<int>& groups, int control) {
  std::vector<Gid> gids;
  for (const int group : groups) gids.push_back(GidOf(group));
  LeaveGids(gids, control);
}

void ShardCluster::JoinGids(const shardkv::Groups& groups, int control) {
  ControlNow(control, {.kind = ControlKind::kJoin, .groups = groups});
}

void ShardCluster::LeaveGids(const std::vector<Gid>& gids, int control) {
  ControlNow(control, {.kind = ControlKind::kLeave, .gids = gids});
}

void ShardCluster::Move(int64_t shard, Gid gid, int control) {
  ControlNow(control, {.kind = ControlKind::kMove, .shard = shard, .gid = gid});
}

std::optional<Config> ShardCluster::TryMove(int64_t shard, Gid gid, int control) {
  return Control(control, {.kind = ControlKind::kMove, .shard = shard, .gid = gid});
}

Config ShardCluster::Query(int64_t number, int control) {
  return ControlNow(control, {.kind = ControlKind::kQuery, .number = number});
}

// ---- Events for the oracles. ----

// Most applied entries are known from another server, and decoding them again is expensive.
bool ShardCluster::MayBeNews(sim::NodeId node) {
  const Party party = past_.PartyOf(node);
  if (party == kOtherControllers) return false;
  const Cluster& servers = party == kControllers ? *controller_ : group(GroupOf(node));
  return servers.last_committed() > past_.last_index(party) ||
         !world().disk(node).snapshot.empty() || servers.installs() > 0;
}

void ShardCluster::HandleEvent(sim::NodeId node, const std::string& event,
                               const std::string& bytes) {
  sim::World& world = machines_.world();
  using Kind = GroupHistory::Event::Kind;
  if (event == "boot") {
    const bool has_snapshot = !world.disk(node).snapshot.empty();
    configs_.Booted(node, has_snapshot);
    situations_.Boots(node);
    const Kind kind = has_snapshot ? Kind::kRestartFromSnapshot : Kind::kRestart;
    if (!world.disk(node).state.empty()) past_.Add({kind, node, world.now()});
  }
  if (event == "save") NoteSave(node);
  if (event == "apply") NoteApply(node);
  if (event == "apply" && MayBeNews(node)) {
    auto msg = labgob::Decode<raft::ApplyMsg>(bytes);
    if (msg.ok() && msg->kind == raft::ApplyMsg::Kind::kSnapshot) configs_.LoadedSnapshot(node);
    if (msg.ok()) past_.Applied(node, *std::move(msg), world.now());
  }
  if (event != "adopt") return;
  const auto config = labgob::Decode<Config>(bytes);
  if (!config.ok()) {
    Fail(sim::run_rules::kGivenReports,
         absl::StrFormat("n%d's report of a configuration cannot be decoded (%s); only the given "
                         "shardkv/config.cc may send reports to the tests",
                         node, config.status().message()));
  }
  world.trace().Record(world.now(), node, sim::Topic::kAply, {config->number}, bytes,
                       [&] { return absl::StrCat("adopts ", Shown(*config)); });
  if (viewer::Recording* recording = world.recording()) {
    recording->Add("adopted", node, config->number, config->shards);
    recording->Changed(node, viewer::Change::kAdopted,
                       absl::StrCat("adopts configuration ", config->number));
  }
  configs_.Adopted(node, *config);
  CheckLastMove(*config);
  past_.Learn(*config);
  past_.Add({Kind::kAdoption, node, world.now(), config->number});
}

void ShardCluster::HandleMessage(const labrpc::Call& call) {
  if (IsOfService(call)) past_.Observe(call);
  situations_.Observe(call);
  if (call.from < ControlNode(0)) return;
  pauses_.Check(call, world().now());
  if (call.state == labrpc::Call::State::kRequestSent) stuck_clerks_.Calls(call.from);
  const int client = call.from - NodeOf(0);
  if (client < 0 || client >= clients()) return;
  const int group = GroupOf(call.to);
  if (group < 0) return;
  owners_.Moved(client, GidOf(group), call);
  if (!call.duplicate && call.state == labrpc::Call::State::kRequestSent) {
    first_groups_.try_emplace(call.from, group);
  }
}

void ShardCluster::Begins(int client) {
  const linearizability::KvInput& input = history().back().input;
  BeginSteps(client, {{static_cast<shardkv::Step::Kind>(input.kind), input.key, input.value}},
             false);
}

void ShardCluster::BeginSteps(int client, std::vector<shardkv::Step> steps, bool is_transaction) {
  situations_.Begins(NodeOf(client), std::move(steps), is_transaction);
  pauses_.Begin(NodeOf(client));
  owners_.Begins(client);
  first_groups_.erase(NodeOf(client));
}

bool ShardCluster::IsCallToFurtherGroup(const labrpc::Call& call) const {
  const auto first = first_groups_.find(call.from);
  return first != first_groups_.end() && GroupOf(call.to) >= 0 && GroupOf(call.to) != first->second;
}

void ShardCluster::Returns(int client, const std::string& key) {
  owners_.Returns(client, key, controller_->world().now());
  EndSteps(client, false);
  const auto is_own = [client](const auto& operation) { return operation.client == client; };
  const std::string& text = std::find_if(history().rbegin(), history().rend(), is_own)->input.value;
  for (int other = 0; other < groups() && !text.empty(); ++other) {
    // The log of a group that was asked may have the text in a request that the group has refused.
    if (owners_.HasAsked(client, GidOf(other))) continue;
    writes_.push_back(
        {.text = text, .group = other, .last_committed = group(other).last_committed()});
  }
}

bool ShardCluster::HasSeenMove() const {
  return std::ranges::any_of(writes_, [this](const Elsewhere& write) {
    return groups_[static_cast<size_t>(write.group)]->IndexOf(write.text) > write.last_committed;
  });
}

int64_t ShardCluster::LastAdopted(int group) const {
  return service::AdoptedBy(past_, GidOf(group));
}

// The group that answered comes first. Another group may have committed the write, if the shard has
// moved since and the clerk asked again.
std::vector<const Cluster*> ShardCluster::CarriedOutBy(int client) {
  const std::optional<Gid> answered = owners_.AnswerOf(client);
  std::vector<const Cluster*> groups;
  for (int group = 0; group < this->groups(); ++group) {
    const auto place = answered == GidOf(group) ? groups.begin() : groups.end();
    groups.insert(place, groups_[static_cast<size_t>(group)].get());
  }
  return groups;
}

// A call that changes nothing needs no log entry.
void ShardCluster::CheckLogged(const Config& newest) {
  if (newest.number <= owners_.changes() - unlogged_changes_) return;
  controller_->Fail(
      shardkv_rules::kChangeCommitted,
      absl::StrFormat(
          "there are %d configurations, and %d of the %d calls that asked for changes returned "
          "before any entry was committed: a crash of the controller's servers would lose the "
          "change. A server gives each Join, Leave and Move to Raft::Start(), and replies when the "
          "entry is applied (shardkv/ctrl_server.cc)",
          newest.number, unlogged_changes_, owners_.changes()));
}

void ShardCluster::Audit() {
  network().Hold({});
  controller_->HealAll();
  BootControl(AuditorNode());
  const auto query = [this](int64_t number) {
    return AskClerkNow(AuditorNode(), {.kind = ControlKind::kQuery, .number = number});
  };
  const Config newest = query(-1);
  CheckNumber(newest);
  CheckLogged(newest);
  // Configuration 0 is known. Asking for it would let a slip in that one answer fail every test.
  std::vector<Config> configs = {FirstConfig(options_.shards)};
  for (int64_t number = 1; number <= newest.number; ++number) configs.push_back(query(number));
  configs_.CheckAll(configs);
  OwnerOracle::Answer answer;
  if (auto wrong = owners_.FindWrongOwner(configs, &answer)) {
    Fail(shardkv_rules::kOneOwner, *std::move(wrong),
         DiagnoseResults({{"that operation", NodeOf(answer.client), answer.asked_at,
                           answer.returned_at, answer.key}}));
  }
  situations_.End(configs);
}

}  // namespace tests
