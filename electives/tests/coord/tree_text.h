// Part of Raftlab, under the MIT License (see LICENSE).
//
// Operations and answers in words.

#ifndef RAFTLAB_TESTS_COORD_TREE_TEXT_H_
#define RAFTLAB_TESTS_COORD_TREE_TEXT_H_

#include <string>
#include <vector>

#include "coord/operation.h"

namespace tests {

// Such as `Set("/a", "x1y", version 3)`.
std::string CallText(const coord::Operation& operation);
std::string CallsText(const std::vector<coord::Operation>& operations);
// Such as `kDeleted of "/a"`.
std::string EventName(const coord::Event& event);
// Such as `"x1y", version 3`, or `kNoNode`.
std::string AnswerText(const coord::Operation& operation, const coord::Answer& answer);

// The first difference, such as `stat.version 2, and not 3`. Empty if the answers are equal.
std::string Difference(const coord::Operation& operation, const coord::Answer& given,
                       const coord::Answer& right);

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_TREE_TEXT_H_
