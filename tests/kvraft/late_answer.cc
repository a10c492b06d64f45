// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/late_answer.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"

namespace tests {
namespace {

using linearizability::KvHistory;
using linearizability::KvInput;
using linearizability::KvOperation;

// True if the server's last reply to this operation has left before it applied any further entry.
bool HasRefusedAtOnce(const KvTrail& trail, const KvOperation& late, sim::NodeId server) {
  const auto calls = std::ranges::find_if(trail.calls(), [&](const KvTrail::Calls& one) {
    return one.began_at == late.call_ns && absl::StrContains(one.first_request, MarkOf(late.input));
  });
  if (calls == trail.calls().end() || !calls->replies.contains(server)) return false;
  const KvTrail::Reply& reply = calls->replies.at(server);
  return reply.progress.applied_at < reply.asked_at;
}

// Adds the steps of a server that has a request, and does not say kOk.
void FollowServer(const KvTrail& trail, const KvOperation& late, sim::NodeId server, bool leads,
                  sim::Diagnosis* diagnosis) {
  const char* const method = late.input.kind == KvInput::Kind::kGet ? "Get" : "PutAppend";
  const KvTrail::Progress progress = trail.ProgressOf(server);
  std::vector<int64_t> entries = trail.EntriesOf(late, trail.log().size());
  std::erase_if(entries, [&](int64_t index) { return index > progress.applied; });
  const char* const mark = late.input.value.empty() ? "key" : "text";
  if (!leads) {
    diagnosis->seen.push_back(
        absl::StrFormat("n%d does not lead now, so the request's entry may be lost.", server));
    diagnosis->step = absl::StrFormat(
        "n%d's wait for an entry: it must also end if the entry is lost, or if nothing is applied",
        server);
  } else if (!entries.empty()) {
    diagnosis->seen.push_back(
        absl::StrFormat("Since the operation began, n%d has applied entries with its %s: %d in "
                        "all, the last is %s.",
                        server, mark, entries.size(), trail.ShowEntry(entries.back())));
    if (HasRefusedAtOnce(trail, late, server)) {
      diagnosis->seen.emplace_back("But it has refused before it applied the request's entry.");
      diagnosis->step = absl::StrFormat(
          "n%d's steps after Raft::Start(): the check of its result, and the wait for the entry",
          server);
      return;
    }
    diagnosis->step = absl::StrFormat(
        "n%d's way from an applied entry to the waiting request: finding it, giving it the result, "
        "and waking it; or the handler of %s: its wait, and its reply",
        server, method);
  } else {
    diagnosis->seen.push_back(absl::StrFormat(
        "n%d leads, but no entry with the operation's %s has been committed since it began.",
        server, mark));
    diagnosis->step = absl::StrFormat(
        "n%d's handler of %s, up to its call of Raft::Start(); or its wait after "
        "that call: it must end if a change of the leader has removed the entry",
        server, method);
  }
}

}  // namespace

sim::Diagnosis DiagnoseLateAnswer(const KvTrail& trail, const KvOperation& late,
                                  const ClerkBlock& block, std::optional<sim::NodeId> leader) {
  sim::Diagnosis diagnosis{.seen = {block.sentence + "."}};
  switch (block.step) {
    case ClerkBlock::Step::kUnknown:
      if (!block.is_unreadable()) break;
      diagnosis.servers = {block.server};
      FollowServer(trail, late, block.server, leader == block.server, &diagnosis);
      diagnosis.step += ". If this answer is a yes, look at the clerk's check of a reply";
      break;
    case ClerkBlock::Step::kNoCall:
      diagnosis.step = "the clerk, before its first call";
      break;
    case ClerkBlock::Step::kStopsCalling:
      diagnosis.step = "the clerk's loop over the servers: it must call again soon";
      break;
    case ClerkBlock::Step::kSkipsServer:
      diagnosis.step = "the clerk's choice of the next server: it must try each of them";
      break;
    case ClerkBlock::Step::kIgnoresAnswer:
      diagnosis.step = "the clerk's check of a reply: kOk ends the operation";
      break;
    case ClerkBlock::Step::kNoAnswer:
    case ClerkBlock::Step::kRefusal:
      diagnosis.servers = {block.server};
      FollowServer(trail, late, block.server, leader == block.server, &diagnosis);
      break;
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseSlowAnswers(const KvTrail& trail, const KvHistory& history, size_t first) {
  double calls = 0, until_apply = 0, after_apply = 0, outside = 0;
  for (size_t i = first; i < history.size(); ++i) {
    const KvTrail::Calls& made = trail.calls()[i];
    const sim::Nanos whole = history[i].return_ns.value_or(made.began_at) - made.began_at;
    calls += static_cast<double>(made.count);
    until_apply += static_cast<double>(made.until_apply);
    after_apply += static_cast<double>(made.after_apply);
    outside +=
        static_cast<double>(std::max<sim::Nanos>(0, whole - made.until_apply - made.after_apply));
  }
  const auto count = static_cast<double>(history.size() - first);
  sim::Diagnosis diagnosis{
      .seen = {absl::StrFormat("On average, the clerk makes %.1f calls for an operation, and %.1f "
                               "ms pass in the clerk and the network.",
                               calls / count, outside / count / 1e6),
               absl::StrFormat("A request waits %.1f ms until the server applies an entry, and "
                               "%.1f ms from then until its answer.",
                               until_apply / count / 1e6, after_apply / count / 1e6)}};
  if (outside > std::max(until_apply, after_apply)) {
    diagnosis.step =
        "the clerk's loop over the servers: its pauses, and the server that it tries first";
  } else if (after_apply > until_apply) {
    diagnosis.step =
        "the server's way from an applied entry to the reply: the request must wake at once";
  } else {
    diagnosis.step =
        "the way from the handler through Raft::Start() to the apply channel: the leader must send "
        "a new entry at once";
  }
  return diagnosis;
}

}  // namespace tests
