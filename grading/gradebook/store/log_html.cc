// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/log_html.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/html/html_page.h"
#include "grading/tables/times.h"

namespace grading {
namespace {

std::string StateOf(const LogEntry& entry) {
  if (entry.is_withdrawn) return "withdrawn";
  const std::string state = entry.is_finished ? "finished" : "not finished";
  if (entry.withdrawn_submissions.empty()) return state;
  return absl::StrCat(state, "; withdrawn for ", absl::StrJoin(entry.withdrawn_submissions, ", "));
}

}  // namespace

std::string LogHtml(const GradingLog& log, const std::string& out_dir) {
  if (log.empty()) return "";
  std::string html = absl::StrCat("<p>To take an entry back, run ",
                                  Element("code", "", WithdrawalCommand("ENTRY", out_dir)),
                                  ".</p>\n<div class=\"scroll\" tabindex=\"0\"><table id=\"log\">\n"
                                  "<thead><tr>");
  for (const char* title : {"entry", "began", "stages", "submissions", "state", "command"})
    html += Element("th", "scope=\"col\"", title);
  html += "</tr></thead>\n<tbody>\n";
  for (const LogEntry& entry : log) {
    absl::StrAppend(&html, "<tr>", Element("th", "scope=\"row\"", absl::StrCat(entry.number)));
    // The command of a withdrawn entry was a mistake, which nobody should copy from here.
    for (const std::string& cell :
         {entry.time == 0 ? "" : TimeText(entry.time), absl::StrJoin(entry.stages, ", "),
          absl::StrCat(entry.submissions), StateOf(entry),
          entry.is_withdrawn ? "" : CommandOf(entry, out_dir)}) {
      html += Element("td", "", cell);
    }
    html += "</tr>\n";
  }
  return SectionHtml("Log of gradings", html + "</tbody></table></div>\n");
}

}  // namespace grading
