// Part of Raftlab, under the MIT License (see LICENSE).
//
// Draws a history as a page: one lane for each client. The page is that of a run (report/viewer/page.h).

#ifndef RAFTLAB_RUNNER_LINEARIZE_HISTORY_PAGE_H_
#define RAFTLAB_RUNNER_LINEARIZE_HISTORY_PAGE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "linearizability/operands.h"
#include "linearizability/report.h"
#include "report/viewer/page.h"

namespace runner {

struct DrawnOperation {
  int64_t client = 0;
  std::string call;    // `Get("x")`
  std::string result;  // `returned "ab"`
  int64_t call_ns = 0;
  std::optional<int64_t> return_ns;  // none: it had no answer
  std::optional<linearizability::KeyAndValue> operands = {};
};

// A condition that lasted for a while, such as a partition or a crash.
struct Band {
  std::string name;
  int64_t begin_ns = 0;
  std::optional<int64_t> end_ns = {};  // none: to the end

  bool operator==(const Band&) const = default;
};

std::string DrawHistory(const viewer::About& about, const std::vector<DrawnOperation>& operations,
                        const std::vector<Band>& bands, const linearizability::Report& report);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_HISTORY_PAGE_H_
