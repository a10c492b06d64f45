// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/students/directory.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "grading/students/owners.h"
#include "grading/tables/text.h"
#include "runner/best_match.h"

namespace grading {
namespace {

// The kinds of facts.
constexpr char kName = 'n';
constexpr char kCanvasId = 'i';
constexpr char kParticipant = 'p';
constexpr char kStudentNumber = 's';
constexpr char kLogin = 'l';
constexpr char kAddress = 'a';
constexpr char kStoredName = 'f';  // an id as the name of a submission: "ada_example.edu"
constexpr char kHint = 'h';  // each id without its kind, and the part of an address before the '@'

using FactsByKind = std::map<char, std::set<std::string>>;

// Empty for a placeholder such as "0" or "n/a", which many students may have.
std::string PlainId(const std::string& id) {
  const std::string text = Folded(id);
  const std::string key = KeyOf(text);
  if (key.empty() || key == "na" || key == "none") return "";
  if (text.find_first_not_of("0123456789") != text.npos) return text;
  return text.substr(std::min(text.size(), text.find_first_not_of('0')));
}

const std::set<std::string>& ValuesOf(const FactsByKind& facts, char kind) {
  static const auto* const none = new std::set<std::string>;
  const auto found = facts.find(kind);
  return found == facts.end() ? *none : found->second;
}

// Do both have facts of this kind, and none in common?
bool Differ(const FactsByKind& a, const FactsByKind& b, char kind) {
  const std::set<std::string>&ours = ValuesOf(a, kind), &theirs = ValuesOf(b, kind);
  return !ours.empty() && !theirs.empty() &&
         std::ranges::none_of(ours, [&](const std::string& it) { return theirs.contains(it); });
}

// Moodle's numbers change with each assignment, so they contradict nothing.
bool Contradict(const FactsByKind& a, const FactsByKind& b) {
  return Differ(a, b, kCanvasId) || Differ(a, b, kStudentNumber) || Differ(a, b, kLogin) ||
         Differ(a, b, kAddress);
}

}  // namespace

std::set<std::string> NameKeys(const std::string& name) {
  constexpr size_t kMostWords = 12;
  std::vector<std::string> words = WordsIn(name);
  std::set<std::string> keys;
  for (size_t i = 0; i < std::min(words.size(), kMostWords); ++i) {
    std::string key;
    for (const std::string& word : words) {
      // "Group 1 12" is not "Group 11 2".
      if (!key.empty() && absl::ascii_isdigit(key.back()) && absl::ascii_isdigit(word[0]))
        key += '.';
      key += word;
    }
    keys.insert(key);
    std::rotate(words.begin(), words.begin() + 1, words.end());
  }
  return keys;
}

Directory::Facts Directory::FactsOf(const Student& student) {
  Facts facts = {{kName, NameKeys(student.student)}};
  const auto add = [&](char kind, const std::string& text) {
    const std::string id = PlainId(text);
    if (id.empty()) return;
    facts[kind].insert(id);
    if (SafeName(id) != id) facts[kStoredName].insert(SafeName(id));
    facts[kHint].insert(id.substr(0, id.find('@')));
  };
  const std::string participant = ParticipantNumber(student.id);
  add(participant.empty() ? kCanvasId : kParticipant,
      participant.empty() ? student.id : participant);
  add(kStudentNumber, student.sis_user_id);
  add(student.sis_login_id.find('@') == std::string::npos ? kLogin : kAddress,
      student.sis_login_id);
  add(kAddress, student.email);
  return facts;
}

size_t Directory::Add(const Student& facts) {
  persons_.emplace_back();
  AddFacts(persons_.size() - 1, facts);
  return persons_.size() - 1;
}

void Directory::AddFacts(size_t person, const Student& facts) {
  for (const auto& [kind, values] : FactsOf(facts)) {
    persons_[person][kind].insert(values.begin(), values.end());
    for (const std::string& value : values) index_[kind + value].insert(person);
  }
}

std::set<size_t> Directory::WhoHas(char kind, const std::set<std::string>& values) const {
  std::set<size_t> persons;
  for (const std::string& value : values) {
    const auto found = index_.find(kind + value);
    if (found != index_.end()) persons.insert(found->second.begin(), found->second.end());
  }
  return persons;
}

// Several persons remain if two ids point to different ones, and the name does not decide.
std::vector<size_t> Directory::FindById(const Facts& facts) const {
  std::set<size_t> found;
  for (const char kind : {kAddress, kLogin, kCanvasId, kStudentNumber}) {
    for (const size_t person : WhoHas(kind, ValuesOf(facts, kind))) {
      // Students type their numbers themselves, so a number may be somebody else's.
      const bool is_typo = kind == kStudentNumber && Differ(facts, persons_[person], kName) &&
                           Contradict(facts, persons_[person]);
      if (!is_typo) found.insert(person);
    }
  }
  return BestMatches(std::vector<size_t>(found.begin(), found.end()),
                     [&](size_t person) { return Differ(facts, persons_[person], kName); });
}

std::vector<size_t> Directory::FindByHint(const Facts& facts) const {
  // Only the column "id" of a roster identifies a participant of Moodle without any name.
  std::set<size_t> numbered = WhoHas(kParticipant, ValuesOf(facts, kParticipant));
  numbered.merge(WhoHas(kCanvasId, ValuesOf(facts, kParticipant)));
  std::vector<size_t> found;
  for (const size_t person : WhoHas(kHint, ValuesOf(facts, kHint))) {
    const Facts& known = persons_[person];
    const bool have_names = !ValuesOf(facts, kName).empty() && !ValuesOf(known, kName).empty();
    const bool agree = have_names ? !Differ(facts, known, kName) : numbered.contains(person);
    const auto is_shared = [&](const std::string& it) { return known.at(kHint).contains(it); };
    const bool has_two = std::ranges::count_if(ValuesOf(facts, kHint), is_shared) > 1;
    if ((agree || has_two) && !Contradict(facts, known)) found.push_back(person);
  }
  return found;
}

Directory::Found Directory::Find(const Student& student) const {
  const Facts facts = FactsOf(student);
  Found found = {.persons = FindById(facts)};
  if (found.persons.empty()) found.persons = FindByHint(facts);
  if (!found.persons.empty()) return found;
  found.by_name = true;
  for (const size_t person : WhoHas(kName, ValuesOf(facts, kName))) {
    if (!Contradict(facts, persons_[person])) found.persons.push_back(person);
  }
  return found;
}

bool Directory::HasLogin(const std::string& login) const {
  return !WhoHas(kLogin, {PlainId(login)}).empty();
}

Directory::Found Directory::FindWord(const std::string& word) const {
  const std::string participant = ParticipantNumber(word);
  std::set<size_t> persons;
  for (const char kind : {kAddress, kLogin, kCanvasId, kStudentNumber, kStoredName}) {
    persons.merge(WhoHas(kind, {PlainId(word)}));
  }
  if (persons.empty()) persons = WhoHas(kHint, {PlainId(word)});
  if (persons.empty() && Folded(word).starts_with("participant")) {
    persons = WhoHas(kParticipant, {participant});
  }
  const bool by_name = persons.empty();
  if (by_name) persons = WhoHas(kName, NameKeys(word));
  return {.persons = {persons.begin(), persons.end()}, .by_name = by_name};
}

}  // namespace grading
