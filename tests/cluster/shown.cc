// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/shown.h"

#include <algorithm>
#include <cctype>
#include <iterator>

#include "absl/strings/str_format.h"
#include "labgob/labgob.h"

namespace tests::shown {
namespace {

constexpr size_t kMostChars = 160;
constexpr std::string_view kEmptyValues[] = {": 0", ": false", ": \"\"", ": []", ": {}", ": none"};

// Leaves out the fields that are 0, false or empty. Texts in quotes stay as they are.
std::string WithoutEmptyFields(std::string_view text) {
  std::string kept;
  bool is_quoted = false;
  for (size_t at = 0; at < text.size(); ++at) {
    const std::string_view rest = text.substr(at);
    if (is_quoted && rest.front() == '\\') {
      kept += rest.substr(0, 2);
      ++at;
      continue;
    }
    if (rest.front() == '"') is_quoted = !is_quoted;
    const auto is_value = [rest](std::string_view value) {
      return rest.starts_with(value) && rest.find_first_of(",}", value.size()) == value.size();
    };
    const auto* const empty = std::ranges::find_if(kEmptyValues, is_value);
    const size_t name = kept.find_last_of("{ ") + 1;
    if (is_quoted || empty == std::end(kEmptyValues) || name == kept.size() ||
        std::isalpha(kept[name]) == 0) {
      kept += rest.substr(0, 1);
      continue;
    }
    kept.resize(name);
    at += empty->size() - 1;
    if (text.substr(at + 1).starts_with(", ")) {
      at += 2;
    } else if (kept.ends_with(", ")) {
      kept.resize(kept.size() - 2);
    }
  }
  return kept;
}

}  // namespace

std::string Time(sim::Nanos moment) {
  return absl::StrFormat("%.3f s", static_cast<double>(moment) / 1e9);
}

std::string Duration(absl::Duration measured) {
  constexpr absl::Duration kUnit = absl::Milliseconds(1);
  return absl::FormatDuration(absl::Trunc(measured + kUnit / 2, kUnit));
}

std::string Name(std::string_view name) {
  std::string text(name.substr(0, kMostChars));
  std::ranges::replace_if(
      text, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return text;
}

std::string Fields(std::string_view bytes) {
  const absl::StatusOr<std::string> fields = labgob::Describe(bytes, 8 * kMostChars);
  if (!fields.ok()) return "\"" + Name(bytes) + "\"";
  if (fields->size() <= kMostChars) return Name(*fields);
  const std::string kept = WithoutEmptyFields(*fields);
  return Name(kept) + (kept.size() > kMostChars ? "..." : "") +
         (kept != *fields ? " (without empty fields)" : "");
}

}  // namespace tests::shown
