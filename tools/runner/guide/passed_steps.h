// Part of Raftlab, under the MIT License (see LICENSE).
//
// Remembers which steps of a stage have ever passed, and the student's code at their last pass. So a student
// keeps their place when an earlier step fails again. No verdict depends on this memory, and a missing or
// damaged one means that no step has passed.
//
// The file is passed-STAGE.json in ProgressFolder(). tools/launcher/needed_labs.py reads it, too.

#ifndef RAFTLAB_RUNNER_GUIDE_PASSED_STEPS_H_
#define RAFTLAB_RUNNER_GUIDE_PASSED_STEPS_H_

#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "runner/catalog.h"
#include "runner/guide/steps.h"
#include "runner/solution/source_tree.h"

namespace runner {

struct CodeDigest {
  std::string name;  // "Raft::Lead()", or a file's path for its code outside of functions
  std::string digest;
};
BOOST_DESCRIBE_STRUCT(CodeDigest, (), (name, digest))

// An upgrade may renumber the steps, so the title identifies a step.
struct PassedStep {
  std::string title;
  std::vector<CodeDigest> code = {};  // empty if it is unknown
};
BOOST_DESCRIBE_STRUCT(PassedStep, (), (title, code))

// What the earlier tests say about the step at which this one has stopped.
struct StepNews {
  GuidedStep furthest;
  bool has_passed_before = false;
  std::string rows = {};  // praise for newly finished steps, or the changes since the step passed
};

class PassedSteps {
 public:
  // `files` are from FilesOfLab().
  PassedSteps(const Site& site, const std::string& stage, const Texts& files);

  StepNews NewsAt(const GuidedStep& reached) const;

  // Notes that the steps before this step pass. Does nothing if the tree cannot be written.
  void Remember(const GuidedStep& reached);

 private:
  // Null if the step with this number has never passed.
  const PassedStep* Find(int64_t number) const;
  std::string PraiseRow(const GuidedStep& reached) const;

  const std::string path_;
  const std::vector<PageStep> steps_;
  const std::vector<CodeDigest> code_;
  std::vector<PassedStep> passed_;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_GUIDE_PASSED_STEPS_H_
