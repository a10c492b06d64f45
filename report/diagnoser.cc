// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/diagnoser.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/world/node_in_step.h"

namespace sim {
namespace {

std::vector<const Diagnoser*>& LiveDiagnosers() {
  static std::vector<const Diagnoser*> diagnosers;
  return diagnosers;
}

}  // namespace

Diagnoser::Diagnoser(Find find) : find_(std::move(find)) { LiveDiagnosers().push_back(this); }

Diagnoser::~Diagnoser() { std::erase(LiveDiagnosers(), this); }

Diagnosis Diagnoser::Of(const Failure& failure) {
  if (!failure.diagnosis.empty()) return failure.diagnosis;
  const std::optional<NodeId> in_step = NodeInStep::node();
  std::vector<const Diagnoser*> diagnosers = LiveDiagnosers();
  // If a program has stopped, the newest diagnoser knows best what it was doing.
  if (!failure.backtrace.empty()) std::ranges::reverse(diagnosers);
  for (const Diagnoser* diagnoser : diagnosers) {
    if (std::optional<Diagnosis> found = diagnoser->find_(failure, in_step)) {
      // The events that the failure's own sentence names stay.
      const std::vector<EventMark>& named = failure.diagnosis.marks;
      found->marks.insert(found->marks.begin(), named.begin(), named.end());
      if (found->servers.empty()) found->servers = failure.diagnosis.servers;
      return *std::move(found);
    }
  }
  Diagnosis plain = failure.diagnosis;
  // A contradiction has more than one party.
  const bool is_about_one = in_step.has_value() && failure.lines.empty();
  if (plain.servers.empty() && is_about_one) plain.servers = {*in_step};
  return plain;
}

}  // namespace sim
