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
#include "tests/oracles/diagnosis/last_writes.h"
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
  std::vector<Variable> shown;   // otherwise, the report has their last writes
  bool spans_servers = false;    // the wrong value may be on another server than the accused one
  // If nothing happens, the last writes are no evidence. The report only offers to trace these.
  std::vector<Variable> traced = {};
};

Concern ConcernOf(const Incident& incident) {
  using namespace raft_rules;
  using enum Variable;
  if (incident.has_stopped) return {.causes = {kLog}};
  const Concern concerns[] = {
      {{&kOneLeader}, {kRole, kVote, kTerm}, {kRole, kTerm}, true},
      {{&kMajorityVote}, {kRole}, {kRole, kTally}},
      {{&kLeadOwnTerm}, {kRole, kTerm}, {kTerm, kRole}},
      {{&kOneVote, &kSaveVote}, {kVote, kTerm}, {kVote}},
      {{&kNewestTerm, &kOldTerm, &kSaveTerm}, {kTerm}, {kTerm}},
      {{&kCommitMajority}, {}, {kCommit, kMatch}},
      {{&kCommitOwnTerm, &kFollowerCommit}, {kLog}, {kCommit}},
      {{&kApplyOrder, &kSnapshotOrder}, {kLog}, {kApplied}},
      {{&kNextIndex, &kFastBackup}, {kLog}, {kNext}, true},
      {{&kPreviousEntry, &kApplyTerm, &kUpToDate}, {kLog}, {}},
      {{&kAppendOnly, &kKeepEntries, &kConflict, &kSaveEntries, &kInstallDiscards, &kInstallKeeps},
       {kLog},
       {kLog}},
      {{&kSameEntry, &kLogMatching, &kLeaderCompleteness, &kStartIndex, &kGivenCommands,
        &kSnapshotContent},
       {kLog},
       {},
       true},
      {{&kAgreement, &kCatchUp}, {kLog}, {}, true, {kMatch, kCommit, kApplied}},
      {{&kElection, &kLeaderStays}, {}, {}, false, {kRole, kTally}}};
  for (const Concern& concern : concerns) {
    if (std::ranges::count(concern.rules, sim::WithoutCase(incident.rule), &sim::Rule::id) > 0)
      return concern;
  }
  return {};
}

std::vector<std::string> FindingLines(const WrongWrite& wrong) {
  if (wrong.kind == WrongWrite::Kind::kWrite)
    return sim::variables::WriteLines(wrong.write, wrong.sentence);
  return {absl::StrFormat("n%d at %s: %s.", wrong.write.node, At(wrong.write.moment.at),
                          wrong.sentence),
          wrong.advice};
}

// Equal for the findings of one bug, also in different runs.
std::string CulpritOf(const WrongWrite& wrong) {
  return std::string(wrong.kind == WrongWrite::Kind::kWrite ? wrong.write.place
                                                            : wrong.paths.front());
}

class EvidenceChooser {
 public:
  EvidenceChooser(std::span<const Write> writes, const Binding& bound, const Incident& incident)
      : bound_(bound),
        incident_(incident),
        concern_(ConcernOf(incident)),
        last_(incident.accused, writes, bound) {
    if (incident.bad_index.has_value())
      container_ = sim::variables::FindContainer(*incident.bad_index, last_.latest());
  }

  Inspection Choose(const std::vector<WrongWrite>& findings, viewer::Recording* recording) {
    const WrongWrite* const cause = CauseAmong(findings);
    if (cause != nullptr) {
      ShowCause(*cause);
    } else {
      ShowLastWrites();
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
    if (container_.has_value() && container_->path != bound_.log) return false;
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
    Add(FindingLines(wrong), wrong.paths);
    const bool has_miscounted =
        wrong.paths.front() == bound_.role && wrong.write.node == incident_.accused;
    if (has_miscounted) Add(last_.Of(Variable::kTally));
    const bool has_other_removal = container_.has_value() && container_->removal != nullptr &&
                                   container_->removal->place != wrong.write.place;
    if (has_other_removal) Add(container_->lines, {container_->path});
    EndSection(kTitles[static_cast<size_t>(wrong.kind)], wrong.write.node);
  }

  void ShowLastWrites() {
    if (container_.has_value()) AddBadIndex(*container_);
    const bool reads_match = std::ranges::count(concern_.shown, Variable::kMatch) > 0;
    const std::optional<ShownWrite> match =
        reads_match ? last_.OfUnbackedMatch(EventsOfRun()) : std::nullopt;
    Add(match);
    for (const Variable variable : concern_.shown) {
      if (variable != Variable::kMatch || !match.has_value()) Add(last_.Of(variable));
    }
    EndSection("your last relevant writes", incident_.accused);
    if (lines_.empty()) OfferTrace();
  }

  void OfferTrace() {
    for (const Variable variable : concern_.traced) {
      if (const std::optional<ShownWrite> last = last_.Of(variable))
        paths_.push_back(last->write->path);
    }
    if (!paths_.empty())
      result_.evidence.options = sim::variables::TraceOptions(paths_, incident_.accused);
  }

  // If the last removal cannot explain the access, the origin of the index says more, and comes first.
  void AddBadIndex(const sim::variables::IndexedContainer& container) {
    const std::optional<ShownWrite> index =
        container.path == bound_.log && incident_.bad_index.has_value()
            ? last_.OfIndexLeadingTo(incident_.bad_index->index)
            : std::nullopt;
    const bool is_index_newer =
        index.has_value() && container.removal != nullptr && index->write > container.removal;
    if (container.removal == nullptr || is_index_newer) {
      Add(index);
      return Add(container.lines, {container.path});
    }
    result_.culprit = container.removal->place;
    Add(container.lines, {container.path});
    Add(index);
  }

  void Add(const std::vector<std::string>& lines, const std::vector<Path>& paths) {
    lines_.insert(lines_.end(), lines.begin(), lines.end());
    paths_.insert(paths_.end(), paths.begin(), paths.end());
  }

  void Add(const std::optional<ShownWrite>& shown) {
    if (shown.has_value())
      Add(sim::variables::WriteLines(*shown->write, shown->what), {shown->write->path});
  }

  void EndSection(const char* title, NodeId node) {
    if (lines_.empty()) return;
    result_.evidence.sections.push_back({ReportSection::Kind::kWrites, title, lines_});
    result_.evidence.options = sim::variables::TraceOptions(paths_, node);
  }

  static void Draw(const WrongWrite& wrong, const char* label, viewer::Recording* recording) {
    const Write& write = wrong.write;
    recording->Add(
        "wrong_write", write.node, write.moment.at, write.moment.line, wrong.sentence + label,
        wrong.advice.empty() ? absl::StrFormat("%s, %s", write.place, write.cause) : wrong.advice);
  }

  const Binding& bound_;
  const Incident& incident_;
  const Concern concern_;
  const LastWrites last_;
  std::optional<sim::variables::IndexedContainer> container_;
  std::vector<std::string> lines_;
  std::vector<Path> paths_;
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
    Inspection found = EvidenceChooser(writes, bound, incident).Choose(findings, recording);
    found.fields = bound.ToString();
    if (!findings.empty())
      found.finding = absl::StrJoin(FindingLines(findings.front()), "\n") + "\n";
    return found;
  };
  sim::variables::SetInspector({.inspect = inspect, .explains_failures = !kind.has_service});
}

}  // namespace tests::diagnosis::writes
