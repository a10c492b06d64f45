// Part of Raftlab, under the MIT License (see LICENSE).
//
// The tree of nodes. It knows neither clients nor servers: it carries out one operation after the
// other, and the same operations always give the same tree.
//
// All of it is in this header, because the tests use the same tree and contain no other code of a server.

#ifndef RAFTLAB_COORD_TREE_H_
#define RAFTLAB_COORD_TREE_H_

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "coord/operation.h"

namespace coord {

struct Node {
  std::string data;
  Stat stat;
  std::set<std::string> children;  // their names
  int64_t next_number = 0;         // for a sequential child; grows with every child
};
BOOST_DESCRIBE_STRUCT(Node, (), (data, stat, children, next_number))

inline bool IsPath(const std::string& path) {
  if (path == "/") return true;
  const std::vector<std::string> parts = absl::StrSplit(path, '/');
  const auto is_name = [](const std::string& part) {
    return !part.empty() && part != "." && part != "..";
  };
  return parts.size() > 1 && parts[0].empty() &&
         std::all_of(parts.begin() + 1, parts.end(), is_name);
}

inline std::string NameOf(const std::string& path) { return path.substr(path.rfind('/') + 1); }

inline Stat StatOf(const Node& node) {
  Stat stat = node.stat;
  stat.data_length = std::ssize(node.data);
  stat.num_children = std::ssize(node.children);
  return stat;
}

// A child was made or deleted.
inline void NoteChild(Node& parent, int64_t zxid) {
  parent.stat.pzxid = zxid;
  ++parent.stat.cversion;
}

// "/a" for "/a/b", and "/" for "/a".
inline std::string ParentOf(const std::string& path) {
  return path.substr(0, std::max<size_t>(path.rfind('/'), 1));
}

struct Tree {
  int64_t zxid = 0;                                // of the last change
  std::map<std::string, Node> nodes = OnlyRoot();  // by path

  // Carries out an operation of this session. The codes and fields of the answer are explained in
  // operation.h.
  Answer Do(const Operation& operation, int64_t session);
  // Removes all nodes of the session in one change (5B).
  void EndSession(int64_t session);

 private:
  static std::map<std::string, Node> OnlyRoot() { return {{"/", {}}}; }
  Code Execute(const Operation& operation, int64_t session, Answer* answer);
  Code Create(const Operation& operation, int64_t session, Answer* answer);
  // Removes a node without children, as a part of the change `zxid`.
  void Remove(const std::string& path);
};
BOOST_DESCRIBE_STRUCT(Tree, (), (zxid, nodes))

// ---- How the tree works. ----

inline Answer Tree::Do(const Operation& operation, int64_t session) {
  Answer answer;
  answer.code = Execute(operation, session, &answer);
  answer.zxid = zxid;
  return answer;
}

inline Code Tree::Execute(const Operation& operation, int64_t session, Answer* answer) {
  using Kind = Operation::Kind;
  if (operation.kind == Kind::kSync) return Code::kOk;
  if (!IsPath(operation.path)) return Code::kBadPath;
  if (operation.kind == Kind::kCreate) return Create(operation, session, answer);
  if (operation.kind == Kind::kDelete && operation.path == "/") return Code::kBadPath;

  const auto found = nodes.find(operation.path);
  if (found == nodes.end()) return Code::kNoNode;
  Node& node = found->second;
  if (operation.version != kAnyVersion && operation.version != node.stat.version) {
    return Code::kBadVersion;
  }
  if (operation.kind == Kind::kDelete) {
    if (!node.children.empty()) return Code::kNotEmpty;
    ++zxid;
    Remove(operation.path);
    return Code::kOk;
  }
  if (operation.kind == Kind::kSet) {
    node.data = operation.data;
    node.stat.mzxid = ++zxid;
    ++node.stat.version;
  }
  if (operation.kind == Kind::kGet) answer->data = node.data;
  if (operation.kind == Kind::kChildren) {
    answer->children.assign(node.children.begin(), node.children.end());
  }
  answer->stat = StatOf(node);
  return Code::kOk;
}

inline Code Tree::Create(const Operation& operation, int64_t session, Answer* answer) {
  const auto parent = nodes.find(ParentOf(operation.path));
  if (parent == nodes.end()) return Code::kNoNode;
  std::string path = operation.path;
  if (operation.sequential) path += absl::StrFormat("%010d", parent->second.next_number);
  if (nodes.contains(path)) return Code::kNodeExists;
  if (parent->second.stat.ephemeral_owner != 0) return Code::kNoChildrenForEphemerals;

  ++zxid;
  nodes[path] = {.data = operation.data, .stat = {.czxid = zxid, .mzxid = zxid, .pzxid = zxid}};
  if (operation.ephemeral) nodes[path].stat.ephemeral_owner = session;
  ++parent->second.next_number;
  parent->second.children.insert(NameOf(path));
  NoteChild(parent->second, zxid);
  answer->path = path;
  answer->stat = StatOf(nodes[path]);
  return Code::kOk;
}

inline void Tree::Remove(const std::string& path) {
  Node& parent = nodes[ParentOf(path)];
  parent.children.erase(NameOf(path));
  NoteChild(parent, zxid);
  nodes.erase(path);
}

inline void Tree::EndSession(int64_t session) {
  std::vector<std::string> paths;
  for (const auto& [path, node] : nodes) {
    if (node.stat.ephemeral_owner == session) paths.push_back(path);
  }
  if (paths.empty()) return;
  ++zxid;
  for (const std::string& path : paths) Remove(path);
}

}  // namespace coord

#endif  // RAFTLAB_COORD_TREE_H_
