// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs the task of one ticket.

#ifndef RAFTLAB_MAPREDUCE_BENCH_H_
#define RAFTLAB_MAPREDUCE_BENCH_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "mapreduce/design.h"
#include "mapreduce/files.h"
#include "mapreduce/functions.h"
#include "mapreduce/messages.h"

namespace mapreduce {

class Bench {
 public:
  Bench(Files* files, Functions* functions) : files_(files), functions_(functions) {}

  // Returns nothing if the job is over, and its files are gone.
  std::optional<Receipt> Work(const Ticket& ticket);

 private:
  using Pairs = std::vector<KeyValue>;

  std::string Map(const Ticket& ticket, const std::string& own_stem);
  bool Reduce(const Ticket& ticket, const std::string& draft);
  // Returns nothing if a file is gone.
  std::optional<Pairs> Fetch(const std::string& stem, int partition);
  void Put(const std::string& name, const std::string& text);
  std::string Pack(const Pairs& pairs) const;
  Pairs Unpack(const std::string& text) const;
  void ForEach(size_t count, const std::function<void(size_t)>& work) const;

  const Design design_;
  Files* const files_;
  Functions* const functions_;
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_BENCH_H_
