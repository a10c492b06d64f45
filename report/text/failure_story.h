// Part of Raftlab, under the MIT License (see LICENSE).
//
// The story of a failure, with which its screen and its report begin: what went wrong, and the events
// that show it.

#ifndef RAFTLAB_REPORT_TEXT_FAILURE_STORY_H_
#define RAFTLAB_REPORT_TEXT_FAILURE_STORY_H_

#include <cstdint>
#include <string>
#include <vector>

#include "report/text/section.h"

namespace sim {

struct FailureStory {
  std::string title;  // "Raft2A.ReElection fails with seed 3."
  std::string text;   // wrapped for the terminal; a cut may have split a UTF-8 sequence
  std::string guess;  // one line, or empty
  std::vector<ReportSection> rest;  // what the report has besides the text
};

struct StoryLabels {
  std::string test;
  uint64_t seed = 0;
  bool is_crash = false;
  std::string rule = {};   // its id
  std::string price = {};  // such as "costs 4.0 points in 2A"
};

// For a report whose run could not be recorded. Its story tells this, too.
ReportSection NoteOnMissingEvidence(const std::string& reason);

// REQUIRES: the report has a headline and a message.
FailureStory StoryOf(std::vector<ReportSection> report, const StoryLabels& run);

}  // namespace sim

#endif  // RAFTLAB_REPORT_TEXT_FAILURE_STORY_H_
