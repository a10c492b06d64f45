// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the course's documents among a submission's entries (runner/documents.h). They are no part of
// the solution, so a new document alone runs no test.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_FOUND_DOCUMENTS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_FOUND_DOCUMENTS_H_

#include <string>
#include <string_view>
#include <vector>

#include "grading/submissions/entries.h"
#include "grading/submissions/intake.h"

namespace grading {

bool MayBeDocument(std::string_view path, const WantedDocuments& wanted);

// One element for each document that has a file, even an unusable one.
std::vector<FoundDocument> FindDocuments(const Entries& entries, const WantedDocuments& wanted);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_FOUND_DOCUMENTS_H_
