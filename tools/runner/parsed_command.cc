// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/parsed_command.h"

#include <cstdlib>

#include <CLI/CLI.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

namespace grading {

bool IsParseOnly() { return std::getenv("RAFTLAB_PARSE_ONLY") != nullptr; }

std::string ParsedCommandText(const CLI::App& command) {
  std::string text;
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& value : option->results()) {
      absl::StrAppend(&text, option->get_name(), " ", absl::CEscape(value), "\n");
    }
  }
  return text;
}

}  // namespace grading
