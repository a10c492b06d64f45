// Part of Raftlab, under the MIT License (see LICENSE).
//
// The files of a submission that could be one of the listed files, by their names and their code.
// selection.h chooses among them.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_CANDIDATES_H_
#define RAFTLAB_GRADING_SUBMISSIONS_CANDIDATES_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "grading/submissions/file_names.h"
#include "grading/submissions/intake.h"
#include "grading/submissions/plain_files.h"
#include "runner/solution/outline.h"

namespace grading {

struct Candidate {
  std::string path;
  const Entry* entry = nullptr;
  size_t copies = 1;  // entries with this path
  Likeness likeness = Likeness::kSame;
  std::optional<std::string> text;  // in UTF-8 if it was in UTF-16
  std::string code;                 // CodeOf(text)
  Outline outline;
  bool is_skeleton = false;
  bool is_included = false;  // by its present name

  std::string folder() const { return ParentOf(path); }
};

// By the path of the listed file.
using Candidates = std::map<std::string, std::vector<Candidate>>;

// `same` are the entries with this path.
Candidate ReadCandidate(const std::string& path, const std::vector<const Entry*>& same);

Candidates FindCandidates(const PlainFiles& files, const std::vector<EditableFile>& editable);

// Removes the added files whose names only happen to resemble that of `file`. `has_header` says that
// the submission has the listed header of this source.
std::vector<Candidate> WithoutAddedFiles(const std::vector<Candidate>& all,
                                         const EditableFile& file, bool has_header);

// The folder with most of the student's work on the lab.
std::string HomeOf(const std::string& lab, const Candidates& found);

// Is the file in a folder with the name of the lab of `wanted`?
bool IsInItsLab(const std::string& path, const std::string& wanted);

std::vector<std::string> PathsOf(const std::vector<EditableFile>& editable);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_CANDIDATES_H_
