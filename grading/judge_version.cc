// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/judge_version.h"

#include <algorithm>
#include <cstring>
#include <elf.h>
#include <string_view>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/submissions/crypto.h"
#include "runner/seed_plan.h"
#include "runner/system/files.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace grading {
namespace {

// Reads a struct of the file, or only zeros if the file ends before.
template <typename T>
T At(std::string_view file, uint64_t offset) {
  T value{};
  if (offset <= file.size() && file.size() - offset >= sizeof value) {
    std::memcpy(&value, file.data() + offset, sizeof value);
  }
  return value;
}

// The parts of the program that are in memory when it runs, without those that judge nothing. The
// linker makes the build id from everything, also from comments in the debug information.
std::string WhatJudges(std::string_view program) {
  const auto header = At<Elf64_Ehdr>(program, 0);
  const auto section = [&](uint64_t number) {
    return At<Elf64_Shdr>(program, header.e_shoff + number * sizeof(Elf64_Shdr));
  };
  const uint64_t names = section(header.e_shstrndx).sh_offset;
  std::string parts;
  for (uint64_t i = 0; i < header.e_shnum; ++i) {
    const Elf64_Shdr about = section(i);
    if ((about.sh_flags & SHF_ALLOC) == 0 || about.sh_type == SHT_NOBITS) continue;
    const std::string_view from_name =
        program.substr(std::min(program.size(), names + about.sh_name));
    const std::string_view name = from_name.substr(0, from_name.find('\0'));
    if (name == "lab_worth" || name == ".note.gnu.build-id") continue;
    if (about.sh_offset > program.size()) continue;
    absl::StrAppend(&parts, Sha256Hex(program.substr(about.sh_offset, about.sh_size)));
  }
  return parts;
}

}  // namespace

absl::StatusOr<std::string> JudgeVersion(const Site& site, const std::string& program,
                                         const SourceSet& source_set, const std::string& stage) {
  std::string judge = site.JudgePath(program);
  std::string parts;
  if (const auto of_course = ReadTextFile(site.build + "/judged_by/" + stage); of_course.ok()) {
    const size_t newline = of_course->find('\n');
    if (newline > 0) judge = of_course->substr(0, newline);
    parts = of_course->substr(newline + 1);
  }
  for (const std::string& path : {site.NodeHostPath(), judge}) {
    ASSIGN_OR_RETURN(const auto text, ReadTextFile(path));
    const std::string judges = WhatJudges(text);
    if (judges.empty()) {
      return absl::InternalError(absl::StrCat(path, " is not a Linux executable."));
    }
    parts += judges;
  }
  parts += ReadTextFile(SeedPlanPath(site.root, runner::FolderOf(program))).value_or("");
  std::vector<std::string> paths = GivenFiles(source_set, site.root);
  paths.insert(paths.end(), source_set.unseen.begin(), source_set.unseen.end());
  for (const std::string& path : OpaqueFiles(source_set, site.root)) {
    paths.push_back(absl::StrCat(kOpaqueFolder, "/", path));
  }
  for (const std::string& path : source_set.replaceable) {
    ASSIGN_OR_RETURN(const std::string text, ReadSkeleton(site.root, path));
    absl::StrAppend(&parts, path, " ", Sha256Hex(text), "\n");
  }
  for (const std::string& path : paths) {
    ASSIGN_OR_RETURN(const auto text, ReadTextFile(InTree(site.root, path)));
    absl::StrAppend(&parts, path, " ", Sha256Hex(text), "\n");
  }
  return Sha256Hex(parts).substr(0, 16);
}

std::string CommitOfFramework() {
  const auto commit = OutputOf(
      {"/bin/sh", "-c", R"(git -C "$0" rev-parse --short=12 HEAD 2>/dev/null)", Site::Find().root},
      absl::Seconds(10));
  return commit.ok() ? commit->substr(0, commit->find('\n')) : "none";
}

}  // namespace grading
