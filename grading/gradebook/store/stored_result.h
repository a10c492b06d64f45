// Part of Raftlab, under the MIT License (see LICENSE).
//
// A stored result has the runs of one version of a submission in one stage. It knows no student, no
// deadline and no adjustment.
//
// A result has a receipt for each time that its files were handed in. A download that comes again
// only adds to this set, so the order of the gradings leaves no trace. log_records.h computes the results
// from the runs and the log, and uses the names of these fields as keys in its files.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_RESULT_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_RESULT_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "grading/model/grade.h"
#include "grading/submissions/submissions.h"

namespace grading {

using UnixTime = int64_t;

// The parts of the late policy that are not the same for all stored results. A result keeps the
// policy under which it was graded, so an upgrade changes no points.
struct LatePolicy {
  bool uses_zone_of_deadline = true;  // to count late days; otherwise the machine's zone is used
  bool grades_each_side_of_merge = true;
  int most_retreats = 5;  // earlier commits that are tried in place of one that does not build
  bool spares_free_days = true;  // a further version gets free days only if the total gains

  bool operator==(const LatePolicy&) const = default;
};

// What a download or a repository says about one hand-in.
struct Receipt {
  std::vector<std::string> stages;  // that were graded together, as the labs list them
  // The last of these stages names the assignment that the files were handed in for. The order of the
  // semester may change after a grading, so each count chooses it anew (Assignments::Label).
  std::string assignment;
  std::optional<UnixTime> time;
  // Grows with each hand-in: Canvas's number of the upload, or the place of a commit in its history.
  std::optional<int64_t> number;
  // Some receipts have a rank in place of a number. They follow each other in the order of their
  // ranks, whatever their assignments are, and they precede all receipts without a rank.
  std::optional<int64_t> rank;
  bool late = false;   // the platform says so
  bool draft = false;  // the student has not confirmed it
  // The time of a newer hand-in, if the student has made this one active in its place.
  std::optional<UnixTime> chosen;
  std::optional<UnixTime> extension;  // the student's own deadline at the platform
  std::string commit;
  std::string ref;              // "HEAD", a branch or a tag, if the dates of its commits count
  GitChoice asked;              // the branch or tag that was to be graded, even if it is missing
  std::vector<Commit> history;  // of `ref`, if `commit` was its last one
  std::vector<Finding> doubts;  // about the repository
  std::optional<Sighting> active;
  bool has_our_solution = false;  // the files have most of our code for this stage
  LatePolicy policy;
  // They belong to the hand-in and not to the result, because the same code may come with new ones.
  std::vector<TakenDocument> documents;
  std::vector<std::string> packed_for;  // the stages that `./lab submit` has recorded, if any

  bool operator==(const Receipt&) const = default;
};

// Two downloads may show different facts about one hand-in.
bool IsSameHandIn(const Receipt& a, const Receipt& b);

// Does `later` bring a document, or a version of one, that `earlier` lacks?
bool HasNewDocument(const Receipt& later, const Receipt& earlier);

struct StoredResult {
  // Who has handed it in, and when.
  std::string submission;           // its name in the download
  std::string source;               // the path that it was read from
  std::vector<std::string> owners;  // students/owners.h
  bool has_namesake = false;        // another student in its download has the same name
  std::vector<Receipt> receipts;    // at least one

  // The version.
  std::vector<TakenFile> files;  // those that the stage needs
  std::string digest;            // of `files`; empty if there are none

  // How it was graded. The tests run again only if `digest`, `judge` or `plan` has changed.
  int run = 0;        // its number among the stored runs of this version; 0 until it is stored
  std::string judge;  // judge_version.h
  std::string plan;   // SHA-256 over the compiler, the Raft below the services, seeds, schedules
  std::optional<UnixTime> graded;  // the time of the log's entry that has brought this run
  std::string framework;           // Raftlab's version and commit
  std::string compiler;
  std::string raft;  // the Raft below the services: "own", "reference", or empty
  // What a data race or a memory error was: "rule" or "warning". Results before 0.23.0 do not say.
  std::string races = {};

  // The outcome.
  std::vector<Finding> findings;
  BuildOutcome build;
  Results runs;
  StageScore score;  // without changes

  // The time of the first entry that has brought these files. Unlike `graded`, it outlasts a regrade.
  std::optional<UnixTime> arrived = {};

  const std::string& stage() const { return score.stage.name; }
  // The framework could not grade it, so nobody knows its points.
  bool is_fault() const { return score.possible == 0; }

  bool operator==(const StoredResult&) const = default;
};

// The readers of downloads write 0 for an unknown time or number.
inline std::optional<int64_t> UnlessZero(int64_t number) {
  return number == 0 ? std::nullopt : std::optional(number);
}

// The receipt that a download shows. `git` has the commit of the files, if there is one. A student
// can set its date, so that date counts only if no platform has taken the files.
Receipt ReceiptOf(const SubmissionPath& from, const ChosenCommit& git,
                  const std::vector<Stage>& graded_together);

// Adds the receipts and the senders of `stored`, an earlier result of the same files, to `result`.
void KeepReceipts(const StoredResult& stored, StoredResult* result);

// A time belongs to the receipts that lacked it, because Moodle's worksheet may come after its download.
void DropUndatedReceipts(StoredResult* result);

// The results that still count, by stage and name. A team at Gradescope can change its members, and
// so the name of its submission. Then only the result that was graded last stays.
std::vector<const StoredResult*> CurrentResults(const std::vector<StoredResult>& all);

// A course may have restored a dropped test, with the same judge.
std::set<std::string> TestNames(const StoredResult& result);

// Can the points of two results of one stage be compared? They need the same judge, tests, seeds,
// schedules, scoring policy and choice about data races.
bool HaveSameTests(const StoredResult& a, const StoredResult& b);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_STORED_RESULT_H_
