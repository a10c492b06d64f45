// Part of Raftlab, under the MIT License (see LICENSE).

#include "linearizability/kv/kv_check.h"

#include <cstddef>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "linearizability/check.h"
#include "linearizability/kv/hashed_kv_model.h"
#include "linearizability/kv/kv_fast.h"
#include "linearizability/order.h"
#include "linearizability/prefix.h"

namespace linearizability {
namespace {

using Parts = std::map<std::string, std::vector<size_t>>;

Parts ByKey(const KvHistory& history) {
  absl::flat_hash_map<std::string_view, std::vector<size_t>> by_key;
  for (size_t i = 0; i < history.size(); ++i) by_key[history[i].input.key].push_back(i);
  Parts parts;
  for (auto& [key, part] : by_key) parts.emplace(key, std::move(part));
  return parts;
}

// Searches the keys that CheckKeyFast does not decide.
Report SearchKeys(const KvHistory& history, const Parts& parts, const Limits& limits) {
  History<HashedKvModel> hashed;
  std::vector<size_t> index;  // of each operation in the history
  for (const auto& [key, part] : parts) {
    for (size_t i : part) {
      hashed.push_back(Hashed(history[i]));
      index.push_back(i);
    }
  }
  Report report = Check(HashedKvModel(), hashed, limits);
  for (size_t& i : report.witness) i = index[i];
  for (size_t& i : report.order) i = index[i];
  if (report.culprit) report.culprit = index[*report.culprit];
  return report;
}

// Sets the culprit and the order of the report. REQUIRES: the part is illegal.
void FindPrefix(const KvHistory& history, const std::vector<size_t>& part, Report* report) {
  KvHistory operations;
  for (size_t i : part) operations.push_back(history[i]);
  std::vector<size_t> all(part.size());
  std::iota(all.begin(), all.end(), size_t{0});
  const auto prefix = LongestLegalPrefix(operations, [&all](const KvHistory& some) {
    return CheckKeyFast(some, all).verdict == Verdict::kLegal;
  });
  report->culprit = part[prefix.culprit];
  report->order = CheckKeyFast(prefix.history, all, /*wants_order=*/true).order;
  for (size_t& i : report->order) i = part[i];
}

}  // namespace

Report CheckKv(const KvHistory& history, const Limits& limits) {
  if (const std::optional<size_t> i = FirstMalformed(history)) return ReportMalformed(*i);
  Parts undecided;
  std::vector<std::vector<size_t>> orders;
  for (auto& [key, part] : ByKey(history)) {
    KeyVerdict verdict = CheckKeyFast(history, part, limits.wants_order);
    if (verdict.verdict == Verdict::kIllegal) {
      Report report{.verdict = Verdict::kIllegal, .part = key};
      report.explanation = verdict.finding.Text();
      report.finding = std::move(verdict.finding);
      report.witness = std::move(verdict.witness);
      if (limits.wants_order) FindPrefix(history, part, &report);
      return report;
    }
    if (verdict.verdict == Verdict::kUnknown) undecided.emplace(key, part);
    orders.push_back(std::move(verdict.order));
  }
  Report report = SearchKeys(history, undecided, limits);
  if (report.verdict == Verdict::kLegal && limits.wants_order) {
    orders.push_back(std::move(report.order));
    report.order = MergeOrders(history, orders);
  }
  return report;
}

}  // namespace linearizability
