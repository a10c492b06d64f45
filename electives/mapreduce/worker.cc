// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/worker.h"

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "mapreduce/job.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace mapreduce {
namespace {

// The time between two calls that bring no task.
constexpr absl::Duration kIdlePause = absl::Milliseconds(100);

std::string IntermediateName(int map, int partition) {
  return absl::StrCat("map-", map, "-", partition);
}

}  // namespace

Worker::Worker(int /*me*/, labrpc::ClientEnd coordinator, Files* files, Functions* functions)
    : coordinator_(coordinator), files_(files), functions_(functions) {}

template <class Reply, class Args>
Reply Worker::Call(const std::string& method, const Args& args) {
  std::optional<Reply> reply = coordinator_.Call<Reply>(method, args);
  while (!reply.has_value()) {  // [MB]
    sim::SleepFor(kIdlePause);
    reply = coordinator_.Call<Reply>(method, args);
  }
  return *std::move(reply);
}

void Worker::Run() {
  while (true) {
    const AskReply reply = Call<AskReply>("Coordinator.Ask", AskArgs{});
    if (reply.is_over) return;
    if (reply.task.has_value()) {
      Execute(*reply.task);
    } else {
      sim::SleepFor(kIdlePause);
    }
  }
}

void Worker::Execute(const Assignment& task) {
  if (task.phase == Phase::kMap) {
    RunMap(task);
  } else {
    RunReduce(task);
  }
  // The report comes last, because it allows other workers to read the task's files.
  Call<ReportReply>("Coordinator.Report", ReportArgs{.phase = task.phase, .number = task.number});
}

void Worker::RunMap(const Assignment& task) {
  std::vector<std::vector<KeyValue>> partitions(task.reduces);
  for (KeyValue& pair : functions_->Map(task.input, Load(task.input))) {
    const int partition = PartitionOf(pair.key, task.reduces);
    partitions[partition].push_back(std::move(pair));
  }
  // An empty partition gets a file, too. So a missing file is always a mistake.
  for (int partition = 0; partition < task.reduces; ++partition) {
    Store(IntermediateName(task.number, partition), labgob::Encode(partitions[partition]));
  }
}

void Worker::RunReduce(const Assignment& task) {
  std::map<std::string, std::vector<std::string>> values_by_key;
  for (int map = 0; map < task.maps; ++map) {
    auto pairs = labgob::Decode<std::vector<KeyValue>>(Load(IntermediateName(map, task.number)));
    SIM_REQUIRE(pairs.ok(), "an intermediate file is damaged");
    for (KeyValue& pair : *pairs) values_by_key[pair.key].push_back(std::move(pair.value));
  }
  std::string lines;
  for (const auto& [key, values] : values_by_key) {
    absl::StrAppend(&lines, key, " ", functions_->Reduce(key, values), "\n");
  }
  Store(OutputName(task.number), lines);
}

std::string Worker::Load(const std::string& name) {
  std::optional<std::string> contents = files_->Read(name);
  SIM_REQUIRE(contents.has_value(), "a task needs the missing file " + name);
  return *std::move(contents);
}

void Worker::Store(const std::string& name, const std::string& contents) {
  std::string draft = name;
  // [MB] Another attempt may write at the same time, so each draft has a name of its own.
  absl::StrAppend(&draft, ".draft-", absl::Hex(sim::Random()()));
  files_->Write(draft, contents);
  files_->Rename(draft, name);  // [MB]
}

}  // namespace mapreduce
