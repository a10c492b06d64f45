// Part of Raftlab, under the MIT License (see LICENSE).
//
// The simulated world for a lab's code: fibers, time, random numbers, a log. Students need only
// this header, sim/mutex.h and sim/channel.h.
//
// Your server runs on a simulated machine. Its threads are fibers. sim::Go starts a fiber, and only
// one fiber runs at a time. Time is virtual. When every fiber waits, time jumps to the next event,
// so a test of a minute takes milliseconds. All chance comes from the run's seed, so the same seed
// gives the same run.
//
// Standard clocks and sleeps (std::chrono, absl::Now, std::this_thread::sleep_for) use virtual
// time too. A std::thread is a fiber, and the standard locks work like those of sim/mutex.h.

#ifndef RAFTLAB_SIM_SIM_H_
#define RAFTLAB_SIM_SIM_H_

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <limits>
#include <string>
#include <string_view>
#include <type_traits>

#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "sim/border.h"
#include "sim/race_hooks.h"

namespace sim {

// Starts `body` on a new fiber of this machine. The name appears in reports. Variables that the
// body captures by reference must outlive it. Capture by value, or `this` of an object that stays.
void Go(std::string name, std::function<void()> body);

// Lets other ready fibers run.
void Yield();

// g++ hides an access from the race detector if it passes a struct to a call or takes one from it,
// as in `SleepUntil(field)` and `field = Now()`. Inlining turns it into an ordinary copy, which the
// detector sees. So each function of sim/ that takes a time or a value is always inlined.
namespace internal {
int64_t ReadUnixNanos();
void SleepFor(const absl::Duration& duration, const char* file, int line);
void SleepUntil(const absl::Time& when, const char* file, int line);
int64_t RandomMicros(const absl::Duration& low, const absl::Duration& high);
}  // namespace internal

// Returns virtual time. It is the same for every node, and only differences have a meaning.
#ifdef __clang__
absl::Time Now();
#else
// With gnu_inline, this body only serves for inlining, and the symbol stays in sim.cc.
[[gnu::gnu_inline]] extern inline absl::Time Now() {
  return absl::FromUnixNanos(internal::ReadUnixNanos());
}
#endif

// Waits for `duration` of virtual time. Other fibers run in the meantime.
[[gnu::always_inline]] inline void SleepFor(absl::Duration duration,
                                            const char* file = __builtin_FILE(),
                                            int line = __builtin_LINE()) {
  internal::SleepFor(duration, file, line);
}
[[gnu::always_inline]] inline void SleepUntil(absl::Time when, const char* file = __builtin_FILE(),
                                              int line = __builtin_LINE()) {
  internal::SleepUntil(when, file, line);
}

// This machine's random numbers, from the run's seed. Each node has its own numbers. An object
// of this class has no state: make one where you need it. It is a uniform random bit generator,
// so std::shuffle accepts it.
class Random {
 public:
  // Uniform in [low, high]. REQUIRES: low <= high.
  static int64_t Int(int64_t low, int64_t high);
  // Uniform in [low, high), in steps of a microsecond. REQUIRES: low < high.
  [[gnu::always_inline]] static absl::Duration Duration(absl::Duration low, absl::Duration high) {
    return absl::Microseconds(internal::RandomMicros(low, high));
  }

  using result_type = uint64_t;
  static constexpr uint64_t min() { return 0; }
  static constexpr uint64_t max() { return std::numeric_limits<uint64_t>::max(); }
  uint64_t operator()();
};

// The topic of a log line. The list is closed: `./lab replay --log VOTE,ROLE` selects by topic.
enum class Topic : uint8_t {
  // The framework's own topics.
  kTest,  // TEST: what the test does
  kSend,  // SEND: a remote call leaves
  kRecv,  // RECV: it arrives
  kRply,  // RPLY: its reply is back
  kDrop,  // DROP: a call is lost, or its reply
  kDisk,  // DISK: the persister writes
  kAply,  // APLY: an entry, or a snapshot, is applied
  kCmnd,  // CMND: a command is given to a server
  kBoot,  // BOOT: a server starts
  kCrsh,  // CRSH: a server loses power
  kNetw,  // NETW: links are cut and mended
  kWarn,  // WARN: something that you should know
  kFail,  // FAIL: a rule is broken
  // Topics for your own lines.
  kTerm,  // TERM: terms
  kVote,  // VOTE: elections
  kRole,  // ROLE: follower, candidate, leader
  kLogs,  // LOGS: entries, matching, back-up
  kComt,  // COMT: what is committed
  kSnap,  // SNAP: snapshots
  kTimr,  // TIMR: timeouts and heartbeats
  kInfo,  // INFO: all else
};

std::string_view TopicName(Topic topic);

namespace internal {
bool Logging();
void LogLine(Topic topic, std::string line);
void LogFormatted(Topic topic, const absl::UntypedFormatSpec& format,
                  std::initializer_list<absl::FormatArg> args);
Nanos NowNanos();

// A real logger reads its arguments in every run, so the race detector must see that read. A class
// that formats itself may read only a part of its object, or take a lock.
template <class T>
[[gnu::always_inline]] inline void ReadArgument(const T& argument) {
  if constexpr (std::is_scalar_v<T> || std::is_same_v<T, std::string>)
    races::Read(&argument, sizeof(T));
}
}  // namespace internal

// Writes a line to the run's log: sim::Log(sim::Topic::kVote, "granted to n%d", candidate).
// This costs almost nothing unless the run is replayed or has failed. It never changes the run.
// If the format does not fit the arguments, the line names the mismatch and its place.
template <class... Args>
void Log(Topic topic, const absl::FormatSpec<Args...>& format, const Args&... args) {
#if SIM_IS_INSTRUMENTED
  (internal::ReadArgument(args), ...);
#endif
  if (internal::Logging()) internal::LogFormatted(topic, format, {absl::FormatArg(args)...});
}

}  // namespace sim

#endif  // RAFTLAB_SIM_SIM_H_
