// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/elective_calls.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/oracles/diagnosis/recent_history.h"
#include "tests/oracles/situations/watch.h"

namespace tests {

bool ElectiveCalls::Transfer(int server, int successor) {
  sim::Log(sim::Topic::kTest, "ask %s to hand over to %s", cluster_.NameOf(server),
           cluster_.NameOf(successor));
  cluster_.messages_.AskedToTransfer(cluster_.NodeOf(server));
  diagnosis::Transfer transfer{.successor = cluster_.NodeOf(successor),
                               .term = (*cluster_.recent_)[cluster_.NodeOf(server)].term,
                               .at = cluster_.world().now()};
  const auto reply = cluster_.Ask<raft::TransferReply>(server, "TransferLeadership",
                                                       raft::TransferArgs{.successor = successor});
  transfer.has_begun = reply.has_value() && reply->has_begun;
  cluster_.recent_->Transferred(cluster_.NodeOf(server), transfer);
  return transfer.has_begun;
}

std::optional<raft::StartReply> ElectiveCalls::ChangeMembers(int server, raft::Change change,
                                                             int about) {
  constexpr const char* kChanges[] = {"add", "promote", "remove"};
  sim::Log(sim::Topic::kTest, "ask %s to %s %s", cluster_.NameOf(server),
           kChanges[static_cast<size_t>(change)], cluster_.NameOf(about));
  const auto reply = AskForChange(
      server, "ChangeMembers", labgob::Encode(raft::ChangeArgs{.change = change, .server = about}),
      ChangeBy(change, about));
  if (reply.has_value() && reply->index > 0) cluster_.has_begun_change_ = true;
  return reply;
}

std::optional<raft::StartReply> ElectiveCalls::ReplaceVoters(int server,
                                                             const std::set<int>& voters) {
  sim::Log(sim::Topic::kTest, "ask %s to replace all voters with {%s}", cluster_.NameOf(server),
           absl::StrJoin(voters, " "));
  const auto reply =
      AskForChange(server, "ReplaceVoters", labgob::Encode(raft::ReplaceArgs{.voters = voters}),
                   ReplacementBy(voters));
  if (reply.has_value() && reply->index > 0) cluster_.has_begun_replacement_ = true;
  return reply;
}

std::optional<raft::StartReply> ElectiveCalls::AskForChange(int server, const std::string& method,
                                                            std::string args,
                                                            ChangeOfMembers step) {
  const Moment asked = cluster_.messages_.Now();
  cluster_.messages_.AskedToChange(cluster_.NodeOf(server), std::move(step));
  const auto answer = cluster_.AskAtOnce(server, method, std::move(args));
  if (!answer.has_value()) return std::nullopt;
  const auto reply = labgob::Decode<raft::StartReply>(*answer);
  if (!reply.ok())
    cluster_.FailForBytes(server, absl::StrCat("its reply to ", method, "()"), reply.status());
  const sim::FailureContext context(cluster_.Context());
  cluster_.recent_->Changed(cluster_.NodeOf(server), *reply, cluster_.world().now());
  cluster_.situations_->Changed(cluster_.NodeOf(server), *reply);
  cluster_.messages_.AnsweredChange(cluster_.NodeOf(server), *reply, asked);
  if (reply->is_leader)
    cluster_.applies_.Placed(cluster_.NodeOf(server), reply->index, reply->term, std::nullopt);
  return *reply;
}

bool ElectiveCalls::StartRead(int server, const std::string& id) {
  const sim::NodeId node = cluster_.NodeOf(server);
  if (!cluster_.Ask<bool>(server, "StartRead", id).value_or(false)) return false;
  cluster_.situations_->BeganRead(node);
  return true;
}

}  // namespace tests
