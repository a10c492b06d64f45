// Part of Raftlab, under the MIT License (see LICENSE).
//
// Text in any script. No function here depends on the machine's locale. All results
// are UTF-8.

#ifndef RAFTLAB_GRADING_TABLES_TEXT_H_
#define RAFTLAB_GRADING_TABLES_TEXT_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "grading/tables/remarks.h"

namespace grading {

// The text of a file with the byte order mark of UTF-16 or UTF-32. Nothing for any other file.
std::optional<std::string> FromWideText(std::string_view bytes);

// The encoding of a file that is not Unicode. Excel's plain "CSV" has it in Western languages.
inline constexpr char kAssumedEncoding[] = "windows-1252";

struct DecodedText {
  std::string text;
  bool is_unicode = true;  // otherwise the file was read in kAssumedEncoding
};
DecodedText DecodeText(std::string_view bytes);

// The text itself if it is UTF-8. Otherwise it is read in `encoding`, such as "windows-1252".
std::string Utf8Or(std::string_view bytes, const char* encoding);

// Removes white space of any kind from both ends.
std::string Trimmed(std::string_view text);

// The form in which texts are compared: lower case, and one spelling of each character (NFKC).
std::string Folded(std::string_view text);

// The folded runs of letters and the runs of digits: "SIS_User-ID2" has sis, user, id and 2.
std::vector<std::string> WordsIn(std::string_view text);

// The words without anything between them: "sisuserid2".
std::string KeyOf(std::string_view text);

// A name for a folder or a command line. It keeps letters and digits of any script, '.' and '-'.
// Other characters become '_'. It has at most 160 bytes, and does not begin with '.' or '-'.
std::string SafeName(std::string_view text);

// The text in quotes for a sentence: on one line, and cut if it is long.
std::string Quoted(std::string_view text);

// "a, b, c", or "a, b, c and 7 more".
std::string SomeOf(const std::vector<std::string>& names, size_t most);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TABLES_TEXT_H_
