// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/containers.h"

#include <utility>

namespace sim::variables {
namespace {

// Each function returns false to end the walk.
class ItemWalk {
 public:
  ItemWalk(const Type& type, Address object, CheckedMemory& memory)
      : type_(type), object_(object), data_(object + type.data), memory_(memory) {}

  Items Run() && {
    if (!AddAll()) {
      const bool is_full = items_.addresses.size() == kMostItems;
      items_.status = is_full ? Items::Status::kTooMany : Items::Status::kDamaged;
    }
    return std::move(items_);
  }

 private:
  bool AddAll() {
    switch (type_.kind) {
      case Kind::kArray:
        return AddRange(object_, object_ + type_.bytes);
      case Kind::kVector:
        return AddRange(WordOf(data_, 0), WordOf(object_ + type_.end, 0));
      case Kind::kDeque:
        return AddDeque();
      case Kind::kList:
        return AddLinked(/*links=*/2, /*end=*/data_);
      case Kind::kChain:
        return AddLinked(/*links=*/1, /*end=*/0);
      case Kind::kTree:
        return AddSubtree(WordOf(data_, kParent), /*depth=*/0);
      default:
        return AddSwissTable();
    }
  }

  Address WordOf(Address object, size_t index) { return memory_.Load(object + index * kWord); }

  bool AddRange(Address begin, Address end) {
    if (begin == end) return true;
    const size_t bytes = end - begin;
    if (!memory_.IsAlive(begin, bytes) || bytes % type_.item->bytes != 0) return false;
    for (Address item = begin; item < end; item += type_.item->bytes) {
      if (items_.addresses.size() == kMostItems) return false;
      items_.addresses.push_back(item);
    }
    return true;
  }

  bool AddItem(Address item) { return AddRange(item, item + type_.item->bytes); }

  bool AddNode(Address node, size_t links) {
    return AddItem(node + RoundUp(links * kWord, type_.item_alignment));
  }

  // The words of a deque's iterator. kSlot points into the table of all blocks.
  enum { kCurrent, kBlockBegin, kBlockEnd, kSlot };

  bool AddDeque() {
    const Address end = object_ + type_.end;
    const size_t block_bytes = WordOf(data_, kBlockEnd) - WordOf(data_, kBlockBegin);
    Address item = WordOf(data_, kCurrent);
    for (Address slot = WordOf(data_, kSlot); slot != WordOf(end, kSlot); slot += kWord) {
      if (block_bytes == 0 || !AddRange(item, WordOf(slot, 0) + block_bytes)) return false;
      item = WordOf(slot, 1);
    }
    return AddRange(item, WordOf(end, kCurrent));
  }

  // The first link of a node leads to the next node.
  bool AddLinked(size_t links, Address end) {
    for (Address node = WordOf(data_, 0); node != end; node = WordOf(node, 0)) {
      if (!AddNode(node, links)) return false;
    }
    return true;
  }

  // The words of a tree's node. The parent of the header is the root.
  enum { kColour, kParent, kLeft, kRight, kTreeLinks };

  bool AddSubtree(Address node, int depth) {
    constexpr int kDeepest = 64;  // far more than a balanced tree needs
    if (node == 0) return true;
    if (depth == kDeepest || !AddSubtree(WordOf(node, kLeft), depth + 1)) return false;
    return AddNode(node, kTreeLinks) && AddSubtree(WordOf(node, kRight), depth + 1);
  }

  size_t SwissCapacity() {
    const Address address = object_ + type_.swiss.capacity;
    if (!type_.swiss.is_capacity_logarithm) return memory_.Load(address);
    const uint64_t logarithm = memory_.Load(address, 1);
    return logarithm < 64 ? (size_t{1} << logarithm) - 1 : SIZE_MAX;
  }

  bool AddSlot(Address slot) { return AddItem(type_.swiss.has_nodes ? WordOf(slot, 0) : slot); }

  bool AddSwissTable() {
    const SwissLayout& swiss = type_.swiss;
    const size_t capacity = SwissCapacity();
    const Address slots = WordOf(data_, 0);
    // In newer versions, a table for one item has no control bytes. So its size must tell.
    if (swiss.bits_below_size > 0) {
      if (memory_.Load(object_ + type_.count) >> swiss.bits_below_size == 0) return true;
      if (capacity == 1) return AddSlot(swiss.has_inline_slot ? object_ + swiss.control : slots);
    }
    const Address control = memory_.Load(object_ + swiss.control);
    if (!memory_.IsAlive(control, capacity)) return false;
    const size_t slot_bytes = swiss.has_nodes ? kWord : type_.item->bytes;
    const std::string_view states = CheckedMemory::View(control, capacity);
    for (size_t i = 0; i < capacity; ++i) {
      const bool is_full = (states[i] & 0x80) == 0;
      if (is_full && !AddSlot(slots + i * slot_bytes)) return false;
    }
    return true;
  }

  const Type& type_;
  const Address object_;
  const Address data_;
  CheckedMemory& memory_;
  Items items_;
};

}  // namespace

Items FindItems(const Type& container, Address address, CheckedMemory& memory) {
  return ItemWalk(container, address, memory).Run();
}

}  // namespace sim::variables
