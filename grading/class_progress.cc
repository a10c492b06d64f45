// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/class_progress.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

namespace grading {
namespace {

// Before this much of a submission is done, the elapsed time is mostly that of the first builds.
constexpr double kLeastForEstimate = 0.5;
constexpr size_t kMostNamesInLine = 2;

std::string RoughDuration(absl::Duration time) {
  if (time >= absl::Minutes(100)) return absl::StrFormat("%.1f h", absl::ToDoubleHours(time));
  if (time >= absl::Seconds(100)) return absl::StrFormat("%.0f min", absl::ToDoubleMinutes(time));
  return absl::StrFormat("%.0f s", absl::ToDoubleSeconds(time));
}

}  // namespace

void ClassProgress::Advance(const std::string& name, double fraction) {
  fractions_[name] = std::max(fractions_[name], fraction);
}

void ClassProgress::Finish(const std::string& name, bool has_run) {
  fractions_.erase(name);
  ++finished_;
  if (has_run) ++finished_with_runs_;
}

std::string ClassProgress::Count() const { return absl::StrCat(finished_, " of ", total_); }

std::string ClassProgress::Line(absl::Time now) const {
  double begun = 0;  // in submissions
  std::vector<std::string> states;
  for (const auto& [name, fraction] : fractions_) {
    begun += fraction;
    if (states.size() == kMostNamesInLine) continue;
    states.push_back(fraction > 0 ? absl::StrFormat("%s %.0f%%", name, 100 * fraction)
                                  : name + " starting");
  }
  if (fractions_.size() > states.size())
    states.push_back(absl::StrCat(fractions_.size() - states.size(), " more"));

  std::string line = Count() + " graded";
  const double done = finished_with_runs_ + begun;
  const double left = total_ - finished_ - begun;
  if (done >= kLeastForEstimate && left > 0)
    absl::StrAppend(&line, ", about ", RoughDuration((now - start_) * left / done), " left");
  return states.empty() ? line : absl::StrCat(line, "; ", absl::StrJoin(states, ", "));
}

}  // namespace grading
