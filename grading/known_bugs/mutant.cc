// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/mutant.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>
#include <system_error>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/known_bugs/header.h"
#include "grading/submissions/crypto.h"
#include "runner/names.h"
#include "runner/system/files.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"
#include "sim/rules.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr const char* kKinds[] = {"safety",   "durability", "liveness",       "performance",
                                  "contract", "undefined",  "nondeterminism", "generated"};
constexpr const char* kOptional[] = {"Witness",     "Source",  "Seen in",   "Builds on",
                                     "Reported as", "Message", "Killed by", "Formerly"};
constexpr size_t kSampled = 10;

// Reads the header's lines into the fields. Returns a sentence about what is wrong with them.
std::string TakeFields(const std::string& text, const std::map<std::string, std::string*>& fields) {
  for (const std::string& line : HeaderLines(text)) {
    const size_t colon = line.find(':');
    const auto field = fields.find(line.substr(0, colon));
    if (colon == std::string::npos || field == fields.end()) {
      return absl::StrCat("its header has a line that is not a known `Key: value` field: ", line);
    }
    *field->second = std::string(absl::StripAsciiWhitespace(line.substr(colon + 1)));
  }
  for (const auto& [key, value] : fields) {
    const bool is_optional = std::ranges::find(kOptional, key) != std::end(kOptional);
    if (value->empty() && !is_optional) return absl::StrCat("its header has no ", key, ".");
  }
  return "";
}

// The same for the header of a known bug.
std::string TakeHeader(const std::string& text, const Lab& lab, Mutant* mutant) {
  std::string hard;
  std::string witness;
  std::string ids;
  std::string seen_in;   // for ./lab practice
  std::string formerly;  // stored bugs may have this key
  std::string wrong = TakeFields(text, {{"Number", &mutant->number},
                                        {"Formerly", &formerly},
                                        {"Title", &mutant->title},
                                        {"Rule", &mutant->rule},
                                        {"Source", &mutant->source},
                                        {"Seen in", &seen_in},
                                        {"Builds on", &mutant->builds_on},
                                        {"Class", &mutant->kind},
                                        {"Hard", &hard},
                                        {"Stage", &mutant->stage},
                                        {"Message", &mutant->message},
                                        {"Reported as", &ids},
                                        {"Killed by", &mutant->killed_by},
                                        {"Witness", &witness}});
  if (!wrong.empty()) return wrong;
  if (!absl::SimpleAtoi(hard, &mutant->hard) || mutant->hard < 1 || mutant->hard > 3) {
    return absl::StrCat("Hard must be 1, 2 or 3, not ", hard, ".");
  }
  if (std::ranges::find(kKinds, mutant->kind) == std::end(kKinds)) {
    return absl::StrCat("Class must be one of ", absl::StrJoin(kKinds, ", "), ", not ",
                        mutant->kind, ".");
  }
  std::vector<std::string> names;
  for (const LabStage& stage : lab.manifest.stages) names.push_back(stage.name);
  if (std::ranges::find(names, mutant->stage) == names.end()) {
    return absl::StrCat("Stage must be one of ", absl::StrJoin(names, ", "), ", not ",
                        mutant->stage, ".");
  }
  mutant->reported_as = absl::StrSplit(ids, absl::ByAnyChar(" \t,"), absl::SkipEmpty());
  if (witness.empty()) return "";
  const std::optional<Witness> parsed = ParseWitness(witness);
  if (!parsed.has_value()) {
    return absl::StrCat("Witness must be a test and a seed, as in `Raft2B.Backup 17`, not ",
                        witness, ".");
  }
  mutant->witness = *parsed;
  if (mutant->killed_by.empty()) mutant->killed_by = parsed->test;
  return "";
}

// A variant that differs from the reference in a few lines.
Mutant ParseVariant(const std::string& name, const std::string& text, const Lab& lab) {
  Mutant variant{.name = name, .folder = lab.folder, .control = true};
  variant.wrong = TakeFields(
      text,
      {{"Title", &variant.title}, {"Source", &variant.source}, {"Builds on", &variant.builds_on}});
  return variant;
}

Mutant LoadVariant(const fs::path& path, const Lab& lab) {
  Mutant variant{.name = path.filename(), .path = path, .folder = lab.folder, .control = true};
  const auto about = ReadTextFile(path / "about.txt");
  absl::string_view text;
  if (about.ok()) text = *about;
  if (absl::ConsumePrefix(&text, "Last stage: ")) {
    const size_t end = text.find('\n');
    variant.last_stage = std::string(text.substr(0, end));
    text.remove_prefix(std::min(end, text.size()));
  }
  variant.title = std::string(absl::StripAsciiWhitespace(text));
  if (variant.title.empty()) variant.wrong = "it has no about.txt.";
  return variant;
}

bool HasChanges(const fs::path& path) {
  return path.extension() == ".bug" || path.extension() == ".variant" ||
         path.extension() == ".patch";
}

// A change of a variant solves no more stages than that variant.
void InheritLastStages(const std::vector<Mutant>& variants, std::vector<Mutant>* mutants) {
  for (Mutant& mutant : *mutants) {
    for (const Mutant& below : variants) {
      if (below.name == mutant.builds_on && below.folder == mutant.folder) {
        mutant.last_stage = below.last_stage;
      }
    }
  }
}

// Returns the paths in the folder, sorted by name. A missing folder has none.
std::set<fs::path> PathsIn(const fs::path& folder) {
  std::set<fs::path> paths;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(folder, error)) paths.insert(entry.path());
  return paths;
}

// A pattern finds no retired variant.
bool IsCalled(const Mutant& mutant, const std::string& word) {
  const auto fits = [&](const std::string& name) {
    return mutant.is_retired ? word == name : MatchesGlob(word, name);
  };
  return fits(mutant.name) || fits(mutant.id()) || fits(mutant.shown()) || fits(mutant.number);
}

// If nothing else fits, the words after the number are enough.
std::vector<const Mutant*> Called(const std::vector<Mutant>& zoo, const std::string& word) {
  const std::string title = word.substr(std::min(word.find('_'), word.size()));
  std::vector<const Mutant*> found;
  std::vector<const Mutant*> by_title;
  for (const Mutant& mutant : zoo) {
    if (IsCalled(mutant, word)) {
      found.push_back(&mutant);
    } else if (!title.empty() && mutant.name == mutant.number + title) {
      by_title.push_back(&mutant);
    }
  }
  return found.empty() ? by_title : found;
}

}  // namespace

bool Mutant::is_watched() const {
  return std::ranges::any_of(reported_as, [](const std::string& id) {
    return sim::run_rules::DetectorRule(id) != nullptr;
  });
}

int SeedsToKill(const Mutant& mutant) { return mutant.hard == 1 ? 1 : mutant.hard == 2 ? 20 : 100; }

Mutant ParseMutant(const std::string& name, const std::string& text, const Lab& lab) {
  Mutant mutant{.name = name, .folder = lab.folder};
  mutant.wrong = TakeHeader(text, lab, &mutant);
  return mutant;
}

absl::StatusOr<std::vector<Mutant>> LoadZoo(const std::string& folder, const std::string& tree,
                                            const std::vector<Lab>& labs) {
  std::vector<Mutant> bugs;
  std::vector<Mutant> variants;
  const auto load = [](const fs::path& path, const Lab& lab, auto parse,
                       std::vector<Mutant>* list) {
    ASSIGN_OR_RETURN(const auto text, ReadTextFile(path));
    list->push_back(parse(path.stem(), text, lab));
    list->back().path = fs::absolute(path);
    return absl::OkStatus();
  };
  for (const Lab& lab : labs) {
    const fs::path home =
        folder.empty() ? InTree(tree, "tests/" + lab.folder) : folder + "/" + lab.folder;
    for (const fs::path& path : PathsIn(home / "known_bugs")) {
      if (HasChanges(path)) RETURN_IF_ERROR(load(path, lab, ParseMutant, &bugs));
    }
    for (const fs::path& path : PathsIn(home / "variants")) {
      if (fs::is_directory(path)) variants.push_back(LoadVariant(path, lab));
      if (HasChanges(path)) RETURN_IF_ERROR(load(path, lab, ParseVariant, &variants));
    }
    for (const fs::path& path :
         PathsIn(fs::path(tree) / "grading/known_bugs/releases" / lab.folder / "retired")) {
      variants.emplace_back(LoadVariant(path, lab)).is_retired = true;
    }
  }
  InheritLastStages(variants, &variants);
  InheritLastStages(variants, &bugs);
  Sort(bugs, {}, &Mutant::name);
  Sort(variants, {}, &Mutant::name);
  bugs.insert(bugs.end(), variants.begin(), variants.end());
  if (!bugs.empty()) return bugs;
  return absl::InvalidArgumentError(
      absl::StrCat(folder.empty() ? tree + "/tests" : folder,
                   " has neither LAB/known_bugs/NAME.bug nor LAB/variants/NAME."));
}

absl::StatusOr<std::vector<Mutant>> SelectMutants(const std::vector<Mutant>& zoo,
                                                  const std::vector<std::string>& names,
                                                  const std::string& stage) {
  std::set<std::string> wanted;
  std::vector<std::string> known;
  for (const Mutant& mutant : zoo) known.push_back(mutant.name);
  for (const std::string& word : names) {
    const std::vector<const Mutant*> found = Called(zoo, word);
    if (found.empty()) {
      return absl::InvalidArgumentError(
          absl::StrCat("no known bug or variant is called ", word, NearestHint(word, known)));
    }
    for (const Mutant* mutant : found) wanted.insert(mutant->id());
  }
  std::vector<Mutant> selected;
  std::ranges::copy_if(zoo, std::back_inserter(selected), [&](const Mutant& mutant) {
    return (names.empty() ? !mutant.is_retired : wanted.contains(mutant.id())) &&
           (stage.empty() || mutant.stage == stage);
  });
  if (!selected.empty()) return selected;
  return absl::InvalidArgumentError(absl::StrCat("there is no known bug for stage ", stage, "."));
}

std::vector<Mutant> DrawsOf(const std::vector<Mutant>& zoo, const std::vector<uint64_t>& draws) {
  std::vector<Mutant> drawn;
  for (const Mutant& mutant : zoo) {
    if (!mutant.control || !fs::exists(fs::path(mutant.path) / "design_choices.h")) continue;
    for (const uint64_t draw : draws) drawn.emplace_back(mutant).draw = draw;
  }
  return drawn;
}

std::vector<Mutant> SampleOf(const std::vector<Mutant>& zoo, const std::string& word) {
  std::map<std::string, std::string> drawn;  // names by digest
  for (const Mutant& mutant : zoo) {
    if (mutant.hard > 1) drawn[Sha256Hex(absl::StrCat(word, " ", mutant.name))] = mutant.name;
  }
  std::set<std::string> sample;
  for (const auto& [digest, name] : drawn) {
    if (sample.size() < kSampled) sample.insert(name);
  }
  std::vector<Mutant> chosen;
  std::ranges::copy_if(zoo, std::back_inserter(chosen), [&](const Mutant& mutant) {
    return mutant.hard <= 1 || sample.contains(mutant.name);
  });
  return chosen;
}

}  // namespace grading
