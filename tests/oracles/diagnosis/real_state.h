// Part of Raftlab, under the MIT License (see LICENSE).
//
// The variables of Figure 2 on one server, read from the fields that binding.h has found.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_REAL_STATE_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_REAL_STATE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/oracles/diagnosis/binding.h"

namespace tests::diagnosis::writes {

struct RealLog {
  int64_t base = 0;  // the last index of the snapshot
  std::optional<int64_t> base_term = {};
  std::vector<const Item*> entries = {};  // those after the base; each has a term

  int64_t last() const { return base + std::ssize(entries); }
  // Null if the log has no entry at this index.
  const Item* At(int64_t index) const {
    return index > base && index <= last() ? entries[static_cast<size_t>(index - base - 1)]
                                           : nullptr;
  }
  std::optional<int64_t> TermAt(int64_t index) const {
    return At(index) != nullptr ? At(index)->term : std::nullopt;
  }
};

// Returns nothing if the fields hold no log that could be read in only one way.
inline std::optional<RealLog> RealLogIn(const Fields& fields, const Binding& bound) {
  const auto field = fields.find(bound.log);
  if (field == fields.end() || !field->second.is_sequence) return std::nullopt;
  const std::vector<const Item*>& items = field->second.items;
  const std::optional<int64_t> base = bound.base.empty() ? 0 : NumberIn(fields, bound.base);
  if (!base.has_value() || items.size() < bound.dummies) return std::nullopt;
  RealLog log{.base = *base - bound.empty_base,
              .base_term = NumberIn(fields, bound.base_term),
              .entries = {items.begin() + static_cast<ptrdiff_t>(bound.dummies), items.end()}};
  // A dummy that never gets a term is only there to make the indices begin with 1.
  const bool dummy_has_term = bound.dummies > 0 && items.front()->term > 0;
  if (bound.base_term.empty() && dummy_has_term) log.base_term = items.front()->term;
  int64_t index = log.base;
  for (const Item* entry : log.entries) {
    ++index;
    if (!entry->term.has_value() || entry->index.value_or(index) != index) return std::nullopt;
  }
  return log;
}

// Both may be null.
inline bool IsSameEntry(const Item* one, const Item* other) {
  if (one == nullptr || other == nullptr) return one == other;
  return one->term == other->term && one->command == other->command;
}

// `"x" of term 2`, or "nothing" for null.
inline std::string EntryText(const Item* entry) {
  if (entry == nullptr) return "nothing";
  const std::string command(entry->command.empty() ? "an entry" : entry->command);
  return command + " of term " + std::to_string(entry->term.value_or(0));
}

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_REAL_STATE_H_
