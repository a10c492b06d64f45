// Part of Raftlab, under the MIT License (see LICENSE).
//
// The text of a scenario, divided into its header and its steps (docs/scenarios.md). The words of a
// step get their meaning later, from the lab's vocabulary (grammar.h).

#ifndef RAFTLAB_TESTS_PLAY_SCRIPT_H_
#define RAFTLAB_TESTS_PLAY_SCRIPT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "sim/strategy.h"

namespace tests::play {

inline constexpr int kFormatVersion = 1;
inline constexpr size_t kMostFileBytes = size_t{256} << 10;
inline constexpr size_t kMostLineBytes = 1000;
inline constexpr size_t kMostSteps = 1000;
inline constexpr int kMostServers = 9;
inline constexpr int kMostClients = 5;

using Words = std::vector<std::string>;

struct Step {
  int line = 0;      // in the file, from 1 on
  std::string text;  // as written, without its comment and the sentence of `stop if`
  Words words;
  std::string phase;                 // the last `say` before it
  std::string foreign_comment = {};  // a mark such as // that stands outside of quotes
};

// The random choices that a scenario was written for. They replace those of the command line.
struct FixedSeed {
  uint64_t seed = 1;
  sim::StrategyKind strategy = sim::StrategyKind::kMix;
};

// The moment of a test's run at which the scenario takes over.
struct Takeover {
  int line = 0;
  std::string test;
  absl::Duration at;
  std::string deviations;
  std::string stop_at;  // as in a replay of the test
};

// What the header may say in the scenarios of one lab.
struct Dialect {
  std::string lab;  // "2"
  Words stages;     // all of the lab, also those that a handout's lab.json does not have yet
  Words options;
  bool has_clients = false;
};

struct Script {
  std::string title;
  std::string stage;  // empty if the header names only the lab
  int servers = 3;
  int clients = 2;  // in a lab that has clients
  std::set<std::string> options;
  std::optional<FixedSeed> fixed_seed;  // of the line `seed` or `from`
  std::optional<Takeover> takeover;
  std::vector<Step> steps;
  bool is_graded = false;  // graded_scenario.h

  // The first mistake in the file. Line 0 stands for the file as a whole.
  absl::Status mistake;
  int line_of_mistake = 0;
};

Script ReadScript(const std::string& path, const Dialect& dialect);
// REQUIRES: the text has plain line ends and spaces.
Script ParseScript(const std::string& text, const Dialect& dialect);

// These return InvalidArgument, with a sentence for the author of the scenario.
absl::StatusOr<int> ParseNumber(const std::string& word, int least, int most);
absl::StatusOr<absl::Duration> ParseTime(const std::string& word, absl::Duration most);
// Is this word the unit of a time such as "100 ms"?
bool IsUnitOfTime(const std::string& word);
// `kind` is a noun such as "step". The sentence suggests the nearest known word, or lists all.
absl::Status UnknownWord(const std::string& kind, const std::string& word, const Words& known);

// If a line cannot be read, another language's comment in it is the likely cause.
absl::Status WithHintOnComments(const absl::Status& status, const Step& step);

// The first words of all lines that are no steps.
Words HeaderWords();

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_SCRIPT_H_
