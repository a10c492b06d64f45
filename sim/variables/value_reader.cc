// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/value_reader.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/memory.h"
#include "sim/variables/containers.h"
#include "sim/variables/scalars.h"

namespace sim::variables {
namespace {

// These limits bound the stack and the time that any content of the memory can cost.
constexpr int kDeepestValue = 24;
constexpr int kMostNewValues = 200'000;
constexpr size_t kMostWatchedBytes = 1024;  // of one string
// The parts of a server often point to each other, and each path would show them all again.
constexpr int kMostBorrowedPointers = 2;

constexpr char kDamaged[] = "<damaged>";

Source CopyOf(Address address, size_t bytes) {
  return {address, std::string(CheckedMemory::View(address, std::min(bytes, kMostWatchedBytes)))};
}

// The heap knows only its small blocks. libc keeps its links at the start of a large free block.
bool IsFilledAsFreed(Object object) {
  if (object.type->bytes < 2 * kWord) return false;
  const std::string_view middle =
      CheckedMemory::View(object.address + object.type->bytes / 2, kWord);
  return middle.find_first_not_of(static_cast<char>(kFreedByte)) == middle.npos;
}

uint64_t HashOf(std::string_view bytes) { return std::hash<std::string_view>()(bytes); }

uint64_t Combine(uint64_t hash, uint64_t next) {
  constexpr uint64_t kOddNumber = 0x9e3779b97f4a7c15;
  hash = (hash + next) * kOddNumber;
  return hash ^ hash >> 32;
}

// The order of a hash table means nothing, and changes as the table grows. With shorter keys first,
// numbers get their natural order.
void SortByKey(Value* table) {
  const auto rank = [is_map = table->type->is_map](const ValuePtr& item) {
    const Value& key = is_map && !item->is_leaf() ? *item->parts.front() : *item;
    return std::tuple(key.text.size(), std::string_view(key.text), key.hash, item->hash);
  };
  std::ranges::sort(table->parts, {}, rank);
}

}  // namespace

ValuePtr ValueReader::Snapshot(Object object, const ValuePtr& old, std::vector<Object> roots,
                               Occasion occasion) {
  occasion_ = occasion;
  shown_ = std::move(roots);
  values_left_ = kMostNewValues;
  if (object.type->is_polymorphic) object = MostDerived(object);
  return Read({.type = object.type}, object.address, old);
}

ValuePtr ValueReader::Read(const Member& member, Address owner, const ValuePtr& old) {
  const Type& type = *member.type;
  const Address address = owner + member.offset;
  if (type.kind == Kind::kAdaptor)
    return Read({.offset = type.data, .type = type.item}, address, old);
  const bool is_same_address = old != nullptr && old->address == address;
  const bool is_same_object = is_same_address && old->type == &type;
  if (is_same_object && !old->is_stale) return old;
  if (is_same_object && occasion_ == Occasion::kAfterStatement) {
    if (type.swiss.changes_without_hooks && old->header.HasChanged()) return old;
  }

  ValuePtr value = std::make_shared<Value>(&type, address);
  if (depth_ == kDeepestValue || --values_left_ < 0) {
    value->text = "<not read>";
  } else if (!memory_.IsAlive(address, type.bytes)) {
    value->text = "<freed>";
  } else {
    ++depth_;
    ReadContent(member, is_same_object ? old.get() : nullptr, value.get());
    --depth_;
  }
  value->hash = Combine(value->hash, HashOf(value->text));
  for (const ValuePtr& part : value->parts) {
    part->parent = value.get();
    value->hash = Combine(value->hash, part->hash);
  }
  index_.Add(value.get());
  return value;
}

void ValueReader::ReadContent(const Member& member, const Value* old, Value* value) {
  const Type& type = *value->type;
  if (type.is_container()) return ReadItems(old, value);
  const bool is_opaque = type.kind == Kind::kStruct && opaque_classes_.contains(type.name);
  switch (is_opaque ? Kind::kHidden : type.kind) {
    case Kind::kHidden:
    case Kind::kUnknown:
      value->text = '<' + type.name + '>';
      return;
    case Kind::kStruct:
      value->hash = HashOf(type.name);  // two classes behind one pointer may have equal members
      for (const Member& part : type.members) ReadPart(part, value->address, old, value);
      return;
    case Kind::kOptional:
    case Kind::kVariant:
      return ReadAlternative(old, value);
    case Kind::kWeakPointer:
    case Kind::kPointer:
      return ReadPointer(old, value);
    case Kind::kString:
      return ReadString(value);
    case Kind::kBitVector:
      return ReadBitVector(value);
    case Kind::kBitset:
      value->header = CopyOf(value->address, type.bytes);
      value->text = BitsText(value->header.bytes, type.length);
      return;
    case Kind::kFunction:
      value->header = CopyOf(value->address + type.data, kWord);
      value->text = memory_.Load(value->header.address) != 0 ? "<function>" : "null";
      return;
    default:
      const size_t bytes_of_bits = RoundUp(member.first_bit + member.bits, 8) / 8;
      value->header = CopyOf(value->address, member.bits > 0 ? bytes_of_bits : type.bytes);
      value->text = ScalarText(member, value->header.bytes);
  }
}

void ValueReader::ReadPart(const Member& member, Address owner, const Value* old, Value* value) {
  static const ValuePtr kNone;
  const size_t index = value->parts.size();
  const bool has_old_part = old != nullptr && index < old->parts.size();
  value->parts.push_back(Read(member, owner, has_old_part ? old->parts[index] : kNone));
}

void ValueReader::ReadString(Value* value) {
  const Type& type = *value->type;
  value->header = CopyOf(value->address, type.bytes);
  const Address data = memory_.Load(value->address + type.data);
  const size_t length = memory_.Load(value->address + type.count);
  if (!memory_.IsAlive(data, length)) {
    value->text = kDamaged;
    return;
  }
  const bool is_inside_object = data - value->address < type.bytes;
  if (!is_inside_object) value->buffer = CopyOf(data, length);
  const std::string_view bytes = CheckedMemory::View(data, length);
  value->hash = HashOf(bytes);
  // Each server has the same commands, and its log moves them whenever it grows.
  if (const auto known = decoded_.find(value->hash); known != decoded_.end()) {
    value->text = known->second;
  } else if (const std::string_view decoded = run_.Decode(bytes); !decoded.empty()) {
    value->text = decoded_[value->hash] = decoded;
  } else {
    value->text = StringText(bytes);
  }
}

// An iterator has the address of a word, and the number of a bit in that word.
void ValueReader::ReadBitVector(Value* value) {
  const Type& type = *value->type;
  value->header = CopyOf(value->address, type.bytes);
  const Address data = memory_.Load(value->address + type.data);
  const Address end = value->address + type.end;
  const size_t bits = 8 * (memory_.Load(end) - data) + memory_.Load(end + kWord, sizeof(unsigned));
  const size_t bytes = bits / 8 + (bits % 8 != 0 ? 1 : 0);
  if (!memory_.IsAlive(data, bytes)) {
    value->text = kDamaged;
    return;
  }
  value->buffer = CopyOf(data, bytes);
  value->text = BitsText(value->buffer.bytes, bits);
}

void ValueReader::ReadAlternative(const Value* old, Value* value) {
  const Type& type = *value->type;
  value->header = CopyOf(value->address + type.selector, 1);
  const size_t selector = memory_.Load(value->header.address, 1);
  if (type.kind == Kind::kVariant && selector < type.members.size()) {
    ReadPart(type.members[selector], value->address, old, value);
  } else if (type.kind == Kind::kOptional && selector == 1) {
    ReadPart({.type = type.item}, value->address, old, value);
  } else {
    value->text = selector == 0 ? "none" : kDamaged;
  }
}

void ValueReader::ReadPointer(const Value* old, Value* value) {
  const Type& type = *value->type;
  value->header = CopyOf(value->address, type.bytes);
  Object target{type.item, memory_.Load(value->address + type.data)};
  const int borrowed = type.is_owner ? 0 : 1;
  if (target.address == 0) {
    value->text = "null";
  } else if (type.kind == Kind::kWeakPointer && !ReadOwnerCount(value)) {
    value->text = "<expired>";
  } else if (!memory_.IsAlive(target.address, target.type->bytes) || IsFilledAsFreed(target)) {
    value->text = "<dangling>";
  } else if (IsShownElsewhere(target.address) ||
             borrowed_depth_ + borrowed > kMostBorrowedPointers) {
    value->text = "<pointer to " + target.type->name + ">";
  } else {
    if (target.type->is_polymorphic) target = MostDerived(target);
    shown_.push_back(target);
    borrowed_depth_ += borrowed;
    ReadPart({.type = target.type}, target.address, old, value);
    borrowed_depth_ -= borrowed;
    shown_.pop_back();
  }
}

void ValueReader::ReadItems(const Value* old, Value* value) {
  const Type& type = *value->type;
  const Member item{.type = type.item};
  if (type.kind != Kind::kArray) value->header = CopyOf(value->address, type.bytes);
  const Items items = FindItems(type, value->address, memory_);
  if (items.status != Items::Status::kWhole) {
    const bool is_damaged = items.status == Items::Status::kDamaged;
    value->text = is_damaged ? kDamaged : "<more than " + std::to_string(kMostItems) + " items>";
    return;
  }
  value->parts.reserve(items.addresses.size());
  if (type.kind == Kind::kArray || type.kind == Kind::kVector) {
    for (const Address address : items.addresses) ReadPart(item, address, old, value);
    return;
  }
  // In all other containers, an item keeps its address while its position changes.
  std::vector<std::pair<Address, const ValuePtr*>> earlier;
  if (old != nullptr) {
    for (const ValuePtr& part : old->parts) earlier.emplace_back(part->address, &part);
  }
  std::sort(earlier.begin(), earlier.end());
  for (const Address address : items.addresses) {
    const auto nearest =
        std::ranges::lower_bound(earlier, address, {}, [](const auto& it) { return it.first; });
    value->parts.push_back(
        Read(item, address, nearest != earlier.end() ? *nearest->second : nullptr));
  }
  if (type.has_keys && type.kind != Kind::kTree) SortByKey(value);
}

// The control block of a shared object begins with a vtable pointer and the number of owners.
bool ValueReader::ReadOwnerCount(Value* weak_pointer) {
  const Address count = memory_.Load(weak_pointer->address + weak_pointer->type->count) + kWord;
  if (memory_.Load(count, sizeof(int)) == 0) return false;
  weak_pointer->buffer = CopyOf(count, sizeof(int));
  return true;
}

// In the Itanium C++ ABI, the two words before a vtable are the offset to the whole object, and its
// std::type_info. The second word of a type_info is the mangled name.
Object ValueReader::MostDerived(Object object) {
  constexpr size_t kLongestName = 256;
  const Address vtable = memory_.Load(object.address);
  const Address letters = memory_.Load(memory_.Load(vtable - kWord) + kWord);
  std::string name;
  while (name.size() < kLongestName) {
    const auto letter = static_cast<char>(memory_.Load(letters + name.size(), 1));
    if (letter == '\0') break;
    name += letter;
  }
  if (name.starts_with('*')) name.erase(0, 1);  // g++ marks a class with internal linkage
  const Type* const type = types_.ClassNamed(name);
  return type != nullptr ? Object{type, object.address + memory_.Load(vtable - 2 * kWord)} : object;
}

bool ValueReader::IsShownElsewhere(Address address) const {
  return std::ranges::any_of(
      shown_, [address](Object object) { return address - object.address < object.type->bytes; });
}

}  // namespace sim::variables
