// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/misuse.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/machine.h"
#include "sim/origin.h"
#include "sim/races/detector.h"
#include "sim/races/uninitialised.h"

namespace sim::races {
namespace {

bool g_has_memory_error = false;

std::vector<Origin>& Told() {
  static auto* const told = new std::vector<Origin>;
  return *told;
}

void Tell(const std::string& what, Origin cause, bool is_memory_error) {
  const Uninstrumented unwatched;
  Origin use = OriginHere();
  use.note = absl::StrCat("the fiber \"", use.fiber, "\" ", what);
  use.is_memory_error = is_memory_error;
  Told() = {std::move(use), std::move(cause)};
  Machine::Current()->Emit({.kind = Output::Kind::kMisuse, .origins = Told()});
}

}  // namespace

bool SeeksMisuse() { return !g_has_memory_error && IsWatchedFiber(); }

void TellMemoryError(const std::string& what, Origin cause) {
  g_has_memory_error = true;
  Tell(what, std::move(cause), /*is_memory_error=*/true);
}

void TellMisuse(const std::string& what) {
  if (Told().empty()) Tell(what, /*cause=*/{}, /*is_memory_error=*/false);
}

std::vector<Origin> ToldMisuse() {
  if (!Told().empty() || Suspects().empty()) return Told();
  return {Suspects().back().origin};
}

extern "C" {

// -fsanitize=return calls this. world/signals.cc explains the trap.
[[gnu::weak]] void __ubsan_handle_missing_return(void* /*place*/) { __builtin_trap(); }

}  // extern "C"
}  // namespace sim::races
