// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/marks/work_versions.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>

#include "grading/gradebook/cell_points.h"
#include "grading/gradebook/marks/hand_marks.h"
#include "grading/gradebook/marks/marked_works.h"

namespace grading {
namespace {

void AddVersion(const PossibleCell& cell, bool can_still_count,
                std::vector<WorkVersion>* versions) {
  auto known = std::ranges::find(*versions, cell.work.files,
                                 [](const WorkVersion& it) { return it.work.files; });
  if (known == versions->end()) {
    known = versions->insert(known, {.work = cell.work});
    for (const HandedDocument& it : cell.work.documents) {
      if (it.counts) known->digests[it.file.name] = it.file.sha256;
    }
    for (const Choice& choice : cell.choices) {
      if (choice.is_ignored) continue;
      const StoredResult& result = *choice.result;
      for (const TakenFile& file : result.files) known->digests[file.path] = file.sha256;
      known->sources = {.stage = result.stage(),
                        .files = result.digest,
                        .handed_in = choice.time.value_or(0),
                        .submission = result.submission};
    }
  }
  if (can_still_count && known != versions->begin()) known->can_still_count = true;
}

// A cell can win if its best marks beat the worst marks of all others. Returns the most free days that a cell uses.
double AddRivals(const CellFacts& facts, const LatePolicyOfStudent& terms,
                 std::vector<WorkVersion>* versions) {
  constexpr double kRoundingError = 1e-6;
  std::vector<PossibleCell> cells = ComputeCellsToMark(facts, terms);
  std::erase_if(cells, [](const PossibleCell& it) {
    return !std::ranges::all_of(it.choices, &Choice::is_graded);
  });
  const auto worth_with = [&](PossibleCell cell, double share) {
    Evaluate(facts, *terms.assignments, &cell, share);
    return cell.worth;
  };
  double certain = 0, days = 0;
  for (const PossibleCell& cell : cells) certain = std::max(certain, worth_with(cell, 0));
  for (const PossibleCell& cell : cells) {
    days = std::max(days, cell.free_days);
    const bool needs_marks =
        !cell.work.marks.empty() && !HasOwnMarks(cell.work) && cell.work.late_percent < 100;
    AddVersion(cell, needs_marks && worth_with(cell, 1) > certain - kRoundingError, versions);
  }
  return days;
}

// Each upload as it was on its arrival, even if a later one has replaced it.
void AddUploads(const CellFacts& facts, const Assignments& assignments,
                std::vector<WorkVersion>* versions) {
  std::map<std::tuple<std::optional<UnixTime>, std::optional<int64_t>, std::string>, PossibleCell>
      uploads;
  for (const StageResults& stage : facts.stages) {
    for (const StoredResult& result : stage.results) {
      for (Receipt receipt : result.receipts) {
        assignments.Label(&receipt);
        const std::string unordered = receipt.time || receipt.number ? "" : result.digest;
        uploads[{receipt.time, receipt.number, unordered}].choices.push_back(
            {.result = &result, .receipt = receipt});
      }
    }
  }
  for (auto& [moment, upload] : uploads) {
    std::vector<const Choice*> counted;
    for (const Choice& it : upload.choices) counted.insert(counted.begin(), &it);
    upload.work = WorkToMark(facts, counted, assignments);
    std::erase_if(upload.work.documents, [](const HandedDocument& it) { return !it.counts; });
    upload.work.files = DigestOfWork(counted, upload.work.documents);
    AddVersion(upload, /*can_still_count=*/false, versions);
  }
}

double MostFreeDaysOf(const CellFacts& facts, const LatePolicyOfStudent& terms) {
  double days = 0;
  for (const PossibleCell& it : ComputeCellsToMark(facts, terms))
    days = std::max(days, it.free_days);
  return days;
}

}  // namespace

WorkVersions FindWorkVersions(const std::vector<CellFacts>& assignments,
                              const std::vector<PossibleCell>& chosen,
                              const LatePolicyOfStudent& terms) {
  WorkVersions all;
  double wanted_days = 0;
  for (const CellFacts& facts : assignments)
    wanted_days += terms.free_days > 0 ? MostFreeDaysOf(facts, terms) : 0;
  for (size_t i = 0; i < assignments.size(); ++i) {
    const CellFacts& facts = assignments[i];
    if (chosen[i].choices.empty() || (facts.marking == nullptr && facts.student->marks.empty()))
      continue;
    std::vector<WorkVersion>& versions = all[facts.assignment->name];
    AddVersion(chosen[i], /*can_still_count=*/false, &versions);
    // If other assignments compete for the free days, marks may also decide who gets them.
    LatePolicyOfStudent fewer = terms;
    double used = AddRivals(facts, terms, &versions);
    const double undisputed = std::max(0.0, terms.free_days - (wanted_days - used));
    while (used > undisputed) {
      fewer.free_days = std::max(undisputed, std::ceil(used) - 1);
      used = AddRivals(facts, fewer, &versions);
    }
    AddUploads(facts, *terms.assignments, &versions);
  }
  return all;
}

}  // namespace grading
