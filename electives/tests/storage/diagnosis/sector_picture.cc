// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/diagnosis/sector_picture.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "storage/folder.h"
#include "tests/harness/plural.h"
#include "tests/storage/diagnosis/words.h"
#include "viewer/facts.h"

namespace tests {
namespace {

constexpr viewer::Table kSectorBoxes{
    "Sectors", viewer::Form::kBoxes,
    "Blue: synced. Orange: written, and not synced. Green +: has survived a power cut. x: lost. "
    "!: damaged. A grey box begins a file."};
constexpr viewer::Table kFileRows{"Files", viewer::Form::kRows,
                                  "One sign for each sector: # synced, w written, + has survived a "
                                  "power cut, x lost, ! damaged."};

// The signs of a file. A long file shows only the sectors around its first unusual one, or its end.
std::string Strip(const std::string& marks) {
  constexpr size_t kMost = 48;
  if (marks.size() <= kMost) return marks.empty() ? "(empty)" : marks;
  const size_t unusual = marks.find_first_not_of(SimulatedDisk::kSynced);
  const size_t first = std::min(unusual - std::min(unusual, kMost / 4), marks.size() - kMost);
  return absl::StrCat(marks.substr(first, kMost), " (from sector ", first, " of ", marks.size(),
                      ")");
}

viewer::Fact BoxOf(const std::string& file, size_t sector, char mark) {
  const std::string place = absl::StrFormat("sector %d of %s, from byte %d: ", sector,
                                            QuotedName(file), sector * storage::kSectorBytes);
  const std::string number = absl::StrCat(sector % 100);
  switch (mark) {
    case SimulatedDisk::kWritten:
      return {number, place + "written, and not synced", 2, false};
    case SimulatedDisk::kKept:
      return {"+", place + "not synced, but it has survived the power cut", 6, true};
    case SimulatedDisk::kLost:
      return {"x", place + "its last write is lost", 7, false};
    case SimulatedDisk::kDamaged:
      return {"!", place + "damaged", 7, true};
    default:
      return {number, place + "synced", 1, true};
  }
}

}  // namespace

void SectorPicture::Show(const SimulatedDisk& disk) {
  viewer::Recording* const recording = world_.recording();
  if (recording == nullptr) return;
  if (rows_.empty()) {
    if (has_boxes_) viewer::AddTable(*recording, kSectorBoxes);
    viewer::AddTable(*recording, kFileRows);
  }
  viewer::Facts facts(*recording, node_);
  const std::map<std::string, std::string> files = disk.Marks();
  for (const auto& [file, row] : std::map(rows_)) {
    if (files.contains(file)) continue;
    ShowBoxes(*recording, file, "");
    if (has_boxes_) facts.End(kSectorBoxes, file + "/");
    facts.End(kFileRows, file);
    rows_.erase(file);
  }
  for (const auto& [file, marks] : files) {
    const bool has_name = disk.IsNameDurable(file);
    const std::string row = Strip(marks) + (has_name ? "" : ", name not synced");
    ShowBoxes(*recording, file, marks);
    if (std::exchange(rows_[file], row) == row) continue;
    facts.Set(kFileRows, file, {.label = QuotedName(file), .text = row});
    if (!has_boxes_) continue;
    const std::string text =
        "the name " + QuotedName(file) + (has_name ? ": synced" : ": not synced");
    facts.Set(kSectorBoxes, file + "/", {.label = "f", .text = text, .is_firm = has_name});
  }
}

void SectorPicture::ShowBoxes(viewer::Recording& recording, const std::string& file,
                              const std::string& marks) {
  if (!has_boxes_) return;
  const std::string before = std::exchange(marks_[file], marks);
  viewer::Facts facts(recording, node_);
  for (size_t sector = 0; sector < std::max(before.size(), marks.size()); ++sector) {
    if (sector >= marks.size()) {
      facts.End(kSectorBoxes, absl::StrCat(file, "/", sector));
    } else if (sector >= before.size() || before[sector] != marks[sector]) {
      facts.Set(kSectorBoxes, absl::StrCat(file, "/", sector), BoxOf(file, sector, marks[sector]));
    }
  }
}

std::vector<std::string> DrawSectors(const std::string& heading,
                                     const std::map<std::string, std::string>& marks) {
  constexpr size_t kMostFiles = 12;
  if (marks.empty()) return {};
  std::vector<std::string> lines = {heading +
                                    " (# synced, w written, + survived, x lost, ! damaged):"};
  for (const auto& [file, signs] : marks) {
    if (lines.size() > kMostFiles) {
      lines.push_back(absl::StrCat("  and ", Counted(marks.size() - kMostFiles, "more file")));
      break;
    }
    lines.push_back(absl::StrFormat("  %-14s %s", QuotedName(file), Strip(signs)));
  }
  return lines;
}

}  // namespace tests
