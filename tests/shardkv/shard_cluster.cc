// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/shard_cluster.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "report/viewer/recording.h"
#include "sim/rules.h"
#include "tests/raft/support/one_server.h"
#include "tests/raft/wire.h"
#include "tests/shardkv/diagnosis/moves.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

using shardkv::ProgramConfig;
using shardkv::Role;

constexpr KvClients::Words kWords = {.clerk = "shardkv/shard_clerk.cc",
                                     .server = "shardkv/shard_server.cc",
                                     .program = "shardkv/program.cc"};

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
    if (first == 0 && event == "save") controller_timer_.Saved(world().now());
    if (first == 0 && event == "apply")
      controller_timer_.Applied(controller_->last_committed(), world().now());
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
         absl::StrFormat("n%d's report of a configuration cannot be decoded (%s)", node,
                         config.status().message()),
         {.advice = "Only the given shardkv/config.cc may send reports to the tests."});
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
  if (call.state == labrpc::Call::State::kHandling) controller_timer_.RequestArrived(world().now());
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

}  // namespace tests
