// Part of Raftlab, under the MIT License (see LICENSE).
//
// A file in the format JUnit XML, which CI servers read. It has suites of cases. The XML is
// well-formed for any bytes in a student's text.

#ifndef RAFTLAB_RUNNER_RESULTS_JUNIT_FILE_H_
#define RAFTLAB_RUNNER_RESULTS_JUNIT_FILE_H_

#include <pugixml.hpp>
#include <string>
#include <string_view>

namespace runner {

class JunitFile {
 public:
  JunitFile();

  // The time of a suite is the sum over its cases, unless the caller sets it.
  pugi::xml_node AddSuite(std::string_view name);

  // The whole file, with the counts of all cases.
  std::string Text();

 private:
  pugi::xml_document document_;
  pugi::xml_node suites_;
};

pugi::xml_node AddCase(pugi::xml_node suite, std::string_view classname, std::string_view name);

// `kind` is "failure" or "error".
void AddProblem(pugi::xml_node test, const char* kind, std::string_view type,
                std::string_view message, std::string_view report);

void SetAttribute(pugi::xml_node element, const char* name, std::string_view value);
void SetTime(pugi::xml_node element, double seconds);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_JUNIT_FILE_H_
