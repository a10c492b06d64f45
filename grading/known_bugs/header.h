// Part of Raftlab, under the MIT License (see LICENSE).
//
// The header of a known bug: lines `Key: value`, up to an empty line or the first edit.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_HEADER_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_HEADER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace grading {

// `text` is the whole file, with any line ends.
std::vector<std::string> HeaderLines(const std::string& text);

// Returns the file with `key: value` as the header's last line, and with no other line of this key.
std::string WithField(const std::string& text, const std::string& key, const std::string& value);

// Returns the file without the header's lines of this key.
std::string WithoutField(const std::string& text, const std::string& key);

// A witness is a test and a seed that kill a known bug. The bug's header records it:
//
//   Witness: Raft2B.Backup 17
//
// So a check of the bug costs one run. A witness is only a hint: if it is missing or passes, the
// tests of the bug's stage search as usual.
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

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_HEADER_H_
