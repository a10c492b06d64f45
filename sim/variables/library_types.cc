// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/library_types.h"

#include <algorithm>
#include <cstdlib>
#include <initializer_list>
#include <string>
#include <vector>

namespace sim::variables {
namespace {

using Names = std::initializer_list<std::string_view>;

bool IsAmong(std::string_view name, Names names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::string_view OutermostScope(std::string_view name) { return name.substr(0, name.find("::")); }

// A member at any depth of a class.
struct NestedMember {
  Die die;
  size_t offset = 0;  // in the outermost object
};

// Describes one class. Each function that returns a Kind also sets the fields that the kind uses.
class LibraryClass {
 public:
  LibraryClass(TypeTable& table, Die die, Type* type)
      : table_(table), die_(die), name_(die.template_name()), type_(*type) {}

  Kind Describe(std::string_view library) {
    if (IsSynchronisation()) return Kind::kHidden;
    Kind kind = Kind::kUnknown;
    if (library == "std") kind = DescribeStandard();
    if (library == "absl") kind = DescribeAbseil();
    if (IsAmong(library, {"sim", "labrpc"}))
      kind = Is({"Channel"}) ? Adaptor({"values_"}) : Kind::kHidden;
    return is_member_missing_ ? Kind::kUnknown : kind;
  }

 private:
  bool Is(Names names) const { return IsAmong(name_, names); }

  bool IsSynchronisation() const {
    return name_.ends_with("mutex") ||
           Is({"Mutex", "CondVar", "condition_variable", "condition_variable_any", "thread",
               "jthread", "once_flag", "enable_shared_from_this"});
  }

  Kind DescribeStandard() {
    if (die_.name().starts_with("basic_string<char,")) return String("_M_p", "_M_string_length");
    if (die_.name().starts_with("basic_string_view<char,")) return String("_M_str", "_M_len");
    if (die_.name().starts_with("vector<bool,")) return Range(Kind::kBitVector);
    if (Is({"vector"})) return Range(Kind::kVector);
    if (Is({"deque"})) return Range(Kind::kDeque);
    if (Is({"list"})) return Nodes(Kind::kList, "_M_next");
    if (Is({"forward_list"})) return Nodes(Kind::kChain, "_M_next");
    if (Is({"map", "set", "multimap", "multiset"})) return Nodes(Kind::kTree, "_M_header");
    if (name_.starts_with("unordered_")) return Nodes(Kind::kChain, "_M_before_begin");
    if (Is({"queue", "stack", "priority_queue"})) return Adaptor({"c"});
    if (Is({"array"})) return Adaptor({"_M_elems"});
    if (Is({"atomic", "atomic_flag"})) return Adaptor({"_M_i", "_M_fp", "_M_p"});
    if (Is({"reference_wrapper"})) return Adaptor({"_M_data"});
    if (Is({"unique_ptr", "shared_ptr", "weak_ptr"})) return SmartPointer();
    if (Is({"duration", "time_point"})) return ChronoTime();
    if (Is({"pair"})) return Pair();
    if (Is({"tuple"})) return Tuple();
    if (Is({"optional"})) return Optional();
    if (Is({"variant"})) return Variant();
    if (Is({"bitset"})) return Bitset();
    if (Is({"function"})) return Function();
    return Kind::kUnknown;
  }

  Kind DescribeAbseil() {
    if (Is({"flat_hash_map", "flat_hash_set", "node_hash_map", "node_hash_set"}))
      return SwissTable();
    if (Is({"string_view"})) return String("ptr_", "length_");
    type_.is_time_point = Is({"Time"});
    return Is({"Time", "Duration"}) ? Kind::kAbseilTime : Kind::kUnknown;
  }

  // ---- The kinds. ----

  Kind String(std::string_view data, std::string_view length) {
    type_.data = Require({data}).offset;
    type_.count = Require({length}).offset;
    return Kind::kString;
  }

  Kind Range(Kind kind) {
    type_.data = Require({"_M_start"}).offset;
    type_.end = Require({"_M_finish"}).offset;
    DescribeItem();
    return kind;
  }

  Kind Nodes(Kind kind, std::string_view head) {
    type_.data = Require({head}).offset;
    DescribeItem();
    return kind;
  }

  Kind Adaptor(Names names) {
    const NestedMember inner = Require(names);
    type_.data = inner.offset;
    type_.item = table_.TypeOf(inner.die.Type());
    return Kind::kAdaptor;
  }

  Kind SmartPointer() {
    if (Is({"unique_ptr"})) {  // it has a tuple of the pointer and the deleter
      const std::vector<NestedMember> elements = TupleElements(die_, 0);
      if (elements.empty()) return Kind::kUnknown;
      type_.data = elements.front().offset;
    } else {
      type_.data = Require({"_M_ptr"}).offset;
    }
    const Die target = ArgumentOf(die_, 0);
    if (target.tag() == DW_TAG_array_type) return Kind::kUnknown;  // its length is not stored
    type_.item = table_.TypeOf(target);
    type_.is_owner = !Is({"weak_ptr"});
    if (type_.is_owner) return Kind::kPointer;
    type_.count = Require({"_M_pi"}).offset;
    return Kind::kWeakPointer;
  }

  Kind ChronoTime() {
    type_.is_time_point = Is({"time_point"});
    type_.item = table_.TypeOf(Require({"__r"}).die.Type());
    // std::ratio is often only declared. So its numbers come from its name: "ratio<1L, 1000L>".
    constexpr std::string_view kRatio = "ratio<";
    const std::string name(die_.name());
    const size_t ratio = name.find(kRatio);
    const size_t comma = name.find(',', ratio);
    if (comma == std::string::npos) return Kind::kUnknown;
    type_.tick_seconds =
        std::strtod(&name[ratio + kRatio.size()], nullptr) / std::strtod(&name[comma + 1], nullptr);
    return Kind::kChronoTime;
  }

  Kind Pair() {
    for (const char* name : {"first", "second"}) AddMember(name, Require({name}));
    return Kind::kStruct;
  }

  Kind Tuple() {
    for (const NestedMember& element : TupleElements(die_, 0))
      AddMember(std::to_string(type_.members.size()), element);
    return Kind::kStruct;
  }

  Kind Optional() {
    type_.selector = Require({"_M_engaged"}).offset;
    type_.item = table_.TypeOf(ArgumentOf(die_, 0));
    return Kind::kOptional;
  }

  // The alternatives are nested unions, each with the first alternative and the rest.
  Kind Variant() {
    type_.selector = Require({"_M_index"}).offset;
    Die rest = Require({"_M_u"}).die.Type();
    while (const Die first = Find(rest, {"_M_first"}).die) {
      type_.members.push_back({.type = table_.TypeOf(ArgumentOf(first.Type(), 0))});
      rest = Find(rest, {"_M_rest"}).die.Type();
    }
    return Kind::kVariant;
  }

  Kind Bitset() {
    type_.length = die_.Child(DW_TAG_template_value_parameter).Number(DW_AT_const_value);
    return type_.length > 0 ? Kind::kBitset : Kind::kUnknown;
  }

  Kind Function() {
    type_.data = Require({"_M_manager"}).offset;
    return Kind::kFunction;
  }

  // See absl/container/internal/raw_hash_set.h. Each list has the older names first.
  Kind SwissTable() {
    DescribeItem();
    SwissLayout& swiss = type_.swiss;
    type_.data = Require({"slots_", "slot_array"}).offset;
    swiss.control = Require({"ctrl_", "control_", "control"}).offset;
    const NestedMember capacity = Require({"capacity_", "capacity_internal_"});
    swiss.capacity = capacity.offset;
    swiss.is_capacity_logarithm = capacity.die.Number(DW_AT_bit_size) == 8;
    swiss.has_nodes = name_.starts_with("node_");

    const Die inline_slot = Find(die_, {"soo_data"}).die;
    if (!inline_slot) return Kind::kSwissTable;
    swiss.changes_without_hooks = true;
    const bool item_fits =
        type_.item->bytes <= inline_slot.Type().Bytes() && type_.item_alignment <= alignof(void*);
    swiss.has_inline_slot = swiss.has_nodes || item_fits;
    // The word of the size also has a flag. As `data_`, it has 16 more bits of seed and capacity.
    const NestedMember with_seed = Find(die_, {"data_"});
    type_.count = with_seed.die ? with_seed.offset : Require({"size_"}).offset;
    swiss.bits_below_size = with_seed.die ? 17 : 1;
    return Kind::kSwissTable;
  }

  // ---- Their parts. ----

  void AddMember(std::string name, const NestedMember& member) {
    type_.members.push_back({std::move(name), member.offset, table_.TypeOf(member.die.Type())});
  }

  // A unit need not describe the std::pair of a map. So this lays out key and value as a compiler does.
  void DescribeItem() {
    type_.is_map = name_.ends_with("map");
    type_.has_keys = type_.is_map || name_.ends_with("set");
    const Type* const first = table_.TypeOf(ArgumentOf(die_, 0));
    type_.item = first;
    type_.item_alignment = AlignmentOf(ArgumentOf(die_, 0));
    if (first->bytes == 0) is_member_missing_ = true;
    if (!type_.is_map) return;
    const Type* const value = table_.TypeOf(ArgumentOf(die_, 1));
    if (value->bytes == 0) is_member_missing_ = true;
    const size_t value_alignment = AlignmentOf(ArgumentOf(die_, 1));
    const size_t offset = RoundUp(first->bytes, value_alignment);
    type_.item_alignment = std::max(type_.item_alignment, value_alignment);
    type_.item = table_.Keep({.kind = Kind::kStruct,
                              .bytes = RoundUp(offset + value->bytes, type_.item_alignment),
                              .members = {{"key", 0, first}, {"value", offset, value}}});
  }

  // ---- Searches in the debug information. ----

  Die ArgumentOf(Die type, int index) {
    return table_.debug_info().Complete(type).Child(DW_TAG_template_type_parameter, index).Type();
  }

  // The bases and members of a class that lies at `offset`. A bit-field gets the offset of its word.
  std::vector<NestedMember> PartsOf(Die type, size_t offset) {
    std::vector<NestedMember> parts;
    for (const Die& part : table_.debug_info().Complete(type).Children()) {
      if (!part.IsPartOfObject()) continue;
      const size_t word_of_bits = part.Number(DW_AT_data_bit_offset) / 64 * 8;
      parts.push_back({part, offset + part.Number(DW_AT_data_member_location, word_of_bits)});
    }
    return parts;
  }

  // Breadth first, because an optional of an optional has the same names again further down.
  NestedMember Find(Die type, Names names) {
    std::vector<NestedMember> queue = PartsOf(type, 0);
    for (size_t i = 0; i < queue.size(); ++i) {
      if (IsAmong(queue[i].die.name(), names)) return queue[i];
      for (const NestedMember& inner : PartsOf(queue[i].die.Type(), queue[i].offset))
        queue.push_back(inner);
    }
    return {};
  }

  NestedMember Require(Names names) {
    const NestedMember found = Find(die_, names);
    if (!found.die) is_member_missing_ = true;
    return found;
  }

  // A tuple inherits first from the tuple of its later elements, and then from its first element.
  std::vector<NestedMember> TupleElements(Die type, size_t offset) {
    std::vector<NestedMember> elements;
    for (const NestedMember& part : PartsOf(type, offset)) {
      if (part.die.name() == "_M_head_impl") return {part};
      const std::vector<NestedMember> inner = TupleElements(part.die.Type(), part.offset);
      elements.insert(elements.begin(), inner.begin(), inner.end());
    }
    return elements;
  }

  // DWARF states an alignment only where the source does.
  size_t AlignmentOf(Die type) {
    if (type.tag() == DW_TAG_array_type) return AlignmentOf(type.Type());
    const bool is_number = type.tag() == DW_TAG_base_type || type.tag() == DW_TAG_enumeration_type;
    if (is_number) return std::max<size_t>(type.Bytes(), 1);
    if (!type.IsClass() || table_.debug_info().Complete(type).Bytes() == 0) return alignof(void*);
    size_t alignment = type.Number(DW_AT_alignment, 1);
    for (const NestedMember& part : PartsOf(type, 0)) {
      alignment =
          std::max({alignment, part.die.Number(DW_AT_alignment), AlignmentOf(part.die.Type())});
    }
    return alignment;
  }

  TypeTable& table_;
  const Die die_;
  const std::string_view name_;
  Type& type_;
  bool is_member_missing_ = false;
};

}  // namespace

bool IsLibraryClass(std::string_view qualified_name) {
  return IsAmong(OutermostScope(qualified_name),
                 {"std", "__gnu_cxx", "absl", "boost", "sim", "labrpc"});
}

void DescribeLibraryClass(TypeTable& table, Die die, std::string_view qualified_name, Type* type) {
  const std::string_view library = OutermostScope(qualified_name);
  type->name.insert(0, std::string(library) + "::");
  type->kind = LibraryClass(table, die, type).Describe(library);
}

}  // namespace sim::variables
