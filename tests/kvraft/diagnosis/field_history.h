// Part of Raftlab, under the MIT License (see LICENSE).
//
// The fields of each server of a replicated service over a whole run, arranged by the entries that the server has
// received. Nothing in this folder knows the name of a student's field, and nothing changes a verdict.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_FIELD_HISTORY_H_
#define RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_FIELD_HISTORY_H_

#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/variable_recorder.h"

namespace tests::service {

using sim::Nanos;
using sim::NodeId;
using sim::variables::LeafEvent;
using Lines = std::vector<std::string>;

// The name of each server's group, such as "group 100". A single group needs none.
using Groups = std::map<NodeId, std::string>;

struct Step;

// A leaf gets a value, or is removed.
struct Change : LeafEvent {
  Nanos at() const { return moment.step_at; }

  const Step* step = nullptr;
  const Change* before = nullptr;  // of the same leaf, since the server's boot
  bool is_before_idle =
      false;                // since its step began, the server has waited only for locks and saves
  bool is_applied = false;  // made while executing an entry, or by the fiber that does so
};

// All that a machine does from its boot, or from receiving an ApplyMsg, until it receives the next one.
struct Step {
  enum class Kind : uint8_t { kBoot, kEntry, kSnapshot };

  Kind kind = Kind::kBoot;
  const LeafEvent* begin = nullptr;
  NodeId node = 0;
  Nanos at = 0;
  int64_t index = -1;  // of a boot, it is known only if an entry follows
  int64_t term = 0;
  std::string command = {};
  std::list<Change> changes = {};
  const Step* previous = nullptr;  // both are of the same incarnation
  const Step* next = nullptr;
  const LeafEvent* output =
      nullptr;            // its last other report to the test, which in lab 4 is an adoption
  bool was_idle = false;  // at some point, so no fiber has stopped halfway through the entry
};

// The last change of each leaf, by its path.
using State = std::map<std::string_view, const Change*>;

State StateAfter(const Step& step, Nanos until = sim::kNever);
// Null if the leaf has not existed since the boot.
const Change* Lookup(const State& state, std::string_view path);

class FieldHistory {
 public:
  // REQUIRES: the events outlive this object.
  FieldHistory(std::span<const LeafEvent> events, Groups groups);
  FieldHistory(const FieldHistory&) = delete;
  FieldHistory& operator=(const FieldHistory&) = delete;

  // Both have only servers, in the order of time.
  const std::deque<Step>& steps() const { return steps_; }
  const std::vector<const Change*>& changes() const { return changes_; }

  const Groups& groups() const { return groups_; }
  const std::string& GroupOf(NodeId server) const { return groups_.at(server); }

  // Null if the server has not run by then.
  const Step* StepAt(NodeId server, Nanos at) const;
  State StateAt(NodeId server, Nanos at) const;

  // A snapshot or a replayed entry only repeats a value. This finds the group's first write of it.
  const Change& OriginOf(const Change* change) const;

  // "n7 (group 101)"
  std::string NameOf(NodeId server) const;
  // "5.627 s (entry 1/6)"
  std::string OccasionOf(const Change& change) const;
  // The sentence with the change's occasion, and then its statement in a line of its own.
  Lines Describe(const std::string& sentence, const Change& change) const;

 private:
  void BeginStep(const LeafEvent& event, Step*& current);
  void FindApplyingFibers();
  void FindOtherDuties();

  const Groups groups_;
  std::deque<Step> steps_;
  std::vector<const Change*> changes_;
};

// `shards_[].values[]` for `shards_[3].values["k"]`.
std::string FieldOf(std::string_view path);
// `3` and `"k"` for that path.
std::vector<std::string_view> SubscriptsOf(std::string_view path);
// Without the name of the root.
std::string ShortPath(std::string_view path);
// `shards_[3].phase = kServing`, or `values["k"] is absent`.
std::string ValueText(const Change& change);

// True if a field has this value in labgob's description of a struct.
bool HasValue(std::string_view description, std::string_view value);

// Where the picture and the suggested commands begin.
struct Focus {
  static Focus On(const Change& change) { return {change.node, change.at(), change.path}; }

  NodeId node = sim::kJudge;
  Nanos at = 0;
  std::string_view path = {};
};

// What the fields say about a failure.
struct Finding {
  void Add(const Lines& more) { lines.insert(lines.end(), more.begin(), more.end()); }

  std::string title = "in your variables";
  Lines lines = {};
  std::string hint = {};  // if it is empty, the judge's guess stands
  Focus focus = {};
  bool is_explanation = false;  // of the wrong result, so no further search is needed
};

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_FIELD_HISTORY_H_
