// Part of Raftlab, under the MIT License (see LICENSE).

#include "labrpc/network.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "sim/failure.h"
#include "sim/fiber.h"
#include "sim/rules.h"
#include "sim/variable_hooks.h"
#include "sim/world/busy_time.h"
#include "sim/world/situation.h"

namespace labrpc {
namespace {

using sim::Input;
using sim::Output;
using sim::Topic;
using Progress = sim::CallProgress::Kind;
namespace faults = sim::faults;

constexpr Nanos kMillisecond = 1'000'000;
constexpr Nanos kMicrosecond = 1'000;

Nanos Millis(uint64_t n) { return static_cast<Nanos>(n) * kMillisecond; }

// The tests' commands and snapshots are far smaller. Larger messages would take oracles and reports
// too much time.
constexpr size_t kMostMessageBytes = size_t{sim::run_rules::kResources.count()} << 20;
constexpr Nanos kMostExcused = 5'000'000'000;  // of the busy time during one question

void CheckSize(NodeId from, const std::string& method, std::string_view bytes) {
  if (bytes.size() <= kMostMessageBytes) return;
  sim::Fail(
      sim::run_rules::kResources,
      absl::StrFormat("n%d sent %d MiB in one message (%s)", from, bytes.size() >> 20, method),
      {.advice = absl::StrFormat("The limit is %d MiB.", kMostMessageBytes >> 20)});
}

void TellProgress(sim::World& world, const sim::CallProgress& call) {
  world.observers().Tell(&sim::Observer::OnCall, call);
}

// Both the judge and the recorder of variables begin an event with each message.
void NoteDeliveryIn(sim::World& world, const sim::variables::Delivery& delivery) {
  world.observers().Tell(&sim::Observer::OnDelivery, delivery);
  sim::variables::NoteDelivery(delivery);
}

}  // namespace

// A direct call from the judge that waits for its answer.
struct Network::Question {
  NodeId node;
  bool done = false;
  std::optional<std::string> answer;
  sim::WaitQueue queue;
};

Network::Network(sim::World& world) : world_(world), choices_(world.choices("network")) {
  const auto nodes = static_cast<size_t>(world.node_count());
  links_.assign(nodes * nodes, true);
  sent_.assign(nodes, 0);
  received_.assign(nodes, 0);
  received_bytes_.assign(nodes, 0);
}

size_t Network::LinkIndex(NodeId from, NodeId to) const {
  return static_cast<size_t>(from) * received_.size() + static_cast<size_t>(to);
}

bool Network::LinkUp(NodeId from, NodeId to) const { return links_[LinkIndex(from, to)]; }

void Network::SetLink(NodeId from, NodeId to, bool up) {
  if (LinkUp(from, to) == up) return;
  links_[LinkIndex(from, to)] = up;
  world_.trace().Record(world_.now(), from, Topic::kNetw, {to, up}, "", [&] {
    return absl::StrFormat("link to n%d %s", to, up ? "mended" : "cut");
  });
  world_.observers().Tell(&sim::Observer::OnLink, from, to, up);
  if (!up) LookAtRunningCalls();
}

bool Network::Alive(const Call& call) const {
  return world_.up(call.to) && world_.incarnation(call.to) == call.to_incarnation;
}

bool Network::Reachable(const Call& call) const {
  return Alive(call) && LinkUp(call.from, call.to) && LinkUp(call.to, call.from);
}

Nanos Network::TravelTime(const char* site) {
  return model_.shortest_delay +
         static_cast<Nanos>(choices_.Choose(model_.delay_steps, site)) * kMicrosecond;
}

void Network::Record(Topic topic, NodeId node, const Call& call, std::string_view bytes,
                     const char* what) {
  if (world_.trace().verbose()) {  // only its id tells a heartbeat from the last one
    const auto ends = static_cast<uint64_t>(call.from) << 32 | static_cast<uint64_t>(call.to);
    world_.trace().SetMessage(
        call.method,
        sim::HashBytes(call.reply, sim::HashBytes(call.args, sim::HashBytes(call.method, ends))) +
            call.duplicate);
  }
  world_.trace().Record(world_.now(), node, topic,
                        {static_cast<int64_t>(call.id), call.from, call.to}, bytes, [&] {
                          const NodeId other = node == call.from ? call.to : call.from;
                          return absl::StrFormat("#%d %s %s n%d %s %s", call.id, call.method,
                                                 node == call.from ? "->" : "<-", other, what,
                                                 bytes.empty() ? "" : sim::MessageInLog(bytes));
                        });
}

// ---- The steps of a call. ----

void Network::TakeSend(NodeId from, Output& output) {
  CheckSize(from, output.method, output.bytes);
  Call call;
  call.id = next_id_++;
  call.from = from;
  call.to = output.to;
  call.method = std::move(output.method);
  call.args = std::move(output.bytes);
  call.sent_at = output.at;
  call.caller_id = output.id;
  call.is_judges = world_.incarnation(from) == 0;
  call.from_incarnation = world_.incarnation(from);
  ++rpcs_;
  ++sent_[static_cast<size_t>(from)];
  bytes_ += static_cast<int64_t>(call.args.size());
  if (call.to < 0 || call.to >= world_.node_count()) {
    sim::Fail(sim::run_rules::kInterface, absl::StrFormat("n%d called node %d", from, call.to),
              {.advice = absl::StrFormat("There are nodes 0 to %d.", world_.node_count() - 1)});
  }
  call.to_incarnation = world_.incarnation(call.to);
  const std::string place = output.extra.empty() ? "" : "(" + output.extra + ")";
  Record(Topic::kSend, from, call, call.args, place.c_str());
  TellProgress(world_,
               {Progress::kSent, call.id, from, call.to, call.method, call.args, output.extra});
  Observe(call);
  SendRequest(std::move(call), output.at);
}

void Network::SendRequest(Call call, Nanos at) {
  const uint64_t id = call.id;
  if (IsHeld(call)) {
    held_.emplace(id, std::move(call));
    return;
  }
  Call& sent = calls_.emplace(id, std::move(call)).first->second;
  if (world_.IsQuiet()) {
    FailCallAt(id, at, "request lost");
    return;
  }
  faults::kCutLink.ReachIf(!LinkUp(sent.from, sent.to));
  faults::kOneWayLink.ReachIf(LinkUp(sent.from, sent.to) != LinkUp(sent.to, sent.from));
  if (!LinkUp(sent.from, sent.to) || !Alive(sent)) {
    sent.args = {};  // nobody will read them, and there may be many such calls
    const uint64_t millis =
        long_delays_ ? model_.long_unreachable_millis : model_.unreachable_millis;
    FailCallAt(id, at + Millis(choices_.Choose(millis, "unreachable")), "unreachable");
    return;
  }
  Nanos when = at + TravelTime("request-delay");
  if (!reliable_) {
    when += Millis(choices_.Choose(model_.unreliable_request_millis, "request-late"));
    if (choices_.Chance(model_.loss_per_thousand, 1000, "request-lost")) {
      faults::kLoss.Reach();
      FailCallAt(id, when, "request lost");
      return;
    }
  }
  if (duplicate_per_thousand_ > 0 && !sent.is_judges &&
      choices_.Chance(duplicate_per_thousand_, 1000, "request-twice")) {
    CopyRequest(sent, when + Millis(choices_.Choose(1000, "copy-late")));
  }
  world_.At(when, [this, id] { ArriveRequest(id); });
}

void Network::CopyRequest(const Call& call, Nanos when) {
  Call copy = call;
  copy.id = next_id_++;
  copy.duplicate = true;
  const uint64_t id = copy.id;
  TellProgress(world_, {.kind = Progress::kCopied, .id = id, .original = call.id});
  calls_.emplace(id, std::move(copy));
  world_.At(when, [this, id] { ArriveRequest(id); });
}

void Network::ArriveRequest(uint64_t id) {
  const auto it = calls_.find(id);
  if (it == calls_.end()) return;
  Call& call = it->second;
  if (!Alive(call)) {
    FailCall(id, "the server is down");
    return;
  }
  faults::kDuplicate.ReachIf(call.duplicate);
  call.state = Call::State::kHandling;
  call.handed_over_at = world_.now();
  ++received_[static_cast<size_t>(call.to)];
  received_bytes_[static_cast<size_t>(call.to)] += static_cast<int64_t>(call.args.size());
  Record(Topic::kRecv, call.to, call, "", call.duplicate ? "(copy)" : "");
  TellProgress(world_, {Progress::kArrived, id});
  Observe(call);
  NoteDeliveryIn(world_, {.node = call.to,
                          .peer = call.from,
                          .input = id,
                          .message = id,
                          .method = call.method,
                          .request = call.args,
                          .is_duplicate = call.duplicate});
  // A label in brackets is only for the judge.
  std::string method = call.method.substr(0, call.method.find('['));
  world_.Deliver(
      call.to,
      {.kind = Input::Kind::kRequest, .id = id, .method = std::move(method), .bytes = call.args});
}

std::optional<NodeId> Network::TakeReply(NodeId from, Output& output) {
  // Accepts a reply only from the node that got the request, only after its arrival, and only once.
  if (const auto question = questions_.find(output.id); question != questions_.end()) {
    if (question->second->node != from) return std::nullopt;  // this node was not asked
    question->second->answer = std::move(output.bytes);
    question->second->done = true;
    question->second->queue.WakeOne();
    return std::nullopt;
  }
  const auto it = calls_.find(output.id);
  if (it == calls_.end()) return std::nullopt;  // the caller has given up
  Call& call = it->second;
  if (call.to != from || call.state != Call::State::kHandling || !Alive(call)) return std::nullopt;
  CheckSize(from, call.method, output.bytes);
  call.state = Call::State::kReplySent;
  call.reply = std::move(output.bytes);
  world_.trace().Unlisted(output.at, from, Topic::kRply, [&call] {
    return absl::StrFormat("#%d %s to n%d %s", call.id, call.method, call.from,
                           sim::MessageInLog(call.reply));
  });
  TellProgress(world_, {.kind = Progress::kAnswered, .id = call.id, .bytes = call.reply});
  Observe(call);
  const NodeId caller = call.from;
  SendReply(call.id, output.at);
  return caller;
}

void Network::SendReply(uint64_t id, Nanos at) {
  const auto it = calls_.find(id);
  Call& call = it->second;
  if (IsHeld(call)) {
    held_.emplace(id, std::move(call));
    calls_.erase(it);
    return;
  }
  if (!LinkUp(call.from, call.to) || !LinkUp(call.to, call.from)) {
    FailCallAt(id, at, "reply cut off");
    return;
  }
  if (world_.IsQuiet()) {
    FailCallAt(id, at, "reply lost");
    return;
  }
  Nanos when = at + TravelTime("reply-delay");
  if (!reliable_ && choices_.Chance(model_.loss_per_thousand, 1000, "reply-lost")) {
    faults::kLoss.Reach();
    FailCallAt(id, when, "reply lost");
    return;
  }
  if (long_reordering_ && choices_.Chance(model_.reorder_of_three, 3, "reply-late")) {
    faults::kLateMessage.Reach();
    const uint64_t span = 1 + choices_.Choose(model_.reorder_span_millis, "late-span");
    when += Millis(model_.reorder_base_millis + choices_.Choose(span, "late-by"));
  }
  world_.At(when, [this, id] { ArriveReply(id); });
}

void Network::ArriveReply(uint64_t id) {
  const auto it = calls_.find(id);
  if (it == calls_.end()) return;
  Call call = std::move(it->second);
  calls_.erase(it);
  if (!HasCaller(call)) return;
  bytes_ += static_cast<int64_t>(call.reply.size());
  Record(Topic::kRply, call.from, call, call.reply, "");
  TellProgress(world_, {Progress::kReplied, id});
  call.state = Call::State::kReplied;
  Observe(call);
  std::string reply = std::move(call.reply);
  Return(call, std::move(reply));
}

bool Network::HasCaller(const Call& call) const {
  if (call.is_judges) return !call.duplicate && questions_.contains(call.caller_id);
  return !call.duplicate && world_.up(call.from) &&
         world_.incarnation(call.from) == call.from_incarnation;
}

void Network::Return(const Call& call, std::optional<std::string> reply) {
  if (call.is_judges) {
    Question& question = *questions_.at(call.caller_id);
    question.answer = std::move(reply);
    question.done = true;
    question.queue.WakeOne();
    return;
  }
  const Input::Kind kind = reply.has_value() ? Input::Kind::kReply : Input::Kind::kLost;
  NoteDeliveryIn(world_, {.kind = kind,
                          .node = call.from,
                          .peer = call.to,
                          .input = call.caller_id,
                          .message = call.id,
                          .method = call.method,
                          .request = call.args,
                          .reply = reply.has_value() ? *reply : std::string_view()});
  world_.Deliver(call.from,
                 {.kind = kind, .id = call.caller_id, .bytes = std::move(reply).value_or("")});
}

void Network::FailCallAt(uint64_t id, Nanos when, const char* why) {
  world_.At(when, [this, id, why] { FailCall(id, why); });
}

void Network::FailCall(uint64_t id, const char* why) {
  const auto it = calls_.find(id);
  if (it == calls_.end()) return;
  const Call call = std::move(it->second);
  calls_.erase(it);
  Record(Topic::kDrop, call.from, call, "", why);
  TellProgress(world_, {.kind = Progress::kLost, .id = id, .note = why});
  if (HasCaller(call)) Return(call, std::nullopt);
}

void Network::LookAtRunningCalls() {
  for (const auto& [id, call] : calls_) {
    if (call.state != Call::State::kHandling || Reachable(call)) continue;
    const Nanos look = Millis(model_.look_millis);
    const Nanos looks = (world_.now() - call.handed_over_at) / look + 1;
    world_.At(call.handed_over_at + looks * look, [this, id = id] {
      const auto it = calls_.find(id);
      if (it == calls_.end() || it->second.state != Call::State::kHandling) return;
      if (!Reachable(it->second)) FailCall(id, "disconnected during the call");
    });
  }
}

void Network::NodeCrashed(NodeId node) {
  LookAtRunningCalls();
  for (auto& [id, question] : questions_) {
    if (question->node != node) continue;
    question->done = true;
    question->queue.WakeOne();
  }
  // Drops the held replies to the crashed node. Its own held replies stay, because they had left
  // before the crash.
  std::erase_if(held_, [node](const auto& entry) {
    const Call& call = entry.second;
    return call.from == node && call.state == Call::State::kReplySent;
  });
}

// ---- Directed tests. ----

std::vector<Call> Network::Held() const {
  std::vector<Call> result;
  for (const auto& [id, call] : held_) result.push_back(call);
  return result;
}

bool Network::Release(uint64_t id) {
  const auto it = held_.find(id);
  if (it == held_.end()) return false;
  faults::kLateMessage.ReachIf(world_.now() - it->second.sent_at >
                               Millis(model_.reorder_base_millis));
  const bool is_reply = it->second.state == Call::State::kReplySent;
  calls_.emplace(id, std::move(it->second));
  held_.erase(it);
  world_.At(world_.now(), [this, id, is_reply] { is_reply ? ArriveReply(id) : ArriveRequest(id); });
  return true;
}

bool Network::Lose(uint64_t id) {
  const auto it = held_.find(id);
  if (it == held_.end()) return false;
  calls_.emplace(id, std::move(it->second));
  held_.erase(it);
  faults::kLoss.Reach();
  FailCallAt(id, world_.now(), "lost by the test");
  return true;
}

bool Network::Duplicate(uint64_t id) {
  const auto it = held_.find(id);
  if (it == held_.end() || it->second.state != Call::State::kRequestSent) return false;
  Repeat(it->second);
  return true;
}

// ---- The judge's direct line. ----

std::optional<std::string> Network::Ask(NodeId node, const std::string& method, std::string args,
                                        absl::Duration timeout) {
  if (!world_.up(node)) return std::nullopt;
  const uint64_t id = next_id_++;
  Question question{.node = node, .done = false, .answer = {}, .queue = {}};
  questions_.emplace(id, &question);
  const Nanos deadline = sim::DeadlineAfter(world_.now(), timeout);
  const Nanos busy_before = sim::BusyTimeOf(node);
  world_.Deliver(
      node, {.kind = Input::Kind::kRequest, .id = id, .method = method, .bytes = std::move(args)});
  // The node's busy time does not count: it comes from the costs of the simulation, not from a wait.
  for (Nanos excused = 0; !question.done;) {
    const Nanos end = sim::DeadlineAfter(deadline, absl::Nanoseconds(excused));
    if (question.queue.WaitUntil(end, sim::WaitKind::kCall, {__FILE__, __LINE__})) continue;
    const Nanos busy = std::min(sim::BusyTimeOf(node) - busy_before, kMostExcused);
    if (busy == std::exchange(excused, busy)) break;
    world_.Warn(node,
                "this server replies late because hundreds of fibers keep becoming runnable, and "
                "each turn or lock costs 1 us. Does one WakeAll() wake all waiting handlers?");
  }
  questions_.erase(id);
  return std::move(question.answer);
}

std::optional<std::string> Network::CallFrom(NodeId client, NodeId node, const std::string& method,
                                             std::string args, absl::Duration timeout) {
  Output request{
      .at = world_.now(), .id = next_id_++, .to = node, .method = method, .bytes = std::move(args)};
  Question question{.node = client, .done = false, .answer = {}, .queue = {}};
  questions_.emplace(request.id, &question);
  const Nanos deadline = sim::DeadlineAfter(world_.now(), timeout);
  TakeSend(client, request);
  question.queue.WaitUntil(deadline, sim::WaitKind::kCall, {__FILE__, __LINE__});
  questions_.erase(request.id);
  return std::move(question.answer);
}

void Network::Tell(NodeId node, const std::string& method, std::string args) {
  world_.Deliver(node, {.kind = Input::Kind::kRequest,
                        .id = next_id_++,
                        .method = method,
                        .bytes = std::move(args)});
}

}  // namespace labrpc
