// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/inspector.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/world/recorded_variables.h"
#include "sim/world/warning_key.h"
#include "tests/oracles/diagnosis/scene.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis::writes {
namespace {

using sim::ReportSection;
using sim::variables::Incident;
using sim::variables::Inspection;

// The variables that some rules are about.
struct Concern {
  std::vector<const sim::Rule*> rules;
  std::vector<Variable> causes;  // a wrong value of these can violate the rules
  bool spans_servers = false;    // the wrong value may be on another server than the accused one
};

Concern ConcernOf(const Incident& incident) {
  using namespace raft_rules;
  using enum Variable;
  if (incident.has_stopped) return {.causes = {kLog}};
  const Concern concerns[] = {
      {{&kOneLeader}, {kRole, kVote, kTerm}, true},
      {{&kMajorityVote}, {kRole}},
      {{&kLeadOwnTerm}, {kRole, kTerm}},
      {{&kOneVote, &kSaveVote}, {kVote, kTerm}},
      {{&kNewestTerm, &kOldTerm, &kSaveTerm}, {kTerm}},
      {{&kCommitOwnTerm, &kFollowerCommit, &kApplyOrder, &kSnapshotOrder, &kPreviousEntry,
        &kApplyTerm, &kUpToDate, &kAppendOnly, &kKeepEntries, &kConflict, &kSaveEntries,
        &kInstallDiscards, &kInstallKeeps},
       {kLog}},
      {{&kNextIndex, &kFastBackup, &kSameEntry, &kLogMatching, &kLeaderCompleteness, &kStartIndex,
        &kGivenCommands, &kSnapshotContent, &kAgreement, &kCatchUp},
       {kLog},
       true}};
  for (const Concern& concern : concerns) {
    if (std::ranges::count(concern.rules, sim::WithoutCase(incident.rule), &sim::Rule::id) > 0)
      return concern;
  }
  return {};
}

std::vector<std::string> FindingLines(const WrongWrite& wrong) {
  if (wrong.kind == WrongWrite::Kind::kWrite)
    return sim::variables::WriteLines(wrong.write, wrong.sentence);
  std::vector<std::string> lines = {absl::StrFormat("n%d at %s: %s.", wrong.write.node,
                                                    At(wrong.write.moment.at), wrong.sentence)};
  if (!wrong.context.empty()) lines.push_back(wrong.context);
  return lines;
}

// Equal for the findings of one bug, also in different runs.
std::string CulpritOf(const WrongWrite& wrong) {
  return std::string(wrong.kind == WrongWrite::Kind::kWrite ? wrong.write.place
                                                            : wrong.paths.front());
}

class EvidenceChooser {
 public:
  EvidenceChooser(const Binding& bound, const Incident& incident)
      : bound_(bound), incident_(incident), concern_(ConcernOf(incident)) {}

  Inspection Choose(const std::vector<WrongWrite>& findings, viewer::Recording* recording) {
    const WrongWrite* const cause = CauseAmong(findings);
    if (cause != nullptr) {
      ShowCause(*cause);
    }
    const WrongWrite* const other = OtherMistakeAmong(findings);
    if (other != nullptr) {
      result_.evidence.sections.push_back({ReportSection::Kind::kSeparateMistake,
                                           "possibly a separate mistake in this run",
                                           FindingLines(*other)});
    }
    if (recording == nullptr) return result_;
    if (cause != nullptr) {
      Draw(*cause, "", recording);
    } else if (other != nullptr) {
      Draw(*other, " (possibly a separate mistake)", recording);
    }
    return result_;
  }

 private:
  // A step that has stopped halfway may leave any state.
  bool IsUnfinished(const WrongWrite& wrong) const {
    if (!incident_.has_stopped || wrong.kind != WrongWrite::Kind::kWrite) return false;
    return wrong.write.node == incident_.accused &&
           wrong.write.moment.line >= EventsOfRun().back().line;
  }

  bool MayBeCause(const WrongWrite& wrong) const {
    if (wrong.is_over || IsUnfinished(wrong)) return false;
    return std::ranges::any_of(wrong.paths, [this](Path path) {
      return std::ranges::count(concern_.causes, bound_.VariableAt(path)) > 0;
    });
  }

  const WrongWrite* CauseAmong(const std::vector<WrongWrite>& findings) const {
    const WrongWrite* elsewhere = nullptr;
    for (const WrongWrite& wrong : findings) {
      if (!MayBeCause(wrong)) continue;
      if (wrong.write.node == incident_.accused) return &wrong;
      if (elsewhere == nullptr) elsewhere = &wrong;
    }
    return concern_.spans_servers || incident_.accused == sim::kJudge ? elsewhere : nullptr;
  }

  // Later findings may only be consequences, so only the first one of the run can count as another mistake.
  const WrongWrite* OtherMistakeAmong(const std::vector<WrongWrite>& findings) const {
    if (findings.empty() || IsUnfinished(findings.front())) return nullptr;
    return CulpritOf(findings.front()) != result_.culprit ? &findings.front() : nullptr;
  }

  void ShowCause(const WrongWrite& wrong) {
    // In the order of WrongWrite::Kind.
    constexpr const char* kTitles[] = {"the first write that went wrong", "a write that is missing",
                                       "what a restart has lost"};
    result_.culprit = CulpritOf(wrong);
    // After a restart, the steps before the crash show which write was not saved.
    result_.is_conclusive = wrong.kind == WrongWrite::Kind::kWrite;
    if (result_.is_conclusive) result_.decisive_place = wrong.write.place;
    const bool is_restart = wrong.kind == WrongWrite::Kind::kRestart;
    std::vector<std::string> guess;  // if it is empty, the report has none
    if (is_restart) guess = {sim::kGuessPrefix + guesses::kLostState.Text()};
    result_.evidence.sections = {{ReportSection::Kind::kWrites,
                                  kTitles[static_cast<size_t>(wrong.kind)], FindingLines(wrong)},
                                 {ReportSection::Kind::kHint, sim::kGuessTitle, guess}};
    result_.evidence.options = sim::variables::TraceOptions(wrong.paths, wrong.write.node);
  }

  static void Draw(const WrongWrite& wrong, const char* label, viewer::Recording* recording) {
    const Write& write = wrong.write;
    recording->Add(
        "wrong_write", write.node, write.moment.at, write.moment.line, wrong.sentence + label,
        wrong.kind == WrongWrite::Kind::kWrite ? absl::StrFormat("%s, %s", write.place, write.cause)
                                               : wrong.context);
  }

  const Binding& bound_;
  const Incident& incident_;
  const Concern concern_;
  Inspection result_;
};

}  // namespace

void InspectVariables(ClusterKind kind) {
  const auto inspect = [kind](std::span<const Write> writes, const Incident& incident,
                              viewer::Recording* recording) {
    FieldWalk walk(writes, EventsOfRun());
    const Binding bound = Bind(walk, kind.has_service);
    const std::vector<WrongWrite> findings = FindWrongWrites(walk, bound, kind, recording);
    if (kind.has_service) return Inspection{.fields = bound.ToString()};
    Inspection found = EvidenceChooser(bound, incident).Choose(findings, recording);
    found.fields = bound.ToString();
    if (!findings.empty())
      found.finding = absl::StrJoin(FindingLines(findings.front()), "\n") + "\n";
    return found;
  };
  sim::variables::SetInspector(inspect);
}

}  // namespace tests::diagnosis::writes
