// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/graded_source.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/html/line_diff.h"
#include "grading/tables/folders.h"
#include "grading/tables/text.h"
#include "runner/documents/documents.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

using TextsByPath = std::map<std::string, std::string>;

// The last version of a file in the assignments so far.
struct EarlierFile {
  std::string assignment;
  std::string text;
};
using EarlierFiles = std::map<std::string, EarlierFile>;  // by path

absl::StatusOr<std::string> ReadDecoded(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string bytes, ReadTextFile(path));
  return DecodeText(bytes).text;
}

absl::StatusOr<TextsByPath> ReadStoredFiles(const std::string& folder) {
  ASSIGN_OR_RETURN(const auto paths, ListFilesBelow(folder));
  TextsByPath texts;
  for (const std::string& path : paths) {
    ASSIGN_OR_RETURN(texts[path], ReadDecoded(absl::StrCat(folder, "/", path)));
  }
  return texts;
}

// Takes the lines of `text` from the `room` that the page has left.
std::vector<std::string_view> LinesThatFit(const std::string& text, size_t* room, ShownFile* file) {
  std::vector<std::string_view> lines = SplitLines(text);
  file->is_cut = lines.size() > *room;
  if (file->is_cut) lines.resize(*room);
  *room -= lines.size();
  return lines;
}

// `earlier` is the file of the previous assignment. Both it and `skeleton` may be null. A line that
// came with the skeleton is never the student's.
std::vector<ShownLine> CompareLines(const std::vector<std::string_view>& lines,
                                    const std::string* earlier, const std::string* skeleton) {
  using enum ShownLine::Kind;
  const auto lines_of = [](const std::string* text) {
    return text == nullptr ? std::vector<std::string_view>() : SplitLines(*text);
  };
  const std::vector<std::string_view> base = lines_of(earlier != nullptr ? earlier : skeleton);
  const std::vector<int> in_base = MatchLines(base, lines);
  const bool has_new_lines = std::ranges::count(in_base, kNewLine) > 0;
  const std::vector<int> in_skeleton =
      earlier != nullptr && has_new_lines ? MatchLines(lines_of(skeleton), lines) : in_base;
  std::vector<ShownLine> shown;
  shown.reserve(lines.size());
  int next_old = 0;
  for (size_t i = 0; i <= lines.size(); ++i) {
    // The removed lines stand before the lines that have taken their place.
    if (i == 0 || in_base[i - 1] != kNewLine) {
      size_t kept = i;
      while (kept < lines.size() && in_base[kept] == kNewLine) ++kept;
      const int end = kept < lines.size() ? in_base[kept] : static_cast<int>(base.size());
      for (; next_old < end; ++next_old) shown.push_back({kRemoved, std::string(base[next_old])});
      next_old = end + 1;
    }
    if (i == lines.size()) break;
    const bool is_written = in_base[i] == kNewLine && in_skeleton[i] == kNewLine;
    shown.push_back({is_written ? kWritten : kKept, std::string(lines[i])});
  }
  return shown;
}

std::vector<ShownFile> ShowFiles(const TextsByPath& texts, const EarlierFiles& earlier,
                                 const TextsByPath& skeleton) {
  std::vector<ShownFile> files;
  size_t room = kMostShownLines;
  for (const auto& [path, text] : texts) {
    ShownFile& file = files.emplace_back(ShownFile{.path = path});
    const std::string* const before = earlier.contains(path) ? &earlier.at(path).text : nullptr;
    const std::string* const given = skeleton.contains(path) ? &skeleton.at(path) : nullptr;
    if (given != nullptr) file.base = "the skeleton";
    if (before != nullptr) file.base = earlier.at(path).assignment;
    file.lines = CompareLines(LinesThatFit(text, &room, &file), before, given);
    // The lines after a cut only seem to be removed.
    const auto is_removed = [](const ShownLine& it) {
      return it.kind == ShownLine::Kind::kRemoved;
    };
    const auto removed = static_cast<size_t>(std::ranges::count_if(file.lines, is_removed));
    if (file.is_cut || removed > room) {
      std::erase_if(file.lines, is_removed);
    } else {
      room -= removed;
    }
  }
  return files;
}

absl::Status AddVersions(const Grade& grade, const std::string& out_dir, const Skeletons& skeletons,
                         GradedSource* source) {
  const TextsByPath unknown;
  std::map<std::string, size_t> places;  // in `source->versions`, by digest
  EarlierFiles earlier;
  for (const AssignmentCell& cell : grade.cells) {
    const auto skeleton = skeletons.find(cell.parts.back().stage);
    EarlierFiles of_assignment;
    for (const CellPart& part : cell.parts) {
      const Origin* const origin = OriginOf(grade, part.stage);
      if (origin == nullptr || origin->files.empty()) continue;
      if (places.contains(origin->files)) {
        source->versions[places[origin->files]].stages.push_back(part.stage);
        continue;
      }
      ASSIGN_OR_RETURN(TextsByPath texts, ReadStoredFiles(FolderOf(out_dir, *origin) + "/files"));
      if (texts.empty()) continue;
      places[origin->files] = source->versions.size();
      source->versions.push_back(
          {{part.stage},
           ShowFiles(texts, earlier, skeleton == skeletons.end() ? unknown : skeleton->second)});
      for (auto& [path, text] : texts) of_assignment[path] = {cell.assignment, std::move(text)};
    }
    for (auto& [path, file] : of_assignment) earlier[path] = std::move(file);
  }
  return absl::OkStatus();
}

// WriteDocuments() has named each file POSITION-LINE.
absl::Status AddStoredPictures(const std::string& folder, ShownFile* file) {
  ASSIGN_OR_RETURN(const auto names, ListFilesBelow(folder));
  for (const std::string& name : names) {
    int line = 0;
    if (!absl::SimpleAtoi(name.substr(name.find('-') + 1), &line)) continue;
    ASSIGN_OR_RETURN(std::string bytes, ReadTextFile(absl::StrCat(folder, "/", name)));
    file->pictures[line].push_back(std::move(bytes));
  }
  return absl::OkStatus();
}

absl::Status AddStoredDocuments(const MarkedWork& work, const std::string& out_dir,
                                GradedSource* source) {
  for (const HandedDocument& document : work.documents) {
    if (document.is_missing()) continue;
    const std::string path =
        absl::StrCat(out_dir, "/", PathOfDocument(document.submission, document.file));
    const absl::StatusOr<std::string> text =
        IsPdfName(path) ? ReadTextFile(path) : ReadDecoded(path);
    if (absl::IsNotFound(text.status())) continue;  // the page says so
    RETURN_IF_ERROR(text.status());
    if (IsPdfName(path)) {
      source->pdfs[document.file.sha256] = *text;
      continue;
    }
    ShownFile file = {.path = document.file.name};
    RETURN_IF_ERROR(AddStoredPictures(path + ".pictures", &file));
    size_t room = kMostShownLines;
    for (const std::string_view line : LinesThatFit(*text, &room, &file))
      file.lines.push_back({.text = std::string(line)});
    source->documents[document.file.sha256] = std::move(file);
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<GradedSource> ReadGradedSource(const Grade& grade, const std::string& out_dir,
                                              const Skeletons& skeletons) {
  GradedSource source;
  RETURN_IF_ERROR(AddVersions(grade, out_dir, skeletons, &source));
  for (const MarkedWork& work : grade.marked) {
    RETURN_IF_ERROR(AddStoredDocuments(work, out_dir, &source));
  }
  return source;
}

}  // namespace grading
