// Part of Raftlab, under the MIT License (see LICENSE).
//
// A situation is something that can happen in a run, and that breaks no rule. A test can find a bug
// only if its run reaches the situation in which the bug shows. Each lab has one table of
// situations, in a file situations.h:
//
//   inline const Situation kSplitVote{"raft.split-vote", "2A",
//       "Two candidates ask for votes in the same term.", "Raft2A.SplitVote Raft2A.LateVote"};
//
// The judge detects a situation from the things that it sees: messages, saves, calls and results.
//
//   if (candidates > 1) kSplitVote.Reach();
//
// A situation changes no run. `./lab test --coverage` lists those that no run has reached.

#ifndef RAFTLAB_SIM_WORLD_SITUATION_H_
#define RAFTLAB_SIM_WORLD_SITUATION_H_

#include <cstdint>
#include <string_view>
#include <vector>

namespace sim {

class Situation {
 public:
  // A feature is a part of the protocol or a kind of fault. Many bugs need two features in one run.
  enum Kind : uint8_t { kPlain, kFeature };

  // `stage` is the first stage whose tests must reach the situation; it is empty for a fault of the
  // world. `tests` are the directed tests that aim at the situation, with spaces between them.
  // REQUIRES: the object and its texts live as long as the program.
  Situation(std::string_view id, std::string_view stage, std::string_view sentence,
            std::string_view tests = "", Kind kind = kPlain);
  Situation(const Situation&) = delete;
  Situation& operator=(const Situation&) = delete;

  // All situations of this program, in the order of their tables.
  static const std::vector<const Situation*>& All();

  // Each run is a process of its own, so the object can keep the state of the run.
  void Reach() const { reached_ = true; }
  void ReachIf(bool condition) const { reached_ = reached_ || condition; }
  // An expensive search can stop when this is true.
  bool reached() const { return reached_; }

  const std::string_view id;
  const std::string_view stage;
  const std::string_view sentence;
  const std::string_view tests;
  const Kind kind;

 private:
  mutable bool reached_ = false;
};

// The kinds of fault. The world and the network detect them, for all labs.
namespace faults {

inline const Situation kRestart{"fault.restart", "", "A machine restarts after a crash.", "",
                                Situation::kFeature};
inline const Situation kCrashInStep{
    "fault.crash-in-step", "",
    "A machine crashes right after a message or a save, in the middle of its work.", "",
    Situation::kFeature};
inline const Situation kPause{"fault.pause", "", "A machine is paused for a while.", "",
                              Situation::kFeature};
inline const Situation kCutLink{"fault.cut-link", "", "A message is sent over a cut link.", "",
                                Situation::kFeature};
inline const Situation kOneWayLink{"fault.one-way-link", "",
                                   "A request uses a link that works in only one direction.", "",
                                   Situation::kFeature};
inline const Situation kLoss{"fault.loss", "", "The network loses a message.", "",
                             Situation::kFeature};
inline const Situation kLateMessage{"fault.late-message", "",
                                    "The network delays a message for a long time.", "",
                                    Situation::kFeature};
inline const Situation kDuplicate{"fault.duplicate", "", "A request arrives twice.", "",
                                  Situation::kFeature};

}  // namespace faults
}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_SITUATION_H_
