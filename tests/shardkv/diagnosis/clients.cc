// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of a clerk, up to the group that has its key.

#include <algorithm>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "linearizability/kv_model.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/message_reading.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;

class ClientChain {
 public:
  ClientChain(const ShardScene& scene, const ClientWork& late) : scene_(scene), late_(late) {}

  sim::Diagnosis Follow() && {
    SayDeafClients();
    if (BlameRaft(scene_, kControllers, out_) || FindInClerk()) return std::move(out_);
    for (const Party group : owners_) {
      if (BlameRaft(scene_, group, out_) || FindBacklog(group)) return std::move(out_);
    }
    ShowLeader();
    late_.is_transaction ? FollowTransaction(scene_, late_, block_, out_) : FollowOperation();
    return std::move(out_);
  }

 private:
  void Say(std::string sentence) { out_.seen.push_back(std::move(sentence)); }
  bool Blame(std::string step) {
    out_.step = std::move(step);
    return true;
  }
  // The clerk's last talk with one of these parties, in the last seconds.
  std::optional<Talk> TalkWith(const std::function<bool(Party)>& matches) const {
    const std::vector<Talk> talks = scene_.RecentTalks(
        late_, [&](const Exchange& e) { return e.call.from == late_.node && matches(e.to); });
    return talks.empty() ? std::nullopt : std::optional(talks.back());
  }

  // The clerk has done its part, so the report shows the leader of the group that it calls.
  void ShowLeader() {
    const auto talk = TalkWith([&](Party party) { return owners_.contains(party); });
    const auto leader = talk ? scene_.HealthOf(talk->last().to).leader : std::nullopt;
    if (leader) out_.servers = {*leader, late_.node};
  }

  void SayDeafClients() {
    for (const ClientWork& work : scene_.work) {
      if (!work.is_open() || !work.is_deaf) continue;
      Say(absl::StrCat("The test makes a client deaf: its requests arrive, but no answer does. So ",
                       work.name, " stays open, and its clerk repeats it."));
      return;
    }
  }

  // ---- The clerk. ----

  bool FindInClerk() {
    for (const std::string& key : late_.keys) {
      const Party owner = scene_.OwnerOf(key);
      if (owner == shardkv::kNobody || !owners_.insert(owner).second) continue;
      Say(absl::StrFormat("Configuration %d gives the key %s (shard %d) to %s.",
                          scene_.configs.rbegin()->first, linearizability::Quoted(key),
                          scene_.ShardOf(key), NameOf(owner)));
    }
    out_.servers = {late_.node};
    const auto owner = TalkWith([&](Party party) { return owners_.contains(party); });
    const auto other = TalkWith([&](Party party) { return party > 0 && !owners_.contains(party); });
    const auto controller = TalkWith([](Party party) { return party < 0; });
    if (!owner && (other || controller)) return FindWrongAddress(other, controller);

    std::vector<sim::NodeId> leaders;
    if (owner && scene_.HealthOf(owner->last().to).leader) {
      leaders.push_back(*scene_.HealthOf(owner->last().to).leader);
    }
    block_ = scene_.clerks.FindBlock(late_.node, leaders, scene_.now);
    if (owner && owner->is_refused() && block_.step == ClerkBlock::Step::kUnknown) {
      block_ = {.step = ClerkBlock::Step::kRefusal, .server = owner->answer->call.to};
    }
    // A clerk that coordinates gets many a kOk before it may return.
    if (late_.is_transaction && block_.step == ClerkBlock::Step::kIgnoresAnswer)
      block_ = {.sentence = block_.sentence};
    Say(owner && block_.step == ClerkBlock::Step::kRefusal ? scene_.Describe(*owner)
                                                           : block_.sentence + ".");
    if (block_.step == ClerkBlock::Step::kSkipsServer && owner && owner->answer != nullptr &&
        HasValueLike(owner->answer->call.reply, "Group")) {
      Say(scene_.Describe(*owner));
      return Blame(
          "the answer of a server that does not lead: it sends the clerk to the controller, and "
          "not to the next server; or " +
          StepOfClerk(block_, "the clerk"));
    }
    if (block_.is_of_clerk()) return Blame(StepOfClerk(block_, "the clerk"));
    if (scene_.journal.PartyOf(block_.server) != kControllers) return false;
    BlameRequest(scene_, kControllers, block_, out_);
    return true;
  }

  bool FindWrongAddress(const std::optional<Talk>& group, const std::optional<Talk>& controller) {
    if (group) Say(scene_.Describe(*group));
    if (!controller) {
      Say("In the last 5 s, the clerk has asked neither the owner nor the controller.");
      return Blame(
          "the clerk's loop: after a refusal or silence, it must ask the controller for "
          "the newest configuration");
    }
    if (controller->agrees() == false) {
      const sim::Diagnosis control = DiagnoseLateControl(scene_, late_.node);
      out_.seen.insert(out_.seen.end(), control.seen.begin(), control.seen.end());
      return Blame(control.step);
    }
    Say(scene_.Describe(*controller));
    if (owners_.empty() && !ConfigIn(controller->answer->call.reply)) return true;  // unreadable
    const auto config = ConfigIn(controller->answer->call.reply);
    if (config && config->number < std::ssize(scene_.changes)) {
      const int64_t asked = NumberIn(controller->answer->call.args).value_or(-1);
      return Blame(asked >= 0 && asked <= config->number
                       ? "the number that the clerk asks the controller for: it needs the newest"
                       : "the controller's Query: it does not return the newest configuration");
    }
    if (owners_.empty()) return Blame("the controller's division: no group has the key's shard");
    Say("In the last 5 s, the clerk has not called the owner.");
    return Blame(
        "the clerk's steps from the controller's answer to its call of the owner: its choice of "
        "the group, and its making of the request");
  }

  // ---- A group with too much work. ----

  bool FindBacklog(Party group) {
    constexpr int64_t kLongBacklog = 500;
    const RaftHealth health = scene_.HealthOf(group);
    if (!health.leader) return false;
    size_t place = 0;
    for (sim::NodeId node = 0; node < *health.leader; ++node) {
      place += scene_.journal.PartyOf(node) == group;
    }
    if (place >= health.applied.size() || health.committed - health.applied[place] < kLongBacklog) {
      return false;
    }
    Say(absl::StrFormat("n%d leads %s. It has committed index %d, but applied only index %d.",
                        *health.leader, NameOf(group), health.committed, health.applied[place]));
    Say(scene_.DescribeLog(group, scene_.lately()));
    return Blame(
        "the calls that put the most entries into the log, and their retries: they come faster "
        "than the group can save and execute them");
  }

  // ---- A plain operation. ----

  void FollowOperation() {
    if (owners_.empty()) return;
    const Party group = *owners_.begin();
    const auto talk = TalkWith([&](Party party) { return party == group; });
    if (talk && talk->says_locked()) return BlameLock(scene_, late_, out_);
    // A server that does not get to execute the command is no matter of shards.
    const bool is_of_replica = talk && talk->answer != nullptr &&
                               HasValueLike(talk->answer->call.reply, "Leader") &&
                               talk->answer->call.to == scene_.HealthOf(group).leader;
    if (!is_of_replica && FindBlockedShard(scene_, group, scene_.ShardOf(late_.keys[0]), out_)) {
      return;
    }
    if (is_of_replica || block_.step == ClerkBlock::Step::kNoAnswer) {
      return BlameRequest(scene_, group, block_, out_);
    }
    if (block_.step != ClerkBlock::Step::kRefusal && !block_.is_unreadable()) return;
    // While a group is down, the others may stay behind, and must still serve their shards.
    const bool all_are_up = std::ranges::all_of(
        scene_.health, [](const auto& party) { return party.second.has_majority; });
    if (all_are_up && FindBlockedAdoption(scene_, group, out_)) return;
    Say(scene_.DescribeAdoption(group));
    Say(scene_.DescribeLog(group, scene_.lately()));
    Say("The group does not have to wait for this shard.");
    const ShardJournal::Event* recovery = scene_.LastRecovery(block_.server, 0, scene_.now);
    if (recovery != nullptr) Say(Describe(*recovery));
    const bool has_snapshot =
        recovery != nullptr && recovery->kind != ShardJournal::Event::Kind::kRestart;
    Blame(absl::StrCat(
        StepOfUnservedShard(group), has_snapshot ? "; or the state in the snapshot" : "",
        block_.is_unreadable()
            ? ". If the answer is not about the shard, look at the way of a result from the "
              "applied entry to the clerk"
            : ""));
  }

  std::string StepOfUnservedShard(Party group) const {
    const std::string check = "; or the check whether the group serves the shard";
    if (scene_.AdoptionOf(group) == nullptr) {
      return "the leader's step that proposes the next configuration, and its execution; or the "
             "state that the adoption gives to the shard" +
             check;
    }
    const bool has_moved = std::ranges::any_of(scene_.Moves(), [&](const ShardMove& move) {
      return move.shard == scene_.ShardOf(late_.keys[0]) && move.from != shardkv::kNobody;
    });
    return (has_moved ? "the state that the entries of a move give to the shard, when they install "
                        "or confirm it; or the adoption of a configuration"
                      : "the adoption of a configuration, for a shard without an earlier owner; or "
                        "the shard's initial state, which the constructor sets") +
           check;
  }

  const ShardScene& scene_;
  const ClientWork& late_;
  sim::Diagnosis out_;
  std::set<Party> owners_;
  ClerkBlock block_;
};

}  // namespace

sim::Diagnosis DiagnoseLateWork(const ShardScene& scene, const ClientWork& late) {
  return ClientChain(scene, late).Follow();
}

sim::Diagnosis DiagnoseEarlyReturn(const ShardScene& scene, const ClientWork& write) {
  const Exchange* answer = scene.AnswerTo(write);
  if (answer == nullptr) {
    return {.seen = {"No answer of a group has reached the clerk."},
            .step = "the clerk: it must try again until it succeeds"};
  }
  if (!write.writes.empty() && !absl::StrContains(answer->call.args, write.writes[0].text)) {
    return {.seen = {"The clerk's request lacks the text: " + ShowMessage(answer->call.args) + "."},
            .step = "the clerk's Put or Append, and its making of the request",
            .servers = {write.node}};
  }
  return {
      .seen = {absl::StrFormat("The clerk returned after n%d had answered %s.", answer->call.to,
                               ShowMessage(answer->call.reply)),
               scene.DescribeLog(answer->to, write.began, write.returned)},
      .step = Agrees(answer->call.reply) == false
                  ? "the clerk: it must not take a refusal for a result"
                  : "the way of a request through Raft: the server may answer only when its "
                    "own entry is applied; or the handler's making of that entry, and of its reply",
      .servers = {write.node, answer->call.to}};
}

sim::Diagnosis DiagnoseAnswerWithoutOwner(const ShardScene& scene, sim::NodeId clerk,
                                          sim::Nanos began) {
  ClientWork work;
  work.node = clerk;
  work.began = began;
  work.returned = scene.now;
  const Exchange* const answer = scene.AnswerTo(work);
  if (answer == nullptr || Agrees(answer->call.reply) == false) {
    return {
        .seen = {"The clerk has returned without a success of any group."},
        .step = "the clerk: it must try again after a refusal, and while the shard has no group",
        .servers = {clerk}};
  }
  return {.seen = {absl::StrFormat("n%d has answered %s.", answer->call.to,
                                   ShowMessage(answer->call.reply))},
          .step =
              "the check whether the group serves a shard; or the adoption of a configuration "
              "without this group"};
}

}  // namespace tests
