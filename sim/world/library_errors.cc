// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/library_errors.h"

#include <cstdlib>
#include <cstring>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

namespace sim {
namespace {

// Turns "T& std::vector<T, A>::front() [with T = int]" into "std::vector::front".
std::string WithoutTemplates(const std::string& function) {
  std::string name;
  int depth = 0;
  for (const char c : function) {
    if (depth == 0 && c == '(') break;
    if (c == '<') ++depth;
    if (depth == 0) name += c;
    if (depth > 0 && c == '>') --depth;
  }
  // The return type comes first, and clang writes its & or * next to the name.
  name.erase(0, name.rfind(' ') + 1);
  name.erase(0, name.find_first_not_of("&*"));
  return absl::StrReplaceAll(name, {{"__cxx11::", ""}, {"basic_", ""}});
}

}  // namespace

std::string DescribeBadIndex(const std::string& function, size_t index, size_t size) {
  // A huge index is a negative number that was converted to size_t.
  return absl::StrFormat("used an index out of range in %s: the index is %d, and the size is %d",
                         WithoutTemplates(function), static_cast<ptrdiff_t>(index), size);
}

std::string DescribeLibraryAssertion(const std::string& function, const std::string& condition) {
  if (absl::StrContains(condition, "_M_is_engaged")) {
    return "used the value of an empty std::optional. Check has_value() first, including on the "
           "result of an RPC, which may get no reply";
  }
  const std::string name = WithoutTemplates(function);
  if (NeedsAnItem(condition))
    return absl::StrCat("called ", name, " on an empty container. Check empty() first");
  const bool is_about_pointer =
      absl::StrContains(condition, "nullptr") || absl::StrContains(condition, "pointer()");
  if (is_about_pointer)
    return "used a null pointer: a std::unique_ptr or std::shared_ptr that owns no object";
  if (name.ends_with("operator[]")) return absl::StrCat("used an index out of range in ", name);
  return absl::StrCat("called ", name, ", whose precondition ",
                      absl::StrReplaceAll(condition, {{"__", ""}}), " does not hold");
}

bool NeedsAnItem(const std::string& condition) { return absl::StrContains(condition, "empty()"); }

// Such as "vector::_M_range_check: __n (which is 5) >= this->size() (which is 3)".
std::optional<BadIndex> BadIndexIn(const std::string& what) {
  const size_t first = what.find("(which is ");
  const size_t second = what.rfind("(which is ");
  if (first == second) return std::nullopt;
  const auto number_at = [&what](size_t at) {
    return std::strtoull(&what[at + std::strlen("(which is ")], nullptr, 10);
  };
  return BadIndex{static_cast<int64_t>(number_at(first)), number_at(second)};
}

std::optional<std::string> DescribeOutOfRange(const std::string& what) {
  const std::optional<BadIndex> access = BadIndexIn(what);
  if (!access.has_value()) return std::nullopt;
  const std::string function =
      absl::StrReplaceAll(what.substr(0, what.find(": ")), {{"_M_range_check", "at"}});
  return DescribeBadIndex("std::" + function, static_cast<size_t>(access->index), access->size);
}

std::string DescribeAbort(const std::string& printed) {
  // Abseil prints this, and then the status, just before it aborts.
  constexpr absl::string_view kBadStatusOr = "Attempting to fetch value instead of handling error ";
  const absl::string_view text = absl::StripTrailingAsciiWhitespace(printed);
  if (const size_t at = text.rfind(kBadStatusOr); at != text.npos) {
    return absl::StrCat("used the value of a StatusOr that holds an error (",
                        absl::StrReplaceAll(text.substr(at + kBadStatusOr.size()), {{"\n", " "}}),
                        "). Check ok() first");
  }
  if (text.empty()) return "called abort()";
  return absl::StrCat("called abort(). The last line that any server printed was: ",
                      text.substr(text.rfind('\n') + 1));  // npos + 1 is 0
}

}  // namespace sim
