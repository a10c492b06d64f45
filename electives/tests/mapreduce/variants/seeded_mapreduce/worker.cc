// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/worker.h"

#include <utility>

#include "mapreduce/mail.h"
#include "sim/sim.h"

namespace mapreduce {

Worker::Worker(int /*me*/, labrpc::ClientEnd coordinator, Files* files, Functions* functions)
    : coordinator_(coordinator), files_(files), bench_(files, functions) {
  labrpc::Service service("Hand");
  service.Handle("Obey", this, &Worker::Obey);
  labrpc::Serve(service);
}

void Worker::Run() {
  if (design_.pushes()) {
    stop_.Receive();
  } else {
    Pull();
  }
}

void Worker::Pull() {
  std::optional<Receipt> receipt;
  while (true) {
    const std::optional<Order> order = Send({.receipt = receipt, .wants_ticket = true});
    if (order.has_value() || !design_.repeats_reports) receipt.reset();
    if (!order.has_value()) continue;
    if (order->must_stop) return;
    if (!order->ticket.has_value()) {
      if (design_.flow == Design::kPoll || design_.run_polls) sim::SleepFor(design_.pause);
      continue;
    }
    receipt = Work(*order->ticket);
    if (!design_.reports_in_request) Report(std::exchange(receipt, std::nullopt));
  }
}

Note Worker::Obey(const Order& order) {
  if (order.must_stop) stop_.Close();
  if (!order.ticket.has_value()) return {.is_busy = is_busy_};
  if (is_busy_.exchange(true)) return {.is_busy = true};
  if (design_.flow == Design::kPushAndWait) {
    const Note note{.receipt = Work(*order.ticket)};
    is_busy_ = false;
    return note;
  }
  sim::Go("task", [this, ticket = *order.ticket] {
    Report(Work(ticket));
    is_busy_ = false;
  });
  return {};
}

std::optional<Receipt> Worker::Work(const Ticket& ticket) {
  works_on_ = ticket.serial;
  if (design_.has_heartbeats) {
    sim::Go("heart", [this, serial = ticket.serial, beat = absl::Milliseconds(ticket.beat_millis)] {
      for (sim::SleepFor(beat); works_on_ == serial; sim::SleepFor(beat)) {
        coordinator_.Call<Order>("Board.Hear", Note{.works_on = serial});
      }
    });
  }
  std::optional<Receipt> receipt = bench_.Work(ticket);
  works_on_ = kNoTicket;
  return receipt;
}

void Worker::Report(const std::optional<Receipt>& receipt) {
  while (!Send({.receipt = receipt}).has_value() && design_.repeats_reports) {
  }
}

std::optional<Order> Worker::Send(const Note& note) {
  if (design_.uses_mail) return AskByMail(files_, design_.pause, note);
  std::optional<Order> order = coordinator_.Call<Order>("Board.Hear", note);
  if (!order.has_value()) sim::SleepFor(design_.retry_pause);
  return order;
}

}  // namespace mapreduce
