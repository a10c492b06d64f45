// Part of Raftlab, under the MIT License (see LICENSE).
//
// The situations of lab 1. sim/world/situation.h explains the table, and situations/ detects them.

#ifndef RAFTLAB_TESTS_KVSERVER_SITUATIONS_H_
#define RAFTLAB_TESTS_KVSERVER_SITUATIONS_H_

#include "sim/world/situation.h"

namespace tests::kvserver_situations {

using sim::Situation;

// clang-format off
inline const Situation kMissingKey{"kvserver.missing-key", "1A",
    "A Get asks for a key that does not exist.", "Kv1A.Versions"};
inline const Situation kPutWithoutKey{"kvserver.put-without-key", "1A",
    "A Put specifies a version of a key that does not exist.", "Kv1A.Versions", Situation::kFeature};
inline const Situation kCreatesAgain{"kvserver.creates-again", "1A",
    "A Put with version 0 finds that its key exists.", "Kv1A.Versions"};
inline const Situation kOldVersion{"kvserver.old-version", "1A",
    "A Put specifies a version that another Put has replaced.", "Kv1A.Versions"};
inline const Situation kFutureVersion{"kvserver.future-version", "1A",
    "A Put specifies a version that its key has not reached.", "Kv1A.Versions", Situation::kFeature};
inline const Situation kHugeVersion{"kvserver.huge-version", "1A",
    "A Put specifies a version that needs more than 32 bits.", "Kv1A.Versions"};
inline const Situation kSecondKey{"kvserver.second-key", "1A",
    "Two keys exist.", "Kv1A.Versions"};
inline const Situation kEmptyValue{"kvserver.empty-value", "1A",
    "A Put writes an empty value.", "Kv1A.PutAndGet", Situation::kFeature};
inline const Situation kSameValue{"kvserver.same-value", "1A",
    "A Put writes the value that its key already has.", "Kv1A.PutAndGet"};
inline const Situation kAnyBytes{"kvserver.any-bytes", "1A",
    "A Put writes a value with a zero byte.", "Kv1A.PutAndGet"};
inline const Situation kLongValue{"kvserver.long-value", "1A",
    "A Put writes 5,000 bytes or more.", "Kv1A.PutAndGet"};
inline const Situation kReadsOther{"kvserver.reads-other", "1A",
    "A client reads a key that another client has written.", "Kv1A.Versions"};
inline const Situation kReadDuringPut{"kvserver.read-during-put", "1A",
    "A Get and a Put on the same key run concurrently.", "Kv1A.Counter"};
inline const Situation kRivalPuts{"kvserver.rival-puts", "1A",
    "Two concurrent Puts have the same key and version.", "Kv1A.ManyClients", Situation::kFeature};
inline const Situation kRivalEqualPuts{"kvserver.rival-equal-puts", "1A",
    "Two concurrent Puts have the same key, version and value.", "Kv1A.Counter"};
inline const Situation kRequestsTogether{"kvserver.requests-together", "1A",
    "Two requests reach the server at the same moment.", "Kv1A.ManyClients"};

inline const Situation kGetRetried{"kvserver.get-retried", "1B",
    "A Get's request or reply is lost, and the clerk retries.", "Kv1B.LostRequest"};
inline const Situation kLostRequest{"kvserver.lost-request", "1B",
    "The request of a Put is lost, and the clerk retries.", "Kv1B.LostRequest"};
inline const Situation kLostReply{"kvserver.lost-reply", "1B",
    "The reply to a Put is lost, and the clerk retries.", "Kv1B.LostReply",
    Situation::kFeature};
inline const Situation kManyLosses{"kvserver.many-losses", "1B",
    "Ten attempts at one operation get no reply.", "Kv1B.LostRequest"};
inline const Situation kOvertakenRetry{"kvserver.overtaken-retry", "1B",
    "A Put's request or reply is lost, and another client writes its key before it returns.",
    "Kv1B.ManyClients"};
inline const Situation kRetryWithoutKey{"kvserver.retry-without-key", "1B",
    "A Put's request or reply is lost, and its key does not exist.", "Kv1B.OnlyTrueDoubt"};
inline const Situation kRefusalAfterDoubt{"kvserver.refusal-after-doubt", "1B",
    "A Put is rejected without any message loss, but the same clerk lost a message earlier.",
    "Kv1B.OnlyTrueDoubt"};
inline const Situation kLateCopy{"kvserver.late-copy", "1B",
    "A duplicate of a Put arrives after the Put has returned.", "Kv1B.LateCopy"};

inline const Situation kTakesAgain{"kvserver.takes-again", "1C",
    "A client asks for a lock that it has held before.", "Lock1C.OneClient"};
inline const Situation kTwoLocks{"kvserver.two-locks", "1C",
    "Two locks are held at the same time.", "Lock1C.OneClient", Situation::kFeature};
inline const Situation kLockIsHeld{"kvserver.lock-is-held", "1C",
    "A client asks for a lock that another client holds.", "Lock1C.WaitsInPeace",
    Situation::kFeature};
inline const Situation kRivalAcquires{"kvserver.rival-acquires", "1C",
    "Two clients ask for a lock at the same time.", "Lock1C.ManyClients"};
inline const Situation kLongWait{"kvserver.long-wait", "1C",
    "A client waits for a lock for 5 s or more.", "Lock1C.WaitsInPeace"};
inline const Situation kAcquireInDoubt{"kvserver.acquire-in-doubt", "1C",
    "The reply to a Put from Acquire() is lost.", "Lock1C.AcquireInDoubt"};
inline const Situation kAcquireOvertaken{"kvserver.acquire-overtaken", "1C",
    "A Put from Acquire() loses a message, and another client gets the lock first.",
    "Lock1C.AcquireTooLate"};
inline const Situation kReleaseInDoubt{"kvserver.release-in-doubt", "1C",
    "The reply to a Put from Release() is lost.", "Lock1C.ReleaseTooLate"};
inline const Situation kReleaseOvertaken{"kvserver.release-overtaken", "1C",
    "A Put from Release() loses a message, and another client gets the lock before it returns.",
    "Lock1C.ReleaseTooLate"};
// clang-format on

}  // namespace tests::kvserver_situations

#endif  // RAFTLAB_TESTS_KVSERVER_SITUATIONS_H_
