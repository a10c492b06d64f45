// Part of Raftlab, under the MIT License (see LICENSE).
//
// Formats the lines of sim::Log. Abseil checks a format at compile time only with clang. With g++, a
// mismatch would silently give an empty line.

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/types/span.h"
#include "sim/entry.h"
#include "sim/machine.h"
#include "sim/races/detector.h"
#include "sim/sim.h"
#include "sim/threads/places.h"

namespace sim::internal {
namespace {

using LogArguments = absl::Span<const absl::FormatArg>;

bool FormatAccepts(absl::string_view format, LogArguments args) {
  std::string ignored;
  return absl::FormatUntyped(&ignored, absl::UntypedFormatSpec(format), args);
}

// Returns "" for an absl::ParsedFormat, which was checked when it was made. Abseil has no public getter.
absl::string_view TextOfFormat(const absl::UntypedFormatSpec& format) {
  const auto& spec = absl::str_format_internal::UntypedFormatSpecImpl::Extract(format);
  return spec.has_parsed_conversion() ? "" : spec.str();
}

// Abseil ignores surplus arguments, as in Log(topic, "term {}", term).
bool LeavesArgumentUnused(absl::string_view format, LogArguments args) {
  const bool has_few_conversions = std::ranges::count(format, '%') < std::ssize(args);
  return !format.empty() && has_few_conversions &&
         FormatAccepts(format, args.first(args.size() - 1));
}

const char* ConversionFor(const absl::FormatArg& argument) {
  for (const char* conversion : {"%d", "%s", "%f", "%p"}) {
    if (FormatAccepts(conversion, {argument})) return conversion;
  }
  return "another conversion";
}

// Finds the first conversion that Abseil refuses, by trying longer and longer parts of the format.
std::string DescribeMismatch(absl::string_view format, LogArguments args) {
  size_t used = 0;
  for (size_t begin = format.find('%'); begin != format.npos;) {
    const size_t letter = format.find_first_not_of("0123456789$*.-+ #hljztLq", begin + 1);
    if (letter == format.npos) return "write %% for a percent sign";
    const absl::string_view conversion = format.substr(begin, letter + 1 - begin);
    if (conversion != "%%") used += 1 + std::ranges::count(conversion, '*');
    if (!FormatAccepts(format.substr(0, letter + 1), args)) {
      if (used > args.size()) return absl::StrCat(conversion, " has no argument");
      return absl::StrCat("argument ", used, " needs ", ConversionFor(args[used - 1]), ", not ",
                          conversion);
    }
    begin = format.find('%', letter + 1);
  }
  if (used >= args.size()) return "an argument is unused";
  return absl::StrCat("add ", ConversionFor(args[used]), " for argument ", used + 1);
}

}  // namespace

void LogFormatted(Topic topic, const absl::UntypedFormatSpec& format,
                  std::initializer_list<absl::FormatArg> args) {
  const absl::string_view text = TextOfFormat(format);
  std::string line;
  const bool is_formatted = absl::FormatUntyped(&line, format, args);
  if (is_formatted && !LeavesArgumentUnused(text, args)) return LogLine(topic, std::move(line));
  const Entry entry;
  const races::Uninstrumented unwatched;
  const std::string place = CurrentFiber() == nullptr ? "" : threads::PlaceOfCaller().ToString();
  const std::string complaint = absl::StrCat("wrong sim::Log format", place.empty() ? "" : " at ",
                                             place, ": ", DescribeMismatch(text, args));
  LogLine(topic, absl::StrCat(is_formatted ? line : text, " (", complaint, ")"));
  // Too many warnings would end the run, and a log must never change it.
  constexpr size_t kMostWarnings = 3;
  static auto* const warned = new std::set<std::string>;
  if (warned->size() < kMostWarnings && warned->emplace(text).second)
    Machine::Current()->Warn(
        Warning{.kind = Warning::Kind::kLogFormat, .place = place, .text = complaint});
}

}  // namespace sim::internal
