// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/policy/decisions_document.h"

#include <vector>

#include "grading/migrations/first_decisions.h"
#include "labgob/json.h"
#include "runner/system/status_macros.h"

namespace grading {

BOOST_DESCRIBE_STRUCT(Basis, (), (points, failed, open))
BOOST_DESCRIBE_STRUCT(ReviewFlag, (), (kind, facts))

namespace {

struct StoredBasis {
  std::string version;
  Basis basis;
};
BOOST_DESCRIBE_STRUCT(StoredBasis, (), (version, basis))

struct StoredReview {
  std::string files;
  std::vector<ReviewFlag> doubts;
};
BOOST_DESCRIBE_STRUCT(StoredReview, (), (files, doubts))

struct StoredDecision {
  std::string row;
  std::vector<std::string> files;
  std::vector<StoredBasis> bases;
  std::vector<StoredReview> reviews;
};
BOOST_DESCRIBE_STRUCT(StoredDecision, (), (row, files, bases, reviews))

struct StoredDecisions {
  std::vector<StoredDecision> decisions;
};
BOOST_DESCRIBE_STRUCT(StoredDecisions, (), (decisions))

}  // namespace

std::string DecisionsJson(const Decisions& decisions) {
  StoredDecisions stored;
  for (const auto& [row, decision] : decisions) {
    StoredDecision entry = {.row = row, .files = {decision.files.begin(), decision.files.end()}};
    for (const auto& [version, basis] : decision.bases) entry.bases.push_back({version, basis});
    for (const auto& [files, doubts] : decision.reviews) entry.reviews.push_back({files, doubts});
    stored.decisions.push_back(std::move(entry));
  }
  return labgob::WriteDocument(kDecisionsSchema, stored);
}

absl::StatusOr<Decisions> DecisionsFromJson(std::string_view text,
                                            const std::map<std::string, Grade>& reports) {
  if (const auto first = ReadFirstDecisions(text, reports)) return *first;
  ASSIGN_OR_RETURN(const auto stored,
                   labgob::ReadDocument<StoredDecisions>(kDecisionsSchema, text));
  Decisions decisions;
  for (const StoredDecision& entry : stored.decisions) {
    Decision& decision = decisions[entry.row];
    decision.files = {entry.files.begin(), entry.files.end()};
    for (const auto& [version, basis] : entry.bases) decision.bases[version] = basis;
    for (const auto& [files, doubts] : entry.reviews) decision.reviews[files] = doubts;
  }
  return decisions;
}

}  // namespace grading
