// Part of Raftlab, under the MIT License (see LICENSE).
//
// The calls and data of lab S, as logs and reports show them.

#ifndef RAFTLAB_TESTS_STORAGE_DIAGNOSIS_WORDS_H_
#define RAFTLAB_TESTS_STORAGE_DIAGNOSIS_WORDS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/program.h"

namespace tests {

// The bytes in quotes, or the beginning of a long text with its size.
std::string Quoted(std::string_view bytes);
// The whole name of a file.
std::string QuotedName(std::string_view name);
// The text of a log's own error, on one line and not too long.
std::string ErrorInWords(const std::string& error);
// Such as: sectors 2, 4 to 6
std::string SectorsInWords(const std::vector<int64_t>& sectors);
// Such as: Flush()
std::string FunctionOf(storage::LogCall::Kind kind);

// Such as: Write("log", 70 bytes at 128)
std::string InWords(const storage::Operation& operation);
// Such as: TruncateFrom(3)
std::string InWords(const storage::LogCall& call);
// Such as: term 2, vote 1, entries 1 to 4
std::string InWords(const storage::Contents& contents);

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_DIAGNOSIS_WORDS_H_
