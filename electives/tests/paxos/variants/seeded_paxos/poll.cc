// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/poll.h"

#include <utility>

#include "sim/sim.h"

namespace paxos {

Poll::Poll(const SlotChoices& choices, std::vector<int> acceptors, size_t majority,
           Question question)
    : choices_(choices),
      acceptors_(std::move(acceptors)),
      majority_(majority),
      question_(std::move(question)),
      answers_(std::make_shared<sim::Channel<Answer>>(acceptors_.size() * (choices.repeats + 1))) {}

std::optional<std::set<int>> Poll::Run() {
  using enum SlotChoices::Asking;
  AskMore(choices_.asking == kAll ? acceptors_.size() : choices_.asking == kInTurn ? 1 : majority_);
  while (!IsOver()) {
    const std::optional<Answer> answer = answers_->ReceiveFor(choices_.patience);
    if (!answer.has_value()) {
      if (IsLost() || !EndSilence()) break;
      continue;
    }
    answered_.insert(answer->acceptor);
    if (answer->yes == true) yes_.insert(answer->acceptor);
    if (answer->yes == false && choices_.gives_up_at_once) break;
    if (answer->yes != true && IsLost()) break;
    if (!IsOver() && (choices_.asking == kInTurn || answer->yes != true)) AskMore(1);
  }
  if (yes_.size() < majority_) return std::nullopt;
  return yes_;
}

bool Poll::IsOver() const {
  if (answered_.size() == acceptors_.size()) return true;
  const bool waits = choices_.waits_for_all && choices_.asking != SlotChoices::Asking::kMajority;
  return !waits && yes_.size() >= majority_;
}

bool Poll::IsLost() const {
  // A proposer that asks in turn has given up on each acceptor that it has passed.
  const size_t passed = choices_.asking == SlotChoices::Asking::kInTurn ? asked_ : answered_.size();
  return choices_.stops_when_lost && yes_.size() + acceptors_.size() - passed < majority_;
}

bool Poll::EndSilence() {
  if (asked_ < acceptors_.size()) {
    AskMore(choices_.asking == SlotChoices::Asking::kInTurn ? 1 : acceptors_.size());
    return true;
  }
  if (yes_.size() >= majority_ || repeats_++ == choices_.repeats) return false;
  for (const int acceptor : acceptors_) {
    if (!answered_.contains(acceptor)) Ask(acceptor);
  }
  return true;
}

void Poll::AskMore(size_t count) {
  for (; count > 0 && asked_ < acceptors_.size(); --count) Ask(acceptors_[asked_++]);
}

void Poll::Ask(int acceptor) {
  sim::Go("question",
          [acceptor, question = question_, answers = answers_, has_timer = choices_.has_timer] {
            const std::optional<bool> yes = question(acceptor);
            if (yes.has_value() || !has_timer) answers->Send({.acceptor = acceptor, .yes = yes});
          });
}

}  // namespace paxos
