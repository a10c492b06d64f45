// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/plain_files.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmake/framework_folders.txt.h"
#include "grading/submissions/file_names.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

std::string Link(const Entry& entry) {
  return entry.target.empty() ? ShowPath(entry.path)
                              : absl::StrCat(ShowPath(entry.path), " -> ", ShowPath(entry.target));
}

}  // namespace

std::optional<std::string> NormalPath(std::string path) {
  if (path.size() > kLongestPath) return std::nullopt;
  if (path.find('/') == std::string::npos) std::ranges::replace(path, '\\', '/');
  if (path.empty() || path[0] == '/' || path.find('\0') != std::string::npos) return std::nullopt;
  std::vector<std::string> parts = absl::StrSplit(path, '/', absl::SkipEmpty());
  std::erase(parts, ".");
  if (parts.empty() || std::ranges::count(parts, "..") > 0) return std::nullopt;
  if (parts[0].size() == 2 && parts[0][1] == ':') return std::nullopt;  // a Windows drive
  return absl::StrJoin(parts, "/");
}

bool IsJunk(const std::string& path) {
  return absl::StrContains("/" + path, "/__MACOSX/") || LastPart(path).starts_with("._") ||
         LastPart(path) == ".DS_Store";
}

std::string ShowPath(std::string_view path) {
  return PlainText(path.size() > 100 ? absl::StrCat(std::string(path.substr(0, 100)), "...")
                                     : std::string(path));
}

PlainFiles FindPlainFiles(const Entries& entries, std::vector<Finding>* findings) {
  constexpr auto kWarning = Finding::Severity::kWarning;
  PlainFiles files;
  Examples outside, symbolic, hard, devices;
  for (const Entry& entry : entries.entries) {
    const std::optional<std::string> path = NormalPath(entry.path);
    if (!path.has_value()) {
      outside.Add(ShowPath(entry.path));
    } else if (IsJunk(*path)) {
      continue;
    } else if (entry.kind == Entry::Kind::kSymlink) {
      symbolic.Add(Link(entry));
    } else if (entry.kind == Entry::Kind::kHardLink) {
      hard.Add(Link(entry));
    } else if (entry.kind == Entry::Kind::kOther) {
      devices.Add(ShowPath(entry.path));
    } else {
      files[*path].push_back(&entry);
    }
  }
  outside.Report(kWarning, "path", "lies outside of the submission and was left out",
                 "lie outside of the submission and were left out", findings);
  symbolic.Report(kWarning, "symlink", "is a symbolic link and was not followed",
                  "are symbolic links and were not followed", findings);
  hard.Report(kWarning, "hardlink", "is a hard link and was not followed",
              "are hard links and were not followed", findings);
  devices.Report(kWarning, "no-file", "is not a regular file and was left out",
                 "are not regular files and were left out", findings);
  return files;
}

PlainFiles WithoutFramework(PlainFiles files) {
  constexpr std::string_view kSign = "/sim/sim.h";  // each handout has it
  std::vector<std::string> folders;
  for (const auto& [path, same] : files) {
    if (!("/" + path).ends_with(kSign)) continue;
    const std::string top = path.substr(0, path.size() + 1 - kSign.size());
    for (absl::string_view row : absl::StrSplit(embedded::framework_folders_txt, '\n')) {
      const std::vector<std::string> words = absl::StrSplit(row, absl::ByAnyChar(" /"));
      if (words.size() > 1 && words[0] != "#") folders.push_back(absl::StrCat(top, words[1], "/"));
    }
  }
  for (const std::string& folder : folders) {
    // Students give this name to the folder of their own documents, too.
    const bool may_have_documents = ("/" + folder).ends_with("/report/");
    auto file = files.lower_bound(folder);
    while (file != files.end() && file->first.starts_with(folder)) {
      const bool is_source = file->first.ends_with(".h") || file->first.ends_with(".cc");
      file = may_have_documents && !is_source ? std::next(file) : files.erase(file);
    }
  }
  return files;
}

void Examples::Add(const std::string& file) {
  if (++count_ <= 3) examples_.push_back(file);
}

void Examples::Report(Finding::Severity severity, const std::string& kind, const std::string& one,
                      const std::string& several, std::vector<Finding>* findings) const {
  if (count_ == 0) return;
  const std::string list = absl::StrJoin(examples_, ", ");
  const char* more = count_ > static_cast<int>(examples_.size()) ? ", ..." : "";
  findings->push_back(
      {.severity = severity,
       .kind = kind,
       .text = count_ == 1 ? absl::StrCat(list, " ", one, ".")
                           : absl::StrCat(count_, " files ", several, ": ", list, more, ".")});
}

}  // namespace grading
