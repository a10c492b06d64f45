// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/debug_info.h"

#include <algorithm>
#include <dlfcn.h>
#include <fcntl.h>
#include <link.h>

namespace sim::variables {
namespace {

std::string_view OrEmpty(const char* text) { return text != nullptr ? text : ""; }

// As the demangler writes it.
std::string_view NameAsScope(Die die) {
  const bool is_unnamed_namespace = die.tag() == DW_TAG_namespace && die.name().empty();
  return is_unnamed_namespace ? "(anonymous namespace)" : die.name();
}

// With -g1, a unit has only functions and variables. With -g, a type or a namespace comes early.
bool HasTypes(Die unit) {
  constexpr int kMostLooks = 500;
  Dwarf_Die child;
  int status = dwarf_child(unit.raw(), &child);
  for (int i = 0; i < kMostLooks && status == 0; ++i) {
    if (Die(child).Has(DW_AT_type) || Die(child).Has(DW_AT_byte_size)) return true;
    status = dwarf_siblingof(&child, &child);
  }
  return false;
}

// clang puts the code of a function into its namespace. g++ puts it at the top of the unit, except for
// the methods of a local class, such as a lambda.
void IndexFunctions(Die scope, bool is_local, std::map<uintptr_t, Die>* functions) {
  for (const Die& die : scope.Children()) {
    if (die.tag() == DW_TAG_subprogram) {
      Dwarf_Addr base = 0;
      Dwarf_Addr begin = 0;
      Dwarf_Addr end = 0;
      for (ptrdiff_t at = 0; (at = dwarf_ranges(die.raw(), at, &base, &begin, &end)) > 0;)
        functions->emplace(begin, die);
      IndexFunctions(die, /*is_local=*/true, functions);
    } else if (die.tag() == DW_TAG_namespace || die.tag() == DW_TAG_lexical_block) {
      IndexFunctions(die, is_local, functions);
    } else if (is_local && die.IsClass()) {
      IndexFunctions(die, /*is_local=*/true, functions);
    }
  }
}

// The call that is inlined directly into `scope` at this address, if any.
Die InlinedCallAt(Die scope, uintptr_t address) {
  for (const Die& die : scope.Children()) {
    if (die.tag() == DW_TAG_inlined_subroutine && dwarf_haspc(die.raw(), address) == 1) return die;
    if (die.tag() != DW_TAG_lexical_block) continue;
    if (const Die call = InlinedCallAt(die, address)) return call;
  }
  return {};
}

std::vector<SourceFrame> FramesIn(Die function, uintptr_t address) {
  std::vector<SourceFrame> frames;
  while (const Die call = InlinedCallAt(function, address)) {
    frames.push_back(
        {function, call.File(DW_AT_call_file), static_cast<int>(call.Number(DW_AT_call_line))});
    function = call;
  }
  SourceFrame innermost{.function = function};
  if (Dwarf_Line* const row = dwarf_getsrc_die(function.Unit().raw(), address)) {
    innermost.file = OrEmpty(dwarf_linesrc(row, nullptr, nullptr));
    dwarf_lineno(row, &innermost.line);
  }
  frames.push_back(innermost);
  std::reverse(frames.begin(), frames.end());
  return frames;
}

}  // namespace

int Die::tag() const { return *this ? dwarf_tag(&raw_) : 0; }

std::string_view Die::name() const { return *this ? OrEmpty(dwarf_diename(&raw_)) : ""; }

bool Die::IsClass() const {
  switch (tag()) {
    case DW_TAG_class_type:
    case DW_TAG_structure_type:
    case DW_TAG_union_type:
      return true;
    default:
      return false;
  }
}

bool Die::IsPartOfObject() const {
  if (tag() == DW_TAG_inheritance) return true;
  return tag() == DW_TAG_member && !Has(DW_AT_declaration);
}

bool Die::Has(int attribute) const { return *this && dwarf_hasattr(&raw_, attribute) != 0; }

uint64_t Die::Number(int attribute, uint64_t otherwise) const {
  Dwarf_Attribute found;
  Dwarf_Word number = 0;
  if (!*this || dwarf_attr_integrate(&raw_, attribute, &found) == nullptr) return otherwise;
  return dwarf_formudata(&found, &number) == 0 ? number : otherwise;
}

std::string_view Die::File(int attribute) const {
  Dwarf_Files* files = nullptr;
  if (!*this || dwarf_getsrcfiles(Unit().raw(), &files, nullptr) != 0) return "";
  return OrEmpty(dwarf_filesrc(files, Number(attribute, SIZE_MAX), nullptr, nullptr));
}

Die Die::Follow(int attribute) const {
  Dwarf_Attribute found;
  Dwarf_Die target;
  if (!*this || dwarf_attr_integrate(&raw_, attribute, &found) == nullptr) return {};
  return dwarf_formref_die(&found, &target) != nullptr ? Die(target) : Die();
}

Die Die::Type() const {
  const Die type = Follow(DW_AT_type);
  Dwarf_Die plain;
  return type && dwarf_peel_type(type.raw(), &plain) == 0 ? Die(plain) : Die();
}

Die Die::Unit() const {
  Dwarf_Die unit;
  return *this && dwarf_diecu(&raw_, &unit, nullptr, nullptr) != nullptr ? Die(unit) : Die();
}

size_t Die::Bytes() const {
  Dwarf_Word bytes = 0;
  return *this && dwarf_aggregate_size(&raw_, &bytes) == 0 ? bytes : 0;
}

std::vector<Die> Die::Children() const {
  std::vector<Die> children;
  if (!*this) return children;
  Dwarf_Die child;
  for (int status = dwarf_child(&raw_, &child); status == 0;
       status = dwarf_siblingof(&child, &child))
    children.emplace_back(child);
  return children;
}

Die Die::Child(int tag, int skipped) const {
  for (const Die& child : Children()) {
    if (child.tag() == tag && skipped-- == 0) return child;
  }
  return {};
}

void DebugInfo::AddModuleOf(const void* code) {
  Dl_info symbol;
  link_map* module = nullptr;
  if (dladdr1(code, &symbol, reinterpret_cast<void**>(&module), RTLD_DL_LINKMAP) == 0) return;
  if (!modules_.insert(module->l_addr).second) return;
  const char* const path = *module->l_name != '\0' ? module->l_name : "/proc/self/exe";
  // The file stays open until the run's process ends.
  Dwarf* const dwarf = dwarf_begin(open(path, O_RDONLY | O_CLOEXEC), DWARF_C_READ);
  if (dwarf == nullptr) return;
  Dwarf_CU* unit = nullptr;
  Dwarf_Die die;
  while (dwarf_get_units(dwarf, unit, &unit, nullptr, nullptr, &die, nullptr) == 0) {
    if (HasTypes(Die(die))) units_.push_back({Die(die), module->l_addr});
  }
}

std::vector<SourceFrame> DebugInfo::FramesAt(uintptr_t code) {
  for (Unit& unit : units_) {
    const uintptr_t address = code - unit.load_address;
    if (dwarf_haspc(unit.die.raw(), address) != 1) continue;
    if (unit.functions.empty()) IndexFunctions(unit.die, /*is_local=*/false, &unit.functions);
    const auto next = unit.functions.upper_bound(address);
    if (next == unit.functions.begin()) continue;
    const Die function = std::prev(next)->second;
    if (dwarf_haspc(function.raw(), address) == 1) return FramesIn(function, address);
  }
  return {};
}

const std::vector<Die>& DebugInfo::CachedChildren(Die parent) {
  const auto [known, is_new] = children_.try_emplace(parent.id());
  if (is_new) known->second = parent.Children();
  return known->second;
}

// DWARF has no link to a parent, so this descends from the unit.
std::vector<Die> DebugInfo::ScopesOf(Die die) {
  if (const Die origin = die.Follow(DW_AT_abstract_origin)) die = origin;
  if (const Die declaration = die.Follow(DW_AT_specification)) die = declaration;
  std::vector<Die> scopes;
  for (Die scope = die.Unit();;) {
    const std::vector<Die>& children = CachedChildren(scope);
    const auto next = std::ranges::upper_bound(children, die.id(), {}, &Die::id);
    if (next == children.begin()) return scopes;
    scope = *std::prev(next);
    if (scope.id() == die.id()) return scopes;
    scopes.push_back(scope);
  }
}

std::string DebugInfo::QualifiedName(Die die) {
  std::string name;
  for (const Die& scope : ScopesOf(die)) name.append(NameAsScope(scope)).append("::");
  return name.append(die.name());
}

Die DebugInfo::FindClassIn(Die scope, std::string_view name) {
  for (const Die& die : CachedChildren(scope)) {
    if (die.tag() != DW_TAG_namespace && !die.IsClass()) continue;
    const std::string_view first = NameAsScope(die);
    if (!name.starts_with(first)) continue;
    const std::string_view rest = name.substr(first.size());
    if (rest.empty() && die.Has(DW_AT_byte_size)) return die;
    if (!rest.starts_with("::")) continue;
    if (const Die found = FindClassIn(die, rest.substr(2))) return found;
  }
  return {};
}

Die DebugInfo::FindClass(const std::string& qualified_name) {
  const auto [known, is_new] = classes_.try_emplace(qualified_name);
  if (!is_new) return known->second;
  for (const Unit& unit : units_) {
    known->second = FindClassIn(unit.die, qualified_name);
    if (known->second) break;
  }
  return known->second;
}

Die DebugInfo::Complete(Die type) {
  if (!type.IsClass() || !type.Has(DW_AT_declaration)) return type;
  const Die definition = FindClass(QualifiedName(type));
  return definition ? definition : type;
}

}  // namespace sim::variables
