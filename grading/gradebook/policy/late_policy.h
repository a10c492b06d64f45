// Part of Raftlab, under the MIT License (see LICENSE).
//
// The dates and the late policy as they hold for one student.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_LATE_POLICY_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_LATE_POLICY_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "grading/gradebook/policy/assignments.h"
#include "grading/gradebook/policy/policy_rows.h"
#include "grading/gradebook/store/stored_result.h"

namespace grading {

// Two rows about the same thing. Only the later one holds.
struct RivalRows {
  const PolicyRow* earlier;
  const PolicyRow* later;
};

struct LatePolicyOfStudent {
  const Assignments* assignments = nullptr;
  std::map<std::string, UnixTime> deadlines;    // the last second, by stage
  std::map<std::string, UnixTime> last_days;    // the same; later work earns nothing
  std::map<std::string, absl::TimeZone> zones;  // of the deadlines
  std::vector<const PolicyRow*> handed_in;      // times that people have written
  double percent_a_day = 0;
  double free_days = 0;           // that are left
  int64_t grace_seconds = 0;      // each deadline and last day ends so much later
  std::vector<RivalRows> rivals;  // those with different values
  std::map<std::string, std::string> early_last_days;  // a warning, by stage
  bool has_percent_a_day = false;
  // Why a row in force may be wrong for late work, by its kind and stage.
  std::map<std::pair<PolicyRow::Kind, std::string>, std::string> doubts;
  std::optional<FreeDaysOrder> free_days_order;  // if a rule names one

  std::optional<UnixTime> DeadlineOf(const std::string& stage) const;
};

// `rules` are all that apply to the student, in the order of their rows. A rule of a narrower scope
// replaces that of a wider one, and a later row replaces an earlier one. The terms refer to the rules
// and to `assignments`.
LatePolicyOfStudent TermsOf(const std::vector<const PolicyRow*>& rules,
                            const Assignments& assignments, std::set<Remark>* remarks);

// By stage, the last second for which the terms provide: the last day, or else the deadline with all free
// days. `deadlines` are those of the terms, or later ones from a platform.
std::map<std::string, UnixTime> LastChancesOf(const LatePolicyOfStudent& terms,
                                              const std::map<std::string, UnixTime>& deadlines);

// Remarks on rows that seem to be missing. `graded` has the stages that anybody has results for.
Remarks QuestionDeadlines(const std::vector<PolicyRow>& rules, const Assignments& assignments,
                          const std::set<std::string>& graded);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_LATE_POLICY_H_
