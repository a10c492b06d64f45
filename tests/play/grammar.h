// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps and conditions that a lab knows, and the reading of a step's words.
//
// A usage such as "elect SERVER [by SERVER...]" is both the help and the grammar of its step. Words
// in lower case stand for themselves. Three dots repeat a word, and the end may be optional.

#ifndef RAFTLAB_TESTS_PLAY_GRAMMAR_H_
#define RAFTLAB_TESTS_PLAY_GRAMMAR_H_

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "tests/play/names.h"
#include "tests/play/script.h"

namespace tests::play {

using Link = std::pair<NodeId, NodeId>;  // one direction

// The values for the placeholders of a usage.
struct Arguments {
  NodeId subject = 0;       // SERVER, CLIENT or MACHINE as the first argument
  Nodes nodes;              // the same in a later place, or with dots
  Words values;             // KEY, VALUE, COMMAND (not empty) and WORD (letters and digits)
  int number = 0;           // SLOT, TERM
  absl::Duration time;      // TIME
  MessagePattern message;   // MESSAGE
  std::vector<Link> links;  // LINKS

  Nodes NodesOr(const Nodes& otherwise) const { return nodes.empty() ? otherwise : nodes; }
};

struct Verb {
  std::string usage;
  std::string help;
  // Returns Misfit() if the step cannot happen in the present state.
  std::function<absl::Status(const Arguments&)> play;
};

inline absl::Status Misfit(const std::string& why) { return absl::FailedPreconditionError(why); }

struct Finding {
  bool holds = false;
  std::string fact;  // true in either case: "n0 is in term 3"
};

struct Condition {
  std::string usage;
  std::string help;
  std::function<Finding(const Arguments&)> check;
  bool is_about_given_value =
      false;  // it can hold only if an earlier step has given its first value
};

struct Vocabulary {
  std::vector<Verb> steps;
  std::vector<Verb> goals;  // they name a result, and so fit solutions that send other messages
  std::vector<Condition> conditions;
};

// A step that is ready to play. It points into the vocabulary.
struct Instruction {
  enum class Kind { kDo, kTry, kExpect, kStopIf };
  Kind kind = Kind::kDo;
  const Verb* verb = nullptr;            // of kDo and kTry
  const Condition* condition = nullptr;  // of the others
  bool is_negated = false;
  Arguments arguments;
  std::string reason;  // of kStopIf
};

// Returns InvalidArgument, with a sentence for the author of the scenario.
absl::StatusOr<Instruction> ParseStep(const Words& words, const Vocabulary& vocabulary,
                                      const Roster& roster);

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_GRAMMAR_H_
