// Part of Raftlab, under the MIT License (see LICENSE).

#include "courier.h"

#include <utility>

namespace raft {

void Courier::Run() {
  while (true) {
    for (ApplyMsg& message : TakeMessages()) channel_.Send(std::move(message));
  }
}

void Courier::AnswerRead(std::string id, int64_t index) {
  ApplyMsg answer{.kind = ApplyMsg::Kind::kRead, .index = index, .data = std::move(id)};
  if (node_.design.answers_after_entries.Make()) {
    answers_.push_back(std::move(answer));
    node_.deliverable.WakeAll();
  } else {
    sim::Go("answer", [this, answer] { channel_.Send(answer); });
  }
}

std::vector<ApplyMsg> Courier::TakeMessages() {
  sim::MutexLock lock(&node_.mutex);
  const auto has_steps = [this] { return node_.delivered < node_.state.commit; };
  if (!has_steps() && answers_.empty()) {
    node_.deliverable.Wait(&node_.mutex, [&] { return has_steps() || !answers_.empty(); });
    const absl::Duration delay = node_.design.apply_delay.Make();
    if (delay > absl::ZeroDuration()) sim::CondVar().WaitFor(&node_.mutex, delay);
  }
  std::vector<ApplyMsg> messages;
  const int64_t most = node_.design.most_applied.Make();
  while (has_steps() && std::ssize(messages) < most) messages.push_back(TakeStep());
  for (ApplyMsg& answer : std::exchange(answers_, {})) messages.push_back(std::move(answer));
  node_.disk.AwaitAll();
  return messages;
}

ApplyMsg Courier::TakeStep() {
  using enum ApplyMsg::Kind;
  const Journal& journal = node_.state.journal;
  if (const Position base = journal.covered(); node_.delivered < base.index) {
    node_.delivered = base.index;
    return {.kind = kSnapshot,
            .index = base.index,
            .term = base.term,
            .data = WithoutMembers(journal.snapshot())};
  }
  const LogEntry& entry = journal.At(++node_.delivered);
  const bool is_noop = entry.is_noop || entry.command == kNothing;
  return {.kind = is_noop || MembersIn(entry.command).has_value() ? kNoop : kCommand,
          .index = node_.delivered,
          .term = entry.term,
          .data = is_noop ? "" : entry.command};
}

}  // namespace raft
