// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/accidents.h"

#include "absl/strings/str_format.h"

namespace tests::play {

std::vector<std::string> WarningsAbout(const Step& step, const Instruction& instruction,
                                       const Roster& roster, const std::set<std::string>& given) {
  std::vector<std::string> warnings;
  if (!step.foreign_comment.empty()) {
    warnings.push_back(
        absl::StrFormat("%s begins no comment, so it and the words after it count as values. Begin "
                        "a comment with #.",
                        step.foreign_comment));
  }
  if (instruction.condition == nullptr) return warnings;
  const Arguments& arguments = instruction.arguments;
  if (instruction.is_negated && arguments.nodes.size() > 1) {
    warnings.push_back(
        absl::StrFormat("with `not`, this holds as soon as the condition is false for one of %s. "
                        "For \"none of them\", "
                        "write a line for each server.",
                        roster.NamesOf(arguments.nodes)));
  }
  if (instruction.condition->is_about_given_value && !given.contains(arguments.values.front())) {
    warnings.push_back(absl::StrFormat(
        "no earlier step has given \"%s\" to a server. Letter case matters in values.",
        arguments.values.front()));
  }
  return warnings;
}

}  // namespace tests::play
