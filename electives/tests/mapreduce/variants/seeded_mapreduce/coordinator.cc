// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/coordinator.h"

#include <utility>

#include "mapreduce/mail.h"
#include "sim/sim.h"

namespace mapreduce {

Coordinator::Coordinator(Job job, std::vector<labrpc::ClientEnd> workers, Files* files)
    : job_(std::move(job)),
      maps_(static_cast<int>(job_.inputs.size())),
      workers_(std::move(workers)),
      files_(files),
      unfinished_(maps_ + job_.reduces) {
  for (int task = 0; task < maps_; ++task) queue_.push_back(task);
  labrpc::Service service("Board");
  service.Handle("Hear", this, &Coordinator::Hear);
  labrpc::Serve(service);
}

void Coordinator::Run() {
  sim::Go("leases", [this] { WatchLeases(); });
  if (design_.uses_mail) {
    const auto hear = [this](const Note& note) { return Hear(note); };
    sim::Go("mail", [this, hear] { AnswerMail(files_, design_.pause, hear); });
  }
  for (const labrpc::ClientEnd worker : workers_) {
    if (design_.pushes()) sim::Go("driver", [this, worker] { Drive(worker); });
  }
  while (design_.run_polls && !IsOver()) sim::SleepFor(design_.pause);
  {
    sim::MutexLock lock(&mu_);
    while (unfinished_ > 0) changed_.Wait(&mu_);
  }
  if (!design_.removes_files) return;
  for (const std::string& name : files_->List("tmp/")) files_->Remove(name);
}

bool Coordinator::IsOver() {
  sim::MutexLock lock(&mu_);
  return unfinished_ == 0;
}

Order Coordinator::Hear(const Note& note) {
  if (note.receipt.has_value()) Accept(*note.receipt);
  if (note.works_on.has_value()) {
    sim::MutexLock lock(&mu_);
    leases_.at(*note.works_on).end = sim::Now() + job_.timeout / 2;
  }
  if (!note.wants_ticket) return {};
  return NextOrder(design_.flow == Design::kLongPoll ? design_.longest_wait : absl::ZeroDuration());
}

void Coordinator::Drive(labrpc::ClientEnd worker) {
  while (true) {
    // An empty order finds out whether the worker is there, and free.
    const std::optional<Note> state = worker.Call<Note>("Hand.Obey", Order());
    if (!state.has_value() || state->is_busy) {
      sim::SleepFor(state.has_value() ? design_.pause : design_.retry_pause);
      continue;
    }
    const Order order = NextOrder(design_.longest_wait);
    if (!order.must_stop && !order.ticket.has_value()) continue;
    const std::optional<Note> note = worker.Call<Note>("Hand.Obey", order);
    if (order.must_stop && note.has_value()) return;
    if (order.must_stop) continue;
    if (note.has_value() && note->receipt.has_value()) Accept(*note->receipt);
    if (note.has_value() ? note->is_busy : design_.trusts_failed_calls) Close(order.ticket->serial);
  }
}

Order Coordinator::NextOrder(absl::Duration longest_wait) {
  sim::MutexLock lock(&mu_);
  const absl::Time end = sim::Now() + longest_wait;
  while (queue_.empty() && unfinished_ > 0 && sim::Now() < end) {
    changed_.WaitFor(&mu_, end - sim::Now());
  }
  if (queue_.empty()) return {.must_stop = unfinished_ == 0};
  const int64_t last = std::ssize(queue_) - 1;
  const int64_t places[] = {0, last, sim::Random::Int(0, last)};
  const auto chosen = queue_.begin() + places[design_.task_order];
  Ticket ticket{.serial = std::ssize(leases_),
                .task = *chosen,
                .partitions = job_.reduces,
                .inputs = job_.inputs,
                .beat_millis = absl::ToInt64Milliseconds(job_.timeout / 8)};
  queue_.erase(chosen);
  for (int map = 0; ticket.task >= maps_ && map < maps_; ++map)
    ticket.stems.push_back(winners_[map]);
  leases_[ticket.serial] = {.task = ticket.task, .end = sim::Now() + job_.timeout + design_.grace};
  return {.ticket = std::move(ticket)};
}

void Coordinator::Accept(const Receipt& receipt) {
  int task = 0;
  {
    sim::MutexLock lock(&mu_);
    const Lease& lease = leases_.at(receipt.serial);
    task = lease.task;
    if (!lease.is_open && !design_.takes_late_reports) return;
    if (!winners_.emplace(task, receipt.stem).second) return;
    std::erase(queue_, task);
  }
  if (task >= maps_ && design_.coordinator_renames) {
    files_->Rename(receipt.stem, OutputName(task - maps_));
  }
  sim::MutexLock lock(&mu_);
  if (--unfinished_ == job_.reduces) {
    for (int partition = 0; partition < job_.reduces; ++partition)
      queue_.push_back(maps_ + partition);
  }
  changed_.WakeAll();
}

void Coordinator::Close(int64_t serial) {
  sim::MutexLock lock(&mu_);
  CloseLocked(&leases_.at(serial));
}

void Coordinator::CloseLocked(Lease* lease) {
  if (!std::exchange(lease->is_open, false) || winners_.contains(lease->task)) return;
  queue_.push_back(lease->task);
  changed_.WakeAll();
}

void Coordinator::WatchLeases() {
  while (!IsOver()) {
    sim::SleepFor(design_.pause);
    sim::MutexLock lock(&mu_);
    for (auto& [serial, lease] : leases_) {
      if (lease.end < sim::Now()) CloseLocked(&lease);
    }
  }
}

}  // namespace mapreduce
