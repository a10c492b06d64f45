// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of a student's grade that graders read and mark by hand (docs/marks.md).

#ifndef RAFTLAB_GRADING_MODEL_MARKED_WORK_H_
#define RAFTLAB_GRADING_MODEL_MARKED_WORK_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "grading/model/runner_names.h"
#include "runner/results/marking.h"

namespace grading {

// The file that a hand-in has for a document of the course.
struct TakenDocument {
  std::string name;    // as in the course: "DESIGN.md"
  std::string path;    // in the submission: "lab/design.pdf"
  std::string sha256;  // empty if the file was not taken
  std::string remark;  // a sentence: why it was not taken, or which other files were left out

  bool operator==(const TakenDocument&) const = default;
};
BOOST_DESCRIBE_STRUCT(TakenDocument, (), (name, path, sha256, remark))

// A document in a student's grade.
struct HandedDocument {
  TakenDocument file;      // has only its name if no hand-in that counts has such a file
  std::string submission;  // that has brought it
  int64_t time = 0;        // Unix time, or 0
  bool counts = true;      // false: it came with another hand-in than the one that counts

  bool is_missing() const { return file.sha256.empty(); }
  bool operator==(const HandedDocument&) const = default;
};
BOOST_DESCRIBE_STRUCT(HandedDocument, (), (file, submission, time, counts))

struct HandMark {
  std::string part;
  double possible = 0;  // of the assignment's 100 points
  bool is_marked = false;
  double points = 0;  // before the late penalty
  std::vector<RubricItem> deductions;
  std::vector<std::string> rows;   // of the sheets, that give it
  bool is_of_other_files = false;  // these rows were written for other files

  bool operator==(const HandMark&) const = default;
};
BOOST_DESCRIBE_STRUCT(HandMark, (),
                      (part, possible, is_marked, points, deductions, rows, is_of_other_files))

struct GraderComment {
  std::string part;  // empty if it is about the whole assignment
  std::string text;
  std::string place;  // for people: "raft/raft.cc:71"; may be empty
  std::string file;   // the path of a source or the name of a document; empty if it has none
  int line = 0;       // from 1; 0 for the whole file

  bool operator==(const GraderComment&) const = default;
};
BOOST_DESCRIBE_STRUCT(GraderComment, (), (part, text, place, file, line))

// One student's work for one assignment.
struct MarkedWork {
  std::string assignment;
  std::string stage;  // the last one that was handed in; lines and lateness are those of its files
  std::string team;   // the submission, if several students share all of this work
  std::string files;  // a digest of the sources and the documents
  double late_percent = 0;  // that each mark loses
  std::vector<HandedDocument> documents;
  std::vector<HandMark> marks;  // one for each part
  std::vector<GraderComment> comments;

  bool operator==(const MarkedWork&) const = default;
};
BOOST_DESCRIBE_STRUCT(MarkedWork, (),
                      (assignment, stage, team, files, late_percent, documents, marks, comments))

}  // namespace grading

#endif  // RAFTLAB_GRADING_MODEL_MARKED_WORK_H_
