// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/diagnosis/evidence.h"

#include <algorithm>
#include <set>
#include <utility>

#include <boost/describe.hpp>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "labgob/labgob.h"

namespace tests::coord_diagnosis {

struct SkeletonReply {
  std::vector<coord::Answer> answers;
};
BOOST_DESCRIBE_STRUCT(SkeletonReply, (), (answers))

Evidence::Evidence(Scene scene, const Traffic& traffic, const std::vector<TreeCall>& calls)
    : Scene(std::move(scene)), traffic(traffic), calls(calls) {
  for (const ServerMoment& moment : traffic.applied) {
    absl::StatusOr<raft::ApplyMsg> msg = labgob::Decode<raft::ApplyMsg>(moment.bytes);
    if (!msg.ok()) continue;
    const bool is_snapshot = msg->kind == raft::ApplyMsg::Kind::kSnapshot;
    applied_.push_back({moment.server, moment.at, msg->index, is_snapshot});
    if (!is_snapshot && !IsObserver(moment.server)) commands_[msg->index] = std::move(msg->data);
  }
}

Exchanges Evidence::CallsFrom(sim::NodeId node, sim::Nanos since) const {
  Exchanges found;
  for (const auto& [id, exchange] : traffic.exchanges) {
    if (exchange.from == node && exchange.sent >= since && exchange.sent <= now) {
      found.push_back(&exchange);
    }
  }
  return found;
}

const Exchange* Evidence::SourceOf(const TreePlace& place) const {
  const TreeCall& call = calls[place.call];
  const coord::Answer& given = call.answers[place.operation];
  const auto is_given = [&given](const coord::Answer& answer) {
    return answer.code == given.code && answer.zxid == given.zxid && answer.path == given.path &&
           answer.data == given.data && answer.stat.mzxid == given.stat.mzxid;
  };
  Exchanges replied = CallsFrom(NodeOf(call.client), call.call_ns);
  std::erase_if(replied, [&call](const Exchange* one) { return one->received > call.return_ns; });
  for (const Exchange* exchange : replied) {
    if (std::ranges::any_of(AnswersIn(exchange->reply), is_given)) return exchange;
  }
  return replied.size() == 1 ? replied.front() : nullptr;
}

std::vector<int64_t> Evidence::EntriesWith(std::string_view text) const {
  std::vector<int64_t> indices;
  for (const auto& [index, command] : commands_) {
    if (!text.empty() && command.find(text) != std::string::npos) indices.push_back(index);
  }
  return indices;
}

const ServerMoment* Evidence::LastBoot(sim::NodeId server, sim::Nanos at) const {
  const ServerMoment* last = nullptr;
  bool is_first = true;  // the first boot is no restart
  for (const ServerMoment& boot : traffic.boots) {
    if (boot.server == server && !std::exchange(is_first, false) && boot.at <= at) last = &boot;
  }
  return last;
}

std::optional<int64_t> Evidence::AppliedBy(sim::NodeId server, sim::Nanos at) const {
  const ServerMoment* const boot = LastBoot(server, at);
  std::optional<int64_t> index;
  for (const Applied& step : applied_) {
    if (step.server != server || step.at > at) continue;
    if (boot == nullptr || step.at > boot->at) index = step.index;
  }
  return index;
}

int64_t Evidence::CommittedBy(sim::Nanos at) const {
  int64_t index = 0;
  for (const Applied& step : applied_) {
    if (step.at <= at && !IsObserver(step.server)) index = std::max(index, step.index);
  }
  return index;
}

std::string Evidence::DescribeCopy(sim::NodeId server, sim::Nanos at) const {
  const std::optional<int64_t> index = AppliedBy(server, at);
  const ServerMoment* const boot = LastBoot(server, at);
  std::string copy =
      absl::StrCat("had taken no entry from its apply channel",
                   boot != nullptr ? " since its restart at " + shown::Time(boot->at) : "");
  if (index.has_value()) copy = absl::StrCat("had applied the log through index ", *index);
  return absl::StrFormat("At %s, %d entries were committed, and %sn%d %s.", shown::Time(at),
                         CommittedBy(at), IsObserver(server) ? "the observer " : "", server, copy);
}

std::optional<Evidence::Load> Evidence::LastLoad(sim::NodeId server, sim::Nanos at) const {
  std::optional<Load> load;
  if (const ServerMoment* boot = LastBoot(server, at)) {
    load = {boot->at, boot->has_snapshot,
            absl::StrFormat("n%d restarted at %s, %s.", server, shown::Time(boot->at),
                            boot->has_snapshot ? "from its own snapshot" : "without a snapshot")};
  }
  for (const Applied& step : applied_) {
    if (step.server != server || !step.is_snapshot || step.at > at) continue;
    if (load.has_value() && step.at < load->at) continue;
    load = {
        step.at, true,
        absl::StrFormat("n%d got another server's snapshot through index %d at %s, while it ran.",
                        server, step.index, shown::Time(step.at))};
  }
  return load;
}

std::vector<coord::Answer> AnswersIn(const std::string& reply) {
  return labgob::Decode<SkeletonReply>(reply).value_or(SkeletonReply{}).answers;
}

bool NamesPath(const std::string& message, const std::string& path) {
  constexpr size_t kWholeMessage = 1'000'000;
  return absl::StrContains(labgob::Describe(message, kWholeMessage).value_or(""),
                           absl::StrCat("\"", path, "\""));
}

const Exchange* LastArrived(const Exchanges& exchanges) {
  const Exchange* last = nullptr;
  for (const Exchange* exchange : exchanges) {
    if (exchange->arrived == sim::kNever) continue;
    if (last == nullptr || exchange->arrived >= last->arrived) last = exchange;
  }
  return last;
}

std::string Shown(const std::string& message) {
  constexpr size_t kMostDescribed = 4000;
  constexpr size_t kMostChars = 500;
  // The usual values of the given structs would hide the student's own fields.
  std::string text =
      absl::StrReplaceAll(labgob::Describe(message, kMostDescribed).value_or("unreadable bytes"),
                          {{", path: \"\"", ""},
                           {", data: \"\"", ""},
                           {", children: []", ""},
                           {", version: -1", ""},
                           {", sequential: false", ""},
                           {", watch: false", ""},
                           {", ephemeral: false", ""}});
  for (size_t at = 0; (at = text.find(", stat: Stat{", at)) != std::string::npos;) {
    const size_t end = text.find('}', at);
    text.erase(at, end == std::string::npos ? end : end + 1 - at);
  }
  if (text.size() > kMostChars) text = text.substr(0, kMostChars) + "..";
  std::ranges::replace_if(
      text, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return text;
}

std::string Receivers(const Exchanges& exchanges) {
  std::set<sim::NodeId> nodes;
  for (const Exchange* exchange : exchanges) nodes.insert(exchange->to);
  return "n" + absl::StrJoin(nodes, " n");
}

std::vector<std::string> Story(const Exchange& exchange) {
  const std::string request =
      absl::StrFormat("At %s, n%d sent n%d %s: %s.", shown::Time(exchange.sent), exchange.from,
                      exchange.to, shown::Name(exchange.method), Shown(exchange.args));
  if (exchange.arrived == sim::kNever) return {request, "The request has not arrived."};
  if (exchange.answered == sim::kNever) {
    return {request, absl::StrFormat("No reply has left n%d.", exchange.to)};
  }
  return {request, absl::StrFormat("At %s, n%d replied %s.", shown::Time(exchange.answered),
                                   exchange.to, Shown(exchange.reply))};
}

void Append(std::vector<std::string>& sentences, const std::vector<std::string>& more) {
  sentences.insert(sentences.end(), more.begin(), more.end());
}

}  // namespace tests::coord_diagnosis
