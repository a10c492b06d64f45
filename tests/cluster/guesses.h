// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses that all labs with a clerk share. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_CLUSTER_GUESSES_H_
#define RAFTLAB_TESTS_CLUSTER_GUESSES_H_

#include "report/guess.h"

namespace tests::clerk_guesses {

using sim::Guess;

inline constexpr char kRetries[] = "the clerk's retry loop";
inline constexpr char kWaiting[] = "the handler's wait";

inline constexpr Guess kSilentClerk{{kRetries}, "It must keep calling until it can return."};
inline constexpr Guess kSkippedServer{{kRetries},
                                      "It must try each server that could serve the request."};
inline constexpr Guess kEarlyReturn{{kRetries},
                                    "It may return only after a server has replied kOk."};
inline constexpr Guess kSlowClerk{{kRetries}, "It should first try the server that replied last."};
inline constexpr Guess kSilentHandler{{kWaiting, "the code that should end it"}};
inline constexpr Guess kSlowHandler{
    {kWaiting, "the code that should end it"},
    "The entry may be applied right after Start(), before the wait begins."};

}  // namespace tests::clerk_guesses

#endif  // RAFTLAB_TESTS_CLUSTER_GUESSES_H_
