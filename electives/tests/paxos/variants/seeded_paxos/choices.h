// Part of Raftlab, under the MIT License (see LICENSE).
//
// The choices of one draw.

#ifndef RAFTLAB_PAXOS_CHOICES_H_
#define RAFTLAB_PAXOS_CHOICES_H_

#include <cstdint>

#include "absl/time/time.h"
#include "paxos/design_choices.h"

namespace paxos {

inline absl::Duration DrawMillis(const tests::DesignChoice& choice, const char* name, int64_t low,
                                 int64_t high) {
  return absl::Milliseconds(choice.Between(name, low, high));
}

// PA and PB.
struct SlotChoices {
  enum class Asking : uint8_t { kAll, kInTurn, kMajority };
  enum class Own : uint8_t { kFirst, kLast, kByMessage };
  enum class Learning : uint8_t { kLearn, kPassOn, kAcceptorsTell };

  Asking asking = kAsking.OneOf("whom", {Asking::kAll, Asking::kInTurn, Asking::kMajority});
  bool shuffles = kAsking.Flag("random order");
  bool descends = kAsking.Flag("descending order");
  bool stops_when_lost = kAsking.Flag("stops without a majority");
  bool accept_to_promisers = kAsking.Flag("Accept only after a promise");

  // Without a timer, a proposer waits until the call fails.
  bool has_timer = kWaiting.OneOf("timer", {true, true, false});
  absl::Duration patience =
      has_timer ? DrawMillis(kWaiting, "patience", 100, 500) : absl::InfiniteDuration();
  bool waits_for_all = kWaiting.Flag("for all answers");
  int repeats = kWaiting.OneOf("repeats", {0, 2});

  Own own = kOwnAcceptor.OneOf("how", {Own::kFirst, Own::kLast, Own::kByMessage});

  bool accepts_unpromised = kAccepting.Flag("unpromised ballot");
  bool promises_twice = kAccepting.Flag("equal ballot");
  bool stores_reports = kAccepting.OneOf("stores what promises report", {false, false, true});

  // Otherwise the acceptors that refuse an unpromised ballot could spoil one attempt after another.
  bool promisers_first =
      kAsking.Flag("Accept first to the promisers") || accept_to_promisers || !accepts_unpromised;

  bool gives_up_at_once = kRefusals.Flag("gives up");
  bool promises_refusals = kRefusals.Flag("promises the named ballot");
  bool rounds_by_slot = kRefusals.Flag("rounds by slot");
  int64_t round_step = kRefusals.OneOf("step", {1, 1, 2, 1000});
  absl::Duration first_pause = DrawMillis(kRefusals, "first pause", 1, 100);
  absl::Duration longest_pause = DrawMillis(kRefusals, "longest pause", 100, 1000);

  // A stored report is not an acceptance, so it must not count toward a majority.
  bool skips_phase_2 = kShortCuts.Flag("promises show a chosen value") && !stores_reports;
  bool answers_with_learn = kShortCuts.Flag("acceptor knows the decision");
  bool starts_locally = kShortCuts.Flag("Start of a decided slot");

  Learning learning =
      kLearning.OneOf("who", {Learning::kLearn, Learning::kPassOn, Learning::kAcceptorsTell});

  // Nobody repeats the word of an acceptor, so such learners must ask.
  bool asks_for_news = kLostNews.Flag("asks") || learning == Learning::kAcceptorsTell;
  absl::Duration learn_pause = DrawMillis(kLostNews, "pause", 50, 1000);
  bool finishes_slots = kLostNews.Flag("acceptor proposes");

  bool decides_again = kDecisions.Flag("again");
  absl::Duration decision_delay = absl::Milliseconds(kDecisions.OneOf("delay", {0, 0, 20}));

  absl::Duration save_delay = absl::Milliseconds(kSaves.OneOf("delay", {0, 0, 2}));
  bool saves_refusals = kSaves.Flag("without a change");
  bool saves_round = kUsedBallots.Flag("counter") || own != Own::kFirst;
  bool saves_decisions = kSavedDecisions.Flag("saved");
  bool decides_at_boot = kBootDecisions.Flag("to the service");
  bool teaches_at_boot = kBootDecisions.Flag("to the servers");
  // If the acceptors tell the learners, nobody sends Learn.
  bool done_with_learn = kDoneNews.Flag("with Learn") && learning != Learning::kAcceptorsTell;
  absl::Duration forget_delay = absl::Milliseconds(kForgetting.OneOf("delay", {0, 0, 50, 1000}));
  bool saves_after_forgetting = kForgetting.Flag("frees the disk at once");
};

// PC.
struct LogChoices {
  enum class Timeouts : uint8_t { kRandom, kFirstIsFastest, kLastIsFastest };

  absl::Duration heartbeat = DrawMillis(kTimers, "heartbeat", 50, 200);
  absl::Duration first_silence =
      DrawMillis(kTimers, "silence", 0, absl::ToInt64Milliseconds(heartbeat));
  // A timeout lasts between this time and twice as long.
  absl::Duration timeout =
      DrawMillis(kTimers, "timeout", 3 * absl::ToInt64Milliseconds(heartbeat), 1000);
  Timeouts timeouts = kTimers.OneOf("order", {Timeouts::kRandom, Timeouts::kRandom,
                                              Timeouts::kFirstIsFastest, Timeouts::kLastIsFastest});

  bool prepares_in_turn = kPhase1.OneOf("in turn", {false, false, true});
  bool repeats_prepare = kPhase1.Flag("repeats");
  bool promises_twice = kPhase1.Flag("equal ballot") || repeats_prepare;
  bool promises_refusals = kPhase1.Flag("promises the named ballot");
  int64_t round_step = kPhase1.OneOf("step", {1, 1, 2, 1000});
  bool asks_for_ballots = kPhase1.OneOf("asks for the ballots first", {false, false, false, true});
  bool promises_heartbeats = kPhase1.Flag("a heartbeat is a promise");
  bool stores_reports = kPhase1.Flag("stores what promises report");

  bool steps_down = kSteadyLeaders.Flag("steps down");
  // Otherwise a leader that hears nobody would prevent all other leaders.
  bool stays_loyal = kSteadyLeaders.Flag("refuses Prepare") && steps_down;

  absl::Duration hole_wait = absl::Milliseconds(kHoles.OneOf("wait", {0, 0, 20, 1'000'000}));
  bool first_noop = kHoles.Flag("no-op of a new leader");

  size_t batch = kBatches.OneOf("slots", {1, 8, 64, 1 << 20});
  int window = kBatches.Flag("pipelining") || batch < 64 ? 64 : 1;

  bool repeats_to_silent = kRepeats.Flag("to a silent follower");
  // Small batches overtake each other, and most of them would be refused.
  bool refuses_gaps = kGaps.Flag("refused") && batch >= 64;

  bool counts_requests = kChosenSlots.Flag("counts the slots of a request");
  bool tells_at_once = kChosenSlots.Flag("extra Accept");

  absl::Duration save_delay = absl::Milliseconds(kLogSaves.OneOf("delay", {0, 0, 2}));
  bool sends_while_saving = kLogSaves.Flag("leader sends at once");
  bool saves_chosen = kLogSaves.Flag("chosen slots");
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_CHOICES_H_
