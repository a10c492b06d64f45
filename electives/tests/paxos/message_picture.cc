// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/message_picture.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "paxos/log_messages.h"
#include "paxos/messages.h"
#include "tests/harness/plural.h"
#include "tests/paxos/paxos_oracle.h"

namespace tests {
namespace {

using labrpc::Call;

// "slot 5", or "slots 5 to 7".
std::string SlotsOf(const paxos::AcceptLogArgs& args) {
  const int64_t first = args.commands.begin()->first;
  const int64_t last = args.commands.rbegin()->first;
  return first == last ? absl::StrCat("slot ", first)
                       : absl::StrFormat("slots %d to %d", first, last);
}

// Most tests of PA have only slot 1, so short words leave it out.
std::string InSlot(int64_t slot) { return slot == 1 ? "" : absl::StrCat(", slot ", slot); }

void RecordRequest(viewer::Recording& recording, const Call& call) {
  if (call.method == "Paxos.Prepare") {
    const auto args = ReadMessage<paxos::PrepareArgs>(call.args);
    recording.Add("words", call.id, args.ballot.round,
                  "prepare " + Shown(args.ballot) + InSlot(args.slot));
  } else if (call.method == "Paxos.Accept") {
    const auto [slot, proposal] = ReadMessage<paxos::AcceptArgs>(call.args);
    recording.Add("words", call.id, proposal.ballot.round,
                  absl::StrCat("accept ", ShownValue(proposal.value), " with ",
                               Shown(proposal.ballot), InSlot(slot)));
  } else if (call.method == "Paxos.Learn") {
    const auto args = ReadMessage<paxos::LearnArgs>(call.args);
    recording.Add("words", call.id, 0, ShownValue(args.value) + " is chosen" + InSlot(args.slot));
  } else if (call.method == "PaxosLog.Prepare") {
    const auto args = ReadMessage<paxos::PrepareLogArgs>(call.args);
    recording.Add("words", call.id, args.ballot.round,
                  absl::StrFormat("prepare %s from slot %d", Shown(args.ballot), args.first));
  } else if (call.method == "PaxosLog.Accept") {
    const auto args = ReadMessage<paxos::AcceptLogArgs>(call.args);
    recording.Add("words", call.id, args.ballot.round,
                  absl::StrCat(args.commands.empty() ? "heartbeat" : "accept " + SlotsOf(args),
                               " with ", Shown(args.ballot)));
  }
}

void RecordReply(viewer::Recording& recording, const Call& call) {
  if (call.method == "Paxos.Prepare") {
    const auto args = ReadMessage<paxos::PrepareArgs>(call.args);
    const auto reply = ReadMessage<paxos::PrepareReply>(call.reply);
    const auto& [ballot, value] = reply.accepted;
    recording.Reply(call.id, args.ballot.round, reply.ok);
    recording.Add("words", call.id, 0,
                  !reply.ok ? "no"
                  : ballot.round == 0
                      ? "yes"
                      : absl::StrCat("yes, ", ShownValue(value), " with ", Shown(ballot)));
    if (!reply.ok) return;
    recording.Changed(call.to, viewer::Change::kVote, "promises ballot " + Shown(args.ballot));
  } else if (call.method == "Paxos.Accept") {
    const auto [ballot, value] = ReadMessage<paxos::AcceptArgs>(call.args).proposal;
    const bool ok = ReadMessage<paxos::AcceptReply>(call.reply).ok;
    recording.Reply(call.id, ballot.round, ok);
    recording.Add("words", call.id, 0, ok ? "yes" : "no");
    if (!ok) return;
    recording.Changed(call.to, viewer::Change::kVote,
                      absl::StrCat("accepts ", ShownValue(value), " with ballot ", Shown(ballot)));
  } else if (call.method == "Paxos.Learn") {
    recording.Add("words", call.id, 0, "");
  } else if (call.method == "PaxosLog.Prepare") {
    const auto args = ReadMessage<paxos::PrepareLogArgs>(call.args);
    const auto reply = ReadMessage<paxos::PrepareLogReply>(call.reply);
    recording.Reply(call.id, args.ballot.round, reply.ok);
    recording.Add("words", call.id, 0,
                  !reply.ok ? "no"
                  : reply.accepted.empty()
                      ? "yes"
                      : "yes, with " + Counted(reply.accepted.size(), "proposal"));
    if (!reply.ok) return;
    recording.Changed(call.to, viewer::Change::kVote, "promises ballot " + Shown(args.ballot));
  } else if (call.method == "PaxosLog.Accept") {
    const auto args = ReadMessage<paxos::AcceptLogArgs>(call.args);
    const bool ok = ReadMessage<paxos::AcceptLogReply>(call.reply).ok;
    recording.Reply(call.id, args.ballot.round, ok);
    recording.Add("words", call.id, 0, ok ? "yes" : "no");
    if (!ok || args.commands.empty()) return;
    recording.Changed(call.to, viewer::Change::kVote,
                      absl::StrCat("accepts ", SlotsOf(args), " with ballot ", Shown(args.ballot)));
  }
}

}  // namespace

void RecordPaxos(viewer::Recording& recording, const Call& call) {
  if (call.state == Call::State::kRequestSent) RecordRequest(recording, call);
  if (call.state == Call::State::kReplySent) RecordReply(recording, call);
}

}  // namespace tests
