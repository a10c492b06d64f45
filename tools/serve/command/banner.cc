// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/command/banner.h"

#include <algorithm>
#include <cstdio>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "command_line/typed_name.h"
#include "serve/command/console.h"
#include "serve/say.h"

namespace serve {
namespace {

// The servers that have these words in their line of the reply to INFO.
std::vector<int> ServersWith(const std::string& words, const Address& asked) {
  std::vector<int> servers;
  const std::string info = AskServer(asked, "INFO");
  for (const absl::string_view line : absl::StrSplit(info, '\n')) {
    int server = 0;
    if (absl::StrContains(line, words) &&
        absl::SimpleAtoi(line.substr(1, line.find_first_of(" :") - 1), &server)) {
      servers.push_back(server);
    }
  }
  return servers;
}

// Names the servers that do not answer. False if there are none.
bool TellOfMissing(const Options& options, const Address& asked) {
  std::vector<std::string> missing;
  for (const int server : ServersWith(": no answer", asked)) {
    const Address address = options.ForServers(server);
    missing.push_back(absl::StrCat(ServerName(server), " at ", address.host, ":", address.port));
  }
  if (missing.empty()) return false;
  Say(absl::StrCat("no answer yet from ", absl::StrJoin(missing, " and "),
                   options.hosts.empty()
                       ? "."
                       : ": check the name, the firewall, and that ./lab serve runs there."));
  return true;
}

// False if the cluster cannot execute the commands yet.
bool Begin(const Lab& lab, const DataFolder& data, const Address& asked) {
  if (!data.is_new()) return true;
  for (const Words& words : lab.begin) {
    if (!AskServer(asked, absl::StrJoin(words, " ")).starts_with('+')) return false;
  }
  if (const absl::Status status = data.NoteBegun(); !status.ok())
    Say(std::string(status.message()));
  return true;
}

std::string Hint(const std::string& command, const std::string& what) {
  return absl::StrFormat("  %-28s  %s\n", command, what);
}

}  // namespace

bool TellHowToUse(const Options& options, const Lab& lab, const DataFolder& data,
                  const Processes& processes, const std::string& page_address) {
  const Address first = options.ForClients(processes.begin()->first);
  const std::vector<int> leaders = ServersWith(": leader", first);
  const std::set<std::string> rafts(lab.server_groups.begin(), lab.server_groups.end());
  if (leaders.size() < std::max<size_t>(1, rafts.size())) return false;
  if (options.self <= 0 && !Begin(lab, data, first)) return false;
  const std::string client =
      absl::StrCat("redis-cli ", first.host == "127.0.0.1" ? "" : "-h " + first.host + " ", "-p ",
                   first.port, " ");
  std::string text = absl::StrCat(
      "\nYour servers run: ", lab.server_configs.size() - options.without.size(),
      " processes. In another terminal:\n\n", Hint(client + lab.example, "any server will do"),
      Hint(client + "info", "roles and terms"), Hint(client + "commands", "all commands"));
  if (const int leader = leaders.back(); processes.contains(leader)) {
    text += Hint(absl::StrCat("kill -9 ", processes.at(leader)),
                 absl::StrCat(ServerName(leader), ", a leader; the others go on"));
    text += Hint(options.RestartCommand(leader), "it comes back from its disk");
  }
  if (options.page)
    absl::StrAppend(&text, "\nWatch the servers in a browser:\n\n  ", page_address, "\n");
  absl::StrAppend(&text, "\nCtrl-C stops all of them. What they have saved stays in ", options.data,
                  ".\n\n");
  std::fputs(command_line::WithTypedName(text).c_str(), stderr);
  if (!options.hosts.empty()) TellOfMissing(options, first);
  return true;
}

void TellWhyNoLeader(const Options& options, const Processes& processes) {
  if (TellOfMissing(options, options.ForClients(processes.begin()->first))) return;
  Say("the servers are running, but have not elected a leader. Does ./lab test 2A pass?");
}

}  // namespace serve
