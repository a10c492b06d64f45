// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/deviations.h"

#include <algorithm>
#include <array>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "sim/sim.h"

namespace tests {
namespace {

using enum Deviation::Kind;

constexpr std::array<const char*, 5> kKindNames = {"stop", "lose", "hold", "repeat", "crash"};

std::string Ordinal(uint64_t number) {
  constexpr std::array<const char*, 4> kEndings = {"th", "st", "nd", "rd"};
  const uint64_t last = number % 100 / 10 == 1 ? 0 : number % 10;
  return absl::StrCat(number, kEndings[last < kEndings.size() ? last : 0]);
}

}  // namespace

std::optional<Deviation> Deviation::Read(const std::string& text) {
  const std::vector<std::string> fields = absl::StrSplit(text, ',');
  if (fields.size() != 4 || !fields[1].starts_with('n')) return std::nullopt;
  const auto* const name = std::ranges::find(kKindNames, fields[0]);
  Deviation read{.kind = static_cast<Kind>(name - kKindNames.begin()), .point = fields[2]};
  if (name == kKindNames.end() || !absl::SimpleAtoi(fields[1].substr(1), &read.node) ||
      !absl::SimpleAtoi(fields[3], &read.count)) {
    return std::nullopt;
  }
  return read;
}

std::string Deviation::Text() const {
  return absl::StrFormat("%s,n%d,%s,%d", kKindNames[static_cast<size_t>(kind)], node, point, count);
}

std::string Deviation::Sentence() const {
  const auto [what, name] =
      std::pair<std::string, std::string>(absl::StrSplit(point, absl::MaxSplits('@', 1)));
  if (kind == kCrash)
    return absl::StrFormat("n%d crashes after its %s %s", node, Ordinal(count), what);
  if (kind != kStop) {
    const char* const fate = kind == kLose   ? "is lost"
                             : kind == kHold ? "is held"
                                             : "arrives twice";
    return absl::StrFormat("the %s %s from n%d in a call to %s %s", Ordinal(count), what, node,
                           name, fate);
  }
  const std::string place = what == "start"  ? absl::StrCat("at its start (\"", name, "\")")
                            : what == "lock" ? "before it takes the lock at " + name
                                             : "after it releases the lock taken at " + name;
  return absl::StrFormat("a fiber of n%d stops %s, the %s time, until n%d has handled an input",
                         node, place, Ordinal(count), node);
}

Deviator::Deviator(sim::World& world, const Ground& ground, std::vector<Deviation> deviations,
                   Supply supply, bool sees_windows)
    : world_(world),
      ground_(ground),
      supply_(std::move(supply)),
      sees_windows_(sees_windows),
      unused_(std::move(deviations)) {
  ground_.network->Divert(std::bind_front(&Deviator::SeeMessage, this));
  world_.SetOutputTap(std::bind_front(&Deviator::SeeOutput, this));
  if (!sees_windows_) return;
  TellServers(true);
  for (const Deviation& stop : unused_) {
    if (stop.kind != kStop || !ground_.Has(stop.node)) continue;
    world_.Deliver(stop.node,
                   {.kind = sim::Input::Kind::kStop, .id = stop.count, .method = stop.point});
  }
  is_supplying_ = true;
  sim::Go("supply", [this] { RunSupply(); });
}

Deviator::~Deviator() {
  ground_.network->Divert({});
  world_.SetOutputTap({});
  if (ground_.cluster != nullptr) ground_.cluster->CancelCrash();
  if (sees_windows_) TellServers(false);
  for (const uint64_t id : held_) ground_.network->Release(id);
  for (const labrpc::Call& request : copies_) ground_.network->Repeat(request);
  is_ending_ = true;
  changed_.WakeAll();
  while (is_supplying_) changed_.WaitUntil(sim::kNever, sim::WaitKind::kCondVar, {});
}

void Deviator::TellServers(bool reports_windows) {
  for (sim::NodeId node = ground_.first; ground_.Has(node); ++node) {
    world_.Deliver(node, {.kind = sim::Input::Kind::kWindows, .id = reports_windows ? 1U : 0U});
  }
}

void Deviator::RunSupply() {
  while (!is_ending_) {
    if (stopped_.empty()) {
      changed_.WaitUntil(sim::kNever, sim::WaitKind::kCondVar, {});
      continue;
    }
    const int server = stopped_.front();
    stopped_.pop_front();
    if (supply_) supply_(server);
  }
  is_supplying_ = false;
  changed_.WakeAll();
}

std::optional<Deviation::Kind> Deviator::Pass(Deviation at,
                                              const std::vector<Deviation::Kind>& kinds) {
  for (const Deviation::Kind kind : kinds) {
    at.kind = kind;
    possible_.push_back(at);
    if (std::erase(unused_, at) == 0) continue;
    possible_.clear();
    world_.notes().push_back("deviation: " + at.Sentence());
    sim::Log(sim::Topic::kTest, "%s", world_.notes().back());
    return kind;
  }
  return std::nullopt;
}

bool Deviator::SeeMessage(const labrpc::Call& call) {
  if (!ground_.Has(call.from) && !ground_.Has(call.to)) return false;
  const bool is_request = call.state == labrpc::Call::State::kRequestSent;
  Deviation at{.node = is_request ? call.from : call.to,
               .point = absl::StrCat(is_request ? "request@" : "reply@", call.method)};
  at.count = ++counts_[{at.node, at.point}];
  const auto kind = Pass(at, is_request && !call.is_judges ? std::vector{kLose, kHold, kRepeat}
                                                           : std::vector{kLose, kHold});
  if (ground_.Has(call.from) && ground_.Has(call.to)) {
    MayCrash(at.node, BasicCluster::CrashPoint::kMessage);
  }
  if (kind == kRepeat) copies_.push_back(call);
  if (kind == kHold) held_.push_back(call.id);
  if (kind == kLose) {
    world_.At(world_.now(), [network = ground_.network, id = call.id] { network->Lose(id); });
  }
  return kind == kHold || kind == kLose;
}

void Deviator::SeeOutput(sim::NodeId node, const sim::Output& output) {
  if (!ground_.Has(node)) return;
  if (output.kind == sim::Output::Kind::kPersist) MayCrash(node, BasicCluster::CrashPoint::kSave);
  if (output.kind != sim::Output::Kind::kWindow) return;
  if (!Pass({.node = node, .point = output.method, .count = output.id}, {kStop}).has_value())
    return;
  stopped_.push_back(node - ground_.first);
  changed_.WakeAll();
}

// The cluster counts the output after this, and then crashes the server.
void Deviator::MayCrash(sim::NodeId node, BasicCluster::CrashPoint point) {
  if (ground_.cluster == nullptr) return;
  Deviation at{.node = node,
               .point = point == BasicCluster::CrashPoint::kSave ? "save" : "message"};
  at.count = ++counts_[{node, at.point}];
  if (Pass(at, {kCrash}).has_value()) ground_.cluster->CrashAfter(node - ground_.first, point, 1);
}

}  // namespace tests
