// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/lab.h"

#include <memory>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "raft/program.h"
#include "serve/redis/reply.h"

namespace serve {
namespace {

// Asks each server for its role and its term.
void Info(const std::vector<std::string>& groups, Server* server, const RequestPtr& request) {
  struct Asked {
    std::vector<std::string> lines;
    int missing = 0;
  };
  auto asked = std::make_shared<Asked>();
  asked->missing = server->servers();
  asked->lines.resize(static_cast<size_t>(asked->missing));
  for (int to = 0; to < server->servers(); ++to) {
    const std::string group =
        groups.empty() ? "" : absl::StrCat(" (", groups[static_cast<size_t>(to)], ")");
    server->CallServer(to, "Judge.GetState", labgob::Encode(raft::GetStateArgs{}),
                       [asked, to, group, request](const std::optional<std::string>& bytes) {
                         const auto state = labgob::Decode<raft::GetStateReply>(bytes.value_or(""));
                         const std::string what =
                             !state.ok() ? "no answer"
                                         : absl::StrCat(state->is_leader ? "leader" : "follower",
                                                        " in term ", state->term);
                         asked->lines[static_cast<size_t>(to)] =
                             absl::StrCat("n", to, group, ": ", what, "\n");
                         if (--asked->missing > 0) return;
                         std::string text;
                         for (const std::string& line : asked->lines) text += line;
                         request->Reply(TextReply(text));
                       });
  }
}

void Cut(Server* server, const RequestPtr& request) {
  int other = -1;
  if (!absl::SimpleAtoi(request->words[1], &other) || other < 0 || other >= server->servers()) {
    return request->Reply(ErrorReply("CUT takes the number of a server, as in CUT 2"));
  }
  server->Cut(other);
  request->Reply(SimpleReply("OK"));
}

}  // namespace

std::map<int, MakeLab>& Labs() {
  static auto* labs = new std::map<int, MakeLab>();
  return *labs;
}

void AddCommands(const Lab& lab, Server* server, Commands* commands) {
  AddConnectionCommands(commands);
  commands->Add({"INFO [ignored...]", "the role and the term of each server",
                 [groups = lab.server_groups, server](const RequestPtr& request) {
                   Info(groups, server, request);
                 }});
  commands->Add({"CUT server", "no message passes between this server and that one",
                 [server](const RequestPtr& request) { Cut(server, request); }});
  commands->Add(
      {"HEAL", "restores the links that this server has cut", [server](const RequestPtr& request) {
         server->Heal();
         request->Reply(SimpleReply("OK"));
       }});
  commands->Add(
      {"CLERKS", "the number of clerks beside this server",
       [server](const RequestPtr& request) { request->Reply(NumberReply(server->clerks())); }});
  lab.add_commands(server, commands);
}

}  // namespace serve
