// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/leaf_log.h"

#include <algorithm>
#include <utility>

#include "sim/variables/changes.h"

namespace sim::variables {
namespace {

using Form = LeafEvent::Form;

constexpr size_t kKeyChars = 120;

Form FormOf(const Value& leaf) {
  switch (leaf.type->kind) {
    case Kind::kSigned:
    case Kind::kUnsigned:
      return Form::kNumber;
    case Kind::kBool:
    case Kind::kEnum:
      return Form::kFlag;
    case Kind::kString:
      return Form::kString;
    default:
      return Form::kOther;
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

const Value& KeyOf(const Value* item, bool is_map) {
  return is_map && !item->is_leaf() ? *item->parts.front() : *item;
}

}  // namespace

void LeafLog::NoteBootWrite(NodeId node, Address address, const Statement& statement) {
  if (statement.empty()) return;
  const auto [place, is_new] = places_.try_emplace(statement);
  if (is_new) place->second = Intern(PlaceOf(statement));
  machines_[node].boot_writers[address] = place->second;
}

void LeafLog::Compare(LeafEvent origin, const Value* old, const Value& now) {
  if (now.is_leaf() || old == &now) return;
  origin.kind = old == nullptr ? LeafEvent::Kind::kInitial : LeafEvent::Kind::kWrite;
  origin.fiber = Intern(origin.fiber);
  origin.place = Intern(origin.place);
  CompareValues(origin, std::string(origin.path), old, &now);
  machines_[origin.node].has_root = true;
}

void LeafLog::AddOutput(const Turn& turn, std::string_view name, std::string_view bytes) {
  Add({.kind = LeafEvent::Kind::kOutput,
       .node = turn.node,
       .moment = run_.Now(),
       .fiber = Intern(turn.name),
       .path = Intern(name),
       .bytes = Intern(bytes)});
}

void LeafLog::EndTurn(const Turn& ended, const Turn& next) {
  Machine& machine = machines_[ended.node];
  machine.delayed_fibers.erase(ended.fiber);
  if (next.is_last_fiber_delayed) machine.delayed_fibers.insert(ended.fiber);
  const bool is_idle = next.fiber == nullptr && machine.delayed_fibers.empty();
  if (is_idle && machine.has_news) Add({LeafEvent::Kind::kIdle, ended.node, run_.Now()});
}

void LeafLog::PowerOff(NodeId node) {
  Add({LeafEvent::Kind::kPowerOff, node, run_.Now()});
  machines_.erase(node);
}

void LeafLog::CompareValues(LeafEvent whole, const std::string& path, const Value* old,
                            const Value* now) {
  old = PresentContentOf(old);
  now = PresentContentOf(now);
  if (old == now) return;
  if (old != nullptr && now != nullptr) {
    if (old->hash == now->hash) return;
    if (old->type != now->type || old->is_leaf() != now->is_leaf())
      CompareValues(whole, path, std::exchange(old, nullptr), nullptr);
  }
  const Value& value = now != nullptr ? *now : *old;
  // A library without hooks may have filled a container. Its items then get the writer of its header.
  for (size_t i = 0; whole.kind == LeafEvent::Kind::kInitial && i < value.header.bytes.size();
       i += kWord) {
    const auto& writers = machines_[whole.node].boot_writers;
    if (const auto writer = writers.find(value.header.address + i); writer != writers.end())
      whole.place = writer->second;
  }
  if (value.is_leaf()) {
    if (now != nullptr && FormOf(value) == Form::kString) whole.bytes = BytesOf(value);
    AddLeaf(whole, path, FormOf(value), now != nullptr ? value.text : "");
  } else if (value.type->has_keys) {
    CompareKeyed(whole, path, old, now);
  } else {
    CompareParts(whole, path, old, now);
  }
}

void LeafLog::CompareParts(const LeafEvent& whole, const std::string& path, const Value* old,
                           const Value* now) {
  const Type& type = *(now != nullptr ? now : old)->type;
  for (size_t i = 0; i < std::max(CountParts(old), CountParts(now)); ++i) {
    if (PartOf(old, i) == PartOf(now, i)) continue;
    const std::string inner = type.is_container() ? path + '[' + std::to_string(i) + ']'
                                                  : JoinPath(path, type.members[i].name);
    CompareValues(whole, inner, PartOf(old, i), PartOf(now, i));
  }
}

void LeafLog::CompareKeyed(const LeafEvent& whole, const std::string& path, const Value* old,
                           const Value* now) {
  const bool is_map = (now != nullptr ? now : old)->type->is_map;
  const DifferentItems items = FindDifferentItems(old, now);
  std::map<uint64_t, const Value*> unmatched;  // by the hash of the key
  for (size_t i = items.begin; i < items.old_end; ++i)
    unmatched[KeyOf(PartOf(old, i), is_map).hash] = PartOf(old, i);
  for (size_t i = items.begin; i < items.new_end; ++i) {
    const auto match = unmatched.extract(KeyOf(PartOf(now, i), is_map).hash);
    CompareItem(whole, path, is_map, match ? match.mapped() : nullptr, PartOf(now, i));
  }
  for (const auto& [hash, item] : unmatched) CompareItem(whole, path, is_map, item, nullptr);
}

void LeafLog::CompareItem(LeafEvent whole, const std::string& path, bool is_map, const Value* old,
                          const Value* now) {
  const Value& item = now != nullptr ? *now : *old;
  if (old == now || (is_map && item.is_leaf())) return;
  const Value& key = KeyOf(&item, is_map);
  const std::string inner = path + '[' + TextOf(key, kKeyChars) + ']';
  if (now != nullptr && key.type->kind == Kind::kString) whole.key = BytesOf(key);
  const bool comes_or_goes = old == nullptr || now == nullptr;
  const bool has_plain_value = is_map && FormOf(*ContentOf(item.parts[1].get())) != Form::kOther;
  if (comes_or_goes && !has_plain_value)
    AddLeaf(whole, inner, is_map ? Form::kItem : Form::kFlag, now != nullptr ? "present" : "");
  if (is_map) CompareValues(whole, inner, PartOf(old, 1), PartOf(now, 1));
}

void LeafLog::AddLeaf(LeafEvent event, const std::string& path, Form form, std::string_view text) {
  if (text.empty()) event.kind = LeafEvent::Kind::kRemoval;
  event.path = Intern(path);
  event.form = form;
  event.text = Intern(text);
  Add(event);
}

void LeafLog::Add(const LeafEvent& event) {
  machines_[event.node].has_news = event.kind != LeafEvent::Kind::kIdle;
  events_.push_back(event);
}

// A snapshot keeps only the beginning of a long string.
std::string_view LeafLog::BytesOf(const Value& string) {
  const Address data = memory_.Load(string.address + string.type->data);
  const size_t length = memory_.Load(string.address + string.type->count);
  return Intern(memory_.IsAlive(data, length) ? CheckedMemory::View(data, length) : "");
}

}  // namespace sim::variables
