// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses the events that the story of a failure tells. Each source of evidence *marks* events, and gives
// them its rank. An event is on the screen because the failure depends on it, and never because it is
// recent: no event is better than an unrelated one. Nothing here knows a protocol, or the name of a field.

#ifndef RAFTLAB_REPORT_STORY_EVENT_CHOICE_H_
#define RAFTLAB_REPORT_STORY_EVENT_CHOICE_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "report/story/incident.h"

namespace sim::variables {

// Why an event is told. The best reason comes first.
enum class Rank : uint8_t {
  kStop,        // the machine has crashed or hung in it
  kFinding,     // its values are wrong, or have caused the crash
  kNamed,       // the failure's sentence or fact is about it
  kOrigin,      // it has made the state that is wrong, perhaps long before
  kContext,     // it belongs to the same operation or object
  kBackground,  // only the whole report and the picture have it
};

// What the run and its recorded values say about a failure. In each list, the most important mark comes first.
struct Clues {
  const Event* stop = nullptr;
  std::vector<SelectedEvent> findings = {};
  bool is_conclusive = false;  // the findings show the mistake, so the story needs no context
  std::vector<SelectedEvent> origins = {};
  Nanos failed_at = kNever;
  bool knows_protocol = true;  // by an inspector, or by recorded writes
};

struct ChosenEvent {
  const Event* event = nullptr;
  Rank rank = Rank::kBackground;  // the best one of its marks
  bool is_named = false;          // even if it has a better rank
  std::vector<SelectedEvent> marks = {};
};

// Returns each marked event once, in the order of rank. The stream may lack writes.
std::vector<ChosenEvent> ChooseEvents(const Stream& stream, const Incident& incident,
                                      const Clues& clues);

// Hands out the rows of a screen. The best event of each rank up to kOrigin always gets its rows.
class ScreenRoom {
 public:
  // Returns false if the event belongs only in the whole report. REQUIRES: the calls are in the order of rank.
  bool Take(Rank rank, size_t rows);

 private:
  std::vector<Rank> taken_;
  size_t rows_ = 0;
};

// Marks the wanted changes of the latest events, but skips an event whose statements have all run again
// later. The latest comes first.
std::vector<SelectedEvent> LatestDistinct(
    const Stream& stream, Nanos until, size_t most,
    absl::FunctionRef<bool(const Write&, const Detail&)> is_wanted);

// True for a boot that follows another boot of its machine in this stream.
bool IsRestart(const Event& event, const Stream& stream);

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_EVENT_CHOICE_H_
