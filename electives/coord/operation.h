// Part of Raftlab, under the MIT License (see LICENSE).
//
// The requests of clients, and the answers of the service. The names are those of Apache ZooKeeper.
//
// The service keeps a tree of nodes. A node has a path, such as "/jobs/7", a text, and children. The
// root "/" is always there. Each change of the tree has a number, its zxid. Later changes have larger
// numbers.

#ifndef RAFTLAB_COORD_OPERATION_H_
#define RAFTLAB_COORD_OPERATION_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <boost/describe.hpp>

namespace coord {

inline constexpr int64_t kAnyVersion = -1;

struct Operation {
  enum class Kind : uint8_t {
    kCreate,    // makes a node below an existing one
    kDelete,    // removes a node that has no children
    kSet,       // replaces the text of a node
    kGet,       // returns the text
    kExists,    // returns only the Stat
    kChildren,  // returns the names of the children
    kSync,      // changes nothing; what the client reads next is up to date
  };
  Kind kind = Kind::kSync;
  std::string path;               // for all but kSync
  std::string data;               // the text, for kCreate and kSet
  int64_t version = kAnyVersion;  // for kDelete and kSet: only if the node has this version
  bool sequential = false;        // for kCreate: the service adds a number to the path
  bool watch = false;             // for reads: the client wants to hear of the next change (5C)
  bool ephemeral = false;         // for kCreate: the node ends with the client's session (5B)

  // Reads change nothing, and may return an old state. All other operations are writes.
  bool is_read() const {
    return kind == Kind::kGet || kind == Kind::kExists || kind == Kind::kChildren;
  }
};
BOOST_DESCRIBE_STRUCT(Operation, (), (kind, path, data, version, sequential, watch, ephemeral))

inline Operation Create(std::string path, std::string data) {
  return {.kind = Operation::Kind::kCreate, .path = std::move(path), .data = std::move(data)};
}
// Numbered(Create("/jobs/j", ...)) makes "/jobs/j0000000007", for example. The number has ten digits. It
// is larger than that of each earlier node below "/jobs", whether that still exists or not.
inline Operation Numbered(Operation create) {
  create.sequential = true;
  return create;
}
// Ephemeral(Create(...)) makes a node that has no children, and that ends with the client's session.
inline Operation Ephemeral(Operation create) {
  create.ephemeral = true;
  return create;
}
inline Operation Delete(std::string path, int64_t version = kAnyVersion) {
  return {.kind = Operation::Kind::kDelete, .path = std::move(path), .version = version};
}
inline Operation Set(std::string path, std::string data, int64_t version = kAnyVersion) {
  return {.kind = Operation::Kind::kSet,
          .path = std::move(path),
          .data = std::move(data),
          .version = version};
}
inline Operation Get(std::string path) {
  return {.kind = Operation::Kind::kGet, .path = std::move(path)};
}
inline Operation Exists(std::string path) {
  return {.kind = Operation::Kind::kExists, .path = std::move(path)};
}
inline Operation Children(std::string path) {
  return {.kind = Operation::Kind::kChildren, .path = std::move(path)};
}
inline Operation Sync() { return {}; }
// Watched(Get(...)) also sets a watch on the node. See Event.
inline Operation Watched(Operation read) {
  read.watch = true;
  return read;
}

// If an operation fails, it changes nothing. If several codes fit, the first one in this list counts.
enum class Code : uint8_t {
  kOk,
  kSessionEnded,  // (5B)
  kBadPath,       // "/a/b" is a path. "a", "/a/", "/a//b", "/a/./b" and "/a/.." are none. Also for
                  // Delete("/")
  kNoNode,        // there is no such node; for kCreate: there is no parent
  kNodeExists,    // for kCreate
  kBadVersion,    // the node has another version
  kNotEmpty,      // for kDelete: the node has children
  kNoChildrenForEphemerals,  // for kCreate: the parent is ephemeral (5B)
};

// All facts about a node, except its text.
struct Stat {
  int64_t czxid = 0;         // the change that made it
  int64_t mzxid = 0;         // the change that last wrote its text; at first, the one that made it
  int64_t pzxid = 0;         // the change that last made or deleted a child; at first, the same
  int64_t version = 0;       // how often kSet has replaced its text
  int64_t cversion = 0;      // how many children were made or deleted
  int64_t data_length = 0;   // of its text, in bytes
  int64_t num_children = 0;  // now
  int64_t ephemeral_owner = 0;  // the session with which it ends; 0: none (5B)
};
BOOST_DESCRIBE_STRUCT(Stat, (),
                      (czxid, mzxid, pzxid, version, cversion, data_length, num_children,
                       ephemeral_owner))

struct Answer {
  Code code = Code::kOk;
  // A successful change has a zxid of its own. Every other answer has that of the last change that it
  // has seen.
  int64_t zxid = 0;
  // The other fields are set only after a success.
  std::string path;                   // for kCreate: the path of the new node, with its number
  std::string data;                   // for kGet
  std::vector<std::string> children;  // for kChildren: their names, in any order
  Stat stat;  // for all but kDelete and kSync: the node, after the operation
};
BOOST_DESCRIBE_STRUCT(Answer, (), (code, zxid, path, data, children, stat))

// A read can set a watch. It is set in the same moment as the read, so no change is missed. The watch ends
// with the first event (5C):
//
//   change             after kGet or kExists   after kChildren   after kChildren of the parent
//   node created       kCreated *)                               kChildrenChanged
//   text replaced      kDataChanged
//   node deleted       kDeleted                kDeleted          kChildrenChanged
//
//   *) only for a kExists that has returned kNoNode. Any other read that fails sets no watch.
//
// A change causes at most one event for each path. The client may hear it before or after the call with
// the watched read returns. It must hear it before a later call returns an answer that shows the change.
struct Event {
  enum class Kind : uint8_t { kCreated, kDeleted, kDataChanged, kChildrenChanged };
  Kind kind = Kind::kCreated;
  std::string path;  // of the node with the watch
};
BOOST_DESCRIBE_STRUCT(Event, (), (kind, path))

}  // namespace coord

#endif  // RAFTLAB_COORD_OPERATION_H_
