// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/failed_asserts.h"

#include <csignal>
#include <cstdio>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/breakpoint.h"
#include "sim/machine.h"
#include "sim/threads/thread.h"
#include "sim/warning.h"

namespace sim {
namespace {

std::vector<Warning>& AssertWarnings() {
  static auto* const warnings = new std::vector<Warning>;
  return *warnings;
}

}  // namespace

void NoteFailedAssert(const char* condition, const char* file, int line) {
  const races::Uninstrumented unwatched;
  static auto* const known = new std::set<std::pair<std::string_view, int>>;
  if (!known->emplace(file, line).second) return;
  const std::string place = Place{file, line}.ToString();
  const Warning warning = {.kind = Warning::Kind::kAssertion,
                           .place = place,
                           .text = absl::StrCat("failed assertion: assert(", condition, ") at ",
                                                place, " was false. The server continued")};
  const bool is_on_node = threads::IsOnNode();
  if (!is_on_node || g_breakpoint.stops_at_asserts)
    std::fprintf(stderr, "%s\n", warning.text.c_str());
  if (is_on_node) {
    AssertWarnings().push_back(warning);
    Machine::Current()->Warn(warning);
  }
  if (g_breakpoint.stops_at_asserts) std::raise(SIGTRAP);
}

const std::vector<Warning>& FailedAsserts() { return AssertWarnings(); }

}  // namespace sim
