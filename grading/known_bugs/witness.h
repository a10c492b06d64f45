// Part of Raftlab, under the MIT License (see LICENSE).
//
// A witness is a test and a seed that kill a known bug. The bug's header records it:
//
//   Witness: Raft2B.Backup 17
//
// So a check of the bug costs one run. A witness is only a hint: if it is missing or passes, the
// tests of the bug's stage search as usual.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_WITNESS_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_WITNESS_H_

#include <cstdint>
#include <optional>
#include <string>

#include <boost/describe.hpp>

namespace grading {

struct Witness {
  std::string test;  // empty if there is no witness
  uint64_t seed = 0;

  bool operator==(const Witness&) const = default;
};
BOOST_DESCRIBE_STRUCT(Witness, (), (test, seed))

// Parses the value of the header's line. Returns nothing unless it is a test and a seed from 1 on.
std::optional<Witness> ParseWitness(const std::string& text);

// Returns the text of a known bug with this witness as the last line of its header.
std::string WithWitness(const std::string& text, const Witness& witness);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_WITNESS_H_
