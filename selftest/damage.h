// Part of Raftlab, under the MIT License (see LICENSE).
//
// Damages the valid inputs of a parser. damage.py does the same in Python.
//
// The environment variables SEED and ROUNDS give other damage, and a multiple of it.

#ifndef RAFTLAB_SELFTEST_DAMAGE_H_
#define RAFTLAB_SELFTEST_DAMAGE_H_

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "absl/functional/function_ref.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"

namespace selftest {

class Damage {
 public:
  explicit Damage(unsigned seed) : chance_(seed) {}

  // Returns the text, damaged in one to three places. Some get the line ends of Windows.
  std::string Of(std::string text) {
    if (Below(8) == 0) absl::StrReplaceAll({{"\n", "\r\n"}}, &text);
    for (size_t places = std::max<size_t>(Below(4), 1); places > 0; --places) DamageOnce(text);
    return text;
  }

 private:
  static constexpr size_t kLong = 100'000;  // bytes; so many recursive calls overflow a stack

  struct Part {
    size_t at = 0;
    size_t size = 0;
  };

  size_t Below(size_t end) { return chance_() % end; }

  // A byte, and its neighbours as long as they are all `alike`.
  static Part Around(const std::string& text, size_t at, bool (*alike)(unsigned char)) {
    size_t end = at + 1;
    if (!alike(text[at])) return {at, 1};
    while (at > 0 && alike(text[at - 1])) --at;
    while (end < text.size() && alike(text[end])) ++end;
    return {at, end - at};
  }

  // A byte, a word or a line.
  Part SomePart(const std::string& text, size_t unit) {
    const size_t at = Below(text.size());
    if (unit == 0) return {at, 1};
    if (unit == 1) return Around(text, at, absl::ascii_isalnum);
    const Part line = Around(text, at, [](unsigned char c) { return c != '\n'; });
    return {line.at, line.size + 1};
  }

  static void Swap(std::string& text, Part first, Part second) {
    if (first.at > second.at) std::swap(first, second);
    const std::string earlier = text.substr(first.at, first.size);
    const std::string later = text.substr(second.at, second.size);
    text.replace(second.at, second.size, earlier).replace(first.at, first.size, later);
  }

  std::string OddText() {
    using std::string_view_literals::operator""sv;
    constexpr std::string_view kMarks = "\0\xFF\xC3\r\n\t\"'\\#()[]{}<>,;:=-/*"sv;
    constexpr const char* kLonger[] = {"\xED\xA0\x80", "\uFEFF", "\u2028", "²"};
    const size_t at = Below(kMarks.size() + std::size(kLonger));
    return at < kMarks.size() ? std::string(1, kMarks[at]) : kLonger[at - kMarks.size()];
  }

  void ChangeNumber(std::string& text, size_t from) {
    constexpr const char* kNumbers[] = {
        "0", "-1", "2147483648", "9223372036854775807", "-9223372036854775808", "1e999"};
    const size_t at = std::min(text.find_first_of("0123456789", from), text.size() - 1);
    const Part digits = Around(text, at, absl::ascii_isdigit);
    const size_t number = Below(std::size(kNumbers) + 1);
    text.replace(digits.at, digits.size,
                 number < std::size(kNumbers) ? kNumbers[number] : std::string(400, '9'));
  }

  void DamageOnce(std::string& text) {
    if (text.empty()) text = " ";
    const size_t unit = Below(3);
    const Part part = SomePart(text, unit), other = SomePart(text, unit);
    const std::string piece = text.substr(part.at, part.size);
    if (Below(20) == 0) {  // deep nesting, a long word or a long line
      const std::string once = Below(2) == 0 ? piece : std::string(1, "([{<"[Below(4)]);
      std::string many;
      while (many.size() < kLong) many += once;
      text.insert(part.at, many);
      return;
    }
    switch (Below(7)) {
      case 0:
        text.resize(part.at);
        break;
      case 1:
        text.erase(part.at, part.size);
        break;
      case 2:
        text.insert(Below(2) == 0 ? part.at : other.at, piece);
        break;
      case 3:
        Swap(text, part, other);
        break;
      case 4:
        text[part.at] = static_cast<char>(text[part.at] ^ (1 << Below(8)));
        break;
      case 5:
        text.insert(part.at, OddText());
        break;
      default:
        ChangeNumber(text, part.at);
    }
  }

  std::mt19937 chance_;
};

// Damages the samples in turn. `is_accepted` asserts the parser's properties, and tells which of
// two outcomes a text has. Each must occur in a twentieth of the trials.
inline void CheckDamaged(const std::vector<std::string>& samples, size_t count,
                         absl::FunctionRef<bool(const std::string&)> is_accepted) {
  const auto setting = [](const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? 1 : std::strtoul(value, nullptr, 10);
  };
  Damage damage(setting("SEED"));
  count *= setting("ROUNDS");
  size_t accepted = 0;
  for (size_t trial = 0; trial < count; ++trial) {
    const std::string text = damage.Of(samples[trial % samples.size()]);
    accepted += is_accepted(text);
    ASSERT_FALSE(testing::Test::HasFailure())
        << "the damaged input begins with " << absl::CEscape(text.substr(0, 2000));
  }
  EXPECT_GE(accepted * 20, count);
  EXPECT_GE((count - accepted) * 20, count);
}

// The number of the last line, from 1.
inline int LinesIn(std::string_view text) {
  return 1 + static_cast<int>(std::ranges::count(text, '\n'));
}

}  // namespace selftest

#endif  // RAFTLAB_SELFTEST_DAMAGE_H_
