// Part of Raftlab, under the MIT License (see LICENSE).
//
// Takes requests out of the bytes that a client sends. A request is a list of words in RESP, or a line
// that a person has typed. The result does not depend on how the bytes were split on their way.

#ifndef RAFTLAB_SERVE_REDIS_REQUEST_READER_H_
#define RAFTLAB_SERVE_REDIS_REQUEST_READER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace serve {

using Words = std::vector<std::string>;  // {"SET", "x", "1"}

// Only Redis's form of a number counts: no plus sign, no spaces and no leading zeros.
std::optional<int64_t> ParseNumber(std::string_view word);

class RequestReader {
 public:
  struct Result {
    enum class Kind : uint8_t {
      kIncomplete,  // more bytes must arrive
      kWords,       // at least one
      kTooLarge,    // a request beyond limits.h was skipped; the next one can be read
      kBroken,      // the bytes do not follow the protocol; nothing more can be read
    };
    Kind kind = Kind::kIncomplete;
    Words words;
    std::string error;  // for kTooLarge and kBroken

    bool operator==(const Result&) const = default;
  };

  void Add(std::string_view bytes);
  Result Next();

  // The bytes that Next() has not taken yet.
  size_t unread_bytes() const { return bytes_.size() - at_; }
  // These, and the words of an incomplete request.
  size_t held_bytes() const { return bytes_.size() + word_bytes_; }

 private:
  // Each of these steps returns false if it needs more bytes, or if the input is broken.
  bool TakeFirstLine();
  bool TakeWordHead();
  bool TakeWord();

  std::optional<std::string_view> TakeLine();
  void Skip(std::string why);
  bool Break(const std::string& why);

  std::string bytes_;
  size_t at_ = 0;        // the first unread byte
  size_t searched_ = 0;  // so many unread bytes have no line break
  std::string broken_;   // the reason

  // The present request:
  Words words_;
  size_t word_bytes_ = 0;
  int64_t missing_words_ = 0;
  std::optional<size_t> missing_bytes_;  // of a word whose head is read
  std::string skipped_;                  // the reason
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_REDIS_REQUEST_READER_H_
