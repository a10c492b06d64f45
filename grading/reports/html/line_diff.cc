// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/html/line_diff.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <unordered_map>

namespace grading {
namespace {

// A line that both texts have. Equal lines have the same `id`.
struct SharedLine {
  int index = 0;
  int id = 0;
};

std::string_view WithoutIndentation(std::string_view line) {
  const size_t first = line.find_first_not_of(" \t");
  return first == line.npos ? std::string_view()
                            : line.substr(first, line.find_last_not_of(" \t") + 1 - first);
}

// The textbook's table: the cell (i, k) has the length of the best match of the two rests.
void MatchByTable(std::span<const SharedLine> before, std::span<const SharedLine> after,
                  std::vector<int>* matches) {
  constexpr size_t kMostCells = 16'000'000;  // so a length fits into 16 bits
  const size_t width = after.size() + 1;
  if ((before.size() + 1) * width > kMostCells) return;
  std::vector<uint16_t> table((before.size() + 1) * width);
  for (size_t i = before.size(); i-- > 0;) {
    uint16_t* const row = &table[i * width];
    const uint16_t* const below = row + width;
    for (size_t k = after.size(); k-- > 0;) {
      row[k] = before[i].id == after[k].id ? below[k + 1] + 1 : std::max(below[k], row[k + 1]);
    }
  }
  for (size_t i = 0, k = 0; i < before.size() && k < after.size();) {
    if (before[i].id == after[k].id) {
      (*matches)[after[k++].index] = before[i++].index;
    } else if (table[(i + 1) * width + k] >= table[i * width + k + 1]) {
      ++i;
    } else {
      ++k;
    }
  }
}

}  // namespace

std::vector<std::string_view> SplitLines(std::string_view text) {
  std::vector<std::string_view> lines;
  size_t begin = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\n' && text[i] != '\r') continue;
    lines.push_back(text.substr(begin, i - begin));
    if (text.substr(i, 2) == "\r\n") ++i;
    begin = i + 1;
  }
  if (begin < text.size()) lines.push_back(text.substr(begin));
  return lines;
}

std::vector<int> MatchLines(const std::vector<std::string_view>& before,
                            const std::vector<std::string_view>& after) {
  // Most lines are in only one of the texts. Without them, the table is small.
  std::unordered_map<std::string_view, int> ids(before.size());
  std::vector<SharedLine> old_lines, new_lines;
  old_lines.reserve(before.size());
  for (int i = 0; i < std::ssize(before); ++i) {
    old_lines.push_back({i, ids.try_emplace(WithoutIndentation(before[i]), i).first->second});
  }
  std::vector<bool> is_shared(before.size());
  for (int i = 0; i < std::ssize(after); ++i) {
    const auto found = ids.find(WithoutIndentation(after[i]));
    if (found == ids.end()) continue;
    new_lines.push_back({i, found->second});
    is_shared[found->second] = true;
  }
  std::erase_if(old_lines, [&](const SharedLine& it) { return !is_shared[it.id]; });

  std::vector<int> matches(after.size(), kNewLine);
  std::span<const SharedLine> old_rest = old_lines, new_rest = new_lines;
  const auto both_go_on = [&] { return !old_rest.empty() && !new_rest.empty(); };
  while (both_go_on() && old_rest.front().id == new_rest.front().id) {
    matches[new_rest.front().index] = old_rest.front().index;
    old_rest = old_rest.subspan(1);
    new_rest = new_rest.subspan(1);
  }
  while (both_go_on() && old_rest.back().id == new_rest.back().id) {
    matches[new_rest.back().index] = old_rest.back().index;
    old_rest = old_rest.first(old_rest.size() - 1);
    new_rest = new_rest.first(new_rest.size() - 1);
  }
  MatchByTable(old_rest, new_rest, &matches);
  return matches;
}

}  // namespace grading
