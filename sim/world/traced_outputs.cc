// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/traced_outputs.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/choices.h"

namespace sim {
namespace {

constexpr size_t kMostShown = 5;

std::string WordsOf(const Output& output) {
  switch (output.kind) {
    case Output::Kind::kSend:
      return absl::StrCat("sends ", output.method, " to n", output.to);
    case Output::Kind::kReply:
      return absl::StrCat("replies to ", output.origins.front().fiber);
    case Output::Kind::kPersist:
      return "saves";
    default:
      return absl::StrCat("reports \"", output.method, "\" to the test");
  }
}

}  // namespace

void TracedOutputs::Begin(NodeId node, const Output& output, int64_t next_line) {
  if (output.origins.empty()) return;
  std::string what = WordsOf(output);
  uint64_t hash = HashBytes(what);
  for (const Origin& origin : output.origins) {
    hash = Mix(hash, origin.start.offset);
    for (const Frame& frame : origin.frames) hash = Mix(hash, frame.offset);
  }
  const auto [shared, is_new] = shared_.try_emplace(hash);
  if (is_new) shared->second = {.what = std::move(what), .origins = output.origins};
  all_.push_back({output.at, output.origins.front().at, next_line, INT64_MAX, &shared->second, node,
                  output.kind});
  is_open_ = true;
}

void TracedOutputs::End(int64_t last_line) {
  if (std::exchange(is_open_, false)) all_.back().last_line = last_line;
}

std::vector<TracedOutput> TracedOutputs::Behind(const Failure& failure) const {
  std::vector<int64_t> wanted = {current()};  // the most telling ones come first
  for (const int64_t line : failure.lines) {
    const auto after = std::ranges::upper_bound(all_, line, {}, &Kept::first_line);
    if (after != all_.begin() && line <= after[-1].last_line)
      wanted.push_back(after - all_.begin() - 1);
  }
  // A lab's own call, such as that of Reduce(), only uses the data that earlier outputs have made.
  wanted.insert(reworded_.contains(current()) ? wanted.begin() : wanted.end(),
                failure.diagnosis.traced_outputs.begin(), failure.diagnosis.traced_outputs.end());
  std::erase(wanted, kNone);
  std::set<int64_t> shown;
  for (const int64_t number : wanted) {
    if (shown.size() < kMostShown) shown.insert(number);
  }
  std::vector<TracedOutput> traced_outputs;
  for (const int64_t number : shown) {
    const Kept& kept = all_.at(static_cast<size_t>(number));
    traced_outputs.push_back({kept.at, kept.node, kept.shared->what, kept.shared->origins,
                              kept.kind == Output::Kind::kReply});
    traced_outputs.back().origins.front().at = kept.in_code_at;
    traced_outputs.back().kind = kept.kind;
    traced_outputs.back().rank =
        static_cast<int>(std::ranges::find(wanted, number) - wanted.begin());
    traced_outputs.back().is_reworded = reworded_.contains(number);
    if (traced_outputs.back().is_reworded) traced_outputs.back().what = reworded_.at(number);
  }
  return traced_outputs;
}

}  // namespace sim
