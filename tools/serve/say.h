// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SERVE_SAY_H_
#define RAFTLAB_SERVE_SAY_H_

#include <string>

namespace serve {

// The name before each line of this process, such as "n1".
void SetSpeaker(const std::string& name);
// Prints a line for people.
void Say(const std::string& line);

}  // namespace serve

#endif  // RAFTLAB_SERVE_SAY_H_
