// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/junit_file.h"

#include <sstream>
#include <utility>

#include "absl/strings/str_format.h"
#include "runner/system/plain_text.h"

namespace runner {
namespace {

// Sets the attributes for the cases below `element`.
void Count(pugi::xml_node element) {
  for (const auto& [name, cases] : {std::pair{"tests", "count(.//testcase)"},
                                    {"failures", "count(.//failure)"},
                                    {"errors", "count(.//error)"},
                                    {"skipped", "count(.//skipped)"}}) {
    element.append_attribute(name) =
        static_cast<int>(pugi::xpath_query(cases).evaluate_number(element));
  }
  if (!element.attribute("time")) {
    SetTime(element, pugi::xpath_query("sum(*/@time)").evaluate_number(element));
  }
}

}  // namespace

JunitFile::JunitFile() {
  pugi::xml_node declaration = document_.append_child(pugi::node_declaration);
  SetAttribute(declaration, "version", "1.0");
  SetAttribute(declaration, "encoding", "UTF-8");
  suites_ = document_.append_child("testsuites");
  SetAttribute(suites_, "name", "raftlab");
}

pugi::xml_node JunitFile::AddSuite(std::string_view name) {
  pugi::xml_node suite = suites_.append_child("testsuite");
  SetAttribute(suite, "name", name);
  return suite;
}

std::string JunitFile::Text() {
  for (pugi::xml_node suite : suites_) Count(suite);
  Count(suites_);
  std::ostringstream text;
  document_.save(text, " ");
  return text.str();
}

pugi::xml_node AddCase(pugi::xml_node suite, std::string_view classname, std::string_view name) {
  pugi::xml_node test = suite.append_child("testcase");
  SetAttribute(test, "classname", classname);
  SetAttribute(test, "name", name);
  return test;
}

void AddProblem(pugi::xml_node test, const char* kind, std::string_view type,
                std::string_view message, std::string_view report) {
  pugi::xml_node problem = test.append_child(kind);
  SetAttribute(problem, "type", type);
  SetAttribute(problem, "message", message);
  problem.text() = PlainText(report).c_str();
}

void SetAttribute(pugi::xml_node element, const char* name, std::string_view value) {
  element.append_attribute(name) = PlainText(value).c_str();
}

void SetTime(pugi::xml_node element, double seconds) {
  SetAttribute(element, "time", absl::StrFormat("%.3f", seconds));
}

}  // namespace runner
