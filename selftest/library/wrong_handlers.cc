// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each way to register a handler, with a right handler and with one of Go's form. library_test.py
// compiles this file, and expects one error for each line that ends in a comment.

#ifdef WRONG_HANDLERS

#include <functional>

#include "labrpc/event_loop.h"
#include "labrpc/labrpc.h"

struct Server {
  int Right(const int& args) noexcept { return args; }
  void InGoForm(const int& args, int* reply) { *reply = args; }
};

void Register(labrpc::Service& service, labrpc::EventLoop& loop, Server* server) {
  service.Handle("A", server, &Server::Right);
  service.Handle<int>("A", [](const auto& args) { return args; });
  service.Handle<int, std::function<int(int)>>("A", [](int args) { return args; });
  loop.On<int>("A", [](int, const int&) {});
  loop.OnCall<int, int>("A", [](const int& args, auto answer) { answer(args); });

  const auto in_go_form = [](const int& args, int* reply) { *reply = args; };
  service.Handle("A", server, &Server::InGoForm);  // Reply Method(const Args& args)
  service.Handle<int>("A", in_go_form);            // Handle<Args>(name,
  service.Handle("A", in_go_form);                 // Handle<Args>(name,
  service.Handle<long, long>("A", in_go_form);     // Handle<Args>(name,
  loop.On<int>("A", in_go_form);                   // On<Message>(name,
  loop.OnCall<int, int>("A", in_go_form);          // OnCall<Args, Reply>(name,
}

#endif  // WRONG_HANDLERS
