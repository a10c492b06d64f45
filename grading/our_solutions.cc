// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/our_solutions.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/course_site.h"
#include "grading/submissions/source_text.h"
#include "labgob/json.h"
#include "runner/system/process.h"

namespace grading {
namespace {

// The pieces of `solution` that are not in `given`. Two authors rarely write the same piece.
std::vector<std::string> NewPieces(const std::string& solution, const std::string& given) {
  constexpr size_t kLetters = 60;
  std::vector<std::string> pieces;
  for (size_t at = 0; at + kLetters <= solution.size(); at += kLetters / 4) {
    std::string piece = solution.substr(at, kLetters);
    if (!absl::StrContains(given, piece)) pieces.push_back(std::move(piece));
  }
  return pieces;
}

}  // namespace

absl::StatusOr<OurSolutions> OurSolutions::Read(const std::vector<Stage>& stages) {
  std::vector<std::string> command = PythonProgram("handout.stage_code", {});
  for (const Stage& stage : stages) command.push_back(stage.name);
  const absl::StatusOr<std::string> output = OutputOf(command, absl::Minutes(10));
  const absl::StatusOr<nlohmann::json> code =
      output.ok() ? labgob::ParseJson(*output) : output.status();
  if (!code.ok()) {
    return absl::InternalError(absl::StrCat("cannot read our solutions: handout/stage_code.py ",
                                            code.status().message(), "."));
  }
  OurSolutions ours;
  for (const auto& [stage, texts] : code->items()) {
    ours.pieces_[stage] =
        NewPieces(BareCode(texts.value("solution", "")), BareCode(texts.value("given", "")));
  }
  return ours;
}

bool OurSolutions::IsMostlyIn(const std::string& stage, const std::string& code) const {
  const auto pieces = pieces_.find(stage);
  if (pieces == pieces_.end()) return false;
  const auto is_there = [&code](const std::string& piece) {
    return absl::StrContains(code, piece);
  };
  return 2 * std::ranges::count_if(pieces->second, is_there) > std::ssize(pieces->second);
}

}  // namespace grading
