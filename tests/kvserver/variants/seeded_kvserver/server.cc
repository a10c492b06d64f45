// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvserver/server.h"

#include <memory>
#include <numeric>
#include <optional>

#include "kvserver/design_choices.h"
#include "labrpc/labrpc.h"
#include "sim/sim.h"

namespace kvserver {

Server::Server()
    : has_worker_(kFibers.Flag("worker")), shelves_(kMutexes.OneOf<size_t>("count", {1, 2, 16})) {
  if (has_worker_) {
    sim::Go("worker", [this] {
      while (const std::optional<std::function<void()>> job = jobs_.Receive()) (*job)();
    });
  }
  labrpc::Service service("KvServer");
  service.Handle("Get", this, &Server::Get);
  service.Handle("Put", this, &Server::Put);
  labrpc::Serve(service);
}

GetReply Server::Get(const GetArgs& args) {
  GetReply reply;
  Run([&] { reply = ShelfOf(args.key).Read(args.key); });
  return reply;
}

PutReply Server::Put(const PutArgs& args) {
  PutReply reply;
  Run([&] { reply.error = ShelfOf(args.key).Write(args); });
  return reply;
}

Shelf& Server::ShelfOf(const std::string& key) {
  return shelves_[std::accumulate(key.begin(), key.end(), size_t{0}) % shelves_.size()];
}

void Server::Run(const std::function<void()>& job) {
  if (!has_worker_) return job();
  const auto finished = std::make_shared<sim::Channel<bool>>();
  jobs_.Send([&job, finished] {
    job();
    finished->Close();
  });
  finished->Receive();
}

}  // namespace kvserver
