// Part of Raftlab, under the MIT License (see LICENSE).
//
// The titles of those sections of a report that the tool adds, or keeps in a short report
// (tools/runner/results/report_sections.h). The tool and the test programs share this header.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_REPORT_TITLES_H_
#define RAFTLAB_SIM_WORLD_REPORT_TITLES_H_

namespace sim {

inline constexpr char kCausesTitle[] = "this came before the failure, and may be its cause";
inline constexpr char kGraveMisuseTitle[] =
    "fix this first, because it may be the cause of everything below";
inline constexpr char kMisuseTitle[] = "this may be the cause";
inline constexpr char kEvidenceTitle[] = "what the judge saw";
inline constexpr char kBacktraceTitle[] = "where it happened";
inline constexpr char kWrongWriteTitle[] = "the first write that went wrong";
inline constexpr char kCompilerTitle[] = "the compiler has warned";
inline constexpr char kEventsTitle[] = "the events before it";

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_REPORT_TITLES_H_
