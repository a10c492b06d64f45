// Part of Raftlab, under the MIT License (see LICENSE).
//
// Takes snapshots of objects. It runs no code of the student, and accepts any content of the memory.

#ifndef RAFTLAB_SIM_VARIABLES_VALUE_READER_H_
#define RAFTLAB_SIM_VARIABLES_VALUE_READER_H_

#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/checked_memory.h"
#include "sim/variables/type_table.h"
#include "sim/variables/value.h"

namespace sim::variables {

struct Object {
  const Type* type = nullptr;
  Address address = 0;
};

// Newer versions of Abseil insert and erase in their compiled library, which has no hooks. At the first
// hook of a statement, such a table may be half changed already. So it is read when the turn has ended.
enum class Occasion { kAfterStatement, kAfterTurn };

class ValueReader {
 public:
  ValueReader(TypeTable& types, ValueIndex& index, RunFacts& run)
      : types_(types), index_(index), run_(run), memory_(run) {}

  // `old` is the last snapshot of the object, or null. Pointers into `roots` are not followed, because
  // those objects are shown anyway.
  ValuePtr Snapshot(Object object, const ValuePtr& old, std::vector<Object> roots,
                    Occasion occasion);

  // An object of this class becomes a leaf, whose writes cost nothing.
  void MakeOpaque(std::string_view name) { opaque_classes_.emplace(name); }

 private:
  // In all these functions, `old` is the earlier value at the same place, or null.
  ValuePtr Read(const Member& member, Address owner, const ValuePtr& old);
  void ReadContent(const Member& member, const Value* old, Value* value);
  void ReadPart(const Member& member, Address owner, const Value* old, Value* value);
  void ReadString(Value* value);
  void ReadBitVector(Value* value);
  void ReadAlternative(const Value* old, Value* value);
  void ReadPointer(const Value* old, Value* value);
  void ReadItems(const Value* old, Value* value);

  // Returns false if the target has no owner left.
  bool ReadOwnerCount(Value* weak_pointer);
  Object MostDerived(Object object);
  bool IsShownElsewhere(Address address) const;

  TypeTable& types_;
  ValueIndex& index_;
  RunFacts& run_;
  CheckedMemory memory_;
  std::set<std::string> opaque_classes_;
  std::unordered_map<uint64_t, std::string> decoded_;  // by the hash of the bytes

  // The state of the current snapshot.
  std::vector<Object> shown_;  // the roots, and the targets of the pointers that lead to this value
  Occasion occasion_ = Occasion::kAfterTurn;
  int depth_ = 0;
  int borrowed_depth_ = 0;  // the number of these pointers that do not own their target
  int values_left_ = 0;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_VALUE_READER_H_
