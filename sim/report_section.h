// Part of Raftlab, under the MIT License (see LICENSE).
//
// The report of a failed run, as data. The test program builds the sections (world/report.h), the
// tool adds some, and each output chooses by their kinds what it has room for (world/report_layout.h).
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_REPORT_SECTION_H_
#define RAFTLAB_SIM_REPORT_SECTION_H_

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "labgob/enum_names.h"

namespace sim {

struct ReportSection {
  // In the order in which a report prints them.
  enum class Kind : uint8_t {
    kHeadline,         // the verdict, test, seed and time
    kEarlierWarnings,  // that may explain the failure, such as a failed assertion
    kGraveMisuse,      // a C++ error after which nothing else can be trusted
    kMisuse,           // a C++ error that has changed the run
    kMessage,
    kDetail,
    kRule,
    kFacts,   // what the judge saw
    kFibers,  // long waits
    kCode,    // the student's lines behind the events that contradict each other
    kBacktrace,
    kWrites,  // evidence from the student's variables
    kCompiler,
    kHint,
    kSeparateMistake,  // a finding that may belong to another bug
    kSideFindings,     // data races and uninitialised fields
    kStates,
    kStory,
    kEvents,
    kWarnings,
    kOutput,
    kVariablesCommand,  // a replay that traces the variable concerned
    kCommand,           // any other replay
  };

  Kind kind = Kind::kMessage;
  std::string title = {};
  // Not wrapped. A line that is indented further than the one before it belongs to that line.
  std::vector<std::string> lines = {};
  std::vector<int> pinned = {};  // the indices of the lines that a shortened story keeps first

  bool operator==(const ReportSection&) const = default;
};
BOOST_DESCRIBE_STRUCT(ReportSection, (), (kind, title, lines, pinned))

// What a repeat of the run has learnt from the student's variables.
struct VariableEvidence {
  std::vector<ReportSection> sections = {};
  // Of replays that show more, as in "--var log --node 1" and "--state 3.2 --node 1". Both may be empty.
  std::string options = {};
  std::string state_options = {};
  // The machine and the time at which a picture opens. With -1, it opens at the failure.
  int node = -1;
  int64_t at_ns = 0;
  // The decisive write and its caller, each as "raft/raft.cc:120". Empty if no write is known to be that.
  std::vector<std::string> places = {};
};
BOOST_DESCRIBE_STRUCT(VariableEvidence, (), (sections, options, state_options, node, at_ns, places))

}  // namespace sim

template <>
struct labgob::EnumNames<sim::ReportSection::Kind> {
  static constexpr auto names = std::to_array<std::string_view>({"headline",
                                                                 "earlier-warnings",
                                                                 "grave-misuse",
                                                                 "misuse",
                                                                 "message",
                                                                 "detail",
                                                                 "rule",
                                                                 "facts",
                                                                 "fibers",
                                                                 "code",
                                                                 "backtrace",
                                                                 "writes",
                                                                 "compiler",
                                                                 "hint",
                                                                 "separate-mistake",
                                                                 "side-findings",
                                                                 "states",
                                                                 "story",
                                                                 "events",
                                                                 "warnings",
                                                                 "output",
                                                                 "variables-command",
                                                                 "command"});
  static_assert(names.size() == static_cast<size_t>(sim::ReportSection::Kind::kCommand) + 1);
};

#endif  // RAFTLAB_SIM_REPORT_SECTION_H_
