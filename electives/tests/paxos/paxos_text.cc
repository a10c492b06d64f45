// Part of Raftlab, under the MIT License (see LICENSE).
//
// Ballots and values as the reports of lab P show them. paxos_oracle.h declares these functions.

#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "tests/paxos/paxos_oracle.h"

namespace tests {

std::string Shown(const paxos::Ballot& ballot) {
  return absl::StrFormat("%d/n%d", ballot.round, ballot.server);
}

std::string ShownValue(const std::string& value) {
  if (value.size() <= 30) return "\"" + absl::CHexEscape(value) + "\"";
  return absl::StrFormat("\"%s...\" (%d bytes)", absl::CHexEscape(value.substr(0, 12)),
                         value.size());
}

std::string ShownCommand(const paxos::Command& command) {
  return command.has_value() ? ShownValue(*command) : "a no-op";
}

}  // namespace tests
