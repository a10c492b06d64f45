// Part of Raftlab, under the MIT License (see LICENSE).
//
// The assignments of a class, and their one order. Whoever asks which of two stages comes first asks
// here, because names do not tell: a course may teach 3A before 2D.
//
// The order is that of the class's deadlines. Where deadlines do not decide, it is that of the course's
// [stages], or else that of the labs. The stages of one lab always keep their order.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_ASSIGNMENTS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_ASSIGNMENTS_H_

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "grading/gradebook/policy/policy_rows.h"
#include "grading/gradebook/store/stored_result.h"
#include "runner/catalog.h"
#include "runner/results/assignment.h"

namespace grading {

class Assignments {
 public:
  // The course states assignments, and so does a deadline of the class that names several stages.
  // Each other stage of the catalog and of `graded` is an assignment alone.
  Assignments(const Catalog& catalog, const std::vector<PolicyRow>& rules,
              const std::set<std::string>& graded);

  // In their order, with the dates of the class.
  const std::vector<Assignment>& all() const { return all_; }

  // The assignment of this stage, and its stages.
  Assignment Of(const std::string& stage) const;
  std::vector<std::string> StagesWith(const std::string& stage) const;
  bool AreJoined(const std::string& a, const std::string& b) const {
    return StagesWith(a) == StagesWith(b);
  }

  // The stage's place in the semester. An unknown stage comes after all others.
  size_t PlaceOf(const std::string& stage) const;
  std::string Earlier(const std::string& a, const std::string& b) const {
    return PlaceOf(b) < PlaceOf(a) ? b : a;
  }

  // Sets `receipt->assignment` to the last of the stages that were graded together.
  void Label(Receipt* receipt) const;

 private:
  struct Position {
    size_t assignment = 0;  // in all_
    size_t place = 0;       // among all stages
  };

  std::vector<Assignment> all_;
  std::map<std::string, Position> positions_;  // by stage
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_ASSIGNMENTS_H_
