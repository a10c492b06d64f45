// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/mail.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "boost/locale/utf.hpp"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/lost_points.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "grading/tables/patterns.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr char kBoundary[] = "--raftlab-part--";

// A text in a header: as it is, or encoded (RFC 2047) if it has more than letters, digits and `signs`.
std::string HeaderText(const std::string& text, absl::string_view signs = " -") {
  const bool is_plain = std::ranges::all_of(
      text, [&](char c) { return absl::ascii_isalnum(c) || absl::StrContains(signs, c); });
  if (is_plain) return text;
  constexpr size_t kMost = 39;  // bytes in one encoded word, so that a line has at most 76
  std::vector<std::string> words;
  for (size_t i = 0; i < text.size();) {
    size_t end = std::min(i + kMost, text.size());
    while (end < text.size() && boost::locale::utf::utf_traits<char>::is_trail(text[end])) --end;
    // Some mailers put a space between two encoded words, which harms least beside another space.
    const size_t space = text.rfind(' ', end - 1);
    if (end < text.size() && space != text.npos && space > i) end = space + 1;
    words.push_back(absl::StrCat("=?UTF-8?B?", absl::Base64Escape(text.substr(i, end - i)), "?="));
    i = end;
  }
  return absl::StrJoin(words, "\n ");
}

// Lines of base64, which no mailer changes.
std::string Body(const std::string& bytes) {
  constexpr size_t kLine = 76;
  const std::string letters = absl::Base64Escape(bytes);
  return absl::StrJoin(absl::StrSplit(letters, absl::ByLength(kLine)), "\n") + "\n";
}

std::string PointsOf(const Grade& grade) {
  std::string text;
  for (const StageScore& stage : grade.sheet.stages) {
    text +=
        stage.possible > 0 ? LostPointsText(grade, stage) : stage.stage.name + ": not graded yet\n";
    text += CausesOfLossText(grade, stage);
  }
  for (const std::string& stage : ExcusedStages(grade)) text += stage + ": excused\n";
  for (const AssignmentCell& cell : grade.cells) {
    const MarkedWork* const work = WorkOf(grade, cell.assignment);
    if (work != nullptr) text += MarksText(*work);
    const bool has_marks = work != nullptr && !work->marks.empty();
    if ((cell.parts.size() == 1 && !has_marks) || cell.standing != Standing::kPoints) continue;
    absl::StrAppend(&text, cell.assignment, " together: ", Number(cell.points), " of 100 points\n");
  }
  return text;
}

std::string TextOfMessage(const StudentView& view) {
  const Grade& grade = view.grade();
  std::string text = "These are your grades:\n\n" + PointsOf(grade);
  if (NeedsReview(grade)) {
    const std::string stages = absl::StrJoin(StagesToReview(grade), ", ");
    absl::StrAppend(&text, "\nThis grade is not final: the staff will review ",
                    stages.empty() ? "it" : stages, ".\n");
  }
  if (!view.free_days_balance().empty())
    absl::StrAppend(&text, "\n", view.free_days_balance(), ".\n");
  if (!view.seeds().note().empty()) absl::StrAppend(&text, "\n", view.seeds().note(), "\n");
  text += "\nThe attached page explains each lost point. Open it in a browser.\n";
  return view.seeds().InWords(text);
}

// An addr-spec without quoted parts. Letters outside of ASCII are allowed by RFC 6532.
bool IsAddress(const std::string& text) {
  constexpr size_t kLongest = 254;
  constexpr char kAddress[] =
      R"([^\x00-\x20\x7F@<>()\[\],;:"\\]+@[^\x00-\x20\x7F@<>()\[\],;:"\\]+)";
  return text.size() <= kLongest && !MatchWhole(kAddress, text).empty();
}

std::string MailboxText(const std::string& name, const std::string& address) {
  if (name.empty()) return address;
  const std::string shown = HeaderText(PlainText(name));
  return absl::StrCat(shown, shown.size() + address.size() > 64 ? "\n <" : " <", address, ">");
}

// Empty if the student has none.
std::string AddressOf(const Grade& grade, const std::string& domain) {
  const Student& student = grade.student;
  if (!student.email.empty()) return student.email;
  // Without a roster, a folder is often named by the login.
  const bool is_named_by_login =
      !grade.in_roster && student == Student{.submission = student.submission};
  const std::string& login = is_named_by_login ? student.submission : student.sis_login_id;
  if (login.find('@') != login.npos) return login;
  return login.empty() || domain.empty() ? ""
                                         : absl::StrCat(login, "@", absl::StripPrefix(domain, "@"));
}

// Mail servers commonly refuse more than 20 MB, and base64 adds a third to the page.
std::string AttachedPage(const StudentView& view, GradedSource source) {
  constexpr size_t kLargestPage = 14 << 20;
  std::string page = StudentHtml(view, source);
  if (page.size() <= kLargestPage) return page;
  source.pdfs.clear();
  for (auto& [digest, document] : source.documents) document.pictures.clear();
  return StudentHtml(view, source);
}

// The row that gives 0 for a missing stage, or for its whole assignment if all of that is missing.
std::string RowForZero(const Grade& grade, const std::string& stage) {
  std::string subject = stage;
  for (const AssignmentCell& cell : grade.cells) {
    const std::vector<std::string> stages = StagesOfCell(cell);
    if (cell.standing == Standing::kMissing && std::ranges::count(stages, stage) > 0)
      subject = "total of " + absl::StrJoin(stages, "+");
  }
  return absl::StrCat("\"", grade.identifier, ",", subject, ",set 0\"");
}

// Names the assignments that the message has a result for.
std::string SubjectOfMessage(const Grade& grade) {
  const auto has_result = [&](const CellPart& it) {
    return it.standing == Standing::kExcused || StageOf(grade, it.stage) != nullptr;
  };
  std::vector<std::string> names;
  for (const AssignmentCell& cell : grade.cells) {
    if (std::ranges::any_of(cell.parts, has_result)) names.push_back(cell.assignment);
  }
  return HeaderText(PlainText("Grades of " + absl::StrJoin(names, ", ")), " -,+");
}

// `headers` are those about the sender and the receiver.
std::string MessageFor(const StudentView& view, const GradedSource& source,
                       const std::string& headers) {
  return absl::StrCat(
      headers, "Subject: ", SubjectOfMessage(view.grade()),
      "\nMIME-Version: 1.0\nContent-Type: multipart/mixed; boundary=\"", kBoundary, "\"\n\n--",
      kBoundary, "\nContent-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: base64\n\n",
      Body(TextOfMessage(view)), "\n--", kBoundary,
      "\nContent-Type: text/html; charset=utf-8\nContent-Transfer-Encoding: base64\n"
      "Content-Disposition: attachment; filename=\"grades.html\"\n\n",
      Body(AttachedPage(view, source)), "\n--", kBoundary, "--\n");
}

}  // namespace

absl::StatusOr<std::string> Mailbox(const ClassGrades& grades, const MailOptions& options,
                                    Remarks* remarks) {
  const size_t bracket = options.from.ends_with('>') ? options.from.rfind('<') : std::string::npos;
  const bool has_name = bracket != std::string::npos;
  const std::string sender =
      has_name ? options.from.substr(bracket + 1, options.from.size() - bracket - 2) : options.from;
  if (!IsAddress(sender)) {
    return absl::InvalidArgumentError(absl::StrCat(
        "--from ", Quoted(options.from), ": write it as in --from 'Ada Quill <ada@example.edu>'."));
  }
  std::string name = has_name ? options.from.substr(0, bracket) : "";
  std::erase(name, '"');
  const auto date = [&](const char* form) {
    return absl::FormatTime(form, options.date, absl::LocalTimeZone());
  };
  std::string mailbox;
  std::vector<std::string> without_address, without_work;
  int number = 0;
  for (const Grade& whole : grades.grades) {
    const StudentView view(whole, options.view);
    const Grade& grade = view.grade();
    if (!HasReport(grade)) {
      const std::vector<std::string> missing = StagesThatAre(Standing::kMissing, grade);
      if (!missing.empty()) without_work.push_back(RowForZero(whole, missing.front()));
      continue;
    }
    const std::string address = AddressOf(grade, options.domain);
    if (!IsAddress(address)) {
      without_address.push_back(grade.submission);
      continue;
    }
    ASSIGN_OR_RETURN(const GradedSource source,
                     options.source_of ? options.source_of(grade) : GradedSource());
    const std::string headers = absl::StrCat(
        "From: ", MailboxText(Trimmed(name), sender),
        "\nTo: ", MailboxText(grade.student.student, address),
        "\nDate: ", date("%a, %d %b %Y %H:%M:%S %z"), "\nMessage-ID: <raftlab.",
        absl::ToUnixMicros(options.date), ".", ++number, sender.substr(sender.find('@')), ">\n");
    absl::StrAppend(&mailbox, "From raftlab ", date("%a %b %e %H:%M:%S %Y"), "\n",
                    MessageFor(view, source, headers), "\n");
  }
  const std::string cure =
      "Add a column \"email\" to the roster, or make addresses from logins with --domain "
      "example.edu.";
  if (mailbox.empty()) {
    return absl::InvalidArgumentError("no student has an address, so there is no mail. " + cure);
  }
  if (!without_address.empty()) {
    remarks->push_back(absl::StrCat(Plural(std::ssize(without_address), "student"),
                                    without_address.size() == 1 ? " has" : " have",
                                    " no address in the roster and will get no message: ",
                                    absl::StrJoin(without_address, ", "), ". ", cure));
  }
  if (!without_work.empty()) {
    remarks->push_back(
        absl::StrCat("Students who submitted nothing get no message. To tell them, add these rows "
                     "to adjustments.csv: ",
                     absl::StrJoin(without_work, ", "), "."));
  }
  return mailbox;
}

}  // namespace grading
