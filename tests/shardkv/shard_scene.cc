// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/shard_scene.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/diagnosis/message_reading.h"

namespace tests {
namespace {

using Kind = ShardJournal::Event::Kind;

// Followers refuse most requests. So a success counts most, and then the leader's answer.
const ShardJournal::Exchange* ChooseAnswer(const ShardJournal::Exchanges& calls,
                                           std::optional<sim::NodeId> leader) {
  constexpr size_t kLastRound = 5;
  const ShardJournal::Exchange* best = nullptr;
  int best_rank = -1;
  size_t answers = 0;
  for (size_t i = calls.size(); i > 0 && answers < kLastRound; --i) {
    const ShardJournal::Exchange* exchange = calls[i - 1];
    if (!exchange->is_answered()) continue;
    ++answers;
    const int worth = Agrees(exchange->call.reply) == true ? 2 : exchange->call.to == leader;
    const int rank = 2 * worth + exchange->is_heard();  // the newest answers may be on their way
    if (rank > best_rank) std::tie(best, best_rank) = std::pair(exchange, rank);
  }
  return best;
}

}  // namespace

std::optional<bool> Talk::agrees() const {
  return answer == nullptr ? std::optional(false) : Agrees(answer->call.reply);
}

bool Talk::says_locked() const {
  return answer != nullptr && HasValueLike(answer->call.reply, "Lock");
}

std::string Talk::method() const { return shown::Name(last().call.method); }

RaftHealth ShardScene::HealthOf(Party party) const {
  const auto found = health.find(party);
  return found == health.end() ? RaftHealth{} : found->second;
}

Party ShardScene::OwnerOf(const std::string& key) const {
  if (configs.empty()) return shardkv::kNobody;
  const Party owner = configs.rbegin()->second.shards[ShardOf(key)];
  return owner > 0 && health.contains(owner) ? owner : shardkv::kNobody;
}

std::vector<ShardMove> MovesOf(const std::map<int64_t, shardkv::Config>& configs, size_t shards) {
  std::vector<ShardMove> moves;
  std::vector<Party> keepers(shards, shardkv::kNobody);
  for (int64_t number = 1; configs.contains(number); ++number) {
    for (size_t shard = 0; shard < keepers.size(); ++shard) {
      const Party owner = configs.at(number).shards[shard];
      if (owner <= 0 || owner == keepers[shard]) continue;
      moves.push_back({shard, number, std::exchange(keepers[shard], owner), owner});
    }
  }
  return moves;
}

sim::Nanos ShardScene::BeginOf(int64_t number) const {
  if (number < 1 || number > std::ssize(changes)) return 0;
  return changes[static_cast<size_t>(number - 1)].began;
}

const ShardJournal::Event* ShardScene::AdoptionOf(Party group,
                                                  std::optional<int64_t> number) const {
  const ShardJournal::Event* best = nullptr;
  for (const ShardJournal::Event& event : journal.events()) {
    if (event.kind != Kind::kAdoption || journal.PartyOf(event.node) != group) continue;
    if (event.number != number.value_or(event.number)) continue;
    if (best == nullptr || event.number > best->number) best = &event;
  }
  return best;
}

std::optional<int64_t> ShardScene::NumberOf(Party group) const {
  if (const ShardJournal::Event* adoption = AdoptionOf(group)) return adoption->number;
  const bool reports =
      std::ranges::count(journal.events(), Kind::kAdoption, &ShardJournal::Event::kind);
  return reports ? std::optional<int64_t>(0) : std::nullopt;
}

bool ShardScene::MayHaveOwned(Party group, const std::string& key, sim::Nanos since,
                              sim::Nanos until) const {
  if (!NumberOf(group).has_value()) {
    const auto may_teach = [&](const ShardJournal::Exchange& e) {
      const std::optional<shardkv::Config> config = ConfigIn(e.call.reply);
      return e.from == group && e.heard_at <= until && (!config || config->number > 0);
    };
    return !journal.Find(0, may_teach).empty();
  }
  int64_t first = 0;
  int64_t last = 0;
  for (const ShardJournal::Event& event : journal.events()) {
    if (event.kind != ShardJournal::Event::Kind::kAdoption ||
        journal.PartyOf(event.node) != group) {
      continue;
    }
    if (event.at < since) first = std::max(first, event.number);
    if (event.at <= until) last = std::max(last, event.number);
  }
  for (int64_t number = std::max<int64_t>(first, 1); number <= last; ++number) {
    const auto config = configs.find(number);
    if (config == configs.end() || ShardOf(key) >= config->second.shards.size() ||
        config->second.shards[ShardOf(key)] == group) {
      return true;
    }
  }
  return false;
}

const ShardJournal::Event* ShardScene::LastRecovery(sim::NodeId server, sim::Nanos since,
                                                    sim::Nanos until) const {
  const ShardJournal::Event* last = nullptr;
  for (const ShardJournal::Event& event : journal.events()) {
    if (event.kind == Kind::kAdoption || event.node != server) continue;
    if (event.at >= since && event.at <= until) last = &event;
  }
  return last;
}

const ShardJournal::Exchange* ShardScene::AnswerTo(const ClientWork& work) const {
  const ShardJournal::Exchanges answers =
      journal.Find(work.began, [&](const ShardJournal::Exchange& e) {
        return e.call.from == work.node && e.to > 0 && e.is_heard() &&
               e.answered_at <= work.returned;
      });
  const auto agreed = std::ranges::find_if(
      answers.rbegin(), answers.rend(),
      [](const ShardJournal::Exchange* e) { return Agrees(e->call.reply) != false; });
  if (agreed != answers.rend()) return *agreed;
  return answers.empty() ? nullptr : answers.back();
}

std::vector<Talk> ShardScene::TalksOf(const ShardJournal::Exchanges& calls) const {
  std::map<std::tuple<Party, Party, std::string, std::string, std::optional<int64_t>>, Talk>
      by_subject;
  for (const ShardJournal::Exchange* exchange : calls) {
    const labrpc::Call& call = exchange->call;
    by_subject[{exchange->from, exchange->to, call.method, VerbOf(call.args), ShardIn(call.args)}]
        .calls.push_back(exchange);
  }
  std::vector<Talk> talks;
  for (auto& [subject, talk] : by_subject) {
    talk.answer = ChooseAnswer(talk.calls, HealthOf(talk.last().to).leader);
    talks.push_back(std::move(talk));
  }
  std::ranges::sort(talks, {}, [](const Talk& talk) { return talk.last().call.id; });
  return talks;
}

std::vector<Talk> ShardScene::RecentTalks(
    const ClientWork& work,
    const std::function<bool(const ShardJournal::Exchange&)>& matches) const {
  return TalksOf(journal.Find(std::max(lately(), work.began), matches));
}

std::string ShardScene::Describe(const Talk& talk) const {
  const ShardJournal::Exchange& last = talk.last();
  const labrpc::Call& call = (talk.answer != nullptr ? *talk.answer : last).call;
  const bool differ = talk.calls.front()->call.args != last.call.args;
  const std::string calls = absl::StrFormat(
      "%s has sent %s to %s %s%s%s: %s.", Capitalized(NameOf(last.from)), talk.method(),
      last.from == last.to ? "itself" : NameOf(last.to),
      talk.calls.size() == 1 ? "at "
                             : absl::StrFormat("%d times from %s to ", talk.calls.size(),
                                               shown::Time(talk.calls.front()->call.sent_at)),
      shown::Time(last.call.sent_at), differ ? ", among them" : "", ShowMessage(call.args));
  if (talk.answer == nullptr) return calls + " No server has answered.";
  const bool is_old = talk.answer->answered_at < lately() && last.call.sent_at >= lately();
  return absl::StrFormat("%s n%d answered %s%s%s.", calls, call.to, ShowMessage(call.reply),
                         is_old ? " at " + shown::Time(talk.answer->answered_at) : "",
                         talk.answer->is_heard() ? "" : ", but this answer did not arrive");
}

std::string ShardScene::DescribeAdoption(Party group) const {
  const std::string name = Capitalized(NameOf(group));
  const ShardJournal::Event* adoption = AdoptionOf(group);
  if (adoption == nullptr) return name + " has reported no configuration with ReportAdopted().";
  return absl::StrFormat("%s has been at configuration %d since %s.", name, adoption->number,
                         shown::Time(adoption->at));
}

std::string ShardScene::DescribeLog(Party party, sim::Nanos since, sim::Nanos until) const {
  constexpr size_t kMostKinds = 8;
  std::vector<std::pair<std::string, size_t>> kinds;  // in the order of their first entries
  size_t others = 0;
  for (const ShardJournal::Entry* entry : journal.EntriesOf(party, since, until)) {
    const std::string kind = KindOfMessage(entry->step.data);
    const auto known = std::ranges::find(kinds, kind, &std::pair<std::string, size_t>::first);
    if (known != kinds.end()) {
      ++known->second;
    } else if (kinds.size() < kMostKinds) {
      kinds.emplace_back(kind, 1);
    } else {
      ++others;
    }
  }
  if (others > 0) kinds.emplace_back("others", others);
  const std::string when =
      until == sim::kNever ? "Since " + shown::Time(std::max<sim::Nanos>(since, 0))
                           : absl::StrCat("From ", shown::Time(since), " to ", shown::Time(until));
  const std::string list = absl::StrJoin(kinds, ", ", [](std::string* out, const auto& kind) {
    absl::StrAppend(out, kind.first, " (", kind.second, ")");
  });
  return absl::StrFormat("%s, %s has applied %s.", when, NameOf(party),
                         kinds.empty() ? "no command" : "these commands: " + list);
}

std::string Describe(const ShardJournal::Event& recovery) {
  const char* const what = recovery.kind == Kind::kSnapshot  ? "loaded a snapshot of its leader"
                           : recovery.kind == Kind::kRestart ? "restarted without a snapshot"
                                                             : "restarted from a snapshot";
  return absl::StrFormat("n%d %s at %s.", recovery.node, what, shown::Time(recovery.at));
}

std::string NameOf(Party party) {
  if (party > 0) return absl::StrCat("group ", party);
  return party == kClients ? "the clerk" : "the controller";
}

std::string ShowTimes(size_t count) { return count == 1 ? "once" : absl::StrCat(count, " times"); }

std::string Capitalized(std::string text) {
  if (!text.empty()) text[0] = absl::ascii_toupper(static_cast<unsigned char>(text[0]));
  return text;
}

bool BlameRaft(const ShardScene& scene, Party party, sim::Diagnosis& diagnosis) {
  const RaftHealth health = scene.HealthOf(party);
  if (!health.has_majority || !health.blocked) return false;
  diagnosis.seen.push_back(
      absl::StrCat("In ", NameOf(party), ", no new entry gets through Raft to the service."));
  diagnosis.seen.insert(diagnosis.seen.end(), health.blocked->seen.begin(),
                        health.blocked->seen.end());
  diagnosis.step = health.blocked->step;
  diagnosis.servers = health.blocked->servers;
  return true;
}

}  // namespace tests
