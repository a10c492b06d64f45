// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/stored_result.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "grading/reports/review.h"
#include "grading/students/owners.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

// The other fields are the newest download's facts about this hand-in.
auto IdentityOf(const Receipt& it) {
  return std::tie(it.time, it.number, it.rank, it.assignment, it.late, it.draft, it.chosen,
                  it.extension, it.commit, it.ref, it.stages);
}

bool HasAddress(const StoredResult& result) {
  return std::ranges::any_of(SendersOf(result.owners),
                             [](const Student& it) { return !it.email.empty(); });
}

// Adds the facts that only an earlier download of the same hand-in has shown.
void KeepFacts(const Receipt& known, Receipt* receipt) {
  if (receipt->history.empty()) receipt->history = known.history;
  for (const TakenDocument& document : known.documents) {
    const bool has_it =
        std::ranges::count(receipt->documents, document.name, &TakenDocument::name) > 0;
    if (!has_it) receipt->documents.push_back(document);
  }
  if (!known.active) return;
  if (!receipt->active) receipt->active = known.active;
  Sighting& active = *receipt->active;
  active.last_upload = std::max(active.last_upload, known.active->last_upload);
  active.file_date = std::max(active.file_date, known.active->file_date);
}

}  // namespace

bool IsSameHandIn(const Receipt& a, const Receipt& b) { return IdentityOf(a) == IdentityOf(b); }

bool HasNewDocument(const Receipt& later, const Receipt& earlier) {
  return std::ranges::any_of(later.documents, [&](const TakenDocument& it) {
    return !it.sha256.empty() &&
           std::ranges::count(earlier.documents, it.sha256, &TakenDocument::sha256) == 0;
  });
}

Receipt ReceiptOf(const SubmissionPath& from, const ChosenCommit& git,
                  const std::vector<Stage>& graded_together) {
  Receipt receipt = {
      .assignment = graded_together.back().name, .commit = git.commit, .doubts = git.doubts};
  for (const Stage& stage : graded_together) receipt.stages.push_back(stage.name);
  if (!git.commit.empty()) receipt.asked = {from.git.branch, from.git.tag};
  const bool is_from_platform = from.handed_in != 0 || from.number != 0;
  if (!git.commit.empty() && !is_from_platform) {
    receipt.time = UnlessZero(git.time);
    receipt.number = UnlessZero(git.number);
    receipt.ref = git.ref;
    receipt.history = git.history;
    return receipt;
  }
  std::erase_if(receipt.doubts, [](const Finding& it) { return it.kind == kDoubtfulDate; });
  receipt.time = UnlessZero(from.handed_in);
  receipt.number = UnlessZero(from.number);
  receipt.late = from.late;
  receipt.draft = from.draft;
  receipt.chosen = UnlessZero(from.chosen);
  receipt.extension = UnlessZero(from.extension);
  if (from.active.last_upload != 0) receipt.active = from.active;
  return receipt;
}

void KeepReceipts(const StoredResult& stored, StoredResult* result) {
  std::vector<Receipt>& all = result->receipts;
  const auto has_commit = [](const Receipt& it) { return !it.commit.empty(); };
  // A grader's copy of an upload has its name and files, but does not say who has sent it.
  const bool is_plain_copy = result->owners.empty() && std::ranges::none_of(all, has_commit);
  for (const Receipt& known : stored.receipts) {
    if (!known.rank) continue;
    // A new receipt of the same hand-in would lose its place among the ranked ones.
    std::erase_if(all, [&](const Receipt& it) {
      const bool is_same = it.assignment == known.assignment && it.late == known.late;
      return is_same && !it.time;
    });
  }
  for (const Receipt& known : stored.receipts) {
    const auto same = std::ranges::find(all, IdentityOf(known), IdentityOf);
    if (same == all.end()) {
      all.push_back(known);
    } else {
      KeepFacts(known, &*same);
    }
  }
  Sort(all, {}, IdentityOf);
  if (is_plain_copy || (HasAddress(stored) && !HasAddress(*result))) result->owners = stored.owners;
  result->has_namesake |= stored.has_namesake;
}

void DropUndatedReceipts(StoredResult* result) {
  std::vector<Receipt>& all = result->receipts;
  if (std::ranges::none_of(all, [](const Receipt& it) { return it.time.has_value(); })) return;
  std::erase_if(all, [](const Receipt& it) {
    const bool is_own_upload = it.number || (it.rank && it.late);
    return !it.time && !is_own_upload;
  });
}

std::vector<const StoredResult*> CurrentResults(const std::vector<StoredResult>& all) {
  std::vector<const StoredResult*> results;
  for (const StoredResult& result : all) results.push_back(&result);
  Sort(results, {}, &StoredResult::graded);
  const auto key = [](const StoredResult* it) {
    const std::string own_name = GradescopesName(it->submission);
    return std::tuple(own_name.empty() ? it->submission : own_name, it->stage(), it->digest,
                      it->receipts.back().time);
  };
  std::map<decltype(key(nullptr)), const StoredResult*> last;
  for (const StoredResult* result : results) last[key(result)] = result;
  std::erase_if(results, [&](const StoredResult* it) {
    return it->receipts.back().time && last.at(key(it)) != it;
  });
  Sort(results, {},
       [](const StoredResult* it) { return std::tie(it->stage(), it->submission, it->digest); });
  return results;
}

std::set<std::string> TestNames(const StoredResult& result) {
  std::set<std::string> names;
  for (const TestScore& test : result.score.tests) names.insert(test.test);
  return names;
}

bool HaveSameTests(const StoredResult& a, const StoredResult& b) {
  const auto conditions = [](const StoredResult& it) {
    return std::tie(it.judge, it.runs.seeds, it.runs.strategy, it.score.way, it.races);
  };
  return conditions(a) == conditions(b) && TestNames(a) == TestNames(b);
}

}  // namespace grading
