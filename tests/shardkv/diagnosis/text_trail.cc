// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/text_trail.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "linearizability/kv_model.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/hand_over.h"
#include "tests/shardkv/diagnosis/message_reading.h"
#include "tests/shardkv/diagnosis/outcomes.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;
using linearizability::Quoted;

class TextTrail {
 public:
  TextTrail(const ShardScene& scene, const Anomaly& anomaly, bool has_plain)
      : scene_(scene), anomaly_(anomaly), has_plain_(has_plain) {}

  sim::Diagnosis Follow() && {
    const std::string text = Quoted(anomaly_.write.text);
    if (anomaly_.kind == Anomaly::Kind::kMissing) {
      Say(absl::StrFormat("The write of %s %s: it returned at %s, and a read at %s misses it.",
                          text, IsSeenLater() ? "is seen too late" : "is lost",
                          shown::Time(writer_.returned), shown::Time(reader_.returned)));
    } else {
      Say(absl::StrCat(
          "The text ", text, " comes from ", writer_.name, ".",
          anomaly_.kind == Anomaly::Kind::kTwice ? " A read finds it more than once." : ""));
    }
    SayRequests();
    SayEntries();
    SayMoves();
    SayRecoveries();
    std::vector<std::string> absent;
    if (requests_.size() < 2) absent.emplace_back("no retry of the clerk");
    if (moves_.empty()) absent.emplace_back("no move of the shard");
    if (!has_recovery_)
      absent.emplace_back("no restart or loaded snapshot at a server that answered");
    if (!absent.empty())
      Say(absl::StrCat("In between, there was ", absl::StrJoin(absent, ", "), "."));
    if (writer_.is_transaction) SayProtocol();
    if (BlameReader() || BlameVotes() || BlameLaterWork() || BlameRivals() || BlameDecision() ||
        BlameAttempts() || BlameAdoption() || BlameHandOver() || BlameSnapshot()) {
      return std::move(out_);
    }
    if (!BlameAnswer())
      out_.step = writer_.is_transaction || reader_.is_transaction ? StepOfTransaction()
                                                                   : StepOfOperation();
    return std::move(out_);
  }

 private:
  void Say(std::string sentence) { out_.seen.push_back(std::move(sentence)); }
  bool HasText(const std::string& bytes) const {
    return absl::StrContains(bytes, anomaly_.write.text);
  }

  bool HasRead(const ClientWork& work) const {
    return std::ranges::any_of(work.reads, [&](const ClientWork::Text& read) {
      return read.key == anomaly_.write.key && HasText(read.text);
    });
  }

  bool IsSeenLater() const {
    return std::ranges::any_of(scene_.work, [&](const ClientWork& work) {
      return work.returned > reader_.returned && HasRead(work);
    });
  }

  // Other work that has read the text before the read that misses it began, or null.
  const ClientWork* EarlierReader() const {
    const auto found = std::ranges::find_if(scene_.work, [&](const ClientWork& work) {
      return &work != &writer_ && work.returned <= reader_.began && HasRead(work);
    });
    return found == scene_.work.end() ? nullptr : &*found;
  }

  // Other work that writes the key while the writer is open, or null.
  const ClientWork* RivalWriter() const {
    const auto found = std::ranges::find_if(scene_.work, [&](const ClientWork& work) {
      return work.node != writer_.node && work.began < writer_.returned &&
             work.returned > writer_.began &&
             std::ranges::count(work.writes, anomaly_.write.key, &ClientWork::Text::key) > 0;
    });
    return found == scene_.work.end() ? nullptr : &*found;
  }

  // For a lost plain write: the first move whose new owner has no entry with the text. Or null.
  const ShardMove* LossyMove() const {
    const auto lossy = std::ranges::find_if(moves_, [&](const ShardMove& move) {
      return std::ranges::none_of(
          scene_.journal.EntriesOf(move.to, scene_.BeginOf(move.number), end_),
          [&](const auto* entry) { return HasText(entry->step.data); });
    });
    const bool is_lost = anomaly_.kind == Anomaly::Kind::kMissing && !writer_.is_transaction;
    return is_lost && lossy != moves_.end() ? &*lossy : nullptr;
  }

  // The state of a follower does not matter as long as it only refuses.
  bool HasAnsweredAfter(const ShardJournal::Event& event) const {
    return !scene_.journal
                .Find(event.at,
                      [&](const Exchange& e) {
                        return e.call.to == event.node && e.answered_at <= end_ &&
                               Agrees(e.call.reply) != false;
                      })
                .empty();
  }

  // A follower's refusal makes no retry that matters.
  void SayRequests() {
    requests_ = scene_.journal.Find(writer_.began, [&](const Exchange& e) {
      return e.call.from == writer_.node && HasText(e.call.args) && e.call.sent_at <= end_ &&
             !(e.is_heard() && HasValueLike(e.call.reply, "Leader"));
    });
    if (requests_.size() < 2) return;
    const std::string& first = requests_.front()->call.args;
    const std::string& last = requests_.back()->call.args;
    Say(absl::StrCat("The clerk sent the write ", ShowTimes(requests_.size()),
                     first == last ? absl::StrCat(", with equal bytes: ", ShowMessage(first), ".")
                                   : absl::StrCat(": first ", ShowMessage(first), ", and last ",
                                                  ShowMessage(last), ".")));
  }

  void SayEntries() {
    constexpr size_t kMostEntries = 4;
    for (const auto& [group, health] : scene_.health) {
      std::vector<std::string> places;
      for (const ShardJournal::Entry* entry :
           scene_.journal.EntriesOf(group, writer_.began, end_)) {
        if (!HasText(entry->step.data)) continue;
        places.push_back(
            absl::StrFormat("%s at %s", KindOfMessage(entry->step.data), shown::Time(entry->at)));
      }
      if (places.empty()) continue;
      if (places.size() > kMostEntries) {  // the last ones have often decided
        places.erase(places.begin() + 1, places.end() - (kMostEntries - 1));
        places.insert(places.begin() + 1, "...");
      }
      Say(absl::StrCat("Entries of ", NameOf(group),
                       " with this text: ", absl::StrJoin(places, ", "), "."));
    }
  }

  // A move lies in between unless the writer's group had the shard from it, or it began too late.
  void SayMoves() {
    const Exchange* done = scene_.AnswerTo(writer_);
    const Exchange* read = scene_.AnswerTo(reader_);
    for (const ShardMove& move : scene_.Moves()) {
      if (move.shard != scene_.ShardOf(anomaly_.write.key) || move.from == shardkv::kNobody)
        continue;
      const ShardJournal::Event* cut = scene_.AdoptionOf(move.from, move.number);
      const sim::Nanos begin = scene_.BeginOf(move.number);
      const bool is_at_old_owner = done != nullptr && done->to == move.from &&
                                   !writer_.is_transaction && !HasLaterMove(move, writer_.returned);
      const bool is_over = (cut != nullptr ? cut->at : begin) < writer_.began && !is_at_old_owner;
      const bool is_too_late =
          begin > end_ || (is_at_old_owner && read != nullptr && read->to == move.from &&
                           !reader_.is_transaction && (cut == nullptr || cut->at > end_));
      if (!is_too_late && !is_over) moves_.push_back(move);
    }
    if (moves_.empty()) return;
    const ShardMove* const lossy = LossyMove();
    const ShardMove& move = lossy != nullptr ? *lossy : moves_.front();
    Say(absl::StrFormat("Configuration %d moves the key's shard, %d, from %s to %s.%s", move.number,
                        move.shard, NameOf(move.from), NameOf(move.to),
                        moves_.size() > 1 ? " There are more moves." : ""));
    if (const ShardJournal::Event* cut = scene_.AdoptionOf(move.from, move.number)) {
      Say(absl::StrFormat("The old owner adopted it at %s.", shown::Time(cut->at)));
    }
    if (writer_.is_transaction) return;
    const ShardJournal::Exchanges carriers =
        scene_.journal.Find(scene_.BeginOf(move.number), [&](const Exchange& e) {
          return e.is_between_groups() && e.call.sent_at <= end_ &&
                 std::minmax(e.from, e.to) == std::minmax(move.from, move.to) &&
                 (HasText(e.call.args) || HasText(e.call.reply));
        });
    has_travelled_ = !carriers.empty();
    Say(has_travelled_ ? absl::StrFormat("The text went between the groups in %s at %s.",
                                         shown::Name(carriers[0]->call.method),
                                         shown::Time(carriers[0]->call.sent_at))
                       : "No message between the groups has carried the text in this move.");
  }

  bool HasLaterMove(const ShardMove& move, sim::Nanos before) const {
    return std::ranges::any_of(scene_.Moves(), [&](const ShardMove& later) {
      return later.shard == move.shard && later.number > move.number && later.to == move.from &&
             scene_.BeginOf(later.number) < before;
    });
  }

  void SayRecoveries() {
    std::set<Party> groups = {scene_.OwnerOf(anomaly_.write.key)};
    for (const ShardMove& move : moves_) groups.insert({move.from, move.to});
    for (const Exchange* request : requests_) groups.insert(request->to);
    if (const Exchange* read = scene_.AnswerTo(reader_)) groups.insert(read->to);
    const ShardJournal::Event* recovery = nullptr;  // the first one, with a snapshot if possible
    for (const ShardJournal::Event& event : scene_.journal.events()) {
      if (event.kind == ShardJournal::Event::Kind::kAdoption || event.at < writer_.began ||
          event.at > end_ || !groups.contains(scene_.journal.PartyOf(event.node)) ||
          has_snapshot_) {
        continue;
      }
      if (!HasAnsweredAfter(event)) continue;
      has_snapshot_ = event.kind != ShardJournal::Event::Kind::kRestart;
      if (recovery == nullptr || has_snapshot_) recovery = &event;
    }
    has_recovery_ = recovery != nullptr;
    if (has_recovery_) Say(Describe(*recovery));
  }

  // Counts the entries of the writer's groups while the writer was open.
  void SayProtocol() {
    std::set<Party> groups;
    for (const std::string& key : writer_.keys) groups.insert(scene_.OwnerOf(key));
    groups.erase(shardkv::kNobody);
    for (const Party group : groups) {
      Say(scene_.DescribeLog(group, writer_.began, std::min(writer_.returned, end_)));
    }
  }

  bool Blame(std::string step) {
    out_.step = std::move(step);
    return true;
  }

  // The group's answer has the text, but the clerk's result lacks it.
  bool BlameReader() {
    const Exchange* const read = scene_.AnswerTo(reader_);
    if (anomaly_.kind != Anomaly::Kind::kMissing || reader_.is_transaction || read == nullptr ||
        !HasText(read->call.reply)) {
      return false;
    }
    Say("The answer to the read has the text: " + ShowMessage(read->call.reply) + ".");
    return Blame("the clerk's Get: it must return the value of the answer");
  }

  // For a missing text, the first decision after the group's last vote counts.
  bool BlameDecision() {
    if (anomaly_.kind != Anomaly::Kind::kMissing || !moves_.empty() || has_snapshot_) return false;
    const Party group = scene_.OwnerOf(anomaly_.write.key);
    sim::Nanos voted = sim::kNever;
    for (const Exchange* vote : protocol_.votes) {
      if (vote->to == group) voted = vote->call.sent_at;
    }
    const Decision* first = nullptr;
    std::map<Party, const Decision*> commits;  // without a question
    for (const Decision& told : protocol_.decisions) {
      if (told.is_commit && !told.is_answer) commits.try_emplace(told.group(), &told);
      if (first == nullptr && told.group() == group && told.exchange->call.sent_at >= voted &&
          told.exchange->is_answered() && Agrees(told.exchange->call.reply) != false) {
        first = &told;
      }
    }
    if (!commits.empty() && !commits.contains(group)) {
      Say(commits.begin()->second->Describe() + " No such call went to " + NameOf(group) + ".");
      return Blame(
          "the coordinator's list of the groups of an attempt, and its sending of the decision: "
          "each group must get it, also its own");
    }
    if (first == nullptr || IsSeenLater()) return false;
    Say(first->Describe());
    const std::string method = shown::Name(first->exchange->call.method);
    if (!first->is_commit) {
      return Blame(first->is_answer ? "the coordinator's answer to " + method +
                                          ", and the record that it reads; or the coordinator's "
                                          "wait until each group has finished"
                                    : "the decision that the coordinator sends, and its answer to "
                                      "the clerk: both must follow the entry with the decision");
    }
    if (const ClientWork* rival = RivalWriter()) {
      Say(Capitalized(rival->name) + " writes the same key, and was open at the same time.");
      return Blame(
          "the check of the locks, in a vote and in a plain operation: no other write may take the "
          "key until the group has finished; or the execution of the commit");
    }
    return Blame(absl::StrCat(
        first->is_answer ? "the group's use of the answer to " : "the handler of ", method,
        ", and the execution of its entry: a commit must store the writes; or the writes that a "
        "group notes when it votes"));
  }

  // A group has given away a key of an open transaction.
  bool BlameAdoption() {
    if (anomaly_.kind != Anomaly::Kind::kOther && anomaly_.kind != Anomaly::Kind::kMissing)
      return false;
    for (const ShardMove& move : scene_.Moves()) {
      const ShardJournal::Event* const cut = scene_.AdoptionOf(move.from, move.number);
      const auto is_moved = [&](const std::string& key) {
        return scene_.ShardOf(key) == move.shard;
      };
      for (const ClientWork* work : {&writer_, &reader_}) {
        if (cut == nullptr || !work->is_transaction || cut->at < work->began ||
            cut->at > work->returned || std::ranges::none_of(work->keys, is_moved))
          continue;
        Say(absl::StrFormat("At %s, %s gave away shard %d, while %s was open.",
                            shown::Time(cut->at), NameOf(move.from), move.shard, work->name));
        return Blame(
            "the adoption of a configuration: a locked key must not leave without its lock; or the "
            "check that a voting group serves each key; or " +
            std::string(anomaly_.kind == Anomaly::Kind::kMissing
                            ? "the way of the decision to each group"
                            : "the taking and the check of the locks"));
      }
    }
    return false;
  }

  // For a repeated text, counts the attempts that were committed.
  bool BlameAttempts() {
    std::set<std::string> attempts;
    for (const Decision& told : protocol_.decisions) {
      if (told.is_commit) attempts.insert(told.attempt);
    }
    if (anomaly_.kind != Anomaly::Kind::kTwice || attempts.empty()) return false;
    Say(absl::StrFormat("Messages between the groups tell a commit for %d of its attempts.",
                        attempts.size()));
    if (attempts.size() == 1) {
      const bool has_abort = !std::ranges::all_of(protocol_.decisions, &Decision::is_commit);
      return Blame(std::string(has_abort ? "the group's handler of a decision, and the execution "
                                           "of its entry: an abort must store no writes; or "
                                         : "") +
                   "a group's check for a repeated Prepare of an attempt that it has finished, and "
                   "the finishing, which must note the attempt" +
                   OrSnapshot("the finished attempts"));
    }
    return Blame(absl::StrCat(
        moves_.empty() ? ""
                       : "the records of transactions in a move: the old owner gives them, and the "
                         "new owner merges them into its own; or ",
        "the record that a transaction is done, which the start of a new attempt must find",
        moves_.empty()
            ? "; or the decision that the coordinator tells for an attempt that it gives up"
            : "",
        OrSnapshot("the records")));
  }

  // The key's group has refused its part, and yet the transaction has returned.
  bool BlameVotes() {
    if (anomaly_.kind != Anomaly::Kind::kMissing || !writer_.is_transaction || !moves_.empty()) {
      return false;
    }
    const ShardJournal::Exchanges asked =
        scene_.journal.Find(writer_.began, [&](const Exchange& e) {
          return e.is_between_groups() && e.to == scene_.OwnerOf(anomaly_.write.key) &&
                 e.call.sent_at <= writer_.returned && HasText(e.call.args) && e.is_answered() &&
                 Agrees(e.call.reply) != false;
        });
    if (asked.empty()) return false;
    const std::string& vote = asked.back()->call.reply;
    if (!HasValueLike(vote, "NotHere") && !HasValueLike(vote, "Lock")) return false;
    Say(absl::StrCat("The last answer of the key's group to ",
                     shown::Name(asked.back()->call.method), " was ", ShowMessage(vote), "."));
    out_.step =
        "the coordinator's count of the votes: it may commit only after a yes of each group";
    return true;
  }

  bool BlameHandOver() {
    const ShardMove* const move = LossyMove();
    const auto found = move != nullptr ? FindWrongHandOver(scene_, *move, anomaly_) : std::nullopt;
    if (!found.has_value()) return false;
    for (const std::string& sentence : found->seen) Say(sentence);
    out_.servers = found->servers;
    out_.step = found->step;
    return true;
  }

  // The text was still there after the last move, and has gone with a snapshot.
  bool BlameSnapshot() {
    if (anomaly_.kind != Anomaly::Kind::kMissing || writer_.is_transaction) return false;
    if (LossyMove() != nullptr) return false;
    const ShardJournal::Exchange* const read = scene_.AnswerTo(reader_);
    const ShardJournal::Event* const load =
        read == nullptr ? nullptr : scene_.LastRecovery(read->call.to, writer_.returned, end_);
    if (load == nullptr || load->kind == ShardJournal::Event::Kind::kRestart) return false;
    const auto has_arrived = [&](const ShardMove& move) {
      const ShardJournal::Event* const adoption = scene_.AdoptionOf(move.to, move.number);
      return adoption != nullptr && adoption->at < load->at;
    };
    if (!std::ranges::all_of(moves_, has_arrived)) return false;
    const std::string sentence = Describe(*load);
    if (std::ranges::count(out_.seen, sentence) == 0) Say(sentence);
    Say("That server has answered the read.");
    out_.step = absl::StrCat(
        "the loading of a snapshot, at boot and from Raft, and the fields that a snapshot keeps",
        moves_.empty() ? "" : "; or the move of the shard");
    return true;
  }

  // A text that was there, and has gone without a move or a restart, was overwritten.
  bool BlameLaterWork() {
    if (anomaly_.kind != Anomaly::Kind::kMissing || !writer_.is_transaction || !moves_.empty() ||
        IsSeenLater())
      return false;
    const ClientWork* const witness = EarlierReader();
    if (witness == nullptr) return false;
    Say(absl::StrCat(Capitalized(witness->name), " has read the text, so it was written."));
    out_.step =
        "the execution of a later transaction's steps: only its own writes may change a key" +
        OrSnapshot("the shard") + "; or the finishing of a transaction, and its locks";
    return true;
  }

  // The group has carried out another write of the transaction, so it has heard the decision.
  bool BlameRivals() {
    if (anomaly_.kind != Anomaly::Kind::kMissing || !moves_.empty() || IsSeenLater()) return false;
    const Party group = scene_.OwnerOf(anomaly_.write.key);
    const auto other = std::ranges::find_if(writer_.writes, [&](const ClientWork::Text& write) {
      return write.key != anomaly_.write.key && scene_.OwnerOf(write.key) == group &&
             std::ranges::any_of(reader_.reads, [&](const ClientWork::Text& read) {
               return read.key == write.key && absl::StrContains(read.text, write.text);
             });
    });
    if (other == writer_.writes.end()) return false;
    Say(absl::StrFormat("The read finds the transaction's text %s, whose key is in %s, too.",
                        Quoted(other->text), NameOf(group)));
    out_.step =
        "the check of the locks: no other write may take the key until the group has finished; or "
        "the writes that a group notes for each step, and their execution at the finish" +
        OrSnapshot("the locks");
    return true;
  }

  // Returns true if an operation has no entry, or a wrong group has answered it.
  bool BlameAnswer() {
    for (const ClientWork* work : {&writer_, &reader_}) {
      const Exchange* answer = scene_.AnswerTo(*work);
      if (answer == nullptr || work->is_open() || work->is_transaction) continue;
      if (scene_.journal.EntriesOf(answer->to, work->began, work->returned).empty()) {
        Say(absl::StrFormat("n%d answered %s, though %s committed no entry meanwhile.",
                            answer->call.to, work->name, NameOf(answer->to)));
        out_.step = "the handler of the clerk's request: it answers without the log";
        return true;
      }
      if (!scene_.MayHaveOwned(answer->to, anomaly_.write.key, work->began, work->returned)) {
        Say(
            absl::StrFormat("n%d answered %s with success. But meanwhile, no configuration that %s "
                            "had adopted gave it the key.",
                            answer->call.to, work->name, NameOf(answer->to)));
        out_.step =
            "the group's check that it serves the key, when it executes the entry; or the handler "
            "of the clerk's request, which must pass on a refusal";
        return true;
      }
    }
    return false;
  }

  std::string OrSnapshot(const char* what) const {
    return has_snapshot_ ? absl::StrCat("; or ", what, " in the snapshot") : "";
  }

  std::string StepOfOperation() const {
    if (anomaly_.kind == Anomaly::Kind::kTwice) {
      if (requests_.size() > 1 && requests_.front()->call.args != requests_.back()->call.args) {
        return "the clerk: all retries of a write need the same number";
      }
      return absl::StrCat("the check for duplicates",
                          moves_.empty() ? "" : "; or the clients' numbers that move with a shard",
                          OrSnapshot("these numbers"));
    }
    if (moves_.empty()) {
      return "the execution of a write or read, with its check for duplicates and the handler's "
             "reply; or the clerk's "
             "identity and number for each write; or an entry that "
             "installs or deletes the shard again" +
             OrSnapshot("the shard");
    }
    if (anomaly_.kind != Anomaly::Kind::kMissing)
      return "the move of the shard" + OrSnapshot("the shard");
    return (has_travelled_
                ? "the new owner: it must install the data of this move once, and serve only after "
                  "that"
                : "the hand-over: the old owner must stop serving before it gives the "
                  "data away, and the new owner must wait for an answer that has the data; or the "
                  "adoption of a configuration, which finds each shard's old owner") +
           OrSnapshot("the shard") +
           (has_travelled_ || EarlierReader() != nullptr
                ? ""
                : ". No earlier read has seen the text, so also check the execution of the write");
  }

  std::string StepOfTransaction() const {
    const std::string or_move = moves_.empty() ? "" : "; or the move of a shard, with its ";
    switch (anomaly_.kind) {
      case Anomaly::Kind::kTwice:
        return (moves_.empty() ? ""
                               : "the move of a shard: the new owner must get and keep the records "
                                 "of its transactions; or ") +
               std::string(
                   "the record that a transaction is done, which a repeated request must find; or "
                   "the writes of an attempt that was given up; or a group's check for a repeated "
                   "Prepare of an attempt that it has finished; or the result of the entry with a "
                   "decision: an earlier decision counts") +
               OrSnapshot("the records");
      case Anomaly::Kind::kRefused:
        return "the end of a refused transaction: no group may carry out its writes";
      case Anomaly::Kind::kMissing:
        return "the way of the decision to each group: the coordinator sends it, or answers a "
               "question from its log; or the finishing there, and the check of the locks until "
               "then" +
               (moves_.empty() ? "" : or_move + "locks") + OrSnapshot("the locks");
      default:
        return (has_plain_ ? "the check of the locks in plain operations; or " : std::string()) +
               "the locks: a group's vote must check and take one for each key that a step reads, "
               "checks or writes. They stay until the group has finished" +
               (moves_.empty() ? "" : or_move + "locks") + OrSnapshot("the locks");
    }
  }

  const ShardScene& scene_;
  const Anomaly& anomaly_;
  const bool has_plain_;
  const ClientWork& writer_ = *anomaly_.writer;
  const ClientWork& reader_ = *anomaly_.reader;
  const sim::Nanos end_ = std::min(reader_.returned, scene_.now);
  const Protocol protocol_ = ProtocolOf(scene_, writer_);
  sim::Diagnosis out_;
  ShardJournal::Exchanges requests_;
  std::vector<ShardMove> moves_;
  bool has_travelled_ = false;
  bool has_recovery_ = false;
  bool has_snapshot_ = false;
};

}  // namespace

sim::Diagnosis FollowText(const ShardScene& scene, const Anomaly& anomaly, bool has_plain) {
  return TextTrail(scene, anomaly, has_plain).Follow();
}

}  // namespace tests
