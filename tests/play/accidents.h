// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds steps that may let a scenario pass by accident. They keep their meaning, and only get a warning.

#ifndef RAFTLAB_TESTS_PLAY_ACCIDENTS_H_
#define RAFTLAB_TESTS_PLAY_ACCIDENTS_H_

#include <set>
#include <string>
#include <vector>

#include "tests/play/grammar.h"
#include "tests/play/names.h"
#include "tests/play/script.h"

namespace tests::play {

// `given` has the values of all steps that have been played so far.
std::vector<std::string> WarningsAbout(const Step& step, const Instruction& instruction,
                                       const Roster& roster, const std::set<std::string>& given);

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_ACCIDENTS_H_
