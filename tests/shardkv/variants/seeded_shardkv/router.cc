// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/router.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "shardkv/bytes.h"

namespace shardkv {
namespace {

// A command that ends an attempt follows so many hints. Its shard may wait at an earlier owner.
constexpr int kMostHints = 4;

bool IsAnswer(const Result& result) {
  return result.status != Status::kUnknown && result.status != Status::kElsewhere &&
         result.status != Status::kBehind;
}

}  // namespace

Router::Router(const std::vector<labrpc::ClientEnd>& controllers, Gid gid,
               std::function<Response(const Request&)> local)
    : gid_(gid), local_(std::move(local)), controller_(controllers) {}

Result Router::Send(const Command& command, absl::Time deadline) {
  absl::Duration pause = design::kRoundPause;
  for (int round = 0; sim::Now() < deadline; ++round) {
    const int64_t number = config().number;
    Result result = AskOwner({command}, config())[0];
    // A group that cannot adopt the newest configuration must still serve its shards. But the
    // reply may be a deposed leader's, so the other servers must get the newest number, too.
    if (result.status == Status::kBehind && round % 2 == 0) {
      result = AskOwner({command}, controller_.Query(Unpack<int64_t>(result.body)))[0];
    }
    for (int hints = 0; hints < kMostHints && command.verb >= Verb::kDecide; ++hints) {
      if (result.status != Status::kElsewhere) break;
      result = Ask(Unpack<Servers>(result.body), {command})[0];
    }
    if (IsAnswer(result)) return result;
    Refresh();
    if (config().number == number) sim::SleepFor(pause);
    if (design::kBacksOff) pause = std::min(2 * pause, absl::Milliseconds(100));
  }
  return {};
}

std::vector<Result> Router::SendAll(const std::vector<Command>& commands, absl::Time deadline) {
  std::map<int64_t, std::vector<size_t>> bundles;
  for (size_t i = 0; i < commands.size(); ++i) {
    const auto alone = static_cast<int64_t>(i);
    bundles[design::kBundlesSteps ? config().shards[commands[i].shard] : alone].push_back(i);
  }
  const auto inbox = std::make_shared<sim::Channel<std::pair<size_t, Result>>>(commands.size());
  for (const auto& [owner, places] : bundles) {
    std::vector<Command> bundle;
    for (const size_t place : places) bundle.push_back(commands[place]);
    sim::Go("bundle", [this, inbox, bundle, places = places, deadline] {
      const auto results = bundle.size() > 1 ? AskOwner(bundle, config()) : std::vector<Result>(1);
      for (size_t i = 0; i < bundle.size(); ++i) {
        inbox->Send({places[i], IsAnswer(results[i]) ? results[i] : Send(bundle[i], deadline)});
      }
    });
  }
  std::vector<Result> results(commands.size());
  for (size_t i = 0; i < commands.size(); ++i) {
    auto arrival = inbox->ReceiveFor(deadline - sim::Now());
    if (!arrival) break;
    results[arrival->first] = std::move(arrival->second);
  }
  return results;
}

std::vector<Result> Router::Ask(const Servers& servers, const std::vector<Command>& commands) {
  const auto response =
      caller_.Round<Response>(servers, MethodOf(commands[0].verb), Request{commands});
  if (!response) return std::vector<Result>(commands.size());
  if (!IsAnswer(response->results[0])) caller_.Distrust(servers);
  return response->results;
}

Config Router::config() {
  {
    sim::MutexLock lock(&mu_);
    if (!config_.shards.empty()) return config_;
  }
  Refresh();
  return config();
}

void Router::Refresh() {
  Config newest = controller_.Query(-1);
  sim::MutexLock lock(&mu_);
  if (newest.number >= config_.number) config_ = std::move(newest);
}

std::vector<Result> Router::AskOwner(std::vector<Command> commands, Config known) {
  for (Command& command : commands) command.number = known.number;
  const Gid owner = known.shards[commands[0].shard];
  if (local_ && owner == gid_) {
    Response response = local_({commands});
    if (response.answered) return std::move(response.results);
  }
  return Ask(known.groups[owner], commands);
}

}  // namespace shardkv
