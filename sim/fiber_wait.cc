// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/fiber_wait.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace sim {
namespace {

// Names the thing that a fiber waits for, but not the fiber that holds it.
std::string WaitText(WaitKind kind) {
  switch (kind) {
    case WaitKind::kNone:
      return "is ready to run";
    case WaitKind::kMutex:
      return "waits for a mutex";
    case WaitKind::kCondVar:
      return "waits for a condition variable";
    case WaitKind::kSend:
      return "waits for room in a channel";
    case WaitKind::kReceive:
      return "waits for a value from a channel";
    case WaitKind::kSleep:
      return "sleeps";
    case WaitKind::kCall:
      return "waits for the reply to a remote call";
    case WaitKind::kJudge:
      return "waits for the service above it";
    case WaitKind::kJoin:
      return "waits to join a thread";
    case WaitKind::kTimedLock:
      return "tries to lock a mutex";
    case WaitKind::kSignal:
      return "waits for a future, a semaphore, a latch, a barrier or an atomic";
    case WaitKind::kFirstUse:
      return "waits for another fiber's call_once or static initialiser";
  }
  return "waits";
}

}  // namespace

std::string FiberWait::Predicate(bool with_time) const {
  std::string text = WaitText(self.waits);
  if (self.waits == WaitKind::kNone) return text;
  absl::StrAppend(&text, ", at ", self.place);
  if (with_time) absl::StrAppendFormat(&text, ", for %.3f s", static_cast<double>(waited) / 1e9);
  if (held_at.empty()) return text;
  absl::StrAppendFormat(&text, "; \"%s\" has held it since %s, and %s", holder.fiber, held_at,
                        WaitText(holder.waits));
  if (!holder.place.empty()) absl::StrAppend(&text, " at ", holder.place);
  return text;
}

std::string FiberWait::Describe(bool with_time) const {
  return absl::StrCat("\"", self.fiber, "\" ", Predicate(with_time));
}

std::vector<std::string> FiberWait::Places() const {
  std::vector<std::string> places = {self.place, held_at, holder.place};
  std::erase(places, "");
  return places;
}

}  // namespace sim
