// Part of Raftlab, under the MIT License (see LICENSE).
//
// Counts in messages, so that no report says "1 requests".

#ifndef RAFTLAB_TESTS_HARNESS_PLURAL_H_
#define RAFTLAB_TESTS_HARNESS_PLURAL_H_

#include <concepts>
#include <cstddef>
#include <string>
#include <string_view>

namespace tests {

// "1 request", "1,200 requests". The noun must form its plural with an "s".
std::string Counted(std::integral auto count, std::string_view noun) {
  std::string text = std::to_string(count);
  const size_t first_digit = text.starts_with('-') ? 1 : 0;
  for (size_t end = text.size(); end > first_digit + 3; end -= 3) text.insert(end - 3, 1, ',');
  text.append(" ").append(noun);
  if (count != 1) text += 's';
  return text;
}

// "once", "3 times".
std::string Times(std::integral auto count) {
  return count == 1 ? "once" : std::to_string(count) + " times";
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_PLURAL_H_
