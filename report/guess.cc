// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/guess.h"

#include <map>

namespace sim {
namespace {

// By the id of the rule. Each run is a process of its own.
std::map<std::string_view, const Guess*>& GuessesOfRun() {
  static auto* const guesses = new std::map<std::string_view, const Guess*>;
  return *guesses;
}

}  // namespace

std::string Guess::Text() const {
  std::string text(suspects[0]);
  if (!suspects[1].empty()) text.append(", or ").append(suspects[1]);
  text += '.';
  if (!advice.empty()) text.append(" ").append(advice);
  return text;
}

void AddGuesses(std::span<const RuleGuess> table) {
  for (const RuleGuess& row : table) GuessesOfRun()[row.rule.id] = &row.guess;
}

std::string GuessFor(const Rule& rule) {
  const auto found = GuessesOfRun().find(rule.id);
  if (!rule.where.empty() || found == GuessesOfRun().end()) return std::string(rule.where);
  return found->second->Text();
}

}  // namespace sim
