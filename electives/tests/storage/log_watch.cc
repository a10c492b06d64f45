// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/log_watch.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "report/diagnoser.h"
#include "sim/failure.h"
#include "sim/rules.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "sim/world/overtime.h"
#include "storage/folder.h"
#include "tests/storage/diagnosis/words.h"
#include "tests/storage/rules.h"

namespace tests {
namespace {

using storage::LogAnswer;
using storage::LogCall;
using storage::Operation;

constexpr uint64_t kLogCallId = uint64_t{1} << 62;  // the network counts from 1
constexpr size_t kRetoldLines = 14;

// A failed write has only its arrived bytes, so the length of the call is unknown.
std::string FailedInWords(const Operation& operation) {
  if (operation.kind != Operation::Kind::kWrite) return InWords(operation);
  return absl::StrFormat("Write(%s, ... at %d)", QuotedName(operation.name), operation.offset);
}

std::string LineOf(const Operation& operation, bool fails) {
  if (!fails) return "  " + InWords(operation);
  const bool is_write = operation.kind == Operation::Kind::kWrite;
  return absl::StrCat("  ", FailedInWords(operation), " FAILS",
                      is_write ? absl::StrCat(" after ", operation.bytes.size(), " bytes") : "");
}

[[noreturn]] void FailForOperation(sim::NodeId node) {
  sim::Fail(sim::run_rules::kGivenReports,
            absl::StrFormat("n%d has reported an operation that its Folder cannot make", node));
}

template <class Value>
Value DecodeOrFail(const std::string& bytes, sim::NodeId node, LogCall::Kind kind) {
  absl::StatusOr<Value> value = labgob::Decode<Value>(bytes);
  if (value.ok()) return *std::move(value);
  sim::Fail(sim::run_rules::kGivenReports,
            absl::StrFormat("the answer of n%d to %s cannot be decoded", node, FunctionOf(kind)));
}

// Leaves only the arrived bytes in a failed write. Returns the machine's input.
sim::Input Operate(const NextReceipt& disk, uint64_t id, sim::NodeId node, Operation* operation) {
  if (operation->offset < 0 || operation->offset > storage::kLargestFile) FailForOperation(node);
  const storage::Receipt receipt = disk(*operation);
  if (receipt.fails && operation->kind == Operation::Kind::kWrite) {
    operation->bytes.resize(receipt.arrived);
  }
  return {.kind = sim::Input::Kind::kReply, .id = id, .bytes = labgob::Encode(receipt)};
}

}  // namespace

LogAnswer CallLog(sim::Host& host, sim::NodeId node, LogCall call, sim::StepResult* step,
                  const NextReceipt& disk) {
  call.asks = disk != nullptr;
  const sim::Nanos limit = sim::DeadlineAfter(step->clock, sim::run_rules::kAtOnce.time());
  std::vector<sim::Input> inputs = {
      {.id = kLogCallId, .method = "Judge.CallLog", .bytes = labgob::Encode(call)}};
  const sim::Diagnoser diagnoser([&](const sim::Failure& failure,
                                     std::optional<sim::NodeId>) -> std::optional<sim::Diagnosis> {
    if (failure.backtrace.empty()) return std::nullopt;
    return sim::Diagnosis{.servers = {node}};
  });
  std::optional<std::string> bytes;
  std::vector<Operation> asked;
  while (!bytes.has_value() || !inputs.empty()) {
    const sim::Nanos now = inputs.empty() ? std::max(step->clock, step->next_timer) : step->clock;
    if (now > limit) {
      sim::Failure failure =
          sim::FailureOf(sim::run_rules::kAtOnce,
                         absl::StrFormat("%s on n%d does not return", FunctionOf(call.kind), node),
                         {.advice = "A function of the log must not wait."});
      failure.waits = host.Waits(node);
      sim::Fail(std::move(failure));
    }
    sim::StepResult result = host.Step(node, now, std::exchange(inputs, {}));
    step->clock = result.clock;
    step->next_timer = result.next_timer;
    for (sim::Output& output : result.outputs) {
      if (output.kind == sim::Output::Kind::kReply && output.id == kLogCallId) {
        bytes = std::move(output.bytes);
      } else if (call.asks && output.method == storage::kOperate) {
        asked.push_back(DecodeOrFail<Operation>(output.bytes, node, call.kind));
        inputs.push_back(Operate(disk, output.id, node, &asked.back()));
      } else {
        step->outputs.push_back(std::move(output));
      }
    }
  }
  LogAnswer answer = DecodeOrFail<LogAnswer>(*bytes, node, call.kind);
  if (!call.asks) return answer;
  if (!answer.operations.empty()) FailForOperation(node);
  answer.operations = std::move(asked);
  return answer;
}

// ---- Calls. ----

std::string LogWatch::Start(const storage::ErrorPlan& errors) {
  life_ = {.errors = errors, .allowed = storage_rules::kFewBytes.count(2)};
  life_.allowed_at_flush = life_.allowed;
  situations_.Started(disk_);
  return labgob::Encode(storage::FolderImage{.files = disk_.Files()});
}

void LogWatch::Began(const LogCall& call) {
  using enum LogCall::Kind;
  Tell(sim::Topic::kDisk, call.number, call.bytes, [&] { return InWords(call); });
  situations_.Began(call, model_, disk_);
  life_.call = call.kind;
  life_.last_operation.clear();
  Allow(call.bytes);
  if (call.kind == kOpen || call.kind == kFlush) return;
  model_.Add(call);
  life_.has_appended |= call.kind == kAppend;
  if (call.kind == kSaveSnapshot) {
    for (const std::string& entry : model_.newest().entries) Allow(entry);
  }
}

void LogWatch::Allow(const std::string& bytes) {
  life_.allowed += storage_rules::kFewBytes.count(0) * std::ssize(bytes);
  life_.allowed += storage_rules::kFewBytes.count(1);
}

void LogWatch::Did(const Operation& operation) {
  using enum Operation::Kind;
  if (!disk_.IsPossible(operation)) FailForOperation(node_);
  const bool fails = life_.errors.Fails(life_.operations++, operation.kind);
  const int64_t old_length = disk_.LengthOf(operation.name);
  disk_.Apply(operation, fails);
  Tell(sim::Topic::kDisk, operation.offset, operation.bytes,
       [&] { return LineOf(operation, fails); });
  situations_.Did(operation, fails, life_.errors);
  if (fails && life_.error.empty()) life_.error = FailedInWords(operation);
  life_.syncs += operation.kind == kSync || operation.kind == kSyncFolder;
  const bool sets_bytes = operation.kind == kWrite || operation.kind == kTruncate;
  if (sets_bytes && life_.call != LogCall::Kind::kOpen) {
    life_.written +=
        std::ssize(operation.bytes) + std::max<int64_t>(0, operation.offset - old_length);
  }
  const bool replaces = (sets_bytes || operation.kind == kCreate) && operation.offset < old_length;
  if (!fails && (replaces || operation.kind == kRename || operation.kind == kRemove)) {
    life_.last_operation = InWords(operation);
  }
}

void LogWatch::Returned(const LogAnswer& answer) {
  const LogCall::Kind kind = *std::exchange(life_.call, std::nullopt);
  if (call_ends_.empty() || call_ends_.back() < disk_.operations()) {
    call_ends_.push_back(disk_.operations());
  }
  if (kind != LogCall::Kind::kOpen && kind != LogCall::Kind::kFlush) return;
  Tell(sim::Topic::kDisk, answer.is_ok, "", [&] {
    const std::string result = kind == LogCall::Kind::kOpen ? InWords(answer.contents) : "OK";
    return absl::StrCat(FunctionOf(kind), " returns ",
                        answer.is_ok ? result : ErrorInWords(answer.error));
  });
  sim::Watch([&] { kind == LogCall::Kind::kOpen ? Opened(answer) : Flushed(answer); });
  situations_.Returned(kind, answer.is_ok);
}

void LogWatch::Opened(const LogAnswer& answer) {
  if (!answer.is_ok) {
    if (life_.error.empty() && evidence_.damage.empty()) FailForRefusal(evidence_, answer.error);
    return;
  }
  const bool had_open_changes = model_.newest() != model_.promised();
  if (!model_.GoBackTo(answer.contents)) FailForContents(evidence_, model_, answer.contents);
  if (answer.contents.term > 0) sim::CountOccasion(storage_rules::kKeepsVotes, /*is_done=*/true);
  if (had_open_changes) situations_.Recovered(model_);
  model_.Keep({LogCall::Kind::kOpen, disk_.operations(), life_.error});
  life_.synced = disk_.operations();
  evidence_ = {.node = node_, .damage = evidence_.damage, .was_torn = !evidence_.losses.empty()};
}

void LogWatch::Flushed(const LogAnswer& answer) {
  if (!answer.is_ok) {
    if (!life_.error.empty()) return;
    Fail(storage_rules::kFlushes, "Flush() has failed, though the disk has reported no error",
         {.advice = "It returned " + ErrorInWords(answer.error) + "."});
  }
  model_.Keep({LogCall::Kind::kFlush, disk_.operations(), life_.error});
  if (std::exchange(life_.has_appended, false)) old_before_ = life_.synced;
  life_.synced = disk_.operations();
  if (life_.error.empty()) CountCheapFlush();
  if (life_.error.empty() && life_.written > life_.allowed) {
    const std::string message =
        absl::StrFormat("the log has written %d bytes since Open(), and its calls allow %d",
                        life_.written, life_.allowed);
    if (sim::Excuse(storage_rules::kFewBytes, message)) return;
    Fail(storage_rules::kFewBytes, message);
  }
}

// The Flush() of a long log is an occasion to write only the changes. It is missed only with a broken
// budget, because a log may write everything now and then.
void LogWatch::CountCheapFlush() {
  const int64_t written = life_.written - std::exchange(life_.written_at_flush, life_.written);
  const int64_t allowed = life_.allowed - std::exchange(life_.allowed_at_flush, life_.allowed);
  const storage::Contents& contents = model_.newest();
  int64_t whole = std::ssize(contents.snapshot);
  for (const std::string& entry : contents.entries) whole += std::ssize(entry);
  if (whole < 2 * allowed) return;
  const bool is_cheap = 2 * written <= whole;
  if (!is_cheap && life_.written <= life_.allowed) return;
  sim::CountOccasion(storage_rules::kFewBytes, is_cheap);
  // A log without a term needs only the work of stage SA.
  if (contents.term > 0) sim::CountOccasion(storage_rules::kWritesChanges, is_cheap);
}

// ---- Faults. ----

void LogWatch::CutPower(const SimulatedDisk::Outcome& outcome) {
  const SimulatedDisk::Loss loss = disk_.CutPower(outcome);
  const std::string harm =
      loss.phrases.empty() ? "nothing is lost" : absl::StrJoin(loss.phrases, ", and ");
  Tell(sim::Topic::kCrsh, 0, harm, [&] { return "the power fails: " + harm; });
  situations_.PowerFailed(loss, outcome, disk_);
  if (!loss.phrases.empty()) evidence_.losses.push_back(loss);
  NoteCrash();
}

void LogWatch::KillProcess() {
  Tell(sim::Topic::kCrsh, 1, "",
       [] { return std::string("the process dies, and the cache stays"); });
  situations_.Killed(disk_);
  NoteCrash();
}

void LogWatch::NoteCrash() {
  evidence_.marks = disk_.Marks();
  if (!life_.error.empty()) evidence_.errors.push_back(std::exchange(life_.error, ""));
  if (life_.call.has_value()) evidence_.interrupted.push_back({*life_.call, life_.last_operation});
  life_.call.reset();
}

std::vector<SimulatedDisk::Sector> LogWatch::OldSectors() const {
  return disk_.WrittenBefore(old_before_);
}

std::vector<SimulatedDisk::Sector> LogWatch::SomeOldSectors(size_t most,
                                                            sim::Choices& chance) const {
  const auto call_of = [this](const SimulatedDisk::Sector& sector) {
    return std::ranges::upper_bound(call_ends_, sector.written_by) - call_ends_.begin();
  };
  std::vector<SimulatedDisk::Sector> sectors = OldSectors();
  std::map<int64_t, int64_t> of_call;
  for (const SimulatedDisk::Sector& sector : sectors) ++of_call[call_of(sector)];
  ThinOut(&sectors, most, chance,
          [&](const SimulatedDisk::Sector& it) { return kWeightOfCall / of_call[call_of(it)]; });
  return sectors;
}

void LogWatch::Spoil(const SimulatedDisk::Sector& sector, SimulatedDisk::Damage damage,
                     uint64_t random) {
  constexpr const char* kHarms[] = {"has one wrong bit", "has only zeros", "has garbage"};
  disk_.Spoil(sector, damage, random);
  evidence_.damage = absl::StrFormat("sector %d of %s %s", sector.number, QuotedName(sector.file),
                                     kHarms[static_cast<size_t>(damage)]);
  evidence_.marks = disk_.Marks();
  Tell(sim::Topic::kCrsh, 2, evidence_.damage, [&] { return "damage: " + evidence_.damage; });
  situations_.Spoiled(sector, damage);
}

// ---- Reports. ----

void LogWatch::Tell(sim::Topic topic, int64_t value, std::string_view bytes,
                    absl::FunctionRef<std::string()> text) {
  world_->trace().Record(world_->now(), node_, topic, {value}, bytes, text);
  if (!world_->trace().verbose()) return;
  picture_->Show(disk_);
  last_lines_.emplace_back(topic, text());
  if (last_lines_.size() > kRetoldLines) last_lines_.pop_front();
}

void LogWatch::Retell() const {
  for (const auto& [topic, text] : last_lines_) {
    world_->trace().Line(world_->now(), node_, topic, text);
    picture_->Show(disk_);
  }
}

void LogWatch::Fail(const sim::Rule& rule, std::string message, sim::Explanation explanation,
                    std::string step) const {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.detail = DrawSectors("the sectors now", disk_.Marks());
  failure.diagnosis = {.step = std::move(step), .servers = {node_}, .is_complete = true};
  sim::Fail(std::move(failure));
}

}  // namespace tests
