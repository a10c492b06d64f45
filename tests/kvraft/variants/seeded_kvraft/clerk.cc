// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/clerk.h"

#include <limits>
#include <utility>

#include "kvraft/design_choices.h"
#include "kvraft/search.h"
#include "sim/sim.h"

namespace kvraft {

Clerk::Clerk(std::vector<labrpc::ClientEnd> servers)
    : servers_(std::move(servers)),
      client_(sim::Random::Int(1, std::numeric_limits<int64_t>::max())) {}

std::string Clerk::Operate(Verb verb, const std::string& key, const std::string& text) {
  if (number_ == 0 && kIdentity.Flag("registers")) {
    client_ = Deliver({.verb = Verb::kRegister, .client = client_}).session;
  }
  ++number_;
  return Deliver({.verb = verb, .client = client_, .number = number_, .key = key, .text = text})
      .text;
}

Answer Clerk::Deliver(const Request& request) {
  Search search(servers_, request);
  const bool at_once = kFinding.OneOf("at once", {false, false, false, true});
  const Outcome outcome = at_once ? search.AskAllAtOnce() : search.AskInTurn(leader_);
  if (kFinding.Flag("remembers")) leader_ = outcome.server;
  return outcome.answer;
}

}  // namespace kvraft
