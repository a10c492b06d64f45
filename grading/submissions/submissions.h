// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the submissions that the paths on a command line name.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_SUBMISSIONS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_SUBMISSIONS_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/model/grade.h"
#include "grading/tables/text.h"

namespace grading {

// A file that lies beside those of other students.
struct LooseFile {
  std::string name;  // its own: "raft.cc"
  std::string path;
};
BOOST_DESCRIBE_STRUCT(LooseFile, (), (name, path))

// The commit of a repository that is read. By default, it is the last one of HEAD.
struct GitChoice {
  std::string branch;
  std::string tag;     // a name, or a pattern such as submit/*
  std::string commit;  // an earlier one in their history

  bool operator==(const GitChoice&) const = default;
};
BOOST_DESCRIBE_STRUCT(GitChoice, (), (branch, tag, commit))

// The commit that was read. All is empty or 0 without a repository.
struct ChosenCommit {
  int64_t time = 0;
  int64_t number = 0;  // its place in the history
  std::string commit;
  std::string ref;              // "HEAD", a branch or a tag
  std::vector<Commit> history;  // of `ref`, if `commit` is its last one
  std::vector<Finding> doubts;  // about the repository
};
BOOST_DESCRIBE_STRUCT(ChosenCommit, (), (time, number, commit, ref, history, doubts))

struct SubmissionPath {
  std::string name;  // a SafeName() (tables/text.h); unique, even if case is ignored
  std::string path;  // of loose files: their folder, and the name
  std::vector<LooseFile> loose = {};     // all files, if they have no folder of their own
  std::vector<std::string> owners = {};  // students/owners.h
  int64_t handed_in = 0;                 // Unix time, or 0 if the platform did not say
  bool late = false;                     // the platform says so
  bool has_namesake = false;             // another student in the download has the same name
  // As in a Receipt (gradebook/store/stored_result.h), with 0 for an unknown value:
  int64_t number = 0;
  bool draft = false;
  int64_t chosen = 0;
  int64_t extension = 0;
  Sighting active = {};
  GitChoice git = {};
  std::vector<std::string> stages = {};  // only these are graded; empty means all of the command
};
BOOST_DESCRIBE_STRUCT(SubmissionPath, (),
                      (name, path, loose, owners, handed_in, late, has_namesake, number, draft,
                       chosen, extension, active, git, stages))

// The result for one path.
struct FoundSubmissions {
  std::vector<SubmissionPath> submissions;
  Remarks remarks;  // one for each entry that is not graded
};

// A path to a file is a submission. A folder may be the download of a course platform
// (downloads.h). Otherwise it is one submission if it has a .git or is a bare git repository. It is
// also one if it directly contains an editable file (`raft.cc`) or its folder (`raft`). `editable`
// lists these files ("raft/raft.cc"). In every other folder, each folder and each archive is a
// submission, except those that begin with "." and "__MACOSX". A single inner folder with a whole
// class stands for that class.
//
// An error is a sentence: the path is missing, a folder has no submission, or a single submission
// seems to be a whole class.
absl::StatusOr<FoundSubmissions> FindSubmissions(const std::string& path,
                                                 const std::vector<std::string>& editable);

// Is this the name of a table, such as Moodle's worksheet?
bool IsTableName(const std::string& path);

// An error if two submissions have the same name.
absl::Status CheckNames(const std::vector<SubmissionPath>& submissions);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_SUBMISSIONS_H_
