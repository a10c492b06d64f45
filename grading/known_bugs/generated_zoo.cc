// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/generated_zoo.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "runner/system/process.h"
#include "runner/system/run_limited.h"
#include "runner/system/status_macros.h"

namespace grading {

absl::StatusOr<GeneratedZoo> GenerateZoo(const ZooOrder& order, const Site& site) {
  std::vector<std::string> command = {"env",
                                      "--chdir=" + site.root,
                                      PythonPath(),
                                      "-B",
                                      "-m",
                                      "grading.known_bugs",
                                      "generate",
                                      "--",
                                      std::to_string(order.count),
                                      order.sample,
                                      order.folder};
  command.insert(command.end(), order.names.begin(), order.names.end());
  ASSIGN_OR_RETURN(const auto run, RunLimited(command, {.cpu = absl::Minutes(10),
                                                        .wall = absl::Hours(1),
                                                        .output_bytes = 32 << 10}));
  if (!run.ok()) return absl::InvalidArgumentError(absl::StripAsciiWhitespace(run.output));
  std::error_code no_folder;
  const bool has_bug =
      std::ranges::any_of(std::filesystem::recursive_directory_iterator(order.folder, no_folder),
                          [](const std::filesystem::directory_entry& entry) {
                            return entry.path().extension() == ".bug";
                          });
  return GeneratedZoo{.summary = run.output, .is_empty = !has_bug};
}

}  // namespace grading
