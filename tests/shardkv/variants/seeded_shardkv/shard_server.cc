// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_server.h"

#include <algorithm>

#include "shardkv/bytes.h"
#include "shardkv/coordinator.h"

namespace shardkv {

ShardServer::ShardServer(raft::Raft* raft, raft::Persister* persister,
                         raft::ApplyChannel* apply_channel, int64_t max_raft_state, Gid gid,
                         size_t shards, const std::vector<labrpc::ClientEnd>& controllers)
    : state_{.gid = gid, .cells = std::vector<Cell>(shards)},
      replica_(raft, persister, apply_channel, max_raft_state,
               {.execute = [this](std::string_view entry) { return Execute(entry); },
                .save = [this] { return labgob::Encode(state_); },
                .load = [this](std::string_view bytes) { state_ = Unpack<GroupState>(bytes); }}),
      router_(controllers, gid, [this](const Request& request) { return Handle(request); }),
      errands_(&state_, &replica_, &router_, controllers) {
  labrpc::Service service("Group");
  for (int verb = 0; verb <= (design::kOneGroupRpc ? 0 : static_cast<int>(Verb::kDelete)); ++verb) {
    const std::string method = MethodOf(static_cast<Verb>(verb));
    service.Handle(method.substr(method.find('.') + 1), this, &ShardServer::Handle);
  }
  labrpc::Serve(service);
}

Response ShardServer::Handle(const Request& request) {
  const Command& first = request.commands.at(0);
  const bool is_question = first.verb == Verb::kFetch || first.verb == Verb::kArrived;
  const bool leads = replica_.Leads();
  if (!leads && !(is_question && design::kFollowersAnswer)) return {};
  if (std::optional<Response> response = AnswerAtOnce(request)) {
    if (is_question && !leads) response->answered = response->results[0].status == Status::kDone;
    return *response;
  }
  if (first.verb == Verb::kCoordinate) {
    const std::optional<Decision> decision = Coordinate(router_, Unpack<Plan>(first.body));
    if (!decision) return {};
    return {true, {{Status::kDone, labgob::Encode(*decision)}}};
  }
  const absl::Time deadline = sim::Now() + design::kVotePatience / 2;
  while (true) {
    Response response = Submit(request);
    if (!response.answered || !AwaitKeys(request, response, deadline)) return response;
  }
}

std::optional<Response> ShardServer::AnswerAtOnce(const Request& request) {
  return replica_.Look([&]() -> std::optional<Response> {
    Response response{.answered = true};
    for (const Command& command : request.commands) {
      std::optional<Result> result = state_.AnswerAtOnce(command);
      if (!result) return std::nullopt;
      response.results.push_back(*std::move(result));
    }
    return response;
  });
}

Response ShardServer::Submit(const Request& request) {
  const auto response = replica_.Submit(labgob::Encode(Request{request.commands, NowMillis()}));
  return response ? Unpack<Response>(*response) : Response{};
}

bool ShardServer::AwaitKeys(const Request& request, const Response& response, absl::Time deadline) {
  const auto locked = std::ranges::find(response.results, Status::kLocked, &Result::status);
  if (design::kWaiter == design::Waiter::kNone || locked == response.results.end()) return false;
  const Command& command = request.commands[static_cast<size_t>(locked - response.results.begin())];
  const auto part = Unpack<Part>(command.body);
  // A plain operation holds no lock, so it may wait for anybody.
  const bool waits_for_older =
      design::kWaiter == design::Waiter::kAllInOrder || command.verb == Verb::kPlain;
  Obstacle obstacle = Obstacle::kNone;
  replica_.Await(
      [&] {
        obstacle = state_.cells[command.shard].data.ObstacleOf(part, NowMillis());
        return obstacle == Obstacle::kNone || (obstacle == Obstacle::kOlder && !waits_for_older);
      },
      deadline);
  return obstacle == Obstacle::kNone && sim::Now() < deadline;
}

std::string ShardServer::Execute(std::string_view entry) {
  const auto request = Unpack<Request>(entry);
  Response response{.answered = true};
  for (const Command& command : request.commands) {
    response.results.push_back(state_.Execute(command, request.now));
  }
  return labgob::Encode(response);
}

}  // namespace shardkv
