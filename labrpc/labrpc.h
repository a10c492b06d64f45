// Part of Raftlab, under the MIT License (see LICENSE).
//
// Remote calls between servers. A ClientEnd calls another server, and a Service answers calls.
//
//   std::optional<RequestVoteReply> reply = peer.Call<RequestVoteReply>("Raft.RequestVote", args);
//   if (!reply) return;  // lost, late, or no server there: the network does not say which
//
//   labrpc::Service service("Raft");
//   service.Handle("RequestVote", this, &Raft::RequestVote);
//   labrpc::Serve(service);
//
// A call waits until the reply arrives or the network gives up, which may take seconds. A missing
// reply is the only kind of failure. Even then, the handler may have run, once or several times.
// Arguments and replies travel as bytes (labgob/labgob.h), so caller and handler share no memory.
// Each request runs on its own fiber.

#ifndef RAFTLAB_LABRPC_LABRPC_H_
#define RAFTLAB_LABRPC_LABRPC_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "absl/status/statusor.h"
#include "labgob/labgob.h"
#include "sim/fiber.h"

namespace labrpc {

namespace internal {

// Sends a request and waits for the bytes of its reply.
std::optional<std::string> CallBytes(int to, std::string_view method, std::string args,
                                     sim::Place place);
// Ends the run with a contract violation, because the program cannot decode `what`.
[[noreturn]] void CannotDecode(std::string_view what, std::string_view method,
                               const absl::Status& status);
// Tells the student if the bytes are of a struct that has nothing to do with `type`.
void CheckType(std::string_view bytes, const labgob::Type& type);

template <class Function, class Args>
concept IsHandler = std::is_invocable_v<const Function&, Args&> &&
    !std::is_void_v<std::invoke_result_t<const Function&, Args&>>;

// Any function converts to this type, and overload resolution ranks such a conversion last. So an
// overload with this parameter is chosen only for a mistake, which its static_assert explains.
struct WrongHandler {
  template <class Function>
  WrongHandler(const Function& /*function*/) {}
};
template <class>
inline constexpr bool kIsRightHandler = false;

template <class Args>
void RefuseFunction() {
  static_assert(kIsRightHandler<Args>,
                "labrpc: a handler takes one argument and returns its reply, so write "
                "`Handle<Args>(name, [](const Args& args) { ...; return reply; })`");
}

}  // namespace internal

// A connection to another server. Copies share it. Several fibers may call at the same time.
class ClientEnd {
 public:
  // `server` is the number of the other server, 0 to n-1.
  explicit ClientEnd(int server) : server_(server) {}

  // Calls "Service.Method" and waits for the reply. Returns nullopt if there is none. Do not hold a
  // mutex during the call: two servers that call each other could deadlock, and the run reports a
  // warning. Your state may have changed during the call, so check it again afterwards.
  template <class Reply, class Args>
  std::optional<Reply> Call(std::string_view method, const Args& args,
                            const char* file = __builtin_FILE(),
                            int line = __builtin_LINE()) const {
    const std::optional<std::string> bytes =
        internal::CallBytes(server_, method, labgob::Encode(args), {file, line});
    if (!bytes.has_value()) return std::nullopt;
    internal::CheckType(*bytes, labgob::TypeOf<Reply>());
    Reply reply{};
    const absl::Status status = labgob::Fill(*bytes, reply);
    if (!status.ok()) internal::CannotDecode("reply", method, status);
    return reply;
  }

  int server() const { return server_; }

 private:
  int server_;
};

// A named set of methods that other servers can call. Serve() makes it reachable.
class Service {
 public:
  // Takes encoded arguments and returns the encoded reply. An error means unreadable arguments.
  using Handler = std::function<absl::StatusOr<std::string>(std::string_view args)>;

  explicit Service(std::string name) : name_(std::move(name)) {}

  // Adds a method, which callers name "Name.Method". `object` must live until the machine crashes.
  template <class Object, class Reply, class Args>
  [[gnu::always_inline]] void Handle(std::string_view method, Object* object,
                                     Reply (Object::*function)(const Args&)) {
    Handle<Args>(method,
                 [object, function](const Args& args) { return (object->*function)(args); });
  }

  // The same for any function that takes `const Args&` and returns the reply.
  template <class Args, class Function>
  [[gnu::always_inline]] void Handle(std::string_view method, Function function) {
    if constexpr (internal::IsHandler<Function, Args>) {
      Add(method,
          [function = std::move(function)](std::string_view bytes) -> absl::StatusOr<std::string> {
            internal::CheckType(bytes, labgob::TypeOf<Args>());
            Args args{};
            if (absl::Status status = labgob::Fill(bytes, args); !status.ok()) return status;
            // g++ builds a handler's `Reply reply;` in the caller's memory. Only a named variable gets
            // the pattern that reveals an uninitialised field (labgob/unset.h).
            decltype(auto) reply = function(args);
            return labgob::Encode(reply);
          });
    } else {
      internal::RefuseFunction<Args>();
    }
  }

  // These two overloads only explain a handler of another form, such as Go's, which fills in a Reply*.
  template <class Object>
  void Handle(std::string_view /*method*/, Object* /*object*/,
              internal::WrongHandler /*function*/) {
    static_assert(internal::kIsRightHandler<Object>,
                  "labrpc: a handler takes one argument and returns its reply, so declare it as "
                  "`Reply Method(const Args& args)`, without const at its end and in the class of "
                  "the object");
  }
  template <class Args = void, class Reply = void>
  requires(!internal::IsHandler<Reply, Args>) void Handle(std::string_view /*method*/,
                                                          internal::WrongHandler /*function*/) {
    internal::RefuseFunction<Args>();
  }

  const std::map<std::string, Handler, std::less<>>& handlers() const { return handlers_; }

 private:
  friend void Serve(const Service& service);

  // Reports name the caller of this function, so Handle is always inlined.
  void Add(std::string_view method, Handler handler);

  std::string name_;
  std::map<std::string, Handler, std::less<>> handlers_;
  std::map<std::string, const void*> added_by_;
};

// Makes a service reachable until this machine crashes. A machine may have several services.
void Serve(const Service& service);

}  // namespace labrpc

#endif  // RAFTLAB_LABRPC_LABRPC_H_
