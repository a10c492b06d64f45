// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/jepsen_history.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "runner/linearize/jepsen_events.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

namespace lin = linearizability;
using EventType = JepsenEvent::Type;

// The events of one operation.
struct Exchange {
  const JepsenEvent* call = nullptr;
  const JepsenEvent* end = nullptr;  // null: it is open

  bool has_failed() const { return end != nullptr && end->type == EventType::kFail; }
};

std::string_view ModelOfFunction(const std::string& function) {
  if (function == ":read" || function == ":write" || function == ":cas")
    return kModelName<JepsenRegister>;
  if (function == ":get" || function == ":put" || function == ":append")
    return kModelName<lin::KvModel>;
  return function == ":acquire" || function == ":release" ? kModelName<lin::LockModel> : "";
}

absl::Status CheckFunction(const JepsenEvent& call, const JepsenEvent& first) {
  const std::string_view model = ModelOfFunction(call.function);
  if (model.empty()) {
    return WrongLine(call.line, absl::StrCat("has the operation ", Shortened(call.function),
                                             ", but only :read, :write and :cas, or :get, :put and "
                                             ":append, or :acquire and :release can be checked"));
  }
  if (model == ModelOfFunction(first.function)) return absl::OkStatus();
  return WrongLine(call.line,
                   absl::StrCat("has ", call.function, ", but no object has both this and the ",
                                first.function, " of line ", first.line));
}

absl::StatusOr<std::vector<Exchange>> PairEvents(const std::vector<JepsenEvent>& events) {
  std::vector<Exchange> exchanges;
  std::map<int64_t, size_t> running;  // by process
  for (const JepsenEvent& event : events) {
    if (!event.process.has_value()) continue;
    const auto found = running.find(*event.process);
    const auto wrong = [&](const auto&... words) {
      return WrongLine(event.line, absl::StrCat("process ", *event.process, words...));
    };
    if (found == running.end() && event.type == EventType::kInvoke) {
      running[*event.process] = exchanges.size();
      exchanges.push_back({.call = &event});
      RETURN_IF_ERROR(CheckFunction(event, *exchanges[0].call));
    } else if (found != running.end()) {
      Exchange& exchange = exchanges[found->second];
      if (event.type == EventType::kInvoke || event.function != exchange.call->function) {
        return wrong(" has not completed its ", exchange.call->function, " of line ",
                     exchange.call->line);
      }
      if (event.type != EventType::kInfo) exchange.end = &event;
      running.erase(found);
    } else if (event.type != EventType::kInfo) {
      return wrong(" completes an operation that it has not invoked");
    }
  }
  return exchanges;
}

// The argument of a write. Its completion may repeat it.
absl::StatusOr<Edn> ArgumentOf(const Exchange& exchange) {
  const Edn& given = exchange.call->value;
  if (exchange.end == nullptr || exchange.end->value.is_nil()) return given;
  if (given.is_nil() || given.Text() == exchange.end->value.Text()) return exchange.end->value;
  return WrongLine(
      exchange.end->line,
      absl::StrCat("has a different value from its invocation in line ", exchange.call->line));
}

// ---- Registers. ----

// jepsen.independent makes [key nil] of a read, and [key [old new]] of a :cas.
bool ShowsIndependentKey(const Exchange& exchange) {
  const Edn& value = exchange.call->value;
  if (!value.is_pair()) return false;
  if (exchange.call->function == ":read") return value.items[1].is_nil();
  return exchange.call->function == ":cas" && value.items[1].is_pair() &&
         value.items[0].items.empty() && !value.items[0].is_nil();
}

absl::Status TakeRegisterOperation(const Exchange& exchange, bool has_keys, JepsenRegister* model,
                                   lin::OperationOf<JepsenRegister>* op) {
  using Kind = lin::RegisterInput::Kind;
  const JepsenEvent& call = *exchange.call;
  const bool reads = call.function == ":read";
  absl::StatusOr<Edn> value =
      !reads ? ArgumentOf(exchange) : (exchange.end != nullptr ? exchange.end : &call)->value;
  if (!value.ok()) return value.status();
  if (!call.key.is_nil()) op->input.key = call.key.Text();
  if (has_keys) {
    if (!value->is_pair() || !call.value.is_pair() ||
        call.value.items[0].Text() != value->items[0].Text()) {
      return WrongLine(
          call.line,
          "begins an operation whose values are not [key value] with one key, as in other lines");
    }
    op->input.key = value->items[0].Text();
    value = Edn(value->items[1]);
  }
  if (reads) {
    const Edn& asked = has_keys ? call.value.items[1] : call.value;
    if (!asked.items.empty())
      return WrongLine(call.line, "has a :read with arguments, which a register does not take");
    op->output.value = model->NumberOf(*value);
  } else if (call.function == ":write") {
    op->input.numbered = {.kind = Kind::kWrite, .value = model->NumberOf(*value)};
  } else {
    if (!value->is_pair()) return WrongLine(call.line, "has a :cas whose value is not [old new]");
    op->input.numbered = {.kind = Kind::kCas,
                          .value = model->NumberOf(value->items[1]),
                          .expected = model->NumberOf(value->items[0])};
    op->output.ok = !exchange.has_failed();
  }
  return absl::OkStatus();
}

bool ReadsNil(const Exchange& exchange, bool has_keys) {
  if (exchange.call->function != ":read" || exchange.end == nullptr) return false;
  const Edn& value = exchange.end->value;
  return (has_keys && value.is_pair() ? value.items[1] : value).is_nil();
}

// ---- The other models. ----

absl::Status TakeKvOperation(const Exchange& exchange, lin::KvOperation* op) {
  using Kind = lin::KvInput::Kind;
  const JepsenEvent& call = *exchange.call;
  if (call.key.is_nil())
    return WrongLine(call.line, absl::StrCat("has ", call.function, " without a :key"));
  op->input.key = call.key.kind == Edn::Kind::kString ? call.key.text : call.key.Text();
  const bool gets = call.function == ":get";
  if (gets && (exchange.end == nullptr || exchange.end->value.is_nil())) return absl::OkStatus();
  ASSIGN_OR_RETURN(const Edn value, gets ? exchange.end->value : ArgumentOf(exchange));
  if (value.kind != Edn::Kind::kString) {
    return WrongLine((gets ? *exchange.end : call).line,
                     absl::StrCat("has ", call.function, " with a :value that is not a string"));
  }
  op->input.kind = gets ? Kind::kGet : call.function == ":put" ? Kind::kPut : Kind::kAppend;
  (gets ? op->output.value : op->input.value) = value.text;
  return absl::OkStatus();
}

absl::Status TakeLockOperation(const Exchange& exchange, lin::OperationOf<lin::LockModel>* op) {
  const JepsenEvent& call = *exchange.call;
  if (!call.key.is_nil() || call.value.is_pair())
    return WrongLine(call.line, "names a key, but only one lock can be checked");
  if (call.function == ":release") op->input.kind = lin::LockInput::Kind::kRelease;
  return absl::OkStatus();
}

// ---- The whole file. ----

int64_t TimeOfEvent(const JepsenEvents& events, const JepsenEvent* event) {
  return (event - events.all.data() + 1) * kEventNanos;
}

// A band lasts from an action of the nemesis to its next other action. :stop and the like begin none.
std::vector<Band> NemesisBands(const JepsenEvents& events) {
  constexpr const char* kEndsOfFaults[] = {":stop", ":heal", ":resume", ":recover"};
  std::vector<Band> bands;
  std::string action;
  for (const JepsenEvent& event : events.all) {
    if (event.process.has_value() || std::exchange(action, event.function) == event.function)
      continue;
    if (!bands.empty() && !bands.back().end_ns.has_value())
      bands.back().end_ns = TimeOfEvent(events, &event);
    const auto is_it = [&action](const char* end) { return action.starts_with(end); };
    if (std::ranges::any_of(kEndsOfFaults, is_it)) continue;
    bands.push_back(
        {.name = "nemesis " + Shortened(action), .begin_ns = TimeOfEvent(events, &event)});
  }
  return bands;
}

// take(exchange, &model, &operation) fills in the input and the output.
template <typename M, typename Take>
absl::StatusOr<JepsenHistory> MakeHistory(M model, const JepsenEvents& events,
                                          const std::vector<Exchange>& exchanges,
                                          std::vector<std::string> notes, Take take) {
  HistoryFile<M> file = {
      .bands = NemesisBands(events), .counts_events = true, .notes = std::move(notes)};
  for (const Exchange& exchange : exchanges) {
    lin::OperationOf<M> op = {.client = *exchange.call->process,
                              .call_ns = TimeOfEvent(events, exchange.call)};
    if (exchange.end != nullptr) op.return_ns = TimeOfEvent(events, exchange.end);
    RETURN_IF_ERROR(take(exchange, &model, &op));
    file.history.push_back(std::move(op));
    file.lines.push_back(exchange.call->line);
  }
  return JepsenHistory(ModelAndFile<M>{std::move(model), std::move(file)});
}

absl::StatusOr<JepsenHistory> MakeRegisterHistory(const JepsenEvents& events,
                                                  std::vector<Exchange> exchanges,
                                                  std::vector<std::string> notes,
                                                  const JepsenOptions& options) {
  EdnReader reader(options.initial);
  const absl::StatusOr<Edn> initial = reader.Read();
  if (!initial.ok() || !reader.AtEnd())
    return absl::InvalidArgumentError("--initial takes one value of EDN, such as 0 or nil");
  const bool has_keys = std::ranges::any_of(exchanges, ShowsIndependentKey);
  const auto reads_nil = [has_keys](const Exchange& exchange) {
    return ReadsNil(exchange, has_keys);
  };
  notes.push_back(absl::StrCat(has_keys ? "Each key is a register that" : "The register",
                               " begins as ", Shortened(initial->Text()),
                               "; --initial gives another value."));
  if (options.ignores_nil_reads) {
    notes.push_back(absl::StrCat(
        "Left out: ", Plural(static_cast<int64_t>(std::erase_if(exchanges, reads_nil)), "read"),
        " of nil."));
  } else if (std::ranges::any_of(exchanges, reads_nil)) {
    notes.emplace_back(
        "A read of nil has seen nil. Knossos lets such a read pass at any time, and so does "
        "--ignore-nil-reads.");
  }
  return MakeHistory(JepsenRegister(*initial), events, exchanges, std::move(notes),
                     [has_keys](const Exchange& exchange, JepsenRegister* model, auto* op) {
                       return TakeRegisterOperation(exchange, has_keys, model, op);
                     });
}

// Returns the notes about that.
std::vector<std::string> LeaveOutFailures(bool keeps_failed_cas, std::vector<Exchange>* exchanges) {
  const size_t failed = std::erase_if(*exchanges, [&](const Exchange& exchange) {
    if (!exchange.has_failed()) return false;
    const bool has_compared = exchange.call->function == ":cas" && exchange.end->value.is_pair() &&
                              !exchange.end->has_error;
    return !(keeps_failed_cas && has_compared);
  });
  std::vector<std::string> notes;
  if (failed > 0)
    notes.push_back(absl::StrCat("Left out: ", Plural(static_cast<int64_t>(failed), "operation"),
                                 " with :fail."));
  if (std::ranges::any_of(*exchanges, &Exchange::has_failed)) {
    notes.emplace_back(
        "A :cas with :fail has found another value, as in Porcupine. --format jepsen-log leaves it "
        "out.");
  }
  return notes;
}

}  // namespace

absl::StatusOr<JepsenHistory> ParseJepsenHistory(std::string_view text, const std::string& format,
                                                 const JepsenOptions& options) {
  ASSIGN_OR_RETURN(const JepsenEvents events,
                   format == "edn" ? ReadEdnEvents(text) : ReadLogEvents(text));
  ASSIGN_OR_RETURN(std::vector<Exchange> exchanges, PairEvents(events.all));
  const std::string_view model =
      ModelOfFunction(exchanges.empty() ? ":read" : exchanges.front().call->function);
  std::vector<std::string> notes = LeaveOutFailures(format == "porcupine-log", &exchanges);
  if (events.other_lines > 0)
    notes.push_back(
        absl::StrCat("Left out: ", Plural(events.other_lines, "line"), " without an event."));
  if (model == kModelName<JepsenRegister>)
    return MakeRegisterHistory(events, std::move(exchanges), std::move(notes), options);
  if (options != JepsenOptions())
    return absl::InvalidArgumentError("--initial and --ignore-nil-reads are only for registers");
  if (model == kModelName<lin::KvModel>) {
    return MakeHistory(
        lin::KvModel(), events, exchanges, std::move(notes),
        [](const Exchange& exchange, auto*, auto* op) { return TakeKvOperation(exchange, op); });
  }
  return MakeHistory(
      lin::LockModel(), events, exchanges, std::move(notes),
      [](const Exchange& exchange, auto*, auto* op) { return TakeLockOperation(exchange, op); });
}

}  // namespace runner
