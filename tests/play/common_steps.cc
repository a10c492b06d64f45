// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/common_steps.h"

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/cluster/calls.h"
#include "tests/harness/nearest.h"

namespace tests::play {
namespace {

// ---- Time. ----

absl::Status RunFor(Driver& driver, const Arguments& step) {
  driver.Flow(step.time);
  return absl::OkStatus();
}

absl::Status Settle(Driver& driver, const Arguments& step) {
  const Nodes nodes = step.NodesOr(driver.roster().All());
  const auto is_among = [&](const Call& it) {
    return nodes.contains(it.from) && nodes.contains(it.to);
  };
  driver.Pursue({.delivers = is_among});
  if (driver.Movable(is_among).empty()) return absl::OkStatus();
  return Misfit("the messages do not end: each one causes another");
}

// ---- Messages. ----

absl::Status NoSuchMessage(const Driver& driver, const MessagePattern& pattern) {
  const MessagePattern direction{.senders = pattern.senders, .receivers = pattern.receivers};
  std::map<std::string, int> counts;
  Words methods;
  for (const Call& message : driver.Waiting()) {
    if (!direction.Matches(message)) continue;
    ++counts[driver.roster().NameOf(message)];
    methods.push_back(MethodOf(message));
  }
  if (counts.empty()) return Misfit("no message waits in this direction");
  Words names;
  for (const auto& [name, count] : counts) names.push_back(absl::StrCat(name, " (", count, ")"));
  std::string why = "no such message waits. These do: " + absl::StrJoin(names, ", ");
  const std::string nearest = NearestWord(pattern.method, methods);
  if (!nearest.empty() && !absl::EqualsIgnoreCase(nearest, pattern.method)) {
    absl::StrAppend(&why, ". Did you mean `", nearest, "`?");
  }
  return Misfit(why);
}

absl::StatusOr<std::vector<Call>> Select(Driver& driver, const MessagePattern& pattern) {
  const auto matching = [&] {
    return driver.Waiting([&](const Call& message) { return pattern.Matches(message); });
  };
  // `all` may be none. But a method must occur, or a misspelt one would go unnoticed.
  if (!pattern.place.has_value() && pattern.method.empty()) return matching();
  const auto place = static_cast<size_t>(pattern.place.value_or(1));
  if (!driver.RunClocks(pattern.senders, kReactionTime,
                        [&] { return matching().size() >= place; })) {
    return NoSuchMessage(driver, pattern);
  }
  if (!pattern.place.has_value()) return matching();
  return std::vector<Call>{matching()[place - 1]};
}

enum class Move { kDeliver, kDrop, kDuplicate, kHold, kRelease };

absl::Status MoveMessages(Driver& driver, Move move, const Arguments& step) {
  const absl::StatusOr<std::vector<Call>> messages = Select(driver, step.message);
  if (!messages.ok()) return messages.status();
  const bool is_single = step.message.place.has_value();
  for (const Call& message : *messages) {
    const bool may_move = is_single || !driver.IsHeld(message);
    switch (move) {
      case Move::kDeliver:
        if (may_move) driver.Deliver(message);
        break;
      case Move::kDrop:
        if (may_move) driver.Drop(message);
        break;
      case Move::kDuplicate:
        if (is_single && IsReply(message)) return Misfit("only a request can arrive twice");
        if (may_move) driver.network().Duplicate(message.id);
        break;
      case Move::kHold:
      case Move::kRelease:
        driver.SetHeld(message, move == Move::kHold);
        break;
    }
  }
  return absl::OkStatus();
}

// ---- Faults. ----

absl::Status Crash(Driver& driver, const Arguments& step) {
  for (const NodeId server : step.nodes) {
    if (!driver.cluster().up(server)) return driver.CheckRuns(server);
    driver.Crash(server);
  }
  return absl::OkStatus();
}

// A solution of an early stage forgets everything in a crash, and may then break any rule.
void ExplainEmptyDisks(Driver& driver) {
  constexpr char kNote[] =
      "A server has restarted while no server had saved anything.\n"
      "Before stage 2C or PB, that is not your mistake: use `cut` or `pause`.";
  sim::World& world = driver.cluster().world();
  const bool has_saves = std::ranges::any_of(driver.roster().servers, [&world](NodeId server) {
    return !world.disk(server).state.empty();
  });
  if (has_saves || driver.cluster().TotalReceivedRpcs() == 0) return;
  if (std::ranges::count(world.notes(), kNote) == 0) world.notes().emplace_back(kNote);
}

absl::Status Restart(Driver& driver, const Arguments& step) {
  ExplainEmptyDisks(driver);
  for (const NodeId server : step.nodes) {
    if (driver.cluster().up(server)) driver.Crash(server);
    driver.cluster().RestartAndConnect(server);
  }
  return absl::OkStatus();
}

absl::Status Pause(Driver& driver, const Arguments& step) {
  for (const NodeId server : step.nodes) {
    if (absl::Status status = driver.CheckRuns(server); !status.ok()) return status;
    driver.cluster().Pause(server);
  }
  return absl::OkStatus();
}

absl::Status Resume(Driver& driver, const Arguments& step) {
  for (const NodeId server : step.nodes) {
    if (!driver.cluster().paused(server))
      return Misfit(driver.roster().NameOf(server) + " is not paused");
    driver.cluster().Resume(server);
  }
  return absl::OkStatus();
}

absl::Status Cut(Driver& driver, const Arguments& step) {
  for (const Link& link : step.links) driver.SetLink(link, false);
  return absl::OkStatus();
}

absl::Status Heal(Driver& driver, const Arguments& step) {
  const Nodes all = driver.roster().All();
  for (const NodeId node : step.NodesOr(all)) {
    for (const NodeId other : all) {
      driver.SetLink({node, other}, true);
      driver.SetLink({other, node}, true);
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status Timeout(Driver& driver, const Arguments& step) {
  if (absl::Status status = driver.CheckRuns(step.subject); !status.ok()) return status;
  if (driver.Timeout(step.subject)) return absl::OkStatus();
  return Misfit(absl::StrCat(driver.roster().NameOf(step.subject), " has called nobody in ",
                             absl::FormatDuration(kPatience), " of its own time"));
}

Vocabulary CommonSteps(Driver& driver) {
  const auto with = [&driver](auto* step) { return std::bind_front(step, std::ref(driver)); };
  const auto moving = [&driver](Move move) {
    return std::bind_front(MoveMessages, std::ref(driver), move);
  };
  Vocabulary vocabulary;
  vocabulary.steps = {
      {"timeout MACHINE", "advances only this machine's clock, until it sends an RPC",
       with(Timeout)},
      {"run TIME", "advances all clocks and delivers messages", with(RunFor)},
      {"settle [MACHINE...]", "delivers messages among these machines until none remain",
       with(Settle)},
      {"deliver MESSAGE", "delivers the message", moving(Move::kDeliver)},
      {"drop MESSAGE", "drops the message; the call fails at once", moving(Move::kDrop)},
      {"duplicate MESSAGE", "delivers a copy of a request; the original stays pending",
       moving(Move::kDuplicate)},
      {"hold MESSAGE", "holds the message until a step releases it or selects it individually",
       moving(Move::kHold)},
      {"release MESSAGE", "makes a held message deliverable again", moving(Move::kRelease)},
      {"crash SERVER...", "cuts the power", with(Crash)},
      {"restart SERVER...", "boots from the disk; a running server crashes first", with(Restart)},
      {"pause SERVER...", "suspends the process", with(Pause)},
      {"resume SERVER...", "continues the process", with(Resume)},
      {"cut LINKS", "drops all messages on these links from now on", with(Cut)},
      {"heal [MACHINE...]", "restores these machines' links, or by default all links", with(Heal)},
  };
  return vocabulary;
}

Finding CheckOnServers(Driver& driver, const Arguments& condition, const std::string& claim,
                       const std::function<bool(NodeId)>& is_true_of) {
  const Nodes& servers = driver.roster().servers;
  Nodes found;
  const bool holds = driver.RunClocks(condition.NodesOr(servers), kReactionTime, [&] {
    found = servers;
    std::erase_if(found, std::not_fn(is_true_of));
    return !found.empty() && std::ranges::includes(found, condition.nodes);
  });
  return {holds, claim + " on " + (found.empty() ? "no server" : driver.roster().NamesOf(found))};
}

}  // namespace tests::play
