// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/commands/submit_documents.h"

#include <filesystem>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "runner/results/terminal.h"
#include "runner/solution/source_tree.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/run_limited.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

absl::StatusOr<OfferedFiles::File> ReadOffered(const std::string& path) {
  std::error_code error;
  const auto bytes = static_cast<int64_t>(std::filesystem::file_size(path, error));
  if (error) return FileError("read", path, error.value());
  if (bytes > SizeLimitOf(path)) return OfferedFiles::File{.bytes = bytes};
  ASSIGN_OR_RETURN(const std::string content, ReadTextFile(path));
  // The students' tool links no hashing library. --zero turns off the escaping of file names.
  ASSIGN_OR_RETURN(const auto sum, RunLimited({"sha256sum", "--zero", "--", path},
                                              {.wall = absl::Minutes(1), .output_bytes = 1 << 16}));
  if (!sum.ok()) return absl::UnavailableError(absl::StrCat("sha256sum ", sum.Why(), "."));
  return OfferedFiles::File{bytes, content, sum.output.substr(0, sum.output.find(' '))};
}

}  // namespace

absl::Status AddDocuments(const std::vector<WantedDocument>& documents, const std::string& top,
                          std::map<std::string, std::string>* packed) {
  DiskTree tree(top);
  absl::Status status;
  const auto read = [&](const std::string& path) {
    const absl::StatusOr<OfferedFiles::File> file = ReadOffered(tree.PlaceOf(path));
    status.Update(file.status());
    return file.value_or(OfferedFiles::File());
  };
  for (const WantedDocument& wanted : documents) {
    OfferedFiles files = {tree.FilesBelow(""), read};
    // A lab's folder may be a link, which the list of the top does not follow.
    for (const std::string& lab : wanted.own_labs) files.paths.merge(tree.FilesBelow(lab));
    const ChosenDocument chosen = ChooseDocument(wanted, files);
    if (!status.ok()) return status;
    for (const std::string& remark : chosen.remarks) Print(absl::StrCat("WARNING: ", remark, "\n"));
    if (chosen.content.empty()) {
      Print(absl::StrCat("WARNING: your course asks for ", PlainText(wanted.name), ", which is ",
                         chosen.path.empty() ? "missing" : "therefore not packed",
                         ". Put it beside the file `lab`, and submit again.\n"));
      continue;
    }
    if (chosen.path != wanted.name)
      Print(PlainText(absl::StrCat(chosen.path, " counts as your ", wanted.name, ".\n")));
    packed->emplace(chosen.path, chosen.content);
    for (const ChosenPicture& picture : chosen.pictures)
      packed->emplace(picture.path, picture.content);
  }
  return absl::OkStatus();
}

}  // namespace runner
