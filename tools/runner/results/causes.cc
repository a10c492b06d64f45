// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/causes.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "absl/strings/ascii.h"
#include "runner/system/sort.h"

namespace runner {
namespace {

// Where the first sentence of a message ends, which says what happened.
size_t EndOfEvent(const std::string& message) {
  return std::min(message.find("; "), message.find(". "));
}

// Stands for the id of a failure that names no rule: the verdict, and the letters of the message
// outside of quotes. The first sentence counts only if it is the only one.
std::string ShapeOf(const Run& run) {
  std::string shape = std::string(VerdictName(run.verdict)) + " ";
  const size_t end = EndOfEvent(run.message);
  bool quoted = false;
  for (const char c : run.message.substr(end == std::string::npos ? 0 : end)) {
    if (c == '"') quoted = !quoted;
    if (!quoted && absl::ascii_isalpha(c)) shape += c;
  }
  return shape;
}

// Counts the run for its cause, and returns the counts of that cause in this test.
Cause::In& AddToCause(const TestResult& test, const Run& run, bool by_place,
                      std::vector<Cause>* causes) {
  const std::string key = CauseOf(run, by_place);
  auto cause = std::ranges::find(*causes, key, &Cause::key);
  if (cause == causes->end()) cause = causes->insert(cause, {.key = key, .tests = {}});
  if (cause->tests.empty() || cause->tests.back().test != &test) {
    cause->tests.push_back({.test = &test, .first = &run});
  }
  Cause::In& in = cause->tests.back();
  if (in.first->report.empty() && !run.report.empty()) in.first = &run;
  ++in.runs;
  in.losses += run.is_excused ? 0 : 1;
  return in;
}

}  // namespace

std::string CauseOf(const Run& run, bool by_place) {
  const std::string rule = run.rule.id.empty() ? ShapeOf(run) : run.rule.id;
  return by_place ? rule + " " + run.place : rule;
}

const Run& Cause::first() const {
  const auto found =
      std::ranges::find_if(tests, [](const In& in) { return !in.first->report.empty(); });
  return *(found == tests.end() ? tests.front() : *found).first;
}

std::string Cause::name() const {
  const Run& run = first();
  return run.rule.id.empty() ? std::string(VerdictName(run.verdict)) : run.rule.id;
}

std::vector<Cause> FindCauses(const std::vector<TestResult>& tests, bool by_place) {
  std::vector<Cause> causes;
  for (const TestResult& test : tests) {
    for (const Run& run : test.runs) {
      if (!IsFailure(run.verdict)) continue;
      AddToCause(test, run, by_place, &causes).stalled += IsLeftOut(run.LastVerdict()) ? 1 : 0;
      for (const Run& later : run.behind) {
        if (!IsFailure(later.verdict)) continue;
        Cause::In& in = AddToCause(test, later, by_place, &causes);
        if (CauseOf(later, by_place) == CauseOf(run, by_place)) --in.runs;  // still the same run
      }
    }
  }
  Sort(causes, std::greater(), [](const Cause& cause) { return cause.tests.size(); });
  return causes;
}

std::pair<std::string, std::string> FirstSentence(const std::string& message) {
  const size_t end = EndOfEvent(message);
  if (end == std::string::npos) return {message, ""};
  std::string rule = message.substr(end + 2);
  if (!rule.empty()) rule[0] = absl::ascii_toupper(static_cast<unsigned char>(rule[0]));
  return {message.substr(0, end) + ".", std::move(rule)};
}

}  // namespace runner
