// Part of Raftlab, under the MIT License (see LICENSE).
//
// The zoo: wrong solutions, each with one known bug, which the tests must kill, and the control
// group: unusual but correct solutions, which must pass.
//
// A known bug is a file in ZOO/LAB/known_bugs/. A control is a file or a folder in
// ZOO/LAB/variants/. docs/known-bugs.md has their formats. This part reads the headers, and
// solutions.py makes the source files. A service runs on the reference's Raft.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_MUTANT_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_MUTANT_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/statusor.h"
#include "grading/known_bugs/header.h"
#include "grading/model/runner_names.h"
#include "runner/labs.h"

namespace grading {

struct Mutant {
  std::string name;    // of the file or folder
  std::string path;    // a file, or a folder with the lab's files
  std::string folder;  // the lab's folder: "raft"
  bool control = false;
  std::string number;  // in the catalogue of bugs
  std::string title;
  std::string rule;       // the broken rule of Raft or of the lab
  std::string source;     // optional: where the bug was seen or described
  std::string builds_on;  // optional: the variant that takes the place of the reference
  std::string kind;       // the header's Class
  int hard = 0;           // 1 to 3, see SeedsToKill()
  std::string stage;      // the tests of this stage must kill the mutant
  std::string killed_by;  // the test that should kill it
  std::string message;    // a note; bugs of earlier releases have it
  std::vector<std::string> reported_as;  // the ids of the rules that may report it; empty: any
  Witness witness;                       // optional
  std::string last_stage;   // of a control, or of the one below; empty if it solves all stages
  std::string wrong;        // an error in the file, as a sentence, or empty
  bool is_retired = false;  // a variant that only serves the bugs that build on it
  uint64_t draw = 0;        // of a seeded solution (tests/harness/design_choice.h), or 0

  // All draws of a seeded solution share one program.
  std::string program() const { return (control ? "control-" : "") + name; }
  std::string id() const { return draw == 0 ? program() : program() + "-" + std::to_string(draw); }
  // The name in messages. Stored results and files have id().
  std::string shown() const { return control ? "variant" + id().substr(id().find('-')) : id(); }
  // Drawn by generate.py, so it may be harmless, or no program at all.
  bool generated() const { return kind == "generated"; }
  // Only a repeat of a run shows such a bug.
  bool needs_repeats() const { return kind == "nondeterminism"; }
  // The race detector is slow, so only a bug that lists one of its rules gets it.
  bool is_watched() const;
  // The seed of a test's first, second... run. Each draw begins with a seed of its own.
  uint64_t SeedOfRun(uint64_t run) const { return draw == 0 ? run : draw + run - 1; }

  bool operator==(const Mutant&) const = default;
};
BOOST_DESCRIBE_STRUCT(Mutant, (),
                      (name, path, folder, control, number, title, rule, source, builds_on, kind,
                       hard, stage, killed_by, message, reported_as, witness, last_stage, wrong,
                       is_retired, draw))

// The tests of the mutant's stage must kill it within this many seeds.
int SeedsToKill(const Mutant& mutant);

// Of the file's text.
Mutant ParseMutant(const std::string& name, const std::string& text, const Lab& lab);

// Returns the mutants by name, then the controls by name. InvalidArgument if there are none.
// An empty `folder` stands for tests/ of the tree, which also has the retired variants.
absl::StatusOr<std::vector<Mutant>> LoadZoo(const std::string& folder, const std::string& tree,
                                            const std::vector<Lab>& labs);

// Selects by name, number or pattern (`names`, empty: all) and by stage (`stage`, empty: any).
// InvalidArgument for a word that selects nothing.
absl::StatusOr<std::vector<Mutant>> SelectMutants(const std::vector<Mutant>& zoo,
                                                  const std::vector<std::string>& names,
                                                  const std::string& stage);

// For --draws: each seeded solution of the zoo, once for each draw.
std::vector<Mutant> DrawsOf(const std::vector<Mutant>& zoo, const std::vector<uint64_t>& draws);

// For --quick: reduces the mutants of hardness 2 and 3 to a sample that depends on `word`.
std::vector<Mutant> SampleOf(const std::vector<Mutant>& zoo, const std::string& word);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_MUTANT_H_
