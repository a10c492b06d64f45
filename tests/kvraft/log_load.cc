// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/log_load.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "tests/cluster/calls.h"
#include "tests/kvraft/kv_cluster.h"
#include "tests/raft/wire.h"

namespace tests {

std::vector<labrpc::Call> RecordRequests(Cluster& servers, const std::function<void()>& action) {
  std::vector<labrpc::Call> requests;
  // This filter holds nothing, and leaves Network::Hold() to the test.
  servers.network().Divert([&](const labrpc::Call& call) {
    const int server = call.to - servers.NodeOf(0);
    const bool is_to_servers = server >= 0 && server < servers.size();
    if (!is_to_servers || !IsRequest(call) || !IsOfService(call)) return false;
    std::erase_if(requests, [&call](const labrpc::Call& it) {
      return std::tie(it.from, it.to, it.method) == std::tie(call.from, call.to, call.method);
    });
    requests.push_back(call);
    return false;
  });
  action();
  servers.network().Divert({});
  return requests;
}

void LogLoad::RunAllKinds(int cut_off) {
  for (const Kind kind : {Kind::kWrites, Kind::kReads, Kind::kDuplicates}) {
    for (const bool is_long : {true, false}) Run(kind, is_long, cut_off);
  }
}

void LogLoad::RunOneKind(int cut_off) {
  const auto kind = static_cast<Kind>(servers_.chance().Choose(3, "kind-of-load"));
  Run(kind, servers_.chance().Chance(1, 2, "long-texts"), cut_off);
}

void LogLoad::Run(Kind kind, bool is_long, int cut_off) {
  const size_t size = is_long ? kLongestWriteWithSnapshots : 0;
  const char* const length = is_long ? "long" : "short";
  const auto write = [&] { clients_.Put(client_, key_, clients_.NewText(size)); };
  switch (kind) {
    case Kind::kWrites:
      return Fill(absl::StrCat("writes of ", length, " values"), cut_off, write);
    case Kind::kReads:
      return Fill(absl::StrCat("reads of a ", length, " key"), cut_off,
                  [&] { clients_.Get(client_, key_ + std::string(size, 'k')); });
    case Kind::kDuplicates:
      return RunCopies(absl::StrCat("duplicates of a ", length, " write"),
                       RecordRequests(servers_, write), cut_off);
  }
}

void LogLoad::RunCopies(std::string_view what, const std::vector<labrpc::Call>& requests,
                        int cut_off) {
  Fill(what, cut_off, [&] {
    for (const labrpc::Call& request : requests) servers_.network().RepeatAfterRestart(request);
  });
}

void LogLoad::Fill(std::string_view what, int cut_off, const std::function<void()>& send) {
  // A log that does not grow was either compacted or not needed. The first time, this may be left
  // over from the previous load.
  constexpr int kTimesWithoutGrowth = 3;
  constexpr size_t kFarTooLarge = 4 * raft_rules::kServiceCompacts.count() * kLimit;
  std::vector<std::string>& notes = servers_.world().notes();
  const size_t other_notes = notes.size();
  notes.push_back("the load has only " + std::string(what));
  sim::Log(sim::Topic::kTest, "%s", notes.back());
  const absl::Time end = sim::Now() + absl::Milliseconds(1500);
  for (int times = 0; times < kTimesWithoutGrowth && sim::Now() < end;) {
    const size_t before = LargestLog(cut_off);
    send();
    SleepMillis(6);  // a service may collect requests for 5 ms
    // A first snapshot that is merely late must not count as a service without snapshots.
    if (!servers_.HasSavedSnapshot() && LargestLog(cut_off) < kFarTooLarge) continue;
    // No command follows while this waits, so a service that compacts late has its time.
    servers_.CheckCompacts(kLimit, cut_off);
    if (LargestLog(cut_off) <= before) ++times;
  }
  notes.resize(other_notes);
}

size_t LogLoad::LargestLog(int cut_off) const {
  size_t largest = 0;
  for (int server = 0; server < servers_.size(); ++server) {
    if (server == cut_off) continue;
    largest = std::max(largest, servers_.world().disk(servers_.NodeOf(server)).state.size());
  }
  return largest;
}

}  // namespace tests
