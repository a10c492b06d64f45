// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/decisions_document.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_split.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"
#include "labgob/json.h"
#include "runner/system/status_macros.h"

namespace grading {

BOOST_DESCRIBE_STRUCT(Basis, (), (points, failed, open))
BOOST_DESCRIBE_STRUCT(Doubt, (), (kind, facts))

namespace {

struct StoredBasis {
  std::string version;
  Basis basis;
};
BOOST_DESCRIBE_STRUCT(StoredBasis, (), (version, basis))

struct StoredReview {
  std::string files;
  std::vector<Doubt> doubts;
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

// ---- raftlab-decisions-1. ----

// `row` is the key of a rule, and `files` are its files. Or `row` is "KEY decides about DIGEST", and
// `files` are the sentences of the doubts that the rule has reviewed.
struct FirstEntry {
  std::string row;
  std::vector<std::string> files;
};
BOOST_DESCRIBE_STRUCT(FirstEntry, (), (row, files))

struct FirstDecisions {
  std::vector<FirstEntry> decisions;
};
BOOST_DESCRIBE_STRUCT(FirstDecisions, (), (decisions))

// The doubts that a review has covered in these reports. The doubts about the whole class were never
// stored, but a settled stage shows that they were covered too.
std::vector<Doubt> ReviewedIn(const std::map<std::string, Grade>& reports, const std::string& stage,
                              const std::string& digest,
                              const std::vector<std::string>& sentences) {
  // By sentence, because the members of a team share most of them.
  std::map<std::string, std::string> kinds;
  for (const auto& [name, report] : reports) {
    const Origin* origin = OriginOf(report, stage);
    if (origin == nullptr || origin->files != digest) continue;
    const bool is_settled = std::ranges::count(report.settled, stage) > 0;
    for (const Finding& finding : FindingsOfStage(report.findings, stage)) {
      const bool is_reviewed = is_settled || std::ranges::count(sentences, finding.text) > 0;
      if (is_reviewed && RequiresReview(finding)) kinds[finding.text] = finding.kind;
    }
  }
  std::vector<Doubt> doubts;
  for (const auto& [sentence, kind] : kinds) doubts.push_back({kind, kUnknownFacts});
  return doubts;
}

// The result has no bases. A row without one takes it from the student's last report.
Decisions Convert(const FirstDecisions& first, const std::map<std::string, Grade>& reports) {
  constexpr std::string_view kAbout = " decides about ";
  constexpr size_t kDigestSize = 64;
  Decisions decisions;
  for (const auto& [row, words] : first.decisions) {
    const size_t about = row.rfind(kAbout);
    const std::string digest = about == row.npos ? "" : row.substr(about + kAbout.size());
    // A row's comment may have the same words, but does not end with a whole digest.
    const bool is_review = about != row.npos && (digest.empty() || digest.size() == kDigestSize);
    if (!is_review) {
      decisions[row].files = {words.begin(), words.end()};
      continue;
    }
    const std::vector<std::string> parts = absl::StrSplit(row, ' ');  // KIND STAGE WHO ...
    decisions[row.substr(0, about)].reviews[digest] = ReviewedIn(reports, parts[1], digest, words);
  }
  return decisions;
}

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
  const auto first = labgob::ReadDocument<FirstDecisions>("raftlab-decisions-1", text);
  if (first.ok()) return Convert(*first, reports);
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
