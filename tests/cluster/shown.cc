// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/shown.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "labgob/labgob.h"

namespace tests::shown {
namespace {

constexpr size_t kMostChars = 160;

}  // namespace

std::string Time(sim::Nanos moment) {
  return absl::StrFormat("%.3f s", static_cast<double>(moment) / 1e9);
}

std::string Name(std::string_view name) {
  std::string text(name.substr(0, kMostChars));
  std::ranges::replace_if(
      text, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return text;
}

std::string Fields(std::string_view bytes) {
  const absl::StatusOr<std::string> fields = labgob::Describe(bytes, kMostChars);
  return fields.ok() ? Name(*fields) : "\"" + Name(bytes) + "\"";
}

}  // namespace tests::shown
