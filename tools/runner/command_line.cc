// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/command_line.h"

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "runner/names.h"

namespace grading {
namespace {

std::vector<std::string> OptionNames(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  return names;
}

}  // namespace

absl::Status OptionError(const CLI::App& command, const CLI::ParseError& error) {
  const std::string help = absl::StrCat("; `./lab ", command.get_name(), " --help` shows all.");
  const std::vector<std::string> rest = command.remaining();
  if (rest.empty()) {
    // CLI11 says "--seed: 1 required TEXT missing".
    const std::string what = error.what();
    const size_t colon = what.find(": 1 required");
    const std::string why =
        colon == std::string::npos ? what : what.substr(0, colon) + " needs a value";
    return absl::InvalidArgumentError(why + help);
  }
  const std::string word = rest.front().substr(0, rest.front().find('='));
  if (!word.starts_with('-')) {
    return absl::InvalidArgumentError(absl::StrCat(word, " is an unexpected argument", help));
  }
  const std::string nearest = Nearest(word, OptionNames(command));
  return absl::InvalidArgumentError(
      absl::StrCat(command.get_name(), " has no option ", word,
                   nearest.empty() ? "" : "; the nearest is " + nearest, help));
}

}  // namespace grading
