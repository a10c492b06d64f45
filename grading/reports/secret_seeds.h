// Part of Raftlab, under the MIT License (see LICENSE).
//
// The seeds that students must not learn yet, because somebody could still tune a solution to them.

#ifndef RAFTLAB_GRADING_REPORTS_SECRET_SEEDS_H_
#define RAFTLAB_GRADING_REPORTS_SECRET_SEEDS_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

struct SecretSeeds {
  // By seed, the last second at which anybody may hand in a stage that runs with it. Stages may share seeds.
  std::map<uint64_t, int64_t> until = {};
  // The deadlines are unknown, as are those of a platform. So a writer that gets none shows no seed.
  bool hides_all = true;

  // The latest time in `until`, or 0.
  int64_t LastSecond() const;
};

// `open_stages` has the last second of each stage that anybody may still hand in.
SecretSeeds FindSecretSeeds(const ClassGrades& grades,
                            const std::map<std::string, int64_t>& open_stages);

// Replaces each secret seed of a grade by a stand-in, which is a number above all seeds. So no format
// can reveal a seed, however it cuts or encodes the grade's texts.
class SeedMask {
 public:
  SeedMask() = default;
  SeedMask(const SecretSeeds& secret, Grade* grade);

  static bool IsStandIn(uint64_t seed);

  // Puts words in the place of the stand-ins.
  std::string InWords(const std::string& text) const;

  // Says when and how the student gets the seeds. Empty if no failed run has a secret one.
  const std::string& note() const { return note_; }

 private:
  std::vector<std::pair<std::string, std::string>> words_;
  std::string note_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_SECRET_SEEDS_H_
