// Part of Raftlab, under the MIT License (see LICENSE).
//
// After `./lab test`, the launcher may repeat the reported run with AddressSanitizer (tools/launcher/testing.py).

#ifndef RAFTLAB_RUNNER_FEEDBACK_SANITIZER_REQUEST_H_
#define RAFTLAB_RUNNER_FEEDBACK_SANITIZER_REQUEST_H_

#include "runner/campaign.h"

namespace runner {

// True if the reported run, which may be null, has signs of a memory error whose cause is unknown. Other runs
// do not count, because their sanitizer report would push this run's report off the screen.
bool NeedsSanitizer(const Results& results, const Run* reported);

// Replies to the launcher with the run's test program and options.
void RequestSanitizer(const Results& results, const Run& reported);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_FEEDBACK_SANITIZER_REQUEST_H_
