// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/inspector.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "report/recorded_variables.h"
#include "report/text/layout.h"
#include "report/text/warning_key.h"
#include "report/viewer/recording.h"
#include "tests/oracles/diagnosis/failure_state.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis::writes {
namespace {

using sim::ReportSection;
using sim::variables::Incident;
using sim::variables::Inspection;
using sim::variables::SelectedEvent;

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
        &kInstallDiscards, &kInstallKeeps, &kLogSize},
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
  const std::string where =
      absl::StrFormat("n%d at %s", wrong.where.node, At(wrong.where.moment.at));
  if (wrong.kind != WrongWrite::Kind::kWrite)
    return {absl::StrFormat("%s: %s.", where, wrong.sentence)};
  return {absl::StrFormat("%s, %s: %s", where, wrong.where.Cause(), wrong.sentence),
          "  " + wrong.where.site.ToString()};
}

// Equal for the findings of one bug, also in different runs.
std::string CulpritOf(const WrongWrite& wrong) {
  return wrong.kind == WrongWrite::Kind::kWrite ? wrong.where.site.ToString()
                                                : std::string(wrong.paths.front());
}

// A handler that acknowledges too much may have appended correctly, and a write that a restart has
// undone is correct in itself. The line that sets a role only follows a decision elsewhere.
bool IsLineProvenWrong(const WrongWrite& wrong, const Binding& bound) {
  if (wrong.kind != WrongWrite::Kind::kWrite || wrong.paths.front() == bound.role) return false;
  return wrong.call == 0 || wrong.write->removed > 0;
}

// The wrong write comes first.
std::vector<SelectedEvent> MarksOf(const WrongWrite& wrong, const Binding& bound,
                                   const sim::variables::Stream& stream) {
  std::vector<SelectedEvent> marks;
  if (wrong.write != nullptr) {
    marks.push_back(SelectedEvent::Of(*wrong.write));
    marks.back().is_decisive = IsLineProvenWrong(wrong, bound);
  }
  if (wrong.kind == WrongWrite::Kind::kRestart) {
    for (const Write* const write : wrong.where.event->writes) {
      if (write->is_initial && std::ranges::count(wrong.paths, write->path) > 0)
        marks.push_back(SelectedEvent::Of(*write));
    }
  }
  for (const sim::variables::Event* const event : stream.events) {
    const bool is_its_handler =
        event->trigger.message == wrong.call && event->node == wrong.where.node;
    if (wrong.call != 0 && is_its_handler) marks.push_back({event});
  }
  return marks;
}

class EvidenceChooser {
 public:
  EvidenceChooser(const Binding& bound, const Incident& incident)
      : bound_(bound), incident_(incident), concern_(ConcernOf(incident)) {}

  Inspection Choose(const std::vector<WrongWrite>& findings, const sim::variables::Stream& stream,
                    viewer::Recording* recording) {
    const WrongWrite* const cause = CauseAmong(findings);
    if (cause != nullptr) ShowCause(*cause, stream);
    const bool is_explained = cause != nullptr && (IsLineProvenWrong(*cause, bound_) ||
                                                   cause->kind == WrongWrite::Kind::kRestart);
    // A crash has its own origins, in the fields that it has read.
    if (!is_explained && !incident_.has_stopped) AddOrigins(stream);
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
    return wrong.where.node == incident_.accused &&
           wrong.where.moment.line >= EventsOfRun().back().line;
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
      if (wrong.where.node == incident_.accused) return &wrong;
      if (elsewhere == nullptr) elsewhere = &wrong;
    }
    return concern_.spans_servers || incident_.accused == sim::kJudge ? elsewhere : nullptr;
  }

  // Later findings may only be consequences, so only the first one of the run can count as another mistake.
  const WrongWrite* OtherMistakeAmong(const std::vector<WrongWrite>& findings) const {
    if (findings.empty() || IsUnfinished(findings.front())) return nullptr;
    return CulpritOf(findings.front()) != result_.culprit ? &findings.front() : nullptr;
  }

  void ShowCause(const WrongWrite& wrong, const sim::variables::Stream& stream) {
    result_.culprit = CulpritOf(wrong);
    result_.marks = MarksOf(wrong, bound_, stream);
    result_.is_conclusive = true;
    const std::string fact = absl::StrFormat("On n%d, %s.", wrong.where.node, wrong.sentence);
    // The event itself shows all that a sentence could say about a changed vote.
    const bool is_plain =
        wrong.kind == WrongWrite::Kind::kWrite && wrong.paths.front() == bound_.vote;
    std::vector<int> pinned;
    if (!is_plain) pinned = {0};
    std::vector<std::string> guess;  // if it is empty, the report has none
    if (wrong.kind == WrongWrite::Kind::kRestart)
      guess = {sim::kGuessPrefix + guesses::kLostState.Text()};
    sim::VariableEvidence& evidence = result_.evidence;
    evidence.sections = {{ReportSection::Kind::kFacts, sim::kFactsTitle, {fact}, pinned},
                         {ReportSection::Kind::kHint, sim::kGuessTitle, guess}};
  }

  // The time of the accused server's last output that the failure is about. No later write has caused it.
  sim::Nanos TimeOfSymptom() const {
    sim::Nanos time = sim::kNever;
    for (const sim::TracedOutput& traced : incident_.traced_outputs) {
      if (traced.node == incident_.accused) time = traced.at;
    }
    return time;
  }

  // Null if only a constructor has written the field.
  const Write* LastWriteTo(Path path, const sim::variables::Stream& stream) const {
    const sim::Nanos until = TimeOfSymptom();
    const Write* last = nullptr;
    for (const Write& write : stream.writes) {
      if (write.node != incident_.accused || write.path != path) continue;
      const bool is_of_code = write.event->trigger.kind != sim::variables::Trigger::Kind::kPowerCut;
      if (is_of_code && !write.is_initial && write.moment.at <= until) last = &write;
    }
    return last;
  }

  // Each index of a log depends on where its snapshot ends, whereas the last append is rarely wrong.
  void AddLastSnapshot(const sim::variables::Stream& stream) {
    const std::optional<SelectedEvent> save =
        LastNewSnapshot(stream, incident_.accused, TimeOfSymptom());
    const Write* const base = LastWriteTo(bound_.base, stream);
    const bool is_saved = save && (base == nullptr || base->moment.at <= save->action->at);
    if (!is_saved && base == nullptr) return;
    const sim::variables::Event& event = is_saved ? *save->event : *base->event;
    for (const Write* const write : event.writes) {
      const bool is_of_snapshot = write->path == bound_.base || write->path == bound_.base_term;
      if (is_of_snapshot || (write->path == bound_.log && write->removed > 0))
        result_.origins.push_back(SelectedEvent::Of(*write));
    }
    if (is_saved) return result_.origins.push_back(*save);
    for (const sim::variables::Action& action : event.actions) {
      if (action.kind == sim::Output::Kind::kPersist && action.at >= base->moment.at)
        return result_.origins.push_back({.event = &event, .action = &action});
    }
  }

  // Marks the last write to the state that the rule is about, however old it is.
  void AddOrigins(const sim::variables::Stream& stream) {
    if (incident_.accused == sim::kJudge) return;
    for (const Variable variable : concern_.causes) {
      if (variable == Variable::kLog && !incident_.is_about_saves) return AddLastSnapshot(stream);
      for (const Path path : {bound_.term, bound_.vote, bound_.role, bound_.log}) {
        if (path.empty() || bound_.VariableAt(path) != variable) continue;
        if (const Write* const write = LastWriteTo(path, stream))
          result_.origins.push_back(SelectedEvent::Of(*write));
      }
    }
  }

  static void Draw(const WrongWrite& wrong, const char* label, viewer::Recording* recording) {
    const sim::variables::Context& where = wrong.where;
    recording->Add("wrong_write", where.node, where.moment.at, where.moment.line,
                   wrong.sentence + label,
                   wrong.kind == WrongWrite::Kind::kWrite
                       ? absl::StrFormat("%s, %s", where.site.ToString(), where.Cause())
                       : "");
  }

  const Binding& bound_;
  const Incident& incident_;
  const Concern concern_;
  Inspection result_;
};

}  // namespace

void InspectVariables(ClusterKind kind) {
  const auto inspect = [kind](const sim::variables::Stream& stream, const Incident& incident,
                              viewer::Recording* recording) {
    FieldWalk walk(stream.writes, EventsOfRun());
    const Binding bound = Bind(walk, kind.has_service);
    const std::vector<WrongWrite> findings = FindWrongWrites(walk, bound, kind, recording);
    if (kind.has_service) return Inspection{.fields = bound.ToString()};
    Inspection found = EvidenceChooser(bound, incident).Choose(findings, stream, recording);
    found.fields = bound.ToString();
    if (!findings.empty())
      found.finding = absl::StrJoin(FindingLines(findings.front()), "\n") + "\n";
    return found;
  };
  sim::variables::SetInspector(inspect);
}

}  // namespace tests::diagnosis::writes
