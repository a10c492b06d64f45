// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/tables/numbers.h"

#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "grading/tables/patterns.h"
#include "grading/tables/text.h"

namespace grading {

std::optional<double> ParseNumber(std::string_view text) {
  constexpr size_t kLongest = 40;
  constexpr char kPlain[] = R"([-+]?(\d+[.,]?\d*|[.,]\d+)(e[-+]\d\d)?)";
  constexpr char kGrouped[] = R"([-+]?\d{1,3}([., '])\d{3}(\1\d{3})*[.,]\d+)";
  constexpr char kAmbiguous[] = R"([-+]?[1-9][.,]000)";
  std::string number = absl::StrReplaceAll(Trimmed(Folded(text)),
                                           {{"\u2212", "-"}, {"\u2013", "-"}, {"\u2019", "'"}});
  if (number.starts_with('(') && number.ends_with(')')) {
    number = "-" + number.substr(1, number.size() - 2);
  }
  absl::StrReplaceAll({{"- ", "-"}, {"+ ", "+"}}, &number);
  if (number.size() > kLongest || !MatchWhole(kAmbiguous, number).empty()) return std::nullopt;
  const MatchGroups parts = MatchWhole(kGrouped, number);
  if (!parts.empty()) {
    const char thousands = parts[1][0];
    if (thousands == number[number.find_last_of(".,")]) return std::nullopt;
    std::erase(number, thousands);
  }
  double value = 0;
  if (MatchWhole(kPlain, number).empty() ||
      !absl::SimpleAtod(absl::StrReplaceAll(number, {{",", "."}}), &value)) {
    return std::nullopt;
  }
  return value;
}

}  // namespace grading
