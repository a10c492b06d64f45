// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts marked events (event_choice.h) into words. An event has a heading with its trigger, and then rows
// for what the machine did:
//
//   n2 gets RequestVote from n0: term=6 last_log_index=0 last_log_term=0
//     voted_for: 2 -> 0                    RequestVote (raft/election.cc:107)
//     saves, and replies: term=6 vote_granted=true

#ifndef RAFTLAB_SIM_WORLD_EVENT_WORDS_H_
#define RAFTLAB_SIM_WORLD_EVENT_WORDS_H_

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report_section.h"
#include "sim/world/event_choice.h"

namespace sim::variables {

// What only a service's inspector knows.
struct ServiceWords {
  struct Receipt {
    std::string name;     // "entry 5"
    std::string command;  // as labgob has encoded it
  };

  std::map<NodeId, std::string> groups = {};  // of the servers that have one: "group 100"
  std::function<Receipt(std::string_view bytes)> receipt = {};
};

// Sets the events and the aliases of the evidence.
void PutIntoWords(const ChosenEvents& chosen, const Stream& stream, const Event* stopped,
                  const Incident& incident, const ServiceWords& service,
                  VariableEvidence* evidence);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_EVENT_WORDS_H_
