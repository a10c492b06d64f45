// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/paxos_picture.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/paxos/message_picture.h"
#include "tests/paxos/paxos_oracle.h"
#include "viewer/facts.h"

namespace tests {
namespace {

constexpr viewer::Table kSlotBoxes{
    "Slots", viewer::Form::kBoxes,
    "A slot, as the server's messages show it. The colour is the round of its ballot. Filled: the "
    "service has received the decision since the last boot.",
    "forgotten through"};
constexpr viewer::Table kServerRows{"Server", viewer::Form::kRows};
constexpr viewer::Table kReignBars{
    "Leaders", viewer::Form::kBars,
    "A leader sends Accept with its ballot. 2/n1 is the ballot of n1 in round 2."};

// A leader that sends no Accept for so long is not shown as a leader.
constexpr sim::Nanos kSilentLeader = 1'000'000'000;

std::string ProposalText(const paxos::Entry& entry) {
  return absl::StrCat(ShownCommand(entry.command), " with ", Shown(entry.ballot));
}

}  // namespace

PaxosPicture::PaxosPicture(sim::World& world) : world_(world) {
  viewer::Recording* const recording = world.recording();
  if (recording == nullptr) return;
  for (const viewer::Table& table : {kServerRows, kSlotBoxes, kReignBars}) {
    viewer::AddTable(*recording, table);
  }
}

void PaxosPicture::Moved(const labrpc::Call& call) {
  if (world_.recording() == nullptr) return;
  Refresh();
  RecordPaxos(*world_.recording(), call);
  if (call.state == labrpc::Call::State::kRequestSent) {
    SlotRequestLeft(call);
    LogRequestLeft(call);
  } else if (call.state == labrpc::Call::State::kReplySent) {
    SlotReplyLeft(call);
    LogReplyLeft(call);
  }
}

// ---- PA and PB: each slot has its own ballots. ----

void PaxosPicture::SlotRequestLeft(const labrpc::Call& call) {
  std::map<int64_t, Slot>& slots = servers_[call.from].slots;
  if (call.method == "Paxos.Prepare") {
    const auto args = ReadMessage<paxos::PrepareArgs>(call.args);
    slots[args.slot].prepared = args.ballot;
    Show(call.from, args.slot);
  } else if (call.method == "Paxos.Accept") {
    const auto args = ReadMessage<paxos::AcceptArgs>(call.args);
    slots[args.slot].proposed = {args.proposal.ballot, args.proposal.value};
    Show(call.from, args.slot);
  }
}

void PaxosPicture::SlotReplyLeft(const labrpc::Call& call) {
  std::map<int64_t, Slot>& slots = servers_[call.to].slots;
  if (call.method == "Paxos.Prepare") {
    const auto args = ReadMessage<paxos::PrepareArgs>(call.args);
    const auto reply = ReadMessage<paxos::PrepareReply>(call.reply);
    Slot& slot = slots[args.slot];
    const bool is_new = Raise(call.to, slot.promised, reply.ok ? args.ballot : reply.promised);
    if (reply.ok && is_new) slot.accepted = {reply.accepted.ballot, reply.accepted.value};
    Show(call.to, args.slot);
  } else if (call.method == "Paxos.Accept") {
    const auto args = ReadMessage<paxos::AcceptArgs>(call.args);
    const auto reply = ReadMessage<paxos::AcceptReply>(call.reply);
    Slot& slot = slots[args.slot];
    Raise(call.to, slot.promised, reply.ok ? args.proposal.ballot : reply.promised);
    if (reply.ok) slot.accepted = {args.proposal.ballot, args.proposal.value};
    Show(call.to, args.slot);
  }
}

void PaxosPicture::Done(sim::NodeId node, int64_t slot) {
  if (world_.recording() == nullptr) return;
  Refresh();
  viewer::Facts(*world_.recording(), node)
      .Set(kServerRows, "done", {.label = "done with", .text = absl::StrCat("slot ", slot)});
}

void PaxosPicture::Keeps(sim::NodeId node, int64_t slot) {
  if (world_.recording() == nullptr) return;
  Refresh();
  Server& server = servers_[node];
  if (std::exchange(server.first_kept, slot) == slot) return;
  viewer::Facts facts(*world_.recording(), node);
  const auto kept = server.slots.lower_bound(slot);
  for (auto it = server.slots.begin(); it != kept; ++it) {
    facts.End(kSlotBoxes, absl::StrCat(it->first));
  }
  server.slots.erase(server.slots.begin(), kept);
  if (slot <= 1) return facts.End(kServerRows, "forgotten");
  facts.Set(kServerRows, "forgotten",
            {.label = "forgotten through", .text = absl::StrCat(slot - 1, ", says Min()")});
}

// ---- PC: one ballot for all slots. ----

void PaxosPicture::LogRequestLeft(const labrpc::Call& call) {
  viewer::Recording& recording = *world_.recording();
  Server& server = servers_[call.from];
  if (call.method == "PaxosLog.Prepare") {
    const paxos::Ballot ballot = ReadMessage<paxos::PrepareLogArgs>(call.args).ballot;
    if (server.reign && server.reign->ballot < ballot) EndReign(call.from, recording.last_line());
    viewer::Facts(recording, call.from)
        .Set(kServerRows, "proposer", {.label = "own ballot", .text = Shown(ballot)});
  } else if (call.method == "PaxosLog.Accept") {
    const auto args = ReadMessage<paxos::AcceptLogArgs>(call.args);
    if (!server.reign || server.reign->ballot != args.ballot) {
      viewer::Facts(recording, call.from)
          .Set(kReignBars, "",
               {.label = "leads with ballot " + Shown(args.ballot),
                .colour = args.ballot.round,
                .is_firm = true});
    }
    server.reign = {.ballot = args.ballot, .last_line = recording.last_line()};
    for (const auto& [number, command] : args.commands) {
      server.slots[number].proposed = {args.ballot, command};
      Show(call.from, number);
    }
  }
}

void PaxosPicture::LogReplyLeft(const labrpc::Call& call) {
  if (call.method == "PaxosLog.Prepare") {
    const auto args = ReadMessage<paxos::PrepareLogArgs>(call.args);
    const auto reply = ReadMessage<paxos::PrepareLogReply>(call.reply);
    PromiseAll(call.to, reply.ok ? args.ballot : reply.promised);
    for (const auto& [number, entry] : reply.accepted) {
      servers_[call.to].slots[number].accepted = entry;
      Show(call.to, number);
    }
  } else if (call.method == "PaxosLog.Accept") {
    const auto args = ReadMessage<paxos::AcceptLogArgs>(call.args);
    const auto reply = ReadMessage<paxos::AcceptLogReply>(call.reply);
    PromiseAll(call.to, reply.ok ? args.ballot : reply.promised);
    if (!reply.ok) return;
    for (const auto& [number, command] : args.commands) {
      servers_[call.to].slots[number].accepted = {args.ballot, command};
      Show(call.to, number);
    }
  }
}

void PaxosPicture::PromiseAll(sim::NodeId node, const paxos::Ballot& ballot) {
  Server& server = servers_[node];
  if (!Raise(node, server.promised, ballot)) return;
  viewer::Recording& recording = *world_.recording();
  viewer::Facts(recording, node)
      .Set(kServerRows, "promised", {.label = "promised", .text = Shown(ballot)});
  if (server.reign && server.reign->ballot < ballot) EndReign(node, recording.last_line());
}

void PaxosPicture::EndReign(sim::NodeId node, int64_t line) {
  servers_[node].reign.reset();
  viewer::Facts(*world_.recording(), node, line).End(kReignBars, "");
}

// ---- All stages. ----

void PaxosPicture::Decided(sim::NodeId node, int64_t slot, const paxos::Command& value) {
  if (world_.recording() == nullptr) return;
  Refresh();
  servers_[node].slots[slot].decided = value;
  Show(node, slot);
}

void PaxosPicture::Refresh() {
  const viewer::Recording* const recording = world_.recording();
  if (recording == nullptr) return;
  for (auto& [node, server] : servers_) {
    const int life = world_.incarnation(node);
    const int before = std::exchange(server.life, life);
    if (before != 0 && before != life) {
      server.reign.reset();
      for (auto& [number, slot] : server.slots) {
        slot.decided.reset();
        Show(node, number);
      }
    }
    if (!server.reign) continue;
    const int64_t last = server.reign->last_line;
    if (world_.now() - recording->line(last).at_ns > kSilentLeader) EndReign(node, last + 1);
  }
}

bool PaxosPicture::Raise(sim::NodeId node, Promise& promise, const paxos::Ballot& ballot) const {
  const int life = world_.incarnation(node);
  if (ballot.round <= 0 || (promise.life == life && ballot <= promise.ballot)) return false;
  promise = {.ballot = ballot, .life = life};
  return true;
}

void PaxosPicture::Show(sim::NodeId node, int64_t number) {
  Slot& slot = servers_[node].slots[number];
  const paxos::Ballot promised = slot.promised.ballot;
  const paxos::Ballot newest = std::max(slot.accepted.ballot, slot.proposed.ballot);
  std::vector<std::string> parts;
  if (promised.round > 0) parts.push_back("promised " + Shown(promised));
  if (slot.accepted.ballot.round > 0) parts.push_back("accepted " + ProposalText(slot.accepted));
  if (slot.proposed.ballot > slot.accepted.ballot) {
    parts.push_back("proposed " + ProposalText(slot.proposed));
  }
  if (slot.prepared > std::max(promised, newest)) {
    parts.push_back("asked for promises with " + Shown(slot.prepared));
  }
  if (slot.decided) parts.push_back("decided " + ShownCommand(*slot.decided));
  const std::string text = absl::StrJoin(parts, ", ");
  if (std::exchange(slot.shown, text) == text) return;
  viewer::Facts facts(*world_.recording(), node);
  const std::string key = absl::StrCat(number);
  if (text.empty()) return facts.End(kSlotBoxes, key);
  facts.Set(kSlotBoxes, key,
            {.label = key,
             .text = absl::StrCat("slot ", key, ": ", text),
             .colour = newest.round,
             .is_firm = slot.decided.has_value()});
}

}  // namespace tests
