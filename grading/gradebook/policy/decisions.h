// Part of Raftlab, under the MIT License (see LICENSE).
//
// A row of adjustments.csv, or a row "handed in", is a person's decision. It was made for certain
// files, for a certain outcome of the tests, and for certain review flags. The folder of the grades keeps
// these facts, so that a grade needs a review when one of them has changed.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_DECISIONS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_DECISIONS_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "grading/gradebook/policy/policy_rows.h"
#include "grading/gradebook/store/stored_result.h"

namespace grading {

// What the tests gave for one version, before late days and adjustments.
struct Basis {
  double points = 0;
  std::vector<std::string> failed;  // the tests that lost points, by name
  std::vector<std::string> open;    // the tests whose points are open, by name

  // Points that a report shows alike are equal.
  bool operator==(const Basis& other) const;
};
Basis BasisOf(const StageScore& score);

// The identity of a notice that asks for a review (student_grade.h).
struct ReviewFlag {
  std::string kind;
  std::string facts;

  bool operator==(const ReviewFlag&) const = default;
};

// In a stored review, these facts fit one flag of the kind. The next count stores that flag's facts.
inline constexpr char kUnknownFacts[] = "?";

struct Decision {
  std::set<std::string> files;         // as in PolicyRow::files
  std::map<std::string, Basis> bases;  // by "SUBMISSION DIGEST", or "part maximum"
  std::map<std::string, std::vector<ReviewFlag>>
      reviews;  // of an "ok" or a "set", by the files' digest
};
using Decisions = std::map<std::string, Decision>;  // by PolicyRow::Key()

// Looks up the facts of the stored decisions, and records those of new rows. An answer depends only
// on the stored facts, so the order of the students makes no difference.
class Ledger {
 public:
  // `stored` must outlive this object.
  explicit Ledger(const Decisions& stored) : stored_(stored), all_(stored) {}

  // The rules, each with the files that it was first used for.
  std::vector<PolicyRow> WithTheirFiles(std::vector<PolicyRow> rules) const;
  void RecordFiles(const PolicyRow& rule, const std::string& files_word);

  // Records that the row applies to somebody, or returns whether it once did.
  void RecordMatch(const PolicyRow& rule) { all_.try_emplace(rule.Key()); }
  bool HasMatched(const PolicyRow& rule) const { return stored_.contains(rule.Key()); }

  // The basis on which the row was written for this version. A new row gets `seen`.
  Basis BasisFor(const PolicyRow& rule, const StoredResult& version, const Basis& seen);
  bool HasBasis(const PolicyRow& rule, const StoredResult& version) const;

  // The points that a mark's part had when the row was written. A new row gets `seen`.
  double MaximumFor(const PolicyRow& rule, double seen);

  // Has the row reviewed all of these review flags? A new row reviews those that are there now.
  bool Covers(const PolicyRow& rule, const std::string& digest,
              const std::vector<ReviewFlag>& doubts);

  // The stored decisions, and the new ones.
  const Decisions& all() const { return all_; }

 private:
  const Decision& Stored(const PolicyRow& rule) const;

  const Decisions& stored_;
  Decisions all_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_DECISIONS_H_
