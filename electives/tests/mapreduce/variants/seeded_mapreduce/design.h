// Part of Raftlab, under the MIT License (see LICENSE).
//
// The choices of this draw.

#ifndef RAFTLAB_MAPREDUCE_DESIGN_H_
#define RAFTLAB_MAPREDUCE_DESIGN_H_

#include <algorithm>
#include <cstdint>

#include "absl/time/time.h"
#include "mapreduce/design_choices.h"

namespace mapreduce {

struct Design {
  enum Flow : uint8_t {
    kPoll,           // a worker asks again and again
    kLongPoll,       // the coordinator answers when it has a task
    kPushAndWait,    // the reply to the coordinator's call is the report
    kPushAndListen,  // the worker accepts a task at once, and calls back
  };
  enum Layout : uint8_t { kFileForEachPartition, kNoEmptyFiles, kOneFile };

  Flow flow = kPullOrPush.OneOf("flow", {kPoll, kLongPoll, kPushAndWait, kPushAndListen});
  bool uses_mail = !pushes() && kPullOrPush.Flag("through files");
  absl::Duration pause = absl::Milliseconds(kPauses.OneOf("idle", {10, 50, 300, 1000}));
  absl::Duration longest_wait = absl::Seconds(kPullOrPush.OneOf("wait", {1, 5, 3600}));
  bool run_polls = kPauses.Flag("Run() polls");
  bool reports_in_request = kReports.Flag("with the next request");
  int task_order = static_cast<int>(kOrder.Below("tasks", 3));  // first, last or any
  bool reverses = kOrder.Flag("keys and values");
  Layout layout =
      kIntermediateFiles.OneOf("layout", {kFileForEachPartition, kNoEmptyFiles, kOneFile});
  bool is_text = kIntermediateFiles.Flag("text");
  bool appends = kIntermediateFiles.Flag("Append");
  bool has_fibers = kFibers.Flag("one for each file and key");

  absl::Duration grace = absl::Milliseconds(kFailures.Between("grace", 0, 2000));
  bool has_heartbeats = kFailures.Flag("heartbeats");
  bool trusts_failed_calls = kFailures.Flag("a failed call");
  absl::Duration retry_pause = absl::Milliseconds(kLostCalls.OneOf("pause", {0, 20, 1000}));
  bool repeats_reports = kLostCalls.Flag("reports");
  bool takes_late_reports = kLateReports.Flag("count");
  bool coordinator_renames = kRenaming.Flag("final files");
  bool names_winners = kRenaming.Flag("intermediate files keep their names");
  bool removes_files = kCleaning.Flag("at the end");

  // A call by mail takes up to two pauses. That must neither leave a worker idle for 3 s, nor make an
  // attempt miss its timeout.
  Design() {
    if (!uses_mail) return;
    if (flow == kPoll) pause = std::min(pause, absl::Milliseconds(300));
    longest_wait = absl::Hours(1);
    reports_in_request = true;
    has_heartbeats = false;
    grace = std::max(grace, 2 * pause);
  }

  bool pushes() const { return flow == kPushAndWait || flow == kPushAndListen; }
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_DESIGN_H_
