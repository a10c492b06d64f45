// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/uninitialised.h"

#include <algorithm>
#include <cstring>
#include <dlfcn.h>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/type.h"
#include "labgob/unset.h"
#include "sim/machine.h"
#include "sim/memory.h"
#include "sim/origin.h"
#include "sim/races/assigned_patterns.h"
#include "sim/races/detector.h"
#include "sim/races/misuse.h"
#include "sim/threads/modules.h"

namespace sim::races {

bool g_refills = false;
uint8_t g_heap_fill = kFreshByte;
bool g_has_just_read_pattern = false;

namespace {

constexpr size_t kMostSuspects = 64;

// Clang also loads values that the source does not read, such as that of an empty std::optional. Each
// run would have suspects, and would pay for their refills.
#ifdef __clang__
constexpr bool kEachLoadIsARead = false;
#else
constexpr bool kEachLoadIsARead = true;
#endif

// labgob and -fsanitize=bool examine a value after its load, but a refill needs the load itself.
struct PatternRead {
  Trail trail;  // begins at the load
  uint8_t byte;
} g_pattern_read;

// Once the program has its own constant in a register, it may store it without any hook, as in a const
// local variable. From then on, a refill cannot tell the compiler's pattern from that constant.
bool g_has_loaded_constant = false;

std::vector<Suspect>& SuspectList() {
  static auto* const suspects = new std::vector<Suspect>;
  return *suspects;
}

Refill& TheRefill() {
  static auto* const refill = new Refill;
  return *refill;
}

// The heap's pattern is a positive number, and the compilers' patterns are negative.
uint8_t ByteInPlaceOf(uint8_t pattern) {
  if (TheRefill().bytes == Refill::Bytes::kZero) return 0;
  return pattern == kFreshByte ? 0xff : 0x01;
}

bool IsRefilled(const uint8_t* at, uint64_t instruction) {
  const Refill& refill = TheRefill();
  // The heap no longer writes its pattern, so this is a constant of the program.
  if (refill.fills_heap && *at == kFreshByte) return false;
  if (std::ranges::count(refill.always, instruction) > 0) return true;
  return !g_has_loaded_constant && std::ranges::count(refill.unless_assigned, instruction) > 0;
}

// The backtrace without the frames of the hooks.
Trail TrailFrom(const void* code) {
  const Trail whole = TrailOf(*CurrentFiber());
  Trail trail = {code};
  std::copy(std::ranges::find(whole, code), whole.end(), trail.begin());
  return trail;
}

// A field is first seen as a plain read. Its name tells more, so it replaces that suspect.
bool IsNewSuspect(Suspect::Kind kind, uint64_t instruction) {
  const auto known = std::ranges::find(Suspects(), instruction, &Suspect::instruction);
  if (known == Suspects().end()) return Suspects().size() < kMostSuspects;
  return known->kind == Suspect::Kind::kRead && kind != Suspect::Kind::kRead;
}

void EmitSuspect(Suspect::Kind kind, const Trail& trail, std::string_view what) {
  const Uninstrumented unwatched;
  if (!SeeksMisuse() || !IsNewSuspect(kind, FrameOf(trail.front()).offset)) return;
  const Fiber& self = *CurrentFiber();
  Origin origin = OriginOf(self.name, trail, self.started_by);
  origin.note = absl::StrFormat("the fiber \"%s\" %s", self.name, what);
  AddSuspect({kind, origin});
  self.machine->Emit(
      {.kind = Output::Kind::kMisuse, .id = static_cast<uint64_t>(kind), .origins = {origin}});
}

}  // namespace

const std::vector<Suspect>& Suspects() { return SuspectList(); }

bool AddSuspect(Suspect suspect) {
  if (suspect.origin.frames.empty()) return false;  // an isolated server may send anything
  if (!IsNewSuspect(suspect.kind, suspect.instruction())) return false;
  std::erase_if(SuspectList(),
                [&](const Suspect& old) { return old.instruction() == suspect.instruction(); });
  SuspectList().push_back(std::move(suspect));
  return true;
}

void SetRefill(Refill refill) {
  TheRefill() = std::move(refill);
  g_refills = TheRefill().bytes != Refill::Bytes::kUnchanged;
  g_heap_fill = TheRefill().fills_heap ? ByteInPlaceOf(kFreshByte) : kFreshByte;
}

const Refill& CurrentRefill() { return TheRefill(); }

void NotePatternRead(void* at, size_t bytes, const void* code) {
  const Uninstrumented unwatched;
  auto* const value = static_cast<uint8_t*>(at);
  const bool is_local_pattern = bytes > 1 && *value == labgob::kFillOfLocals;
  if (is_local_pattern && IsAssignedPattern(at)) g_has_loaded_constant = true;
  if (threads::ModuleOf(at) != nullptr) return;  // a static variable is always initialised
  if (g_refills && IsRefilled(value, FrameOf(code).offset)) {
    std::memset(value, ByteInPlaceOf(*value), bytes);
    return;
  }
  g_pattern_read = {.trail = TrailFrom(code), .byte = *value};
  g_has_just_read_pattern = true;
  // A single byte often equals a pattern by chance. It counts only if it turns out to be a bool.
  if (kEachLoadIsARead && bytes > 1) {
    EmitSuspect(Suspect::Kind::kRead, g_pattern_read.trail,
                "reads an uninitialised value. Initialise each variable and field");
  }
}

extern "C" {

// labgob calls this when it encodes a field that holds a fill pattern.
void __sim_unset_field(const char* type, const char* field) {
  if (g_checked == nullptr || !std::exchange(g_has_just_read_pattern, false)) return;
  const Uninstrumented unwatched;
  const bool is_local = g_pattern_read.byte == labgob::kFillOfLocals;
  EmitSuspect(is_local ? Suspect::Kind::kLocalField : Suspect::Kind::kField, g_pattern_read.trail,
              absl::StrCat("sends or saves the field ", labgob::NameInSignature(type), "::", field,
                           ", which is uninitialised. Give it an initial value, such as `= 0`"));
}

// -fsanitize=bool calls this after the load of a bool that is neither 0 nor 1. A project may also link
// the sanitizer's own runtime, which then gets the call, too.
[[gnu::weak]] void __ubsan_handle_load_invalid_value(void* place, void* value) {
  constexpr char kWhat[] = "reads an uninitialised bool. Initialise each variable and field";
  if (g_checked != nullptr) {
    if (std::exchange(g_has_just_read_pattern, false)) {
      EmitSuspect(Suspect::Kind::kRead, g_pattern_read.trail, kWhat);
    } else {
      EmitSuspect(Suspect::Kind::kBoolRegister, TrailFrom(__builtin_return_address(0)), kWhat);
    }
  }
  static void* const real = dlsym(RTLD_NEXT, "__ubsan_handle_load_invalid_value");
  if (real != nullptr) reinterpret_cast<void (*)(void*, void*)>(real)(place, value);
}

}  // extern "C"
}  // namespace sim::races
