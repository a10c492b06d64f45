// Part of Raftlab, under the MIT License (see LICENSE).

#include "linearizability/transactions/transaction_check.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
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

namespace linearizability {
namespace {

using Kind = TransactionStep::Kind;

// The effects of one transaction on one key.
struct Touch {
  size_t key = 0;
  std::optional<std::string_view> found;  // before its own writes, as far as the answer shows it
  std::string own;                        // the text that it wrote itself
  bool has_put = false;                   // `own` is the whole value
  std::vector<std::string_view> appended;
};

struct Read {
  size_t by = 0;
  std::string_view text;
  bool writes = false;  // this transaction has written to the key as well
};

struct Key {
  std::string_view name;
  bool has_puts = false;
  bool has_appends = false;
  Tokens appended;                                    // by all transactions
  absl::flat_hash_map<std::string_view, size_t> put;  // the writers of the texts
  // Of transactions that have happened:
  std::vector<Read> reads;
  std::vector<size_t> appenders;
  Read longest;
};

// The texts of one transaction in the value of a key.
struct Piece {
  size_t by = 0;
  size_t end = 0;  // in the value
};

// Why one transaction comes before another, for the label of an edge.
enum class Why : uint32_t { kSeen, kMissed, kBehind, kReturned };

class TransactionGraph {
 public:
  explicit TransactionGraph(const TransactionHistory& history)
      : history_(history), has_happened_(history.size()), touches_(history.size()) {}

  // Nothing if the values do not show the order of the writes.
  std::optional<Report> Check(bool wants_order) {
    if (!ReadWrites() || !ReadAnswers()) return std::nullopt;
    if (illegal_) return illegal_;
    AddEdges();
    if (illegal_) return ReportLostWrite().value_or(*illegal_);
    const std::vector<uint32_t> order = graph_.Order();
    if (order.empty() && graph_.nodes() > 0) return ReportLostWrite().value_or(ReportCycle());
    Report report;
    for (const uint32_t node : order) {
      if (wants_order && node < history_.size() && has_happened_[node])
        report.order.push_back(node);
    }
    return report;
  }

 private:
  // ---- What happened. ----

  size_t KeyOf(std::string_view name) {
    const auto [found, is_new] = numbers_.try_emplace(name, keys_.size());
    if (is_new) keys_.push_back({.name = name});
    return found->second;
  }

  Touch& TouchOf(size_t transaction, std::string_view name) {
    const size_t key = KeyOf(name);
    std::vector<Touch>& touches = touches_[transaction];
    for (Touch& touch : touches) {
      if (touch.key == key) return touch;
    }
    return touches.emplace_back(Touch{.key = key});
  }

  // False if the texts of a key cannot be told apart.
  bool ReadWrites() {
    for (size_t i = 0; i < history_.size(); ++i) {
      const TransactionOperation& op = history_[i];
      if (!op.is_open() && op.output.refused_by) continue;
      absl::flat_hash_map<size_t, std::string_view> put;
      for (const TransactionStep& step : op.input.steps) {
        if (step.kind == Kind::kGet || step.kind == Kind::kCheck) continue;
        const size_t key = KeyOf(step.key);
        if (step.kind == Kind::kPut) {
          keys_[key].has_puts = true;
          put[key] = step.value;
        } else {
          keys_[key].has_appends = true;
          keys_[key].appended.Add(step.value, i);
        }
      }
      for (const auto& [key, text] : put) {
        if (text.empty() || !keys_[key].put.emplace(text, i).second) return false;
      }
    }
    return std::ranges::all_of(keys_, [](Key& key) {
      return !(key.has_puts && key.has_appends) && key.appended.Prepare();
    });
  }

  // False if an open transaction has happened, and a Put of it shows no order.
  bool ReadAnswers() {
    for (size_t i = 0; i < history_.size(); ++i) {
      if (!history_[i].is_open() && !TakePart(i)) return true;
    }
    // An open transaction has happened if somebody has seen its text.
    for (bool is_done = false; !is_done;) {
      is_done = true;
      for (size_t i = 0; i < keys_.size(); ++i) {
        if (!keys_[i].has_appends) continue;
        const std::optional<std::vector<Piece>> pieces = PiecesOf(keys_[i]);
        if (!pieces) return true;
        for (const Piece& piece : *pieces) {
          if (has_happened_[piece.by]) continue;
          is_done = false;
          if (!TakePart(piece.by)) return true;
        }
      }
    }
    for (size_t i = 0; i < history_.size(); ++i) {
      for (const Touch& touch : touches_[i]) {
        if (has_happened_[i] && touch.has_put && !touch.found) return false;
      }
    }
    return true;
  }

  // The transaction has happened. False if its answer is wrong in any case.
  bool TakePart(size_t first) {
    std::vector<size_t> next = {first};
    while (!next.empty()) {
      const size_t i = next.back();
      next.pop_back();
      if (has_happened_[i]) continue;
      has_happened_[i] = true;
      if (!ReadAnswer(i)) {
        Blame({i}, absl::StrCat(Describe(TransactionModel(), history_[i]),
                                ", which no other transactions can explain."));
        return false;
      }
      for (const Touch& touch : touches_[i]) {
        Key& key = keys_[touch.key];
        if (!touch.appended.empty()) key.appenders.push_back(i);
        if (!touch.found) continue;
        key.reads.push_back({i, *touch.found, touch.has_put || !touch.appended.empty()});
        if (touch.found->size() > key.longest.text.size()) key.longest = key.reads.back();
        if (key.has_appends || touch.found->empty()) continue;
        const auto writer = key.put.find(*touch.found);
        if (writer == key.put.end()) return BlameUnwritten(key, key.reads.back());
        next.push_back(writer->second);
      }
    }
    return true;
  }

  // Fills in the touches. False if the answer contradicts itself.
  bool ReadAnswer(size_t i) {
    const TransactionOperation& op = history_[i];
    const std::vector<std::string>& seen = op.output.seen;
    const size_t end = op.input.steps.size();  // in place of a step: nothing was refused
    const size_t refused_by = op.is_open() ? end : op.output.refused_by.value_or(end);
    const bool is_refused = refused_by != end;
    size_t gets = 0;
    for (size_t place = 0; place < op.input.steps.size(); ++place) {
      const TransactionStep& step = op.input.steps[place];
      Touch& touch = TouchOf(i, step.key);
      std::optional<std::string_view> value;
      switch (step.kind) {
        case Kind::kPut:
          touch.own = step.value;
          touch.has_put = true;
          break;
        case Kind::kAppend:
          touch.own += step.value;
          touch.appended.push_back(step.value);
          break;
        case Kind::kGet:
          if (op.is_open() || is_refused) break;
          if (gets == seen.size()) return false;
          value = seen[gets++];
          break;
        case Kind::kCheck:
          if (!is_refused) value = step.value;
          if (refused_by != place) break;
          if (seen.size() != 1 || seen[0] == step.value) return false;
          value = seen[0];
          break;
      }
      if (!value) continue;
      if (touch.has_put) {
        if (*value != touch.own) return false;
        continue;
      }
      if (!value->ends_with(touch.own)) return false;
      value->remove_suffix(touch.own.size());
      if (touch.found && *touch.found != *value) return false;
      touch.found = *value;
    }
    if (!is_refused) return op.is_open() || gets == seen.size();
    for (Touch& touch : touches_[i]) {
      touch.appended.clear();
      touch.has_put = false;
    }
    return refused_by < end && op.input.steps[refused_by].kind == Kind::kCheck;
  }

  // ---- Keys with appends. ----

  // Divides the longest value that anybody has found. Nothing if it cannot have come about.
  std::optional<std::vector<Piece>> PiecesOf(const Key& key) {
    std::vector<Piece> pieces;
    const std::string_view value = key.longest.text;
    std::vector<std::string_view> texts;  // of the last piece
    absl::flat_hash_set<const Tokens::Token*> matched;
    const auto finish = [&] {
      if (pieces.empty()) return true;
      const TransactionOperation& op = history_[pieces.back().by];
      std::vector<std::string_view> wanted;
      for (const TransactionStep& step : op.input.steps) {
        if (step.kind == Kind::kAppend && step.key == key.name) wanted.push_back(step.value);
      }
      return texts == wanted;
    };
    for (size_t at = 0; at < value.size();) {
      const Tokens::Token* token = key.appended.Match(value.substr(at));
      if (token == nullptr) return BlameUnwritten(key, key.longest, at), std::nullopt;
      at += token->text.size();
      if (!matched.insert(token).second) return BlameTwice(key, *token), std::nullopt;
      if (pieces.empty() || pieces.back().by != token->writer) {
        if (!finish()) return BlameTorn(key, pieces.back().by, key.longest.by), std::nullopt;
        pieces.push_back({.by = token->writer});
        texts.clear();
      }
      pieces.back().end = at;
      texts.push_back(token->text);
    }
    if (!finish()) return BlameTorn(key, pieces.back().by, key.longest.by), std::nullopt;
    return pieces;
  }

  void AddEdgesOfAppends(const Key& key, size_t number) {
    const std::optional<std::vector<Piece>> found = PiecesOf(key);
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
        return Blame(key, read.by, key.longest.by, "found texts that contradict each other");
      }
      const auto last = std::ranges::lower_bound(pieces, read.text.size(), {}, &Piece::end);
      const bool is_whole = read.text.empty() || last->end == read.text.size();
      if (!is_whole) return BlameTorn(key, last->by, read.by);
      const size_t next = read.text.empty() ? 0 : static_cast<size_t>(last - pieces.begin()) + 1;
      if (next > 0) AddSeen(pieces[next - 1].by, read.by, number);
      if (next < pieces.size()) {
        if (pieces[next].by != read.by) Add(read.by, pieces[next].by, Why::kMissed, number);
      } else if (!read.writes || seen.contains(read.by)) {
        Add(read.by, end, Why::kMissed, number);
      } else if (first) {
        return Blame(key, *first, read.by, "both missed what the other one appended");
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
      if (!is_first) return Blame(key, other->second, read.by, "both wrote over the same value");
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
      return Blame(keys_[key], writer, reader, "found its own text before it wrote it");
    Add(writer, reader, Why::kSeen, key);
  }

  void AddEdges() {
    for (size_t i = 0; i < history_.size(); ++i) graph_.AddNode();
    for (size_t i = 0; i < keys_.size() && !illegal_; ++i) {
      keys_[i].has_puts ? AddEdgesOfPuts(keys_[i], i) : AddEdgesOfAppends(keys_[i], i);
    }
    // Moments follow each other. A transaction comes before the moment of its return, and behind the
    // last return before its call.
    std::vector<std::pair<int64_t, size_t>> returns, calls;
    for (size_t i = 0; i < history_.size(); ++i) {
      if (!has_happened_[i]) continue;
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

  void Blame(std::vector<size_t> witness, std::string explanation) {
    std::ranges::sort(witness, {}, [this](size_t i) { return std::pair(history_[i].call_ns, i); });
    witness.erase(std::unique(witness.begin(), witness.end()), witness.end());
    illegal_ = {.verdict = Verdict::kIllegal,
                .explanation = std::move(explanation),
                .witness = std::move(witness)};
  }
  // No transaction that has happened wrote the read's text from position `at` on.
  bool BlameUnwritten(const Key& key, const Read& read, size_t at = 0) {
    const auto wrote_it = [&](const TransactionStep& step) {
      const std::string_view rest = read.text.substr(at);
      if (step.key != key.name || step.value.empty()) return false;
      if (step.kind == Kind::kAppend && !key.has_appends && rest.ends_with(step.value)) return true;
      return (step.kind == Kind::kPut || step.kind == Kind::kAppend) &&
             rest.starts_with(step.value);
    };
    for (size_t i = 0; i < history_.size(); ++i) {
      const TransactionOperation& op = history_[i];
      if (op.is_open() || !op.output.refused_by) continue;
      if (std::ranges::none_of(op.input.steps, wrote_it)) continue;
      Blame(key, i, read.by, "a read found the text of a refused transaction");
      return false;
    }
    Blame({read.by}, absl::StrCat(Describe(TransactionModel(), history_[read.by]), ": in ",
                                  Quoted(key.name), " it found a text that nobody wrote."));
    return false;
  }
  void Blame(const Key& key, size_t x, size_t y, const std::string& what) {
    std::string text = absl::StrCat("On the key ", Quoted(key.name), ", ",
                                    x == y ? "this transaction " : "of these two, ", what, ":\n");
    for (const size_t i : std::set<size_t>{x, y}) {
      absl::StrAppend(&text, "  ", Describe(TransactionModel(), history_[i]), "\n");
    }
    Blame({x, y}, std::move(text));
  }
  void BlameTorn(const Key& key, size_t writer, size_t reader) {
    Blame(key, writer, reader, "the reader did not find all appended texts of the writer together");
  }

  void BlameTwice(const Key& key, const Tokens::Token& token) {
    Blame(key, token.writer, key.longest.by,
          absl::StrCat("a read found the text ", Quoted(token.text),
                       " twice, but it was appended once"));
  }

  // A lost write also breaks the order of other transactions, but it is the better explanation.
  std::optional<Report> ReportLostWrite() const {
    for (const Key& key : keys_) {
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
        const std::string text =
            absl::StrCat("A write to ", Quoted(key.name),
                         " is lost:\n  T1: ", Describe(TransactionModel(), history_[i]),
                         "\n  T2: ", Describe(TransactionModel(), history_[last.by]),
                         "\nT1 had returned before T2 began.\nT2 is the last read of the key, but "
                         "the text of T1 is missing.\n");
        return Report{.verdict = Verdict::kIllegal, .explanation = text, .witness = {i, last.by}};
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
    std::string text =
        absl::StrCat("No order of these ", steps.size(), " transactions explains their answers:\n");
    std::vector<size_t> witness;
    for (size_t i = 0; i < steps.size(); ++i) {
      witness.push_back(steps[i].from);
      absl::StrAppend(&text, "  T", i + 1, ": ",
                      Describe(TransactionModel(), history_[steps[i].from]), "\n");
    }
    for (size_t i = 0; i < steps.size(); ++i) {
      const std::string x = absl::StrCat("T", i + 1);
      const std::string y = absl::StrCat("T", (i + 1) % steps.size() + 1);
      const std::string key = Quoted(keys_.empty() ? "" : keys_[steps[i].label >> 2].name);
      switch (static_cast<Why>(steps[i].label & 3)) {
        case Why::kSeen:
          absl::StrAppend(&text, y, " saw what ", x, " wrote to ", key, ".\n");
          break;
        case Why::kMissed:
          absl::StrAppend(&text, x, " did not see what ", y, " wrote to ", key, ".\n");
          break;
        case Why::kBehind:
          if (!is_direct[i]) {
            absl::StrAppend(&text, "In ", key, ", a read found the text of ", x,
                            ", but the text of ", y, " is missing.\n");
            break;
          }
          absl::StrAppend(&text, "In ", key, ", the text of ", y, " stands behind that of ", x,
                          ".\n");
          break;
        case Why::kReturned:
          absl::StrAppend(&text, x, " had returned before ", y, " began.\n");
          break;
      }
    }
    Blame(std::move(witness), std::move(text));
    return *illegal_;
  }

  const TransactionHistory& history_;
  std::vector<bool> has_happened_;
  std::vector<std::vector<Touch>> touches_;                // by transaction
  absl::flat_hash_map<std::string_view, size_t> numbers_;  // of the keys
  std::vector<Key> keys_;
  Graph graph_;  // the first nodes are the transactions
  std::optional<Report> illegal_;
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
