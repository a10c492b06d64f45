// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/first_decisions.h"

#include <algorithm>

#include "absl/strings/str_split.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"
#include "labgob/json.h"

namespace grading {
namespace {

// `row` is the key of a rule, and `files` are its files. Or `row` is "KEY decides about DIGEST", and
// `files` are the sentences of the review flags that the rule has reviewed.
struct FirstEntry {
  std::string row;
  std::vector<std::string> files;
};
BOOST_DESCRIBE_STRUCT(FirstEntry, (), (row, files))

struct FirstDocument {
  std::vector<FirstEntry> decisions;
};
BOOST_DESCRIBE_STRUCT(FirstDocument, (), (decisions))

// The review flags that a review has covered in these reports. The review flags about the whole class were never
// stored, but a settled stage shows that they were covered too.
std::vector<ReviewFlag> ReviewedIn(const std::map<std::string, Grade>& reports,
                                   const std::string& stage, const std::string& digest,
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
  std::vector<ReviewFlag> doubts;
  for (const auto& [sentence, kind] : kinds) doubts.push_back({kind, kUnknownFacts});
  return doubts;
}

}  // namespace

std::optional<Decisions> ReadFirstDecisions(std::string_view text,
                                            const std::map<std::string, Grade>& reports) {
  const auto first = labgob::ReadDocument<FirstDocument>("raftlab-decisions-1", text);
  if (!first.ok()) return std::nullopt;
  constexpr std::string_view kAbout = " decides about ";
  constexpr size_t kDigestSize = 64;
  Decisions decisions;
  for (const auto& [row, words] : first->decisions) {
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

}  // namespace grading
