// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/herald.h"

#include "sim/sim.h"

namespace paxos {

Herald::Herald(const SlotChoices& choices, Monitor* monitor,
               const std::vector<labrpc::ClientEnd>& peers, int me, Ledger* ledger,
               DecisionChannel* decisions)
    : choices_(choices),
      monitor_(*monitor),
      peers_(peers),
      me_(me),
      ledger_(*ledger),
      decisions_(*decisions) {
  sim::MutexLock lock(&monitor_);
  for (int peer = 0; peer < std::ssize(peers); ++peer) {
    if (peer != me) others_.push_back(peer);
  }
  for (const auto& [slot, value] : ledger_.pages().decided) {
    if (choices_.decides_at_boot) Deliver(slot);
    if (choices_.teaches_at_boot) TeachAll(slot);
  }
  if (!choices_.asks_for_news && choices_.done_with_learn) return;
  monitor_.Go("news", [this] {
    while (true) {
      monitor_.SleepFor(absl::Seconds(1));
      for (const int peer : others_) monitor_.Go("news", [this, peer] { AskForNews(peer); });
    }
  });
}

void Herald::Proclaim(int64_t slot, const std::string& value) {
  Note(slot, value);
  if (choices_.learning != SlotChoices::Learning::kAcceptorsTell) TeachAll(slot);
}

bool Herald::Note(int64_t slot, const std::string& value) {
  acceptors_.erase(slot);
  if (ledger_.IsForgotten(slot)) return false;
  const bool is_new = !ledger_.IsDecided(slot);
  if (is_new) ledger_.NoteDecision(slot, value);
  if (is_new || choices_.decides_again) Deliver(slot);
  return is_new;
}

void Herald::Deliver(int64_t slot) {
  monitor_.Go("decision", [this, slot, value = ledger_.pages().decided.at(slot)] {
    if (choices_.decision_delay > absl::ZeroDuration()) {
      monitor_.SleepFor(sim::Random::Duration(absl::ZeroDuration(), choices_.decision_delay));
    }
    monitor_.Outside([&] { decisions_.Send({.slot = slot, .value = value}); });
  });
}

void Herald::TeachAll(int64_t slot) {
  for (const int peer : others_) Teach(peer, slot);
}

void Herald::Teach(int peer, int64_t slot) {
  if (!lessons_.emplace(peer, slot).second) return;
  monitor_.Go("teacher", [this, peer, slot] {
    while (ledger_.IsDecided(slot)) {
      const auto reply = monitor_.Call<LearnReply>(
          peers_[peer], "Paxos.Learn",
          LearnArgs{slot, ledger_.pages().decided.at(slot), DoneForLearn()});
      if (reply.has_value()) ledger_.MergeDone(reply->done);
      if (reply.has_value() || choices_.asks_for_news) break;
      monitor_.SleepFor(choices_.learn_pause);
    }
    lessons_.erase({peer, slot});
  });
}

std::vector<int64_t> Herald::DoneForLearn() const {
  return choices_.done_with_learn ? ledger_.pages().done : std::vector<int64_t>{};
}

LearnReply Herald::Learn(const LearnArgs& args) {
  sim::MutexLock lock(&monitor_);
  ledger_.MergeDone(args.done);
  const bool is_new = Note(args.slot, args.value);
  if (is_new && choices_.learning == SlotChoices::Learning::kPassOn) TeachAll(args.slot);
  return {.done = DoneForLearn()};
}

void Herald::ReportAccepted(const AcceptArgs& args) {
  if (choices_.learning != SlotChoices::Learning::kAcceptorsTell) return;
  const AcceptedArgs word{.acceptor = me_, .accepted = args};
  Count(word);
  for (const int peer : others_) {
    monitor_.Go("teller",
                [this, peer, word] { monitor_.Call<bool>(peers_[peer], "Paxos.Accepted", word); });
  }
}

bool Herald::Accepted(const AcceptedArgs& args) {
  sim::MutexLock lock(&monitor_);
  Count(args);
  return true;
}

void Herald::Count(const AcceptedArgs& args) {
  const auto& [slot, proposal] = args.accepted;
  if (ledger_.IsForgotten(slot) || ledger_.IsDecided(slot)) return;
  std::set<int>& acceptors = acceptors_[slot][proposal.ballot];
  acceptors.insert(args.acceptor);
  if (2 * acceptors.size() > peers_.size()) Note(slot, proposal.value);
}

void Herald::AskForNews(int peer) {
  NewsArgs args{.first_kept = ledger_.pages().first_kept};
  for (const auto& [slot, value] : ledger_.pages().decided) args.known.insert(slot);
  const auto reply = monitor_.Call<NewsReply>(peers_[peer], "Paxos.News", args);
  if (!reply.has_value()) return;
  ledger_.MergeDone(reply->done);
  for (const auto& [slot, value] : reply->decided) Note(slot, value);
}

NewsReply Herald::News(const NewsArgs& args) {
  sim::MutexLock lock(&monitor_);
  NewsReply reply;
  if (!choices_.done_with_learn) reply.done = ledger_.pages().done;
  if (!choices_.asks_for_news) return reply;
  for (const auto& [slot, value] : ledger_.pages().decided) {
    if (slot >= args.first_kept && !args.known.contains(slot)) reply.decided[slot] = value;
  }
  return reply;
}

}  // namespace paxos
