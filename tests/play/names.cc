// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/names.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/cluster/calls.h"

namespace tests::play {

Nodes Roster::All() const {
  Nodes all = servers;
  all.insert(clients.begin(), clients.end());
  return all;
}

std::string Roster::NameOf(NodeId node) const {
  if (servers.contains(node)) return absl::StrCat("n", node);
  return absl::StrCat("c", node - std::ssize(servers));
}

std::string Roster::NamesOf(const Nodes& nodes) const {
  if (nodes.empty()) return "nobody";
  return absl::StrJoin(nodes, " ", [this](std::string* out, NodeId node) { *out += NameOf(node); });
}

std::string Roster::NameOf(const Call& message) const {
  return absl::StrCat(NameOf(SenderOf(message)), ">", NameOf(ReceiverOf(message)), " ",
                      MethodOf(message), IsReply(message) ? " reply" : "");
}

NodeId SenderOf(const Call& message) { return IsReply(message) ? message.to : message.from; }

NodeId ReceiverOf(const Call& message) { return IsReply(message) ? message.from : message.to; }

std::string MethodOf(const Call& message) {
  return message.method.substr(message.method.find('.') + 1);
}

bool MessagePattern::Matches(const Call& message) const {
  if (!senders.contains(SenderOf(message)) || !receivers.contains(ReceiverOf(message)))
    return false;
  if (method.empty()) return !is_reply || IsReply(message);
  return absl::EqualsIgnoreCase(method, MethodOf(message)) && is_reply == IsReply(message);
}

}  // namespace tests::play
