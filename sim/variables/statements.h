// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the student's statement behind a write. The write itself is often deep inside of the library.

#ifndef RAFTLAB_SIM_VARIABLES_STATEMENTS_H_
#define RAFTLAB_SIM_VARIABLES_STATEMENTS_H_

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/debug_info.h"

namespace sim::variables {

// The student's lines on a stack, innermost first.
using Statement = std::vector<const SourceLine*>;

Site SiteOf(const Statement& statement);

// Follows the frame pointers from `frame` on, and returns the part of `room` that it has filled.
std::span<const void* const> ReadReturnAddresses(const void* frame, const Turn& turn,
                                                 std::span<const void*> room);

class StatementFinder {
 public:
  StatementFinder(DebugInfo& debug_info, RunFacts& run) : debug_info_(debug_info), run_(run) {}

  // The result is valid until the next call. During a boot, the functions that a constructor calls have
  // statements of their own.
  const Statement& Find(std::span<const void* const> return_addresses, bool is_boot = false);

 private:
  struct OwnFrame {
    const SourceLine* line;
    bool is_special_member;
  };

  const std::vector<OwnFrame>& OwnFramesAt(uintptr_t code);
  std::string NameOf(Die function);
  bool IsSpecialMember(Die function);

  DebugInfo& debug_info_;
  RunFacts& run_;
  std::map<std::string, SourceLine> lines_;  // by their text
  std::unordered_map<uintptr_t, std::vector<OwnFrame>> frames_;
  Statement found_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_STATEMENTS_H_
