// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/diagnosis/replicas.h"

#include <algorithm>
#include <functional>
#include <unordered_map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/kvraft/guesses.h"

namespace tests::service {
namespace {

// Reading `map[key]` inserts an empty value, so such a value equals an absent one.
std::string_view ContentOf(const Change* change) {
  if (change == nullptr) return "";
  switch (change->detail->form) {
    case Form::kString:
      return change->bytes();
    case Form::kNumber:
    case Form::kFlag:
      return change->text() == "0" || change->text() == "false" ? "" : change->text();
    default:
      return "";  // such as a time, which each server takes from its own clock
  }
}

bool IsInContainer(std::string_view path) { return path.find('[') != path.npos; }
std::string OuterContainerOf(const std::string& field) { return field.substr(0, field.find('[')); }

const sim::variables::SourceLine* StatementOf(const Change& change) {
  return change.write->site.line;
}

// Tells the fields of the state machine from those that belong to one server.
class ReplicatedFields {
 public:
  explicit ReplicatedFields(const FieldHistory& history) {
    for (const Change* change : history.changes()) {
      if (change->is_applied) NoteApplied(*change);
    }
    for (const Change* change : history.changes()) {
      const bool is_initial = change->write->is_initial;
      if (!is_initial && !change->is_applied) NoteOtherWriter(*change);
    }
    ExcludeIdentities(history);
  }

  bool Contains(const Change& change) {
    const Field& field = FieldAt(change.path);
    return !field.statements.empty() && !field.is_local && field.has_other_keys;
  }

 private:
  struct Field {
    std::string name;
    // Those that write it while they execute an entry.
    std::set<const sim::variables::SourceLine*> statements;
    bool has_other_keys =
        false;  // than the entry's index, under which results wait for their handlers
    bool is_local = false;
  };

  Field& FieldAt(std::string_view path) {
    Field*& field = by_path_[path.data()];
    if (field == nullptr) {
      const std::string name = FieldOf(path);
      field = &fields_.try_emplace(name, Field{name}).first->second;
    }
    return *field;
  }

  void NoteApplied(const Change& change) {
    if (change.step->kind != Step::Kind::kEntry) return;
    Field& field = FieldAt(change.path);
    field.statements.insert(StatementOf(change));
    if (change.detail->key.has_value() && !change.bytes().empty())
      tables_.insert(OuterContainerOf(field.name));
    if (!field.has_other_keys && !change.text().empty())
      field.has_other_keys =
          change.path.find(absl::StrCat("[", change.step->index, "]")) == change.path.npos;
  }

  void NoteOtherWriter(const Change& change) {
    Field& field = FieldAt(change.path);
    if (field.is_local || ContentOf(&change) == ContentOf(change.before)) return;
    // The clients' data is replicated whoever writes it, and so is what the state machine's own code keeps beside it.
    const bool acts_as_applier =
        change.detail->form == Form::kString || field.statements.contains(StatementOf(change));
    if (acts_as_applier && tables_.contains(OuterContainerOf(field.name))) return;
    field.is_local = true;
    const bool keeps_item =
        change.before != nullptr && !change.before->text().empty() && !change.text().empty();
    if (keeps_item || !IsInContainer(field.name)) return;
    const std::string container = field.name.substr(0, field.name.rfind('[') + 1);
    for (auto& [name, other] : fields_) {
      if (name.starts_with(container)) other.is_local = true;
    }
  }

  // Such as a random seed, which differs before any entry.
  void ExcludeIdentities(const FieldHistory& history) {
    std::map<std::string, State> first_states;  // by group
    std::set<NodeId> booted;
    for (const Step& step : history.steps()) {
      if (!booted.insert(step.node).second) continue;
      for (const Change& change : step.changes) {
        if (!change.write->is_initial) continue;
        const Change* const first = first_states[history.GroupOf(step.node)]
                                        .try_emplace(change.path, &change)
                                        .first->second;
        if (first->text() != change.text()) FieldAt(change.path).is_local = true;
      }
    }
  }

  std::map<std::string, Field> fields_;
  std::unordered_map<const char*, Field*> by_path_;
  std::set<std::string> tables_;
};

class ReplicaComparison {
 public:
  explicit ReplicaComparison(const FieldHistory& history) : history_(history), fields_(history) {
    has_relay_ = std::ranges::any_of(history.changes(), [this](const Change* change) {
      const Step& step = *change->step;
      const bool is_relayed =
          step.kind == Step::Kind::kEntry && change->write->fiber != step.begin->trigger.name;
      return is_relayed && change->is_applied && fields_.Contains(*change);
    });
  }

  // Equal states have equal sums, so only few states have to be built.
  Finding FindFirst(Nanos until) {
    int tries_left = 50;
    std::map<NodeId, uint64_t> sums;
    std::map<std::pair<std::string, int64_t>, std::pair<const Step*, uint64_t>>
        first_at;  // by group and index
    for (const Step& step : history_.steps()) {
      if (step.at > until || tries_left == 0) break;
      uint64_t& sum = sums[step.node];
      sum = (step.kind == Step::Kind::kBoot ? 0 : sum) + ChangeOfSum(step);
      if (!IsComplete(step)) continue;
      const auto [first, its_sum] =
          first_at.try_emplace({history_.GroupOf(step.node), step.index}, &step, sum).first->second;
      if (sum == its_sum) continue;
      --tries_left;
      const Paths paths = LastingDifferences(*first, step);
      if (std::ranges::any_of(paths, IsInContainer)) return Describe(*first, step, paths);
    }
    return {};
  }

 private:
  using Paths = std::vector<std::string_view>;

  bool IsComplete(const Step& step) const {
    const bool has_moved_on = step.next != nullptr && !has_relay_;
    return step.index >= 0 && (step.was_idle() || has_moved_on);
  }

  // Leaves out single numbers, which are often local, such as the index of the last snapshot.
  uint64_t ChangeOfSum(const Step& step) {
    const auto hash_of = [](const Change* change) -> uint64_t {
      constexpr std::hash<std::string_view> kHash;
      return ContentOf(change).empty() ? 0 : (kHash(change->path) | 1) * kHash(ContentOf(change));
    };
    uint64_t sum = 0;
    for (const Change& change : step.changes) {
      if (IsInContainer(change.path) && fields_.Contains(change))
        sum += hash_of(&change) - hash_of(change.before);
    }
    return sum;
  }

  Paths Differences(const Step& one, const Step& other) {
    const State ones = StateAfter(one), others = StateAfter(other);
    State both = ones;
    both.insert(others.begin(), others.end());
    Paths paths;
    for (const auto& [path, change] : both) {
      if (fields_.Contains(*change) &&
          ContentOf(Lookup(ones, path)) != ContentOf(Lookup(others, path)))
        paths.push_back(path);
    }
    return paths;
  }

  // The differences at the next index that both servers complete.
  Paths LaterDifferences(const Step* one, const Step* other) {
    for (one = one->next, other = other->next; one != nullptr && other != nullptr;) {
      if (one->index < other->index || !IsComplete(*one)) {
        one = one->next;
      } else if (other->index < one->index || !IsComplete(*other)) {
        other = other->next;
      } else {
        return Differences(*one, *other);
      }
    }
    return {};
  }

  // A number such as lastApplied may be 0 until the first entry after a restart, and a relay may lag behind.
  Paths LastingDifferences(const Step& one, const Step& other) {
    const Paths later = LaterDifferences(&one, &other);
    Paths paths = Differences(one, other);
    std::erase_if(paths, [&](std::string_view path) {
      return (has_relay_ || !IsInContainer(path)) && !std::ranges::binary_search(later, path);
    });
    std::ranges::stable_sort(paths, {}, [](std::string_view path) {
      return std::pair(!IsInContainer(path), SubscriptsOf(path).size());
    });
    return paths;
  }

  // Marks the event that has given the leaf its value, or else the one after which the leaf is missing.
  static SelectedEvent SelectionOf(const Step& step, std::string_view path) {
    const Change* const change = Lookup(StateAfter(step), path);
    if (change != nullptr && (step.kind == Step::Kind::kEntry || change->step == &step))
      return change->AsSelectedEvent();
    // A boot then shows the container that should have had the leaf.
    for (const sim::variables::Write* const write : step.begin->writes) {
      if (write->is_initial && path.starts_with(write->path)) return SelectedEvent::Of(*write);
    }
    return {step.begin};
  }

  static std::string DescribeSide(const Step& step, std::string_view path) {
    const Change* const change = Lookup(StateAfter(step), path);
    const bool has_value = change != nullptr && !change->text().empty();
    const char* const after = step.kind == Step::Kind::kBoot       ? " after its restart"
                              : step.kind == Step::Kind::kSnapshot ? " after the leader's snapshot"
                                                                   : "";
    return absl::StrFormat("%s on n%d%s", has_value ? change->text() : "missing", step.node, after);
  }

  Finding Describe(const Step& first, const Step& second, const Paths& paths) {
    const std::string_view path = paths.front();
    Finding finding = {
        .facts = {absl::StrFormat("At index %d, %s is %s, but %s.", first.index, ShortPath(path),
                                  DescribeSide(first, path), DescribeSide(second, path))},
        .marks = {SelectionOf(second, path), SelectionOf(first, path)}};
    const bool is_after_entries =
        first.kind == Step::Kind::kEntry && second.kind == Step::Kind::kEntry;
    finding.hint =
        (is_after_entries ? kvraft_guesses::kLocalEffect : kvraft_guesses::kWrongSnapshot).Text();
    return finding;
  }

  const FieldHistory& history_;
  ReplicatedFields fields_;
  bool has_relay_ = false;  // one fiber receives the entries, and another one executes them
};

}  // namespace

Finding CompareReplicas(const FieldHistory& history, Nanos until) {
  return ReplicaComparison(history).FindFirst(until);
}

}  // namespace tests::service
