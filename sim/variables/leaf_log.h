// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns the differences between snapshots into LeafEvents (variable_recorder.h).
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_VARIABLES_LEAF_LOG_H_
#define RAFTLAB_SIM_VARIABLES_LEAF_LOG_H_

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/checked_memory.h"
#include "sim/variables/statements.h"
#include "sim/variables/value.h"

namespace sim::variables {

class LeafLog {
 public:
  explicit LeafLog(RunFacts& run) : run_(run), memory_(run) {}

  // An object becomes a root only after its constructor. Until then, the log remembers the last writer of
  // each address, so that a value from a snapshot on disk has its statement, too.
  bool IsBooting(NodeId node) { return !machines_[node].has_root; }
  void NoteBootWrite(NodeId node, Address address, const Statement& statement);

  // `origin` has the machine, the moment, the fiber, the place, and the root's name as its path.
  // REQUIRES: `now` has just been read.
  void Compare(LeafEvent origin, const Value* old, const Value& now);

  void AddOutput(const Turn& turn, std::string_view name, std::string_view bytes);
  void EndTurn(const Turn& ended, const Turn& next);
  void PowerOff(NodeId node);

  std::span<const LeafEvent> events() const { return events_; }

 private:
  struct Machine {
    bool has_root = false;
    bool has_news = false;  // since its last kIdle
    std::set<const void*> delayed_fibers;
    std::unordered_map<Address, std::string_view> boot_writers;
  };

  // In these functions, a null value does not exist, and `whole` is their origin so far.
  void CompareValues(LeafEvent whole, const std::string& path, const Value* old, const Value* now);
  void CompareParts(const LeafEvent& whole, const std::string& path, const Value* old,
                    const Value* now);
  void CompareKeyed(const LeafEvent& whole, const std::string& path, const Value* old,
                    const Value* now);
  void CompareItem(LeafEvent whole, const std::string& path, bool is_map, const Value* old,
                   const Value* now);

  // An empty text removes the leaf.
  void AddLeaf(LeafEvent event, const std::string& path, LeafEvent::Form form,
               std::string_view text);
  void Add(const LeafEvent& event);
  std::string_view BytesOf(const Value& string);
  std::string_view Intern(std::string_view text) { return *strings_.emplace(text).first; }

  RunFacts& run_;
  CheckedMemory memory_;
  std::map<NodeId, Machine> machines_;
  std::map<Statement, std::string_view> places_;
  std::unordered_set<std::string> strings_;
  std::vector<LeafEvent> events_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_LEAF_LOG_H_
