// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/documents.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "runner/results/terminal.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

// The name in lower case and without its endings. Windows saves DESIGN.md as DESIGN.md.txt. Empty if
// the name has no ending of a document.
std::string StemOfDocument(std::string_view name) {
  std::string stem = absl::AsciiStrToLower(std::string(name));
  for (const std::string_view ending : {".pdf", ".txt", ".md", ".markdown"}) {
    if (stem.ends_with(ending)) stem.resize(stem.size() - ending.size());
  }
  return stem.size() == name.size() ? "" : stem;
}

// Does the text only number a copy, as " (1)" and "-2" do?
bool IsNumberOfCopy(const std::string& text) {
  const bool is_set_off = text.starts_with('-') || text.starts_with(' ') || text.starts_with('(');
  return is_set_off && text.find_first_not_of("0123456789 ()-") == text.npos;
}

std::optional<DocumentName> CompareWithDocument(std::string_view name,
                                                const std::string& document) {
  if (name == document) return DocumentName::kSame;
  const std::string stem = StemOfDocument(name), wanted = StemOfDocument(document);
  // A Mac keeps the attributes of DESIGN.md in ._DESIGN.md.
  if (stem.empty() || stem.starts_with('.')) return std::nullopt;
  if (stem == wanted) return DocumentName::kOtherForm;
  if (stem.starts_with(wanted) && IsNumberOfCopy(stem.substr(wanted.size()))) {
    return DocumentName::kCopy;
  }
  const auto words = [](const std::string& text) {
    return absl::StrReplaceAll(" " + text + " ", {{"_", " "}, {"-", " "}, {".", " "}});
  };
  if (absl::StrContains(words(stem), words(wanted))) return DocumentName::kLoose;
  return std::nullopt;
}

// The student's file for the document, as a path below `top`. Empty if there is none.
absl::StatusOr<std::string> FindOwnDocument(const std::string& top,
                                            const std::vector<std::string>& folders,
                                            const std::string& document,
                                            const std::vector<Marking>& markings) {
  namespace fs = std::filesystem;
  for (const std::string& folder : folders) {
    std::vector<std::tuple<DocumentName, std::string>> found;
    std::error_code error;
    const fs::directory_iterator end;
    for (fs::directory_iterator it(fs::path(top) / folder, error); it != end; it.increment(error)) {
      const std::string name = it->path().filename();
      const std::optional<DocumentName> likeness = ResemblesDocument(name, document, markings);
      if (likeness && likeness != DocumentName::kLoose) found.emplace_back(*likeness, name);
    }
    if (error && error != std::errc::no_such_file_or_directory) {
      return FileError("read", fs::path(top) / folder, error.value());
    }
    if (!found.empty()) return folder + std::get<std::string>(std::ranges::min(found));
  }
  return "";
}

absl::Status AddOwnDocument(const std::string& top, const std::string& path,
                            const std::string& copy, std::vector<std::string>* packed) {
  const std::string whole_path = absl::StrCat(top, "/", path);
  std::error_code error;
  const auto bytes = static_cast<int64_t>(std::filesystem::file_size(whole_path, error));
  if (error) return FileError("read", whole_path, error.value());
  absl::StatusOr<std::string> content = std::string();
  if (bytes <= kLargestPdf) content = ReadTextFile(whole_path);
  if (!content.ok()) return content.status();
  if (const std::string why = WhyNoDocument(path, bytes, *content); !why.empty()) {
    Print(PlainText(absl::StrCat("WARNING: ", path, " ", why, ", so it is not packed.\n")));
    return absl::OkStatus();
  }
  if (std::ranges::count(*packed, path) > 0) return absl::OkStatus();  // a source includes it
  packed->push_back(path);
  return WriteNewFile(copy, path, *content);
}

}  // namespace

std::optional<DocumentName> ResemblesDocument(std::string_view path, const std::string& document,
                                              const std::vector<Marking>& markings) {
  const std::string_view name = path.substr(path.find_last_of("/\\") + 1);  // npos + 1 is 0
  const std::optional<DocumentName> likeness = CompareWithDocument(name, document);
  if (!likeness || likeness <= DocumentName::kOtherForm) return likeness;
  for (const Marking& marking : markings) {
    for (const std::string& other : marking.documents) {
      const std::optional<DocumentName> rival = CompareWithDocument(name, other);
      if (rival && rival < likeness) return std::nullopt;
    }
  }
  return likeness;
}

bool IsPdfName(std::string_view path) {
  return absl::EndsWithIgnoreCase(absl::string_view(path.data(), path.size()), ".pdf");
}

std::vector<std::string> DocumentsOf(const std::vector<Marking>& markings,
                                     const std::vector<Stage>& stages) {
  std::vector<std::string> documents;
  for (const Marking& marking : markings) {
    const auto is_in_it = [&](const Stage& it) {
      return std::ranges::count(marking.stages, it.name) > 0;
    };
    if (std::ranges::none_of(stages, is_in_it)) continue;
    for (const std::string& document : marking.documents) {
      if (std::ranges::count(documents, document) == 0) documents.push_back(document);
    }
  }
  return documents;
}

std::string WhyNoDocument(std::string_view path, int64_t bytes, std::string_view content) {
  constexpr size_t kPdfHeaderWithin = 1024;  // bytes; readers of PDF accept a preamble
  const int64_t most = IsPdfName(path) ? kLargestPdf : kLargestTextDocument;
  if (bytes > most) return absl::StrCat("has more than ", most >> 20, " MiB");
  if (content.find_first_not_of(" \t\r\n") == content.npos) return "is empty";
  if (IsPdfName(path)) {
    return content.substr(0, kPdfHeaderWithin).find("%PDF-") == content.npos ? "is no PDF" : "";
  }
  const bool is_utf16 = content.starts_with("\xFF\xFE") || content.starts_with("\xFE\xFF");
  const bool is_binary = content.find('\0') != content.npos && !is_utf16;
  return is_binary || content.starts_with("%PDF-") ? "is no plain text" : "";
}

absl::Status AddDocuments(const std::vector<Stage>& stages, const Site& site,
                          const std::string& copy, std::vector<std::string>* packed) {
  const absl::StatusOr<Course> course = ReadCourse(site.root);
  if (!course.ok()) return course.status();
  // The view of a student's folder has a link to that folder (tools/install/folder/view.py).
  const std::string top = site.IsFolder() ? site.root + "/.folder" : site.root;
  std::vector<std::string> folders = {""};
  for (const Stage& stage : stages) folders.push_back(FolderOf(stage.program) + "/");
  for (const std::string& document : DocumentsOf(course->markings, stages)) {
    const absl::StatusOr<std::string> path =
        FindOwnDocument(top, folders, document, course->markings);
    if (!path.ok()) return path.status();
    if (path->empty()) {
      Print(absl::StrCat("WARNING: your course asks for ", PlainText(document),
                         ", which is missing. Put it beside the file `lab`, and submit again.\n"));
    } else if (absl::Status status = AddOwnDocument(top, *path, copy, packed); !status.ok()) {
      return status;
    }
  }
  return absl::OkStatus();
}

}  // namespace grading
