// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/hand_over.h"

#include <algorithm>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/diagnosis/message_reading.h"

namespace tests {
namespace {

std::string RequestInWords(const ShardJournal::Exchange& exchange) {
  return absl::StrCat(shown::Name(exchange.call.method), " ", ShowMessage(exchange.call.args));
}

sim::Diagnosis BlameLateAnswer(const ShardJournal::Exchange& late) {
  return {.seen = {absl::StrFormat(
              "At %s, n%d got a late answer to %s. It was sent at %s, before the write.",
              shown::Time(late.heard_at), late.call.from, RequestInWords(late),
              shown::Time(late.answered_at))},
          .step =
              "the check of the configuration's number when a move's entry is executed: the group "
              "may install a shard only if the data belongs to the group's present configuration",
          .servers = {late.call.from}};
}

sim::Diagnosis BlameEarlyAnswer(const ShardJournal::Exchange& early) {
  return {.seen = {absl::StrFormat(
              "n%d of the old owner answered %s at %s, before the write began.", early.call.to,
              RequestInWords(early), shown::Time(early.answered_at))},
          .step = absl::StrCat("the handler of ", shown::Name(early.call.method),
                               ": it may give away only a shard that its group no longer serves. "
                               "Then the adoption of a configuration: only its committed entry may "
                               "change the state. Then the check whether the group serves a key"),
          .servers = {early.call.to}};
}

sim::Diagnosis BlameChangedAnswer(const ShardJournal::Exchange& first,
                                  const ShardJournal::Exchange& second) {
  return {.seen = {absl::StrFormat(
              "The answer of n%d to %s had the text at %s. The answer of n%d to the same request "
              "lacked it at %s.",
              first.call.to, RequestInWords(first), shown::Time(first.answered_at), second.call.to,
              shown::Time(second.answered_at))},
          .step = absl::StrCat("the handler of ", shown::Name(first.call.method),
                               ": a repeated request needs the same data. Then the deletion of the "
                               "shard, which must wait until the new owner has installed it"),
          .servers = {second.call.to}};
}

// The new owner has got this yes, and has served the shard without the text.
sim::Diagnosis BlameLostData(const ShardJournal::Exchange& yes, const std::string& text) {
  const std::string method = shown::Name(yes.call.method);
  if (absl::StrContains(yes.call.reply, text)) {
    return {.seen = {"The new owner has applied no entry with the text."},
            .step = "the new owner's step after the answer to " + method +
                    ": it must propose an entry with this data; or the check whether the group "
                    "serves the shard, which must wait for that entry"};
  }
  return {.seen = {absl::StrFormat("n%d said yes to %s at %s, without the text.", yes.call.to,
                                   RequestInWords(yes), shown::Time(yes.answered_at))},
          .step = "the handler of " + method +
                  ": its group must stop serving the shard first, and then give all data; or an "
                  "entry that deletes this data too early; or the execution of the write"};
}

}  // namespace

std::optional<sim::Diagnosis> FindWrongHandOver(const ShardScene& scene, const ShardMove& move,
                                                const Anomaly& lost) {
  const sim::Nanos begin = scene.BeginOf(move.number);
  const sim::Nanos end = std::min(lost.reader->returned, scene.now);
  const auto shard = static_cast<int64_t>(move.shard);
  const ShardJournal::Exchanges answers = scene.journal.Find(0, [&](const auto& e) {
    return e.from == move.to && e.to == move.from && e.is_answered() &&
           Agrees(e.call.reply) != false && ShardIn(e.call.args).value_or(shard) == shard;
  });
  const ShardJournal::Exchange* carrier = nullptr;
  const ShardJournal::Exchange* yes = nullptr;  // of this move; one with the text, if possible
  for (const ShardJournal::Exchange* answer : answers) {
    if (absl::StrContains(answer->call.reply, lost.write.text)) carrier = answer;
    if (answer->heard_at < begin || answer->heard_at > end) continue;
    if ((yes == nullptr || answer == carrier) && Agrees(answer->call.reply) == true &&
        NumberIn(answer->call.args) == move.number) {
      yes = answer;
    }
    if (answer == carrier) continue;
    if (answer->answered_at < lost.writer->began) {
      const bool is_of_this_move = answer->call.sent_at >= begin &&
                                   NumberIn(answer->call.args).value_or(move.number) == move.number;
      return is_of_this_move ? BlameEarlyAnswer(*answer) : BlameLateAnswer(*answer);
    }
    if (carrier != nullptr && carrier->call.method == answer->call.method &&
        carrier->call.args == answer->call.args) {
      return BlameChangedAnswer(*carrier, *answer);
    }
  }
  // If the old owner sends the data, its answers need none.
  const ShardJournal::Exchanges pushes = scene.journal.Find(begin, [&](const auto& e) {
    return e.from == move.from && e.to == move.to && ShardIn(e.call.args).value_or(shard) == shard;
  });
  const ShardJournal::Exchange* const read = scene.AnswerTo(*lost.reader);
  if (yes == nullptr || !pushes.empty() || read == nullptr || read->to != move.to) return {};
  return BlameLostData(*yes, lost.write.text);
}

}  // namespace tests
