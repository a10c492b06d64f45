// Part of Raftlab, under the MIT License (see LICENSE).
//
// A type as the reader of values needs it: what it means, and where its parts are.

#ifndef RAFTLAB_SIM_VARIABLES_TYPE_H_
#define RAFTLAB_SIM_VARIABLES_TYPE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace sim::variables {

// The comments name the fields of Type that a kind uses.
enum class Kind {
  kHidden,   // locks, threads and handles of the framework: they say nothing about the protocol
  kUnknown,  // shows its name
  kAdaptor,  // shows only the `item` at `data`, as std::atomic and std::queue do

  kSigned,
  kUnsigned,
  kBool,
  kFloat,
  kEnum,        // enumerators
  kAbseilTime,  // is_time_point
  kChronoTime,  // is_time_point, tick_seconds; `item` counts the ticks
  kFunction,    // the pointer at `data` is null if the function is empty
  kString,      // the pointer at `data`, and the length at `count`
  kBitset,      // length
  kBitVector,   // the iterators at `data` and `end`

  kStruct,       // members; also a pair or a tuple
  kOptional,     // an `item`, if the byte at `selector` is 1
  kVariant,      // the byte at `selector` chooses among the members
  kWeakPointer,  // as kPointer, with the pointer to the control block at `count`
  kPointer,      // the pointer to an `item` at `data`; is_owner

  // Containers of `item`. A node has the item behind its links, at the next multiple of item_alignment.
  kArray,       // length
  kVector,      // the pointers at `data` and `end`
  kDeque,       // the iterators at `data` and `end`
  kList,        // the head of a ring of nodes at `data`
  kChain,       // the first of singly linked nodes at `data`: forward_list and unordered containers
  kTree,        // the header node at `data`
  kSwissTable,  // Abseil's: the pointer to the slots at `data`, the size at `count`, and `swiss`
};

struct Type;

struct Member {
  std::string name;  // empty for a base class
  size_t offset = 0;
  const Type* type = nullptr;
  int bits = 0;       // only of a bit-field
  int first_bit = 0;  // in the byte at `offset`
};

// These details differ among the versions of Abseil.
struct SwissLayout {
  size_t control = 0;  // offset of the pointer to the control bytes
  size_t capacity = 0;
  bool is_capacity_logarithm = false;  // then it is one byte
  int bits_below_size = 0;             // 0 in the versions in which the control bytes tell all
  bool has_inline_slot = false;        // a table for one item keeps it in place of its pointers
  bool has_nodes = false;              // a slot has a pointer to its item
  bool changes_without_hooks = false;  // see Occasion in value_reader.h
};

struct Type {
  Kind kind = Kind::kUnknown;
  std::string name;
  size_t bytes = 0;

  std::vector<Member> members;
  bool is_polymorphic = false;
  std::map<uint64_t, std::string> enumerators;
  bool is_time_point = false;
  double tick_seconds = 1;
  bool is_owner = false;

  const Type* item = nullptr;  // of a map: a struct of key and value
  size_t item_alignment = 1;
  size_t length = 0;
  bool has_keys = false;  // a set or a map
  bool is_map = false;

  // Offsets in the object.
  size_t data = 0;
  size_t end = 0;
  size_t count = 0;
  size_t selector = 0;
  SwissLayout swiss;

  bool is_container() const { return kind >= Kind::kArray; }
  // It holds one other value, or none.
  bool is_holder() const { return kind >= Kind::kOptional && kind <= Kind::kPointer; }
};

inline size_t RoundUp(size_t number, size_t unit) { return (number + unit - 1) / unit * unit; }

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_TYPE_H_
