// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/errands.h"

#include <tuple>

#include "absl/strings/str_cat.h"
#include "shardkv/bytes.h"
#include "shardkv/coordinator.h"

namespace shardkv {

Errands::Errands(const GroupState* state, Replica* replica, Router* router,
                 const std::vector<labrpc::ClientEnd>& controllers)
    : state_(*state), replica_(*replica), router_(*router), controller_(controllers) {
  sim::Go("configurations", [this] {
    while (true) {
      if (!replica_.Leads() || !AdoptNext()) sim::SleepFor(design::kPollPause);
    }
  });
  sim::Go("errands", [this] {
    for (;; sim::SleepFor(design::kErrandPause)) {
      if (!replica_.TakeOffice()) continue;
      List list;
      replica_.Look([&] {
        ListMoves(list);
        ListDoubts(list);
      });
      Start(list);
    }
  });
}

bool Errands::AdoptNext() {
  bool has_proposed = false;
  for (const int64_t number : replica_.Look([&] { return state_.Wanted(); })) {
    const Config config = controller_.Query(number);
    if (config.number == number) has_proposed |= Propose({MakeCommand(Verb::kAdopt, 0, config)});
  }
  return has_proposed;
}

void Errands::ListMoves(List& list) {
  std::map<std::tuple<Verb, Servers, size_t>, std::vector<MoveId>> bundles;
  const auto add = [&](Verb verb, const Servers& servers, const MoveId& move) {
    bundles[{verb, servers, design::kBundlesMoves ? 0 : move.first}].push_back(move);
  };
  for (size_t shard = 0; shard < state_.cells.size(); ++shard) {
    const Cell& cell = state_.cells[shard];
    if (design::kFetches && cell.phase == Cell::Phase::kAwaited) {
      add(Verb::kFetch, cell.source, {shard, cell.number});
    }
  }
  for (const auto& [move, parcel] : state_.outbox) {
    if (!design::kFetches) add(Verb::kInstall, parcel.receivers, move);
    if (design::kFetches && !design::kNewOwnerReports) add(Verb::kArrived, parcel.receivers, move);
  }
  for (const auto& [move, servers] : state_.unreported) add(Verb::kDelete, servers, move);
  for (const auto& [key, moves] : bundles) {
    const auto& [verb, servers, shard] = key;
    list[absl::StrCat("move ", static_cast<int>(verb), " ", servers.at(0), " ", shard)] =
        [this, verb = verb, servers = servers, moves = moves] { Exchange(verb, servers, moves); };
  }
}

void Errands::ListDoubts(List& list) {
  const int64_t old = NowMillis() - absl::ToInt64Milliseconds(design::kDoubtAfter);
  for (size_t shard = 0; shard < state_.cells.size(); ++shard) {
    const auto name = [&](const char* task, const Attempt& attempt) {
      return absl::StrCat(task, shard, " ", attempt.client, " ", attempt.serial, " ",
                          attempt.tries);
    };
    for (const auto& [attempt, promise] : state_.cells[shard].data.promises) {
      if (promise.made > old) continue;
      list[name("resolve ", attempt)] = [this, shard, attempt = attempt, home = promise.home] {
        Resolve(shard, attempt, home);
      };
    }
    for (const auto& [attempt, commit] : state_.cells[shard].data.commits) {
      if (commit.made > old) continue;
      list[name("announce ", attempt)] = [this, shard, attempt = attempt, others = commit.others] {
        Announce(router_, {.attempt = attempt, .writes = true}, shard, others);
      };
    }
  }
}

void Errands::Start(const List& list) {
  for (const auto& errand : list) {
    sim::MutexLock lock(&mu_);
    if (!running_.insert(errand.first).second) continue;
    sim::Go("errand", [this, errand] {
      errand.second();
      sim::MutexLock end_lock(&mu_);
      running_.erase(errand.first);
    });
  }
}

void Errands::Exchange(Verb verb, const Servers& servers, const std::vector<MoveId>& moves) {
  std::vector<Command> questions;
  for (const MoveId& move : moves) {
    if (verb != Verb::kInstall) {
      questions.push_back(MakeCommand(verb, move.first, move.second));
    } else if (!replica_.Look([&] {
                 const auto parcel = state_.outbox.find(move);
                 if (parcel == state_.outbox.end()) return false;
                 questions.push_back(MakeCommand(verb, move.first, parcel->second));
                 return true;
               })) {
      return;
    }
  }
  const std::vector<Result> results = router_.Ask(servers, questions);
  std::vector<Command> steps;
  for (size_t i = 0; i < moves.size(); ++i) {
    if (results[i].status != Status::kDone) continue;
    const auto [shard, number] = moves[i];
    if (verb == Verb::kFetch) {
      steps.push_back({Verb::kInstall, shard, results[i].body});
    } else if (verb == Verb::kDelete) {
      steps.push_back(MakeCommand(Verb::kReported, shard, number));
    } else if (!design::kNewOwnerReports) {
      steps.push_back(MakeCommand(Verb::kDelete, shard, number));
    }
  }
  if (!steps.empty()) Propose(steps);
}

void Errands::Resolve(size_t shard, const Attempt& attempt, size_t home) {
  const Command question = MakeCommand(Verb::kDecide, home, Proposal{.attempt = attempt});
  if (home == shard) {
    Propose({question});
    return;
  }
  const Result result = router_.Send(question, sim::Now() + absl::Seconds(1));
  if (result.status != Status::kDone) return;
  const Ending ending{.attempt = attempt, .writes = Unpack<Decision>(result.body).writes};
  Propose({MakeCommand(Verb::kFinish, shard, ending)});
}

bool Errands::Propose(const std::vector<Command>& commands) {
  return replica_.Submit(labgob::Encode(Request{commands, NowMillis()})).has_value();
}

}  // namespace shardkv
