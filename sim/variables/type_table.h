// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns the types of the debug information into Types. library_types.h knows the library's classes.

#ifndef RAFTLAB_SIM_VARIABLES_TYPE_TABLE_H_
#define RAFTLAB_SIM_VARIABLES_TYPE_TABLE_H_

#include <deque>
#include <map>
#include <string>

#include "sim/variable_recorder.h"
#include "sim/variables/debug_info.h"
#include "sim/variables/type.h"

namespace sim::variables {

// All Types live as long as the table.
class TypeTable {
 public:
  TypeTable(DebugInfo& debug_info, RunFacts& run) : debug_info_(debug_info), run_(run) {}

  // These two run on any stack, and return null if the debug information lacks the type.
  // The type that the function's first parameter points to.
  const Type* TargetOfParameter(const void* function);
  // The class with this name in its std::type_info.
  const Type* ClassNamed(const std::string& mangled);

  // Never null. If a type contains itself, the inner call gets only its name and size so far.
  const Type* TypeOf(Die die);
  // Keeps a type that the debug information has no entry for.
  const Type* Keep(Type type) { return &made_.emplace_back(std::move(type)); }
  DebugInfo& debug_info() { return debug_info_; }

 private:
  void DescribePointer(Die die, Type* type);
  void DescribeArray(Die die, Type* type);
  void DescribeClass(Die die, Type* type);
  void DescribeMembers(Die die, Type* type);

  DebugInfo& debug_info_;
  RunFacts& run_;
  std::map<uintptr_t, Type> by_entry_;
  std::map<const void*, const Type*> by_function_;
  std::map<std::string, const Type*> by_mangled_name_;
  std::deque<Type> made_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_TYPE_TABLE_H_
