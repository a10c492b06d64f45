// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program's DWARF, read with libdw. Most of it describes the C++ library, and is never needed. So
// each part is read at its first use. REQUIRES: all calls run on the large stack (large_stack.h).

#ifndef RAFTLAB_SIM_VARIABLES_DEBUG_INFO_H_
#define RAFTLAB_SIM_VARIABLES_DEBUG_INFO_H_

#include <cstdint>
#include <dwarf.h>
#include <elfutils/libdw.h>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace sim::variables {

// A debugging information entry: a type, a member, a function. A missing entry is false, and has no
// name, attributes or children. So a chain of look-ups needs only one check, at its end.
class Die {
 public:
  Die() = default;
  explicit Die(const Dwarf_Die& raw) : raw_(raw) {}

  explicit operator bool() const { return raw_.addr != nullptr; }
  // Within a unit, ids grow in the order of the entries, and children follow their parent.
  uintptr_t id() const { return reinterpret_cast<uintptr_t>(raw_.addr); }
  Dwarf_Die* raw() const { return &raw_; }
  int tag() const;
  std::string_view name() const;
  // "vector" for "vector<int>".
  std::string_view template_name() const { return name().substr(0, name().find('<')); }

  bool IsClass() const;
  // True for a base class, and for a member that is not static.
  bool IsPartOfObject() const;
  bool Has(int attribute) const;
  uint64_t Number(int attribute, uint64_t otherwise = 0) const;
  std::string_view File(int attribute) const;
  Die Follow(int attribute) const;
  // The type of a member, a parameter or a pointer's target, without typedefs and qualifiers.
  Die Type() const;
  Die Unit() const;
  size_t Bytes() const;
  std::vector<Die> Children() const;
  // The child with this tag, after `skipped` others with the same tag.
  Die Child(int tag, int skipped = 0) const;

 private:
  mutable Dwarf_Die raw_ = {};  // libdw caches the abbreviation in it
};

// A function that is active at an address, and its line there.
struct SourceFrame {
  Die function;
  std::string_view file;
  int line = 0;  // 0 if the compiler has merged the code of several lines
};

class DebugInfo {
 public:
  // Opens the program or shared library that has this code, unless it is open.
  void AddModuleOf(const void* code);

  // Inlined calls come first. Empty for code without types, such as the framework's.
  std::vector<SourceFrame> FramesAt(uintptr_t code);

  // The namespaces, classes and functions around the entry, outermost first.
  std::vector<Die> ScopesOf(Die die);
  std::string QualifiedName(Die die);
  Die FindClass(const std::string& qualified_name);
  // A unit may only declare a class. Returns its definition from any unit, or else `type` itself.
  Die Complete(Die type);

 private:
  struct Unit {
    Die die;
    uintptr_t load_address = 0;
    std::map<uintptr_t, Die> functions = {};  // by the start of each range; filled at the first use
  };

  const std::vector<Die>& CachedChildren(Die parent);
  Die FindClassIn(Die scope, std::string_view name);

  std::set<uintptr_t> modules_;
  std::vector<Unit> units_;
  std::map<uintptr_t, std::vector<Die>> children_;
  std::map<std::string, Die> classes_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_DEBUG_INFO_H_
