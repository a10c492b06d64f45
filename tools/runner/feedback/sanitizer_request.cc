// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/feedback/sanitizer_request.h"

#include <fstream>

#include "runner/results/report_text.h"

namespace runner {

bool NeedsSanitizer(const Results& results, const Run* reported) {
  return reported != nullptr && reported->may_be_memory_error && FirstMisuse(results).empty();
}

void RequestSanitizer(const Results& results, const Run& reported, const Site& site) {
  for (const TestResult& result : results.tests) {
    if (result.test.name != reported.test) continue;
    std::ofstream(site.build + "/suspect")
        << result.test.program << " --replay " << reported.test << " --seed " << reported.seed
        << " --strategy " << results.strategy << (reported.stop_at.empty() ? "" : " --stop-at ")
        << reported.stop_at << "\n";
  }
}

}  // namespace runner
