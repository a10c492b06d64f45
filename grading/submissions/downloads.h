// Part of Raftlab, under the MIT License (see LICENSE).
//
// Knows the folders that course platforms make when all submissions are downloaded at once:
//
//   Canvas      lovelaceada_4321_98765_raft.cc, lovelaceada_LATE_4321_98766_raft.h,
//               lovelaceada_4321_link.html, and anon_aB3xZ_98767_lab.zip in anonymous grading
//   Moodle      Ada Lovelace_1234567_assignsubmission_file/..., or files that begin like that
//   Gradescope  submission_123456/..., and their students in submission_metadata.yml

#ifndef RAFTLAB_GRADING_SUBMISSIONS_DOWNLOADS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_DOWNLOADS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/submissions/submissions.h"

namespace grading {

// The number of students in such a folder, whose entries are `entries`. 0 for any other folder.
size_t StudentsInDownload(const std::vector<std::string>& entries);

struct Download {
  FoundSubmissions found;           // their names are not safe yet
  std::vector<std::string> others;  // the entries that the platform has not made
};

// REQUIRES: the folder is a download. An error is a sentence about a broken file.
absl::StatusOr<Download> ReadDownload(const std::string& folder,
                                      const std::vector<std::string>& entries);

// Marks the submissions whose senders have the same name. Without a sender, its own name counts.
void MarkNamesakes(std::vector<SubmissionPath>* submissions);

// Adds the addresses, times, extensions and drafts in Moodle's grading worksheet to the submissions. An error says
// why the file is no such worksheet.
absl::Status ApplyWorksheet(const std::string& path, std::vector<SubmissionPath>* submissions,
                            Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_DOWNLOADS_H_
