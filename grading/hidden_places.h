// Part of Raftlab, under the MIT License (see LICENSE).
//
// The staff's files, which the sandbox must hide even if they lie in a folder that it shows.

#ifndef RAFTLAB_GRADING_HIDDEN_PLACES_H_
#define RAFTLAB_GRADING_HIDDEN_PLACES_H_

#include <string>

#include "grading/model/runner_names.h"
#include "runner/catalog.h"

namespace grading {

// Hides Raftlab's source and builds, its cache, the temporary files, and the course with its key.
void HideStaffFiles(const Site& site, const Course& course);

// Hides a folder of grades, also the parts that its links lead to.
void HideGrades(const std::string& folder);

// Hides a submission or a download, and the folder around it, which may have other students' work.
void HideSubmission(const std::string& path);

}  // namespace grading

#endif  // RAFTLAB_GRADING_HIDDEN_PLACES_H_
