// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/found_documents.h"

#include "absl/strings/str_join.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/plain_files.h"

namespace grading {
namespace {

TakenDocument RecordOf(const std::string& name, const ChosenDocument& chosen) {
  TakenDocument file = {
      .name = name, .path = ShowPath(chosen.path), .remark = absl::StrJoin(chosen.remarks, " ")};
  if (chosen.content.empty()) return file;
  // ShowPath() may have cut the ending, by which a page knows a PDF.
  if (IsPdfName(chosen.path) && !IsPdfName(file.path)) file.path += ".pdf";
  // A changed picture makes a new version of the document, and so never replaces a stored picture.
  file.sha256 = Sha256Hex(chosen.content);
  for (const ChosenPicture& it : chosen.pictures)
    file.sha256 = Sha256Hex(file.sha256 + std::to_string(it.line) + it.content);
  return file;
}

}  // namespace

std::vector<FoundDocument> FindDocuments(const Entries& entries, const WantedDocuments& wanted,
                                         std::set<std::string>* unread) {
  if (wanted.empty()) return {};
  std::vector<Finding> made_already;  // by the selection of the sources
  const PlainFiles plain = WithoutFramework(FindPlainFiles(entries, &made_already));
  OfferedFiles files;
  for (const auto& [path, same] : plain) files.paths.insert(path);
  files.read = [&](const std::string& path) -> OfferedFiles::File {
    const Entry& entry = *plain.at(path).back();  // whoever unpacks an archive gets the last one
    if (!entry.content) unread->insert(LastPart(path));
    return {entry.bytes, entry.content, entry.content ? Sha256Hex(*entry.content) : ""};
  };
  std::vector<FoundDocument> found;
  for (const WantedDocument& document : wanted) {
    const ChosenDocument chosen = ChooseDocument(document, files);
    if (!chosen.path.empty())
      found.push_back({RecordOf(document.name, chosen), chosen, document.stages});
  }
  return found;
}

}  // namespace grading
