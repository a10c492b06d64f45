// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of CoordCluster that gives operations to a clerk, and checks each reply at once.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "coord/program.h"
#include "labgob/labgob.h"
#include "report/viewer/recording.h"
#include "sim/rules.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/rules.h"
#include "tests/coord/tree_text.h"
#include "tests/harness/plural.h"

namespace tests {
namespace {

using coord::Answer;
using coord::Code;
using coord::Operation;

std::string AnswersText(const TreeCall& call) {
  std::vector<std::string> answers;
  for (size_t i = 0; i < call.answers.size(); ++i) {
    answers.push_back(AnswerText(call.operations[i], call.answers[i]));
  }
  return absl::StrJoin(answers, ", ");
}

}  // namespace

void CoordCluster::Record(const TreeCall& call) {
  const std::string text = CallsText(call.operations);
  const std::string answers = AnswersText(call);
  const sim::NodeId node = NodeOf(call.client);
  sim::World& world = servers_.world();
  world.trace().Record(world.now(), node, sim::Topic::kCmnd, {call.client, !call.is_open()},
                       call.is_open() ? text : answers, [&] {
                         return absl::StrCat("client ", call.client, ": ", text,
                                             call.is_open() ? "" : " returned ", answers);
                       });
  viewer::Recording* const recording = world.recording();
  if (recording == nullptr) return;
  if (call.is_open()) {
    recording->Began(node, text, &call - calls_.data());
  } else {
    recording->Returned(node, text, "returned " + answers);
  }
  if (call.operations.size() != 1 || call.operations[0].kind == Operation::Kind::kSync) return;
  const Operation& only = call.operations[0];
  recording->Operands(node, only.path, call.answers.empty() ? only.data : call.answers[0].data);
}

std::vector<Answer> CoordCluster::Call(int client, const std::vector<Operation>& operations,
                                       absl::Duration limit) {
  sim::World& world = servers_.world();
  labrpc::Network& network = servers_.network();
  const sim::NodeId node = NodeOf(client);
  const size_t index = calls_.size();
  calls_.push_back({.client = client, .operations = operations, .call_ns = world.now()});
  Record(calls_[index]);
  situations_.Began(node, calls_[index]);

  const auto bytes = network.Ask(
      node, "Judge.Operate", labgob::Encode(coord::OperateArgs{.operations = operations}), limit);
  if (!bytes.has_value()) FailForLateness(calls_[index]);
  auto reply = labgob::Decode<coord::OperateReply>(*bytes);
  if (!reply.ok()) {
    Fail(sim::run_rules::kGivenReports,
         absl::StrFormat("client %d's report cannot be decoded (%s)", client,
                         reply.status().message()),
         {.advice = "Only the given coord/program.cc may send reports to the tests."});
  }
  // A clerk may know an answer by itself, such as kSessionEnded. The history decides if it is right.
  if (network.sent(node) == 0 && reply->answers.empty()) {
    Fail(coord_rules::kClerkCalls,
         absl::StrFormat(
             "client %d's %s has returned, but its clerk has not called a single server for it",
             client, CallsText(operations)),
         {.advice = "Write the clerk first (coord/clerk.cc), and then the service "
                    "(coord/coord_server.cc)."});
  }
  if (reply->answers.size() != operations.size()) {
    FailWithDiagnosis(
        coord_rules::kClerkCalls,
        absl::StrFormat("client %d's clerk returned %s for %s: %s", client,
                        Counted(reply->answers.size(), "answer"),
                        Counted(operations.size(), "operation"), CallsText(operations)),
        coord_diagnosis::OfCall(index));
  }
  TreeCall& call = calls_[index];
  call.answers = std::move(reply->answers);
  call.events = std::move(reply->events);
  if (std::ranges::any_of(operations, &Operation::watch)) watching_.insert(client);
  call.return_ns = world.now();
  Record(call);
  situations_.Returned(node, call);
  CheckReplicated(index);
  CheckEvents(index);
  if (closed_.contains(client)) CheckClosed(index);
  return calls_[index].answers;
}

void CoordCluster::CheckClosed(size_t index) {
  const TreeCall& call = calls_[index];
  for (size_t i = 0; i < call.answers.size(); ++i) {
    const Code code = call.answers[i].code;
    if (code == Code::kSessionEnded || code == Code::kBadPath) continue;
    FailWithDiagnosis(
        coord_rules::kClose,
        absl::StrFormat("client %d's %s returned %s after Close(), and not kSessionEnded",
                        call.client, CallText(call.operations[i]),
                        AnswerText(call.operations[i], call.answers[i])),
        coord_diagnosis::OfCall(index));
  }
}

void CoordCluster::CheckReplicated(size_t index) {
  for (size_t i = 0; i < calls_[index].operations.size(); ++i) {
    const std::string& text = calls_[index].operations[i].data;
    if (text.empty() || calls_[index].answers[i].code != Code::kOk) continue;
    claims_.Add({&servers_}, text, [this, index, i] {
      const TreeCall& call = calls_[index];
      FailWithDiagnosis(
          coord_rules::kWriteCommitted,
          absl::StrFormat("client %d's %s returned at %.3f s, but no committed entry of the "
                          "servers' log held its text: a crash would lose it",
                          call.client, CallText(call.operations[i]),
                          static_cast<double>(*call.return_ns) / 1e9),
          coord_diagnosis::OfCall(index));
    });
  }
}

std::vector<coord::Event> CoordCluster::TakeEvents(int client) {
  const auto bytes = servers_.network().Ask(NodeOf(client), "Judge.Operate",
                                            labgob::Encode(coord::OperateArgs{}), kLongestCall);
  return labgob::Decode<coord::OperateReply>(bytes.value_or(""))
      .value_or(coord::OperateReply{})
      .events;
}

bool CoordCluster::HearsEvent(int client) {
  const std::vector<coord::Event> events = TakeEvents(client);
  if (events.empty()) return false;
  const int64_t now = servers_.world().now();
  calls_.push_back({.client = client, .events = events, .call_ns = now, .return_ns = now});
  situations_.Returned(NodeOf(client), calls_.back());
  CheckEvents(calls_.size() - 1);
  return true;
}

bool CoordCluster::HasHeard(int client, const std::string& path) {
  HearsEvent(client);
  for (size_t call = LastWatch(client, path).call; call < calls_.size(); ++call) {
    if (calls_[call].client != client) continue;
    if (std::ranges::count(calls_[call].events, path, &coord::Event::path) > 0) return true;
  }
  return false;
}

TreePlace CoordCluster::LastPlace(int client) const {
  size_t call = calls_.size() - 1;
  while (calls_[call].client != client || calls_[call].operations.empty()) --call;
  return {call, calls_[call].operations.size() - 1};
}

TreePlace CoordCluster::LastWatch(int client, const std::string& path) const {
  TreePlace last;
  for (size_t call = 0; call < calls_.size(); ++call) {
    for (size_t i = 0; i < calls_[call].answers.size(); ++i) {
      const Operation& read = calls_[call].operations[i];
      if (calls_[call].client == client && read.watch && read.path == path) last = {call, i};
    }
  }
  return last;
}

Answer CoordCluster::Do(int client, const Operation& operation) {
  return Do(client, std::vector{operation}).front();
}

std::vector<Answer> CoordCluster::Do(int client, const std::vector<Operation>& operations) {
  return Call(client, operations, kLongestCall);
}

std::vector<Answer> CoordCluster::DoSometime(int client, const std::vector<Operation>& operations) {
  return Call(client, operations, kLongerThanAnyRun);
}

}  // namespace tests
