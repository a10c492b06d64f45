// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/our_solutions.h"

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

std::vector<std::string> PiecesIn(const std::string& code, std::vector<std::string> pieces) {
  std::erase_if(pieces, [&](const std::string& piece) { return !absl::StrContains(code, piece); });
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
    Solution& solution = ours.by_stage_[stage];
    texts.at("files").get_to(solution.files);
    const std::string published = BareCode(texts.value("solution", ""));
    const std::string all_stages = BareCode(texts.value("all_stages", ""));
    solution.pieces = NewPieces(published, BareCode(texts.value("given", "")));
    solution.lasting = PiecesIn(all_stages, solution.pieces);
    absl::StrAppend(&ours.all_code_, published, all_stages);
  }
  return ours;
}

bool OurSolutions::IsMostlyIn(const std::string& stage, const std::string& code) const {
  const std::vector<std::string>& pieces = Of(stage).pieces;
  return 2 * PiecesIn(code, pieces).size() > pieces.size();
}

int OurSolutions::PercentIn(const std::string& stage, const std::string& code) const {
  const std::vector<std::string>& pieces = Of(stage).lasting;
  return pieces.empty() ? 0 : static_cast<int>(100 * PiecesIn(code, pieces).size() / pieces.size());
}

bool OurSolutions::Contains(const std::string& code) const {
  return absl::StrContains(all_code_, code);
}

bool OurSolutions::IsShort(const std::string& stage) const {
  constexpr size_t kFewestPieces = 140;
  return Of(stage).pieces.size() < kFewestPieces;
}

std::map<std::string, std::string> OurSolutions::FilesOf(const std::string& stage) const {
  return Of(stage).files;
}

const OurSolutions::Solution& OurSolutions::Of(const std::string& stage) const {
  static const auto* const none = new Solution();
  const auto found = by_stage_.find(stage);
  return found == by_stage_.end() ? *none : found->second;
}

}  // namespace grading
