// Part of Raftlab, under the MIT License (see LICENSE).
//
// A stored run has its report as text. The sections would double that, so a grade keeps only those that
// the student's page shows. For a run without sections, the page shows the text.

#ifndef RAFTLAB_GRADING_REPORTS_STORED_SECTIONS_H_
#define RAFTLAB_GRADING_REPORTS_STORED_SECTIONS_H_

#include "grading/model/runner_names.h"
#include "runner/results/results.h"

namespace grading {

// Visits each run, and the parts in its `behind`.
template <class Visit>
void ForEachRun(Results* results, const Visit& visit) {
  for (TestResult& test : results->tests) {
    for (Run& run : test.runs) {
      visit(run);
      for (Run& later : run.behind) visit(later);
    }
  }
}

// Appends all texts of the run that may quote a name or a seed.
void AddTextsOfRun(Run& run, std::vector<std::string*>* texts);

// Keeps the sections of one run for each mistake in the public tests, unless they are very large.
void KeepShownSections(Results* results);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_STORED_SECTIONS_H_
