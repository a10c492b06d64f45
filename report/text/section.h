// Part of Raftlab, under the MIT License (see LICENSE).
//
// The report of a failed run, as data. The test program builds the sections (../report.h), the
// tool adds some, and each output chooses by their kinds what it has room for (layout.h).

#ifndef RAFTLAB_REPORT_TEXT_SECTION_H_
#define RAFTLAB_REPORT_TEXT_SECTION_H_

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
    kListing,   // that the message introduces
    kCitation,  // what the paper says
    kFacts,     // what the judge saw
    kDetail,
    kStory,  // the story: events with the student's variables
    kBacktrace,
    kHint,
    kRule,
    kFibers,  // long waits
    kCode,    // the student's lines behind the events that contradict each other
    kCompiler,
    kSeparateMistake,  // a finding that may belong to another bug
    kSideFindings,     // data races and uninitialised fields
    kStates,
    kCausalChain,
    kEvents,
    kWarnings,
    kOutput,
    kVariablesCommand,  // a replay that traces the variable concerned
    kStateCommand,      // a replay that shows all variables
    kCommand,           // any other replay
  };

  Kind kind = Kind::kMessage;
  std::string title = {};
  // Not wrapped. A line that is indented further than the one before it belongs to that line.
  std::vector<std::string> lines = {};
  std::vector<int> pinned = {};  // the indices of the lines that a shortened report keeps first

  bool operator==(const ReportSection&) const = default;
};
BOOST_DESCRIBE_STRUCT(ReportSection, (), (kind, title, lines, pinned))

struct StoryCode {
  std::string function = {};
  std::string place = {};  // "raft/raft.cc:120"
};
BOOST_DESCRIBE_STRUCT(StoryCode, (), (function, place))

// A row of a story: what a piece of the student's code has done.
struct StoryRow {
  std::string text;  // empty for the inner frame of a crash, which is only quoted
  StoryCode code = {};
  StoryCode caller = {};
  bool is_quoted = false;
  int act =
      -1;  // the index of the one in RunResult::traced_outputs whose code still has to be looked up
};
BOOST_DESCRIBE_STRUCT(StoryRow, (), (text, code, caller, is_quoted, act))

struct StoryEvent {
  int64_t at_ns = 0;
  int64_t order = 0;  // in the run
  std::string heading;
  std::string handler = {};  // the method, if a request has triggered the event
  std::vector<StoryRow> rows = {};
  bool has_stopped = false;  // the machine has crashed or hung in this event
  bool is_marked = true;     // otherwise only the whole report has room for it
};
BOOST_DESCRIBE_STRUCT(StoryEvent, (),
                      (at_ns, order, heading, handler, rows, has_stopped, is_marked))

// What a repeat of the run has learnt from the student's variables.
struct VariableEvidence {
  // The most important event first. ../story/story_text.h turns them into sections.
  std::vector<StoryEvent> events = {};
  std::vector<ReportSection> sections = {};
  // Long random numbers that stand for a machine, such as a client's id, each followed by its name.
  std::vector<std::string> aliases = {};
  // Of replays that show more, as in "--var log --node 1" and "--state 3.2 --node 1". Both may be empty.
  std::string options = {};
  std::string state_options = {};
  // The machine and the time at which a picture opens. With -1, it opens at the failure.
  int node = -1;
  int64_t at_ns = 0;
};
BOOST_DESCRIBE_STRUCT(VariableEvidence, (),
                      (events, sections, aliases, options, state_options, node, at_ns))

}  // namespace sim

template <>
struct labgob::EnumNames<sim::ReportSection::Kind> {
  static constexpr auto names = std::to_array<std::string_view>({"headline",
                                                                 "earlier-warnings",
                                                                 "grave-misuse",
                                                                 "misuse",
                                                                 "message",
                                                                 "listing",
                                                                 "citation",
                                                                 "facts",
                                                                 "detail",
                                                                 "writes",
                                                                 "backtrace",
                                                                 "hint",
                                                                 "rule",
                                                                 "fibers",
                                                                 "code",
                                                                 "compiler",
                                                                 "separate-mistake",
                                                                 "side-findings",
                                                                 "states",
                                                                 "story",
                                                                 "events",
                                                                 "warnings",
                                                                 "output",
                                                                 "variables-command",
                                                                 "state-command",
                                                                 "command"});
  static_assert(names.size() == static_cast<size_t>(sim::ReportSection::Kind::kCommand) + 1);
};

#endif  // RAFTLAB_REPORT_TEXT_SECTION_H_
