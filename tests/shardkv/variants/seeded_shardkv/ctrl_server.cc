// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/ctrl_server.h"

#include <string>

#include "labrpc/labrpc.h"
#include "shardkv/balance.h"
#include "shardkv/bytes.h"
#include "shardkv/design.h"

namespace shardkv {
namespace {

void Advance(Config& config, const Change& change) {
  ++config.number;
  if (change.move) {
    config.shards.at(static_cast<size_t>(change.move->first)) = change.move->second;
    return;
  }
  for (const auto& [gid, servers] : change.joining) config.groups[gid] = servers;
  for (const Gid gid : change.leaving) config.groups.erase(gid);
  Level(config);
}

}  // namespace

CtrlServer::CtrlServer(raft::Raft* raft, raft::Persister* persister,
                       raft::ApplyChannel* apply_channel, size_t shards)
    : configs_{{.shards = std::vector<Gid>(shards, kNobody)}},
      newest_(configs_[0]),
      replica_(raft, persister, apply_channel, 0, {.execute = [this](std::string_view wish) {
                 return labgob::Encode(Execute(Unpack<Wish>(wish)));
               }}) {
  labrpc::Service service("Controller");
  for (const char* name : {"Wish", "Join", "Leave", "Move", "Query"}) {
    service.Handle(name, this, &CtrlServer::Handle);
  }
  labrpc::Serve(service);
}

WishReply CtrlServer::Handle(const Wish& wish) {
  if (design::kOldConfigsAtOnce && wish.number >= 0 &&
      replica_.Look([&] { return wish.number <= newest_.number; })) {
    return {true, replica_.Look([&] { return Find(wish.number); })};
  }
  const std::optional<std::string> result = replica_.Submit(labgob::Encode(wish));
  return result ? WishReply{true, Unpack<Config>(*result)} : WishReply{};
}

Config CtrlServer::Execute(const Wish& wish) {
  if (!wish.change) return Find(wish.number);
  if (wish.serial <= serials_[wish.client]) return {};
  serials_[wish.client] = wish.serial;
  Advance(newest_, *wish.change);
  if (design::kKeepsOnlyChanges) {
    changes_.push_back(*wish.change);
  } else {
    configs_.push_back(newest_);
  }
  return {};
}

Config CtrlServer::Find(int64_t number) const {
  if (number < 0 || number >= newest_.number) return newest_;
  if (!design::kKeepsOnlyChanges) return configs_[static_cast<size_t>(number)];
  Config config = configs_[0];
  while (config.number < number) Advance(config, changes_[static_cast<size_t>(config.number)]);
  return config;
}

}  // namespace shardkv
