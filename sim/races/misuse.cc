// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/misuse.h"

#include <dlfcn.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "labgob/type.h"
#include "sim/machine.h"
#include "sim/origin.h"
#include "sim/races/detector.h"

namespace sim::races {
namespace {

bool g_has_final_misuse = false;

std::vector<Origin>& Told() {
  static auto* const told = new std::vector<Origin>;
  return *told;
}

void Tell(const std::string& what, Origin cause) {
  const Unwatched unwatched;
  Told() = {OriginHere()};
  if (g_has_final_misuse) Told().push_back(std::move(cause));
  Told()[0].note = absl::StrCat("the fiber \"", Told()[0].fiber, "\" ", what);
  Machine::Current()->Emit({.kind = Output::Kind::kMisuse, .origins = Told()});
}

}  // namespace

bool SeeksMisuse() { return !g_has_final_misuse && IsWatchedFiber(); }

void TellMisuse(const std::string& what, Origin cause) {
  g_has_final_misuse = true;
  Tell(what, std::move(cause));
}

void TellUnset(const std::string& what) {
  if (SeeksMisuse() && Told().empty()) Tell(what, {});
}

const std::vector<Origin>& ToldMisuse() { return Told(); }

extern "C" {

// labgob calls this for a field with a fill pattern.
void __sim_unset_field(const char* type, const char* field) {
  if (!SeeksMisuse()) return;
  TellMisuse(
      absl::StrCat("sends or saves the field ", labgob::NameInSignature(type), "::", field,
                   ", whose value was never set. Give each field and each variable a first value"));
}

// -fsanitize=bool calls this. A project may also link the sanitizer's own runtime.
[[gnu::weak]] void __ubsan_handle_load_invalid_value(void* place, void* value) {
  if (g_checked != nullptr) TellUnset("reads a bool that was never set. Give it a first value");
  static void* const real = dlsym(RTLD_NEXT, "__ubsan_handle_load_invalid_value");
  if (real != nullptr) reinterpret_cast<void (*)(void*, void*)>(real)(place, value);
}

// -fsanitize=return calls this. world/signals.cc explains the trap.
[[gnu::weak]] void __ubsan_handle_missing_return(void* /*place*/) { __builtin_trap(); }

}  // extern "C"
}  // namespace sim::races
