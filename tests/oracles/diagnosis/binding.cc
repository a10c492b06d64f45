// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/binding.h"

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

namespace tests::diagnosis::writes {
namespace {

using Paths = std::vector<Path>;
using NameParts = std::initializer_list<std::string_view>;

bool NameIs(Path path, NameParts names) { return std::ranges::count(names, PlainName(path)) > 0; }

bool NameHas(Path path, NameParts parts) {
  const std::string name = PlainName(path);
  return std::ranges::any_of(parts, [&name](auto part) { return name.find(part) != name.npos; });
}

bool IsNameOfTerm(Path path) {
  return NameIs(path, {"term", "currentterm", "currterm", "curterm"});
}
bool IsNameOfVote(Path path) { return NameIs(path, {"vote", "voted", "votedfor"}); }

// The only one of these paths, or else the only one with the right name.
Path OnlyOne(Paths paths, absl::FunctionRef<bool(Path)> has_name) {
  if (paths.size() > 1) std::erase_if(paths, [&](Path path) { return !has_name(path); });
  return paths.size() == 1 ? paths.front() : Path();
}

// Those paths that share the innermost struct with `neighbour`. Copies of a variable lie elsewhere.
Paths Nearest(Paths paths, Path neighbour) {
  const auto shared_structs = [neighbour](Path path) {
    return std::count(path.begin(), std::ranges::mismatch(path, neighbour).in1, '.');
  };
  ptrdiff_t most = 0;
  for (const Path path : paths) most = std::max(most, shared_structs(path));
  std::erase_if(paths, [&](Path path) { return shared_structs(path) < most; });
  return paths;
}

// Each distinct fact counts once, or else idle heartbeats would outvote all other messages.
class Ballot {
 public:
  using Fact = std::tuple<NodeId, int64_t, int64_t>;

  void See(const Fact& fact, const Fields& fields,
           absl::FunctionRef<bool(Path, const Field&)> fits) {
    constexpr int kEnoughLooks = 8;
    Looks& looks = facts_[fact];
    if (looks.all == kEnoughLooks) return;
    ++looks.all;
    for (const auto& [path, field] : fields) {
      if (fits(path, field)) ++looks.fitting[path];
    }
  }

  // A wrong server misses some facts, so the winner need not fit all.
  Paths Best() const {
    constexpr double kLeastShare = 0.45;
    constexpr double kTie = 0.1;
    std::map<Path, double> shares;
    double best = 0;
    for (const auto& [fact, looks] : facts_) {
      for (const auto& [path, count] : looks.fitting) {
        shares[path] += static_cast<double>(count) / looks.all / static_cast<double>(facts_.size());
        best = std::max(best, shares[path]);
      }
    }
    Paths paths;
    for (const auto& [path, share] : shares) {
      if (share >= std::max(kLeastShare, best - kTie)) paths.push_back(path);
    }
    return paths;
  }

 private:
  struct Looks {
    int all = 0;
    std::map<Path, int> fitting;
  };
  std::map<Fact, Looks> facts_;
};

// How often a field has had each value, on leaders and on other servers.
struct RoleValues {
  std::map<std::string_view, int> of_leaders;
  std::map<std::string_view, int> of_others;
};

// Collects the evidence of one walk.
class Binder {
 public:
  void OnStep(const Step& step, const Fields& fields) {
    if (first_boot_.empty()) first_boot_ = fields;
    std::set<Path> written;
    for (const Write& write : step.writes) written.insert(write.path);
    for (const Path path : written) {
      const std::optional<int64_t> now = NumberIn(fields, path);
      const std::optional<int64_t> first = NumberIn(first_boot_, path);
      const bool is_snapshot_index =
          now && first && (now == first || snapshots_[step.node].contains(*now - *first));
      if (!is_snapshot_index) no_bases_.insert(path);
    }
    if (!step.is_boot) steps_.insert(std::move(written));
  }

  void OnEvent(const Event& event, const Fields& fields) {
    using Kind = Event::Kind;
    if (event.kind == Kind::kEmptyDisk) snapshots_.erase(event.node);
    if (event.kind == Kind::kSnapshot) snapshots_[event.node].insert(event.index);
    if (event.kind == Kind::kSave && event.has_snapshot) snapshots_[event.node].insert(0);
    if (event.kind == Kind::kArrived && event.request->rpc == Request::kSnapshot)
      snapshots_[event.node].insert(event.request->previous.index);
    if (fields.empty()) return;
    if (event.kind == Kind::kTook) SeeEntry(event.node, {event.index, event.term}, fields);
    if (event.kind == Kind::kSent || event.kind == Kind::kAnswered) SeeMessage(event, fields);
  }

  Binding Result(bool has_service) const {
    Binding bound;
    bound.term = OnlyOne(terms_.Best(), IsNameOfTerm);
    Paths votes = votes_.Best();
    std::erase(votes, bound.term);
    bound.vote = OnlyOne(votes, IsNameOfVote);
    BindRole(&bound);
    bound.log = OnlyOne(logs_.Best(), [](Path path) { return NameHas(path, {"log", "entries"}); });
    if (bound.log.empty()) return bound;
    bound.dummies = first_boot_.at(bound.log).items.size();
    if (!has_service) BindSnapshot(&bound);
    return bound;
  }

 private:
  // --- Facts. ---

  void SeeMessage(const Event& event, const Fields& fields) {
    const Request& request = *event.request;
    const bool sends = event.kind == Event::Kind::kSent;
    const auto see_number = [&](Ballot* ballot, int64_t wanted) {
      ballot->See({event.node, sends, wanted}, fields,
                  [wanted](Path, const Field& field) { return field.number == wanted; });
    };
    see_number(&terms_, sends ? request.term : event.reply.term);
    if (!sends && !event.reply.yes) return;
    if (request.rpc == Request::kVote) see_number(&votes_, request.from);
    SeeRole(event.node, request.term, sends && request.rpc != Request::kVote, fields);
    if (!request.terms.empty())
      SeeEntry(event.node, {request.through(), request.terms.back()}, fields);
  }

  void SeeRole(NodeId node, int64_t term, bool leads, const Fields& fields) {
    if (!seen_roles_.emplace(node, term, leads).second) return;
    ++(leads ? leader_looks_ : other_looks_);
    for (const auto& [path, field] : fields) {
      RoleValues& values = roles_[path];
      ++(leads ? values.of_leaders : values.of_others)[field.text];
    }
  }

  // After a snapshot, the place of an index is unknown.
  void SeeEntry(NodeId node, Position entry, const Fields& fields) {
    if (!snapshots_[node].empty() || entry.index < 1) return;
    logs_.See({node, entry.index, entry.term}, fields, [&](Path path, const Field& field) {
      const auto first = first_boot_.find(path);
      if (first == first_boot_.end() || first->second.items.size() > 1) return false;
      const size_t place = first->second.items.size() + static_cast<size_t>(entry.index) - 1;
      return place < field.items.size() && field.items[place]->term == entry.term;
    });
  }

  // --- Conclusions. ---

  // The value that nearly all leaders have in this field, and hardly any other server. Empty if there is none.
  std::string_view ValueOfLeaders(Path path) const {
    constexpr double kNearlyAll = 0.8;
    const auto first = first_boot_.find(path);
    if (first == first_boot_.end() || other_looks_ == 0) return "";
    const RoleValues& values = roles_.at(path);
    for (const auto& [value, count] : values.of_leaders) {
      const int others = values.of_others.contains(value) ? values.of_others.at(value) : 0;
      const bool tells =
          count >= kNearlyAll * leader_looks_ && others <= (1 - kNearlyAll) * other_looks_;
      if (tells && value != first->second.text) return value;
    }
    return "";
  }

  // Many flags and counters differ on a leader. So here the field or its value must have a telling name, too.
  void BindRole(Binding* bound) const {
    const auto is_role = [](Path path) {
      return NameIs(path, {"role", "state", "status", "mode", "isleader", "leading"});
    };
    Paths paths;
    for (const auto& [path, values] : roles_) {
      const std::string_view value = ValueOfLeaders(path);
      if (!value.empty() && (is_role(path) || NameHas(value, {"leader"}))) paths.push_back(path);
    }
    bound->role = OnlyOne(paths, is_role);
    if (!bound->role.empty()) bound->leader = ValueOfLeaders(bound->role);
  }

  bool IsEverWritten(Path path, absl::FunctionRef<bool(const std::set<Path>&)> in_step) const {
    return std::ranges::any_of(steps_,
                               [&](auto& step) { return step.contains(path) && in_step(step); });
  }

  // The base takes only the indices of snapshots, and changes together with the log. Its term changes only
  // together with the base, or never if the student has forgotten it.
  void BindSnapshot(Binding* bound) const {
    const auto has_log = [bound](const std::set<Path>& step) { return step.contains(bound->log); };
    Paths bases;
    for (const auto& [path, field] : first_boot_) {
      if (!no_bases_.contains(path) && IsEverWritten(path, has_log)) bases.push_back(path);
    }
    bound->base = OnlyOne(Nearest(bases, bound->log), [](Path path) {
      return NameHas(path, {"snap", "incl", "base", "offset", "first", "start", "compact"});
    });
    if (bound->base.empty()) return;
    bound->empty_base = NumberIn(first_boot_, bound->base).value_or(0);

    const auto has_base = [bound](const std::set<Path>& step) {
      return step.contains(bound->base);
    };
    const auto is_of_snapshot = [](Path path) { return NameHas(path, {"snap", "incl", "base"}); };
    Paths terms;
    for (const auto& [path, field] : first_boot_) {
      const bool is_other_term = field.number && path != bound->term && NameHas(path, {"term"});
      if (!is_other_term || IsEverWritten(path, std::not_fn(has_base))) continue;
      if (is_of_snapshot(path) || IsEverWritten(path, has_base)) terms.push_back(path);
    }
    bound->base_term = OnlyOne(Nearest(terms, bound->base), is_of_snapshot);
  }

  Fields first_boot_;
  Ballot terms_;
  Ballot votes_;
  Ballot logs_;
  std::set<std::tuple<NodeId, int64_t, bool>> seen_roles_;
  std::map<Path, RoleValues> roles_;
  int leader_looks_ = 0;
  int other_looks_ = 0;
  std::map<NodeId, std::set<int64_t>> snapshots_;  // their last indices; 0 for an unknown one
  std::set<Path> no_bases_;                        // they have had another value than such an index
  std::set<std::set<Path>> steps_;                 // the fields that one step has written together
};

}  // namespace

std::optional<Variable> Binding::VariableAt(Path path) const {
  using enum Variable;
  const std::pair<Path, Variable> by_value[] = {{term, kTerm}, {vote, kVote}, {role, kRole},
                                                {log, kLog},   {base, kLog},  {base_term, kLog}};
  for (const auto& [field, variable] : by_value) {
    if (!field.empty() && path.substr(0, path.find('[')) == field) return variable;
  }
  // A very wrong server may fit too few facts.
  if (term.empty() && IsNameOfTerm(path)) return kTerm;
  if (vote.empty() && IsNameOfVote(path)) return kVote;
  return std::nullopt;
}

std::string Binding::ToString() const {
  const std::pair<const char*, Path> variables[] = {{"term", term}, {"vote", vote},
                                                    {"role", role}, {"log", log},
                                                    {"base", base}, {"base_term", base_term}};
  std::string text;
  for (const auto& [name, path] : variables) {
    if (!path.empty()) text.append(text.empty() ? "" : " ").append(name).append("=").append(path);
  }
  return text;
}

Binding Bind(FieldWalk& walk, bool has_service) {
  Binder binder;
  walk.Run([&](const Step& step, const Fields& fields) { binder.OnStep(step, fields); },
           [&](const Event& event, const Fields& fields) { binder.OnEvent(event, fields); });
  return binder.Result(has_service);
}

}  // namespace tests::diagnosis::writes
