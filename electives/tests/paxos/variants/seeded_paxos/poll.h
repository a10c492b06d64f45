// Part of Raftlab, under the MIT License (see LICENSE).
//
// One phase of a proposer: asks acceptors until the result is clear.

#ifndef RAFTLAB_PAXOS_POLL_H_
#define RAFTLAB_PAXOS_POLL_H_

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "paxos/choices.h"
#include "sim/channel.h"

namespace paxos {

class Poll {
 public:
  // Asks one acceptor, and waits. Returns its yes or no, or nothing. It may outlive the poll.
  using Question = std::function<std::optional<bool>(int acceptor)>;

  Poll(const SlotChoices& choices, std::vector<int> acceptors, size_t majority, Question question);

  // Returns the acceptors that have said yes, or nothing if they are no majority.
  std::optional<std::set<int>> Run();

 private:
  struct Answer {
    int acceptor = 0;
    std::optional<bool> yes;  // nothing: the call has failed
  };

  void Ask(int acceptor);
  void AskMore(size_t count);
  // Goes on after a time without an answer. Returns false if there is nobody left to ask.
  bool EndSilence();
  bool IsOver() const;
  // True if the proposer stops because the acceptors that it still counts on are too few.
  bool IsLost() const;

  const SlotChoices& choices_;
  const std::vector<int> acceptors_;
  const size_t majority_;
  const Question question_;
  const std::shared_ptr<sim::Channel<Answer>> answers_;
  size_t asked_ = 0;
  int repeats_ = 0;
  std::set<int> yes_;
  std::set<int> answered_;
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_POLL_H_
