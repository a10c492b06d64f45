// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/documents/submit_note.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/solution/source_set.h"
#include "runner/system/process.h"

namespace runner {
namespace {

constexpr char kSubmitSchema[] = "raftlab-submit-2";
constexpr char kFirstSubmitSchema[] = "raftlab-submit-1";

struct FirstSubmitNote {
  std::string compiler;
};
BOOST_DESCRIBE_STRUCT(FirstSubmitNote, (), (compiler))

bool IsCompilerRelease(const std::string& text) {
  constexpr size_t kLongest = 24;
  const std::string name = text.substr(0, text.find_last_not_of("0123456789.") + 1);
  return text.size() <= kLongest && (name == "g++ " || name == "clang++ ");
}

bool IsStageName(const std::string& text) {
  constexpr size_t kLongest = 8;
  return !text.empty() && text.size() <= kLongest && std::ranges::all_of(text, absl::ascii_isalnum);
}

}  // namespace

std::string CompilerRelease() {
#ifdef __clang__
  const char *const name = "clang++ ", *const option = "-dumpversion";
#else
  const char *const name = "g++ ", *const option = "-dumpfullversion";
#endif
  const auto version = OutputOf({CompilerPath(), option}, absl::Seconds(20));
  return version.ok() ? absl::StrCat(name, absl::StripAsciiWhitespace(*version)) : "";
}

std::string WriteSubmitNote(const SubmitNote& note) {
  return labgob::WriteDocument(kSubmitSchema, note);
}

SubmitNote ParseSubmitNote(std::string_view text) {
  constexpr size_t kMostStages = 64;
  SubmitNote note = labgob::ReadDocument<SubmitNote>(kSubmitSchema, text).value_or(SubmitNote());
  const auto first = labgob::ReadDocument<FirstSubmitNote>(kFirstSubmitSchema, text);
  if (first.ok()) note.compiler = first->compiler;
  if (!IsCompilerRelease(note.compiler)) note.compiler.clear();
  if (note.stages.size() > kMostStages || !std::ranges::all_of(note.stages, IsStageName))
    note.stages.clear();
  return note;
}

}  // namespace runner
