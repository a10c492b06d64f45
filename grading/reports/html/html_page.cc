// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/html/html_page.h"

#include <algorithm>
#include <initializer_list>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/html/page.css.h"
#include "grading/reports/html/page.html.h"
#include "grading/reports/html/page.js.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

constexpr size_t kMostOfAFinding = 2'000;

}  // namespace

std::string Element(const std::string& tag, std::string_view attributes, std::string_view text) {
  return absl::StrCat("<", tag, attributes.empty() ? "" : " ", std::string(attributes), ">",
                      XmlEscape(text), "</", tag, ">");
}

std::string Soft(std::string_view text) { return Element("span", "class=\"soft\"", text); }

std::string SoftParagraph(std::string_view text) {
  return Element("p", "class=\"soft\"", text) + "\n";
}

std::string SectionHtml(std::string_view heading, const std::string& body) {
  if (body.empty()) return "";
  return absl::StrCat("<section>\n", Element("h2", "", heading), "\n", body, "</section>\n");
}

std::string ListHtml(const std::string& items) {
  return items.empty() ? "" : "<ul>\n" + items + "</ul>\n";
}

std::string HtmlPage(const std::string& title, const std::string& body, const char* script) {
  return absl::StrReplaceAll(embedded::page_html, {{"{{title}}", XmlEscape(title)},
                                                   {"{{style}}", embedded::page_css},
                                                   {"{{body}}", body},
                                                   {"{{page script}}", embedded::page_js},
                                                   {"{{script}}", script}});
}

std::string Badge(std::string_view word) {
  const auto is_one_of = [&](std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
  };
  std::string colour = "fail";
  if (is_one_of({"pass", "built", "graded"})) colour = "pass";
  if (is_one_of({"note", "skip", "not run", "hidden", "nothing handed in", "excused", "not yet due",
                 "not graded"}))
    colour = "none";
  if (is_one_of({"needs review", "warning", "framework-fault", "framework fault", "interrupted",
                 "not marked yet"}))
    colour = "part";
  return Element("span", absl::StrCat("class=\"badge ", colour, "\""), word);
}

std::string ColourOf(const TestView& test) {
  if (!test.score->graded) return "none";
  if (test.passed()) return "pass";
  return test.score->points > 0 ? "part" : "fail";
}

std::string Bar(double percent) {
  return absl::StrCat("<span class=\"bar\"><i style=\"width:",
                      Number(std::clamp(percent, 0.0, 100.0)), "%\"></i></span>");
}

std::string PercentText(std::optional<double> percent) {
  return percent ? Number(*percent) : "\u2013";
}

std::string FindingsHtml(const std::vector<Finding>& findings, Audience reader) {
  std::string text;
  for (const Finding& finding : findings) {
    absl::StrAppend(
        &text, "<li>", Badge(SeverityName(finding.severity)), " ",
        Element("span", "dir=\"ltr\"", CutText(PlainText(finding.text), kMostOfAFinding)),
        reader == Audience::kStaff ? " " + Soft(finding.kind) : "", "</li>\n");
  }
  return ListHtml(text);
}

}  // namespace grading
