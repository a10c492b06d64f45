// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/grade_json.h"

#include <type_traits>
#include <vector>

#include <boost/describe.hpp>
#include <boost/mp11/algorithm.hpp>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/stored_sections.h"
#include "labgob/json.h"

namespace grading {
namespace {

// The grade as an element of the class's list, which labgob::DumpJson() indents by two spaces.
std::string ElementOfClass(const Grade& grade) {
  std::string text = "\n" + labgob::DumpJson(labgob::ToJson(Abridged(grade)));
  text.pop_back();  // the last line break
  text = absl::StrReplaceAll(text, {{"\n", "\n  "}});
  text.shrink_to_fit();  // it has doubled its capacity, and stays until the class is complete
  return text;
}

}  // namespace

std::string GradeJson(const Grade& grade) {
  return labgob::WriteDocument(kGradeSchema, WithoutPasses(grade));
}

std::string ClassJson(const ClassGrades& grades) {
  ClassGrades rest = WithoutGrades(grades);
  for (Column& column : rest.roster.columns) column.cells = column.comments = {};
  const std::string frame = labgob::WriteDocument(kClassSchema, rest);
  if (grades.grades.empty()) return frame;
  // The grades go into the frame's empty list one by one, so that only one of them is a JSON tree at
  // a time. JSON escapes the line breaks in its strings, so no string can contain this text.
  constexpr std::string_view kStartOfList = "\n \"grades\": [";
  const size_t inside_list = frame.find(kStartOfList) + kStartOfList.size();
  std::vector<std::string> pieces;
  for (const Grade& grade : grades.grades) pieces.push_back(ElementOfClass(grade));
  pieces.front().insert(0, frame, 0, inside_list);
  absl::StrAppend(&pieces.back(), "\n ", frame.substr(inside_list));
  return absl::StrJoin(pieces, ",");
}

Grade WithoutPasses(Grade grade) {
  for (TestResult& result : grade.results.tests) {
    std::erase_if(result.runs, [](const Run& run) {
      return run.verdict == Verdict::kPass && run.warnings.empty() && run.notes.empty() &&
             run.faults.empty();
    });
  }
  return grade;
}

Grade Abridged(Grade grade) {
  for (Origin& origin : grade.origins) origin.grading.files.clear();
  for (TestResult& result : grade.results.tests) {
    std::erase_if(result.runs, [](const Run& run) { return run.verdict == Verdict::kPass; });
  }
  ForEachRun(&grade.results, [](Run& run) {
    run.report.clear();
    run.sections.clear();
    run.places.clear();
  });
  return grade;
}

ClassGrades WithoutGrades(const ClassGrades& whole) {
  using Fields = boost::describe::describe_members<ClassGrades, boost::describe::mod_public>;
  ClassGrades rest;
  boost::mp11::mp_for_each<Fields>([&](auto field) {
    using Type = std::decay_t<decltype(whole.*field.pointer)>;
    if constexpr (!std::is_same_v<Type, std::vector<Grade>>)
      rest.*field.pointer = whole.*field.pointer;
  });
  return rest;
}

}  // namespace grading
