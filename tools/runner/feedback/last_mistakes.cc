// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/feedback/last_mistakes.h"

#include <utility>

#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

namespace runner {
namespace {

std::string PathOfLastMistakes(const Site& site) { return site.root + "/build/mistakes.json"; }

}  // namespace

std::vector<ListedMistake> ReadLastMistakes(const Site& site) {
  using Mistakes = std::vector<ListedMistake>;
  auto json = labgob::ParseJson(ReadTextFile(PathOfLastMistakes(site)).value_or(""));
  return json.ok() ? labgob::FromJson<Mistakes>(*std::move(json)).value_or(Mistakes()) : Mistakes();
}

void WriteLastMistakes(const Site& site, const std::vector<ListedMistake>& mistakes) {
  WriteReport(PathOfLastMistakes(site), labgob::ToLine(mistakes)).IgnoreError();
}

}  // namespace runner
