// Part of Raftlab, under the MIT License (see LICENSE).
//
// A guess at the place of a mistake. Each lab has all its guesses in one table, guesses.h:
//
//   inline constexpr Guess kNoCandidate{{kElectionTimer}, "It must expire in every role but leader."};
//
//   failure.diagnosis.step = kNoCandidate.Text();
//
// A beginner believes a guess. So a table has only guesses that the facts of the run make likely, and
// that the evidence does not show anyway. bench/evidence.py counts how often they are right.

#ifndef RAFTLAB_REPORT_GUESS_H_
#define RAFTLAB_REPORT_GUESS_H_

#include <array>
#include <span>
#include <string>
#include <string_view>

#include "sim/rule.h"

namespace sim {

struct Guess {
  // "the applier, or the constructor. The advice."
  std::string Text() const;

  // Parts of the student's code, named by their job. The second may be empty.
  std::array<std::string_view, 2> suspects;
  std::string_view advice = {};  // whole sentences, unless the rule says it all
};

// The guess for each violation of a rule whose diagnosis has none.
struct RuleGuess {
  const Rule& rule;
  Guess guess;
};

// A lab's cluster calls this when it begins. REQUIRES: the table is a constant.
void AddGuesses(std::span<const RuleGuess> table);

// Returns the rule's own `where`, or else the text of its guess in these tables, or "".
std::string GuessFor(const Rule& rule);

}  // namespace sim

#endif  // RAFTLAB_REPORT_GUESS_H_
