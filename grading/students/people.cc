// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/students/people.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "grading/students/accounts.h"
#include "grading/students/owners.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

std::string SubmissionKey(const std::string& name, const std::string& stage = "") {
  return absl::StrCat(Folded(SafeName(Trimmed(name))), stage.empty() ? "" : ":", KeyOf(stage));
}

void AddOnce(size_t person, std::vector<size_t>* persons) {
  if (std::ranges::count(*persons, person) == 0) persons->push_back(person);
}

// Submissions with an address come first. They add facts that can identify other submissions.
int Vagueness(const SignedSubmission& submission) {
  if (submission.senders.empty()) return 2;
  return submission.senders[0].email.empty() ? 1 : 0;
}

std::vector<size_t> PersonsAt(const std::map<std::string, std::vector<size_t>>& by_name,
                              const std::string& key) {
  const auto found = by_name.find(key);
  return found == by_name.end() ? std::vector<size_t>() : found->second;
}

bool IsPlain(const Student& sender) { return sender == Student{.submission = sender.submission}; }

std::string Described(const Student& student) {
  for (const std::string& id :
       {student.email, student.sis_login_id, student.sis_user_id, student.id}) {
    if (!id.empty()) return absl::StrCat(student.student, " (", id, ")");
  }
  return student.student;
}

}  // namespace

People::People(const std::vector<Student>& roster, const std::vector<Student>& others,
               const std::vector<SignedSubmission>& submissions,
               const std::vector<Assignment>& assignments) {
  for (const Assignment& it : assignments) {
    stages_by_name_[KeyOf(it.name)] = stages_by_name_[KeyOf(absl::StrJoin(it.stages, "+"))] =
        it.stages;
  }
  // A stage's name selects only that stage, even if its assignment has the same name.
  for (const Assignment& it : assignments) {
    for (const std::string& stage : it.stages) stages_by_name_[KeyOf(stage)] = {stage};
  }
  for (const Student& row : roster) {
    const size_t person = AddPerson(row);
    persons_[person].in_roster = true;
    List(person, row.submission);
  }
  std::set<std::string> seen;
  for (const Student& row : others) {
    for (const std::string& key : NameKeys(row.student)) {
      if (!seen.insert(key).second) shared_names_.insert(key);
    }
  }
  std::set<size_t> taken;
  for (const Student& row : others) AddOtherRow(row, &taken);
  std::set<std::string> repositories;
  for (const SignedSubmission& submission : submissions) {
    if (submission.is_repository && submission.senders.empty())
      repositories.insert(submission.name);
    if (!submission.has_namesake) continue;
    if (submission.senders.empty()) shared_names_.merge(NameKeys(submission.name));
    for (const Student& sender : submission.senders) shared_names_.merge(NameKeys(sender.student));
  }
  accounts_ = AccountsIn(repositories, [&](const std::string& account) {
    return directory_.HasLogin(account) || listed_.contains(SubmissionKey(account));
  });
  std::vector<size_t> order(submissions.size());
  std::iota(order.begin(), order.end(), 0);
  Sort(order, {}, [&](size_t i) { return Vagueness(submissions[i]); });
  std::vector<std::vector<size_t>> senders(submissions.size());
  for (const size_t i : order) {
    const SignedSubmission& it = submissions[i];
    senders[i] = FindSenders(it);
    if (it.senders.empty()) continue;
    for (const size_t person : senders[i]) {
      AddOnce(person, &uploaders_[SubmissionKey(it.name)]);
      AddOnce(person, &uploaders_[SubmissionKey(it.name, it.stage)]);
    }
  }
  for (size_t i = 0; i < submissions.size(); ++i) {
    for (const size_t person : senders[i]) {
      persons_[person].signed_ones.push_back(i);
      Give(submissions[i], person);
    }
  }
  RemarkOnUnusedEntries(submissions);
  if (joined_by_name_.empty()) return;
  remarks_.push_back(PrintedOnce(absl::StrCat(
      "These submissions were matched to the student of an earlier submission by name alone: ",
      SomeOf(joined_by_name_, 10), ". A roster would show if two students have that name.")));
}

std::vector<size_t> People::SendersOf(const std::string& submission,
                                      const std::string& stage) const {
  const std::string key = SubmissionKey(submission, stage);
  return PersonsAt(senders_.contains(key) ? senders_ : listed_, key);
}

std::vector<size_t> People::FindWord(const std::string& word) const {
  return directory_.FindWord(word).persons;
}

std::set<size_t> People::TeamOf(const std::string& submission) const {
  const std::string key = SubmissionKey(submission), of_stage = key + ":";
  std::set<size_t> team;
  for (const size_t person : PersonsAt(senders_, key)) team.insert(person);
  for (const size_t person : PersonsAt(listed_, key)) team.insert(person);
  for (auto it = listed_.lower_bound(of_stage);
       it != listed_.end() && it->first.starts_with(of_stage); ++it) {
    team.insert(it->second.begin(), it->second.end());
  }
  return team;
}

std::vector<size_t> People::InSection(const std::string& section) const {
  const std::set<std::string> keys = {KeyOf(section), KeyOf("section " + section)};
  std::vector<size_t> members;
  for (size_t i = 0; i < persons_.size(); ++i) {
    const std::string& cell = persons_[i].student.section;
    // Canvas writes several sections as "A and B", or as "A, B, and C".
    std::vector<std::string> names =
        absl::StrSplit(absl::StrReplaceAll(cell, {{" and ", ","}}), ',', absl::SkipWhitespace());
    if (!cell.empty()) names.push_back(cell);
    const auto is_it = [&](const std::string& name) { return keys.contains(KeyOf(name)); };
    if (std::ranges::any_of(names, is_it)) members.push_back(i);
  }
  return members;
}

size_t People::AddPerson(const Student& student) {
  persons_.push_back({.student = student});
  return directory_.Add(student);
}

void People::AddFacts(size_t person, const Student& facts) {
  directory_.AddFacts(person, facts);
  Student& known = persons_[person].student;
  for (const auto field : {&Student::student, &Student::sis_user_id, &Student::sis_login_id,
                           &Student::section, &Student::email}) {
    if ((known.*field).empty()) known.*field = facts.*field;
  }
  if (known.id.empty() && ParticipantNumber(facts.id).empty()) known.id = facts.id;
}

// Two rows of one roster are two persons. `taken` has the persons of the rows before.
void People::AddOtherRow(const Student& row, std::set<size_t>* taken) {
  const Directory::Found found = directory_.Find(row);
  const bool is_known = found.is_one() && !taken->contains(found.persons[0]) &&
                        !(found.by_name && IsSharedName(row.student));
  const size_t person = is_known ? found.persons[0] : AddPerson(row);
  AddFacts(person, row);
  List(person, row.submission);
  taken->insert(person);
}

void People::List(size_t person, const std::string& submissions) {
  for (const std::string& name :
       std::vector<std::string>(absl::StrSplit(submissions, ';', absl::SkipWhitespace()))) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(name, absl::MaxSplits(':', 1));
    Entry& entry = entries_.emplace_back(Entry{.text = Trimmed(name)});
    const auto known = stages_by_name_.find(KeyOf(parts.second));
    if (known != stages_by_name_.end()) entry.stages = known->second;
    for (const std::string& stage :
         entry.stages.empty() ? std::vector{parts.second} : entry.stages) {
      entry.keys.push_back(SubmissionKey(parts.first, stage));
      AddOnce(person, &listed_[entry.keys.back()]);
    }
  }
}

// An entry for an assignment that nobody has submitted yet is only early.
void People::RemarkOnUnusedEntries(const std::vector<SignedSubmission>& submissions) {
  std::map<std::vector<std::string>, std::vector<std::string>> unused;  // by stages
  for (const Entry& entry : entries_) {
    const auto is_used = [&](const std::string& key) { return used_keys_.contains(key); };
    const auto is_of_entry = [&](const SignedSubmission& it) {
      return entry.stages.empty() || std::ranges::count(entry.stages, it.stage) > 0;
    };
    if (std::ranges::any_of(entry.keys, is_used) || std::ranges::none_of(submissions, is_of_entry))
      continue;
    std::vector<std::string>& texts = unused[entry.stages];
    if (std::ranges::count(texts, Quoted(entry.text)) == 0) texts.push_back(Quoted(entry.text));
  }
  for (const auto& [stages, texts] : unused) {
    remarks_.push_back(
        {absl::StrCat("No submission matches these entries of the roster's column \"submission\": ",
                      SomeOf(texts, 10),
                      ". Write the name of a folder in received/, and optionally a colon with a "
                      "stage or an assignment."),
         stages});
  }
}

// A roster that names a team's submission for the partners does not take it from its uploader.
void People::AddUploader(const SignedSubmission& submission, std::vector<size_t>* persons) {
  for (const Student& sender : submission.senders) {
    const Directory::Found found = directory_.Find(sender);
    if (!found.is_one() || found.by_name) continue;
    const Person& uploader = persons_[found.persons[0]];
    if (uploader.in_roster && uploader.student.submission.empty())
      AddOnce(found.persons[0], persons);
  }
}

std::vector<size_t> People::FindSenders(const SignedSubmission& submission) {
  std::vector<size_t> persons;
  const auto add_listed = [&](const std::string& name) {
    bool is_listed = false;
    for (const std::string& stage : {std::string(), submission.stage}) {
      const auto listed = listed_.find(SubmissionKey(name, stage));
      if (name.empty() || listed == listed_.end()) continue;
      for (const size_t person : listed->second) AddOnce(person, &persons);
      used_keys_.insert(listed->first);
      is_listed = true;
    }
    return is_listed;
  };
  if (add_listed(submission.name)) {
    AddUploader(submission, &persons);
    return persons;
  }
  std::vector<Student> senders = submission.senders;
  if (senders.empty()) {
    persons = FindByPrintedName(submission);
    if (!persons.empty()) return persons;
    const auto account = accounts_.find(submission.name);
    senders.push_back(
        {.submission = account == accounts_.end() ? submission.name : account->second});
  }
  for (const Student& sender : senders) {
    if (add_listed(sender.submission)) continue;
    std::vector<std::string> key = OwnersOf({sender});
    key.push_back(submission.name);
    if (!matched_.contains(key)) matched_[key] = Match(submission.name, sender);
    AddOnce(matched_[key], &persons);
  }
  return persons;
}

// A grader names the repaired copy of an upload as Raftlab names its student: by that upload, or as
// SUBMISSION-MEMBER in a team (gradebook/names.h). A name that identifies somebody by itself keeps that meaning.
std::vector<size_t> People::FindByPrintedName(const SignedSubmission& submission) const {
  const std::string& name = submission.name;
  if (accounts_.contains(name) || !FindWord(name).empty()) return {};
  std::vector<size_t> persons = PersonsAt(uploaders_, SubmissionKey(name, submission.stage));
  if (!persons.empty()) return persons;
  // The team of another stage may have had other members.
  persons = PersonsAt(uploaders_, SubmissionKey(name));
  if (persons.size() == 1) return persons;
  for (size_t dash = name.find('-'); dash != name.npos; dash = name.find('-', dash + 1)) {
    const std::string team = name.substr(0, dash);
    std::set<size_t> members = TeamOf(team);
    for (const size_t person : PersonsAt(uploaders_, SubmissionKey(team))) members.insert(person);
    persons = FindWord(name.substr(dash + 1));
    std::erase_if(persons, [&](size_t person) { return !members.contains(person); });
    if (persons.size() == 1) return persons;
  }
  return {};
}

void People::Give(const SignedSubmission& submission, size_t person) {
  std::vector<std::string>& own = persons_[person].submissions;
  if (std::ranges::count(own, submission.name) == 0) own.push_back(submission.name);
  const std::string team = TeamNameOf(submission.name, submission.senders);
  for (const std::string& name : {submission.name, GradescopesName(submission.name), team}) {
    if (name.empty()) continue;
    AddOnce(person, &senders_[SubmissionKey(name)]);
    AddOnce(person, &senders_[SubmissionKey(name, submission.stage)]);
  }
}

// `sender.submission` is a word that may name the sender: an account, or the name of a folder.
Directory::Found People::Search(const std::string& submission, const Student& sender) const {
  Directory::Found found = directory_.Find(sender);
  if (sender.submission.empty()) return found;
  for (const std::string& word : {sender.submission, submission}) {
    if (!found.persons.empty() && !found.by_name) break;
    const Directory::Found named = directory_.FindWord(word);
    if (!named.persons.empty() && (!named.by_name || IsPlain(sender))) found = named;
  }
  return found;
}

size_t People::Match(const std::string& submission, const Student& sender) {
  const bool is_plain = IsPlain(sender);
  const std::string plain_key = sender.submission.empty() ? "" : SubmissionKey(sender.submission);
  if (const auto same = plain_.find(plain_key); same != plain_.end()) return same->second;
  const Directory::Found found = Search(submission, sender);
  const bool is_shared =
      found.by_name && IsSharedName(is_plain ? sender.submission : sender.student);
  size_t person = 0;
  if (found.is_one() && !is_shared) {
    person = found.persons[0];
    if (found.by_name && !persons_[person].in_roster) joined_by_name_.push_back(submission);
    AddFacts(person, sender);
  } else {
    person = AddPerson(sender);
    // A sender with an id of its own is clear, even if another student has the same name.
    const bool has_id = !sender.email.empty() || !sender.sis_user_id.empty();
    const bool fits_roster =
        std::ranges::any_of(found.persons, [&](size_t other) { return persons_[other].in_roster; });
    persons_[person].is_doubtful = fits_roster || (!found.persons.empty() && !has_id);
  }
  if (!plain_key.empty()) plain_[plain_key] = person;
  if (!persons_[person].is_doubtful) return person;
  std::vector<std::string> candidates;
  candidates.reserve(found.persons.size());
  for (const size_t other : found.persons) candidates.push_back(Described(persons_[other].student));
  remarks_.push_back(absl::StrCat(
      "The student of ", submission, " is unclear. It may be ", SomeOf(candidates, 4),
      ", or somebody with the same name. Enter the submission in the roster's column "
      "\"submission\", or grade it again with a Moodle worksheet that includes email addresses."));
  return person;
}

bool People::IsSharedName(const std::string& name) const {
  return std::ranges::any_of(NameKeys(name),
                             [&](const std::string& key) { return shared_names_.contains(key); });
}

}  // namespace grading
