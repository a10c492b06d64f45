// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/type_table.h"

#include <cstdlib>
#include <cxxabi.h>

#include "sim/variables/large_stack.h"
#include "sim/variables/library_types.h"

namespace sim::variables {
namespace {

Kind KindOfNumber(Die die) {
  if (die.Bytes() > sizeof(uint64_t)) return Kind::kUnknown;
  switch (die.Number(DW_AT_encoding)) {
    case DW_ATE_boolean:
      return Kind::kBool;
    case DW_ATE_float:
      return Kind::kFloat;
    case DW_ATE_signed:
    case DW_ATE_signed_char:
      return Kind::kSigned;
    default:
      return Kind::kUnsigned;
  }
}

// DWARF 4 counts from the highest bit of the storage unit, and DWARF 5 from the start of the object.
void LocateBitField(Die die, Member* member) {
  member->bits = static_cast<int>(die.Number(DW_AT_bit_size));
  const size_t end_of_unit = 8 * (member->offset + die.Number(DW_AT_byte_size));
  const size_t bit = die.Has(DW_AT_data_bit_offset)
                         ? die.Number(DW_AT_data_bit_offset)
                         : end_of_unit - die.Number(DW_AT_bit_offset) - member->bits;
  member->offset = bit / 8;
  member->first_bit = static_cast<int>(bit % 8);
}

// g++ gives the last index, and clang the count. A flexible array has neither.
size_t LengthOf(Die dimension) {
  if (dimension.Has(DW_AT_upper_bound)) return dimension.Number(DW_AT_upper_bound) + 1;
  return dimension.Number(DW_AT_count);
}

}  // namespace

const Type* TypeTable::TargetOfParameter(const void* function) {
  if (by_function_.contains(function)) return by_function_[function];
  RunOnLargeStack([&] {
    debug_info_.AddModuleOf(function);
    const auto frames = debug_info_.FramesAt(reinterpret_cast<uintptr_t>(function));
    if (frames.empty()) return;
    const Die pointer = frames.back().function.Child(DW_TAG_formal_parameter).Type();
    if (pointer) by_function_[function] = TypeOf(pointer.Type());
  });
  return by_function_[function];
}

const Type* TypeTable::ClassNamed(const std::string& mangled) {
  if (by_mangled_name_.contains(mangled)) return by_mangled_name_[mangled];
  RunOnLargeStack([&] {
    char* const name = abi::__cxa_demangle(mangled.c_str(), nullptr, nullptr, nullptr);
    if (name == nullptr) return;
    if (const Die die = debug_info_.FindClass(name)) by_mangled_name_[mangled] = TypeOf(die);
    std::free(name);
  });
  return by_mangled_name_[mangled];
}

const Type* TypeTable::TypeOf(Die die) {
  die = debug_info_.Complete(die);
  const auto [known, is_new] = by_entry_.try_emplace(die.id());
  Type* const type = &known->second;
  if (!is_new) return type;
  type->name = die ? die.template_name() : "void";
  if (type->name.empty()) type->name = "unnamed type";
  type->bytes = die.Bytes();
  switch (die.tag()) {
    case DW_TAG_base_type:
      type->kind = KindOfNumber(die);
      break;
    case DW_TAG_enumeration_type:
      type->kind = Kind::kEnum;
      for (const Die& value : die.Children())
        type->enumerators.emplace(value.Number(DW_AT_const_value), value.name());
      break;
    case DW_TAG_pointer_type:
    case DW_TAG_reference_type:
      DescribePointer(die, type);
      break;
    case DW_TAG_array_type:
      DescribeArray(die, type);
      break;
    default:
      if (die.IsClass()) DescribeClass(die, type);
  }
  if (type->item != nullptr && type->item->kind == Kind::kHidden) type->kind = Kind::kHidden;
  return type;
}

void TypeTable::DescribePointer(Die die, Type* type) {
  const Die target = debug_info_.Complete(die.Type());
  type->bytes = sizeof(void*);
  // A pointer to a class of a given file is a handle, such as that of the disk.
  if (target.IsClass() && !IsLibraryClass(debug_info_.QualifiedName(target))) {
    if (run_.OwnPath(target.File(DW_AT_decl_file)).empty()) {
      type->kind = Kind::kHidden;
      return;
    }
  }
  // Nothing tells whether a char* is a string, or where it ends.
  type->kind = target.name() == "char" ? Kind::kUnknown : Kind::kPointer;
  type->item = TypeOf(target);
  type->name = type->item->name + "*";
}

// One entry has all dimensions of an array.
void TypeTable::DescribeArray(Die die, Type* type) {
  const std::vector<Die> dimensions = die.Children();
  const Type* item = TypeOf(die.Type());
  for (auto dimension = dimensions.rbegin(); dimension != dimensions.rend(); ++dimension) {
    const size_t length = LengthOf(*dimension);
    *type = {.kind = Kind::kArray,
             .name = "array",
             .bytes = length * item->bytes,
             .item = item,
             .length = length};
    item = Keep(*type);
  }
}

void TypeTable::DescribeClass(Die die, Type* type) {
  const std::string name = debug_info_.QualifiedName(die);
  if (IsLibraryClass(name)) return DescribeLibraryClass(*this, die, name, type);
  // Nothing tells which member of a union is in use.
  if (die.tag() != DW_TAG_union_type && !die.Has(DW_AT_declaration)) DescribeMembers(die, type);
}

void TypeTable::DescribeMembers(Die die, Type* type) {
  type->kind = Kind::kStruct;
  type->is_polymorphic = die.Has(DW_AT_containing_type);
  for (const Die& part : die.Children()) {
    const bool is_vtable_pointer = part.Has(DW_AT_artificial);
    if (!part.IsPartOfObject() || is_vtable_pointer) continue;
    Member member{.name = std::string(part.name()),
                  .offset = part.Number(DW_AT_data_member_location),
                  .type = TypeOf(part.Type())};
    if (part.Has(DW_AT_bit_size)) LocateBitField(part, &member);
    // A virtual base has no fixed offset.
    if (part.Has(DW_AT_virtuality)) member.type = Keep({.name = member.type->name});
    // The members of a base class count as the class's own. Any other unnamed part needs a name.
    if (member.name.empty() && member.type->kind != Kind::kStruct) member.name = member.type->name;
    if (member.type->kind != Kind::kHidden) type->members.push_back(std::move(member));
  }
}

}  // namespace sim::variables
