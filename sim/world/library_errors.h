// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts the failed checks of libraries into a student's words, without their internal names. Each
// result continues a sentence that begins with the fiber.

#ifndef RAFTLAB_SIM_WORLD_LIBRARY_ERRORS_H_
#define RAFTLAB_SIM_WORLD_LIBRARY_ERRORS_H_

#include <cstddef>
#include <optional>
#include <string>

#include "sim/failure.h"

namespace sim {

// `function` is a __PRETTY_FUNCTION__, and `condition` the text of a failed assertion in that function.
std::string DescribeBadIndex(const std::string& function, size_t index, size_t size);
std::string DescribeLibraryAssertion(const std::string& function, const std::string& condition);
// True for the condition of front() and back().
bool NeedsAnItem(const std::string& condition);

// For the what() of a std::out_of_range, as from at(). Returns nothing unless it has an index and a size.
std::optional<BadIndex> BadIndexIn(const std::string& what);
std::optional<std::string> DescribeOutOfRange(const std::string& what);

// For a call of abort(). `printed` is the end of the program's output, where a failed check leaves its reason.
std::string DescribeAbort(const std::string& printed);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_LIBRARY_ERRORS_H_
