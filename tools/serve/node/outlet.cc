// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/node/outlet.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "labgob/labgob.h"
#include "serve/disk/delta.h"
#include "sim/saves.h"

namespace serve {
namespace {

// Until the caller learns of a loss. It is short, because each waiting call holds its arguments.
constexpr sim::Nanos kLossDelay = 5'000'000;

// A call may be repeated after this time, because the first one may be lost.
constexpr sim::Nanos kRepeatAfter = 1'000'000'000;
// A repeated call may have a newer commit index.
constexpr int kMostChangedBytes = 4;

bool IsNearlyEqual(std::string_view a, std::string_view b) {
  constexpr size_t kBlock = 256;
  if (a.size() != b.size()) return false;
  int changed = 0;
  for (size_t at = 0; at < a.size() && changed <= kMostChangedBytes; at += kBlock) {
    if (a.substr(at, kBlock) == b.substr(at, kBlock)) continue;
    for (size_t i = at; i < std::min(at + kBlock, a.size()); ++i) changed += a[i] != b[i] ? 1 : 0;
  }
  return changed <= kMostChangedBytes;
}

bool IsSave(const sim::Output& output) { return output.kind == sim::Output::Kind::kPersist; }

bool IsAppendEntries(const sim::Output& output) {
  return output.kind == sim::Output::Kind::kSend && output.method == "Raft.AppendEntries";
}

}  // namespace

Outlet::Outlet(std::string state, std::string snapshot)
    : state_(std::move(state)), snapshot_(std::move(snapshot)) {}

void Outlet::BeforeStep(std::vector<sim::Input>* inputs) {
  for (const sim::Input& input : *inputs) {
    if (input.kind != sim::Input::Kind::kRequest) calls_.erase(input.id);
  }
  for (const uint64_t id : std::exchange(lost_, {})) {
    inputs->push_back({.kind = sim::Input::Kind::kLost, .id = id});
  }
}

void Outlet::AfterStep(sim::StepResult* result) {
  std::vector<sim::Output> passed;
  for (sim::Output& output : result->outputs) {
    if (IsSave(output) && output.has_extra) {
      for (auto& [id, call] : calls_) call.holds_back = true;
    }
    if (output.kind != sim::Output::Kind::kSend || LetPass(output)) {
      passed.push_back(std::move(output));
    }
  }
  JoinSaves(&passed);
  result->outputs = std::move(passed);
  if (!lost_.empty()) result->next_timer = std::min(result->next_timer, result->clock + kLossDelay);
}

bool Outlet::LetPass(const sim::Output& call) {
  const bool is_large = call.bytes.size() >= kLargeCallBytes;
  const auto is_in_the_way = [&call](const auto& other) {
    return other.second.to == call.to && other.second.holds_back;
  };
  if (is_large ? std::ranges::any_of(calls_, is_in_the_way) : IsRepeated(call)) {
    lost_.push_back(call.id);
    return false;
  }
  calls_[call.id] = {.to = call.to, .holds_back = is_large};
  if (!is_large && call.bytes.size() >= kLongCallBytes) last_long_calls_[call.to] = call;
  return true;
}

bool Outlet::IsRepeated(const sim::Output& call) const {
  const auto found = last_long_calls_.find(call.to);
  if (found == last_long_calls_.end()) return false;
  const sim::Output& last = found->second;
  return calls_.contains(last.id) && call.at < last.at + kRepeatAfter &&
         call.method == last.method && IsNearlyEqual(call.bytes, last.bytes);
}

void Outlet::JoinSaves(std::vector<sim::Output>* outputs) {
  const auto first = std::ranges::find_if(*outputs, IsSave);
  if (first == outputs->end()) return;
  sim::Output* last = nullptr;
  std::string* snapshot = nullptr;
  for (sim::Output& output : *outputs) {
    if (IsSave(output)) last = &output;
    if (IsSave(output) && output.has_extra) snapshot = &output.extra;
  }
  const bool is_deferred = last->id == sim::kDeferredSave;
  DiskChange change = {.state = DeltaOf(state_, last->bytes)};
  state_.swap(last->bytes);
  if (snapshot != nullptr) {
    change.snapshot = DeltaOf(snapshot_, *snapshot);
    snapshot_.swap(*snapshot);
  }
  *first = {.kind = sim::Output::Kind::kPersist, .at = first->at, .bytes = labgob::Encode(change)};
  outputs->erase(std::remove_if(first + 1, outputs->end(), IsSave), outputs->end());
  if (is_deferred) std::stable_partition(first, outputs->end(), IsAppendEntries);
}

}  // namespace serve
