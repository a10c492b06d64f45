// Part of Raftlab, under the MIT License (see LICENSE).
//
// A message for each student, with the points and the report.

#ifndef RAFTLAB_GRADING_REPORTS_EXPORTS_MAIL_H_
#define RAFTLAB_GRADING_REPORTS_EXPORTS_MAIL_H_

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "grading/model/grade.h"
#include "grading/reports/graded_source.h"
#include "grading/reports/student_view.h"
#include "grading/tables/text.h"

namespace grading {

struct MailOptions {
  std::string from;    // "ada@example.edu" or "Ada Quill <ada@example.edu>"
  std::string domain;  // makes the address LOGIN@DOMAIN for a student without one
  absl::Time date;
  std::function<absl::StatusOr<GradedSource>(const Grade&)> source_of = {};  // for the reports
  ViewOptions view = {};
};

// The messages (RFC 5322) in the format mbox. Students who get none are in the remarks. An error
// says that the sender is no address, or that nobody has an address.
absl::StatusOr<std::string> Mailbox(const ClassGrades& grades, const MailOptions& options,
                                    Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_EXPORTS_MAIL_H_
