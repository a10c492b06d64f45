// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/documents/documents.h"

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "runner/best_match.h"
#include "runner/documents/document_pictures.h"
#include "runner/solution/source_set.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"

namespace runner {
namespace {

namespace fs = std::filesystem;

// The ways in which a file's name resembles that of a document, the nearest first.
enum class DocumentName {
  kSame,
  kOtherForm,  // it has another letter case or ending: "design.pdf"
  kCopy,       // a browser or a platform has numbered it: "DESIGN (1).md", "DESIGN-2.md"
  kLoose,      // it has more words: "ada_design_final.pdf"
};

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

// Nothing if the name at the end of `path` does not resemble the document, or is nearer to another
// document of the course.
std::optional<DocumentName> LikenessOf(std::string_view path, const WantedDocument& wanted) {
  const std::string_view name = path.substr(path.find_last_of("/\\") + 1);  // npos + 1 is 0
  const std::optional<DocumentName> likeness = CompareWithDocument(name, wanted.name);
  if (!likeness || likeness <= DocumentName::kOtherForm) return likeness;
  for (const std::string& other : wanted.all_names) {
    const std::optional<DocumentName> rival = CompareWithDocument(name, other);
    if (rival && rival < likeness) return std::nullopt;
  }
  return likeness;
}

// The predicate of a sentence, such as "is empty". Empty for a usable document or picture.
std::string WhyUnusable(std::string_view path, const OfferedFiles::File& file) {
  constexpr size_t kPdfHeaderWithin = 1024;  // bytes; readers of PDF accept a preamble
  const int64_t most = SizeLimitOf(path);
  if (file.bytes > most) return absl::StrCat("has more than ", most >> 20, " MiB");
  if (!file.content) return "was not read, because the submission has too many such files";
  const std::string& content = *file.content;
  if (content.find_first_not_of(" \t\r\n") == content.npos) return "is empty";
  if (IsPictureName(path)) return MediaTypeOfPicture(content).empty() ? "is not a picture" : "";
  if (IsPdfName(path)) {
    return content.substr(0, kPdfHeaderWithin).find("%PDF-") == content.npos ? "is not a PDF" : "";
  }
  const bool is_utf16 = content.starts_with("\xFF\xFE") || content.starts_with("\xFE\xFF");
  const bool is_binary = content.find('\0') != content.npos && !is_utf16;
  return is_binary || content.starts_with("%PDF-") ? "is not plain text" : "";
}

// A handout lists the digests of its files. A student's folder has no such list, and keeps the README of
// the release that has created it.
bool IsGenerated(fs::path path, const std::string& sha256, const OfferedFiles& files) {
  // The start of the SHA-256 of each version of tools/install/folder/files/README.md.
  constexpr std::string_view kReadmes[] = {
      "c0563b0bbcdd17a4", "4fd0261ff7341803", "e5123f79fb9232be",
      "13f5b4251d8bc96b", "a0ac5be59b96539a", "bbb47e894164b79a",
      "455a73f3118d85b4", "d6226f4fba89f650", "4ac4b9eabd77b28d"};
  if (std::ranges::count(kReadmes, sha256.substr(0, 16)) > 0) return true;
  while (!path.empty() && !sha256.empty()) {
    path = path.parent_path();
    if (!files.paths.contains(path / kChecksums)) continue;
    return absl::StrContains(files.read(path / kChecksums).content.value_or(""), sha256);
  }
  return false;
}

// The innermost lab whose folder has the file. Empty if there is none.
std::string LabAround(const fs::path& path, const WantedDocument& wanted,
                      const OfferedFiles& files) {
  for (fs::path folder = path.parent_path(); !folder.empty(); folder = folder.parent_path()) {
    // The folder around the labs may itself be named like a lab.
    for (const std::string& lab : wanted.own_labs) {
      const std::string prefix = folder / lab / "";
      const auto inside = files.paths.lower_bound(prefix);
      if (inside != files.paths.end() && inside->starts_with(prefix)) return "";
    }
    std::string name = absl::AsciiStrToLower(folder.filename().string());
    if (wanted.all_labs.contains(name)) return name;
  }
  return "";
}

struct DocumentFile {
  std::string path;
  std::string sha256;
  DocumentName likeness = DocumentName::kSame;
  bool is_in_own_lab = false;
  bool is_foreign = false;  // it is ours, or another lab's
  std::string why_not;      // empty if the file is usable

  // Depth outranks the name, because subfolders keep earlier work. The lab's folder is as good as the top.
  auto rank() const {
    const auto depth = std::ranges::count(path, '/') - (is_in_own_lab ? 1 : 0);
    return std::tuple(is_foreign, likeness == DocumentName::kLoose, !why_not.empty(), depth,
                      likeness);
  }
};

std::vector<DocumentFile> CandidatesFor(const WantedDocument& wanted, const OfferedFiles& files) {
  std::vector<DocumentFile> candidates;
  for (const std::string& path : files.paths) {
    const std::optional<DocumentName> likeness = LikenessOf(path, wanted);
    if (!likeness) continue;
    const OfferedFiles::File file = files.read(path);
    // A checkout has our own README in a lab's folder (is_folder_guide() in handout/files.py).
    if (file.content && file.content->starts_with("<!-- Raftlab folder guide.")) continue;
    const std::string lab = LabAround(path, wanted, files);
    DocumentFile it = {path, file.sha256, *likeness, wanted.own_labs.contains(lab)};
    if (!lab.empty() && !it.is_in_own_lab) it.why_not = "is in the folder of another lab";
    if (file.bytes > 0 && IsGenerated(path, file.sha256, files))
      it.why_not = "is unchanged since it was handed out";
    it.is_foreign = !it.why_not.empty();
    if (!it.is_foreign) it.why_not = WhyUnusable(path, file);
    candidates.push_back(std::move(it));
  }
  return candidates;
}

// Names the files that lose against `taken`, the closest rival first.
void NameRivals(const DocumentFile& taken, std::vector<DocumentFile> rivals,
                ChosenDocument* chosen) {
  constexpr size_t kMostNames = 10;
  std::erase_if(rivals,
                [&](const DocumentFile& it) { return it.is_foreign || it.sha256 == taken.sha256; });
  if (rivals.empty()) return;
  Sort(rivals, {}, &DocumentFile::rank);
  chosen->is_tie = std::ranges::any_of(rivals, [&](const DocumentFile& it) {
    const bool has_better_place = it.is_in_own_lab && !taken.is_in_own_lab;
    return has_better_place || it.rank() == taken.rank();
  });
  std::vector<std::string> names;
  for (const DocumentFile& it : rivals) {
    if (names.size() == kMostNames) break;
    names.push_back(it.why_not.empty() ? it.path
                                       : absl::StrCat(it.path, " (which ", it.why_not, ")"));
  }
  if (rivals.size() > kMostNames)
    names.push_back(absl::StrCat("or ", rivals.size() - kMostNames, " more"));
  chosen->remarks.push_back(
      absl::StrCat(taken.path, " was taken, and not ", absl::StrJoin(names, ", "), "."));
}

// A Mac stores an accented Latin letter as two characters. Both forms become '?', which needs no tables of Unicode.
std::string WithoutAccentedLetters(const std::string& name) {
  std::string plain;
  for (size_t i = 0; i < name.size(); ++i) {
    const auto byte = static_cast<unsigned char>(name[i]);
    const bool is_accent = byte == 0xCC && !plain.empty();
    const bool is_accented = byte >= 0xC3 && byte <= 0xC8;
    if (is_accent) plain.pop_back();
    plain += is_accent || is_accented ? '?' : absl::ascii_tolower(byte);
    if (is_accent || is_accented) ++i;
  }
  return plain;
}

// The student's disk may ignore letter case, an upload of single files loses their folders, and Obsidian finds a bare name in any folder.
std::vector<std::string> FilesForTarget(const fs::path& folder, const fs::path& target,
                                        const OfferedFiles& files) {
  const std::string exact = (folder / target.relative_path()).lexically_normal();
  const std::string beside = folder / target.filename();
  const auto are_alike = [](const std::string& a, const std::string& b) {
    return WithoutAccentedLetters(a) == WithoutAccentedLetters(b);
  };
  std::vector<std::string> found;
  for (const std::string& path : files.paths) {
    if (are_alike(path, exact) || are_alike(path, beside) ||
        are_alike(fs::path(path).filename(), target))
      found.push_back(path);
  }
  return BestMatches(found, [&](const std::string& it) {
    return std::tuple(it != exact, !are_alike(it, exact), it != beside);
  });
}

// Returns why the picture is left out, as WhyUnusable() does.
std::string AddPicture(const PictureReference& reference, const OfferedFiles& files,
                       ChosenDocument* chosen) {
  if (absl::StrContains(reference.target, "://")) return "is a web address";
  if (reference.target.starts_with("data:")) return "is not a file of its own";
  if (!IsPictureName(reference.target)) return "is not a PNG, JPEG, GIF, WebP or SVG file";
  const auto found = FilesForTarget(fs::path(chosen->path).parent_path(), reference.target, files);
  if (found.empty()) return "is not among the files";
  if (found.size() > 1) return absl::StrCat("could be ", found[0], " or ", found[1]);
  if (chosen->pictures.size() == kMostPictures)
    return absl::StrCat("exceeds the limit of ", kMostPictures, " pictures");
  const OfferedFiles::File file = files.read(found[0]);
  if (std::string why = WhyUnusable(found[0], file); !why.empty()) return why;
  int64_t bytes = file.bytes;
  for (const ChosenPicture& it : chosen->pictures) bytes += std::ssize(it.content);
  if (bytes > kLargestPdf)
    return absl::StrCat("exceeds the limit of ", kLargestPdf >> 20, " MiB for all pictures");
  chosen->pictures.push_back({found[0], reference.line, file.content.value_or("")});
  return "";
}

void AddPictures(const OfferedFiles& files, ChosenDocument* chosen) {
  constexpr size_t kMostReferences = 60;
  const auto references = FindPictureReferences(chosen->content, kMostReferences);
  for (const PictureReference& it : references) {
    const std::string why = AddPicture(it, files, chosen);
    if (why.empty()) continue;
    chosen->remarks.push_back(absl::StrCat("The picture ", it.target, " of ", chosen->path,
                                           " is left out: it ", why, "."));
  }
  if (references.size() == kMostReferences)
    chosen->remarks.emplace_back("Any further pictures are left out.");
}

}  // namespace

std::vector<WantedDocument> DocumentsOf(const std::vector<Marking>& markings,
                                        const std::vector<Stage>& stages,
                                        const std::vector<Stage>& all) {
  std::vector<WantedDocument> documents;
  for (const Marking& marking : markings) {
    const auto is_in_it = [&](const Stage& it) {
      return std::ranges::count(marking.stages, it.name) > 0;
    };
    if (std::ranges::none_of(stages, is_in_it)) continue;
    WantedDocument wanted = {.stages = marking.stages};
    for (const Marking& it : markings)
      wanted.all_names.insert(it.documents.begin(), it.documents.end());
    for (const Stage& stage : all) {
      wanted.all_labs.insert(FolderOf(stage.program));
      if (is_in_it(stage)) wanted.own_labs.insert(FolderOf(stage.program));
    }
    for (const std::string& name : marking.documents) documents.emplace_back(wanted).name = name;
  }
  return documents;
}

ChosenDocument ChooseDocument(const WantedDocument& wanted, const OfferedFiles& files) {
  const std::vector<DocumentFile> candidates = CandidatesFor(wanted, files);
  const std::vector<DocumentFile> best = BestMatches(candidates, std::mem_fn(&DocumentFile::rank));
  if (best.empty()) return {};
  // In a tie, a file at the top is more likely to be left over from an earlier lab.
  const DocumentFile taken = std::ranges::max(best, {}, &DocumentFile::is_in_own_lab);
  ChosenDocument chosen = {.path = taken.path};
  if (taken.why_not.empty()) {
    chosen.content = files.read(taken.path).content.value_or("");
    NameRivals(taken, candidates, &chosen);
    if (!IsPdfName(taken.path)) AddPictures(files, &chosen);
  } else {
    chosen.remarks.push_back(absl::StrCat(taken.path, " ", taken.why_not, "."));
  }
  for (std::string& remark : chosen.remarks) remark = PlainText(remark);
  return chosen;
}

bool MayBeDocument(std::string_view path, const WantedDocument& wanted) {
  return LikenessOf(path, wanted).has_value();
}

bool IsPdfName(std::string_view path) {
  return absl::EndsWithIgnoreCase(absl::string_view(path.data(), path.size()), ".pdf");
}

int64_t SizeLimitOf(std::string_view path) {
  if (IsPictureName(path)) return kLargestPicture;
  return IsPdfName(path) ? kLargestPdf : kLargestTextDocument;
}

}  // namespace runner
