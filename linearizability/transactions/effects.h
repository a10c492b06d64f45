// Part of Raftlab, under the MIT License (see LICENSE).
//
// The first step of CheckTransactions: finds the transactions that have happened, and their reads
// and writes of each key. It also keeps the report of a mistake.

#ifndef RAFTLAB_LINEARIZABILITY_TRANSACTIONS_EFFECTS_H_
#define RAFTLAB_LINEARIZABILITY_TRANSACTIONS_EFFECTS_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "linearizability/kv/kv_decode.h"
#include "linearizability/report.h"
#include "linearizability/transactions/transaction_model.h"

namespace linearizability {

class TransactionEffects {
 public:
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

  explicit TransactionEffects(const TransactionHistory& history)
      : history_(history), has_happened_(history.size()), touches_(history.size()) {}

  // False if the values do not show the order of the writes. Call it once, before all other methods.
  bool Find() { return ReadWrites() && ReadAnswers(); }

  const std::vector<Key>& keys() const { return keys_; }
  bool has_happened(size_t transaction) const { return has_happened_[transaction]; }
  const std::optional<Report>& illegal() const { return illegal_; }

  // Divides the longest value that anybody has found. Nothing if it cannot have come about.
  std::optional<std::vector<Piece>> PiecesOf(const Key& key);

  // These methods set illegal().
  void Blame(std::vector<size_t> witness, Finding finding);
  void Blame(const Key& key, size_t x, size_t y, const std::string& what);
  void BlameTorn(const Key& key, size_t writer, size_t reader);

 private:
  // The effects of one transaction on one key.
  struct Touch {
    size_t key = 0;
    std::optional<std::string_view> found;  // before its own writes, as far as the answer shows it
    std::string own;                        // the text that it wrote itself
    bool has_put = false;                   // `own` is the whole value
    std::vector<std::string_view> appended;
  };

  size_t KeyOf(std::string_view name);
  Touch& TouchOf(size_t transaction, std::string_view name);
  // False if the texts of a key cannot be told apart.
  bool ReadWrites();
  // False if an open transaction has happened, and a Put of it shows no order.
  bool ReadAnswers();
  // The transaction has happened. False if its answer is wrong in any case.
  bool TakePart(size_t first);
  // Fills in the touches. False if the answer contradicts itself.
  bool ReadAnswer(size_t i);
  // No transaction that has happened wrote the read's text from position `at` on.
  bool BlameUnwritten(const Key& key, const Read& read, size_t at = 0);
  void BlameTwice(const Key& key, const Tokens::Token& token);

  const TransactionHistory& history_;
  std::vector<bool> has_happened_;
  std::vector<std::vector<Touch>> touches_;                // by transaction
  absl::flat_hash_map<std::string_view, size_t> numbers_;  // of the keys
  std::vector<Key> keys_;
  std::optional<Report> illegal_;
};

}  // namespace linearizability

#endif  // RAFTLAB_LINEARIZABILITY_TRANSACTIONS_EFFECTS_H_
