// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/table_encodings.h"

#include <filesystem>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/model/runner_names.h"
#include "grading/tables/table.h"
#include "grading/tables/text.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

absl::Status CheckTableEncoding(const std::string& path, const std::string& earlier_encoding) {
  const absl::StatusOr<std::string> bytes = ReadTextFile(path, kLargestTableMib);
  if (absl::IsNotFound(bytes.status())) return absl::OkStatus();
  RETURN_IF_ERROR(bytes.status());
  const DecodedText today = DecodeText(*bytes);
  if (today.is_unicode || today.text == Utf8Or(*bytes, earlier_encoding.c_str())) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrCat(
      path, " was read as ", earlier_encoding, " for the stored grades and would now be read as ",
      kAssumedEncoding, ", which changes its names and texts: save it as UTF-8."));
}

}  // namespace

absl::Status CheckTableEncodings(const std::vector<std::string>& stored_remarks,
                                 const std::string& out_dir, const std::string& roster) {
  for (const std::string& remark : stored_remarks) {
    // "grades/roster.csv is not UTF-8, and was read as macintosh. If names look wrong, ..."
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(remark, " is not UTF-8, and was read as ");
    const std::string encoding = parts.second.substr(0, parts.second.find('.'));
    if (encoding.empty() || encoding == kAssumedEncoding) continue;
    // The remark has the path as it was typed, and the folder may have moved since.
    const std::filesystem::path typed = parts.first;
    const bool is_sheet = typed.parent_path().filename() == "marks";
    const std::string name = typed.filename();
    RETURN_IF_ERROR(
        CheckTableEncoding(absl::StrCat(out_dir, is_sheet ? "/marks/" : "/", name), encoding));
    if (std::filesystem::path(roster).filename() == name) {
      RETURN_IF_ERROR(CheckTableEncoding(roster, encoding));
    }
  }
  return absl::OkStatus();
}

}  // namespace grading
