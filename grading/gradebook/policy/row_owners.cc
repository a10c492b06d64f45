// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/row_owners.h"

#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "runner/names.h"

namespace grading {
namespace {

// The search for a similar name reads the whole class, so only the first unknown names get one.
constexpr int kMostHints = 100;

// The rest of a name such as "section B". Nothing if it does not begin with these words.
std::optional<std::string> AfterWords(const std::string& words, const std::string& who) {
  const std::string text = Folded(who);
  if (!text.starts_with(words + " ")) return std::nullopt;
  return Trimmed(text.substr(words.size()));
}

// Reads the names in rows. The released readings come first, so a new form never takes a row away
// from them.
class OwnerFinder {
 public:
  using Persons = std::vector<size_t>;

  OwnerFinder(const People& people, const std::vector<NamedPerson>& named, Remarks* remarks)
      : people_(people), named_(named), remarks_(remarks) {
    for (size_t i = 0; i < named.size(); ++i) {
      lines_[Folded(named[i].name)] = lines_[Folded(named[i].identifier)] = i;
      former_lines_.emplace(Folded(named[i].former_name), i);
    }
  }

  Persons Find(PolicyRow* rule) {
    if (rule->who.empty()) return Everybody(*rule);
    rule->scope = PolicyRow::Scope::kStudents;
    if (Persons senders = BySubmission(rule); !senders.empty()) return senders;
    Persons found = people_.FindWord(rule->who);
    if (found.size() == 1) return found;
    if (found.size() > 1) {
      return Nobody({absl::StrCat(Quoted(rule->who), " matches ", found.size(),
                                  " students: name one by the identifier in grades.csv."),
                     found, /*is_ambiguous=*/true},
                    rule);
    }
    if (const std::optional<size_t> line = LineIn(lines_, rule->who)) return {*line};
    if (const auto submission = AfterWords("all of", rule->who))
      found = TeamInStage(people_, *submission, rule->stage);
    if (!found.empty()) return found;
    if (const auto section = AfterWords("section", rule->who)) return Section(*section, rule);
    return Nobody(UnknownName(rule->who), rule);
  }

 private:
  using Lines = std::map<std::string, size_t>;  // the persons by their folded names

  static std::optional<size_t> LineIn(const Lines& lines, const std::string& who) {
    const auto found = lines.find(Folded(who));
    return found == lines.end() ? std::nullopt : std::optional(found->second);
  }

  Persons Everybody(const PolicyRow& rule) {
    if (rule.is_adjustment()) {
      remarks_->push_back(PrintedOnce(rule.RemarkOnIt(
          absl::StrCat(rule.place, " names nobody, so it applies to everybody who has submitted ",
                       rule.stage, "."))));
    }
    Persons all(named_.size());
    std::iota(all.begin(), all.end(), 0);
    return all;
  }

  Persons Nobody(PolicyRow::Unmatched unmatched, PolicyRow* rule) {
    remarks_->push_back(
        rule->RemarkOnIt(absl::StrCat(rule->place, " is not used, because ", unmatched.why)));
    rule->unmatched = std::move(unmatched);
    return {};
  }

  Persons BySubmission(PolicyRow* rule) const {
    Persons persons = TeamInStage(people_, rule->who, rule->stage);
    if (persons.empty()) return persons;
    std::optional<size_t> one = LineIn(lines_, rule->who);
    // In another stage, the name of a team's submission means only the member whose line has it, or
    // would have had it in an earlier release.
    if (people_.SendersOf(rule->who, rule->stage).empty()) {
      if (!one) one = LineIn(former_lines_, rule->who);
      if (one && persons != Persons{*one}) {
        QuestionName(*one, "only one member of that team", rule);
        return {*one};
      }
    }
    // A folder may be named by the login of one member.
    if (const Persons found = people_.FindWord(rule->who); !one && found.size() == 1)
      one = found[0];
    if (one && persons != Persons{*one}) QuestionName(*one, "everyone who submitted it", rule);
    return persons;
  }

  // `one` is the student whom the name can mean alone.
  void QuestionName(size_t one, const char* applies_to, PolicyRow* rule) const {
    // A review and the time of a hand-in are about the files, which all members share.
    if (rule->kind == PolicyRow::Kind::kAccept || rule->kind == PolicyRow::Kind::kHandedIn) return;
    const auto sentence = [&](const std::string& name, const std::string& identifier) {
      return absl::StrCat(rule->place, " names both one student and a submission, and applies to ",
                          applies_to, ". Write ", identifier,
                          " for the student alone, or \"all of ", name, "\" for the team.");
    };
    rule->unclear.push_back({.text = sentence("NAME", "the identifier from grades.csv"),
                             .remark = sentence(rule->who, Quoted(named_[one].identifier))});
    rule->names_one_alone = false;
  }

  Persons Section(const std::string& section, PolicyRow* rule) {
    if (!rule->is_about_lateness()) {
      return Nobody(
          {"a section can have only its own dates and late policy.", people_.InSection(section)},
          rule);
    }
    rule->scope = PolicyRow::Scope::kSection;
    Persons members = people_.InSection(section);
    if (!members.empty()) return members;
    std::set<std::string> known;
    for (const Person& person : people_.all()) known.insert(person.student.section);
    known.erase("");
    const std::string sections =
        known.empty() ? "no sections" : SomeOf({known.begin(), known.end()}, 10);
    return Nobody(
        {absl::StrCat("no student is in ", Quoted(rule->who), "; the roster has ", sections, ".")},
        rule);
  }

  PolicyRow::Unmatched UnknownName(const std::string& who) {
    PolicyRow::Unmatched unmatched = {absl::StrCat("it names ", who, ", who has no grade")};
    std::vector<std::string> similar;
    const bool gets_hint = ++unknown_names_ <= kMostHints;
    for (size_t i = 0; gets_hint && i < named_.size(); ++i) {
      const Student& student = people_.all()[i].student;
      std::vector<std::string> words = {named_[i].identifier, student.sis_login_id, student.email,
                                        student.student};
      std::erase(words, "");
      std::string nearest = Nearest(who, words);
      if (nearest.empty()) nearest = Nearest(who.substr(0, who.find_first_of("@ ")), words);
      if (nearest.empty()) continue;
      unmatched.persons.push_back(i);
      similar.push_back(nearest);
    }
    unmatched.why += NearestHint(who, similar);
    return unmatched;
  }

  const People& people_;
  const std::vector<NamedPerson>& named_;
  Remarks* remarks_;
  Lines lines_;
  Lines former_lines_;
  int unknown_names_ = 0;
};

}  // namespace

std::vector<size_t> TeamInStage(const People& people, const std::string& submission,
                                const std::string& stage) {
  const std::vector<size_t> of_stage = people.SendersOf(submission, stage);
  return of_stage.empty() ? people.SendersOf(submission) : of_stage;
}

std::vector<std::vector<const PolicyRow*>> PolicyRowsOfPeople(const People& people,
                                                              const std::vector<NamedPerson>& named,
                                                              std::vector<PolicyRow>* rules,
                                                              Remarks* remarks) {
  OwnerFinder finder(people, named, remarks);
  std::vector<std::vector<const PolicyRow*>> of_people(named.size());
  for (PolicyRow& rule : *rules) {
    rule.names_one_alone = true;
    const std::vector<size_t> persons = finder.Find(&rule);
    rule.reach = persons.size();
    rule.names_one_alone &= rule.scope == PolicyRow::Scope::kStudents && rule.reach == 1;
    for (const size_t person : persons) of_people[person].push_back(&rule);
  }
  return of_people;
}

}  // namespace grading
