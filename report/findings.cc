// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/findings.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <span>
#include <string>
#include <sys/mman.h>
#include <tuple>
#include <unistd.h>
#include <utility>
#include <vector>

#include "report/impossible_values.h"
#include "report/own_code.h"
#include "report/result_records.h"
#include "report/unstable_field.h"
#include "sim/races/misuse.h"
#include "sim/races/uninitialised.h"
#include "sim/world/call_sites.h"

namespace sim {
namespace {

using races::Refill;
using races::Suspect;

// The options of the same run, without its log, its picture and its tape.
RunOptions QuietRepeatOf(RunOptions options) {
  options.verbose = options.print_lines = options.record_run = options.record_tape = false;
  return options;
}

// Repeats one run with different refills.
class RefillTrials {
 public:
  RefillTrials(const RunOptions& options, const RunBody& body, const RunResult& original)
      : options_(QuietRepeatOf(options)), body_(body), original_(original) {
    // A repeat that outlasts the original has already shown its difference.
    options_.variation.most_events = std::min(options_.variation.most_events, original.events);
  }

  RunResult Run(const Refill& refill) const {
    const RunBody refilled = [&](World& world) {
      races::SetRefill(refill);
      body_(world);
    };
    return ChildRun::Start(options_, refilled).Collect();
  }

  // The hash would be too strict: it has each byte of each message, also of a field that nobody reads.
  bool Differs(const RunResult& repeat) const {
    const auto course = [](const RunResult& run) {
      return std::tie(run.verdict, run.rule.id, run.events, run.virtual_time);
    };
    return course(repeat) != course(original_) || CrashesWithOtherValue(repeat);
  }

  // A refill also moves blocks to other addresses, which changes the run of a program that orders
  // pointers. A run without the detector moves them too, but keeps the fill patterns.
  bool DependsOnAddresses() const {
    RunOptions plain = options_;
    plain.finds_races = false;
    return Differs(ChildRun::Start(plain, body_).Collect());
  }

  // Finds a suspect that changes the run, by bisection. A value is often copied before it is used, so
  // later suspects are preferred. REQUIRES: all of them together change the run.
  Suspect Bisect(Refill::Bytes bytes, std::span<const Suspect> suspects) const {
    while (suspects.size() > 1) {
      const size_t half = suspects.size() / 2;
      Refill later{.bytes = bytes};
      for (const Suspect& suspect : suspects.subspan(half))
        later.always.push_back(suspect.instruction());
      suspects = Differs(Run(later)) ? suspects.subspan(half) : suspects.first(half);
    }
    return suspects.front();
  }

 private:
  // With any bytes, an uninitialised index may be out of range at the same event. Only its value changes.
  bool CrashesWithOtherValue(const RunResult& repeat) const {
    // Such a message may also quote a value from the log, which a repeat does not have.
    if (original_.verdict != Verdict::kCrash || original_.may_be_memory_error) return false;
    return ExplainImpossibleValue(repeat.message) != ExplainImpossibleValue(original_.message);
  }

  RunOptions options_;
  const RunBody& body_;
  const RunResult& original_;
};

Refill RefillOfAll(Refill::Bytes bytes, const std::vector<Suspect>& suspects, bool has_failed) {
  Refill refill{.bytes = bytes, .fills_heap = true};
  for (const Suspect& suspect : suspects) {
    // The optimiser turns `int index; reply.index = index;` into the assignment of a constant. In the
    // message of a failed run, that mistake is far more likely than a real constant.
    const bool distrusts_assignment = has_failed && suspect.kind == Suspect::Kind::kLocalField;
    std::vector<uint64_t>& list = distrusts_assignment ? refill.always : refill.unless_assigned;
    list.push_back(suspect.instruction());
  }
  return refill;
}

// A pattern that is still there after a refill is a value of the program.
void DropConstants(const RunResult& repeat, std::vector<Suspect>* suspects) {
  std::erase_if(*suspects, [&repeat](const Suspect& suspect) {
    const auto again =
        std::ranges::find(repeat.suspects, suspect.instruction(), &Suspect::instruction);
    return again != repeat.suspects.end() && again->kind != Suspect::Kind::kBoolRegister;
  });
}

// Refills of a longer run would triple the cost of correct code, so they are rare and only warn.
bool MayProveMemoryError(const RunResult& result) { return result.events <= 10'000; }

// A correct solution has the same suspects in each run, and must not pay for them each time.
bool IsWorthRefillsAfterPass(const RunOptions& options, const RunResult& result,
                             const std::vector<Suspect>& suspects) {
  if (options.is_scored && MayProveMemoryError(result)) return true;
  constexpr int kMostPassedRuns = 8;
  static auto* const runs_with = new std::map<uint64_t, int>;
  bool is_worth = false;
  for (const Suspect& suspect : suspects) {
    if (++(*runs_with)[suspect.instruction()] <= kMostPassedRuns) is_worth = true;
  }
  return is_worth;
}

void Blame(Suspect suspect, RunResult* result) {
  ResolveCallSites({&suspect.origin.note});
  result->misuse = {suspect.origin};
  if (suspect.is_field()) result->misuse.emplace_back();  // see races::IsCertain
  PutMisuseFirst(result);
}

void ExamineSuspects(const RunOptions& options, const RunBody& body, RunResult* result) {
  std::vector<Suspect> suspects = std::exchange(result->suspects, {});
  const bool has_failed = result->verdict != Verdict::kPass && result->verdict != Verdict::kSkip;
  if (!has_failed && !IsWorthRefillsAfterPass(options, *result, suspects)) return;
  // Such a run ends at another event each time, so a difference would prove nothing.
  if (result->by_real_clock || result->rule.id == run_rules::kRealTime.id) return;

  // Bisect prefers the end of the list, and a field's name says more than the receiver's read of it.
  std::ranges::stable_sort(suspects, {}, &Suspect::is_field);
  const RefillTrials trials(options, body, *result);
  for (const Refill::Bytes bytes : {Refill::Bytes::kZero, Refill::Bytes::kOtherSign}) {
    const RunResult repeat = trials.Run(RefillOfAll(bytes, suspects, has_failed));
    DropConstants(repeat, &suspects);
    if (suspects.empty()) return;
    if (!trials.Differs(repeat)) continue;
    Suspect culprit = trials.Bisect(bytes, suspects);
    culprit.origin.is_memory_error =
        !has_failed && MayProveMemoryError(*result) && !trials.DependsOnAddresses();
    return Blame(std::move(culprit), result);
  }
  const auto untested = std::ranges::find(suspects, Suspect::Kind::kBoolRegister, &Suspect::kind);
  if (untested != suspects.end()) return Blame(*untested, result);

  const auto field = std::ranges::find_if(suspects, &Suspect::is_field);
  if (field == suspects.end()) return;
  ResolveCallSites({&field->origin.note});
  result->suspects = {*field};
  AddWarningOnce(WarningOfHarmlessField(field->origin), &result->warnings);
}

// Only a run with a log records where memory was freed. A failed run gets such a
// repeat anyway. For the warning of a passed run, one repeat serves all runs with the same use.
void AddCauseOfMisuse(const RunOptions& options, const RunBody& body, RunResult* result) {
  const bool has_cause = !result->misuse.back().frames.empty();
  if (has_cause || options.verbose) return;
  static auto* const with_causes = new std::map<std::string, std::vector<Origin>>;
  const std::string warning = DescribeMisuse(result->misuse);
  const auto [known, is_new] = with_causes->try_emplace(warning);
  if (is_new) {
    RunOptions with_log = QuietRepeatOf(options);
    with_log.verbose = with_log.finds_races = true;
    known->second = ChildRun::Start(with_log, body).Collect().misuse;
  }
  if (!races::IsMemoryError(known->second)) return;
  const Nanos at = result->misuse.front().at;
  result->misuse = known->second;
  result->misuse.front().at = at;
  PutMisuseFirst(result);
}

class MessageLogger final : public Observer {
 public:
  explicit MessageLogger(int file) : file_(file) {}

  void OnLine(const LogLine& line) override {
    const bool has_struct =
        line.topic == Topic::kSend || line.topic == Topic::kRply || line.topic == Topic::kDisk;
    if (has_struct) dprintf(file_, "%s\n", line.ToString().c_str());
  }

 private:
  const int file_;
};

}  // namespace

std::string LogOfMessages(const RunOptions& options, const RunBody& body) {
  const int file = memfd_create("raftlab-messages", MFD_CLOEXEC);
  if (file < 0) return "";
  const RunBody logged = [&](World& world) {
    world.trace().SetVerbose(true);
    world.observers().Add(new MessageLogger(file));  // the run ends with its process
    body(world);
  };
  ChildRun::Start(options, logged).Collect();
  std::string log(static_cast<size_t>(lseek(file, 0, SEEK_END)), '\0');
  if (pread(file, log.data(), log.size(), 0) != std::ssize(log)) log.clear();
  close(file);
  return log;
}

std::string FindUnstableField(const RunOptions& options, const RunBody& body) {
  RunOptions repeat = QuietRepeatOf(options);
  const std::string quiet = LogOfMessages(repeat, body);
  repeat.verbose = repeat.finds_races = true;
  return DescribeUnstableField(quiet, LogOfMessages(repeat, body));
}

void ExamineFindings(const RunOptions& options, const RunBody& body, RunResult* result) {
  if (!result->suspects.empty()) return ExamineSuspects(options, body, result);
  if (races::IsMemoryError(result->misuse) && result->verdict == Verdict::kPass)
    AddCauseOfMisuse(options, body, result);
}

}  // namespace sim
