// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the student's statement behind a write. The write itself is often deep inside of the library.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_VARIABLES_STATEMENTS_H_
#define RAFTLAB_SIM_VARIABLES_STATEMENTS_H_

#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/debug_info.h"

namespace sim::variables {

// The student's lines on a stack, innermost first, such as "Erase (store.cc:48)". Equal lines
// have the same address.
using Statement = std::vector<const std::string*>;

// "Erase (store.cc:48), called from Handle (server.cc:151)".
std::string PlaceOf(const Statement& statement);
std::string WithoutCaller(const std::string& place);

class StatementFinder {
 public:
  StatementFinder(DebugInfo& debug_info, RunFacts& run) : debug_info_(debug_info), run_(run) {}

  // Follows the frame pointers from `frame` on. The result is valid until the next call.
  // During a boot, the functions that a constructor calls have statements of their own.
  const Statement& Find(const void* frame, const Turn& turn, bool is_boot = false);

 private:
  struct OwnFrame {
    const std::string* line;
    bool is_special_member;
  };

  const std::vector<OwnFrame>& OwnFramesAt(uintptr_t code);
  bool IsSpecialMember(Die function);

  DebugInfo& debug_info_;
  RunFacts& run_;
  std::set<std::string> lines_;
  std::unordered_map<uintptr_t, std::vector<OwnFrame>> frames_;
  Statement found_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_STATEMENTS_H_
