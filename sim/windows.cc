// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/windows.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sim/machine.h"

namespace sim {
namespace {

// The name needs no quotes in a shell.
std::string NameOfWindow(Windows::Kind kind, Place place, const Fiber& fiber) {
  constexpr const char* kKinds[] = {"start@", "lock@", "unlock@"};
  constexpr int kMostUnnamed = 6;
  std::string where = fiber.name;
  if (place.line > 0) {
    where = place.ToString();
  } else if (kind != Windows::Kind::kStart) {  // std::lock_guard tells no line
    absl::StrAppend(&where, ":", std::min(fiber.windows, kMostUnnamed));
  }
  const auto is_odd = [](char c) {
    return !absl::ascii_isalnum(static_cast<unsigned char>(c)) && c != '/' && c != '.' && c != ':';
  };
  std::ranges::replace_if(where, is_odd, '_');
  return kKinds[static_cast<size_t>(kind)] + where;
}

}  // namespace

bool Windows::Take(const Input& input) {
  if (input.kind == Input::Kind::kStop) stops_.emplace(input.method, input.id);
  if (input.kind != Input::Kind::kWindows) return input.kind == Input::Kind::kStop;
  is_on_ = input.id != 0;
  passed_.clear();
  stops_.clear();
  return true;
}

void Windows::Pass(Kind kind, Place place) {
  const races::Uninstrumented unwatched;
  Fiber* const self = CurrentFiber();
  const std::string name = NameOfWindow(kind, place, *self);
  ++self->windows;
  const uint64_t count = ++passed_[name];
  const bool stops = stops_.contains({name, count});
  self->machine->Emit(
      {.kind = Output::Kind::kWindow, .id = count, .has_extra = stops, .method = name});
  if (!stops) return;
  ++stopped_count_;
  // Counts begin with 1. A second stop with the count 0 renews this one until the next Input::kWindows.
  do {
    stopped_.WaitUntil(self->machine->clock() + kLongestStop, WaitKind::kSleep, place);
  } while (stops_.contains({name, 0}));
  --stopped_count_;
}

bool Windows::Resume() {
  if (!std::exchange(has_input_, false)) return false;
  stopped_.WakeAll();
  return true;
}

}  // namespace sim
