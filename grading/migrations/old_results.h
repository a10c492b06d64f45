// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the results and their receipts in the documents of earlier formats. Up to format 11, a result was
// stored as a Grade with one stage.

#ifndef RAFTLAB_GRADING_MIGRATIONS_OLD_RESULTS_H_
#define RAFTLAB_GRADING_MIGRATIONS_OLD_RESULTS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "grading/gradebook/store/stored_result.h"
#include "grading/model/grade.h"

namespace grading {

// A Receipt as format 11 stored it, under the key "arrivals" of an origin. Unknown numbers are 0.
struct OldReceipt {
  std::string assignment;
  std::vector<std::string> stages;  // empty before format 8
  int64_t time = 0;
  int64_t number = 0;
  bool late = false;
  bool draft = false;
  int64_t chosen = 0;
  int64_t extension = 0;
  bool converted = false;  // from a format before 6; `number` is then the time of its grading
  std::string commit;
  std::string ref;
  std::vector<Commit> history;
  std::vector<Finding> doubts;
  Sighting active;
  bool has_our_solution = false;
  bool is_of_format_6 = false;  // and was not graded again since
  std::vector<TakenDocument> documents;
  std::vector<std::string> packed_for;
  bool withdrawn = false;
};
BOOST_DESCRIBE_STRUCT(OldReceipt, (),
                      (assignment, stages, time, number, late, draft, chosen, extension, converted,
                       commit, ref, history, doubts, active, has_our_solution, is_of_format_6,
                       documents, packed_for, withdrawn))

struct OldResult {
  Grade document;
  std::vector<OldReceipt> receipts;
};

// Earlier receipts name a branch or a tag only if the repository had it.
GitChoice ChoiceOfRef(const std::string& ref);

Receipt ReceiptIn(const OldReceipt& old);

// The result has the first run of its version, and no withdrawn receipts.
// REQUIRES: the document has one stage and one origin.
StoredResult ResultIn(OldResult old);

// Up to format 5, a result had no receipts. Up to format 7, a receipt names only one of the stages that were
// graded together; the others show in the results that have the same receipt. REQUIRES: all results are of one
// submission, and have one origin.
void RestoreReceipts(std::vector<OldResult>* results);

// Up to format 3, a student's report was the only home of the results. Returns them without late
// days and adjustments. Empty for a later report, whose results are in received/.
std::vector<OldResult> ResultsInside(const Grade& report);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_OLD_RESULTS_H_
