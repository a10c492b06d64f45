// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/tables/text.h"

#include <cstdint>
#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/ucnv.h>
#include <unicode/unistr.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/model/runner_names.h"
#include "labgob/json.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

using icu::UnicodeString;

int32_t LengthOf(std::string_view bytes) { return static_cast<int32_t>(bytes.size()); }

UnicodeString Unicode(std::string_view text) {
  return UnicodeString::fromUTF8(icu::StringPiece(text.data(), LengthOf(text)));
}

std::string Utf8(const UnicodeString& text) {
  std::string bytes;
  return text.toUTF8String(bytes);
}

std::string Converted(std::string_view bytes, const char* encoding) {
  UnicodeString text(bytes.data(), LengthOf(bytes), encoding);
  if (text.charAt(0) == u'\uFEFF') text.remove(0, 1);
  return Utf8(text);
}

UnicodeString Normalized(std::string_view text, const icu::Normalizer2* (*form)(UErrorCode&)) {
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* normalizer = form(error);
  return normalizer == nullptr ? Unicode(text) : normalizer->normalize(Unicode(text), error);
}

// Many scripts write vowels as marks, so marks count as letters.
bool IsLetterOrMark(UChar32 c) { return (U_GET_GC_MASK(c) & (U_GC_L_MASK | U_GC_M_MASK)) != 0; }
bool IsDecimalDigit(UChar32 c) { return u_charType(c) == U_DECIMAL_DIGIT_NUMBER; }
bool IsInvisible(UChar32 c) { return u_isUWhiteSpace(c) != 0 || u_charType(c) == U_FORMAT_CHAR; }

}  // namespace

std::optional<std::string> FromWideText(std::string_view bytes) {
  UErrorCode error = U_ZERO_ERROR;
  const char* const marked =
      ucnv_detectUnicodeSignature(bytes.data(), LengthOf(bytes), nullptr, &error);
  // ICU also knows the marks of UTF-8 and of rare encodings, such as the ASCII text "+/v8" of UTF-7.
  const std::string_view encoding = marked == nullptr ? "" : marked;
  if (!encoding.starts_with("UTF-16") && !encoding.starts_with("UTF-32")) return std::nullopt;
  return Converted(bytes, marked);
}

// ICU's statistical detector, ucsdet_detect(), needs prose. It takes about one in ten rosters in
// Windows-1252 for an Eastern European encoding, and some tables in UTF-8 for Latin-1.
DecodedText DecodeText(std::string_view bytes) {
  if (const auto wide = FromWideText(bytes)) return {.text = *wide};
  while (bytes.starts_with("\uFEFF")) bytes.remove_prefix(3);
  return {.text = Utf8Or(bytes, kAssumedEncoding), .is_unicode = labgob::IsUtf8(bytes)};
}

std::string Utf8Or(std::string_view bytes, const char* encoding) {
  return labgob::IsUtf8(bytes) ? std::string(bytes) : Converted(bytes, encoding);
}

std::string Trimmed(std::string_view text) {
  const UnicodeString all = Unicode(text);
  int32_t begin = 0, end = all.length();
  while (begin < end && IsInvisible(all[begin])) ++begin;
  while (begin < end && IsInvisible(all[end - 1])) --end;
  return Utf8(all.tempSubStringBetween(begin, end));
}

std::string Folded(std::string_view text) {
  return Utf8(Normalized(text, icu::Normalizer2::getNFKCCasefoldInstance));
}

std::vector<std::string> WordsIn(std::string_view text) {
  enum class Kind { kOther, kLetter, kDigit };
  const UnicodeString all = Normalized(text, icu::Normalizer2::getNFKCCasefoldInstance);
  std::vector<std::string> words;
  Kind before = Kind::kOther;
  for (int32_t i = 0; i < all.length(); i = all.moveIndex32(i, 1)) {
    const UChar32 c = all.char32At(i);
    Kind kind = IsLetterOrMark(c) ? Kind::kLetter : Kind::kOther;
    if (IsDecimalDigit(c)) kind = Kind::kDigit;
    if (kind != Kind::kOther && kind != before) words.emplace_back();
    if (kind != Kind::kOther) words.back() += Utf8(UnicodeString(c));
    before = kind;
  }
  return words;
}

std::string KeyOf(std::string_view text) { return absl::StrJoin(WordsIn(text), ""); }

std::string SafeName(std::string_view text) {
  constexpr size_t kMostBytes = 160;
  constexpr int kMostCharacters = 92;
  const UnicodeString all = Normalized(text, icu::Normalizer2::getNFCInstance);
  std::string name = text.empty() || text[0] == '.' || text[0] == '-' ? "_" : "";
  int characters = static_cast<int>(name.size());
  for (int32_t i = 0; i < all.length(); i = all.moveIndex32(i, 1)) {
    const UChar32 c = all.char32At(i);
    const bool stays = IsLetterOrMark(c) || IsDecimalDigit(c) || c == '.' || c == '-';
    const std::string next = stays ? Utf8(UnicodeString(c)) : "_";
    if (name.size() + next.size() > kMostBytes || ++characters > kMostCharacters) break;
    name += next;
  }
  return name;
}

std::string Quoted(std::string_view text) {
  constexpr int32_t kMostCharacters = 120;
  UnicodeString shown = Unicode(PlainText(text)).findAndReplace(u"\n", u" ");
  if (shown.countChar32() > kMostCharacters) {
    shown.truncate(shown.moveIndex32(0, kMostCharacters));
    shown += u"...";
  }
  return absl::StrCat("\"", Utf8(shown), "\"");
}

std::string SomeOf(const std::vector<std::string>& names, size_t most) {
  if (names.size() <= most) return absl::StrJoin(names, ", ");
  const auto end = names.begin() + static_cast<ptrdiff_t>(most);
  return absl::StrCat(absl::StrJoin(names.begin(), end, ", "), " and ", names.size() - most,
                      " more");
}

}  // namespace grading
