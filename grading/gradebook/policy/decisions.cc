// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/decisions.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

std::string KeyOfVersion(const StoredResult& version) {
  return absl::StrCat(version.submission, " ", version.digest);
}

}  // namespace

bool Basis::operator==(const Basis& other) const {
  if (Number(points) != Number(other.points)) return false;
  return failed == other.failed && open == other.open;
}

Basis BasisOf(const StageScore& score) {
  Basis basis;
  for (const TestScore& test : score.tests) {
    basis.points += test.points;
    if (!test.graded) {
      basis.open.push_back(test.test);
    } else if (test.points < test.weight) {
      basis.failed.push_back(test.test);
    }
  }
  for (const Deduction& deduction : score.deductions) basis.points -= deduction.points;
  Sort(basis.failed);
  Sort(basis.open);
  return basis;
}

std::vector<PolicyRow> Ledger::WithTheirFiles(std::vector<PolicyRow> rules) const {
  for (PolicyRow& rule : rules) {
    const std::set<std::string>& files = Stored(rule).files;
    if (rule.files.empty()) rule.files = {files.begin(), files.end()};
  }
  return rules;
}

void Ledger::RecordFiles(const PolicyRow& rule, const std::string& files_word) {
  all_[rule.Key()].files.insert(files_word);
}

Basis Ledger::BasisFor(const PolicyRow& rule, const StoredResult& version, const Basis& seen) {
  const std::string key = KeyOfVersion(version);
  const std::map<std::string, Basis>& bases = Stored(rule).bases;
  if (const auto known = bases.find(key); known != bases.end()) return known->second;
  all_[rule.Key()].bases.emplace(key, seen);
  return seen;
}

bool Ledger::HasBasis(const PolicyRow& rule, const StoredResult& version) const {
  return Stored(rule).bases.contains(KeyOfVersion(version));
}

double Ledger::MaximumFor(const PolicyRow& rule, double seen) {
  return all_[rule.Key()].bases.emplace("part maximum", Basis{.points = seen}).first->second.points;
}

bool Ledger::Covers(const PolicyRow& rule, const std::string& digest,
                    const std::vector<ReviewFlag>& doubts) {
  const auto& reviews = Stored(rule).reviews;
  std::vector<ReviewFlag> reviewed = reviews.contains(digest) ? reviews.at(digest) : doubts;
  // The members of a team share the row and the files, so each one adds to the same review.
  std::vector<ReviewFlag>& recorded = all_[rule.Key()].reviews[digest];
  std::erase_if(recorded, [](const ReviewFlag& it) { return it.facts == kUnknownFacts; });
  bool covers_all = true;
  for (const ReviewFlag& flag : doubts) {
    if (std::ranges::count(reviewed, flag) == 0) {
      const auto unknown = std::ranges::find(reviewed, ReviewFlag{flag.kind, kUnknownFacts});
      if (unknown == reviewed.end()) {
        covers_all = false;
        continue;
      }
      *unknown = flag;
    }
    if (std::ranges::count(recorded, flag) == 0) recorded.push_back(flag);
  }
  return covers_all;
}

const Decision& Ledger::Stored(const PolicyRow& rule) const {
  static const auto* const none = new Decision();
  const auto found = stored_.find(rule.Key());
  return found == stored_.end() ? *none : found->second;
}

}  // namespace grading
