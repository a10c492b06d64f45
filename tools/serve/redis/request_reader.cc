// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/redis/request_reader.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "serve/redis/limits.h"

namespace serve {
namespace {

constexpr int64_t kMostAnnouncedBytes = int64_t{512} << 20;  // the protocol's own limit

bool IsBlank(char byte) { return absl::ascii_isspace(static_cast<unsigned char>(byte)); }

// Takes the bytes behind a backslash in double quotes: \n, \x41 or \". REQUIRES: there is one.
char TakeEscape(std::string_view* rest) {
  uint8_t code = 0;
  const char* const digits = rest->data() + 1;
  if (rest->size() >= 3 && rest->front() == 'x' &&
      std::from_chars(digits, digits + 2, code, 16).ptr == digits + 2) {
    rest->remove_prefix(3);
    return static_cast<char>(code);
  }
  const char letter = rest->front();
  rest->remove_prefix(1);
  const size_t known = std::string_view("nrtba").find(letter);
  return known == std::string_view::npos ? letter : "\n\r\t\b\a"[known];
}

// Takes the bytes behind an opening quote. False unless the closing quote ends the word.
bool TakeQuoted(char quote, std::string_view* rest, std::string* word) {
  while (!rest->empty()) {
    const char byte = rest->front();
    rest->remove_prefix(1);
    if (byte == quote) return rest->empty() || IsBlank(rest->front());
    const bool escapes = byte == '\\' && !rest->empty() && (quote == '"' || rest->front() == quote);
    *word += escapes ? TakeEscape(rest) : byte;
  }
  return false;
}

// Returns nothing if the quotes do not match. Stops at the first word beyond the limit.
std::optional<Words> SplitTyped(std::string_view rest) {
  Words words;
  bool is_in_word = false;
  while (!rest.empty() && words.size() <= kMostRequestWords) {
    const char byte = rest.front();
    rest.remove_prefix(1);
    if (!IsBlank(byte) && !is_in_word) words.emplace_back();
    is_in_word = !IsBlank(byte);
    if (byte == '"' || byte == '\'') {
      if (!TakeQuoted(byte, &rest, &words.back())) return std::nullopt;
    } else if (is_in_word) {
      words.back() += byte;
    }
  }
  return words;
}

std::string TooManyWords() {
  return absl::StrCat("a request may have at most ", kMostRequestWords, " words");
}

}  // namespace

std::optional<int64_t> ParseNumber(std::string_view word) {
  int64_t number = 0;
  std::from_chars(word.data(), word.data() + word.size(), number);
  return absl::StrCat(number) == word ? std::optional(number) : std::nullopt;
}

void RequestReader::Add(std::string_view bytes) {
  if (at_ > unread_bytes()) bytes_ = bytes_.substr(std::exchange(at_, 0));
  bytes_ += bytes;
}

RequestReader::Result RequestReader::Next() {
  using Kind = Result::Kind;
  while (broken_.empty()) {
    const bool goes_on = missing_words_ == 0          ? TakeFirstLine()
                         : missing_bytes_.has_value() ? TakeWord()
                                                      : TakeWordHead();
    if (unread_bytes() == 0) {  // an idle connection keeps no memory
      std::string().swap(bytes_);
      at_ = 0;
    }
    if (!goes_on) break;
    if (missing_words_ > 0) continue;
    word_bytes_ = 0;
    if (!skipped_.empty()) return {.kind = Kind::kTooLarge, .error = std::exchange(skipped_, {})};
    if (!words_.empty()) return {.kind = Kind::kWords, .words = std::exchange(words_, {})};
  }
  return {.kind = broken_.empty() ? Kind::kIncomplete : Kind::kBroken, .error = broken_};
}

bool RequestReader::TakeFirstLine() {
  const std::optional<std::string_view> line = TakeLine();
  if (!line.has_value()) return false;
  if (line->starts_with('*')) {
    const std::optional<int64_t> count = ParseNumber(line->substr(1));
    if (!count.has_value() || *count > std::numeric_limits<int32_t>::max()) {
      return Break("invalid multibulk length");
    }
    missing_words_ = std::max<int64_t>(0, *count);
  } else {
    std::optional<Words> words = SplitTyped(*line);
    if (!words.has_value()) return Break("unbalanced quotes in request");
    words_ = *std::move(words);
  }
  if (words_.size() + static_cast<size_t>(missing_words_) > kMostRequestWords) Skip(TooManyWords());
  return true;
}

bool RequestReader::TakeWordHead() {
  const std::optional<std::string_view> line = TakeLine();
  if (!line.has_value()) return false;
  if (!line->starts_with('$')) {
    return Break(absl::StrCat("expected '$', got '",
                              std::string(1, line->empty() ? ' ' : line->front()), "'"));
  }
  const std::optional<int64_t> size = ParseNumber(line->substr(1));
  if (!size.has_value() || *size < 0 || *size > kMostAnnouncedBytes)
    return Break("invalid bulk length");
  missing_bytes_ = static_cast<size_t>(*size);
  if (*missing_bytes_ > kMostWordBytes) {
    Skip(absl::StrCat("a key or a value may have at most ", kMostWordBytes, " bytes"));
  } else if (word_bytes_ + *missing_bytes_ > kMostRequestBytes) {
    Skip(absl::StrCat("a request may have at most ", kMostRequestBytes, " bytes"));
  }
  return true;
}

bool RequestReader::TakeWord() {
  if (!skipped_.empty()) {
    const size_t arrived = std::min(*missing_bytes_, unread_bytes());
    at_ += arrived;
    *missing_bytes_ -= arrived;
  }
  const size_t size = *missing_bytes_;
  if (unread_bytes() < size + 2) return false;
  if (bytes_.compare(at_ + size, 2, "\r\n") != 0) return Break("a word does not end at its length");
  if (skipped_.empty()) words_.push_back(bytes_.substr(at_, size));
  word_bytes_ += size;
  at_ += size + 2;
  missing_bytes_.reset();
  --missing_words_;
  return true;
}

std::optional<std::string_view> RequestReader::TakeLine() {
  const std::string_view unread = std::string_view(bytes_).substr(at_);
  searched_ = std::min(unread.find('\n', searched_), unread.size());
  if (searched_ > kMostWordBytes)
    Break(missing_words_ == 0 ? "too big inline request" : "too big bulk count string");
  if (searched_ > kMostWordBytes || searched_ == unread.size()) return std::nullopt;
  std::string_view line = unread.substr(0, std::exchange(searched_, 0));
  at_ += line.size() + 1;
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

void RequestReader::Skip(std::string why) {
  if (skipped_.empty()) skipped_ = std::move(why);
  words_ = Words();
  word_bytes_ = 0;
}

bool RequestReader::Break(const std::string& why) {
  broken_ = "Protocol error: " + why;
  return false;
}

}  // namespace serve
