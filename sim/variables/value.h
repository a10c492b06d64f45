// Part of Raftlab, under the MIT License (see LICENSE).
//
// A snapshot of an object, as a tree of values. Each value knows the bytes that it came from, so a
// write marks it as stale. The next snapshot reads only stale values, and shares all others.

#ifndef RAFTLAB_SIM_VARIABLES_VALUE_H_
#define RAFTLAB_SIM_VARIABLES_VALUE_H_

#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "sim/variables/checked_memory.h"
#include "sim/variables/type.h"

namespace sim::variables {

// Some bytes of the student's memory, as they were when a value was read.
struct Source {
  bool HasChanged() const { return CheckedMemory::View(address, bytes.size()) != bytes; }

  Address address = 0;
  std::string bytes;
};

class ValueIndex;
struct Value;
using ValuePtr = std::shared_ptr<Value>;

struct Value {
  Value(const Type* type, Address address) : type(type), address(address) {}
  Value(const Value&) = delete;
  Value& operator=(const Value&) = delete;
  ~Value();

  // A leaf is a number or a string, but also a null pointer or a damaged container.
  bool is_leaf() const { return !text.empty(); }
  void MarkStale();

  const Type* const type;
  const Address address;
  std::string text;             // only of a leaf
  std::vector<ValuePtr> parts;  // members, items, or the content of a holder
  uint64_t hash = 0;            // of the content, whatever its address

  Source header;  // the bytes in the object that belong to no part, such as a vector's pointers
  Source buffer;  // the first characters or bits, if they lie outside of the object
  ValueIndex* index = nullptr;
  Value* parent = nullptr;  // in the latest snapshot
  bool is_stale = false;    // its bytes may have changed, or those of a part
};

// Finds the values that an address belongs to.
class ValueIndex {
 public:
  // The value leaves the index when it is destroyed. REQUIRES: its sources no longer change.
  void Add(Value* value);
  void Remove(Value* value);
  // The result is valid until the next call.
  const std::vector<Value*>& Overlapping(Address address, size_t bytes);

 private:
  std::unordered_map<Address, std::vector<Value*>> by_block_;
  std::vector<Value*> found_;
};

// Compares the snapshot with the memory, and marks the values that differ. This finds the writes of
// code without hooks. It skips the items of containers with more than `most_items`.
void Audit(Value& value, size_t most_items);

// Looks through pointers, optionals and variants.
const Value* ContentOf(const Value* value);

// The items between the equal beginnings and the equal ends of two containers.
struct DifferentItems {
  size_t begin = 0;
  size_t old_end = 0;
  size_t new_end = 0;
};

// Null stands for an empty container.
DifferentItems FindDifferentItems(const Value* old, const Value* now);

// One line, such as `{term: 1, command: "x"}`. Parts that begin after `most_chars` are only counted.
std::string TextOf(const Value& value, size_t most_chars);
// The same for some parts of a struct or a container, without brackets.
std::string TextOfParts(const Value& value, size_t begin, size_t end, size_t most_chars);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_VALUE_H_
