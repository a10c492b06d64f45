// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvserver/lock.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "kvserver/design_choices.h"
#include "sim/sim.h"

namespace kvserver {
namespace {

void Pause() {
  const int64_t longest = kPauses.Between("millis", 10, 200);
  sim::SleepFor(
      absl::Milliseconds(kPauses.Flag("random") ? sim::Random::Int(10, longest) : longest));
}

}  // namespace

Lock::Lock(Clerk* clerk, std::string name)
    : clerk_(clerk), name_(std::move(name)), free_value_(kKey.OneOf("free", {"", "free"})) {}

void Lock::Acquire() {
  if (me_.empty() || kKey.Flag("new name each time")) me_ = absl::StrCat(sim::Random()());
  if (kReads.Flag("before Acquire") || !known_.clients.empty()) Read();
  while (known_.clients.empty() || known_.clients.front() != me_) {
    if (known_.clients.empty() || (kOrder.Flag("fair") && !IsInQueue())) {
      std::vector<std::string> longer = known_.clients;
      longer.push_back(me_);
      Write(std::move(longer));
    } else {
      Pause();
      Read();
    }
  }
}

void Lock::Release() {
  if (kReads.Flag("before Release")) Read();
  while (IsInQueue()) Write({known_.clients.begin() + 1, known_.clients.end()});
}

void Lock::Read() {
  const GetReply found = clerk_->Get(name_);
  known_ = {.clients = {}, .version = found.version};
  if (found.value != free_value_)
    known_.clients = absl::StrSplit(found.value, ' ', absl::SkipEmpty());
}

void Lock::Write(std::vector<std::string> clients) {
  const std::string value = clients.empty() ? free_value_ : absl::StrJoin(clients, " ");
  const Error error = clerk_->Put(name_, value, known_.version);
  if (error != Error::kOk || kReads.Flag("after a Put")) return Read();
  // Without the increment, the next Put tries the version of the last Get, and is refused once.
  const int64_t increment = kReads.Flag("counts its writes") ? 1 : 0;
  known_ = {.clients = std::move(clients), .version = known_.version + increment};
}

bool Lock::IsInQueue() const { return std::ranges::count(known_.clients, me_) > 0; }

}  // namespace kvserver
