// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/launcher.h"

#include <cstdlib>
#include <fstream>

#include "labgob/json.h"

namespace runner {
namespace {

LauncherRequest ReadLauncherRequest() {
  const char* const text = std::getenv("RAFTLAB_REQUEST");
  const nlohmann::json json = labgob::ParseJson(text != nullptr ? text : "").value_or(nullptr);
  if (!json.is_object()) return {};
  LauncherRequest request = {.shows_warnings_later = json.value("shows_warnings_later", false),
                             .current_stage = json.value("current_stage", ""),
                             .after_stage = json.value("after_stage", ""),
                             .lacking_tests = json.value("lacking_tests", ""),
                             .is_watching = json.value("is_watching", false),
                             .grader_check = json.value("grader_check", ""),
                             .reply = json.value("reply", "")};
  for (const std::string lab : json.value("labs", nlohmann::json::array()))
    request.labs.insert(lab);
  const nlohmann::json code = json.value("code", nlohmann::json::object());
  for (const auto& [lab, digest] : code.items()) request.code[lab] = digest;
  return request;
}

}  // namespace

const LauncherRequest& RequestOfLauncher() {
  static const LauncherRequest request = ReadLauncherRequest();
  return request;
}

void ReplyToLauncher(const std::vector<std::string>& suspect) {
  std::ofstream(RequestOfLauncher().reply) << labgob::DumpLine({{"suspect", suspect}});
}

}  // namespace runner
