// Part of Raftlab, under the MIT License (see LICENSE).
//
// Goes through a run in the order of time, and keeps the fields of each server up to date. The recorder of
// variables gives their values as text, because it knows no type of the student.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_FIELD_WALK_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_FIELD_WALK_H_

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/variable_recorder.h"
#include "tests/oracles/run_events.h"

namespace tests::diagnosis::writes {

using sim::variables::Write;
using Path = std::string_view;

// An item of a container, read as an entry of a log.
struct Item {
  std::optional<int64_t> term;   // an item without it is no entry
  std::optional<int64_t> index;  // in designs whose entries know their index
  std::string_view command;      // as the recorder shows it
};

struct Field {
  std::string_view text;  // empty for a container
  std::optional<int64_t> number;
  bool is_sequence = false;
  std::vector<const Item*> items;
};

// A field that the server lacks at the moment is not in the map.
using Fields = std::map<Path, Field>;

// Sums of such numbers cannot overflow.
std::optional<int64_t> ParseSmallNumber(std::string_view text);
std::optional<int64_t> NumberIn(const Fields& fields, Path path);
// The last part of a path in lower case, without underscores: "votedfor" for "state_.voted_for_".
std::string PlainName(Path path);

// All that a server writes between two lines of the log. The rules look only at the ends of such a step,
// because its writes may come in any order.
struct Step {
  NodeId node = 0;
  std::span<const Write> writes;
  bool is_boot = false;
};

class FieldWalk {
 public:
  // REQUIRES: both arguments outlive the walk and all its fields.
  FieldWalk(std::span<const Write> writes, std::span<const Event> events)
      : writes_(writes), events_(events) {}

  // Each function gets the fields of its server. A step's writes are in them already. A power cut is no step.
  void Run(absl::FunctionRef<void(const Step&, const Fields&)> on_step,
           absl::FunctionRef<void(const Event&, const Fields&)> on_event);

 private:
  void Apply(const Write& write, Fields* fields);

  const std::span<const Write> writes_;
  const std::span<const Event> events_;
  std::unordered_map<std::string_view, Item> items_;  // by their text; never iterated
};

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_FIELD_WALK_H_
