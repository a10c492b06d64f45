// Part of Raftlab, under the MIT License (see LICENSE).
//
// The fields of each server of a replicated service over a whole run, arranged by the entries that the server has
// received. Nothing in this folder knows the name of a student's field, and nothing changes a verdict.

#ifndef RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_FIELD_HISTORY_H_
#define RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_FIELD_HISTORY_H_

#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "report/story/incident.h"
#include "report/story/value_words.h"

namespace tests::service {

using sim::Nanos;
using sim::NodeId;
using sim::variables::SelectedEvent;
using sim::variables::ShortPath;
using Form = sim::variables::Detail::Form;
using Lines = std::vector<std::string>;

// The name of each server's group, such as "group 100". A single group needs none.
using Groups = std::map<NodeId, std::string>;

// raft::ApplyChannel reports each entry that a service receives under this name.
inline constexpr char kReceiptReport[] = "apply";

struct Step;

// A leaf gets a value, or is removed.
struct Change {
  NodeId node() const { return write->node; }
  Nanos at() const { return write->moment.step_at; }
  std::string_view text() const { return detail->after; }  // empty for a removal
  std::string_view bytes() const { return detail->bytes; }
  SelectedEvent AsSelectedEvent(bool is_decisive = false) const {
    return {.event = write->event, .write = write, .detail = detail, .is_decisive = is_decisive};
  }

  const sim::variables::Write* write = nullptr;
  const sim::variables::Detail* detail = nullptr;
  std::string_view path;  // equal paths have the same address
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
  const sim::variables::Event* begin = nullptr;
  NodeId node = 0;
  Nanos at = 0;
  int64_t index = -1;  // of a boot, it is known only if an entry follows
  std::string command = {};
  std::list<Change> changes = {};
  const Step* previous = nullptr;  // both are of the same incarnation
  const Step* next = nullptr;
  // Its last other report to the test, which in lab 4 is an adoption.
  const sim::variables::Action* output = nullptr;

  // If so, no fiber has stopped halfway through the entry.
  bool was_idle() const { return begin->writes_before_rest.has_value(); }
};

// The last change of each leaf, by its path.
using State = std::map<std::string_view, const Change*>;

State StateAfter(const Step& step, Nanos until = sim::kNever);
// Null if the leaf has not existed since the boot.
const Change* Lookup(const State& state, std::string_view path);

class FieldHistory {
 public:
  // REQUIRES: the stream outlives this object.
  FieldHistory(const sim::variables::Stream& stream, Groups groups);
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

  // The event that shows the call's reply: that of its handler, or else that of its caller. May be null.
  const sim::variables::Event* EventOf(uint64_t call) const;

  // "n7 (group 101)"
  std::string NameOf(NodeId server) const;

 private:
  struct Incarnation {
    Step* step = nullptr;
    std::unordered_map<const char*, const Change*> latest;  // by the address of the path
  };

  void BeginStep(const sim::variables::Event& event, Incarnation* server);
  void AddChanges(const sim::variables::Write& write, Incarnation* server);
  void FindApplyingFibers();
  void FindOtherDuties();

  const sim::variables::Stream stream_;
  const Groups groups_;
  std::unordered_set<std::string_view> paths_;
  std::deque<Step> steps_;
  std::vector<const Change*> changes_;
};

// `shards_[].values[]` for `shards_[3].values["k"]`.
std::string FieldOf(std::string_view path);
// `3` and `"k"` for that path.
std::vector<std::string_view> SubscriptsOf(std::string_view path);
// `shards_[3].phase = kServing`, or `values["k"] is absent`.
std::string ValueText(const Change& change);

// True if a field has this value in labgob's description of a struct.
bool HasValue(std::string_view description, std::string_view value);

// What the fields say about a failure.
struct Finding {
  bool empty() const { return facts.empty() && marks.empty(); }
  // Makes this the fact that the screen shows.
  void Conclude(std::string fact) { facts.insert(facts.begin(), std::move(fact)); }

  Lines facts = {};                       // whole sentences
  std::vector<SelectedEvent> marks = {};  // the most important one first
  std::string hint = {};                  // if it is empty, the judge's guess stands
  bool is_explanation = false;            // of the wrong result, so no further search is needed
};

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_KVRAFT_DIAGNOSIS_FIELD_HISTORY_H_
