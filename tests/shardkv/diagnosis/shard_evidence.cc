// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/shard_evidence.h"

#include <algorithm>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "linearizability/kv_model.h"
#include "tests/cluster/shown.h"
#include "tests/harness/plural.h"
#include "tests/shardkv/guesses.h"

namespace tests::service {
namespace {

// No usual pause or retry of a move takes this long.
constexpr Nanos kStalled = 2'000'000'000;

Party OtherSideOf(const ShardMove& move, Party group) {
  return move.to == group ? move.from : move.to;
}

// The last answered call between the move's groups, before either went on. One with the shard's number is preferred.
void AddLastCall(const FieldHistory& history, const GroupHistory& past, const ShardMove& move,
                 Finding* finding) {
  const auto first_adoption = [&](int64_t number) {
    return std::min(AdoptionOf(past, move.from, number), AdoptionOf(past, move.to, number));
  };
  const Nanos end = first_adoption(move.number + 1);
  CallJournal::Entries calls = CallsSince(past, first_adoption(move.number), move.from, move.to);
  std::erase_if(calls, [end](const CallJournal::Entry* it) { return it->answered_at >= end; });
  if (calls.empty()) return;
  const auto of_shard =
      std::find_if(calls.rbegin(), calls.rend(), [&move](const CallJournal::Entry* it) {
        return HasValue(shown::Fields(it->call.args), absl::StrCat(move.shard));
      });
  const CallJournal::Entry& last = of_shard != calls.rend() ? **of_shard : *calls.back();
  if (const sim::variables::Event* const event = history.EventOf(last.call.id))
    finding->marks.push_back({event});
  const Party answering = past.PartyOf(last.call.to);
  if (AdoptionOf(past, answering, move.number) <= last.answered_at) return;
  finding->Conclude(absl::StrFormat(
      "Group %d answered a call about the %s before it had adopted that configuration.", answering,
      NameOf(move)));
  finding->hint = shardkv_guesses::kEarlyReply.Text();
}

}  // namespace

ShardEvidence::ShardEvidence(const FieldHistory& history, const GroupHistory& past)
    : history_(history), past_(past), fields_(history, past.shards()) {
  // Nothing moves between groups before configuration 2, so its predecessor shows how settled shards look.
  for (const auto& [server, name] : history.groups()) {
    const Nanos second = AdoptionOf(past, past.PartyOf(server), 2);
    const State before = history.StateAt(server, second - 1);
    for (size_t shard = 0; shard < past.shards(); ++shard)
      settled_.insert(fields_.SignatureOf(before, shard));
  }
}

NodeId ShardEvidence::ForemostServerOf(Party group) const {
  const Step* foremost = nullptr;
  for (const Step& step : history_.steps()) {
    if (past_.PartyOf(step.node) != group) continue;
    if (foremost == nullptr || step.index > foremost->index) foremost = &step;
  }
  return foremost != nullptr ? foremost->node : sim::kJudge;
}

// A local flag that keeps changing, such as one for a running call, says nothing about a stall.
std::vector<const Change*> ShardEvidence::LeavesOf(NodeId server, size_t shard, Nanos at) const {
  constexpr size_t kMostLeaves = 2;
  const Nanos now = std::min(at, past_.calls().world().now());
  std::vector<const Change*> leaves = fields_.Of(history_.StateAt(server, at), shard);
  std::erase_if(leaves, [&](const Change* it) {
    return it != leaves.front() && !it->is_applied && now - it->at() < kStalled;
  });
  leaves.resize(std::min(leaves.size(), kMostLeaves));
  return leaves;
}

void ShardEvidence::AddState(NodeId server, size_t shard, Nanos at, Finding* finding) const {
  for (const Change* leaf : LeavesOf(server, shard, at))
    finding->marks.push_back(history_.OriginOf(leaf).AsSelectedEvent());
}

Finding ShardEvidence::OfShard(NodeId server, size_t shard, Nanos at) const {
  Finding finding;
  AddState(server, shard, at, &finding);
  return finding;
}

const Change* ShardEvidence::FirstStepOf(Party group, const ShardMove& move) const {
  const Step* const adoption = AdoptingStepOf(group, move.number);
  if (adoption == nullptr) return nullptr;
  for (const Change* change : history_.changes()) {
    if (past_.PartyOf(change->node()) != group || fields_.ShardOf(*change) != move.shard) continue;
    const Step& step = *change->step;
    const bool is_later_entry = step.kind == Step::Kind::kEntry && step.index > adoption->index;
    if (is_later_entry && change->is_applied && step.output == nullptr) return change;
  }
  return nullptr;
}

const Step* ShardEvidence::AdoptingStepOf(Party group, int64_t number) const {
  for (const Step& step : history_.steps()) {
    if (step.output == nullptr || past_.PartyOf(step.node) != group) continue;
    if (labgob::Decode<shardkv::Config>(step.output->bytes).value_or(shardkv::Config()).number ==
        number)
      return &step;
  }
  return nullptr;
}

bool ShardEvidence::ShowsArrivals() const {
  return std::ranges::any_of(
      MovesOf(past_.configs(), past_.shards()),
      [this](const ShardMove& move) { return FirstStepOf(move.to, move) != nullptr; });
}

bool ShardEvidence::HasSettled(Party group, const ShardMove& move) const {
  const auto is_of_shard = [&](const Change& it) {
    return it.is_applied && fields_.ShardOf(it) == move.shard;
  };
  const Step* const adoption = AdoptingStepOf(group, move.number);
  if (adoption == nullptr) return false;
  for (const Step* step = adoption->next; step != nullptr; step = step->next) {
    if (std::ranges::none_of(step->changes, is_of_shard)) continue;
    if (step->output != nullptr) break;  // the shard's next move begins
    if (settled_.contains(fields_.SignatureOf(StateAfter(*step), move.shard))) return true;
  }
  return false;
}

bool ShardEvidence::SettlesAgain(bool is_new_owner) const {
  constexpr size_t kSampledMoves = 30;
  std::vector<ShardMove> moves = MovesOf(past_.configs(), past_.shards());
  moves.resize(std::min(moves.size(), kSampledMoves));
  return std::ranges::any_of(moves, [&](const ShardMove& move) {
    return HasSettled(is_new_owner ? move.to : move.from, move);
  });
}

std::optional<ShardMove> ShardEvidence::UnfinishedMoveOf(Party group,
                                                         size_t preferred_shard) const {
  const State state = history_.StateAt(ForemostServerOf(group), sim::kNever);
  const int64_t number = AdoptedBy(past_, group);
  const bool settles_as_old_owner = SettlesAgain(false);
  const bool settles_as_new_owner = SettlesAgain(true);
  std::optional<ShardMove> found;
  for (const ShardMove& move : MovesOf(past_.configs(), past_.shards())) {
    const bool takes_part = move.from == group || move.to == group;
    if (!takes_part || move.from == shardkv::kNobody || move.number > number) continue;
    if (settled_.contains(fields_.SignatureOf(state, move.shard))) continue;
    const bool awaits_data = move.to == group && FirstStepOf(group, move) == nullptr;
    const bool holds_group_up = move.number == number && number < past_.newest().number;
    const bool should_settle = move.to == group ? settles_as_new_owner : settles_as_old_owner;
    if (!(awaits_data || holds_group_up || should_settle) || HasSettled(group, move)) continue;
    if (!found.has_value() || found->shard != preferred_shard || move.shard == preferred_shard)
      found = move;
  }
  return found;
}

void ShardEvidence::AddStalledMove(Party group, const ShardMove& move, Finding* finding) const {
  const Party other = OtherSideOf(move, group);
  finding->Conclude(absl::StrFormat("Group %d has not finished the %s.", group, NameOf(move)));
  finding->marks.clear();  // the client's own shard may be another one
  if (AdoptedBy(past_, other) >= move.number) AddLastCall(history_, past_, move, finding);
  AddState(ForemostServerOf(group), move.shard, sim::kNever, finding);
  AddState(ForemostServerOf(other), move.shard, sim::kNever, finding);
}

bool ShardEvidence::AddEarlyAdoption(Party group, const ShardMove& move, Finding* finding) const {
  const Step* const next = AdoptingStepOf(group, move.number + 1);
  if (next == nullptr || next->previous == nullptr) return false;
  const State before = StateAfter(*next->previous);
  const std::vector<const Change*> leaves = fields_.Of(before, move.shard);
  if (leaves.empty() || settled_.contains(fields_.SignatureOf(before, move.shard))) return false;
  const bool lacks_data = group == move.to && !ArrivesInTime(move);
  if (!lacks_data && !SettlesAgain(group == move.to)) return false;
  const char* const unfinished = lacks_data ? "arrived" : "finished moving";
  finding->Conclude(
      absl::StrFormat("Group %d adopted configuration %d before shard %d had %s, with %s.", group,
                      move.number + 1, move.shard, unfinished, ValueText(*leaves.front())));
  finding->marks.insert(finding->marks.begin(),
                        {{.event = next->begin, .is_decisive = true},
                         history_.OriginOf(leaves.front()).AsSelectedEvent()});
  finding->hint = shardkv_guesses::kEarlyAdoption.Text();
  return true;
}

bool ShardEvidence::ArrivesInTime(const ShardMove& move) const {
  const Step* const next = AdoptingStepOf(move.to, move.number + 1);
  if (move.from == shardkv::kNobody || next == nullptr) return true;
  const Change* const arrival = FirstStepOf(move.to, move);
  return arrival != nullptr && arrival->step->index <= next->index;
}

Finding ShardEvidence::OfRefusal(NodeId server, size_t shard) const {
  Finding finding = OfShard(server, shard, sim::kNever);
  Party group = past_.PartyOf(server);
  std::optional<ShardMove> move = UnfinishedMoveOf(group, shard);
  // The other group of a move may itself be stuck in an earlier configuration.
  while (move.has_value() && AdoptedBy(past_, OtherSideOf(*move, group)) < move->number) {
    const Party behind = OtherSideOf(*move, group);
    const std::optional<ShardMove> earlier = UnfinishedMoveOf(behind, shard);
    if (!earlier.has_value()) break;
    group = behind;
    move = earlier;
  }
  if (!move.has_value()) return finding;
  AddStalledMove(group, *move, &finding);
  for (const ShardMove& earlier : MovesOfShard(past_, move->shard)) {
    if (!ArrivesInTime(earlier) && AddEarlyAdoption(earlier.to, earlier, &finding)) return finding;
  }
  if (!AddEarlyAdoption(move->to, *move, &finding)) AddEarlyAdoption(move->from, *move, &finding);
  return finding;
}

void ShardEvidence::AddArrival(const WrongResult& wrong, const ShardMove& move,
                               Finding* finding) const {
  const Nanos answered_at = wrong.answer->answered_at;
  const Change* const arrival = FirstStepOf(move.to, move);
  if (arrival == nullptr || arrival->at() > answered_at) {
    AddState(wrong.answer->call.to, move.shard, answered_at, finding);
    if (ShowsArrivals()) finding->hint = shardkv_guesses::kServedTooEarly.Text();
    return;
  }
  AddLoss(history_, wrong.write, absl::StrCat("group ", move.from), arrival->at(), finding);
  const std::string text = linearizability::Quoted(wrong.write.written);
  const std::string installed =
      absl::StrFormat("Group %d installed shard %d without %s", move.to, move.shard, text);
  const bool is_early = AdoptionOf(past_, move.from, move.number) > arrival->at();
  const std::string fact =
      is_early ? absl::StrFormat("%s, before group %d had adopted configuration %d.", installed,
                                 move.from, move.number)
               : installed + ".";
  finding->facts.insert(finding->facts.begin() + (finding->is_explanation ? 1 : 0), fact);
  finding->marks.push_back(arrival->AsSelectedEvent());
  if (finding->is_explanation) return;
  if (const Change* const execution = FirstExecutionOf(history_, wrong.write))
    finding->marks.push_back(execution->AsSelectedEvent());
}

Finding ShardEvidence::OfWrongResult(const WrongResult& wrong,
                                     const std::optional<ShardMove>& move) const {
  Finding finding = TraceWrongResult(history_, wrong);
  const Change* const execution = FirstExecutionOf(history_, wrong.write);
  if (finding.is_explanation || finding.empty() || execution == nullptr) return finding;

  const size_t shard = shardkv::ShardOf(wrong.read.key.value_or(""), past_.shards());
  const NodeId reader = wrong.answer->call.to;
  const Nanos answered_at = wrong.answer->answered_at;
  for (const auto& [server, at] :
       {std::pair(execution->node(), execution->at()), std::pair(reader, answered_at)}) {
    const std::string reason = WhyNotServed(past_.PartyOf(server), shard, at);
    if (reason.empty()) continue;
    finding.Conclude(
        absl::StrFormat("n%d served the key at %s, although %s.", server, shown::Time(at), reason));
    if (at == execution->at()) finding.marks.push_back(execution->AsSelectedEvent());
    AddState(server, shard, at, &finding);
    finding.hint = shardkv_guesses::kServedTooEarly.Text();
    return finding;
  }
  if (move.has_value()) {
    AddArrival(wrong, *move, &finding);
    if (!ArrivesInTime(*move)) AddEarlyAdoption(move->to, *move, &finding);
    return finding;
  }
  // Without reported adoptions, the loss may be the correct deletion of a shard that has moved.
  const bool is_missing = !absl::StrContains(wrong.read.read.value_or(""), wrong.write.written);
  if (is_missing && AdoptedBy(past_, past_.PartyOf(reader)) > 0)
    AddLoss(history_, wrong.write, history_.GroupOf(reader), answered_at, &finding);
  if (!finding.is_explanation) {
    AddState(reader, shard, answered_at, &finding);
  } else {
    AddState(execution->node(), shard, execution->at(), &finding);
  }
  return finding;
}

std::string ShardEvidence::WhyNotServed(Party group, size_t shard, Nanos at) const {
  const int64_t number = AdoptedBy(past_, group, at);
  // The order of two events of the same moment is unknown.
  const bool is_known =
      number == AdoptedBy(past_, group, at - 1) && past_.configs().contains(number);
  if (number == 0 || !is_known) return "";
  if (past_.configs().at(number).shards[shard] != group)
    return absl::StrFormat("its group does not own shard %d in configuration %d", shard, number);
  for (const ShardMove& move : MovesOfShard(past_, shard)) {
    if (move.number != number || move.from == shardkv::kNobody) continue;
    const Change* const arrival = FirstStepOf(group, move);
    const bool comes_later = arrival != nullptr && arrival->at() > at;
    if (comes_later && ArrivesInTime(move))
      return absl::StrFormat("shard %d arrived only at %s", shard, shown::Time(arrival->at()));
  }
  return "";
}

Finding ShardEvidence::OfLeftovers(const std::vector<ClientWork>& writes) const {
  constexpr size_t kMostGroups = 2;
  Finding finding;
  std::set<Party> named;
  for (const auto& [server, name] : history_.groups()) {
    const Party group = past_.PartyOf(server);
    if (named.contains(group) || named.size() == kMostGroups) continue;
    const std::map<size_t, const Change*> leftovers = LeftoversOn(server, writes);
    if (leftovers.empty()) continue;
    named.insert(group);
    const auto& [shard, value] = *leftovers.begin();
    std::string sentence = history_.NameOf(server) +
                           (leftovers.size() > 1 ? " still holds shards" : " still holds shard");
    for (const auto& [held, its_value] : leftovers) absl::StrAppend(&sentence, " ", held);
    finding.facts.push_back(absl::StrFormat("%s, such as %s in %s.", sentence,
                                            Counted(value->bytes().size(), "byte"),
                                            ShortPath(value->path)));
    const size_t marks = finding.marks.size();
    AddState(server, shard, sim::kNever, &finding);
    if (finding.marks.size() == marks)
      finding.marks.push_back(history_.OriginOf(value).AsSelectedEvent());
    finding.hint = shardkv_guesses::kLeftovers.Text();
  }
  if (!named.empty()) return finding;
  return {.facts = {"No server's fields hold data from another group's shard."}};
}

std::map<size_t, const Change*> ShardEvidence::LeftoversOn(
    NodeId server, const std::vector<ClientWork>& writes) const {
  std::map<size_t, const Change*> largest;
  const std::vector<Party>& owners = past_.newest().shards;
  const State state = history_.StateAt(server, sim::kNever);
  for (const ClientWork& write : writes) {
    const size_t shard = shardkv::ShardOf(write.key.value_or(""), past_.shards());
    if (write.written.empty() || owners.empty() || owners[shard] == past_.PartyOf(server)) continue;
    for (const auto& [path, leaf] : state) {
      if (leaf->bytes().find(write.written) == std::string_view::npos) continue;
      const Change*& known = largest[shard];
      if (known == nullptr || leaf->bytes().size() > known->bytes().size()) known = leaf;
    }
  }
  return largest;
}

}  // namespace tests::service
