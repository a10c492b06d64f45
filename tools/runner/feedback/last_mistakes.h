// Part of Raftlab, under the MIT License (see LICENSE).
//
// The mistakes that the last `./lab test` has found, for `./lab report`. Their file is a build product,
// which each test replaces. tools/launcher/needed_labs.py reads it, too.

#ifndef RAFTLAB_RUNNER_FEEDBACK_LAST_MISTAKES_H_
#define RAFTLAB_RUNNER_FEEDBACK_LAST_MISTAKES_H_

#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "runner/catalog.h"
#include "runner/results/results.h"

namespace runner {

struct ListedMistake {
  std::string title;  // from MistakeTitle()
  std::string lab;    // its folder
  std::string code;   // DigestOfCode() at the time of the test
  Run run;
};
BOOST_DESCRIBE_STRUCT(ListedMistake, (), (title, lab, code, run))

// In the order of their numbers. Empty if the file cannot be read.
std::vector<ListedMistake> ReadLastMistakes(const Site& site);

// Does nothing if the tree cannot be written.
void WriteLastMistakes(const Site& site, const std::vector<ListedMistake>& mistakes);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_FEEDBACK_LAST_MISTAKES_H_
