// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chains of a configuration and of a shard.

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/message_reading.h"
#include "tests/shardkv/diagnosis/move_progress.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;

class MoveChain {
 public:
  MoveChain(const ShardScene& scene, sim::Diagnosis& diagnosis) : scene_(scene), out_(diagnosis) {}

  // The group adopts no further configuration.
  void FollowAdoption(Party group) {
    if (!waiting_.insert(group).second) {
      return Blame(absl::StrCat("the condition on which ", NameOf(group), " adopts the next ",
                                "configuration: the groups wait for each other"));
    }
    Say(scene_.DescribeAdoption(group));
    if (BlameRaft(scene_, group, out_) || BlameIdleLeader(group)) return;
    const std::vector<Talk> polls = progress_.PollsOf(group);
    const int64_t number = scene_.NumberOf(group).value_or(0);
    const std::optional<ShardMove> move = progress_.LeastAdvancedMove(group, number);
    if (!polls.empty() && !(move && progress_.IsUnderWay(*move)))
      return FollowPoll(group, polls.back());
    if (!scene_.HealthOf(group).has_majority) {
      Say("The test has switched it off. It should have finished its moves before that.");
    } else if (polls.empty()) {
      Say(
          absl::StrFormat("It has not asked the controller in the last 5 s, so it does not get "
                          "configuration %d.",
                          number + 1));
    }
    if (move && progress_.IsUnderWay(*move)) return FollowMove(*move);
    if (!scene_.HealthOf(group).has_majority && HasCommitted(group, number + 1)) {
      Say(absl::StrFormat("Its log has an entry with configuration %d.", number + 1));
      return Blame(StepOfAdoption());
    }
    if (move) return FollowMove(*move);
    SayRecovery(group, 0);
    ShowLeader(group);
    Blame(
        "the leader's loop that asks the controller for the next configuration, and its check that "
        "all shards have settled; or the apply step, which must update the state that this loop "
        "checks");
  }

  // Returns the calls about the move.
  std::vector<Talk> SayMove(const ShardMove& move) {
    Say(absl::StrFormat("Configuration %d moves shard %d from %s to %s.", move.number, move.shard,
                        NameOf(move.from), NameOf(move.to)));
    std::vector<Talk> talks = progress_.TalksAbout(move);
    const size_t first = talks.size() - std::min<size_t>(talks.size(), 3);
    for (size_t i = first; i < talks.size(); ++i) Say(scene_.Describe(talks[i]));
    return talks;
  }

  void FollowMove(const ShardMove& move) {
    const std::vector<Talk> talks = SayMove(move);
    if (talks.empty()) return FollowSilence(move);
    const Talk& talk = talks.back();
    const Party caller = talk.last().from;
    const Party called = talk.last().to;
    out_.servers = {talk.last().call.from, talk.last().call.to};
    if (called != (caller == move.to ? move.from : move.to)) {
      Say("These calls do not go to the other group of this move.");
      SayRecovery(caller, scene_.BeginOf(move.number));
      return Blame(
          absl::StrCat("the servers to which ", NameOf(caller), " sends ", talk.method(),
                       ": the step that takes them from the shard's state; or the adoption of a "
                       "configuration, which notes the servers of the move's other group"));
    }
    if (BlameRaft(scene_, caller, out_) || BlameRaft(scene_, called, out_)) return;
    if (BlameOrder(talks)) return;
    if (talk.agrees() != false) return FollowAnswer(move, talk);
    if (talk.last().call.sent_at >= scene_.lately()) return FollowRefusal(move, talk);
    Say("The call has not succeeded, and nobody repeats it.");
    if (BlameIdleLeader(caller)) return;
    Blame(absl::StrCat("the leader's loop that repeats ", talk.method(), " until it succeeds",
                       OrSnapshot(caller, scene_.BeginOf(move.number))));
  }

 private:
  void Say(std::string sentence) {
    if (std::ranges::count(out_.seen, sentence) == 0) out_.seen.push_back(std::move(sentence));
  }
  void Blame(std::string step) { out_.step = std::move(step); }

  void ShowLeader(Party group) {
    if (const std::optional<sim::NodeId> leader = scene_.HealthOf(group).leader) {
      out_.servers = {*leader};
    }
  }

  // Returns true if a group has asked for two steps of a move, and only the later one succeeds.
  bool BlameOrder(const std::vector<Talk>& talks) {
    for (const Talk& refused : talks) {
      if (!refused.is_refused() || refused.last().call.sent_at < scene_.lately()) continue;
      for (const Talk& granted : talks) {
        if (granted.agrees() != true || granted.last().from != refused.last().from ||
            granted.calls.front()->call.id < refused.calls.front()->call.id) {
          continue;
        }
        Say(absl::StrCat(granted.method(), " has succeeded, though ", refused.method(),
                         " came first and is still refused."));
        Blame(absl::StrCat("the choice of a move's next step in ", NameOf(refused.last().from),
                           ": it may send ", granted.method(),
                           " only after it has recorded the "
                           "answer to ",
                           refused.method()));
        return true;
      }
    }
    return false;
  }

  // Returns true if the group's leader may have lost some of its state with a snapshot.
  bool SayRecovery(Party group, sim::Nanos since) {
    const std::optional<sim::NodeId> leader = scene_.HealthOf(group).leader;
    const ShardJournal::Event* event =
        leader ? scene_.LastRecovery(*leader, since, scene_.now) : nullptr;
    if (event == nullptr) return false;
    Say(absl::StrCat(Describe(*event), " It leads ", NameOf(group), "."));
    return event->kind != ShardJournal::Event::Kind::kRestart;
  }
  std::string OrSnapshot(Party group, sim::Nanos since) {
    return SayRecovery(group, since) ? "; or the state in the snapshot" : "";
  }

  bool BlameIdleLeader(Party group) {
    const RaftHealth health = scene_.HealthOf(group);
    if (!health.has_majority || !health.leader || health.has_committed_in_term) return false;
    // With an empty log, a leader lacks nothing.
    if (scene_.journal.EntriesOf(group, 0).empty()) return false;
    Say(
        absl::StrFormat("n%d leads %s in term %d, and has committed no entry of that term. So it "
                        "may not have executed all older entries.",
                        *health.leader, NameOf(group), health.term));
    out_.servers = {*health.leader};
    Blame(
        "a new leader's first entry: the service must propose one by itself; or the check whether "
        "the leader has applied an entry of its present term");
    return true;
  }

  bool HasCommitted(Party group, int64_t number) const {
    return std::ranges::any_of(scene_.journal.EntriesOf(group, scene_.BeginOf(number)),
                               [number](const ShardJournal::Entry* entry) {
                                 const auto config = ConfigIn(entry->step.data);
                                 return config && config->number == number;
                               });
  }

  bool HasLocks() const { return std::ranges::any_of(scene_.work, &ClientWork::is_transaction); }

  std::string StepOfRefusal(const Talk& talk) const {
    const std::optional<sim::NodeId> leader = scene_.HealthOf(talk.last().to).leader;
    const auto asks_leader = [&](const ShardJournal::Exchange* e) {
      return e->call.to == leader && e->call.sent_at >= scene_.lately();
    };
    const bool goes_on = talk.calls.front()->call.sent_at < scene_.lately() &&
                         talk.last().call.sent_at >= scene_.lately();
    if (leader.has_value() && goes_on && std::ranges::none_of(talk.calls, asks_leader)) {
      return absl::StrCat("the loop that sends ", talk.method(), ": it must try each server of ",
                          NameOf(talk.last().to),
                          ", but its last calls have all missed the leader n", *leader);
    }
    return absl::StrCat(
        "the handler of ", talk.method(), " in ", NameOf(talk.last().to),
        ", and the state of the shard that it looks at; or the adoption of the configuration, "
        "which sets that state",
        HasLocks() ? "; or the end of a transaction, which must let a waiting shard go" : "");
  }

  std::string StepOfAdoption() const {
    return absl::StrCat(
        "the execution of the entry with the configuration: the conditions on which the group "
        "adopts it",
        HasLocks() ? "; new transactions must not keep the group waiting for ever" : "");
  }

  void FollowPoll(Party group, const Talk& poll) {
    Say(scene_.Describe(poll));
    out_.servers = {poll.last().call.from};
    const int64_t next = scene_.NumberOf(group).value_or(0) + 1;
    const std::optional<int64_t> asked = NumberIn(poll.last().call.args);
    if (poll.agrees() == false) {
      return BlameRequest(scene_, kControllers, {.step = ClerkBlock::Step::kRefusal}, out_);
    }
    const auto config = ConfigIn(poll.answer->call.reply);
    if (asked && *asked != next && config && config->number != next) {
      return Blame(absl::StrCat("the number that the leader asks the controller for: it needs ",
                                next, OrSnapshot(group, 0)));
    }
    if (config && config->number != next) {
      return Blame(absl::StrCat("the controller's Query: it does not return configuration ", next));
    }
    Say(scene_.DescribeLog(group, scene_.lately()));
    const auto entries = scene_.journal.EntriesOf(group, scene_.lately());
    const auto has_config = [](const ShardJournal::Entry* entry) {
      return ConfigIn(entry->step.data).has_value();
    };
    const std::string execution = StepOfAdoption();
    if (std::ranges::any_of(entries, has_config)) return Blame(execution);
    Blame("the leader's step that proposes the next configuration" +
          (entries.empty() ? "" : "; or " + execution));
  }

  void FollowSilence(const ShardMove& move) {
    Say("Neither group has called the other one about this shard.");
    for (const Party group : {move.to, move.from}) {
      if (progress_.IsBehind(group, move.number)) return FollowAdoption(group);
    }
    if (BlameIdleLeader(move.to) || BlameIdleLeader(move.from)) return;
    Say(scene_.DescribeAdoption(move.to));
    ShowLeader(move.to);
    Blame(
        "the start of a move: a leader's loop must find the shard, and fetch or send it; or the "
        "adoption of the configuration, which marks the shard for this loop" +
        OrSnapshot(move.to, scene_.BeginOf(move.number)));
  }

  void FollowRefusal(const ShardMove& move, const Talk& talk) {
    const Party called = talk.last().to;
    // A design may name the configuration before the move.
    const int64_t named = NumberIn(talk.last().call.args).value_or(move.number);
    if (named != move.number && named != move.number - 1) {
      Say(absl::StrFormat("The request has the number %d, which does not fit this move.", named));
      return Blame(absl::StrCat(
          "the fields that ", NameOf(talk.last().from), " fills in before it sends ", talk.method(),
          ": the step that takes the configuration's number from the group's state"));
    }
    if (progress_.IsBehind(called, move.number)) return FollowAdoption(called);
    Say(scene_.DescribeAdoption(called));
    if (!scene_.HealthOf(called).has_majority) {
      Say("The test has switched that group off. The move had enough time before that.");
      return Blame("the speed of a move: each shard must move without waiting for another one");
    }
    if (BlameIdleLeader(called)) return;
    Say(scene_.DescribeLog(called, scene_.BeginOf(move.number)));
    std::string step = StepOfRefusal(talk);
    if (scene_.NumberOf(called) > move.number) {
      step += "; or the condition on which the group went on to a later configuration";
    }
    Blame(step + OrSnapshot(called, scene_.BeginOf(move.number)));
  }

  bool CallsAsLeader(const Talk& talk) const {
    const std::optional<sim::NodeId> leader = scene_.HealthOf(talk.last().from).leader;
    return !leader || std::ranges::any_of(
                          talk.calls, [&](const Exchange* e) { return e->call.from == leader; });
  }

  // Looks for a server that has agreed to such a call, also about another shard, before it knew the
  // configuration. Returns the beginning of a step, or an empty text.
  std::string StepOfEarlyYes(const ShardMove& move, const Talk& talk) {
    const ShardJournal::Exchanges early =
        scene_.journal.Find(scene_.BeginOf(move.number), [&](const Exchange& e) {
          const auto has_told = [&](const ShardJournal::Event& event) {
            return event.node == e.call.to && event.at <= e.answered_at &&
                   (event.kind == ShardJournal::Event::Kind::kAdoption
                        ? event.number >= move.number
                        : event.at >= scene_.BeginOf(move.number));
          };
          return e.to == talk.last().to && e.call.method == talk.last().call.method &&
                 NumberIn(e.call.args) == move.number && Agrees(e.call.reply) == true &&
                 std::ranges::none_of(scene_.journal.events(), has_told);
        });
    if (early.empty()) return "";
    Say(absl::StrFormat("n%d said yes to %s %s before it had adopted configuration %d.",
                        early[0]->call.to, talk.method(), ShowMessage(early[0]->call.args),
                        move.number));
    return absl::StrCat("the handler of ", talk.method(),
                        ": a server that does not know the move must refuse; or ");
  }

  // The last call was answered, and the answer is a yes or cannot be read.
  void FollowAnswer(const ShardMove& move, const Talk& talk) {
    const Party caller = talk.last().from;
    if (!talk.agrees() && progress_.IsBehind(talk.last().to, move.number)) {
      return FollowAdoption(talk.last().to);
    }
    if (BlameIdleLeader(caller) || BlameIdleLeader(talk.last().to)) return;
    const sim::Nanos since = talk.calls.front()->call.sent_at;
    Say(scene_.DescribeLog(caller, since));
    Say(scene_.DescribeLog(talk.last().to, since));
    const bool repeats = talk.last().call.sent_at >= scene_.lately();
    Say(repeats ? "The call is repeated for ever." : "No call about this shard has followed.");
    const std::string or_snapshot = OrSnapshot(repeats ? caller : move.from, since);
    if (repeats && !CallsAsLeader(talk)) {
      Say("Only followers send it, and they cannot propose an entry.");
      return Blame("the loop that moves shards: its check whether this server leads");
    }
    if (repeats) {
      const std::string if_refused =
          absl::StrCat("if this answer is a no, ", StepOfRefusal(talk), ". Otherwise ");
      return Blame(absl::StrCat(talk.agrees() ? "" : if_refused, "the entry in which ",
                                NameOf(caller), " records the answer to ", talk.method(),
                                ": its proposal after the call, and its execution", or_snapshot));
    }
    const bool has_no_entry = scene_.journal.EntriesOf(talk.last().to, since).empty();
    const bool has_gone_on = scene_.NumberOf(caller) > move.number;
    if (has_no_entry && has_gone_on && caller == move.to &&
        progress_.TalksAbout(move).size() == 1) {
      Say(absl::StrCat(Capitalized(NameOf(caller)), " has fetched the shard, and has gone on."));
      return Blame(absl::StrCat("the entry that installs the shard in ", NameOf(caller),
                                ", and the step after it: the old owner waits to hear that the "
                                "shard has arrived; or the condition on which ",
                                NameOf(move.from), " goes on"));
    }
    if (has_no_entry && has_gone_on) {
      Say(absl::StrCat(Capitalized(NameOf(caller)), " has ended its part of the move. ",
                       Capitalized(NameOf(talk.last().to)), " has said yes without an entry."));
      out_.servers = {talk.answer->call.to};
      return Blame(absl::StrCat("the handler of ", talk.method(), " in ", NameOf(talk.last().to),
                                ": it may say yes only when its log has the end of the move"));
    }
    if (has_no_entry) {
      return Blame(absl::StrCat("the leader's loop that takes the next step of a move after ",
                                talk.method(),
                                ": it must come back to the shard; or the entry that "
                                "records the answer",
                                or_snapshot));
    }
    const std::string end = absl::StrCat(
        "the end of the move after ", talk.method(),
        ": each group needs a committed entry that installs, deletes or confirms the shard");
    if (scene_.NumberOf(caller) <= move.number || scene_.NumberOf(talk.last().to) != move.number) {
      return Blame(end + or_snapshot);
    }
    Say(absl::StrCat(Capitalized(NameOf(caller)), " has ended its part, and has gone on. ",
                     Capitalized(NameOf(talk.last().to)), " has not."));
    ShowLeader(talk.last().to);
    Blame(absl::StrCat(
        StepOfEarlyYes(move, talk), "the state of each shard in ", NameOf(talk.last().to),
        ": the entry that the handler of ", talk.method(),
        " proposes must name this move, and its execution must end it; or the adoption, which may "
        "mark only moving shards; or the check that all shards have settled",
        or_snapshot));
  }

  const ShardScene& scene_;
  sim::Diagnosis& out_;
  const MoveProgress progress_{scene_};
  std::set<Party> waiting_;  // the groups that the chain has passed
};

}  // namespace

bool FindBlockedShard(const ShardScene& scene, Party group, size_t shard,
                      sim::Diagnosis& diagnosis) {
  std::optional<ShardMove> last;
  for (const ShardMove& move : scene.Moves()) {
    if (move.shard == shard) last = move;
  }
  if (!last || last->to != group) return false;
  MoveChain chain(scene, diagnosis);
  const MoveProgress progress(scene);
  const bool never_asks =
      scene.AdoptionOf(group) == nullptr &&
      scene.journal
          .Find(0, [&](const Exchange& e) { return e.from == group && e.to == kControllers; })
          .empty();
  if (never_asks || progress.IsBehind(group, last->number)) {
    chain.FollowAdoption(group);
    return true;
  }
  if (last->from == shardkv::kNobody || progress.IsOver(*last) || progress.WasServedAfter(*last)) {
    return false;
  }
  chain.FollowMove(*last);
  return true;
}

bool FindBlockedAdoption(const ShardScene& scene, Party group, sim::Diagnosis& diagnosis) {
  MoveChain chain(scene, diagnosis);
  if (scene.configs.empty() || !MoveProgress(scene).IsBehind(group, scene.configs.rbegin()->first))
    return false;
  chain.FollowAdoption(group);
  return true;
}

sim::Diagnosis DiagnoseKeptShards(const ShardScene& scene) {
  sim::Diagnosis diagnosis;
  const std::vector<ShardMove> moves = scene.Moves();
  if (moves.empty() || moves.back().from == shardkv::kNobody) return diagnosis;
  const ShardMove& move = moves.back();
  MoveChain(scene, diagnosis).SayMove(move);
  diagnosis.seen.push_back(scene.DescribeLog(move.from, scene.BeginOf(move.number)));
  diagnosis.step =
      "the deletion of a moved shard: the old owner's entry for it, and its "
      "execution on each server; or the making of snapshots";
  return diagnosis;
}

}  // namespace tests
