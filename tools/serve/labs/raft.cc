// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "raft/apply.h"
#include "raft/program.h"
#include "serve/lab.h"
#include "serve/redis/reply.h"
#include "serve/say.h"

namespace serve {
namespace {

constexpr size_t kMostSaidBytes = 200;

// Gives the command to the first server that leads. A server that is down would leave in doubt whether
// it has taken the command, so each one is first asked for its role.
void Start(Server* server, int tried, const RequestPtr& request) {
  if (request->has_ended()) return;
  if (tried == server->servers()) return request->Reply(ErrorReply("there is no leader now"));
  const int to = (server->self() + tried) % server->servers();
  const auto on_started = [=](const std::optional<std::string>& bytes) {
    const auto started = labgob::Decode<raft::StartReply>(bytes.value_or(""));
    if (!started.ok()) return request->HangUp();  // the command may be in a log
    if (!started->is_leader) return Start(server, tried + 1, request);
    request->Reply(SimpleReply(absl::StrCat("index ", started->index, " in term ", started->term)));
  };
  const auto on_state = [=](const std::optional<std::string>& bytes) {
    const auto state = labgob::Decode<raft::GetStateReply>(bytes.value_or(""));
    if (!state.ok() || !state->is_leader || request->has_ended())
      return Start(server, tried + 1, request);
    server->CallServer(to, "Judge.Start",
                       labgob::Encode(raft::StartArgs{.command = request->words[1]}), on_started);
  };
  server->CallServer(to, "Judge.GetState", labgob::Encode(raft::GetStateArgs{}), on_state);
}

void AddStart(Server* server, Commands* commands) {
  commands->Add({"START command", "gives the command to the leader; it is not committed yet",
                 [server](const RequestPtr& request) {
                   const std::string& command = request->words[1];
                   if (command.empty() ||
                       command[0] == '\1') {  // a Raft may mark its no-ops so (2B)
                     return request->Reply(
                         ErrorReply("a command must not be empty, or begin with the byte 1"));
                   }
                   Start(server, 0, request);
                 }});
}

// The bytes of a client must not control the terminal.
void SayApplied(const std::string& bytes) {
  const auto applied = labgob::Decode<raft::ApplyMsg>(bytes);
  if (!applied.ok()) return;
  std::string shown = applied->data.substr(0, kMostSaidBytes);
  std::ranges::replace_if(
      shown, [](unsigned char byte) { return absl::ascii_iscntrl(byte); }, '?');
  Say(absl::StrCat("applied ", applied->index, ": ", shown,
                   shown.size() < applied->data.size() ? "..." : ""));
}

[[maybe_unused]] const auto has_raft =
    Labs().emplace(2, [](int servers, int64_t /*max_raft_state*/) {
      Lab lab = {.folder = "raft",
                 .server_configs = std::vector<std::string>(static_cast<size_t>(servers),
                                                            labgob::Encode(raft::ServerConfig{})),
                 .example = "start hello"};
      lab.add_commands = AddStart;
      lab.on_event = SayApplied;
      return lab;
    });

}  // namespace
}  // namespace serve
