// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/stored_sections.h"

#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "runner/results/causes.h"

namespace grading {
namespace {

size_t BytesOfSections(const Run& run) {
  size_t bytes = 0;
  for (const sim::ReportSection& section : run.sections) {
    for (const std::string& line : section.lines) bytes += line.size() + 1;
  }
  return bytes;
}

auto KeyOfStoredRun(const Run& run) { return std::tuple(run.test, run.seed, run.rule.id); }

}  // namespace

void AddTextsOfRun(Run& run, std::vector<std::string*>* texts) {
  texts->insert(texts->end(), {&run.message, &run.place, &run.report});
  for (auto* list : {&run.warnings, &run.notes, &run.places}) {
    for (std::string& text : *list) texts->push_back(&text);
  }
  for (auto* records : {&run.warning_records, &run.note_records}) {
    for (sim::Warning& it : *records)
      texts->insert(texts->end(), {&it.place, &it.text, &it.subject});
  }
  for (sim::ReportSection& section : run.sections) {
    texts->push_back(&section.title);
    for (std::string& line : section.lines) texts->push_back(&line);
  }
}

void KeepShownSections(Results* results) {
  std::vector<TestResult> public_tests = results->tests;
  std::erase_if(public_tests, [](const TestResult& it) { return it.test.hidden; });
  std::set<std::tuple<std::string, uint64_t, std::string>> shown;
  for (const Cause& cause : FindCauses(public_tests)) shown.insert(KeyOfStoredRun(cause.first()));
  ForEachRun(results, [&shown](Run& run) {
    // A submission may print any amount. The text is already cut, so its size limits the sections.
    const bool is_too_large = BytesOfSections(run) > 2 * run.report.size();
    if (is_too_large || !shown.contains(KeyOfStoredRun(run))) run.sections.clear();
  });
}

}  // namespace grading
