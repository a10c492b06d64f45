// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/node/outlet.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "serve/disk/delta.h"

namespace serve {
namespace {

// Until the caller learns of a loss. It is short, because each waiting call holds its arguments.
constexpr sim::Nanos kLossDelay = 5'000'000;

bool IsSave(const sim::Output& output) { return output.kind == sim::Output::Kind::kPersist; }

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
  if (is_large && std::ranges::any_of(calls_, is_in_the_way)) {
    lost_.push_back(call.id);
    return false;
  }
  calls_[call.id] = {.to = call.to, .holds_back = is_large};
  return true;
}

void Outlet::JoinSaves(std::vector<sim::Output>* outputs) {
  const auto first = std::ranges::find_if(*outputs, IsSave);
  if (first == outputs->end()) return;
  std::string* state = nullptr;
  std::string* snapshot = nullptr;
  for (sim::Output& output : *outputs) {
    if (IsSave(output)) state = &output.bytes;
    if (IsSave(output) && output.has_extra) snapshot = &output.extra;
  }
  DiskChange change = {.state = DeltaOf(state_, *state)};
  state_.swap(*state);
  if (snapshot != nullptr) {
    change.snapshot = DeltaOf(snapshot_, *snapshot);
    snapshot_.swap(*snapshot);
  }
  *first = {.kind = sim::Output::Kind::kPersist, .at = first->at, .bytes = labgob::Encode(change)};
  outputs->erase(std::remove_if(first + 1, outputs->end(), IsSave), outputs->end());
}

}  // namespace serve
