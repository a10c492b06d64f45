// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/history_plain.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "runner/linearize/history_fields.h"

namespace runner {
namespace {

namespace lin = linearizability;

constexpr std::string_view kBlanks = " \t\r";

struct Word {
  std::string text;
  bool is_quoted = false;
};

// The words of a line. Nothing if a quoted word is not well-formed.
std::optional<std::vector<Word>> WordsOf(std::string_view line) {
  std::vector<Word> words;
  for (;;) {
    line.remove_prefix(std::min(line.find_first_not_of(kBlanks), line.size()));
    if (line.empty()) return words;
    Word word{.is_quoted = line.front() == '"'};
    size_t end = std::min(line.find_first_of(kBlanks), line.size());
    if (word.is_quoted) {
      end = 1;
      while (end < line.size() && line[end] != '"') end += line[end] == '\\' ? 2 : 1;
      if (end >= line.size()) return std::nullopt;
      const std::string inner(line.substr(1, end - 1));
      if (!absl::CUnescape(inner, &word.text)) return std::nullopt;
      ++end;
      if (end < line.size() && kBlanks.find(line[end]) == kBlanks.npos) return std::nullopt;
    } else {
      word.text = line.substr(0, end);
    }
    words.push_back(std::move(word));
    line.remove_prefix(end);
  }
}

// Reads one word after another, for the fields of history_fields.h.
class WordReader : public FieldReader {
 public:
  explicit WordReader(const std::vector<Word>& words, size_t first = 0)
      : words_(words), next_(first) {}

  template <typename Enum>
  void Name(const char* key, Enum& value) {
    std::string name;
    Field(key, name);
    TakeName(key, name, value);
  }
  template <typename T>
  void Field(const char* key, T& value) {
    if (next_ == words_.size()) return Wrong(key, "is missing");
    Take(key, words_[next_++].text, value);
  }
  template <typename T>
  void Optional(const char* key, std::optional<T>& value) {
    if (next_ < words_.size() && words_[next_].text == "-" && !words_[next_].is_quoted) {
      ++next_;
    } else {
      Field(key, value.emplace());
    }
  }

  // The first error in the line, or empty. Call this last, because it also finds extra words.
  std::string Complaint() {
    if (next_ < words_.size()) Wrong(words_[next_].text, "is an extra argument");
    return wrong_;
  }

 private:
  void Take(const char*, const std::string& word, std::string& value) { value = word; }
  void Take(const char* key, const std::string& word, bool& value) {
    if (word != "true" && word != "false") return Wrong(key, "is neither true nor false");
    value = word == "true";
  }
  template <typename T>
  void Take(const char* key, const std::string&, std::vector<T>&) {
    Wrong(key, "is a list, which only the json format has");
  }
  template <typename Number>
  void Take(const char* key, const std::string& word, Number& value) {
    if (!absl::SimpleAtoi(word, &value)) Wrong(key, "is not an integer in the allowed range");
  }

  const std::vector<Word>& words_;
  size_t next_;
};

// Calls take(number, words) for each line that is neither blank nor a comment, until a call
// returns an error.
template <typename Function>
absl::Status ForEachLine(std::string_view text, Function take) {
  for (const auto& [line, one] : NonBlankLines(text)) {
    if (one[one.find_first_not_of(kBlanks)] == '#') continue;
    const std::optional<std::vector<Word>> words = WordsOf(one);
    if (!words) return WrongLine(line, "has an unterminated quote or an invalid C escape sequence");
    if (absl::Status status = take(line, *words); !status.ok()) return status;
  }
  return absl::OkStatus();
}

}  // namespace

template <typename M>
absl::StatusOr<HistoryFile<M>> ParsePlainHistory(std::string_view text) {
  HistoryFile<M> file;
  bool is_first = true;
  const absl::Status status = ForEachLine(text, [&](int line, const std::vector<Word>& words) {
    if (std::exchange(is_first, false) && words[0].text == "model") {
      if (words.size() == 2 && words[1].text == kModelName<M>) return absl::OkStatus();
      return WrongLine(line, absl::StrCat("is not `model ", kModelName<M>, "`"));
    }
    if (words[0].text == "band")
      return TakeBand(line, WordReader(words, /*first=*/1), "name", &file.bands);
    return TakeOperation(line, WordReader(words), &file);
  });
  if (!status.ok()) return status;
  return file;
}

std::optional<std::string> ModelOfPlainHistory(std::string_view text) {
  std::optional<std::string> model;
  // The error stops the loop after the first line.
  ForEachLine(text, [&](int line, const std::vector<Word>& words) {
    if (words.size() == 2 && words[0].text == "model") model = words[1].text;
    return WrongLine(line, "");
  }).IgnoreError();
  return model;
}

#define RAFTLAB_HISTORY_OF(M) \
  template absl::StatusOr<HistoryFile<lin::M>> ParsePlainHistory<lin::M>(std::string_view text)
RAFTLAB_HISTORY_OF(KvModel);
RAFTLAB_HISTORY_OF(VersionedKvModel);
RAFTLAB_HISTORY_OF(RegisterModel);
RAFTLAB_HISTORY_OF(CounterModel);
RAFTLAB_HISTORY_OF(QueueModel);
RAFTLAB_HISTORY_OF(LockModel);
RAFTLAB_HISTORY_OF(TransactionModel);
#undef RAFTLAB_HISTORY_OF

}  // namespace runner
