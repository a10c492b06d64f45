// Part of Raftlab, under the MIT License (see LICENSE).
//
// The header of a known bug: lines `Key: value`, up to an empty line or the first edit.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_HEADER_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_HEADER_H_

#include <string>
#include <vector>

namespace grading {

// `text` is the whole file, with any line ends.
std::vector<std::string> HeaderLines(const std::string& text);

// Returns the file with `key: value` as the header's last line, and with no other line of this key.
std::string WithField(const std::string& text, const std::string& key, const std::string& value);

// Returns the file without the header's lines of this key.
std::string WithoutField(const std::string& text, const std::string& key);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_HEADER_H_
