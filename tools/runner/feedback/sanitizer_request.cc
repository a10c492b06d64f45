// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/feedback/sanitizer_request.h"

#include <string>
#include <vector>

#include "runner/results/report_text.h"
#include "runner/system/launcher.h"

namespace runner {

bool NeedsSanitizer(const Results& results, const Run* reported) {
  return reported != nullptr && reported->may_be_memory_error && FirstMisuse(results).empty();
}

void RequestSanitizer(const Results& results, const Run& reported) {
  for (const TestResult& result : results.tests) {
    if (result.test.name != reported.test) continue;
    std::vector<std::string> run = {
        result.test.program,           "--replay",   reported.test,   "--seed",
        std::to_string(reported.seed), "--strategy", results.strategy};
    if (!reported.stop_at.empty()) run.insert(run.end(), {"--stop-at", reported.stop_at});
    ReplyToLauncher(run);
  }
}

}  // namespace runner
