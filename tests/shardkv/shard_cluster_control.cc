// Part of Raftlab, under the MIT License (see LICENSE).
//
// A ShardCluster's calls to the controller, and the checks of their answers.

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "sim/rules.h"
#include "tests/harness/plural.h"
#include "tests/shardkv/control_picture.h"
#include "tests/shardkv/guesses.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {
namespace {

using shardkv::ControlArgs;
using shardkv::ControlKind;

// The deadline for a call to the controller while its servers are up and connected.
constexpr absl::Duration kLongestControl = shardkv_rules::kControlProgress.time();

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

}  // namespace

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
         absl::StrFormat("a report from a controller clerk cannot be decoded (%s)",
                         reply.status().message()),
         {.advice = "Only the given shardkv/program.cc may send reports to the tests."});
  }
  const bool is_query = args.kind == ControlKind::kQuery;
  RecordControlReturns(
      world, controls_[number],
      is_query ? absl::StrCat("returned configuration ", reply->config.number) : "returned");
  return std::move(reply->config);
}

int64_t ShardCluster::ReturnedChanges() const {
  return std::ssize(changes_) - std::ranges::count(changes_, sim::kNever, &ClientWork::returned);
}

const sim::Rule& ShardCluster::RuleOfWrongNewest(const Config& config) const {
  return config.number < ReturnedChanges() ? shardkv_rules::kChangeOnce
                                           : shardkv_rules::kConfigurations;
}

void ShardCluster::CheckShardCount(sim::NodeId node, const Config& config) {
  if (std::ssize(config.shards) == options_.shards) return;
  const std::string message =
      absl::StrFormat("a Query returned a configuration of %d shards", config.shards.size());
  sim::Explanation explanation = {
      .advice = absl::StrFormat("Each configuration has %d, even if no group owns them.",
                                options_.shards)};
  if (network().sent(node) == 0) {
    explanation.Advise(
        "Write the clerk first (shardkv/ctrl_clerk.cc), then the service "
        "(shardkv/ctrl_server.cc).");
    controller_->Fail(shardkv_rules::kConfigurations, message, explanation);
  }
  // No change has made configuration 0, so this is probably a reply that was never filled in.
  Fail(config.number == 0 ? shardkv_rules::kQuery : shardkv_rules::kConfigurations, message,
       explanation);
}

std::optional<Config> ShardCluster::AskForConfig(sim::NodeId node, int64_t number,
                                                 absl::Duration limit) {
  constexpr int kSecondOpinions = 4;
  const auto capped = [number](int64_t newest) {
    return number < 0 ? newest : std::min(number, newest);
  };
  const int64_t returned = ReturnedChanges();
  const size_t query = controls_.size();
  // The newest configuration that certainly existed before this Query.
  int64_t existed = std::min<int64_t>(past_.newest().number, std::ssize(changes_));
  std::optional<Config> config =
      AskClerk(node, {.kind = ControlKind::kQuery, .number = number}, limit);
  if (!config.has_value()) return std::nullopt;
  const auto is_wrong = [&] {
    return config->number < capped(existed) || config->number > capped(config->number);
  };
  // If the number is too low, either a change was lost or this answer is wrong. Only other answers can tell.
  for (int i = 0; i < kSecondOpinions && config->number < capped(returned) && !is_wrong(); ++i) {
    const std::optional<Config> again =
        AskClerk(node, {.kind = ControlKind::kQuery, .number = i % 2 == 0 ? -1 : returned}, limit);
    if (!again.has_value()) return std::nullopt;
    const int64_t later_changes = std::ssize(changes_) - returned;
    existed = std::max(existed, again->number - later_changes);
  }
  if (is_wrong()) {
    const std::string though =
        config->number < capped(existed)
            ? absl::StrFormat(", though configuration %d existed before the call", capped(existed))
            : "";
    sim::Diagnosis diagnosis = DiagnoseResults({controls_[query]});
    if (number >= 0) diagnosis.object = {"configuration", absl::StrCat(number)};
    SuspectLastControls(world(), controls_);
    Fail(shardkv_rules::kQuery,
         absl::StrFormat("Query(%d) returned configuration %d%s", number, config->number, though),
         std::move(diagnosis));
  }
  CheckShardCount(node, *config);
  CheckNumber(*config);
  configs_.Published(*config);
  past_.Learn(*config);
  return config;
}

std::optional<Config> ShardCluster::Control(int control, const ControlArgs& args,
                                            absl::Duration limit) {
  const sim::NodeId node = ControlNode(control);
  const bool is_query = args.kind == ControlKind::kQuery;
  if (control == MisledControl()) {
    std::optional<Config> config = AskClerk(node, args, limit);
    if (is_query && config.has_value()) CheckShardCount(node, *config);
    return config;
  }
  if (is_query) return AskForConfig(node, args.number, limit);
  const size_t change = changes_.size();
  owners_.ChangeBegins(world().now());
  last_change_ = args;
  changes_.push_back({.name = NameOf(args), .node = node, .began = world().now()});
  const int64_t before = controller_->last_committed();
  std::optional<Config> config = AskClerk(node, args, limit);
  if (!config.has_value()) return std::nullopt;
  changes_[change].returned = world().now();
  if (controller_->MayBeCommittedThrough() <= before) ++unlogged_changes_;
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
  diagnosis.step = shardkv_guesses::kMoveRebalances.Text();
  Fail(shardkv_rules::kConfigurations,
       absl::StrFormat("%s did not assign that shard to that group", changes_.back().name),
       std::move(diagnosis), {.advice = SentenceOf(config)});
}

void ShardCluster::CheckNumber(const Config& config) {
  if (config.number >= 0 && config.number <= owners_.changes()) return;
  Fail(shardkv_rules::kChangeOnce,
       absl::StrFormat("a Query returned configuration %d, but the test asked for %s: each change "
                       "creates one configuration",
                       config.number, Counted(owners_.changes(), "change")),
       {.advice = SentenceOf(config)});
}

std::optional<Config> ShardCluster::Control(int control, const ControlArgs& args) {
  return Control(control, args, kLongerThanAnyRun);
}

Config ShardCluster::ControlNow(int control, const ControlArgs& args) {
  std::optional<Config> config = Control(control, args, kLongestControl);
  if (!config.has_value()) FailForLateness(args.kind);
  return *std::move(config);
}

void ShardCluster::FailForLateness(ControlKind kind) {
  FailForLateControl(shardkv_rules::kControlProgress,
                     absl::StrFormat("a %s did not return within %s, though a majority of the "
                                     "controller's servers is up and connected",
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

// A call that changes nothing needs no log entry.
void ShardCluster::CheckLogged(const Config& newest) {
  if (newest.number <= owners_.changes() - unlogged_changes_) return;
  controller_->Fail(
      shardkv_rules::kChangeCommitted,
      absl::StrFormat("there are %d configurations, and %d of the %d changes returned before any "
                      "entry was committed: a controller crash would lose them",
                      newest.number, unlogged_changes_, owners_.changes()),
      {.advice = "Pass each Join, Leave and Move to Raft::Start(), and reply only after the entry "
                 "is applied (shardkv/ctrl_server.cc)."});
}

void ShardCluster::Audit() {
  network().Hold({});
  controller_->HealAll();
  BootControl(AuditorNode());
  const auto query = [this](int64_t number) {
    std::optional<Config> config = AskForConfig(AuditorNode(), number, kLongestControl);
    if (!config.has_value()) FailForLateness(ControlKind::kQuery);
    return *std::move(config);
  };
  const Config newest = query(-1);
  CheckLogged(newest);
  // Configuration 0 is known. Asking for it would let a slip in that one answer fail every test.
  std::vector<Config> configs = {FirstConfig(options_.shards)};
  for (int64_t number = 1; number <= newest.number; ++number) configs.push_back(query(number));
  configs_.CheckAll(configs);
  OwnerOracle::Answer answer;
  if (auto wrong = owners_.FindWrongOwner(configs, &answer)) {
    wrong->diagnosis = DiagnoseResults({{"that operation", NodeOf(answer.client), answer.asked_at,
                                         answer.returned_at, answer.key}});
    sim::Fail(*std::move(wrong));
  }
  situations_.End(configs);
}

}  // namespace tests
