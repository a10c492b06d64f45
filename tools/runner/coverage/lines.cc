// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/coverage/lines.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "absl/functional/function_ref.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/json.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "runner/system/tool_path.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

constexpr size_t kMostLinesOfBlock = 3;  // a longer block shows only its beginning

std::vector<std::string> CounterFilesIn(const std::string& folder) {
  std::vector<std::string> paths;
  std::error_code missing;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder, missing)) {
    if (entry.path().extension() == ".gcda") paths.push_back(entry.path());
  }
  return paths;
}

std::string RealPathOf(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(path, ignored);
}

// Visits the lines of each source, with its real path. An inline function has counters in several
// objects, so its source is visited several times.
absl::Status VisitCounters(
    const std::string& objects,
    absl::FunctionRef<void(const std::string& path, const nlohmann::json& lines)> visit) {
  for (const std::string& path : CounterFilesIn(objects)) {
    const auto output = OutputOf(
        {ToolPath(RAFTLAB_GCOV), "--json-format", "--branch-probabilities", "--stdout", path},
        absl::Minutes(1));
    auto object = output.ok() ? labgob::ParseJson(*output) : output.status();
    if (!object.ok() || !object->is_object()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "gcov cannot read ", path, ". Counting lines needs a build with g++, and its gcov."));
    }
    for (auto& file : (*object)["files"]) visit(RealPathOf(file.value("file", "")), file["lines"]);
  }
  return absl::OkStatus();
}

// gcov derives some counts from others, so a fiber that never returns may leave a negative one.
bool HasCounted(const nlohmann::json& counter) { return counter.value("count", int64_t{0}) != 0; }

// A block is a row of counted lines that have not run.
std::string BlocksText(const std::string& path, const std::vector<SourceLine>& lines) {
  std::string text;
  size_t in_block = 0;
  for (size_t i = 0; i < lines.size(); ++i) {
    in_block = lines[i].has_run ? 0 : in_block + 1;
    if (in_block == 0) continue;
    if (in_block <= kMostLinesOfBlock) {
      absl::StrAppendFormat(&text, "  %s:%d: %s\n", path, lines[i].number, lines[i].text);
    } else if (i + 1 == lines.size() || lines[i + 1].has_run) {
      absl::StrAppendFormat(&text, "    ... and all lines up to %d\n", lines[i].number);
    }
  }
  return text;
}

}  // namespace

absl::Status ResetCounters(const std::string& objects) {
  for (const std::string& path : CounterFilesIn(objects)) {
    std::error_code error;
    std::filesystem::remove(path, error);
    if (error)
      return absl::InternalError(absl::StrCat("cannot remove ", path, ": ", error.message(), "."));
  }
  return absl::OkStatus();
}

absl::StatusOr<LinesOfFiles> ReadCounters(const std::string& objects) {
  LinesOfFiles lines;
  const absl::Status status = VisitCounters(objects, [&](const auto& path, const auto& counters) {
    for (const auto& line : counters) lines[path][line.value("line_number", 0)] |= HasCounted(line);
  });
  if (!status.ok()) return status;
  return lines;
}

absl::StatusOr<std::set<CodeWay>> ReadWays(const CountedSources& sources) {
  std::map<std::string, std::string> own;  // by real path
  for (const std::string& path : sources.paths) own[RealPathOf(InTree(sources.root, path))] = path;
  std::set<CodeWay> ways;
  const auto add = [&](const std::string& path, const nlohmann::json& lines) {
    if (!own.contains(path)) return;
    for (const auto& line : lines) {
      CodeWay way{.path = own[path], .line = line.value("line_number", 0)};
      if (HasCounted(line)) ways.insert(way);
      for (const auto& branch : line.value("branches", nlohmann::json::array())) {
        ++way.branch;
        if (HasCounted(branch)) ways.insert(way);
      }
    }
  };
  RETURN_IF_ERROR(VisitCounters(sources.objects, add));
  return ways;
}

std::vector<SourceLine> CountedLinesOf(const std::string& path, const LinesOfFile& counted) {
  std::vector<SourceLine> lines;
  std::ifstream file(path);
  std::string text;
  for (int number = 1; std::getline(file, text); ++number) {
    const auto line = counted.find(number);
    if (line == counted.end() || std::ranges::none_of(text, absl::ascii_isalnum)) continue;
    absl::StripAsciiWhitespace(&text);
    lines.push_back({number, PlainText(text), line->second});
  }
  return lines;
}

std::string LinesText(const LinesOfFiles& lines, const CountedSources& sources) {
  size_t all = 0;
  ptrdiff_t have_run = 0;
  std::string blocks;
  for (const std::string& path : sources.paths) {
    const auto file = lines.find(RealPathOf(InTree(sources.root, path)));
    if (file == lines.end()) continue;
    const std::vector<SourceLine> counted =
        CountedLinesOf(InTree(sources.texts, path), file->second);
    all += counted.size();
    have_run += std::ranges::count(counted, true, &SourceLine::has_run);
    blocks += BlocksText(path, counted);
  }
  return absl::StrFormat("Lines of your code: the runs executed %d of %d.%s\n%s", have_run, all,
                         blocks.empty() ? "" : " These never ran:", blocks);
}

}  // namespace runner
