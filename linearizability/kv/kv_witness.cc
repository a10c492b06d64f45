// Part of Raftlab, under the MIT License (see LICENSE).

#include "linearizability/kv/kv_witness.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace linearizability {
namespace {

KeyVerdict Illegal(const KvHistory& history, std::vector<size_t> witness, std::string sentence,
                   std::string more = "",
                   std::initializer_list<std::optional<size_t>> other_writes = {}) {
  std::sort(witness.begin(), witness.end(), [&](size_t x, size_t y) {
    return std::pair(history[x].call_ns, x) < std::pair(history[y].call_ns, y);
  });
  witness.erase(std::unique(witness.begin(), witness.end()), witness.end());
  Finding finding = {std::move(sentence), std::move(more)};
  for (const std::optional<size_t>& write : other_writes) {
    if (write.has_value()) finding.other_writes.push_back(*write);
  }
  return {
      .verdict = Verdict::kIllegal, .witness = std::move(witness), .finding = std::move(finding)};
}

}  // namespace

std::string KvWitness::Call(size_t i) const { return DescribeCall(KvModel(), history_[i]); }
std::string KvWitness::Answer(size_t i) const { return Describe(KvModel(), history_[i]); }

KeyVerdict KvWitness::UnknownText(size_t get, size_t place) const {
  const std::string_view value = history_[get].output.value;
  return Illegal(history_, {get},
                 absl::StrCat(Answer(get), ", but no Put or Append wrote the data at byte ", place,
                              ": ", Quoted(value.substr(place))));
}

KeyVerdict KvWitness::PutIsNotFirst(size_t get, size_t put) const {
  return Illegal(history_, {get, put},
                 absl::StrCat(Answer(get), ", in which the value of ", Call(put),
                              " does not come first, but a Put replaces the whole value"));
}

KeyVerdict KvWitness::AppendedTwice(size_t get, size_t append) const {
  return Illegal(history_, {get, append},
                 absl::StrCat(Answer(get), ", in which the value of ", Call(append),
                              " occurs more than once, but it was appended only once"));
}

KeyVerdict KvWitness::AppendedToTwoValues(size_t get, size_t other_get, size_t append) const {
  return Illegal(
      history_, {get, other_get, append},
      absl::StrCat("The value of ", Call(append),
                   " is in two results with different beginnings, but it was appended only once: ",
                   Answer(get), "; ", Answer(other_get)));
}

KeyVerdict KvWitness::Disagree(size_t get, size_t other_get) const {
  return Illegal(history_, {get, other_get}, absl::StrCat(Answer(get), ", and ", Answer(other_get)),
                 "Both results grew from the same value by Appends alone, so one must be a prefix "
                 "of the other.");
}

KeyVerdict KvWitness::Skipped(size_t lacks, size_t has, size_t append) const {
  return Illegal(history_, {lacks, has}, absl::StrCat("The value of ", Call(append), " is lost"),
                 absl::StrCat(Answer(has), ", which contains it. But ", Answer(lacks),
                              ", which has other values in its place."),
                 {append});
}

KeyVerdict KvWitness::WrongOrder(size_t earlier, size_t later, size_t longest) const {
  if (IsGet(later) && !IsGet(earlier)) {
    return Illegal(history_, {earlier, later},
                   absl::StrCat(Answer(later), ", which contains the value of ", Call(earlier),
                                ", but that operation began only after the Get had returned"));
  }
  if (IsGet(later)) {
    return Illegal(history_, {earlier, later},
                   absl::StrCat(Answer(earlier), ", but before it began, ", Answer(later),
                                ", so a value disappeared"));
  }
  if (IsGet(earlier)) {
    return Illegal(
        history_, {earlier, later, longest},
        absl::StrCat(Answer(earlier), ", but ", Call(later), " had returned before it began"),
        absl::StrCat("That write is missing, although another Get shows it: ", Answer(longest),
                     "."));
  }
  return Illegal(history_, {earlier, later, longest},
                 absl::StrCat(Answer(longest), ", in which the value of ", Call(later),
                              " comes after that of ", Call(earlier),
                              ", but it had returned before the other began"),
                 "So it took effect too late, or twice.");
}

std::string KvWitness::Life(const Block& block) const {
  if (!block.put) return "the value from before any Put";
  return absl::StrCat("the value that ", Call(*block.put), " began");
}

KeyVerdict KvWitness::InTheMiddle(size_t inner, const Block& around) const {
  std::vector<size_t> witness = {inner, around.last_call};
  // A write has no answer to show. Show the longest Get of the value instead.
  const size_t seen = IsGet(around.last_call) ? around.last_call : *around.longest;
  witness.push_back(seen);
  std::string more = absl::StrCat("It had returned before ", Call(around.last_call), " began, but ",
                                  Answer(seen), ".");
  if (around.first_return) {
    witness.push_back(*around.first_return);
    absl::StrAppend(&more, " The lost write cannot have come first, because it began after ",
                    Answer(*around.first_return), ".");
  }
  return Illegal(history_, std::move(witness), Call(inner) + " is lost", std::move(more));
}

KeyVerdict KvWitness::Crossed(const Block& x, const Block& y) const {
  if (x.is_single() && !IsGet(x.last_call)) return InTheMiddle(x.last_call, y);
  if (y.is_single() && !IsGet(y.last_call)) return InTheMiddle(y.last_call, x);
  if (!x.first_return) return Crossed(y, x);
  std::string seen;
  std::vector<size_t> witness = {*x.first_return, y.last_call};
  ShowMembers(x, *x.first_return, &witness, &seen);
  ShowMembers(y, y.last_call, &witness, &seen);
  if (!y.first_return) {
    return Illegal(
        history_, std::move(witness),
        absl::StrCat("The value of ", x.put ? Call(*x.put) : Call(*x.first_return), " is lost"),
        absl::StrCat(Answer(*x.first_return), " before ", Call(y.last_call),
                     " began. But that operation did not see any Put: ", Answer(y.last_call), ".",
                     seen),
        {x.put});
  }
  witness.insert(witness.end(), {*y.first_return, x.last_call});
  ShowMembers(y, *y.first_return, &witness, &seen);
  ShowMembers(x, x.last_call, &witness, &seen);
  return Illegal(history_, std::move(witness),
                 absl::StrCat(Answer(*x.first_return), " before ", Answer(y.last_call), " began"),
                 absl::StrCat("So ", Life(x), " was there before ", Life(y), ". But ",
                              Answer(*y.first_return), " before ", Answer(x.last_call),
                              " began; so it was there after it, too. A value that was replaced "
                              "does not come back.",
                              seen),
                 {x.put, y.put});
}

void KvWitness::ShowMembers(const Block& block, size_t member, std::vector<size_t>* witness,
                            std::string* text) const {
  if (history_[member].input.kind != KvInput::Kind::kAppend || block.is_unseen_append) return;
  if (std::find(witness->begin(), witness->end(), *block.longest) != witness->end()) return;
  witness->push_back(*block.longest);
  absl::StrAppend(text, " ", Answer(*block.longest), ".");
}

}  // namespace linearizability
