// Part of Raftlab, under the MIT License (see LICENSE).
//
// How far the grading of a class has come, and how long it will take.

#ifndef RAFTLAB_GRADING_CLASS_PROGRESS_H_
#define RAFTLAB_GRADING_CLASS_PROGRESS_H_

#include <map>
#include <string>

#include "absl/time/time.h"

namespace grading {

class ClassProgress {
 public:
  explicit ClassProgress(absl::Time start) : start_(start) {}

  // Further submissions may come later, such as the earlier commits of a repository.
  void Expect(int submissions) { total_ += submissions; }
  // A submission's `fraction` never falls, even if a postponed round of its runs begins again.
  void Advance(const std::string& name, double fraction);
  // A submission that keeps its stored results says nothing about the speed.
  void Finish(const std::string& name, bool has_run);

  // "3 of 100".
  std::string Count() const;
  // "3 of 100 graded, about 22 min left; ada 40%, bob starting".
  std::string Line(absl::Time now) const;

 private:
  absl::Time start_;
  int total_ = 0;
  int finished_ = 0;
  int finished_with_runs_ = 0;
  std::map<std::string, double> fractions_;  // of the unfinished submissions that have begun
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_CLASS_PROGRESS_H_
