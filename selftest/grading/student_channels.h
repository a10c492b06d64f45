// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each format in which a student may get a grade. A course may use any one of them alone.

#ifndef RAFTLAB_SELFTEST_GRADING_STUDENT_CHANNELS_H_
#define RAFTLAB_SELFTEST_GRADING_STUDENT_CHANNELS_H_

#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "grading/reports/exports/feedback.h"
#include "grading/reports/exports/mail.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/html/html_reports.h"

namespace grading {

// The text of the first student's mail, without its attachment.
inline std::string TextOfFirstMail(const ClassGrades& grades, const ViewOptions& view) {
  Remarks ignored;
  const MailOptions options = {.from = "staff@example.edu", .domain = "example.edu", .view = view};
  const std::vector<std::string> blocks =
      absl::StrSplit(Mailbox(grades, options, &ignored).value(), "\n\n");
  std::string text;
  absl::Base64Unescape(blocks.at(2),
                       &text);  // after the headers of the message and of its first part
  return text;
}

// By format, what the class's first student reads about stage 2A.
inline std::map<std::string, std::string> ChannelsOf(const ClassGrades& grades,
                                                     const SecretSeeds& secret_seeds = {}) {
  const ViewOptions options = {.stages = {"2A"}, .secret_seeds = secret_seeds};
  const StudentView view(grades.grades.at(0), options);
  const std::string outputs = GithubClassroomOutputs(view);
  std::string github;
  absl::Base64Unescape(outputs.substr(outputs.find('=') + 1), &github);
  return {{"html", StudentHtml(view)},
          {"mail", TextOfFirstMail(grades, options)},
          {"moodle", Feedback(view)},
          {"gradescope", GradescopeResults(view, {})},
          {"autolab", AutolabOutput(view)},
          {"prairielearn", PrairieLearnResults(view)},
          {"github", github},
          {"classroom50", Classroom50Result(view, R"({"classroom":"","submission":""})").value()}};
}

inline void ExpectInEachChannel(const ClassGrades& grades, const std::string& part) {
  for (const auto& [channel, text] : ChannelsOf(grades))
    EXPECT_NE(text.find(part), text.npos) << channel << " lacks: " << part;
}

inline void ExpectInNoChannel(const ClassGrades& grades, const std::string& part) {
  for (const auto& [channel, text] : ChannelsOf(grades))
    EXPECT_EQ(text.find(part), text.npos) << channel << " has: " << part;
}

}  // namespace grading

#endif  // RAFTLAB_SELFTEST_GRADING_STUDENT_CHANNELS_H_
