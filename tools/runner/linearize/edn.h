// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads EDN, the notation of Clojure's data, as far as Clojure prints it. Tags are left out, so a
// record is a map. Commas, comments and elements behind #_ count as blanks.

#ifndef RAFTLAB_RUNNER_LINEARIZE_EDN_H_
#define RAFTLAB_RUNNER_LINEARIZE_EDN_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace runner {

struct Edn {
  enum class Kind : uint8_t {
    kAtom,  // a number, keyword, symbol, character, or nil
    kString,
    kList,  // or a vector
    kSet,
    kMap,  // its items are a key, its value, the next key, and so on
  };
  Kind kind = Kind::kAtom;
  std::string text = "nil";  // of an atom, or the bytes of a string
  std::vector<Edn> items = {};

  bool is_nil() const { return kind == Kind::kAtom && text == "nil"; }
  bool is_pair() const { return kind == Kind::kList && items.size() == 2; }
  // Equal values have the same text, and other values have other texts.
  std::string Text() const;
};

class EdnReader {
 public:
  explicit EdnReader(std::string_view text, int line = 1) : rest_(text), line_(line) {}

  // InvalidArgument: `line 3: has a string without its end`.
  absl::StatusOr<Edn> Read();
  // Skips blanks, and takes the next byte if it is this one.
  bool Take(char byte);
  // Skips blanks. False if an error is next.
  bool AtEnd();
  int line() const { return line_; }

 private:
  // After an error, these functions return at once.
  void SkipBlanks(int depth);
  Edn ReadElement(int depth);
  Edn ReadItems(Edn::Kind kind, char end, int depth);
  Edn ReadString();
  Edn ReadAtom();
  void TakeEscape(std::string* text);
  char TakeByte();
  void Fail(int line, const std::string& what);

  std::string_view rest_;
  int line_;
  size_t elements_ = 0;  // since the last Read()
  absl::Status status_;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_EDN_H_
