// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/source_quote.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "sim/world/symbolize.h"

namespace sim {
namespace {

namespace fs = std::filesystem;

// A known bug keeps its sources beside its shared object. ./lab names the folder of all other sources.
std::string TextOfLine(const std::string& path, int number) {
  const bool is_loaded = ModuleOfServers() != ".";
  const fs::path program = is_loaded ? ModuleOfServers() : "/proc/self/exe";
  const char* const root = std::getenv("RAFTLAB_ROOT");
  const fs::path source =
      (is_loaded ? program.parent_path() : fs::path(root != nullptr ? root : ".")) / path;
  std::error_code ignored;
  if (fs::last_write_time(source, ignored) > fs::last_write_time(program, ignored)) return "";
  std::ifstream file(source);
  std::string text;
  for (int line = 0; line < number; ++line) {
    if (!std::getline(file, text)) return "";
  }
  return text;
}

}  // namespace

std::vector<std::string> PlacesIn(const std::string& statement) {
  std::vector<std::string> places;
  for (size_t at = statement.find(" ("); at != statement.npos; at = statement.find(" (", at + 1)) {
    const size_t begin = at + 2;
    places.push_back(statement.substr(begin, statement.find(')', begin) - begin));
  }
  return places;
}

void QuoteSource(VariableEvidence* evidence) {
  constexpr size_t kLongestQuote = 90;
  if (evidence->places.empty()) return;
  const std::string& place = evidence->places.front();
  const size_t colon = place.rfind(':');
  int number = 0;
  if (!absl::SimpleAtoi(place.substr(colon + 1), &number)) return;
  const std::string text = TextOfLine(place.substr(0, colon), number);
  std::string quote(absl::StripAsciiWhitespace(text).substr(0, kLongestQuote));
  if (quote.empty()) return;
  std::ranges::replace_if(quote, std::not_fn(absl::ascii_isprint), '?');
  const auto names_it = [statement = "(" + place + ")"](const std::string& line) {
    return absl::StrContains(line, statement);
  };
  for (ReportSection& section : evidence->sections) {
    const auto line = std::ranges::find_if(section.lines, names_it);
    if (section.kind != ReportSection::Kind::kWrites || line == section.lines.end()) continue;
    section.lines.insert(line + 1, "    | " + quote);
    return;
  }
}

}  // namespace sim
