// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/names.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "grading/tables/text.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

// The words that can stand for the student in a name, the preferred one first.
std::vector<std::string> OwnNames(const Student& student) {
  std::vector<std::string> names;
  for (const std::string& text :
       {student.sis_login_id, student.email.substr(0, student.email.find('@')), student.student,
        student.sis_user_id, student.id, student.submission, student.email}) {
    if (!text.empty()) names.push_back(SafeName(text));
  }
  if (names.empty()) names.emplace_back("student");
  return names;
}

std::string OwnName(const Student& student) { return OwnNames(student).front(); }

std::string MemberName(const std::string& submission, const std::string& own_name) {
  return SafeName(absl::StrCat(submission, "-", own_name.substr(0, 40)));
}

// The member whose folder has the name of the submission itself, if any has.
size_t FirstMemberOf(const People& people, const std::string& submission) {
  return std::ranges::min(people.SendersOf(submission), {}, [&](size_t who) {
    return std::pair(OwnName(people.all()[who].student), who);
  });
}

// The names that the person's folder may have, the preferred one first.
std::vector<std::string> NamesOf(const People& people, size_t person) {
  const Student& student = people.all()[person].student;
  std::vector<std::string> names;
  for (const std::string& submission : people.all()[person].submissions) {
    if (FirstMemberOf(people, submission) == person) names.push_back(submission);
    // A roster may have brought a login after the folder was named by an address.
    for (const std::string& own_name : OwnNames(student)) {
      const auto is_also_theirs = [&](size_t member) {
        const std::vector<std::string> theirs = OwnNames(people.all()[member].student);
        return member != person && std::ranges::count(theirs, own_name) > 0;
      };
      const bool is_free = std::ranges::none_of(people.SendersOf(submission), is_also_theirs);
      if (is_free || own_name == OwnName(student))
        names.push_back(MemberName(submission, own_name));
    }
  }
  return names;
}

// Would a row with this name reach nobody else, in any stage?
bool MeansOnly(const People& people, const std::string& name, size_t person) {
  std::set<size_t> meant = people.TeamOf(name);
  if (meant.empty()) {
    const std::vector<size_t> found = people.FindWord(name);
    meant = {found.begin(), found.end()};
  }
  meant.erase(person);
  return meant.empty();
}

// Hands out names that differ from each other, even if case is ignored.
class NameGiver {
 public:
  explicit NameGiver(const People& people) : people_(people) {}

  // Only its sender may have the name of a submission.
  std::string GiveName(const std::string& wanted, size_t person) {
    return Give({wanted}, [&](const std::string& name) {
      const std::set<size_t> team = people_.TeamOf(name);
      return team.empty() || team.contains(person);
    });
  }

  // For a person whose `name` means somebody else, too.
  std::string GiveIdentifier(const std::string& name, size_t person) {
    const bool is_of_team = people_.TeamOf(name).contains(person);
    std::vector<std::string> wanted = OwnNames(people_.all()[person].student);
    for (std::string& own_name : wanted) {
      if (is_of_team) own_name = MemberName(name, own_name);
    }
    return Give(wanted, [&](const std::string& it) { return MeansOnly(people_, it, person); });
  }

 private:
  // The first of `wanted` that is free and fits, or else the first one with a number.
  std::string Give(const std::vector<std::string>& wanted,
                   absl::FunctionRef<bool(const std::string&)> fits) {
    const auto take = [&](const std::string& name) {
      return fits(name) && given_.insert(Folded(name)).second;
    };
    for (const std::string& name : wanted) {
      if (take(name)) return name;
    }
    for (int number = 2;; ++number) {
      std::string name = absl::StrCat(wanted.front(), "-", number);
      if (take(name)) return name;
    }
  }

  const People& people_;
  std::set<std::string> given_;
};

// Two folders become one when a roster shows that they are of one student.
std::vector<Past> HistoryIn(const std::vector<std::string>& names, const Person& person,
                            const std::map<std::string, Grade>& before) {
  std::vector<Past> history;
  for (const std::string& name : names) {
    const auto found = before.find(name);
    if (found == before.end()) continue;
    for (const Past& past : found->second.history) {
      const bool is_own =
          past.submission.empty() || std::ranges::count(person.submissions, past.submission) > 0;
      if (is_own && std::ranges::count(history, past) == 0) history.push_back(past);
    }
  }
  Sort(history, {}, &Past::time);
  return history;
}

// `names` are those that the person's folder has, or may have had.
std::vector<Past> HistoryOf(const Person& person, std::vector<std::string> names,
                            const std::map<std::string, Grade>& before) {
  const auto by_hand = before.find(OwnName(person.student));
  if (!person.submissions.empty() && by_hand != before.end() && by_hand->second.origins.empty()) {
    names.push_back(by_hand->first);
  }
  const std::vector<Past> history = HistoryIn(names, person, before);
  return history.empty() ? HistoryIn(person.submissions, person, before) : history;
}

}  // namespace

std::vector<NamedPerson> NamePeople(const People& people,
                                    const std::map<std::string, Grade>& before) {
  const std::vector<Person>& persons = people.all();
  const auto has_folder = [&](const std::string& name) { return before.contains(name); };
  NameGiver giver(people);
  std::vector<NamedPerson> named(persons.size());
  std::vector<std::vector<std::string>> names(persons.size());
  for (size_t i = 0; i < persons.size(); ++i) {
    names[i] = NamesOf(people, i);
    std::string wanted = names[i].empty() ? OwnName(persons[i].student) : names[i].front();
    named[i].former_name = wanted;
    const auto kept = std::ranges::find_if(names[i], has_folder);
    if (kept != names[i].end()) wanted = *kept;
    named[i].name = giver.GiveName(wanted, i);
  }
  // The identifiers come after all names, so that none takes a name that old rows use for another.
  for (size_t i = 0; i < persons.size(); ++i) {
    NamedPerson& it = named[i];
    it.identifier = MeansOnly(people, it.name, i) ? it.name : giver.GiveIdentifier(it.name, i);
    if (!has_folder(it.name)) it.name = it.identifier;
    names[i].push_back(it.name);
    it.history = HistoryOf(persons[i], std::move(names[i]), before);
  }
  return named;
}

}  // namespace grading
