// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/situation.h"

namespace sim {
namespace {

std::vector<const Situation*>& KnownSituations() {
  static auto* const situations = new std::vector<const Situation*>;
  return *situations;
}

}  // namespace

Situation::Situation(std::string_view id, std::string_view stage, std::string_view sentence,
                     std::string_view tests, Kind kind)
    : id(id), stage(stage), sentence(sentence), tests(tests), kind(kind) {
  KnownSituations().push_back(this);
}

const std::vector<const Situation*>& Situation::All() { return KnownSituations(); }

}  // namespace sim
