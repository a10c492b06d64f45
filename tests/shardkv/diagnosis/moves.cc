// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/moves.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"

namespace tests::service {
namespace {

// The first sign after `since` that the group has the text, or kNever. An entry of the write's own size is
// only a retry of the client. A design may pack its shards, and then only an answer shows the text.
Nanos ArrivalOf(const GroupHistory& past, Party group, const GroupHistory::Entry& write,
                const std::string& text, Nanos since) {
  for (const GroupHistory::Entry* entry : past.EntriesOf(group, since)) {
    const std::string& data = entry->step.data;
    if (data.size() != write.step.data.size() && absl::StrContains(data, text)) return entry->at;
  }
  const CallJournal::Entries answers = past.calls().Find(since, [&](const CallJournal::Entry& it) {
    return past.PartyOf(it.call.to) == group && absl::StrContains(it.call.reply, text);
  });
  return answers.empty() ? sim::kNever : answers.front()->answered_at;
}

}  // namespace

Nanos AdoptionOf(const GroupHistory& past, Party group, int64_t number) {
  for (const GroupHistory::Event& event : past.events()) {
    const bool is_its_adoption =
        event.kind == GroupHistory::Event::Kind::kAdoption && event.number == number;
    if (is_its_adoption && past.PartyOf(event.node) == group) return event.at;
  }
  return sim::kNever;
}

int64_t AdoptedBy(const GroupHistory& past, Party group, Nanos at) {
  int64_t newest = 0;
  for (const GroupHistory::Event& event : past.events()) {
    if (event.at <= at && past.PartyOf(event.node) == group)
      newest = std::max(newest, event.number);
  }
  return newest;
}

std::vector<ShardMove> MovesOfShard(const GroupHistory& past, size_t shard) {
  std::vector<ShardMove> moves = MovesOf(past.configs(), past.shards());
  std::erase_if(moves, [shard](const ShardMove& move) { return move.shard != shard; });
  return moves;
}

std::string NameOf(const ShardMove& move) {
  return absl::StrFormat("move of shard %d from group %d to group %d in configuration %d",
                         move.shard, move.from, move.to, move.number);
}

std::optional<ShardMove> FindMoveWithout(const GroupHistory& past, const WrongResult& wrong) {
  const std::string& text = wrong.write.written;
  const CallJournal::Entry* const acknowledged = LastAnswerOf(past.calls(), wrong.write);
  if (acknowledged == nullptr || absl::StrContains(wrong.read.read.value_or(""), text))
    return std::nullopt;
  Party holder = past.PartyOf(acknowledged->call.to);
  const GroupHistory::Entry* write = nullptr;
  for (const GroupHistory::Entry* entry :
       past.EntriesOf(holder, wrong.write.began, wrong.write.returned)) {
    if (absl::StrContains(entry->step.data, text)) write = entry;
  }
  if (write == nullptr) return std::nullopt;

  const Party reader = past.PartyOf(wrong.answer->call.to);
  const Nanos until = wrong.answer->answered_at;
  std::vector<ShardMove> moves =
      MovesOfShard(past, shardkv::ShardOf(wrong.write.key.value_or(""), past.shards()));
  const auto has_reached_reader = [&](const ShardMove& move) {
    return move.to == reader && move.number <= AdoptedBy(past, reader, until);
  };
  while (!moves.empty() && !has_reached_reader(moves.back())) moves.pop_back();
  const int64_t written_in = AdoptedBy(past, holder, write->at);
  Nanos since = write->at;
  for (const ShardMove& move : moves) {
    if (move.number <= written_in) continue;
    if (move.from != holder) break;  // the write went to a group that did not own the shard
    since = ArrivalOf(past, move.to, *write, text, since);
    if (since == sim::kNever) return move;
    if (since > until) break;  // the move was correct, and the read came too early
    holder = move.to;
  }
  return std::nullopt;
}

CallJournal::Entries CallsSince(const GroupHistory& past, Nanos since, Party group, Party other) {
  return past.calls().Find(since, [&](const CallJournal::Entry& it) {
    const std::pair parties(past.PartyOf(it.call.from), past.PartyOf(it.call.to));
    return parties == std::pair(group, other) || parties == std::pair(other, group);
  });
}

}  // namespace tests::service
