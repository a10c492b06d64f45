// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/server.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <unistd.h>
#include <utility>

#include <boost/asio/post.hpp>

#include "absl/strings/str_cat.h"
#include "serve/greetings.h"
#include "serve/say.h"

namespace serve {

using sim::Input;
using sim::Output;

namespace {

// A call between the processes of two servers. The student's code never sees it.
constexpr char kBusyNotice[] = "(the leader is busy)";

}  // namespace

Server::Server(boost::asio::io_context* io, Options options, Disk disk)
    : io_(io),
      options_(std::move(options)),
      log_(options_.self, options_.page),
      disk_(io, std::move(disk)),
      peers_(io, options_.servers, options_.self, options_.interface, GreetingsOf(&disk_),
             [this](int from, Call call, Answer answer) {
               Receive(from, std::move(call), std::move(answer));
             }),
      server_(io, &nodes_, &disk_,
              {.node = options_.self, .servers = servers(), .config = options_.server_config},
              {.take = [this](Output output) { Take(kServer, std::move(output)); },
               .on_busy = [this] { TellOfBusy(); },
               .is_receiving = [this] { return peers_.HasLongMessageGrown(); }}),
      timer_(*io) {
  log_.Tell({.kind = Event::Kind::kBoots, .call = static_cast<uint64_t>(getpid())});
  machines_[kServer].next_timer = sim::kNever;
}

void Server::Receive(int from, Call call, Answer answer) {
  if (call.method == kBusyNotice) {
    server_.HoldClock();
    return answer("");
  }
  log_.Tell({.kind = Event::Kind::kArrived, .peer = from, .call = call.id});
  Ask(kServer, std::move(call.method), std::move(call.args),
      [this, from, id = call.id, answer = std::move(answer)](std::optional<std::string> reply) {
        if (log_.is_read()) {
          log_.Tell({.kind = Event::Kind::kAnswered,
                     .peer = from,
                     .call = id,
                     .bytes = reply.value_or("")});
        }
        answer(std::move(reply));
      });
}

void Server::TellOfBusy() {
  const int first = self() - self() % options_.group_size;
  for (int to = first; to < first + options_.group_size; ++to) {
    if (to != self()) CallServer(to, kBusyNotice, "", [](const std::optional<std::string>&) {});
  }
}

int Server::BootClerk(const std::string& config, Process process) {
  constexpr int kMostNumbers = 1 << 24;
  const int machine = next_clerk_++;
  // No other machine of the cluster has the same number.
  const int node = (1 + (machine - 1) % kMostNumbers) * servers() + options_.self;
  machines_[machine].node =
      nodes_.Boot({.node = node, .servers = servers(), .config = config}, process);
  Schedule();
  return machine;
}

void Server::CallClerk(int clerk, std::string method, std::string args, Answer answer) {
  if (machines_.contains(clerk)) Ask(clerk, std::move(method), std::move(args), std::move(answer));
}

void Server::EndClerk(int clerk, sim::Nanos delay) {
  const auto found = machines_.find(clerk);
  if (found == machines_.end()) return;
  found->second.ends_at = std::min(found->second.ends_at, RealNow() + delay);
  Schedule();
}

void Server::CallServer(int to, std::string method, std::string args, Answer answer) {
  Send(to, {NextCall(), std::move(method), std::move(args)}, std::move(answer));
}

uint64_t Server::NextCall() {
  // When this server comes back, its numbers go on growing.
  last_call_ = std::max(last_call_ + 1, static_cast<uint64_t>(SteadyNow()));
  return last_call_;
}

void Server::Send(int to, Call call, Answer answer) {
  if (to == options_.self)
    return Ask(kServer, std::move(call.method), std::move(call.args), std::move(answer));
  peers_.Send(to, std::move(call), std::move(answer));
}

void Server::Cut(int server) {
  log_.Tell({.kind = Event::Kind::kCut, .peer = server});
  peers_.Cut(server);
}

void Server::Heal() {
  log_.Tell({.kind = Event::Kind::kHealed});
  peers_.Heal();
}

void Server::Ask(int machine, std::string method, std::string args, Answer answer) {
  Machine& asked = machines_.at(machine);
  const uint64_t id = ++asked.last_id;
  asked.asked[id] = std::move(answer);
  Deliver(machine, {.kind = Input::Kind::kRequest,
                    .id = id,
                    .method = std::move(method),
                    .bytes = std::move(args)});
}

void Server::Deliver(int machine, Input input) {
  if (machine == kServer) return server_.Deliver(std::move(input));
  const auto found = machines_.find(machine);
  if (found == machines_.end()) return;  // a late reply for a clerk that has ended
  found->second.inbox.push_back(std::move(input));
  Schedule();
}

void Server::Schedule() {
  if (std::exchange(scheduled_, true)) return;
  boost::asio::post(*io_, [this] {
    scheduled_ = false;
    StepClerks();
  });
}

void Server::StepClerks() {
  const sim::Nanos now = RealNow();
  std::erase_if(machines_, [now](const auto& entry) { return entry.second.ends_at <= now; });
  for (auto& [number, machine] : machines_) {
    if (machine.inbox.empty() && machine.next_timer > now) continue;
    machine.node->BeginStep(now, std::exchange(machine.inbox, {}));
  }
  sim::Nanos next = sim::kNever;
  for (auto& [number, machine] : machines_) {  // a step may add machines
    if (number != kServer && machine.node->is_in_step()) FinishStep(number, &machine);
    next = std::min({next, machine.next_timer, machine.ends_at});
  }
  if (next == sim::kNever) return;
  timer_.expires_after(std::chrono::nanoseconds(std::max<sim::Nanos>(0, next - RealNow())));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) Schedule();
  });
}

void Server::FinishStep(int number, Machine* machine) {
  auto result = machine->node->FinishStep();
  if (!result.ok() && machine->ends_at != sim::kNever) return EndClerk(number);
  if (!result.ok()) {
    Say(absl::StrCat("its clerk has failed: ", result.status().message(), "."));
    std::exit(1);
  }
  machine->next_timer = result->next_timer;
  for (Output& output : result->outputs) Take(number, std::move(output));
}

void Server::Take(int machine, Output output) {
  switch (output.kind) {
    case Output::Kind::kPersist:
      return log_.Tell({.kind = Event::Kind::kSaved});
    case Output::Kind::kSend: {
      Call call = {NextCall(), std::move(output.method), std::move(output.bytes)};
      const bool is_told = log_.is_read() && machine == kServer;
      if (is_told) {
        log_.Tell({.kind = Event::Kind::kSent,
                   .peer = output.to,
                   .call = call.id,
                   .method = call.method,
                   .bytes = call.args});
      }
      const auto end = [this, machine, is_told, peer = output.to, call = call.id,
                        id = output.id](std::optional<std::string> reply) {
        const auto told = reply ? Event::Kind::kReplied : Event::Kind::kLost;
        if (is_told) log_.Tell({.kind = told, .peer = peer, .call = call});
        Deliver(machine, {.kind = reply ? Input::Kind::kReply : Input::Kind::kLost,
                          .id = id,
                          .bytes = std::move(reply).value_or("")});
      };
      return Send(output.to, std::move(call), end);
    }
    case Output::Kind::kReply: {
      auto asked = machines_.at(machine).asked.extract(output.id);
      if (!asked.empty()) asked.mapped()(std::move(output.bytes));
      return;
    }
    case Output::Kind::kRace:  // only tests ask for these three
    case Output::Kind::kMisuse:
    case Output::Kind::kWindow:
      return;
    case Output::Kind::kWarning:
      return Say(output.bytes);
    case Output::Kind::kEvent:
      if (machine != kServer) return;
      if (options_.on_event) options_.on_event(output.bytes);
      return log_.Tell({.kind = Event::Kind::kApplied, .bytes = std::move(output.bytes)});
    case Output::Kind::kLog:
      return;
  }
}

}  // namespace serve
