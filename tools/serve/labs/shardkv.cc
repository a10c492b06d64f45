// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <functional>
#include <memory>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "serve/lab.h"
#include "serve/labs/clerks.h"
#include "serve/labs/kv_commands.h"
#include "serve/redis/reply.h"
#include "shardkv/program.h"

namespace serve {
namespace {

using shardkv::ControlArgs;
using shardkv::ControlKind;
using shardkv::ControlReply;
using shardkv::Gid;
using shardkv::ProgramConfig;
using shardkv::Role;

constexpr Gid kFirstGid = 100;
constexpr int kGroups = 2;

// The first servers are the controller's. Then come those of each group.
std::vector<int> Members(int servers, int group) {
  std::vector<int> members(static_cast<size_t>(servers));
  std::ranges::generate(members, [next = servers * group]() mutable { return next++; });
  return members;
}

std::string TextOf(const shardkv::Config& config) {
  std::string text = absl::StrCat("configuration ", config.number, "\n");
  for (const auto& [gid, members] : config.groups) {
    std::vector<size_t> shards;
    for (size_t i = 0; i < config.shards.size(); ++i) {
      if (config.shards[i] == gid) shards.push_back(i);
    }
    absl::StrAppend(&text, "group ", gid, " (n", absl::StrJoin(members, ", n"), ") has the shards ",
                    absl::StrJoin(shards, ", "), "\n");
  }
  return text;
}

// Returns the error for a change with a shard or a group that does not exist, or an empty string.
std::string CheckNumbers(ControlKind kind, int64_t shard, Gid gid) {
  const int64_t shards = ProgramConfig().shards;
  if (kind == ControlKind::kMove && (shard < 0 || shard >= shards)) {
    return absl::StrCat("the shards are 0 to ", shards - 1);
  }
  if (kind != ControlKind::kQuery && (gid < kFirstGid || gid >= kFirstGid + kGroups)) {
    return absl::StrCat("the groups are ", kFirstGid, " to ", kFirstGid + kGroups - 1);
  }
  return "";
}

ControlArgs ChangeOf(ControlKind kind, int64_t shard, Gid gid, int servers) {
  if (kind == ControlKind::kMove) return {.kind = kind, .shard = shard, .gid = gid};
  if (kind == ControlKind::kLeave) return {.kind = kind, .gids = {gid}};
  return {.kind = kind, .groups = {{gid, Members(servers, static_cast<int>(gid - kFirstGid) + 1)}}};
}

// The lab defines a change only if it fits the newest configuration, so each command reads that first.
void Control(ClerkPool* pool, int servers, ControlKind kind, const RequestPtr& request) {
  std::vector<int64_t> numbers = {0};
  for (size_t i = 1; i < request->words.size(); ++i) {
    if (!absl::SimpleAtoi(request->words[i], &numbers.emplace_back()))
      return request->Reply(NotANumberReply());
  }
  const Gid gid = numbers.back();
  const int64_t shard = kind == ControlKind::kMove ? numbers[1] : 0;
  const std::string error = CheckNumbers(kind, shard, gid);
  if (!error.empty()) return request->Reply(ErrorReply(error));
  pool->Borrow(request, [=](const ClerkPtr& clerk) {
    clerk->Call<ControlReply>(
        request, "Judge.Control", ControlArgs{}, [=](const ControlReply& newest) {
          if (kind == ControlKind::kQuery) return request->Reply(TextReply(TextOf(newest.config)));
          const bool has_joined = newest.config.groups.contains(gid);
          if (kind == ControlKind::kMove && !has_joined) {
            return request->Reply(ErrorReply(absl::StrCat("group ", gid, " must join first")));
          }
          if (has_joined == (kind == ControlKind::kJoin))
            return request->Reply(SimpleReply("OK"));  // it is so already
          clerk->Call<ControlReply>(
              request, "Judge.Control", ChangeOf(kind, shard, gid, servers),
              [request](const ControlReply&) { request->Reply(SimpleReply("OK")); });
        });
  });
}

// `servers` is the size of each group.
void AddShardCommands(int servers, Server* server, Commands* commands) {
  const auto config_of = [servers](Role role) {
    return labgob::Encode(ProgramConfig{.role = role, .controllers = Members(servers, 0)});
  };
  AddKvCommands(server, config_of(Role::kShardClerk), commands);
  const auto pool = std::make_shared<ClerkPool>(server, config_of(Role::kCtrlClerk));
  const auto control = [=](ControlKind kind) {
    return [=](const RequestPtr& request) { Control(pool.get(), servers, kind, request); };
  };
  commands->Add({"QUERY", "the newest configuration", control(ControlKind::kQuery)});
  commands->Add(
      {"JOIN group", "the group gets its share of the shards", control(ControlKind::kJoin)});
  commands->Add(
      {"LEAVE group", "the group gives all its shards away", control(ControlKind::kLeave)});
  commands->Add({"MOVE shard group", "gives one shard to the group", control(ControlKind::kMove)});
}

[[maybe_unused]] const auto has_shardkv =
    Labs().emplace(4, [](int servers, int64_t max_raft_state) {
      Lab lab = {.folder = "shardkv", .example = "set x 1"};
      const std::vector<int> controllers = Members(servers, 0);
      for (int group = 0; group <= kGroups; ++group) {
        const Gid gid = group == 0 ? shardkv::kNobody : kFirstGid + group - 1;
        const ProgramConfig config = {.role = group == 0 ? Role::kController : Role::kGroup,
                                      .controllers = controllers,
                                      .peers = Members(servers, group),
                                      .gid = gid,
                                      .max_raft_state = max_raft_state};
        const std::string name = group == 0 ? "controller" : absl::StrCat("group ", gid);
        for (int i = 0; i < servers; ++i) {
          lab.server_configs.push_back(labgob::Encode(config));
          lab.server_groups.push_back(name);
        }
        if (group > 0) lab.begin.push_back({"JOIN", absl::StrCat(gid)});
      }
      lab.add_commands = std::bind_front(AddShardCommands, servers);
      return lab;
    });

}  // namespace
}  // namespace serve
