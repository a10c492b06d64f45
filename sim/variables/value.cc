// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/value.h"

#include <algorithm>

namespace sim::variables {
namespace {

constexpr size_t kBlockBytes = 64;

template <class Function>
void ForEachBlock(Address address, size_t bytes, Function visit) {
  if (bytes == 0) return;
  for (Address block = address / kBlockBytes; block <= (address + bytes - 1) / kBlockBytes; ++block)
    visit(block);
}

bool Overlaps(const Source& source, Address address, size_t bytes) {
  return address < source.address + source.bytes.size() && source.address < address + bytes;
}

std::string TextOfPart(const Value& whole, size_t index, size_t most_chars) {
  const Value& part = *whole.parts[index];
  if (whole.type->is_map && !part.is_leaf())
    return TextOf(*part.parts[0], most_chars) + ": " + TextOf(*part.parts[1], most_chars);
  if (whole.type->is_container()) return TextOf(part, most_chars);
  const std::string& name = whole.type->members[index].name;
  const bool is_base_class = name.empty();
  if (is_base_class) return TextOfParts(part, 0, part.parts.size(), most_chars);
  return name + ": " + TextOf(part, most_chars);
}

}  // namespace

Value::~Value() {
  if (index != nullptr) index->Remove(this);
}

void Value::MarkStale() {
  for (Value* value = this; value != nullptr; value = value->parent) value->is_stale = true;
}

void ValueIndex::Add(Value* value) {
  value->index = this;
  for (const Source* source : {&value->header, &value->buffer}) {
    ForEachBlock(source->address, source->bytes.size(),
                 [&](Address block) { by_block_[block].push_back(value); });
  }
}

void ValueIndex::Remove(Value* value) {
  for (const Source* source : {&value->header, &value->buffer}) {
    ForEachBlock(source->address, source->bytes.size(), [&](Address block) {
      std::vector<Value*>& values = by_block_[block];
      std::erase(values, value);
      if (values.empty()) by_block_.erase(block);
    });
  }
}

const std::vector<Value*>& ValueIndex::Overlapping(Address address, size_t bytes) {
  // A memcpy with a wrong size must still reach its crash. The audit covers the rest of a real one.
  constexpr size_t kLargestWrite = 4 << 20;
  found_.clear();
  ForEachBlock(address, std::min(bytes, kLargestWrite), [&](Address block) {
    const auto values = by_block_.find(block);
    if (values == by_block_.end()) return;
    for (Value* value : values->second) {
      if (Overlaps(value->header, address, bytes) || Overlaps(value->buffer, address, bytes))
        found_.push_back(value);
    }
  });
  return found_;
}

void Audit(Value& value, size_t most_items) {
  const bool has_changed = value.header.HasChanged() || value.buffer.HasChanged();
  // A snapshot may have put off a stale value (value_reader.h), and its new parents do not know that.
  if (has_changed || value.is_stale) value.MarkStale();
  if (value.parts.size() > most_items && value.type->is_container()) return;
  for (const ValuePtr& part : value.parts) Audit(*part, most_items);
}

const Value* ContentOf(const Value* value) {
  if (value == nullptr || value->is_leaf()) return value;
  return value->type->is_holder() ? ContentOf(value->parts.front().get()) : value;
}

DifferentItems FindDifferentItems(const Value* old, const Value* now) {
  size_t begin = 0;
  size_t old_end = old != nullptr ? old->parts.size() : 0;
  size_t new_end = now != nullptr ? now->parts.size() : 0;
  const auto both_have_more = [&] { return begin < std::min(old_end, new_end); };
  while (both_have_more() && old->parts[begin]->hash == now->parts[begin]->hash) ++begin;
  while (both_have_more() && old->parts[old_end - 1]->hash == now->parts[new_end - 1]->hash) {
    --old_end;
    --new_end;
  }
  return {begin, old_end, new_end};
}

std::string TextOf(const Value& value, size_t most_chars) {
  if (value.is_leaf()) return value.text;
  const Type& type = *value.type;
  if (type.is_holder()) {
    const Value& content = *value.parts.front();
    const bool may_vary = type.kind == Kind::kVariant || content.type->is_polymorphic;
    const bool needs_name = may_vary && content.type->kind == Kind::kStruct;
    return (needs_name ? content.type->name : "") + TextOf(content, most_chars);
  }
  const bool is_sequence = type.is_container() && !type.has_keys;
  std::string text = is_sequence ? "[" : "{";
  text += TextOfParts(value, 0, value.parts.size(), most_chars);
  return text + (is_sequence ? "]" : "}");
}

std::string TextOfParts(const Value& value, size_t begin, size_t end, size_t most_chars) {
  std::string text;
  for (size_t i = begin; i < end; ++i) {
    if (!text.empty()) text += ", ";
    if (text.size() >= most_chars) return text + "... " + std::to_string(end - i) + " more";
    // A large member must leave room for the members behind it.
    const size_t room = most_chars - text.size();
    const bool shares_room = value.type->kind == Kind::kStruct && i + 1 < end;
    text += TextOfPart(value, i, shares_room ? room / 2 : room);
  }
  return text;
}

}  // namespace sim::variables
