// Part of Raftlab, under the MIT License (see LICENSE).
//
// Common parts of the two HTML reports. Each report is one file and needs no network. It is
// readable without JavaScript, in light and dark mode, on a phone and on paper. All text is
// escaped. The scripts sort, filter and copy existing text, and never turn it into markup.

#ifndef RAFTLAB_GRADING_REPORTS_HTML_HTML_PAGE_H_
#define RAFTLAB_GRADING_REPORTS_HTML_HTML_PAGE_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "grading/model/grade.h"
#include "grading/reports/grade_view.h"

namespace grading {

// <tag attributes>text</tag>, with the text escaped. `attributes` are markup.
std::string Element(const std::string& tag, std::string_view attributes, std::string_view text);

// Text in a muted colour, within a line or as a paragraph.
std::string Soft(std::string_view text);
std::string SoftParagraph(std::string_view text);

// A section with its heading, and a list. Both take markup, and are empty without it.
std::string SectionHtml(std::string_view heading, const std::string& body);
std::string ListHtml(const std::string& items);

// The whole document. `body` is markup. `script` is our own code and runs at the end.
std::string HtmlPage(const std::string& title, const std::string& body, const char* script);

// A verdict or status in its colour.
std::string Badge(std::string_view word);

// The colour of a test: "pass", "part" (some points), "fail", "none" (not graded).
std::string ColourOf(const TestView& test);

// A bar that is `percent` full.
std::string Bar(double percent);

// "87.5", or a dash.
std::string PercentText(std::optional<double> percent);

// A list of findings, or an empty string if there are none.
std::string FindingsHtml(const std::vector<Finding>& findings, Audience reader = Audience::kStaff);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_HTML_HTML_PAGE_H_
