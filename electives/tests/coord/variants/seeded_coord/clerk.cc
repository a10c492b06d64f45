// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/clerk.h"

#include <algorithm>
#include <utility>

#include "coord/design_choices.h"
#include "coord/timing.h"
#include "coord/tree.h"
#include "coord/watch_list.h"
#include "sim/sim.h"

namespace coord {
namespace {

constexpr absl::Duration kMoment = absl::Milliseconds(20);

enum class Split : uint8_t { kNever, kReadsFromWrites, kAlways };

std::vector<std::vector<Operation>> PartsOf(const std::vector<Operation>& operations) {
  const Split split =
      kLists.OneOf("split", {Split::kNever, Split::kReadsFromWrites, Split::kAlways});
  std::vector<std::vector<Operation>> parts;
  for (const Operation& operation : operations) {
    if (parts.empty() || split == Split::kAlways ||
        (split == Split::kReadsFromWrites &&
         parts.back().back().is_read() != operation.is_read())) {
      parts.emplace_back();
    }
    parts.back().push_back(operation);
  }
  return parts;
}

bool HasBadPath(const Operation& operation) {
  return operation.kind != Operation::Kind::kSync && !IsPath(operation.path);
}

}  // namespace

Clerk::Clerk(std::vector<labrpc::ClientEnd> servers, absl::Duration timeout, OnEvent on_event)
    : on_event_(std::move(on_event)), link_(std::move(servers)), pulse_(&link_, timeout) {}

std::vector<Answer> Clerk::Do(const std::vector<Operation>& operations) {
  sim::MutexLock lock(&mu_);
  std::vector<Answer> answers;
  for (const std::vector<Operation>& part : PartsOf(operations)) {
    TellLateEvents();
    for (Answer& answer : DoPart(part)) {
      seen_zxid_ = answer.zxid;
      answers.push_back(std::move(answer));
    }
  }
  if (std::ranges::any_of(operations, &Operation::watch) && kEarlyEvents.Flag("lingers")) {
    Pause(kMoment);
  }
  return answers;
}

std::vector<Answer> Clerk::DoPart(const std::vector<Operation>& operations) {
  if (pulse_.has_ended() && kEndedSession.Flag("by itself")) {
    return {operations.size(), Answer{.code = Code::kSessionEnded, .zxid = seen_zxid_}};
  }
  if (!pulse_.has_ended() && std::ranges::all_of(operations, HasBadPath) &&
      kBadPath.Flag("by itself")) {
    return {operations.size(), Answer{.code = Code::kBadPath, .zxid = seen_zxid_}};
  }
  const bool only_reads = std::ranges::all_of(operations, &Operation::is_read);
  Command command = pulse_.CommandOf(only_reads ? Command::Kind::kRead : Command::Kind::kWrite);
  command.operations = operations;
  if (!only_reads) command.number = ++writes_;
  if (!only_reads || std::ranges::any_of(operations, &Operation::watch)) pulse_.Begin();
  return Send(command).answers;
}

void Clerk::Close() {
  sim::MutexLock lock(&mu_);
  TellLateEvents();
  pulse_.Stop();
  if (pulse_.has_ended() && kEndedSession.Flag("by itself")) return;
  Send(pulse_.CommandOf(Command::Kind::kClose));
}

Reply Clerk::Send(const Command& command) {
  const absl::Time sent = sim::Now();
  is_sending_ = true;
  const Request request{.command = command, .seen_index = seen_index_, .watches = watches_};
  mu_.Unlock();
  Reply reply = link_.Ask(request, ClerkPatience());
  mu_.Lock();
  is_sending_ = false;
  pulse_.Note(command, sent, reply);
  Accept(reply);
  return reply;
}

void Clerk::Accept(const Reply& reply) {
  seen_index_ = std::max(seen_index_, reply.index);
  const bool has_changed = DigestOf(reply.watches) != DigestOf(watches_);
  watches_ = reply.watches;
  if (has_changed) {
    sim::Go("listen", [this, generation = ++generation_] {
      sim::MutexLock lock(&mu_);
      Listen(generation);
    });
  }
  TellLateEvents();
  late_events_ = reply.own_events;
  for (const Event& event : reply.events) on_event_(event);
  if (kEarlyEvents.Flag("of the same call")) TellLateEvents();
  if (late_events_.empty()) return;
  sim::Go("late events", [this] {
    sim::SleepFor(kMoment);
    sim::MutexLock lock(&mu_);
    TellLateEvents();
  });
}

void Clerk::TellLateEvents() {
  for (const Event& event : std::exchange(late_events_, {})) on_event_(event);
}

void Clerk::Listen(int64_t generation) {
  const absl::Duration pause = absl::Milliseconds(
      OpenCall() > absl::ZeroDuration() ? 1 : kAsking.Between("interval", 50, 3000));
  const auto is_wanted = [&] {
    return generation == generation_ && !watches_.empty() && !pulse_.has_ended();
  };
  const Command command = pulse_.CommandOf(Command::Kind::kListen);
  while (is_wanted()) {
    Pause(is_sending_ ? std::max(pause, kMoment) : pause);
    const Request request{.command = command, .seen_index = seen_index_, .watches = watches_};
    mu_.Unlock();
    const Reply reply = link_.Ask(request, OpenCall() + ClerkPatience(), [&] {
      sim::MutexLock lock(&mu_);
      return is_wanted();
    });
    mu_.Lock();
    if (!reply.done || is_sending_ || !is_wanted()) continue;
    pulse_.Note(command, sim::Now(), reply);
    Accept(reply);
  }
}

void Clerk::Pause(absl::Duration length) {
  mu_.Unlock();
  sim::SleepFor(length);
  mu_.Lock();
}

}  // namespace coord
