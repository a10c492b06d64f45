// Part of Raftlab, under the MIT License (see LICENSE).
//
// The differences between two snapshots of an object.
//
// A **field** is a member that no container holds, at any depth: `state_.log`. The state
// of a machine is a list of fields. A **detail** describes a change for people, and its path may lead
// into a container: `followers_[2].next_index`.

#ifndef RAFTLAB_SIM_VARIABLES_CHANGES_H_
#define RAFTLAB_SIM_VARIABLES_CHANGES_H_

#include <functional>
#include <string>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/value.h"

namespace sim::variables {

struct FieldName {
  std::string path;
  std::vector<size_t> position;  // both as in FieldChange
};

// Returns all bytes of a string in the program's memory. They stay valid until the process ends.
using StringReader = std::function<std::string_view(const Value& string)>;

// `old` is null for a new object, and `now` is null for an object that has ended. With `read_string`,
// each detail is a leaf (Recorder::CompareByLeaves). REQUIRES: `now` has just been read.
std::vector<FieldChange> CompareSnapshots(const FieldName& root, const Value* old, const Value* now,
                                          const StringReader& read_string);

// The path of a value in a snapshot, as a detail would have it. `root` is the name of the snapshot.
std::string PathOf(const Value& value, const std::string& root);

// "a.b", or one of the two if the other is empty.
std::string JoinPath(const std::string& path, const std::string& member);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_CHANGES_H_
