// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the student's fields that hold the variables of Figure 2, by their values. Each message gives facts,
// such as "the term is 3". A field is bound if it fits most facts, and clearly more than any other field. Only
// among equally good fields does the name decide. If that leaves a doubt, the variable stays unbound.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_BINDING_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_BINDING_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/oracles/diagnosis/field_walk.h"

namespace tests::diagnosis::writes {

// The variables of Figure 2 that messages show. The snapshot belongs to the log.
enum class Variable : uint8_t { kTerm, kVote, kLog, kRole };

// A path is empty if its variable is unbound.
struct Binding {
  Path term = {};
  Path vote = {};
  Path role = {};
  std::string_view leader = {};  // the value of `role` on a leader
  Path log = {};
  size_t dummies = 0;      // 1 if the log begins with an item that is no entry
  Path base = {};          // the last index of the snapshot, plus `empty_base`
  int64_t empty_base = 0;  // the value of `base` without a snapshot
  Path base_term = {};

  // `path` may lead into a container.
  std::optional<Variable> VariableAt(Path path) const;
  // "term=current_term_ vote=voted_for_"
  std::string ToString() const;
};

// The judge does not know the snapshots of a student's service, so `base` then stays unbound.
Binding Bind(FieldWalk& walk, bool has_service);

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_BINDING_H_
