// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the course's documents among a submission's entries (runner/documents/documents.h). They are no part of
// the solution, so a new document alone runs no test.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_FOUND_DOCUMENTS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_FOUND_DOCUMENTS_H_

#include <set>
#include <string>
#include <vector>

#include "grading/submissions/entries/entries.h"
#include "grading/submissions/intake.h"

namespace grading {

// One element for each document that has a file, even an unusable one. Adds the names of the files
// that the next pass must read, such as pictures, to `unread`.
std::vector<FoundDocument> FindDocuments(const Entries& entries, const WantedDocuments& wanted,
                                         std::set<std::string>* unread);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_FOUND_DOCUMENTS_H_
