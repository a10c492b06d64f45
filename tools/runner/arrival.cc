// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/arrival.h"

#include <cstdint>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "runner/last_runs.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

namespace grading {
namespace {

struct FirstVisit {
  int64_t number = 0;
  std::string code;
};

std::string PathOfArrival(const Site& site, const Rung& rung) {
  return absl::StrCat(ProgressFolder(site), "/arrival-", rung.stage);
}

FirstVisit FurthestArrival(const Site& site, const Rung& rung) {
  std::istringstream text(ReadTextFile(PathOfArrival(site, rung)).value_or(""));
  FirstVisit arrival;
  const bool is_readable = static_cast<bool>(text >> arrival.number >> arrival.code);
  return is_readable && arrival.number <= rung.steps + 1 ? arrival : FirstVisit();
}

}  // namespace

StepArrival ArrivalAt(const Site& site, const Rung& rung, const std::string& code) {
  constexpr int64_t kNearby = 2;  // one step's code often satisfies the next one, too
  if (code.empty()) return StepArrival::kLongAgo;  // the tool was started without the launcher
  const FirstVisit furthest = FurthestArrival(site, rung);
  if (rung.number >= furthest.number && code == furthest.code) return StepArrival::kJustNow;
  if (rung.number <= furthest.number) return StepArrival::kLongAgo;
  const bool has_edited_untested = furthest.number == 0 && !furthest.code.empty();
  if (has_edited_untested) return rung.number == 1 ? StepArrival::kLongAgo : StepArrival::kByLeap;
  return rung.number - furthest.number <= kNearby ? StepArrival::kJustNow : StepArrival::kByLeap;
}

void RememberArrival(const Site& site, const Rung& rung, const std::string& code) {
  if (code.empty() || rung.number <= FurthestArrival(site, rung).number) return;
  const bool has_begun = ArrivalAt(site, rung, code) != StepArrival::kJustNow;
  WriteReport(PathOfArrival(site, rung),
              absl::StrCat(rung.number, " ", has_begun ? "-" : code, "\n"))
      .IgnoreError();
}

}  // namespace grading
