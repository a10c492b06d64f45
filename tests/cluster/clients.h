// Part of Raftlab, under the MIT License (see LICENSE).
//
// The clients of a PlainCluster. Each has one operation at a time, and tries one server after the other.
// Their history must be linearizable for a model (linearizability/model.h), and the picture shows it.

#ifndef RAFTLAB_TESTS_CLUSTER_CLIENTS_H_
#define RAFTLAB_TESTS_CLUSTER_CLIENTS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "linearizability/check.h"
#include "sim/channel.h"
#include "sim/check.h"
#include "sim/failure.h"
#include "sim/sim.h"
#include "tests/cluster/call_diagnosis.h"
#include "tests/cluster/history_picture.h"
#include "tests/cluster/plain_cluster.h"

namespace tests {

inline constexpr sim::Rule kOneCopy{
    "clients.linearizable", sim::Verdict::kLinearizability, "", "Herlihy and Wing, 1990",
    "The servers behave like a single server that executes one operation at a time."};
inline constexpr sim::Rule kClientsProgress{
    "clients.progress", sim::Verdict::kLiveness, "", "the test",
    "An operation returns as long as the test injects no faults."};

// The result of one call to one server.
template <class Output>
struct Try {
  // The server has certainly not done the operation, and never will.
  static Try Refused() { return {.output = std::nullopt, .is_refused = true}; }

  std::optional<Output> output = {};  // none: the operation may take effect, or not
  bool is_refused = false;
};

// Each operation without an answer doubles the work of the checker. So this leaves out those that cannot
// matter. For that, a model may have MayNotice(open, input, output): false if that operation certainly
// does not show whether the open one has taken effect.
template <linearizability::Model Model>
linearizability::Report CheckWhatMatters(const linearizability::History<Model>& history,
                                         bool wants_order) {
  const auto matters = [&history](const auto& open) {
    if constexpr (requires { &Model::MayNotice; }) {
      return std::ranges::any_of(history, [&open](const auto& other) {
        return Model().MayNotice(open.input, other.input,
                                 other.is_open() ? nullptr : &other.output);
      });
    }
    return true;
  };
  linearizability::History<Model> kept;
  std::vector<size_t> places;
  for (size_t place = 0; place < history.size(); ++place) {
    if (history[place].is_open() && !matters(history[place])) continue;
    kept.push_back(history[place]);
    places.push_back(place);
  }
  // More steps would look like a hang.
  linearizability::Report report = linearizability::Check(
      Model(), kept,
      {.max_steps = 1'000'000, .max_explain_steps = 500'000, .wants_order = wants_order});
  for (size_t& place : report.witness) place = places[place];
  for (size_t& place : report.order) place = places[place];
  if (report.culprit.has_value()) report.culprit = places[*report.culprit];
  return report;
}

template <linearizability::Model Model>
class Clients {
 public:
  using Input = typename Model::Input;
  using Output = typename Model::Output;
  // Makes one call, with PlainCluster::CallFrom.
  using Attempt = std::function<Try<Output>(int client, int server, const Input& input)>;

  Clients(PlainCluster& cluster, Attempt attempt, const sim::Rule& rule = kOneCopy)
      : cluster_(cluster), attempt_(std::move(attempt)), rule_(rule) {
    for (int client = 0; client < cluster.clients(); ++client)
      servers_.push_back(client % cluster.size());
    cluster.world().SetLastRows([history = history_](viewer::Recording& recording) {
      RecordOrder(CheckWhatMatters<Model>(*history, /*wants_order=*/true), recording);
    });
  }

  // Tries until a server has done the operation, and checks the history. Returns nothing after
  // `patience`, or if a write has got no answer: a second try might do it twice.
  std::optional<Output> Do(int client, const Input& input,
                           absl::Duration patience = absl::Seconds(3)) {
    // Operations that touch in one instant would count as concurrent.
    sim::SleepFor(absl::Microseconds(1));
    const size_t place = history_->size();
    history_->push_back({.client = client, .input = input, .call_ns = cluster_.world().now()});
    Record(place);
    const Try<Output> last = TryServers(client, input, sim::Now() + patience);
    auto& operation = (*history_)[place];
    if (!last.output.has_value()) {
      if (viewer::Recording* recording = cluster_.world().recording()) {
        recording->Returned(cluster_.ClientNode(client), Model().Call(input), "received no reply");
      }
      return std::nullopt;
    }
    operation.output = *last.output;
    operation.return_ns = cluster_.world().now();
    Record(place);
    CheckHistory(place);
    return last.output;
  }

  // The same, but fails the run if the operation has not returned after 10 s. Use it for a read.
  Output MustDo(int client, const Input& input) {
    if (const std::optional<Output> output = Do(client, input, absl::Seconds(10))) return *output;
    size_t place = history_->size() - 1;
    while ((*history_)[place].client != client) --place;
    sim::Failure failure =
        sim::FailureOf(kClientsProgress, WorkOf(place).name + " received no reply");
    failure.diagnosis = DescribeWork(cluster_.journal(), {WorkOf(place)});
    sim::Fail(std::move(failure));
  }

  // All clients work at once, with pauses of up to 100 ms. `draw` gets a new number for each operation,
  // from 1 on. Returns how many operations have returned.
  int Work(int operations_of_each, const std::function<Input(int64_t number)>& draw) {
    int returned = 0;
    sim::Channel<bool> done(servers_.size());
    for (int client = 0; client < cluster_.clients(); ++client) {
      sim::Go("client", [&, client] {
        for (int i = 0; i < operations_of_each; ++i) {
          if (Do(client, draw(++drawn_)).has_value()) ++returned;
          SleepMillis(sim::Random::Int(1, 100));
        }
        done.Send(true);
      });
    }
    for (int client = 0; client < cluster_.clients(); ++client) done.Receive();
    return returned;
  }

  // Forgets all operations. Call it after PlainCluster::StartOver.
  void StartOver() { history_->clear(); }

 private:
  Try<Output> TryServers(int client, const Input& input, absl::Time end) {
    int& server = servers_.at(static_cast<size_t>(client));
    for (int tries = 1;; ++tries) {
      const Try<Output> last = attempt_(client, server, input);
      if (last.output.has_value()) return last;
      server = cluster_.After(server);
      if (sim::Now() >= end || !(last.is_refused || Model().IsReadOnly(input, nullptr)))
        return last;
      if (tries % cluster_.size() == 0) SleepMillis(50);
    }
  }

  void Record(size_t place) {
    const auto& operation = (*history_)[place];
    RecordOperation(cluster_.world(), cluster_.ClientNode(static_cast<int>(operation.client)),
                    Model(), operation, place);
  }

  ClientWork WorkOf(size_t place) const {
    const auto& operation = (*history_)[place];
    return {absl::StrCat("client ", operation.client, "'s ", Model().Call(operation.input)),
            cluster_.ClientNode(static_cast<int>(operation.client)), operation.call_ns,
            operation.return_ns.value_or(sim::kNever)};
  }

  void CheckHistory(size_t last) const {
    const linearizability::Report report =
        CheckWhatMatters<Model>(*history_, /*wants_order=*/false);
    if (report.verdict == linearizability::Verdict::kLegal) return;
    SIM_REQUIRE(
        report.verdict == linearizability::Verdict::kIllegal,
        "the history is too hard to check, so leave fewer writes pending: " + report.explanation);
    sim::Failure failure =
        sim::FailureOf(rule_, linearizability::Describe(Model(), (*history_)[last]) +
                                  ", which contradicts other operations");
    failure.detail = absl::StrSplit(report.explanation, '\n', absl::SkipEmpty());
    std::vector<ClientWork> witness;
    for (const size_t place : report.witness) {
      ClientWork& work = witness.emplace_back(WorkOf(place));
      // A client may have made equal calls. The story has the same times.
      absl::StrAppendFormat(&work.name, " of %.3f s", static_cast<double>(work.began) / 1e9);
    }
    failure.diagnosis = DescribeWork(cluster_.journal(), witness);
    failure.is_about_operation = true;
    sim::Fail(std::move(failure));
  }

  PlainCluster& cluster_;
  const Attempt attempt_;
  const sim::Rule& rule_;
  std::vector<int> servers_;  // the one that each client tries next
  int64_t drawn_ = 0;
  // The picture needs it after this object's end.
  const std::shared_ptr<linearizability::History<Model>> history_ =
      std::make_shared<linearizability::History<Model>>();
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_CLIENTS_H_
