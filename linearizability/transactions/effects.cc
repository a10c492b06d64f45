// Part of Raftlab, under the MIT License (see LICENSE).

#include "linearizability/transactions/effects.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/str_cat.h"
#include "linearizability/kv_model.h"

namespace linearizability {

size_t TransactionEffects::KeyOf(std::string_view name) {
  const auto [found, is_new] = numbers_.try_emplace(name, keys_.size());
  if (is_new) keys_.push_back({.name = name});
  return found->second;
}

TransactionEffects::Touch& TransactionEffects::TouchOf(size_t transaction, std::string_view name) {
  const size_t key = KeyOf(name);
  std::vector<Touch>& touches = touches_[transaction];
  for (Touch& touch : touches) {
    if (touch.key == key) return touch;
  }
  return touches.emplace_back(Touch{.key = key});
}

bool TransactionEffects::ReadWrites() {
  for (size_t i = 0; i < history_.size(); ++i) {
    const TransactionOperation& op = history_[i];
    if (!op.is_open() && op.output.refused_by) continue;
    absl::flat_hash_map<size_t, std::string_view> put;
    for (const TransactionStep& step : op.input.steps) {
      if (step.kind == TransactionStep::Kind::kGet || step.kind == TransactionStep::Kind::kCheck)
        continue;
      const size_t key = KeyOf(step.key);
      if (step.kind == TransactionStep::Kind::kPut) {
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
  return std::ranges::all_of(
      keys_, [](Key& key) { return !(key.has_puts && key.has_appends) && key.appended.Prepare(); });
}

bool TransactionEffects::ReadAnswers() {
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

bool TransactionEffects::TakePart(size_t first) {
  std::vector<size_t> next = {first};
  while (!next.empty()) {
    const size_t i = next.back();
    next.pop_back();
    if (has_happened_[i]) continue;
    has_happened_[i] = true;
    if (!ReadAnswer(i)) {
      Blame({i}, {absl::StrCat(Describe(TransactionModel(), history_[i]),
                               ", which no other transactions can explain")});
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

bool TransactionEffects::ReadAnswer(size_t i) {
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
      case TransactionStep::Kind::kPut:
        touch.own = step.value;
        touch.has_put = true;
        break;
      case TransactionStep::Kind::kAppend:
        touch.own += step.value;
        touch.appended.push_back(step.value);
        break;
      case TransactionStep::Kind::kGet:
        if (op.is_open() || is_refused) break;
        if (gets == seen.size()) return false;
        value = seen[gets++];
        break;
      case TransactionStep::Kind::kCheck:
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
  return refused_by < end && op.input.steps[refused_by].kind == TransactionStep::Kind::kCheck;
}

std::optional<std::vector<TransactionEffects::Piece>> TransactionEffects::PiecesOf(const Key& key) {
  std::vector<Piece> pieces;
  const std::string_view value = key.longest.text;
  std::vector<std::string_view> texts;  // of the last piece
  absl::flat_hash_set<const Tokens::Token*> matched;
  const auto finish = [&] {
    if (pieces.empty()) return true;
    const TransactionOperation& op = history_[pieces.back().by];
    std::vector<std::string_view> wanted;
    for (const TransactionStep& step : op.input.steps) {
      if (step.kind == TransactionStep::Kind::kAppend && step.key == key.name)
        wanted.push_back(step.value);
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

void TransactionEffects::Blame(std::vector<size_t> witness, Finding finding) {
  std::ranges::sort(witness, {}, [this](size_t i) { return std::pair(history_[i].call_ns, i); });
  witness.erase(std::unique(witness.begin(), witness.end()), witness.end());
  illegal_ = {.verdict = Verdict::kIllegal,
              .explanation = finding.Text(),
              .finding = std::move(finding),
              .witness = std::move(witness)};
}

bool TransactionEffects::BlameUnwritten(const Key& key, const Read& read, size_t at) {
  const auto wrote_it = [&](const TransactionStep& step) {
    const std::string_view rest = read.text.substr(at);
    if (step.key != key.name || step.value.empty()) return false;
    if (step.kind == TransactionStep::Kind::kAppend && !key.has_appends &&
        rest.ends_with(step.value))
      return true;
    return (step.kind == TransactionStep::Kind::kPut ||
            step.kind == TransactionStep::Kind::kAppend) &&
           rest.starts_with(step.value);
  };
  for (size_t i = 0; i < history_.size(); ++i) {
    const TransactionOperation& op = history_[i];
    if (op.is_open() || !op.output.refused_by) continue;
    if (std::ranges::none_of(op.input.steps, wrote_it)) continue;
    Blame(key, i, read.by, "a read found a value from a rejected transaction");
    return false;
  }
  Blame({read.by}, {absl::StrCat(Describe(TransactionModel(), history_[read.by]), ": in ",
                                 Quoted(key.name), " it found a value that nobody wrote")});
  return false;
}

void TransactionEffects::Blame(const Key& key, size_t x, size_t y, const std::string& what) {
  Finding finding = {absl::StrCat("On the key ", Quoted(key.name), ", ",
                                  x == y ? "this transaction " : "of these two, ", what)};
  for (const size_t i : std::set<size_t>{x, y}) {
    finding.listing.push_back(absl::StrCat("  ", Describe(TransactionModel(), history_[i])));
  }
  Blame({x, y}, std::move(finding));
}

void TransactionEffects::BlameTorn(const Key& key, size_t writer, size_t reader) {
  Blame(key, writer, reader,
        "the reader did not find all of the writer's appended values together");
}

void TransactionEffects::BlameTwice(const Key& key, const Tokens::Token& token) {
  Blame(key, token.writer, key.longest.by,
        absl::StrCat("a read found the value ", Quoted(token.text),
                     " more than once, but it was appended once"));
}

}  // namespace linearizability
