// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/rule_owners.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <string>

#include "absl/strings/str_cat.h"
#include "runner/names.h"

namespace grading {
namespace {

// The search for a similar name reads the whole class, so only the first unknown names get one.
constexpr int kMostHints = 20;

std::string HintFor(const std::string& who, const People& people,
                    const std::vector<NamedPerson>& named) {
  std::vector<std::string> words;
  for (size_t i = 0; i < named.size(); ++i) {
    const Student& student = people.all()[i].student;
    words.insert(words.end(), {named[i].name, student.sis_login_id, student.email});
  }
  std::erase(words, "");
  return NearestHint(who, words);
}

}  // namespace

std::vector<std::vector<const Rule*>> RulesOfPeople(const std::vector<Rule>& rules,
                                                    const People& people,
                                                    const std::vector<NamedPerson>& named,
                                                    Remarks* remarks) {
  std::map<std::string, size_t> by_folder;
  for (size_t i = 0; i < named.size(); ++i) by_folder[Folded(named[i].name)] = i;
  std::vector<size_t> everybody(named.size());
  std::iota(everybody.begin(), everybody.end(), 0);
  std::vector<std::vector<const Rule*>> of_people(named.size());
  int unknown = 0;
  for (const Rule& rule : rules) {
    std::vector<size_t> persons =
        rule.who.empty() ? everybody : people.SendersOf(rule.who, rule.stage);
    // In another stage, the name of a team's submission is only that of one member's folder.
    const auto folder = by_folder.find(Folded(rule.who));
    if (persons.empty() && !people.SendersOf(rule.who).empty()) {
      persons =
          folder == by_folder.end() ? people.SendersOf(rule.who) : std::vector{folder->second};
    }
    if (rule.who.empty() && rule.is_adjustment()) {
      remarks->push_back(absl::StrCat(rule.place,
                                      " names nobody, so it applies to everybody who "
                                      "has handed in ",
                                      rule.stage, "."));
    }
    if (persons.empty() && !rule.who.empty()) {
      persons = people.FindWord(rule.who);
      if (persons.size() > 1) {
        remarks->push_back(absl::StrCat(rule.place, " is not used, because ", Quoted(rule.who),
                                        " fits ", persons.size(),
                                        " students: name one by address or submission."));
        continue;
      }
      if (persons.empty() && folder != by_folder.end()) persons = {folder->second};
      if (persons.empty()) {
        remarks->push_back(absl::StrCat(
            rule.place, " is not used, because it names ", rule.who, ", who has no grade",
            ++unknown <= kMostHints ? HintFor(rule.who, people, named) : "."));
      }
    }
    for (const size_t person : persons) of_people[person].push_back(&rule);
  }
  return of_people;
}

}  // namespace grading
