// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of CoordCluster that looks at the tree and the disks at the end of a test.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/rules.h"

namespace tests {

void CoordCluster::ReadTree() {
  constexpr size_t kLongestList = 40;
  std::deque<std::string> unread = {"/"};
  while (!unread.empty()) {
    std::vector<coord::Operation> reads;
    for (; !unread.empty() && reads.size() < kLongestList; unread.pop_front()) {
      reads.push_back(coord::Children(unread.front()));
      reads.push_back(coord::Get(unread.front()));
    }
    const std::vector<coord::Answer> answers = Do(reader(), reads);
    for (size_t i = 0; i < reads.size(); i += 2) {
      const std::string parent = reads[i].path == "/" ? "" : reads[i].path;
      for (const std::string& name : answers[i].children) {
        unread.push_back(absl::StrCat(parent, "/", name));
      }
    }
  }
}

void CoordCluster::ReadHomes() {
  if (ended_.empty()) return;
  std::vector<coord::Operation> reads = {coord::Sync()};
  for (const auto& [client, zxid] : ended_) reads.push_back(coord::Exists(HomeOf(client)));
  for (size_t ends = 0; ends <= ended_.size(); ++ends) {
    const std::vector<coord::Answer> answers = Do(reader(), reads);
    if (answers.front().zxid == answers.back().zxid) return;
  }
}

void CoordCluster::FindEnds() {
  using Kind = coord::Operation::Kind;
  for (auto& [client, zxid] : ended_) {
    // The last change of the home's children that a client has made, and the last one of all.
    const std::string home = HomeOf(client);
    int64_t known = 0;
    int64_t last = 0;
    for (const TreeCall& call : calls_) {
      for (size_t i = 0; i < call.answers.size(); ++i) {
        const coord::Operation& operation = call.operations[i];
        const coord::Answer& answer = call.answers[i];
        if (answer.code != coord::Code::kOk) continue;
        if (operation.path == home) last = std::max(last, answer.stat.pzxid);
        const bool is_change = operation.kind == Kind::kCreate || operation.kind == Kind::kDelete;
        if (is_change && operation.path.starts_with(home)) known = std::max(known, answer.zxid);
      }
    }
    if (last > known) zxid = last;
  }
}

void CoordCluster::CheckSnapshots() {
  if (options_.max_raft_state > 0) return servers_.CheckCompacts(options_.max_raft_state);
  for (int server = 0; server < options_.servers; ++server) {
    if (servers_.world().disk(server).snapshot.empty()) continue;
    const std::string message =
        absl::StrFormat("n%d has a snapshot on its disk, but max_raft_state is 0", server);
    if (sim::Excuse(coord_rules::kNoSnapshots, message)) return;
    FailWithDiagnosis(coord_rules::kNoSnapshots, message, coord_diagnosis::OfMessageAlone());
  }
}

}  // namespace tests
