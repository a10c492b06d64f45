// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/kill_matrix_report.h"
#include "labgob/json.h"

namespace grading {

namespace {

using Json = nlohmann::ordered_json;

constexpr char kMutantSchema[] = "raftlab-mutant-7";
constexpr char kMatrixSchema[] = "raftlab-mutants-4";

// A mutant, its fate, and its tests.
Json EntryJson(const ZooEntry& entry) {
  Json json = labgob::ToJson(entry.mutant);
  json["fate"] = FateName(entry.mutant, FateOf(entry.mutant, entry.result));
  const std::string stage = entry.mutant.stage;
  if (const auto kill = FirstKill(entry.result, stage)) {
    json["first_kill"] = {
        {"test", kill->test->test}, {"seed", kill->seed}, {"cpu_seconds", kill->cpu_seconds}};
  }
  const auto names = NamesTheRule(entry.mutant, entry.result);
  json["message_names_rule"] = names.has_value() ? Json(*names) : Json();
  json["result"] = labgob::ToJson(entry.result);
  return json;
}

}  // namespace

std::string MutantJson(const MutantResult& result) {
  return labgob::WriteDocument(kMutantSchema, result);
}

absl::StatusOr<MutantResult> MutantFromJson(std::string_view text) {
  return labgob::ReadDocument<MutantResult>(kMutantSchema, text);
}

std::string KillMatrixJson(const std::vector<Test>& tests, const std::vector<ZooEntry>& zoo) {
  Json json = {{"schema", kMatrixSchema}, {"mutants", Json::array()}, {"tests", Json::array()}};
  for (const ZooEntry& entry : zoo) json["mutants"].push_back(EntryJson(entry));
  for (const TestWorth& worth : WorthOfTests(tests, zoo)) {
    json["tests"].push_back({{"test", worth.test},
                             {"stage", worth.stage},
                             {"kills", worth.kills},
                             {"alone", worth.alone},
                             {"cpu_seconds", worth.cpu_seconds}});
  }
  return labgob::DumpJson(json);
}

}  // namespace grading
