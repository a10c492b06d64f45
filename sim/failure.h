// Part of Raftlab, under the MIT License (see LICENSE).
//
// The failure of a run: the broken rule, a sentence about the event, and the report around it.

#ifndef RAFTLAB_SIM_FAILURE_H_
#define RAFTLAB_SIM_FAILURE_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/border.h"
#include "sim/fiber_wait.h"
#include "sim/rule.h"
#include "sim/verdict.h"
#include "sim/warning.h"

namespace sim {

// A key, slot or similar part of the servers' state. A report shows its history (report/story/).
struct StateObject {
  std::string kind = {};       // "slot"
  std::string subscript = {};  // as in the servers' containers: `3`, or `"k"` with its quotes
};

// An event that a report should show: the last one on this machine that matches all other
// fields.
struct EventMark {
  enum class On : uint8_t { kAnything, kRequest, kReply, kTimer, kRestart };

  NodeId node = 0;
  On on = On::kAnything;
  uint64_t call = 0;        // its id, as in labrpc::Call; 0 fits each
  std::string method = {};  // without the service, as in "AppendEntries"; "" fits each
  Nanos until = kNever;
};

// The facts about a failure, and a guess at its cause.
struct Diagnosis {
  std::vector<std::string> seen = {};  // whole sentences that are certainly true
  std::string step = {};          // the guess (report/guess.h); if it is empty, that of the rule
  std::vector<int> servers = {};  // whose steps and events a report shows; the main one first
  std::vector<int64_t> traced_outputs =
      {};                    // a report shows the code behind these (world/traced_outputs.h)
  Nanos until = kNever;      // the wrong result existed by then, so no later event is its cause
  StateObject object = {};   // that is wrong or stuck, if any
  bool is_complete = false;  // no Diagnoser may add to it
  // Events that the facts are about, the most important one first. They come before those
  // of `traced_outputs`.
  std::vector<EventMark> marks = {};
  // The screen has room for one fact: this sentence, or by default the first item of
  // `seen`. It is empty if the facts only repeat messages, which the events show better.
  std::optional<std::string> summary = {};
  std::vector<std::string> told_waits = {};  // the places of the fibers' waits that `seen` tells

  bool empty() const { return seen.empty() && step.empty() && !is_complete; }
};

// What follows the sentence of a failure. A screen chooses among these parts.
struct Explanation {
  // Appends whole sentences to the advice.
  void Advise(std::string_view sentences);
  // The sentence with all parts, as one text.
  std::string After(const std::string& sentence) const;

  std::string advice = {};  // whole sentences: further facts, or what to look for
  std::string citation =
      {};  // whole sentences that only restate the paper; any evidence displaces them
  std::vector<std::string> listing = {};  // that the sentence introduces, such as operations
};

// An access outside a container. Only operator[] reveals the container's address.
struct BadIndex {
  int64_t index = 0;
  size_t size = 0;
  const void* container = nullptr;
};

struct Failure {
  std::string WholeMessage() const { return explanation.After(message); }

  Verdict verdict = Verdict::kFrameworkFault;
  std::string message;  // what has happened, without a final stop; a screen always shows it
  Explanation explanation = {};
  std::vector<std::string> places =
      {};                             // the source lines that the message names: "raft/raft.cc:120"
  std::vector<FiberWait> waits = {};  // of the fibers that may be stuck
  std::optional<BadIndex> bad_index = {};
  std::string context;              // how the message begins; see FailureContext
  std::vector<std::string> detail;  // further lines, ready to print
  std::vector<Frame> backtrace;     // where it helps: crash, hang, contract
  bool by_real_clock = false;       // the real clock ended the run: a replay may end elsewhere
  int64_t index = 0;                // of the log entry that it is about, if any
  std::vector<int64_t> lines;       // lines of the trace that contradict each other (world/trace.h)
  bool is_about_operation = false;  // of a client; the last events of the run say little about it
  const Rule* rule = nullptr;       // null for a skip, a fault, or a test that names no rule
  Diagnosis diagnosis = {};         // if it is empty, a Diagnoser may add one (report/diagnoser.h)
  bool may_be_memory_error = false;
  std::vector<Origin> misuse = {};     // of an isolated server (races/misuse.h)
  std::vector<Warning> warnings = {};  // of an isolated server, whose step the failure cut short
};

// A failure with the rule and its verdict. REQUIRES: the rule is a constant of a table.
Failure FailureOf(const Rule& rule, std::string message = "", Explanation explanation = {});

// Ends the run: hands the failure to the handler, which does not return. Any code on the world's
// thread may call this, on either side of the border.
[[noreturn]] void Fail(Failure failure);
[[noreturn]] void Fail(const Rule& rule, std::string message, Explanation explanation = {});
// Names no rule. This is for skips, for faults of the framework, and for tests without a table.
[[noreturn]] void Fail(Verdict verdict, std::string message);

// While this object lives, every failure message begins with `words`, such as "group 101: ".
// REQUIRES: no wait while it lives, because other fibers would fail with these words.
class FailureContext {
 public:
  explicit FailureContext(std::string words);
  FailureContext(const FailureContext&) = delete;
  FailureContext& operator=(const FailureContext&) = delete;
  ~FailureContext();

  static const std::string& words();

 private:
  const std::string words_before_;
};

// The code that runs the world sets this handler (report/run.h). Without one, Fail prints and aborts.
using FailureHandler = std::function<void(const Failure&)>;
void SetFailureHandler(FailureHandler handler);

// Returns the frames of the calling fiber, innermost first. `interrupted` is the instruction that a
// signal interrupted, if any.
std::vector<Frame> CaptureBacktrace(const void* interrupted = nullptr);

}  // namespace sim

#endif  // RAFTLAB_SIM_FAILURE_H_
