// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/changes.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace sim::variables {
namespace {

constexpr size_t kDetailChars = 120;
constexpr char kPresent[] = "present";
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

Detail::Form FormOf(const Value& value) {
  if (!value.is_leaf()) return Detail::Form::kOther;
  if (value.type->is_time_point) return Detail::Form::kTime;
  switch (value.type->kind) {
    case Kind::kSigned:
    case Kind::kUnsigned:
      return Detail::Form::kNumber;
    case Kind::kBool:
    case Kind::kEnum:
      return Detail::Form::kFlag;
    case Kind::kString:
      return Detail::Form::kString;
    default:
      return Detail::Form::kOther;
  }
}

// An empty optional, or a pointer that the reader has not followed, counts as no value.
const Value* PresentContentOf(const Value* value) {
  value = ContentOf(value);
  return value != nullptr && value->type->is_holder() ? nullptr : value;
}

size_t CountParts(const Value* value) { return value != nullptr ? value->parts.size() : 0; }

const Value* PartOf(const Value* value, size_t index) {
  return index < CountParts(value) ? value->parts[index].get() : nullptr;
}

// True if the change reads best as one old and one new value.
bool IsReplaced(const Value& old, const Value& now) {
  constexpr size_t kSmallSet = 8;
  if (old.type != now.type || old.is_leaf() || now.is_leaf()) return true;
  if (now.type->is_holder()) return old.parts.front()->type != now.parts.front()->type;
  const bool is_set = now.type->has_keys && !now.type->is_map;
  return is_set && std::max(old.parts.size(), now.parts.size()) <= kSmallSet;
}

// Finds the details of one field. In all its functions, a null value does not exist. A value that comes
// or goes is one detail, unless the comparison is by leaves.
class DetailFinder {
 public:
  DetailFinder(const StringReader& read_string, std::vector<Detail>* details)
      : read_string_(read_string), details_(*details) {}

  void Compare(const std::string& path, const Value* old, const Value* now) {
    if (is_by_leaves()) {
      old = PresentContentOf(old);
      now = PresentContentOf(now);
    }
    const bool has_both = old != nullptr && now != nullptr;
    if (old == now || (has_both && old->hash == now->hash)) return;
    const bool changes_type =
        has_both && (old->type != now->type || old->is_leaf() != now->is_leaf());
    if (is_by_leaves() && changes_type) Compare(path, std::exchange(old, nullptr), nullptr);

    const Value& value = now != nullptr ? *now : *old;
    const bool is_whole = is_by_leaves() ? value.is_leaf() : !has_both || IsReplaced(*old, *now);
    if (is_whole) return AddWhole(path, old, now);
    if (value.type->is_holder()) return Compare(path, PartOf(old, 0), PartOf(now, 0));
    if (value.type->has_keys) return CompareKeyed(path, old, now);
    if (!is_by_leaves() && value.type->is_container() && AddResize(path, *old, *now)) return;
    for (size_t i = 0; i < std::max(CountParts(old), CountParts(now)); ++i) {
      if (PartOf(old, i) == PartOf(now, i)) continue;
      Compare(value.type->is_container() ? path + '[' + std::to_string(i) + ']'
                                         : JoinPath(path, value.type->members[i].name),
              PartOf(old, i), PartOf(now, i));
    }
  }

 private:
  bool is_by_leaves() const { return read_string_ != nullptr; }

  void AddWhole(const std::string& path, const Value* old, const Value* now) {
    const Value& value = now != nullptr ? *now : *old;
    Detail detail = {.form = FormOf(value), .path = path, .type = value.type, .key = key_};
    if (old != nullptr) detail.before = TextOf(*old, kDetailChars);
    if (now != nullptr) detail.after = TextOf(*now, kDetailChars);
    if (old == nullptr) detail.kind = Detail::Kind::kAdded;
    if (now == nullptr) detail.kind = Detail::Kind::kRemoved;
    const bool has_string = now != nullptr && detail.form == Detail::Form::kString;
    if (has_string && is_by_leaves()) detail.bytes = read_string_(*now);
    details_.push_back(std::move(detail));
  }

  // Returns false if the sequence has kept its size, and few enough items differ to list each.
  bool AddResize(const std::string& path, const Value& old, const Value& now) {
    const DifferentItems items = FindDifferentItems(&old, &now);
    if (items.old_end == items.new_end && items.new_end - items.begin <= kMostDetails) return false;
    details_.push_back({.kind = Detail::Kind::kResized,
                        .path = path,
                        .before = TextOfParts(old, items.begin, items.old_end, kDetailChars),
                        .after = TextOfParts(now, items.begin, items.new_end, kDetailChars),
                        .type = now.type,
                        .old_size = old.parts.size(),
                        .new_size = now.parts.size(),
                        .position = items.begin});
    return true;
  }

  void CompareKeyed(const std::string& path, const Value* old, const Value* now) {
    const bool is_map = (now != nullptr ? now : old)->type->is_map;
    const auto key_of = [is_map](const Value* item) {
      return is_map && !item->is_leaf() ? PartOf(item, 0) : item;
    };
    const DifferentItems items = FindDifferentItems(old, now);
    std::multimap<uint64_t, size_t> old_by_key;
    for (size_t i = items.begin; i < items.old_end; ++i)
      old_by_key.emplace(key_of(PartOf(old, i))->hash, i);
    std::vector<bool> stays(CountParts(old));
    for (size_t i = items.begin; i < items.new_end; ++i) {
      const Value* const item = PartOf(now, i);
      const auto match = old_by_key.extract(key_of(item)->hash);
      if (match) stays[match.mapped()] = true;
      CompareItem(path, *key_of(item), match ? PartOf(old, match.mapped()) : nullptr, item);
    }
    for (size_t i = items.begin; i < items.old_end; ++i) {
      if (!stays[i]) CompareItem(path, *key_of(PartOf(old, i)), PartOf(old, i), nullptr);
    }
  }

  // The member of a set is its own key.
  void CompareItem(const std::string& path, const Value& key, const Value* old, const Value* now) {
    const Value& item = now != nullptr ? *now : *old;
    const bool has_value = &key != &item;
    if (!has_value && !is_by_leaves()) return Compare(path, old, now);
    const std::string inner = path + '[' + TextOf(key, kDetailChars) + ']';
    const std::optional<std::string_view> outer_key = key_;
    if (is_by_leaves() && now != nullptr && key.type->kind == Kind::kString)
      key_ = read_string_(key);
    // An item that is empty, or no leaf, would otherwise come and go without a trace.
    const bool is_plain = has_value && FormOf(*ContentOf(PartOf(&item, 1))) != Detail::Form::kOther;
    if (is_by_leaves() && !is_plain && (old == nullptr || now == nullptr)) {
      details_.push_back({.kind = now != nullptr ? Detail::Kind::kAdded : Detail::Kind::kRemoved,
                          .form = has_value ? Detail::Form::kItem : Detail::Form::kFlag,
                          .path = inner,
                          .before = old != nullptr ? kPresent : "",
                          .after = now != nullptr ? kPresent : "",
                          .type = item.type,
                          .key = key_,
                          .is_presence = true});
    }
    if (has_value) Compare(inner, PartOf(old, 1), PartOf(now, 1));
    key_ = outer_key;
  }

  const StringReader& read_string_;
  std::vector<Detail>& details_;
  std::optional<std::string_view> key_;
};

// ---- Fields. ----

// A pointer to a struct shows only the name of the struct, whose members are fields of their own.
std::string FieldText(const Value& value) {
  const Value* const content = StructIn(&value);
  return content != nullptr ? content->type->name : TextOf(value, kDetailChars);
}

FieldChange ChangeOfField(const FieldName& name, const Value* old, const Value* now,
                          const StringReader& read_string) {
  FieldChange change{
      .path = name.path, .position = name.position, .type = (now != nullptr ? now : old)->type};
  const Value* const container = ContainerIn(now);
  const DifferentItems items = FindDifferentItems(ContainerIn(old), container);
  change.begin = items.begin;
  change.removed = items.old_end - items.begin;
  const bool holds_struct = StructIn(old) != nullptr || StructIn(now) != nullptr;
  const bool is_by_leaves = read_string != nullptr;
  const bool has_both = old != nullptr && now != nullptr;
  if (!holds_struct && (is_by_leaves || has_both)) {
    DetailFinder(read_string, &change.details).Compare(name.path, old, now);
  } else if (!is_by_leaves && now != nullptr) {
    change.details.push_back({.kind = has_both ? Detail::Kind::kReplaced : Detail::Kind::kStarted,
                              .form = FormOf(*now),
                              .path = name.path,
                              .before = has_both ? FieldText(*old) : "",
                              .after = FieldText(*now),
                              .type = now->type});
  }
  if (now == nullptr) return change;

  change.address = (container != nullptr ? container : now)->address;

  if (container != nullptr) {
    change.shape = container->type->has_keys ? Shape::kKeyed : Shape::kSequence;
    change.size = container->parts.size();
    for (size_t i = items.begin; i < items.new_end; ++i)
      change.added.push_back(TextOfParts(*container, i, i + 1, kItemChars));
  } else {
    change.shape = Shape::kPlain;
    change.text = FieldText(*now);
    change.form = FormOf(*ContentOf(now));
  }
  return change;
}

void CompareFields(const FieldName& name, const Value* old, const Value* now,
                   const StringReader& read_string, std::vector<FieldChange>* changes);

// REQUIRES: the values are structs of one type, or one of them is null.
void CompareMembers(const FieldName& name, const Value* old, const Value* now,
                    const StringReader& read_string, std::vector<FieldChange>* changes) {
  const bool has_both = old != nullptr && now != nullptr;
  const std::vector<Member>& members = (now != nullptr ? now : old)->type->members;
  for (size_t i = 0; i < members.size(); ++i) {
    if (has_both && old->parts[i]->hash == now->parts[i]->hash) continue;
    FieldName inner{JoinPath(name.path, members[i].name), name.position};
    inner.position.push_back(i);
    CompareFields(inner, old != nullptr ? old->parts[i].get() : nullptr,
                  now != nullptr ? now->parts[i].get() : nullptr, read_string, changes);
  }
}

void CompareFields(const FieldName& name, const Value* old, const Value* now,
                   const StringReader& read_string, std::vector<FieldChange>* changes) {
  const Value* const old_struct = StructIn(old);
  const Value* const new_struct = StructIn(now);
  const bool has_two_structs = old_struct != nullptr && new_struct != nullptr;
  if (has_two_structs && old_struct->type == new_struct->type)
    return CompareMembers(name, old_struct, new_struct, read_string, changes);
  // A struct itself is no field, but its holder is one.
  const Value* const old_field = old != old_struct ? old : nullptr;
  const Value* const new_field = now != new_struct ? now : nullptr;
  if (old_field != nullptr || new_field != nullptr)
    changes->push_back(ChangeOfField(name, old_field, new_field, read_string));
  if (old_struct != nullptr) CompareMembers(name, old_struct, nullptr, read_string, changes);
  if (new_struct != nullptr) CompareMembers(name, nullptr, new_struct, read_string, changes);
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

std::vector<FieldChange> CompareSnapshots(const FieldName& root, const Value* old, const Value* now,
                                          const StringReader& read_string) {
  std::vector<FieldChange> changes;
  const bool has_both = old != nullptr && now != nullptr;
  if (!has_both || old->hash != now->hash) CompareFields(root, old, now, read_string, &changes);
  return changes;
}

}  // namespace sim::variables
