// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/diagnosis/slow_work.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/cluster/guesses.h"
#include "tests/kvraft/diagnosis/inspection.h"

namespace tests::service {
namespace {

// A part of an operation.
struct Wait {
  Nanos length = 0;
  sim::Diagnosis diagnosis;
};

std::string Millis(Nanos time) {
  return absl::StrFormat("%.1f ms", static_cast<double>(time) / 1e6);
}

Nanos FirstApplyDuring(const CallJournal::Entry& call, const ApplyTimes& applies) {
  const auto times = applies.find(call.call.to);
  if (times == applies.end()) return sim::kNever;
  const auto first = std::ranges::lower_bound(times->second, call.arrived_at);
  return first != times->second.end() && *first <= call.answered_at ? *first : sim::kNever;
}

Wait WaitInServer(const CallJournal::Entry& call, const ApplyTimes& applies) {
  const Nanos length = call.answered_at - call.arrived_at;
  const Nanos applied = FirstApplyDuring(call, applies);
  const bool is_late_reply = applied != sim::kNever && 2 * (call.answered_at - applied) > length;
  const std::string reason = applied == sim::kNever ? "without applying an entry"
                                                    : Millis(call.answered_at - applied) +
                                                          " after it had received an entry";
  return {
      length,
      {.seen = {absl::StrFormat("n%d replied after %s, %s.", call.call.to, Millis(length), reason)},
       .step = is_late_reply ? clerk_guesses::kSlowHandler.Text() : "",
       .servers = {call.call.to},
       .traced_outputs = {call.reply_output}}};
}

Wait WaitInClerk(const CallJournal::Entry& next, Nanos since) {
  const Nanos length = next.call.sent_at - since;
  return {length,
          {.seen = {absl::StrFormat("Its clerk waited %s before it called n%d.", Millis(length),
                                    next.call.to)},
           .step = clerk_guesses::kSlowClerk.Text(),
           .servers = {next.call.from},
           .traced_outputs = {next.request_output}}};
}

}  // namespace

sim::Diagnosis DescribeSlowest(const CallJournal& journal, std::vector<ClientWork> work,
                               const ApplyTimes& applies) {
  Inquire({.is_explained = true});
  std::erase_if(work, [&](const ClientWork& it) {
    return it.returned == sim::kNever || !journal.Covers(it.began);
  });
  if (work.empty()) return {};
  const auto length_of = [](const ClientWork& it) { return it.returned - it.began; };
  std::ranges::stable_sort(work, {}, length_of);
  const ClientWork& slowest = work.back();
  const CallJournal::Entries calls = journal.Find(slowest.began, [&](const CallJournal::Entry& it) {
    return it.call.from == slowest.node && it.call.sent_at < slowest.returned;
  });

  std::vector<Wait> waits(1);
  Nanos since = slowest.began;
  for (const CallJournal::Entry* call : calls) {
    waits.push_back(WaitInClerk(*call, since));
    if (call->is_answered()) waits.push_back(WaitInServer(*call, applies));
    since = call->is_heard() ? call->heard_at : call->call.sent_at;
  }
  sim::Diagnosis diagnosis = std::ranges::max_element(waits, {}, &Wait::length)->diagnosis;
  diagnosis.seen = {absl::StrFormat("The slowest operation, %s, took %s. %s", slowest.name,
                                    Millis(length_of(slowest)),
                                    absl::StrJoin(diagnosis.seen, " "))};
  return diagnosis;
}

}  // namespace tests::service
