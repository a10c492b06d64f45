// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/secret_seeds.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/stored_sections.h"
#include "grading/tables/times.h"

namespace grading {
namespace {

// Small seeds come from a range such as 1..20, which anybody can guess and `./lab test` runs too.
constexpr uint64_t kSmallestSecret = 1'000'000;
constexpr uint64_t kFirstStandIn = 10'000'000'000'000'000'000U;

// Each place where a grade has a seed as a number.
std::vector<uint64_t*> SeedFieldsOf(Grade* grade) {
  std::vector<uint64_t*> fields;
  const auto add = [&](std::vector<uint64_t>& seeds) {
    for (uint64_t& seed : seeds) fields.push_back(&seed);
  };
  add(grade->results.seeds);
  for (Origin& origin : grade->origins) {
    add(origin.seeds);
    add(origin.grading.results.seeds);
  }
  ForEachRun(&grade->results, [&](Run& run) { fields.push_back(&run.seed); });
  return fields;
}

}  // namespace

int64_t SecretSeeds::LastSecond() const {
  int64_t last = 0;
  for (const auto& [seed, second] : until) last = std::max(last, second);
  return last;
}

SecretSeeds FindSecretSeeds(const ClassGrades& grades,
                            const std::map<std::string, int64_t>& open_stages) {
  SecretSeeds secret = {.hides_all = false};
  for (const Grade& grade : grades.grades) {
    for (const Origin& origin : grade.origins) {
      const auto open = open_stages.find(origin.stage);
      if (open == open_stages.end()) continue;
      for (const uint64_t seed : origin.seeds) {
        if (seed >= kSmallestSecret)
          secret.until[seed] = std::max(secret.until[seed], open->second);
      }
    }
  }
  return secret;
}

SeedMask::SeedMask(const SecretSeeds& secret, Grade* grade) {
  const std::vector<uint64_t*> fields = SeedFieldsOf(grade);
  std::map<uint64_t, uint64_t> stand_ins;
  for (const uint64_t* seed : fields) {
    const bool is_secret =
        secret.hides_all ? *seed >= kSmallestSecret : secret.until.contains(*seed);
    if (is_secret) stand_ins[*seed] = 0;
  }
  if (stand_ins.empty()) return;

  // The stand-ins keep the order of the seeds, because a report shows the lowest seed of a mistake.
  std::vector<std::pair<std::string, std::string>> numbers;
  for (auto& [seed, stand_in] : stand_ins) {
    stand_in = kFirstStandIn + numbers.size();
    numbers.emplace_back(absl::StrCat(seed), absl::StrCat(stand_in));
    words_.emplace_back(absl::StrCat(stand_in), "(secret until the deadline)");
  }

  std::vector<std::string*> texts;
  std::set<int64_t> ends;  // of the failed runs' secrets; 0 if unknown
  ForEachRun(&grade->results, [&](Run& run) {
    AddTextsOfRun(run, &texts);
    if (run.verdict == Verdict::kPass || !stand_ins.contains(run.seed)) return;
    ends.insert(secret.hides_all ? 0 : secret.until.at(run.seed));
  });
  for (Finding& finding : grade->findings) texts.push_back(&finding.text);
  for (std::string* text : texts) absl::StrReplaceAll(numbers, text);
  for (uint64_t* seed : fields) {
    if (stand_ins.contains(*seed)) *seed = stand_ins.at(*seed);
  }

  if (ends.empty()) return;
  const int64_t last = *ends.rbegin();
  note_ = absl::StrCat(
      "The seeds are secret until the last deadline of the class has passed",
      last == 0 ? "" : absl::StrCat(" (", TimeText(last), ")"),
      ". After that, ask the staff for a new report, whose replay commands are complete.");
}

bool SeedMask::IsStandIn(uint64_t seed) { return seed >= kFirstStandIn; }

std::string SeedMask::InWords(const std::string& text) const {
  return absl::StrReplaceAll(text, words_);
}

}  // namespace grading
