// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/named_student.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/students/directory.h"
#include "grading/tables/text.h"
#include "runner/names.h"

namespace grading {

absl::StatusOr<const Grade*> FindNamedStudent(const ClassGrades& grades, const std::string& word) {
  for (const auto name : {&Grade::submission, &Grade::identifier}) {
    const auto found = std::ranges::find(grades.grades, word, name);
    if (found != grades.grades.end()) return &*found;
  }
  Directory directory;
  for (const Grade& grade : grades.grades) directory.Add(grade.student);
  const std::vector<size_t> persons = directory.FindWord(word).persons;
  if (persons.size() == 1) return &grades.grades[persons.front()];
  std::vector<std::string> names;
  if (persons.size() > 1) {
    for (const size_t person : persons) names.push_back(grades.grades[person].identifier);
    return absl::InvalidArgumentError(
        absl::StrCat("--submission ", word, " matches several students: ", SomeOf(names, 5), "."));
  }
  for (const Grade& grade : grades.grades)
    names.insert(names.end(), {grade.submission, grade.student.sis_login_id});
  std::erase(names, "");
  return absl::NotFoundError(absl::StrCat("is called ", word, NearestHint(word, names)));
}

}  // namespace grading
