// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides which person has handed in which submissions. Nothing of this is stored: a better roster
// changes the result at the next command, and no test runs again.

#ifndef RAFTLAB_GRADING_STUDENTS_PEOPLE_H_
#define RAFTLAB_GRADING_STUDENTS_PEOPLE_H_

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "grading/model/grade.h"
#include "grading/students/directory.h"
#include "grading/tables/text.h"

namespace grading {

// One stage of a submission, and the platform's facts about its senders. A team may have other
// members in another stage.
struct SignedSubmission {
  std::string name;
  std::string stage;
  std::vector<Student> senders;  // empty for a plain folder or archive
  bool has_namesake = false;     // another student in the same download has the same name
  bool is_repository = false;
};

struct Person {
  Student student;  // the roster's row, and other facts where the row has none
  bool in_roster = false;
  bool is_doubtful = false;              // the facts fit several persons, so this one stands apart
  std::vector<size_t> signed_ones;       // positions among the given submissions, ascending
  std::vector<std::string> submissions;  // their names, each once
};

class People {
 public:
  // `roster` has the students of the course. `others` are the rows of a second roster, which only
  // add facts. An entry of the column "submission" may name one of the `assignments`.
  People(const std::vector<Student>& roster, const std::vector<Student>& others,
         const std::vector<SignedSubmission>& submissions,
         const std::vector<Assignment>& assignments);

  // The roster's students in their order, and then all other persons.
  const std::vector<Person>& all() const { return persons_; }

  // About submissions that fit several persons, matches that rest on a name alone, and entries of the
  // roster that match no submission.
  const Remarks& remarks() const { return remarks_; }

  // The senders of the submission with this name: in this stage, or with "" in any stage.
  std::vector<size_t> SendersOf(const std::string& submission, const std::string& stage = "") const;

  // The persons that an id, a login, an address or a full name can mean.
  std::vector<size_t> FindWord(const std::string& word) const;

  // Everybody who is a sender of the submission in some stage, or whom the roster makes one.
  std::set<size_t> TeamOf(const std::string& submission) const;

  // The persons in the section with this name. A student of Canvas may be in several sections.
  std::vector<size_t> InSection(const std::string& section) const;

 private:
  // One name in the roster's column "submission".
  struct Entry {
    std::string text;
    std::vector<std::string> stages = {};  // that it selects; empty for all, or for an unknown name
    std::vector<std::string> keys = {};    // in `listed_`
  };

  size_t AddPerson(const Student& student);
  void AddFacts(size_t person, const Student& facts);
  void AddOtherRow(const Student& row, std::set<size_t>* taken);
  void List(size_t person, const std::string& submissions);
  void RemarkOnUnusedEntries(const std::vector<SignedSubmission>& submissions);
  std::vector<size_t> FindSenders(const SignedSubmission& submission);
  std::vector<size_t> FindByPrintedName(const SignedSubmission& submission) const;
  void Give(const SignedSubmission& submission, size_t person);
  void AddUploader(const SignedSubmission& submission, std::vector<size_t>* persons);
  Directory::Found Search(const std::string& submission, const Student& sender) const;
  size_t Match(const std::string& submission, const Student& sender);
  bool IsSharedName(const std::string& name) const;

  Directory directory_;
  std::vector<Person> persons_;
  std::set<std::string> shared_names_;  // keys of names that several students have
  // By the folded name of a submission, alone or with ':' and a stage:
  std::map<std::string, std::vector<size_t>> listed_;  // the roster names these persons
  std::map<std::string, std::vector<size_t>> senders_;
  std::map<std::string, std::vector<size_t>> uploaders_;  // those that a platform has named
  std::map<std::string, size_t> plain_;  // by an account, or by the name of a plain submission
  // By the name of a submission and the facts about one sender.
  std::map<std::vector<std::string>, size_t> matched_;
  std::map<std::string, std::string> accounts_;                     // by the name of a repository
  std::map<std::string, std::vector<std::string>> stages_by_name_;  // of a stage or an assignment
  std::vector<Entry> entries_;
  std::set<std::string> used_keys_;  // of `listed_`
  std::vector<std::string> joined_by_name_;
  Remarks remarks_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_STUDENTS_PEOPLE_H_
