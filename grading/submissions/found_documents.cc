// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/found_documents.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/plain_files.h"
#include "grading/tables/text.h"
#include "runner/documents.h"

namespace grading {
namespace {

struct DocumentFile {
  std::string path;
  const Entry* entry = nullptr;
  DocumentName likeness = DocumentName::kSame;
  std::string why_not;  // empty if the file is usable

  // A file near the top goes before a better name, because subfolders keep earlier work.
  auto rank() const {
    return std::tuple(likeness == DocumentName::kLoose, !why_not.empty(),
                      std::ranges::count(path, '/'), likeness, path);
  }
};

std::string WhyUnusable(const std::string& path, const Entry& entry) {
  if (!entry.content && entry.bytes <= LargestContentOf(path)) {
    return "was not read, because the submission has too many such files";
  }
  return WhyNoDocument(path, entry.bytes, entry.content.value_or(""));
}

// REQUIRES: `files` is not empty, and the best one is first.
FoundDocument TakeBest(const std::string& name, const std::vector<DocumentFile>& files) {
  const DocumentFile& best = files.front();
  FoundDocument found = {.file = {.name = name, .path = ShowPath(best.path)}, .entry = best.path};
  if (!best.why_not.empty()) {
    found.file.remark = absl::StrCat(found.file.path, " ", best.why_not, ".");
    return found;
  }
  // ShowPath() may have cut the ending, by which a page knows a PDF.
  if (IsPdfName(best.path) && !IsPdfName(found.file.path)) found.file.path += ".pdf";
  found.content = best.entry->content.value_or("");
  found.file.sha256 = Sha256Hex(found.content);
  std::vector<std::string> others;
  for (const DocumentFile& other : files) {
    if (other.entry->content != best.entry->content) others.push_back(ShowPath(other.path));
  }
  if (!others.empty()) {
    found.file.remark =
        absl::StrCat(found.file.path, " was taken, and not ", SomeOf(others, 3), ".");
  }
  return found;
}

}  // namespace

bool MayBeDocument(std::string_view path, const WantedDocuments& wanted) {
  return std::ranges::any_of(wanted.names, [&](const std::string& name) {
    return ResemblesDocument(path, name, wanted.markings).has_value();
  });
}

std::vector<FoundDocument> FindDocuments(const Entries& entries, const WantedDocuments& wanted) {
  if (wanted.names.empty()) return {};
  std::vector<Finding> made_already;  // by the selection of the sources
  const PlainFiles plain = WithoutFramework(FindPlainFiles(entries, &made_already));
  std::vector<FoundDocument> found;
  for (const std::string& name : wanted.names) {
    std::vector<DocumentFile> files;
    for (const auto& [path, same] : plain) {
      const std::optional<DocumentName> likeness = ResemblesDocument(path, name, wanted.markings);
      // Whoever unpacks an archive gets the last entry of a path.
      if (likeness)
        files.push_back({path, same.back(), *likeness, WhyUnusable(path, *same.back())});
    }
    std::ranges::sort(files, {}, &DocumentFile::rank);
    if (!files.empty()) found.push_back(TakeBest(name, files));
  }
  return found;
}

}  // namespace grading
