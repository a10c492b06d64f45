// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_trail.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/cluster/clerk_watch.h"
#include "tests/cluster/shown.h"

namespace tests {

void KvTrail::Boots(sim::NodeId server, const std::string& snapshot, sim::Nanos now) {
  progress_[server] = {};
  if (snapshot.empty()) return;
  progress_[server].load = loads_.size();
  loads_.push_back({.server = server, .at_boot = true, .at = now, .snapshot = snapshot});
}

void KvTrail::Applies(sim::NodeId server, raft::ApplyMsg step, sim::Nanos now) {
  Progress& progress = progress_[server];
  if (step.kind == raft::ApplyMsg::Kind::kSnapshot) {
    progress.load = loads_.size();
    loads_.push_back(
        {.server = server, .at = now, .index = step.index, .snapshot = std::move(step.data)});
  } else {
    if (progress.applied == 0 && progress.load.has_value())
      loads_[*progress.load].index = step.index - 1;
    if (!log_.contains(step.index))
      log_[step.index] = {.command = std::move(step.data), .applied_at = now};
  }
  progress.applied = step.index;
  progress.applied_at = now;
}

void KvTrail::Begins(sim::NodeId client, sim::Nanos now) {
  open_[client] = calls_.size();
  calls_.emplace_back().began_at = now;
}

void KvTrail::Observe(const labrpc::Call& call, sim::Nanos now) {
  const auto open = open_.find(call.from);
  if (open == open_.end() || call.duplicate) return;
  Calls& calls = calls_[open->second];
  if (call.sent_at < calls.began_at) return;
  if (call.state == labrpc::Call::State::kRequestSent) {
    if (calls.count++ == 0) {
      calls.first_request = call.args;
      calls.first_method = call.method;
    }
    if (call.method == calls.first_method && call.args != calls.first_request)
      calls.changed_request = call.args;
  } else if (call.state == labrpc::Call::State::kReplySent) {
    const Progress progress = answered_with_[{call.from, call.to}] = ProgressOf(call.to);
    const sim::Nanos turn = progress.applied_at >= call.handed_over_at ? progress.applied_at : now;
    calls.until_apply += turn - call.handed_over_at;
    calls.after_apply += now - turn;
  } else if (call.state == labrpc::Call::State::kReplied) {
    calls.replies[call.to] = {.server = call.to,
                              .request = call.args,
                              .bytes = call.reply,
                              .asked_at = call.handed_over_at,
                              .received_at = now,
                              .progress = answered_with_[{call.from, call.to}]};
  }
}

KvTrail::Progress KvTrail::ProgressOf(sim::NodeId server) const {
  const auto found = progress_.find(server);
  return found != progress_.end() ? found->second : Progress{};
}

const KvTrail::Reply* KvTrail::LastReplyTo(size_t operation) const {
  const std::map<sim::NodeId, Reply>& replies = calls_[operation].replies;
  const auto last = std::ranges::max_element(replies, {}, [](const auto& entry) {
    return std::pair(SaysOk(entry.second.bytes), entry.second.received_at);
  });
  return last != replies.end() ? &last->second : nullptr;
}

std::vector<int64_t> KvTrail::EntriesOf(const linearizability::KvOperation& operation,
                                        size_t most) const {
  const std::string mark = MarkOf(operation.input);
  std::vector<int64_t> indices;
  for (const auto& [index, entry] : log_) {
    if (indices.size() == most) break;
    if (entry.applied_at >= operation.call_ns && entry.command.find(mark) != std::string::npos)
      indices.push_back(index);
  }
  return indices;
}

std::string KvTrail::ShowEntry(int64_t index) const {
  const auto found = log_.find(index);
  if (found == log_.end()) return absl::StrCat("entry ", index);
  return absl::StrCat("entry ", index, ", ", shown::Fields(found->second.command));
}

std::string MarkOf(const linearizability::KvInput& input) {
  const std::string& text = input.value.empty() ? input.key : input.value;
  return text.substr(0, text.find('\0'));
}

std::string ShowOperation(const linearizability::KvOperation& operation) {
  return absl::StrCat("client ", operation.client, "'s ",
                      linearizability::KvModel().Call(operation.input));
}

}  // namespace tests
