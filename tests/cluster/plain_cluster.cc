// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/plain_cluster.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "sim/check.h"
#include "sim/report_to_test.h"
#include "viewer/facts.h"

namespace tests {
namespace {

constexpr viewer::Table kRoleBars{"Roles", viewer::Form::kBars,
                                  "The role that a server has shown."};
constexpr viewer::Table kStateRows{"State", viewer::Form::kRows};

}  // namespace

PlainCluster::PlainCluster(sim::World& world, Options options)
    : BasicCluster(world, {.name = "", .servers = options.servers, .reliable = options.reliable},
                   options.clients),
      options_(std::move(options)) {
  machines().SetWatch(std::bind_front(&CallJournal::Observe, &journal_));
  if (viewer::Recording* recording = world.recording()) {
    for (const viewer::Table& table : {kRoleBars, kStateRows}) viewer::AddTable(*recording, table);
  }
  SwitchOn();
  for (int client = 0; client < clients(); ++client) {
    AddOwnClient(ClientNode(client));
    world.evidence().SetName(ClientNode(client), absl::StrCat("client ", client));
    if (viewer::Recording* recording = world.recording()) {
      recording->AddClient(ClientNode(client), client);
      recording->Add("change", ClientNode(client), "power", 1, 0);
    }
  }
}

sim::NodeId PlainCluster::ClientNode(int client) const {
  SIM_REQUIRE(client >= 0 && client < clients(),
              absl::StrFormat("the test names client %d, but its cluster has .clients = %d", client,
                              clients()));
  return size() + client;
}

std::string PlainCluster::Shown(int server, const std::string& name) const {
  const auto shown = shown_.at(Index(server)).find(name);
  return up(server) && shown != shown_[Index(server)].end() ? shown->second : "";
}

void PlainCluster::SlowDownDisks(absl::Duration slowest_save) {
  slowest_save_ = slowest_save;
  for (int server = 0; server < size(); ++server) TellSlowDisk(server);
}

void PlainCluster::TellSlowDisk(int server) {
  world().Deliver(NodeOf(server),
                  {.kind = sim::Input::Kind::kSlowDisk,
                   .id = static_cast<uint64_t>(absl::ToInt64Nanoseconds(slowest_save_))});
}

void PlainCluster::Boot(int server) {
  if (viewer::Recording* recording = world().recording()) {
    for (const auto& [name, text] : shown_[Index(server)]) {
      viewer::Facts(*recording, NodeOf(server)).End(kStateRows, name);
    }
  }
  shown_[Index(server)].clear();
  world().Boot(NodeOf(server), size(), options_.config);
  TellSlowDisk(server);
}

void PlainCluster::HandleOutput(int server, sim::Output& output) {
  if (output.kind != sim::Output::Kind::kEvent) return;
  if (output.method == sim::kShownEvent) {
    const auto [name, text] =
        Decoded<std::pair<std::string, std::string>>("report", output.method, output.bytes);
    return Show(server, name, text);
  }
  world().trace().Record(output.at, NodeOf(server), sim::Topic::kInfo, {}, output.bytes, [&output] {
    return absl::StrCat("reports ", output.method, " ",
                        labgob::Describe(output.bytes).value_or("?"));
  });
  const auto take = on_report_.find(output.method);
  if (take != on_report_.end()) take->second(server, output.bytes);
}

void PlainCluster::Show(int server, const std::string& name, const std::string& text) {
  if (std::exchange(shown_[Index(server)][name], text) == text || !world().options().verbose)
    return;
  const bool is_role = name == "role";
  world().trace().Line(world().now(), NodeOf(server),
                       is_role ? sim::Topic::kRole : sim::Topic::kInfo,
                       absl::StrCat(name, ": ", text));
  viewer::Recording* const recording = world().recording();
  if (recording == nullptr) return;
  viewer::Facts facts(*recording, NodeOf(server));
  if (!is_role) return facts.Set(kStateRows, name, {.label = name, .text = text});
  if (std::ranges::count(roles_, text) == 0) roles_.push_back(text);
  const int64_t colour = 1 + (std::ranges::find(roles_, text) - roles_.begin());
  facts.Set(kRoleBars, name, {.label = text, .colour = colour, .is_firm = true});
  recording->Changed(NodeOf(server), viewer::Change::kRole, "is now " + text);
}

void PlainCluster::HandleMessage(const labrpc::Call& call) {
  if (options_.watch) options_.watch(call);
}

std::vector<std::string> PlainCluster::DescribeServers() const {
  std::vector<std::string> lines;
  for (int server = 0; server < size(); ++server) {
    lines.push_back(
        absl::StrCat(NameOf(server), "  ", up(server) ? DescribeLinks(server) : "down"));
    if (!up(server)) continue;
    for (const auto& [name, text] : shown_[Index(server)])
      absl::StrAppend(&lines.back(), "  ", name, ": ", text);
    lines.back() += DescribeReach(server);
  }
  return lines;
}

}  // namespace tests
