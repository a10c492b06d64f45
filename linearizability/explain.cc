// Part of Raftlab, under the MIT License (see LICENSE).

#include "linearizability/explain.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"

namespace linearizability {
namespace {

constexpr size_t kMostLines = 12;

bool IsBefore(const WitnessLine& x, const WitnessLine& y) {
  return x.return_ns && *x.return_ns < y.call_ns;
}

// Whether a third operation lies between x and y. Then the text need not mention this pair.
bool FollowsFromOthers(const std::vector<WitnessLine>& lines, const WitnessLine& x,
                       const WitnessLine& y) {
  for (const WitnessLine& z : lines) {
    if (IsBefore(x, z) && IsBefore(z, y)) return true;
  }
  return false;
}

bool HasEqualCalls(const std::vector<WitnessLine>& lines) {
  return std::ranges::any_of(lines, [&lines](const WitnessLine& line) {
    return std::ranges::count(lines, line.call, &WitnessLine::call) > 1;
  });
}

// Gives each operation a letter, so that a sentence can tell equal calls apart.
std::vector<WitnessLine> WithLetters(std::vector<WitnessLine> lines) {
  static_assert(kMostLines <= 'Z' - 'A');
  std::string letter = "A";
  for (WitnessLine& line : lines) {
    line.call = absl::StrCat(letter, " (", line.call, ")");
    line.description = absl::StrCat(letter, ": ", line.description);
    ++letter[0];
  }
  return lines;
}

}  // namespace

Finding ExplainWitness(const std::vector<WitnessLine>& lines) {
  if (lines.size() == 1) {
    return {absl::StrCat(lines[0].description, ", which no other operations can explain")};
  }
  Finding finding = {
      absl::StrCat("No order of these ", lines.size(),
                   " operations explains their results, with or without the others")};
  // If there are too many lines, show only the latest: the error is in the last answers.
  const size_t hidden = lines.size() - std::min(lines.size(), kMostLines);
  if (hidden > 0) finding.listing.push_back(absl::StrCat("  ", hidden, " earlier ones, and"));
  std::vector<WitnessLine> shown(lines.begin() + static_cast<ptrdiff_t>(hidden), lines.end());
  if (HasEqualCalls(shown)) shown = WithLetters(std::move(shown));
  for (const WitnessLine& line : shown)
    finding.listing.push_back(absl::StrCat("  ", line.description));
  if (hidden > 0) return finding;
  for (const WitnessLine& x : shown) {
    for (const WitnessLine& y : shown) {
      if (!IsBefore(x, y) || FollowsFromOthers(shown, x, y)) continue;
      finding.listing.push_back(absl::StrCat(x.call, " had returned before ", y.call, " began."));
    }
  }
  return finding;
}

}  // namespace linearizability
