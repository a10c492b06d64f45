// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts chosen events (event_choice.h) into words. An event has a heading with its trigger, and then rows
// for what the machine did:
//
//   n2 gets RequestVote from n0: term=6 candidate_id=0 last_log_index=0 last_log_term=0
//     voted_for: 2 -> 0                    RequestVote (raft/election.cc:107)
//     replies: term=6 vote_granted=true
//
// A quoted line draws the eye more than any sentence. So a row asks for its quote only if the run shows
// that the line is wrong, or if the failure's sentence names it.

#ifndef RAFTLAB_REPORT_STORY_EVENT_WORDS_H_
#define RAFTLAB_REPORT_STORY_EVENT_WORDS_H_

#include <vector>

#include "report/story/event_choice.h"
#include "report/text/section.h"
#include "sim/world/evidence.h"

namespace sim::variables {

// Sets the events and the aliases of the evidence. `names` knows the names of the machines.
void PutIntoWords(const std::vector<ChosenEvent>& chosen, const Stream& stream,
                  const Incident& incident, const ServiceWords& service, const Evidence& names,
                  VariableEvidence* evidence);

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_EVENT_WORDS_H_
