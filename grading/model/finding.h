// Part of Raftlab, under the MIT License (see LICENSE).
//
// A finding is a sentence about a submission, with its reader and its stages.

#ifndef RAFTLAB_GRADING_MODEL_FINDING_H_
#define RAFTLAB_GRADING_MODEL_FINDING_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "labgob/enum_names.h"

namespace grading {

// The bytes of a text that are the name of a test.
struct TestMention {
  uint64_t offset = 0;
  uint64_t length = 0;

  bool operator==(const TestMention&) const = default;
};
BOOST_DESCRIBE_STRUCT(TestMention, (), (offset, length))

// Who may read a finding. The staff read all of them.
enum class Audience { kStaff, kStudent };
inline constexpr std::string_view kAudienceNames[] = {"staff", "student"};

// kStaff, unless finding.cc declares the kind public.
Audience AudienceOfKind(std::string_view kind);

// Something about the submission that a person should read.
struct Finding {
  enum class Severity {
    kNote,     // harmless: a file that was left out
    kWarning,  // somebody should look: a symbolic link, a forbidden word in the code
    kError,    // the submission could not be graded, in part or at all: a missing file, no archive
  };
  Severity severity = Severity::kNote;
  std::string kind;  // one word for programs: "missing-file", "symlink", "build", "attack"
  std::string text;  // one sentence for people
  std::vector<std::string> stages = {};  // that it concerns; they name its assignments
  // In the order of the text. Only a stored result has them, so that a dropped test's name can be removed.
  std::vector<TestMention> mentions = {};
  Audience audience = AudienceOfKind(kind);

  void AppendTestName(const std::string& test) {
    mentions.push_back({text.size(), test.size()});
    text += test;
  }

  bool operator==(const Finding&) const = default;
};

BOOST_DESCRIBE_STRUCT(Finding, (), (severity, kind, text, stages, mentions, audience))

// In the order of the enum.
inline constexpr std::string_view kSeverityNames[] = {"note", "warning", "error"};
constexpr std::string_view SeverityName(Finding::Severity severity) {
  return kSeverityNames[static_cast<size_t>(severity)];
}

}  // namespace grading

template <>
struct labgob::EnumNames<grading::Finding::Severity> {
  static constexpr const auto& names = grading::kSeverityNames;
};

template <>
struct labgob::EnumNames<grading::Audience> {
  static constexpr const auto& names = grading::kAudienceNames;
};

#endif  // RAFTLAB_GRADING_MODEL_FINDING_H_
