// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/submit_note.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/sdk.h"
#include "runner/system/process.h"

namespace grading {
namespace {

constexpr char kSubmitSchema[] = "raftlab-submit-1";

struct SubmitNote {
  std::string compiler;
};
BOOST_DESCRIBE_STRUCT(SubmitNote, (), (compiler))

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

std::string WriteSubmitNote(const std::string& compiler) {
  return labgob::WriteDocument(kSubmitSchema, SubmitNote{compiler});
}

std::string CompilerInSubmitNote(std::string_view note) {
  constexpr size_t kLongest = 24;
  const auto read = labgob::ReadDocument<SubmitNote>(kSubmitSchema, note);
  if (!read.ok() || read->compiler.size() > kLongest) return "";
  const std::string& compiler = read->compiler;
  const std::string name = compiler.substr(0, compiler.find_last_not_of("0123456789.") + 1);
  return name == "g++ " || name == "clang++ " ? compiler : "";
}

}  // namespace grading
