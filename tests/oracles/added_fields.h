// Part of Raftlab, under the MIT License (see LICENSE).
//
// The fields that a student has added to the paper's messages.

#ifndef RAFTLAB_TESTS_ORACLES_ADDED_FIELDS_H_
#define RAFTLAB_TESTS_ORACLES_ADDED_FIELDS_H_

#include <string>
#include <string_view>

#include "sim/rule.h"

namespace tests {

// Labels a RequestVote that is marked as a pre-vote (tests/harness/call_label.h). The judge then treats it as an RPC
// of the student's own, so its term announces nothing and its reply elects nobody.
std::string_view LabelOfRaftCall(std::string_view method, std::string_view args);

// `message` is the name of a struct, such as "RequestVoteArgs".
void NoteAddedField(std::string_view message, const std::string& field);

// Whole sentences about an unknown field that could explain a violation of this rule, or nothing.
std::string CaveatOnAddedField(const sim::Rule& rule);

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_ADDED_FIELDS_H_
