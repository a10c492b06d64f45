// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/diagnosis/wrong_result.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "labgob/wire.h"
#include "linearizability/kv_model.h"
#include "tests/cluster/shown.h"
#include "tests/kvraft/diagnosis/inspection.h"
#include "tests/kvraft/guesses.h"

namespace tests::service {
namespace {

// Knows only the given errors. One that a student has added, such as kNoKey, may be a success.
bool IsRefusal(const std::string& reply) {
  const std::string fields = shown::Fields(reply);
  return absl::StrContains(fields, ": kWrongLeader") || absl::StrContains(fields, ": kWrongGroup");
}

int CountIn(std::string_view value, std::string_view text) {
  int count = 0;
  for (size_t at = value.find(text); at != value.npos && !text.empty();
       at = value.find(text, at + text.size()))
    ++count;
  return count;
}

// How many more times the leaf has the text after this change.
int GainOf(const Change& change, const std::string& text) {
  return CountIn(change.bytes(), text) -
         (change.before != nullptr ? CountIn(change.before->bytes(), text) : 0);
}

bool Stores(const Change& change, const ClientWork& write) {
  return change.step->kind == Step::Kind::kEntry && change.detail->key.has_value() &&
         GainOf(change, write.written) > 0;
}

// The key's value in the table that clients' writes go to, or null.
const Change* ValueOfKey(const State& state, const std::string& key, const Change* execution) {
  for (const auto& [path, change] : state) {
    if (change->text().empty() || change->detail->key != key ||
        change->detail->form != Form::kString)
      continue;
    if (execution == nullptr || FieldOf(path) == FieldOf(execution->path)) return change;
  }
  return nullptr;
}

// The length of the path's longest subscript that is a value in the command, such as a client's id.
size_t KeyLengthIn(const std::string& described_command, std::string_view path) {
  size_t length = 0;
  for (const std::string_view subscript : SubscriptsOf(path)) {
    if (HasValue(described_command, subscript)) length = std::max(length, subscript.size());
  }
  return length;
}

// The number or flag that a server keeps about the entry's sender, or null.
const Change* RecordOfSender(const Step& entry, const State& state) {
  constexpr size_t kWholeCommand = 1 << 16;
  const std::string command = labgob::Describe(entry.command, kWholeCommand).value_or("");
  const Change* best = nullptr;
  size_t best_length = 2;  // a shorter subscript matches by accident
  for (const auto& [path, change] : state) {
    const bool is_record =
        change->detail->form == Form::kNumber || change->detail->form == Form::kFlag;
    const size_t length = is_record ? KeyLengthIn(command, path) : 0;
    if (length <= best_length) continue;
    best = change;
    best_length = length;
  }
  return best;
}

// Shows what the check for duplicates had to work with.
Finding DescribeRepeat(const FieldHistory& history, const ClientWork& write, const Change& first,
                       const Change& second) {
  const std::string twice = linearizability::Quoted(write.written) + " was executed twice";
  Finding finding = {.facts = {twice + "."},
                     .marks = {second.AsSelectedEvent(), first.AsSelectedEvent()},
                     .hint = kvraft_guesses::kExecutedTwice.Text(),
                     .is_explanation = true};
  const Change* const record = RecordOfSender(*first.step, StateAfter(*first.step));
  // The statement is to blame only if it has run unguarded. A server that keeps a record has a check,
  // and cannot recognise a retry that differs from the first try.
  finding.marks.front().is_decisive =
      record == nullptr && first.step->command == second.step->command;
  if (record == nullptr) return finding;
  const Change* const later = Lookup(StateAfter(*second.step->previous), record->path);
  finding.facts = {absl::StrFormat(
      "%s, and before the second time, %s.", twice,
      later != nullptr ? ValueText(*later)
                       : absl::StrFormat("%s was absent", ShortPath(record->path)))};
  if (record->step == first.step) finding.marks.push_back(record->AsSelectedEvent());
  if (later != nullptr) finding.marks.push_back(history.OriginOf(later).AsSelectedEvent());
  // The record may be missing because of a snapshot or of a shard's move.
  if (later == nullptr) finding.hint.clear();
  return finding;
}

// Entries that install a shard store the text too, but with another statement.
std::optional<Finding> FindRepeat(const FieldHistory& history, const ClientWork& write,
                                  Nanos until) {
  const Change* const first = FirstExecutionOf(history, write);
  if (first == nullptr || !first->is_applied) return std::nullopt;
  for (const Change* change : history.changes()) {
    if (change->at() > until) break;
    if (change->write->site != first->write->site || !Stores(*change, write)) continue;
    const bool is_same_entry = change->step->index == first->step->index &&
                               history.GroupOf(change->node()) == history.GroupOf(first->node());
    // With a relay between two fibers, a change may be counted among those of a later entry.
    const bool are_its_entries = absl::StrContains(change->step->command, write.written) &&
                                 absl::StrContains(first->step->command, write.written);
    if (!is_same_entry && are_its_entries) return DescribeRepeat(history, write, *first, *change);
  }
  return std::nullopt;
}

void AddMissingExecution(const FieldHistory& history, const ClientWork& write, Finding* finding) {
  const Step* entry = nullptr;
  for (const Step& step : history.steps()) {
    if (step.at <= write.returned && absl::StrContains(step.command, write.written)) entry = &step;
  }
  if (entry == nullptr) return;
  finding->Conclude(absl::StrFormat("%s was in entry %d, but no server stored it.",
                                    linearizability::Quoted(write.written), entry->index));
  finding->marks.push_back({.event = entry->begin, .is_decisive = true});
  finding->is_explanation = true;
  finding->hint = kvraft_guesses::kNotExecuted.Text();
  if (const Change* const record = RecordOfSender(*entry, StateAfter(*entry->previous))) {
    finding->marks.push_back(history.OriginOf(record).AsSelectedEvent());
  }
}

Finding DescribeAnsweringServer(const FieldHistory& history, const WrongResult& wrong,
                                const Change* execution) {
  const CallJournal::Entry& answer = *wrong.answer;
  const NodeId server = answer.call.to;
  const auto value_at = [&](Nanos at) {
    return ValueOfKey(history.StateAt(server, at), wrong.read.key.value_or(""), execution);
  };
  const auto is_right = [&](const Change* value) {
    return value != nullptr && CountIn(value->bytes(), wrong.write.written) == 1;
  };
  const Change* const value = value_at(answer.answered_at);

  Finding finding;
  const bool is_result_wrong = CountIn(wrong.read.read.value_or(""), wrong.write.written) != 1;
  finding.facts = {absl::StrFormat("When %s replied, it had %s.", history.NameOf(server),
                                   value != nullptr ? ValueText(*value) : "no value for the key")};
  // The server had the right value when the request came, so the reply took it from another moment.
  finding.is_explanation = is_result_wrong && is_right(value_at(answer.arrived_at - 1));
  if (finding.is_explanation) finding.hint = kvraft_guesses::kValueOfOtherMoment.Text();
  return finding;
}

// A read without an entry may be correct (ReadIndex), but not on a server that lags behind the write.
void AddStaleRead(const FieldHistory& history, const CallJournal::Entry& answer,
                  const Change& execution, Finding* finding) {
  const Step* const last = history.StepAt(answer.call.to, answer.answered_at);
  if (last == nullptr || last->at >= answer.arrived_at) return;
  const bool is_same_group = history.GroupOf(last->node) == history.GroupOf(execution.node());
  const bool has_seen_write =
      is_same_group ? last->index >= execution.step->index : last->at > execution.at();
  if (has_seen_write) return;
  finding->Conclude(absl::StrFormat("%s replied without having applied any entry since %s.",
                                    history.NameOf(last->node), shown::Time(last->at)));
  finding->marks.push_back(execution.AsSelectedEvent());
  finding->is_explanation = true;
  finding->hint = kvraft_guesses::kStaleRead.Text();
}

}  // namespace

std::optional<WrongResult> FindContradiction(const std::vector<ClientWork>& work) {
  std::vector<ClientWork> writes = work;
  std::erase_if(writes, [](const ClientWork& it) { return it.written.empty(); });
  const auto rank = [](const WrongResult& it) {
    const int count = CountIn(it.read.read.value_or(""), it.write.written);
    return std::tuple(count > 1, count == 0, it.write.returned < it.read.began, it.read.began,
                      it.write.began);
  };
  std::vector<WrongResult> pairs;
  for (const ClientWork& read : work) {
    for (const ClientWork& write : writes) {
      if (read.read.has_value() && write.began < read.returned) pairs.push_back({read, write});
    }
  }
  if (pairs.empty()) return std::nullopt;
  WrongResult wrong = *std::ranges::max_element(pairs, {}, rank);
  wrong.all_writes = std::move(writes);
  return wrong;
}

std::optional<WrongResult> FindWrongResult(const CallJournal& calls,
                                           const std::vector<ClientWork>& work,
                                           sim::Diagnosis* diagnosis) {
  Inquire({.until = diagnosis->until});
  for (const ClientWork& operation : work) {
    if (operation.returned == sim::kNever || !calls.Covers(operation.began)) continue;
    const CallJournal::Entries successes =
        calls.Find(operation.began, [&](const CallJournal::Entry& it) {
          const bool is_its_answer =
              it.call.from == operation.node && it.heard_at <= operation.returned;
          return is_its_answer && !IsRefusal(it.call.reply);
        });
    if (!successes.empty()) continue;
    diagnosis->seen.push_back(
        absl::StrCat(operation.name, " returned although no server had replied kOk."));
    diagnosis->summary = diagnosis->seen.back();
    diagnosis->marks = {
        {.node = operation.node, .on = sim::EventMark::On::kReply, .until = operation.returned}};
    diagnosis->step = clerk_guesses::kEarlyReturn.Text();
  }
  std::optional<WrongResult> wrong = FindContradiction(work);
  if (!wrong.has_value()) return std::nullopt;
  wrong->answer = LastAnswerOf(calls, wrong->read);
  if (wrong->answer == nullptr || !diagnosis->step.empty()) return std::nullopt;
  return wrong;
}

const Change* FirstExecutionOf(const FieldHistory& history, const ClientWork& write) {
  const auto first = std::ranges::find_if(history.changes(), [&](const Change* it) {
    return it->at() >= write.began && Stores(*it, write);
  });
  return first != history.changes().end() ? *first : nullptr;
}

Finding TraceWrongResult(const FieldHistory& history, const WrongResult& wrong) {
  // The values may be in a form that the recorder cannot read, and then their absence means nothing.
  const bool sees_table = std::ranges::any_of(history.changes(), [](const Change* it) {
    return it->detail->key.has_value() && !it->bytes().empty();
  });
  if (!sees_table || !history.groups().contains(wrong.answer->call.to)) return {};
  const Change* const execution = FirstExecutionOf(history, wrong.write);
  Finding finding = DescribeAnsweringServer(history, wrong, execution);
  for (const ClientWork& write : wrong.all_writes) {
    if (std::optional<Finding> repeat = FindRepeat(history, write, wrong.read.returned))
      return *repeat;
  }
  if (execution == nullptr) {
    AddMissingExecution(history, wrong.write, &finding);
  } else if (!finding.is_explanation) {
    AddStaleRead(history, *wrong.answer, *execution, &finding);
  }
  return finding;
}

void AddLoss(const FieldHistory& history, const ClientWork& write, const std::string& group,
             Nanos until, Finding* finding) {
  const Change* loss = nullptr;
  int64_t index = 0;
  for (const Step& step : history.steps()) {
    const bool is_new_entry = step.kind == Step::Kind::kEntry && step.index > index;
    if (!is_new_entry || step.at > until || history.GroupOf(step.node) != group) continue;
    index = step.index;
    for (const Change& change : step.changes) {
      const bool was_in_table = change.before != nullptr && change.before->detail->key.has_value();
      if (was_in_table && GainOf(change, write.written) < 0) loss = &change;
    }
    if (std::ranges::any_of(step.changes, [&](const Change& it) { return Stores(it, write); }))
      loss = nullptr;
  }
  if (loss == nullptr) return;
  finding->Conclude(absl::StrFormat("%s had %s, and lost it with entry %d.",
                                    history.NameOf(loss->node()),
                                    linearizability::Quoted(write.written), loss->step->index));
  finding->marks.push_back(loss->AsSelectedEvent());
  if (const Change* const execution = FirstExecutionOf(history, write))
    finding->marks.push_back(execution->AsSelectedEvent());
  finding->is_explanation = true;
}

}  // namespace tests::service
