// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/history_page.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <limits>
#include <map>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "report/viewer/recording.h"
#include "report/viewer/story.h"

namespace runner {
namespace {

constexpr int64_t kNever = std::numeric_limits<int64_t>::max();

// Gives each operation a lane. The operations of a client share one, unless they overlap.
std::vector<int> LanesOf(const std::vector<DrawnOperation>& operations,
                         viewer::Recording& recording) {
  std::vector<size_t> by_client(operations.size());
  for (size_t i = 0; i < by_client.size(); ++i) by_client[i] = i;
  std::ranges::stable_sort(by_client, {}, [&](size_t i) {
    return std::pair(operations[i].client, operations[i].call_ns);
  });
  std::vector<int> lanes(operations.size());
  std::vector<int64_t> free_at;  // of each lane
  size_t first = 0;              // lane of this client
  for (size_t k = 0; k < by_client.size(); ++k) {
    const DrawnOperation& operation = operations[by_client[k]];
    if (k == 0 || operations[by_client[k - 1]].client != operation.client) first = free_at.size();
    size_t lane = first;
    while (lane < free_at.size() && free_at[lane] > operation.call_ns) ++lane;
    if (lane == free_at.size()) {
      recording.AddClient(static_cast<int>(lane), operation.client);
      free_at.push_back(0);
    }
    free_at[lane] = operation.return_ns.value_or(kNever);
    lanes[by_client[k]] = static_cast<int>(lane);
  }
  return lanes;
}

}  // namespace

std::string DrawHistory(const viewer::About& about, const std::vector<DrawnOperation>& operations,
                        const std::vector<Band>& bands, const linearizability::Report& report) {
  viewer::Recording recording;
  const std::vector<int> lanes = LanesOf(operations, recording);
  // Of several events at one moment, returns are last: then the operations overlap.
  std::multimap<std::pair<int64_t, int>, std::function<void(int64_t at)>> events;
  for (size_t i = 0; i < operations.size(); ++i) {
    const DrawnOperation& operation = operations[i];
    events.emplace(std::pair(operation.call_ns, 1),
                   [&recording, &operation, &lanes, i](int64_t at) {
                     recording.AddLine(at, lanes[i], "CMND", operation.call);
                     recording.Began(lanes[i], operation.call, static_cast<int64_t>(i));
                     if (const auto& operands = operation.operands)
                       recording.Operands(lanes[i], operands->key, operands->value);
                   });
    if (!operation.return_ns) continue;
    events.emplace(std::pair(*operation.return_ns, 2), [&recording, &operation, &lanes,
                                                        i](int64_t at) {
      recording.AddLine(at, lanes[i], "CMND", absl::StrCat(operation.call, " ", operation.result));
      recording.Returned(lanes[i], operation.call, operation.result);
    });
  }
  for (const Band& band : bands) {
    const auto add = [&recording, &band](bool begins) {
      return [&recording, &band, begins](int64_t at) {
        recording.AddLine(at, -1, "TEST", absl::StrCat(band.name, begins ? " begins" : " ends"));
        recording.Add("band", band.name, begins);
      };
    };
    events.emplace(std::pair(band.begin_ns, 0), add(true));
    if (band.end_ns) events.emplace(std::pair(*band.end_ns, 3), add(false));
  }
  for (const auto& [when, add] : events) add(when.first);
  recording.Add("order", report.order);
  if (report.verdict == linearizability::Verdict::kIllegal) {
    recording.AddLine(events.rbegin()->first.first, -1, "FAIL", report.explanation);
    recording.Accuse(report.culprit ? static_cast<int64_t>(*report.culprit) : -1, report.witness);
  }
  viewer::AddStory({}, &recording);
  return viewer::MakePage(about, recording.Take());
}

}  // namespace runner
