// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <any>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/operation.h"
#include "coord/program.h"
#include "coord/tree.h"
#include "labgob/labgob.h"
#include "serve/lab.h"
#include "serve/labs/clerks.h"
#include "serve/redis/limits.h"
#include "serve/redis/reply.h"

namespace serve {
namespace {

using coord::Answer;
using coord::Operation;
using LockFunction = coord::LockArgs::Function;

constexpr int64_t kTimeoutMillis = 10'000;    // of a clerk's session
constexpr int64_t kLockTimeoutMillis = 3000;  // for so long, the lock belongs to a dead holder
constexpr int kMostSessions = 3;              // for one command
// By coord::Code.
constexpr const char* kErrors[] = {"",
                                   "the session has ended; the next command begins a new one",
                                   "a path begins with a slash, as in /a/b",
                                   "no such node",
                                   "the node exists",
                                   "the node has another version",
                                   "the node has children",
                                   "an ephemeral node has no children"};

std::string ClerkConfig(const Server& server, int64_t timeout_millis) {
  coord::ProgramConfig config{.session_timeout_millis = timeout_millis};
  for (int i = 0; i < server.servers(); ++i) {
    config.servers.push_back((server.self() + i) % server.servers());
  }
  return labgob::Encode(config);
}

std::string ErrorOf(coord::Code code) {
  const auto number = static_cast<size_t>(code);
  return ErrorReply(number < std::size(kErrors) ? kErrors[number]
                                                : "the clerk has returned an unknown code");
}

// ---- The tree. ----

// Answers with an error, and returns true, if the operation must not reach the service.
bool Refuses(const Operation& operation, const RequestPtr& request) {
  if (operation.kind == Operation::Kind::kSync) return false;
  const bool is_root = operation.kind == Operation::Kind::kDelete && operation.path == "/";
  const bool is_lock =
      (operation.path == "/lock" && !operation.sequential) || operation.path.starts_with("/lock/");
  if (!coord::IsPath(operation.path) || is_root) {
    request->Reply(is_root ? ErrorReply("the root always stays") : ErrorOf(coord::Code::kBadPath));
  } else if (is_lock && !operation.is_read()) {
    request->Reply(ErrorReply("only LOCK and UNLOCK change /lock"));
  }
  return request->has_ended();
}

// Executes the operation, and gives its answer to `then` if it is a success. A read gets a Sync before
// it: the clerk is any of a pool, and knows nothing of the connection's earlier writes.
void Operate(const RequestPtr& request, const ClerkPtr& clerk, const Operation& operation,
             const std::function<void(const Answer&)>& then, int sessions = 1) {
  std::vector<Operation> operations = {operation};
  if (operation.is_read()) operations.insert(operations.begin(), coord::Sync());
  clerk->Call<coord::OperateReply>(
      request, "Judge.Operate", coord::OperateArgs{.operations = operations},
      [=](const coord::OperateReply& done) {
        if (done.answers.empty()) return request->HangUp();
        const Answer& answer = done.answers.back();
        if (answer.code == coord::Code::kSessionEnded) {  // so the operation was not executed (5B)
          clerk->Reboot();
          if (sessions == kMostSessions) return request->Reply(ErrorOf(answer.code));
          return Operate(request, clerk, operation, then, sessions + 1);
        }
        answer.code == coord::Code::kOk ? then(answer) : request->Reply(ErrorOf(answer.code));
      });
}

std::string ShowResult(Operation::Kind kind, Answer answer) {
  if (kind == Operation::Kind::kCreate) return TextReply(answer.path);
  if (kind == Operation::Kind::kGet) return TextReply(answer.data);
  std::ranges::sort(answer.children);
  return kind == Operation::Kind::kChildren ? TextReply(absl::StrJoin(answer.children, "\n"))
                                            : SimpleReply("OK");
}

void AddTreeCommands(const std::shared_ptr<ClerkPool>& pool, Commands* commands) {
  const auto add = [&](const char* usage, const char* summary, Operation (*make)(const Words&)) {
    commands->Add({usage, summary, [pool, make](const RequestPtr& request) {
                     const Operation operation = make(request->words);
                     if (Refuses(operation, request)) return;
                     pool->Borrow(request, [=](const ClerkPtr& clerk) {
                       Operate(request, clerk, operation,
                               [request, kind = operation.kind](const Answer& answer) {
                                 request->Reply(ShowResult(kind, answer));
                               });
                     });
                   }});
  };
  add("CREATE path text", "creates a node",
      [](const Words& words) { return coord::Create(words[1], words[2]); });
  add("TICKET path text", "creates a node, and adds a number to its path",
      [](const Words& words) { return coord::Numbered(coord::Create(words[1], words[2])); });
  add("DELETE path", "removes a node without children",
      [](const Words& words) { return coord::Delete(words[1]); });
  add("SET path text", "replaces the text",
      [](const Words& words) { return coord::Set(words[1], words[2]); });
  add("GET path", "the text", [](const Words& words) { return coord::Get(words[1]); });
  add("LS path", "the names of the children",
      [](const Words& words) { return coord::Children(words[1]); });
  // A Sync. The command of this name means something else to Redis clients.
  add("CATCHUP", "waits until the server has all earlier writes",
      [](const Words&) { return coord::Sync(); });
}

// Watchers have a pool of their own, so that they cannot hold up the write that they wait for.
void Watch(ClerkPool* pool, const RequestPtr& request) {
  if (Refuses(coord::Get(request->words[1]), request)) return;
  if (pool->is_exhausted()) {
    return request->Reply(
        ErrorReply(absl::StrCat("at most ", kMostClerks, " clients may watch at a server")));
  }
  request->waits_for_others = true;
  pool->Borrow(request, [=](const ClerkPtr& clerk) {
    Operate(request, clerk, coord::Sync(), [=](const Answer&) {
      clerk->Call<coord::AwaitReply>(
          request, "Judge.AwaitEvent", coord::AwaitArgs{.path = request->words[1]},
          [=](const coord::AwaitReply& done) {
            if (done.code != coord::Code::kOk) return request->Reply(ErrorOf(done.code));
            const bool is_gone = done.event.kind == coord::Event::Kind::kDeleted;
            request->Reply(TextReply(is_gone ? "deleted" : "a new text"));
          });
    });
  });
}

// ---- The lock. ----

// The state of a connection.
struct Visitor {
  ClerkPtr lock;  // this clerk holds the lock or waits for it; may be null
};

Visitor& VisitorOf(const RequestPtr& request) {
  std::any& state = request->client->of_lab;
  return state.has_value() ? std::any_cast<Visitor&>(state) : state.emplace<Visitor>();
}

void UseLock(const RequestPtr& request, const ClerkPtr& clerk, LockFunction function,
             std::function<void(const coord::LockReply&)> then) {
  clerk->Call<coord::LockReply>(request, "Judge.UseLock", coord::LockArgs{.function = function},
                                std::move(then));
}

// Ends the session of the connection's clerk, and so its lock or its place in the queue.
void LeaveLock(Visitor* visitor) {
  if (const ClerkPtr clerk = std::exchange(visitor->lock, nullptr); clerk != nullptr) {
    clerk->EndAfter("Judge.Close", labgob::Encode(coord::CloseArgs{}));
  }
}

// The lock belongs to a connection, which has a clerk of its own for it.
class Locks {
 public:
  explicit Locks(Server* server) : server_(server) {}

  void Lock(const RequestPtr& request) {
    request->waits_for_others = true;
    const ClerkPtr clerk = VisitorOf(request).lock;
    if (clerk == nullptr) return Acquire(request);
    UseLock(request, clerk, LockFunction::kHolds, [this, request](const coord::LockReply& holds) {
      holds.is_true ? request->Reply(SimpleReply("OK")) : Acquire(request);
    });
  }

  static void Unlock(const RequestPtr& request) {
    const ClerkPtr clerk = VisitorOf(request).lock;
    if (clerk == nullptr)
      return request->Reply(ErrorReply("this connection does not hold the lock"));
    UseLock(request, clerk, LockFunction::kRelease, [request](const coord::LockReply&) {
      LeaveLock(&VisitorOf(request));
      request->Reply(SimpleReply("OK"));
    });
  }

 private:
  void Acquire(const RequestPtr& request) {
    std::erase_if(clerks_, [](const std::weak_ptr<Clerk>& clerk) { return clerk.expired(); });
    if (clerks_.size() >= kMostClerks) {
      return request->Reply(ErrorReply(
          absl::StrCat("at most ", kMostClerks, " clients may use the lock at a server")));
    }
    Visitor* const visitor = &VisitorOf(request);
    LeaveLock(visitor);
    visitor->lock =
        std::make_shared<Clerk>(server_, ClerkConfig(*server_, kLockTimeoutMillis), Process::kOwn);
    clerks_.push_back(visitor->lock);
    request->client->on_leave = [visitor] { LeaveLock(visitor); };
    UseLock(request, visitor->lock, LockFunction::kAcquire,
            [request, visitor](const coord::LockReply& got) {
              if (!got.is_true) LeaveLock(visitor);
              request->Reply(got.is_true ? SimpleReply("OK") : ErrorOf(coord::Code::kSessionEnded));
            });
  }

  Server* const server_;
  std::vector<std::weak_ptr<Clerk>> clerks_;
};

// "n4" is a client beside n1, if there are three servers.
std::string ShowHolder(int servers, const std::string& holder) {
  int machine = 0;
  if (holder.empty() || !absl::SimpleAtoi(holder.substr(1), &machine)) return TextReply("nobody");
  return TextReply(absl::StrCat("the client of n", machine % servers));
}

// A clerk whose session has ended would answer "nobody". The Sync replaces such a clerk.
void Holder(ClerkPool* pool, int servers, const RequestPtr& request) {
  pool->Borrow(request, [=](const ClerkPtr& clerk) {
    Operate(request, clerk, coord::Sync(), [=](const Answer&) {
      UseLock(request, clerk, LockFunction::kHolder, [=](const coord::LockReply& done) {
        request->Reply(ShowHolder(servers, done.holder));
      });
    });
  });
}

void AddCoordCommands(Server* server, Commands* commands) {
  const auto pool = std::make_shared<ClerkPool>(server, ClerkConfig(*server, kTimeoutMillis));
  const auto watchers = std::make_shared<ClerkPool>(server, ClerkConfig(*server, kTimeoutMillis));
  const auto locks = std::make_shared<Locks>(server);
  AddTreeCommands(pool, commands);
  commands->Add({"AWAIT path", "waits until the node changes",
                 [watchers](const RequestPtr& request) { Watch(watchers.get(), request); }});
  // Redis clients send WATCH with keys before a transaction, and expect an answer at once.
  commands->Add(
      {"WATCH path [path...]", "AWAIT, if it gets one path", [watchers](const RequestPtr& request) {
         if (request->words.size() == 2 && request->words[1].starts_with('/'))
           return Watch(watchers.get(), request);
         request->Reply(ErrorReply(
             "WATCH for transactions is not supported; use AWAIT to wait until a node changes"));
       }});
  commands->Add({"LOCK", "waits until this connection has the lock",
                 [locks](const RequestPtr& request) { locks->Lock(request); }});
  commands->Add({"UNLOCK", "releases the lock, as does closing the connection", Locks::Unlock});
  commands->Add({"HOLDER", "the server of the client with the lock",
                 [pool, server](const RequestPtr& request) {
                   Holder(pool.get(), server->servers(), request);
                 }});
}

[[maybe_unused]] const auto has_coord = Labs().emplace(5, [](int servers, int64_t max_raft_state) {
  Lab lab = {.folder = "coord",
             .server_configs = std::vector<std::string>(
                 static_cast<size_t>(servers),
                 labgob::Encode(coord::ProgramConfig{.max_raft_state = max_raft_state})),
             .example = "create /a 1"};
  lab.add_commands = AddCoordCommands;
  return lab;
});

}  // namespace
}  // namespace serve
