// Part of Raftlab, under the MIT License (see LICENSE).
//
// Instructors' known bugs name the rules of the release that they were written for.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_FORMER_IDS_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_FORMER_IDS_H_

#include <string_view>

namespace grading {

// Does the id `listed` in the header of a bug of `stage` accept a failure of the rule `reported`? It
// accepts its own rule, that rule's cases, and the rules that have taken over some of its failures.
bool AcceptsRule(std::string_view listed, std::string_view reported, std::string_view stage);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_FORMER_IDS_H_
