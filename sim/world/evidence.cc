// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/evidence.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/races/misuse.h"
#include "sim/races/uninitialised.h"

namespace sim {
namespace {

constexpr size_t kMostWarnings = 30;
constexpr size_t kLongestWarning = 1000;

void AddOnce(Warning warning, std::vector<Warning>* warnings) {
  if (warning.text.size() > kLongestWarning) warning.text.resize(kLongestWarning);
  if (warnings->size() < kMostWarnings) AddWarningOnce(warning, warnings);
}

}  // namespace

void Evidence::AddWarning(Trace& trace, Nanos at, NodeId node, const std::string& sentence) {
  AddWarning(trace, at, node, Warning{.text = sentence});
}

void Evidence::AddWarning(Trace& trace, Nanos at, NodeId node, const Warning& warning) {
  trace.Line(at, node, Topic::kWarn, warning.text);
  AddOnce(warning, &warnings);
}

void Evidence::AddRemark(Trace& trace, Nanos at, const std::string& sentence) {
  AddRemark(trace, at, Warning{.text = sentence});
}

void Evidence::AddRemark(Trace& trace, Nanos at, const Warning& remark) {
  trace.Line(at, kJudge, Topic::kWarn, remark.text);
  AddOnce(remark, &remarks);
}

void Evidence::AddRace(Trace& trace, NodeId node, Output& output) {
  constexpr size_t kMostRaces = 8;
  const bool is_known = std::ranges::count(races, output.bytes, &Race::key) > 0;
  if (is_known || races.size() == kMostRaces || output.origins.size() != 2) return;
  trace.Line(output.at, node, Topic::kWarn,
             absl::StrFormat("data race between the fibers \"%s\" and \"%s\"",
                             output.origins[0].fiber, output.origins[1].fiber));
  lines_of_races.push_back(trace.last_line());
  races.push_back(
      {.key = std::move(output.bytes),
       .traced = {
           .at = output.at, .node = node, .what = "", .origins = std::move(output.origins)}});
  trace.observers().Tell(&Observer::OnRace, races.back());
}

void Evidence::AddMisuse(Trace& trace, NodeId node, Output& output) {
  if (output.origins.empty() || !sim::races::Supersedes(output.origins, misuse.origins)) return;
  output.origins.front().at = output.at;
  if (!sim::races::IsCertain(output.origins)) {
    using Kind = sim::races::Suspect::Kind;
    if (output.id <= static_cast<uint64_t>(Kind::kBoolRegister))
      sim::races::AddSuspect({static_cast<Kind>(output.id), std::move(output.origins.front())});
    return;
  }
  trace.Line(output.at, node, Topic::kWarn, output.origins[0].note);
  misuse = std::move(output);
}

void Evidence::AddStates(const void* owner, std::function<std::vector<std::string>()> states) {
  states_.emplace_back(owner, std::move(states));
}

void Evidence::RemoveStates(const void* owner) {
  std::erase_if(states_, [owner](const auto& entry) { return entry.first == owner; });
}

std::vector<std::string> Evidence::DescribeStates() const {
  std::vector<std::string> lines;
  for (const auto& [owner, states] : states_) {
    for (std::string& line : states()) lines.push_back(std::move(line));
  }
  return lines;
}

std::string Evidence::NameOf(NodeId node) const {
  const auto name = names_.find(node);
  return name != names_.end() ? name->second : absl::StrCat("n", node);
}

std::vector<std::string> Evidence::DescribeTurnsBetween(
    const std::vector<TracedOutput>& shown) const {
  std::map<std::string_view, std::string> last;
  for (const Turn& turn : turns_) {
    if (std::ranges::count(shown, turn.node, &TracedOutput::node) == 0) continue;
    if (turn.at <= shown.front().at || turn.at >= shown.back().at) continue;
    last[turn.what] = absl::StrFormat("%s %s at %.3f s.", NameOf(turn.node), turn.what,
                                      static_cast<double>(turn.at) / 1e9);
  }
  std::vector<std::string> sentences;
  sentences.reserve(last.size());
  for (auto& [what, sentence] : last) sentences.push_back(std::move(sentence));
  return sentences;
}

}  // namespace sim
