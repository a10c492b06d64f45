// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/column_titles.h"

#include <algorithm>
#include <span>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "grading/tables/text.h"

namespace grading {
namespace {

// A column with one of these words is never chosen.
constexpr std::string_view kExamWords[] = {"quiz",   "exam",   "reading", "midterm",
                                           "survey", "prelab", "pre"};
// These words make any title doubtful.
constexpr std::string_view kWrittenWorkWords[] = {"paper",  "summary", "review",      "essay",
                                                  "report", "demo",    "presentation"};
// These make a title doubtful if it has only the name, which may also be the topic of other work.
constexpr std::string_view kActivityWords[] = {
    "attendance",    "bonus",     "critique",      "design",     "discussion",    "discussions",
    "doc",           "document",  "documentation", "exams",      "extra",         "feedback",
    "interview",     "late",      "lecture",       "notes",      "oral",          "papers",
    "participation", "peer",      "penalty",       "poster",     "presentations", "proposal",
    "questions",     "quizzes",   "readings",      "recitation", "reflection",    "regrade",
    "reports",       "response",  "resubmission",  "reviews",    "seminar",       "slides",
    "style",         "summaries", "talk",          "theory",     "total",         "tutorial",
    "worksheet",     "write",     "writeup",       "written"};
// The words that may adjoin the name. A label that is numbered or set off by punctuation needs no entry.
constexpr std::string_view kLabelWords[] = {
    "assignment", "aufgabe",     "code",     "coding", "compito", "coursework",
    "devoir",     "exercise",    "homework", "hw",     "lab",     "machine",
    "milestone",  "mp",          "opdracht", "pa",     "points",  "practical",
    "problem",    "programming", "project",  "ps",     "pset",    "pts",
    "set",        "tarea",       "tarefa",   "task",   "week"};

bool HasWordBesideName(const std::string& title, const std::string& name,
                       std::span<const std::string_view> wanted) {
  std::vector<std::string> words = WordsIn(title);
  for (const std::string& own : WordsIn(name)) std::erase(words, own);
  return std::ranges::find_first_of(words, wanted) != words.end();
}

// Returns the position of `name` as whole words, or npos. Both strings are folded.
size_t FindWholeName(const std::string& title, const std::string& name) {
  const std::string text = " " + title + " ";
  for (size_t at = text.find(name, 1); at != text.npos; at = text.find(name, at + 1)) {
    const bool is_part =
        absl::ascii_isalnum(text[at - 1]) || absl::ascii_isalnum(text[at + name.size()]);
    if (!is_part) return at - 1;
  }
  return text.npos;
}

// Splits at the punctuation that sets off a label or a subtitle. Returns at least one phrase.
std::vector<std::string> PhrasesOfTitle(const std::string& text) {
  return absl::StrSplit(
      absl::StrReplaceAll(text, {{"- ", ":"}, {"–", ":"}, {"—", ":"}, {"·", ":"}}),
      absl::ByAnyChar(":|,;/()[]"));
}

bool HasOnlyLabels(const std::string& phrase) {
  return std::ranges::all_of(WordsIn(phrase), [](const std::string& word) {
    const bool is_roman = word.find_first_not_of("ivx") == word.npos;
    if (absl::ascii_isdigit(word[0]) || is_roman) return true;
    return word.size() == 1 || std::ranges::count(kLabelWords, word) > 0;
  });
}

// Does the title mean one of the subject's stages, or another assignment? A course may have "Raft",
// "Raft 2" and "KV", the last with the column "Lab 3: KV on Raft".
bool NamesOtherSubject(const std::string& title, const Assignment& subject,
                       const std::vector<Assignment>& all) {
  const auto is_named_stage = [&](const std::string& stage) {
    return NamesStage(title, stage) && !NamesStage(subject.name, stage);
  };
  const auto is_named_other = [&](const Assignment& other) {
    return HasName(title, other.name) && !HasName(subject.name, other.name);
  };
  return std::ranges::any_of(subject.stages, is_named_stage) ||
         std::ranges::any_of(all, is_named_other);
}

// A numbered name identifies its column with any subtitle: "Lab 1: design a server".
bool HasNumberedNameAndSubtitle(const std::string& title, const std::string& name) {
  const size_t at = FindWholeName(title, name);
  if (at == title.npos || !absl::ascii_isdigit(name.back())) return false;
  const std::string after = title.substr(at + name.size());
  return after.starts_with(":") || after.starts_with(" - ");
}

// Is the rest of the title a label, a number or a subtitle? "Web server" and "Server setup" are other names.
bool IsLabelledName(const std::string& title, const std::string& name) {
  const size_t at = FindWholeName(title, name);
  if (at == title.npos) return false;
  const std::string before = title.substr(0, at);
  const std::string next = PhrasesOfTitle(title.substr(at + name.size())).front();
  // "Lab 1 Key/Value" is the column of "Lab 1", but "Lab 1.2" is not.
  if (absl::ascii_isdigit(name.back())) return !absl::ascii_isdigit(KeyOf(next)[0]);
  // After a numbered label, the name may be spelled out: "Lab 1: Key/Value Warm-up".
  const bool is_introduced = std::ranges::any_of(before, absl::ascii_isdigit) ||
                             HasOnlyLabels(PhrasesOfTitle(before).back());
  return is_introduced && HasOnlyLabels(next);
}

}  // namespace

bool NamesStage(const std::string& title, const std::string& stage) {
  const std::string text = " " + Folded(title) + " ", name = Folded(stage);
  for (const char* mark : {"", "-", "."}) {
    const std::string form = absl::StrCat(name.substr(0, 1), mark, name.substr(1));
    for (size_t at = text.find(form); at != text.npos; at = text.find(form, at + 1)) {
      const auto continues =
          absl::ascii_isdigit(form[0]) ? absl::ascii_isdigit : absl::ascii_isalnum;
      if (!continues(text[at - 1]) && !absl::ascii_isalnum(text[at + form.size()])) return true;
    }
  }
  return false;
}

bool HasName(const std::string& title, const std::string& name) {
  return FindWholeName(Folded(title), Folded(name)) != std::string::npos;
}

bool NamesAllStages(const std::string& title, const Assignment& assignment) {
  return std::ranges::all_of(assignment.stages,
                             [&](const std::string& stage) { return NamesStage(title, stage); });
}

bool IsOtherWork(const std::string& title, const Assignment& subject) {
  return HasWordBesideName(title, subject.name, kExamWords);
}

TitleFit FitOfTitle(const std::string& title, const Assignment& subject,
                    const std::vector<Assignment>& all) {
  // Canvas ends a title with its number in parentheses, and Moodle with the type of the grade.
  const std::string bare = title.substr(0, title.rfind(" ("));
  const std::string name = Folded(subject.name);
  if (KeyOf(bare) == KeyOf(name) || KeyOf(title) == KeyOf(name)) return TitleFit::kClear;
  if (HasWordBesideName(bare, name, kWrittenWorkWords)) return TitleFit::kUnlikely;
  if (NamesAllStages(title, subject)) return TitleFit::kClear;

  const std::string text = Folded(HasName(bare, name) ? bare : title);
  if (HasNumberedNameAndSubtitle(text, name)) return TitleFit::kClear;
  if (NamesOtherSubject(text, subject, all) || HasWordBesideName(text, name, kActivityWords)) {
    return TitleFit::kUnlikely;
  }
  return IsLabelledName(text, name) ? TitleFit::kClear : TitleFit::kPossible;
}

}  // namespace grading
