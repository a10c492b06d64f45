// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/changes.h"

#include <algorithm>
#include <utility>

namespace sim::variables {
namespace {

constexpr size_t kDetailChars = 120;
constexpr size_t kItemChars = 600;
constexpr size_t kMostDetails = 200;  // of one statement in one field

// Each returns the content, or null if the content is of another kind.
const Value* StructIn(const Value* value) {
  value = ContentOf(value);
  if (value == nullptr || value->is_leaf()) return nullptr;
  return value->type->kind == Kind::kStruct ? value : nullptr;
}

const Value* ContainerIn(const Value* value) {
  value = ContentOf(value);
  if (value == nullptr || value->is_leaf()) return nullptr;
  return value->type->is_container() ? value : nullptr;
}

// ---- Details. ----

using Details = std::vector<Detail>;

void AddDetails(const std::string& path, const Value& old, const Value& now, Details* details);

void AddResize(const std::string& path, const Value& old, const Value& now, Details* details) {
  const DifferentItems items = FindDifferentItems(&old, &now);
  const std::string position =
      now.type->has_keys ? ": " : " at " + std::to_string(items.begin) + ": ";
  std::string words =
      "size " + std::to_string(old.parts.size()) + " -> " + std::to_string(now.parts.size());
  if (items.begin < items.old_end)
    words += ", removed" + position + TextOfParts(old, items.begin, items.old_end, kDetailChars);
  if (items.begin < items.new_end)
    words += ", added" + position + TextOfParts(now, items.begin, items.new_end, kDetailChars);
  details->push_back({path, std::move(words), now.type});
}

void AddSequenceDetails(const std::string& path, const Value& old, const Value& now,
                        Details* details) {
  const DifferentItems items = FindDifferentItems(&old, &now);
  if (items.old_end != items.new_end || items.new_end - items.begin > kMostDetails)
    return AddResize(path, old, now, details);
  for (size_t i = items.begin; i < items.new_end; ++i)
    AddDetails(path + '[' + std::to_string(i) + ']', *old.parts[i], *now.parts[i], details);
}

void AddKeyedDetails(const std::string& path, const Value& old, const Value& now,
                     Details* details) {
  const bool is_map = now.type->is_map;
  const auto half_of = [is_map](const ValuePtr& item, size_t half) -> const Value& {
    return is_map && !item->is_leaf() ? *item->parts[half] : *item;
  };
  const auto path_of = [&](const ValuePtr& item) {
    return is_map ? path + '[' + TextOf(half_of(item, 0), kDetailChars) + ']' : path;
  };
  const auto add = [&](const char* verb, const ValuePtr& item) {
    const Value& value = half_of(item, 1);
    details->push_back({path_of(item), verb + TextOf(value, kDetailChars), value.type});
  };

  const DifferentItems items = FindDifferentItems(&old, &now);
  std::multimap<uint64_t, size_t> old_by_key;
  for (size_t i = items.begin; i < items.old_end; ++i)
    old_by_key.emplace(half_of(old.parts[i], 0).hash, i);
  std::vector<bool> stays(old.parts.size());
  for (size_t i = items.begin; i < items.new_end; ++i) {
    const ValuePtr& item = now.parts[i];
    const auto match = old_by_key.extract(half_of(item, 0).hash);
    if (match.empty()) {
      add("added ", item);
      continue;
    }
    stays[match.mapped()] = true;
    AddDetails(path_of(item), half_of(old.parts[match.mapped()], 1), half_of(item, 1), details);
  }
  for (size_t i = items.begin; i < items.old_end; ++i) {
    if (!stays[i]) add("removed ", old.parts[i]);
  }
}

// True if the change reads best as one old and one new value.
bool IsReplaced(const Value& old, const Value& now) {
  constexpr size_t kSmallSet = 8;
  if (old.is_leaf() || now.is_leaf()) return true;
  if (now.type->is_holder()) return old.parts.front()->type != now.parts.front()->type;
  const bool is_set = now.type->has_keys && !now.type->is_map;
  return is_set && std::max(old.parts.size(), now.parts.size()) <= kSmallSet;
}

void AddDetails(const std::string& path, const Value& old, const Value& now, Details* details) {
  if (old.hash == now.hash) return;
  const Type& type = *now.type;
  if (old.type != &type || IsReplaced(old, now)) {
    const std::string text = TextOf(now, kDetailChars);
    details->push_back({path, TextOf(old, kDetailChars) + " -> " + text, &type, text});
  } else if (type.is_holder()) {
    AddDetails(path, *old.parts.front(), *now.parts.front(), details);
  } else if (type.kind == Kind::kStruct) {
    for (size_t i = 0; i < type.members.size(); ++i)
      AddDetails(JoinPath(path, type.members[i].name), *old.parts[i], *now.parts[i], details);
  } else if (type.has_keys) {
    AddKeyedDetails(path, old, now, details);
  } else {
    AddSequenceDetails(path, old, now, details);
  }
}

// ---- Fields. ----

// A pointer to a struct shows only the name of the struct, whose members are fields of their own.
std::string FieldText(const Value& value) {
  const Value* const content = StructIn(&value);
  return content != nullptr ? content->type->name : TextOf(value, kDetailChars);
}

FieldChange ChangeOfField(const FieldName& name, const Value* old, const Value* now) {
  FieldChange change{.name = name, .type = (now != nullptr ? now : old)->type};
  const Value* const container = ContainerIn(now);
  const DifferentItems items = FindDifferentItems(ContainerIn(old), container);
  change.items = {.begin = items.begin, .removed = items.old_end - items.begin};
  if (now == nullptr) return change;

  if (container != nullptr) {
    change.shape = container->type->has_keys ? Shape::kKeyed : Shape::kSequence;
    change.container = container->address;
    change.size = container->parts.size();
    for (size_t i = items.begin; i < items.new_end; ++i)
      change.items.added.push_back(TextOfParts(*container, i, i + 1, kItemChars));
  } else {
    change.shape = Shape::kPlain;
    change.text = FieldText(*now);
  }
  if (old == nullptr) {
    change.details.push_back({name.path, "starts as " + FieldText(*now), now->type});
  } else if (StructIn(old) != nullptr || StructIn(now) != nullptr) {
    change.details.push_back({name.path, FieldText(*old) + " -> " + FieldText(*now), now->type});
  } else {
    AddDetails(name.path, *old, *now, &change.details);
  }
  return change;
}

void CompareFields(const FieldName& name, const Value* old, const Value* now,
                   std::vector<FieldChange>* changes);

// REQUIRES: the values are structs of one type, or one of them is null.
void CompareMembers(const FieldName& name, const Value* old, const Value* now,
                    std::vector<FieldChange>* changes) {
  const bool has_both = old != nullptr && now != nullptr;
  const std::vector<Member>& members = (now != nullptr ? now : old)->type->members;
  for (size_t i = 0; i < members.size(); ++i) {
    if (has_both && old->parts[i]->hash == now->parts[i]->hash) continue;
    FieldName inner{JoinPath(name.path, members[i].name), name.position};
    inner.position.push_back(i);
    CompareFields(inner, old != nullptr ? old->parts[i].get() : nullptr,
                  now != nullptr ? now->parts[i].get() : nullptr, changes);
  }
}

void CompareFields(const FieldName& name, const Value* old, const Value* now,
                   std::vector<FieldChange>* changes) {
  const Value* const old_struct = StructIn(old);
  const Value* const new_struct = StructIn(now);
  const bool has_two_structs = old_struct != nullptr && new_struct != nullptr;
  if (has_two_structs && old_struct->type == new_struct->type)
    return CompareMembers(name, old_struct, new_struct, changes);
  // A struct itself is no field, but its holder is one.
  const Value* const old_field = old != old_struct ? old : nullptr;
  const Value* const new_field = now != new_struct ? now : nullptr;
  if (old_field != nullptr || new_field != nullptr)
    changes->push_back(ChangeOfField(name, old_field, new_field));
  if (old_struct != nullptr) CompareMembers(name, old_struct, nullptr, changes);
  if (new_struct != nullptr) CompareMembers(name, nullptr, new_struct, changes);
}

}  // namespace

std::string PathOf(const Value& value, const std::string& root) {
  if (value.parent == nullptr) return root;
  const Value& whole = *value.parent;
  const std::string path = PathOf(whole, root);
  const bool is_half_of_item = whole.parent != nullptr && whole.parent->type->is_map;
  if (whole.type->is_holder() || is_half_of_item) return path;
  if (whole.type->is_map && !value.is_leaf())
    return path + '[' + TextOf(*value.parts.front(), kDetailChars) + ']';
  const auto position = static_cast<size_t>(std::ranges::find(whole.parts, &value, &ValuePtr::get) -
                                            whole.parts.begin());
  if (whole.type->is_container()) return path + '[' + std::to_string(position) + ']';
  return position < whole.type->members.size() ? JoinPath(path, whole.type->members[position].name)
                                               : path;
}

std::string JoinPath(const std::string& path, const std::string& member) {
  return path.empty() || member.empty() ? path + member : path + '.' + member;
}

std::vector<FieldChange> CompareSnapshots(const FieldName& root, const Value* old,
                                          const Value* now) {
  std::vector<FieldChange> changes;
  const bool has_both = old != nullptr && now != nullptr;
  if (!has_both || old->hash != now->hash) CompareFields(root, old, now, &changes);
  return changes;
}

}  // namespace sim::variables
