// Part of Raftlab, under the MIT License (see LICENSE).

#include "linearizability/transactions/transaction_check.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/strings/str_cat.h"
#include "linearizability/check.h"
#include "linearizability/kv/kv_decode.h"
#include "linearizability/kv_model.h"
#include "linearizability/prefix.h"
#include "linearizability/transactions/cycles.h"
#include "linearizability/transactions/effects.h"

namespace linearizability {
namespace {

// Why one transaction comes before another, for the label of an edge.
enum class Why : uint32_t { kSeen, kMissed, kBehind, kReturned };

class TransactionGraph {
 public:
  explicit TransactionGraph(const TransactionHistory& history)
      : history_(history), effects_(history) {}

  // Nothing if the values do not show the order of the writes.
  std::optional<Report> Check(bool wants_order) {
    if (!effects_.Find()) return std::nullopt;
    if (effects_.illegal()) return effects_.illegal();
    AddEdges();
    if (effects_.illegal()) return ReportLostWrite().value_or(*effects_.illegal());
    const std::vector<uint32_t> order = graph_.Order();
    if (order.empty() && graph_.nodes() > 0) return ReportLostWrite().value_or(ReportCycle());
    Report report;
    for (const uint32_t node : order) {
      if (wants_order && node < history_.size() && effects_.has_happened(node))
        report.order.push_back(node);
    }
    return report;
  }

 private:
  using Key = TransactionEffects::Key;
  using Piece = TransactionEffects::Piece;
  using Read = TransactionEffects::Read;

  // ---- Keys with appends. ----

  void AddEdgesOfAppends(const Key& key, size_t number) {
    const std::optional<std::vector<Piece>> found = effects_.PiecesOf(key);
    if (!found) return;
    const std::vector<Piece>& pieces = *found;
    absl::flat_hash_set<size_t> seen;  // whose texts are in the longest value
    for (size_t i = 0; i < pieces.size(); ++i) {
      seen.insert(pieces[i].by);
      if (i > 0) Add(pieces[i - 1].by, pieces[i].by, Why::kBehind, number);
    }
    // The texts that nobody has seen stand behind the longest value, and so behind all who found it.
    const uint32_t end = graph_.AddNode();
    if (!pieces.empty()) Add(pieces.back().by, end, Why::kBehind, number);
    std::optional<size_t> first;  // has found the longest value, and was the next to append
    for (const Read& read : key.reads) {
      if (!key.longest.text.starts_with(read.text)) {
        return effects_.Blame(key, read.by, key.longest.by,
                              "found values that contradict each other");
      }
      const auto last = std::ranges::lower_bound(pieces, read.text.size(), {}, &Piece::end);
      const bool is_whole = read.text.empty() || last->end == read.text.size();
      if (!is_whole) return effects_.BlameTorn(key, last->by, read.by);
      const size_t next = read.text.empty() ? 0 : static_cast<size_t>(last - pieces.begin()) + 1;
      if (next > 0) AddSeen(pieces[next - 1].by, read.by, number);
      if (next < pieces.size()) {
        if (pieces[next].by != read.by) Add(read.by, pieces[next].by, Why::kMissed, number);
      } else if (!read.writes || seen.contains(read.by)) {
        Add(read.by, end, Why::kMissed, number);
      } else if (first) {
        return effects_.Blame(key, *first, read.by, "both missed what the other one appended");
      } else {
        first = read.by;
      }
    }
    if (first) Add(end, *first, Why::kMissed, number);
    for (const size_t i : key.appenders) {
      if (!seen.contains(i) && i != first) Add(first.value_or(end), i, Why::kMissed, number);
    }
  }

  // ---- Keys with puts. ----

  void AddEdgesOfPuts(const Key& key, size_t number) {
    absl::flat_hash_map<std::string_view, size_t> next;  // who has written over a value
    for (const Read& read : key.reads) {
      if (!read.writes) continue;
      const auto [other, is_first] = next.emplace(read.text, read.by);
      if (!is_first)
        return effects_.Blame(key, other->second, read.by, "both overwrote the same value");
    }
    for (const Read& read : key.reads) {
      if (!read.text.empty()) AddSeen(key.put.at(read.text), read.by, number);
      const auto writer = next.find(read.text);
      if (writer != next.end() && writer->second != read.by) {
        Add(read.by, writer->second, Why::kMissed, number);
      }
    }
  }

  // ---- The graph. ----

  void Add(size_t from, size_t to, Why why, size_t key = 0) {
    graph_.Add({static_cast<uint32_t>(from), static_cast<uint32_t>(to),
                static_cast<uint32_t>(key) << 2 | static_cast<uint32_t>(why)});
  }

  void AddSeen(size_t writer, size_t reader, size_t key) {
    if (writer == reader)
      return effects_.Blame(effects_.keys()[key], writer, reader,
                            "found its own value before it wrote it");
    Add(writer, reader, Why::kSeen, key);
  }

  void AddEdges() {
    for (size_t i = 0; i < history_.size(); ++i) graph_.AddNode();
    for (size_t i = 0; i < effects_.keys().size() && !effects_.illegal(); ++i) {
      const Key& key = effects_.keys()[i];
      key.has_puts ? AddEdgesOfPuts(key, i) : AddEdgesOfAppends(key, i);
    }
    // Moments follow each other. A transaction comes before the moment of its return, and behind the
    // last return before its call.
    std::vector<std::pair<int64_t, size_t>> returns, calls;
    for (size_t i = 0; i < history_.size(); ++i) {
      if (!effects_.has_happened(i)) continue;
      calls.emplace_back(history_[i].call_ns, i);
      if (history_[i].return_ns) returns.emplace_back(*history_[i].return_ns, i);
    }
    std::ranges::sort(returns);
    std::ranges::sort(calls);
    std::optional<uint32_t> moment;
    size_t returned = 0;
    for (const auto& [call_ns, i] : calls) {
      for (; returned < returns.size() && returns[returned].first < call_ns; ++returned) {
        const uint32_t next = graph_.AddNode();
        if (moment) Add(*moment, next, Why::kReturned);
        moment = next;
        Add(returns[returned].second, next, Why::kReturned);
      }
      if (moment) Add(*moment, i, Why::kReturned);
    }
  }

  // ---- Reports. ----

  // A lost write also breaks the order of other transactions, but it is the better explanation.
  std::optional<Report> ReportLostWrite() const {
    for (const Key& key : effects_.keys()) {
      if (key.reads.empty()) continue;
      const Read last = std::ranges::max(
          key.reads, {}, [this](const Read& read) { return history_[read.by].call_ns; });
      absl::flat_hash_set<size_t> writers;
      std::string_view rest = last.text;
      while (const Tokens::Token* token =
                 key.has_appends && !rest.empty() ? key.appended.Match(rest) : nullptr) {
        writers.insert(token->writer);
        rest.remove_prefix(token->text.size());
      }
      for (const size_t i : key.appenders) {
        const bool is_earlier =
            history_[i].return_ns.value_or(INT64_MAX) < history_[last.by].call_ns;
        if (!rest.empty() || !is_earlier || writers.contains(i)) continue;
        const Finding finding = {
            .sentence = absl::StrCat("A write to ", Quoted(key.name), " is lost"),
            .listing = {"  T1: " + Describe(TransactionModel(), history_[i]),
                        "  T2: " + Describe(TransactionModel(), history_[last.by]),
                        "T1 had returned before T2 began.",
                        "T2 is the last read of the key, but the value of T1 is missing."}};
        return Report{.verdict = Verdict::kIllegal,
                      .explanation = finding.Text(),
                      .finding = finding,
                      .witness = {i, last.by}};
      }
    }
    return std::nullopt;
  }

  Report ReportCycle() {
    // Moments and ends of keys are no transactions: the edge behind them says why.
    const auto count = static_cast<uint32_t>(history_.size());
    std::vector<Graph::Edge> cycle = graph_.ShortCycle(count);
    const auto is_transaction = [&](const Graph::Edge& edge) { return edge.from < count; };
    std::rotate(cycle.begin(), std::ranges::find_if(cycle, is_transaction), cycle.end());
    std::vector<Graph::Edge> steps;
    std::vector<bool> is_direct;  // by step: its edge leads to a transaction
    for (const Graph::Edge& edge : cycle) {
      if (edge.from < count) {
        steps.push_back(edge);
        is_direct.push_back(edge.to < count);
      }
      steps.back().to = edge.to;
    }
    Finding finding = {
        absl::StrCat("No order of these ", steps.size(), " transactions explains their results")};
    std::vector<size_t> witness;
    for (size_t i = 0; i < steps.size(); ++i) {
      witness.push_back(steps[i].from);
      finding.listing.push_back(
          absl::StrCat("  T", i + 1, ": ", Describe(TransactionModel(), history_[steps[i].from])));
    }
    for (size_t i = 0; i < steps.size(); ++i) {
      const std::string x = absl::StrCat("T", i + 1);
      const std::string y = absl::StrCat("T", (i + 1) % steps.size() + 1);
      const std::string key =
          Quoted(effects_.keys().empty() ? "" : effects_.keys()[steps[i].label >> 2].name);
      switch (static_cast<Why>(steps[i].label & 3)) {
        case Why::kSeen:
          finding.listing.push_back(absl::StrCat(y, " saw what ", x, " wrote to ", key, "."));
          break;
        case Why::kMissed:
          finding.listing.push_back(
              absl::StrCat(x, " did not see what ", y, " wrote to ", key, "."));
          break;
        case Why::kBehind:
          if (!is_direct[i]) {
            finding.listing.push_back(absl::StrCat("In ", key, ", a read found the value of ", x,
                                                   ", but the value of ", y, " is missing."));
            break;
          }
          finding.listing.push_back(
              absl::StrCat("In ", key, ", the value of ", y, " comes after that of ", x, "."));
          break;
        case Why::kReturned:
          finding.listing.push_back(absl::StrCat(x, " had returned before ", y, " began."));
          break;
      }
    }
    effects_.Blame(std::move(witness), std::move(finding));
    return *effects_.illegal();
  }

  const TransactionHistory& history_;
  TransactionEffects effects_;
  Graph graph_;  // the first nodes are the transactions
};

}  // namespace

Report CheckTransactions(const TransactionHistory& history, const Limits& limits) {
  if (const std::optional<size_t> i = FirstMalformed(history)) return ReportMalformed(*i);
  std::optional<Report> report = TransactionGraph(history).Check(limits.wants_order);
  if (!report) return linearizability::Check(TransactionModel(), history, limits);
  if (report->verdict != Verdict::kIllegal || !limits.wants_order) return *std::move(report);

  bool is_sure = true;
  const auto prefix = LongestLegalPrefix(history, [&is_sure](const TransactionHistory& some) {
    const std::optional<Report> found = TransactionGraph(some).Check(/*wants_order=*/false);
    is_sure &= found.has_value();
    return found && found->verdict == Verdict::kLegal;
  });
  const std::optional<Report> legal = TransactionGraph(prefix.history).Check(/*wants_order=*/true);
  if (!is_sure || !legal) return *std::move(report);  // that would need a search
  report->culprit = prefix.culprit;
  report->order = legal->order;
  return *std::move(report);
}

}  // namespace linearizability
