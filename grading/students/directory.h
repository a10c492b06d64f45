// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds a person by the facts that a platform or a table gives. A search costs about the same for
// any number of persons. The facts count in this order:
//
//   1. The same address, login, student number or Canvas id.
//   2. The same number of another kind, or a login that begins an address. The names or a second
//      such fact must agree.
//   3. The same name, with its parts in any order. No id may contradict it, and no other person may
//      have that name.
//
// Letter case and the leading zeros of numbers never matter.

#ifndef RAFTLAB_GRADING_STUDENTS_DIRECTORY_H_
#define RAFTLAB_GRADING_STUDENTS_DIRECTORY_H_

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

class Directory {
 public:
  struct Found {
    std::vector<size_t> persons;  // several if the facts do not decide
    bool by_name = false;

    bool is_one() const { return persons.size() == 1; }
  };

  // Returns the number of the new person. The numbers count from 0.
  size_t Add(const Student& facts);
  void AddFacts(size_t person, const Student& facts);

  Found Find(const Student& facts) const;

  // Finds the person that a word names: an id, a login, an address or a full name.
  Found FindWord(const std::string& word) const;

  bool HasLogin(const std::string& login) const;

 private:
  // Values by their kind.
  using Facts = std::map<char, std::set<std::string>>;

  static Facts FactsOf(const Student& student);
  std::set<size_t> WhoHas(char kind, const std::set<std::string>& values) const;
  std::vector<size_t> FindById(const Facts& facts) const;
  std::vector<size_t> FindByHint(const Facts& facts) const;

  std::vector<Facts> persons_;
  std::map<std::string, std::set<size_t>> index_;  // by kind and value
};

// The texts that stand for a name in comparisons: "Quill, Ada" has "quillada" and "adaquill".
std::set<std::string> NameKeys(const std::string& name);

}  // namespace grading

#endif  // RAFTLAB_GRADING_STUDENTS_DIRECTORY_H_
