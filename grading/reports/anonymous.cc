// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/anonymous.h"

#include <random>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/reports/exports/csv_row.h"
#include "grading/reports/stored_sections.h"
#include "grading/students/owners.h"
#include "grading/tables/table.h"
#include "runner/system/files.h"
#include "runner/system/generated_files.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// A code that nobody has. It says nothing about the name, not even its place in the alphabet.
std::string NewCode(std::set<std::string>* codes) {
  std::random_device random;
  std::uniform_int_distribution<int> number(1000, 99'999);
  while (true) {
    std::string code = absl::StrCat("student-", number(random));
    if (codes->insert(code).second) return code;
  }
}

// The words by which people know a student.
std::vector<std::string> WordsOf(const Student& student) {
  std::vector<std::string> words = absl::StrSplit(student.student, absl::ByAnyChar(" ,"));
  words.insert(words.end(), {student.id, student.sis_user_id, student.sis_login_id});
  words.push_back(student.email.substr(0, student.email.find('@')));
  constexpr size_t kShortest = 3;  // a shorter one is also a part of usual text
  std::erase_if(words, [](const std::string& word) { return word.size() < kShortest; });
  return words;
}

bool IsLetter(char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c & 0x80; }

// Replaces the word where it is not a part of a longer one.
void ReplaceWord(const std::string& word, const std::string& code, std::string* text) {
  for (size_t at = text->find(word); at != text->npos; at = text->find(word, at)) {
    const size_t end = at + word.size();
    const bool is_part =
        (at > 0 && IsLetter((*text)[at - 1])) || (end < text->size() && IsLetter((*text)[end]));
    if (!is_part) text->replace(at, word.size(), code);
    at += is_part ? 1 : code.size();
  }
}

}  // namespace

absl::StatusOr<Anonymizer> Anonymizer::Make(const ClassGrades& grades, const std::string& out_dir) {
  const std::string path = out_dir + "/names.csv";
  Anonymizer anonymizer;
  std::set<std::string> codes;
  ASSIGN_OR_RETURN(const bool has_codes, PathExists(path));
  if (has_codes) {
    const TableForm form = {.columns = {{"code"}, {"submission"}}, .wanted = "\"code,submission\""};
    ASSIGN_OR_RETURN(const auto table, ReadTable(path, form));
    const ColumnNumber code = table.Find(form.columns[0]), name = table.Find(form.columns[1]);
    if (!code || !name) return LacksColumn(table, code ? "submission" : "code", form);
    for (const TableRow& row : table.rows) {
      codes.insert(row[code]);
      anonymizer.by_submission_[row[name]].code = row[code];
    }
  }
  bool has_new_codes = !has_codes;
  for (const Grade& grade : grades.grades) {
    Names& names = anonymizer.by_submission_[grade.submission];
    has_new_codes |= names.code.empty();
    if (names.code.empty()) names.code = NewCode(&codes);
    for (const Past& past : grade.history) names.words.push_back(past.submission);
    for (const Origin& origin : grade.origins) names.words.push_back(origin.submission);
    std::erase(names.words, "");
    std::vector<Student> students = SendersOf(grade.owners);
    students.push_back(grade.student);
    for (const Student& student : students) {
      const std::vector<std::string> words = WordsOf(student);
      names.words.insert(names.words.end(), words.begin(), words.end());
    }
  }
  std::string key = CsvRow().Text("code").Text("submission").str();
  for (const auto& [submission, names] : anonymizer.by_submission_) {
    key += CsvRow().Text(names.code).Text(submission).str();
  }
  if (has_new_codes) RETURN_IF_ERROR(WriteGenerated(path, key));
  return anonymizer;
}

void Anonymizer::Hide(Grade* grade) const {
  const Names& names = by_submission_.at(grade->submission);
  std::vector<std::string*> texts = {&grade->build.output};
  for (Origin& origin : grade->origins) texts.push_back(&origin.grading.build.output);
  for (Finding& finding : grade->findings) texts.push_back(&finding.text);
  ForEachRun(&grade->results, [&texts](Run& run) { AddTextsOfRun(run, &texts); });
  for (StageScore& stage : grade->sheet.stages) {
    for (Change& change : stage.changes) texts.push_back(&change.why);
  }
  for (Past& past : grade->history) texts.insert(texts.end(), {&past.why, &past.changes});
  for (MarkedWork& work : grade->marked) {
    work.team.clear();
    for (GraderComment& comment : work.comments)
      texts.insert(texts.end(), {&comment.text, &comment.place, &comment.file});
    for (HandedDocument& document : work.documents) {
      document.submission = names.code;
      document.file.path = document.file.name;
      document.file.remark.clear();
    }
  }
  for (std::string* text : texts) {
    ReplaceWord(grade->submission, names.code, text);
    for (const std::string& word : names.words) ReplaceWord(word, names.code, text);
  }
  grade->submission = grade->identifier = names.code;
  grade->source.clear();
  grade->owners.clear();
  grade->student = {};
  for (Origin& origin : grade->origins) {
    origin.submission = names.code;
    origin.commit.clear();
    origin.grading.source.clear();
    origin.grading.owners.clear();
  }
  for (Past& past : grade->history) past.submission = names.code;
}

void Anonymizer::Hide(ClassGrades* grades) const {
  for (Grade& grade : grades->grades) Hide(&grade);
  Sort(grades->grades, {}, &Grade::submission);
  grades->roster = {.students = std::vector<Student>(grades->roster.students.size())};
  grades->remarks.clear();
  grades->unprinted_remarks.clear();
}

}  // namespace grading
