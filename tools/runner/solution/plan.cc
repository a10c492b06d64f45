// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/plan.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "runner/solution/backups.h"
#include "runner/solution/skeletons.h"
#include "runner/solution/tokens.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

using Role = LinkSource::Role;
using LinkSources = std::vector<LinkSource>;

// Each lab has its own limits. The files outside of the labs' folders count as one more lab.
std::string ExceededLimitOf(const std::set<std::string>& files, const PlanInput& input) {
  struct Size {
    int64_t files = 0;
    int64_t bytes = 0;
  };
  std::map<std::string, Size> sizes;
  for (const std::string& path : files) {
    Size& size = sizes[IsStudents(input.source_set, path) ? TopFolderOf(path) : ""];
    ++size.files;
    size.bytes += std::ssize(input.texts.at(path));
  }
  for (const auto& [folder, size] : sizes) {
    std::string exceeded = ExceededLimit(folder, size.files, size.bytes);
    if (!exceeded.empty()) return exceeded;
  }
  return "";
}

using SignsBySource = std::map<std::string, BackupSigns>;

// The name of a listed source is beyond suspicion.
SignsBySource SignsOfSources(const PlanInput& input) {
  SignsBySource signs;
  for (const auto& [path, text] : input.texts) {
    if (!IsSource(path)) continue;
    signs[path] = input.added.contains(path) ? BackupSignsOf(path, input.texts) : BackupSigns();
  }
  return signs;
}

// The student's sources that may be linked, in the order of their paths.
std::vector<std::string> SourcesToTry(const PlanInput& input, const SignsBySource& signs) {
  std::set<std::string> paths;
  for (const auto& [path, text] : input.texts) paths.insert(path);
  std::vector<std::string> sources;
  for (const LabFolder& lab : input.source_set.labs) {
    std::set<std::string> codes;
    std::vector<std::string> of_lab = SourcesAmong(paths, lab);
    if (input.is_local) Sort(of_lab, {}, [&](const auto& it) { return signs.at(it); });
    for (const std::string& path : of_lab) {
      // An exact copy of an added source is no rival of it.
      const bool is_copy =
          input.added.contains(path) && !codes.insert(BareCode(input.texts.at(path))).second;
      if (!is_copy) sources.push_back(path);
    }
  }
  Sort(sources);
  return sources;
}

class Planner {
 public:
  Planner(const PlanInput& input, SolutionCompiler* compiler)
      : input_(input),
        compiler_(compiler),
        signs_(SignsOfSources(input)),
        sources_(SourcesToTry(input, signs_)) {
    for (const Texts* texts : {&input.texts, &input.stand_ins}) {
      for (const auto& [path, text] : *texts) outlines_[path] = OutlineOf(text);
    }
  }

  absl::StatusOr<Plan> Build() {
    RETURN_IF_ERROR(Choose());
    RETURN_IF_ERROR(FindFiles());
    if (plan_.linking.ok) RETURN_IF_ERROR(FindReplacedSources());
    RETURN_IF_ERROR(plan_.linking.ok ? Link() : Explain());
    return std::move(plan_);
  }

 private:
  // Returns the path by which the linking knows the unit.
  std::string Register(const Unit& unit) {
    std::string path = unit[0];
    if (unit.size() > 1) path = absl::StrCat(TopFolderOf(path), ".unit", plan_.units.size());
    plan_.units[path] = unit;
    return path;
  }

  Role RoleOf(const std::string& source) const {
    if (input_.added.contains(source)) return Role::kAdded;
    return input_.untouched.contains(source) ? Role::kUntouched : Role::kListed;
  }

  LinkSources EachAlone() {
    LinkSources sources;
    for (const Unit& unit : input_.reference) sources.push_back({Register(unit), Role::kGiven});
    for (const auto& path : input_.source_set.sources)
      sources.push_back({Register({path}), Role::kGiven});
    for (const auto& path : sources_) {
      sources.push_back(
          {Register({path}), RoleOf(path), input_.is_local ? signs_.at(path) : BackupSigns()});
    }
    for (const auto& [path, text] : input_.stand_ins) {
      if (IsSource(path)) sources.push_back({Register({path}), Role::kStandIn});
    }
    return sources;
  }

  // A unit is linked whole. So a source joins one only if it defines members of a class, as hardly any
  // stray file does. An untouched source stays alone if an added source may replace its stubs.
  std::vector<Unit> FindJoinable() const {
    const bool has_added = std::ranges::any_of(
        sources_, [&](const std::string& path) { return RoleOf(path) == Role::kAdded; });
    std::vector<std::string> sources;
    for (const std::string& path : sources_) {
      const bool may_lose = has_added && RoleOf(path) == Role::kUntouched;
      if (outlines_.at(path).defines_members && !may_lose) sources.push_back(path);
    }
    return FindUnits(sources, outlines_);
  }

  absl::Status Announce(const std::vector<Unit>& units) {
    std::vector<Unit> all = units;
    for (const auto* paths : {&input_.source_set.sources, &sources_}) {
      for (const std::string& path : *paths) {
        const auto has_it = [&](const Unit& unit) { return std::ranges::count(unit, path) > 0; };
        if (std::ranges::none_of(units, has_it)) all.push_back({path});
      }
    }
    return compiler_->Announce(all);
  }

  absl::Status Choose() {
    const LinkSources alone = EachAlone();
    const std::vector<Unit> units = FindJoinable();
    RETURN_IF_ERROR(Announce(units));
    LinkSources joined = alone;
    for (const Unit& unit : units) {
      if (absl::Status status = Join(unit, &joined); !status.ok() || has_stopped_) return status;
    }
    RETURN_IF_ERROR(ChooseAmong(joined));
    // A unit may have hidden a rival, or may have brought in a stray source with needs of its own.
    const bool may_have_strays = !input_.added.empty() || !input_.untouched.empty();
    const bool has_rivals =
        !plan_.linking.clashes.empty() || (input_.is_local && !FindRivals().empty());
    const bool suspects_units = has_rivals || (!plan_.linking.ok && may_have_strays);
    if (units.empty() || has_stopped_ || !suspects_units) return absl::OkStatus();
    return ChooseAmong(alone);
  }

  // Replaces the sources by their unit. They are also linked whole if only each alone compiles, because
  // a compiler with several jobs divides a unit, and would not notice that.
  absl::Status Join(const Unit& unit, LinkSources* sources) {
    ASSIGN_OR_RETURN(const Compilation compiled, compiler_->Compile(unit));
    const auto is_member = [&](const auto& it) { return std::ranges::count(unit, it.path) > 0; };
    if (compiled.ok()) {
      std::erase_if(*sources, is_member);
      sources->push_back({Register(unit), Role::kListed});
      return absl::OkStatus();
    }
    if (!compiled.broken.empty()) {
      ASSIGN_OR_RETURN(const Compilation alone, compiler_->Compile({compiled.broken}));
      if (!alone.ok()) NoteError(compiled.broken);
    }
    for (LinkSource& source : *sources) {
      if (is_member(source)) source.role = Role::kListed;
    }
    return absl::OkStatus();
  }

  void NoteError(const std::string& source) {
    const bool is_listed = input_.texts.contains(source) && RoleOf(source) == Role::kListed;
    if (!input_.is_local || !is_listed) return;
    plan_.linking = {.broken = {{source, Role::kListed}}};
    has_stopped_ = true;
  }

  absl::Status ChooseAmong(const LinkSources& sources) {
    const auto symbols_of = [&](const std::string& path) -> absl::StatusOr<std::optional<Symbols>> {
      if (has_stopped_) return std::nullopt;
      ASSIGN_OR_RETURN(const Compilation compiled, compiler_->Compile(plan_.units.at(path)));
      if (compiled.ok()) return ParseSymbols(compiled.symbols, input_.source_set.folders);
      NoteError(path);
      return std::nullopt;
    };
    absl::StatusOr<Linking> linking = ChooseSources(sources, symbols_of);
    if (!linking.ok() || has_stopped_) return linking.status();
    plan_.linking = *std::move(linking);
    // From here on, a source has its own role again.
    for (LinkSource& source : plan_.linking.broken) {
      if (source.role == Role::kListed) source.role = RoleOf(source.path);
    }
    return absl::OkStatus();
  }

  std::set<std::string> LinkedSources() const {
    std::set<std::string> linked;
    for (const Unit& unit : plan_.LinkedUnits()) linked.insert(unit.begin(), unit.end());
    return linked;
  }

  // Returns each unlinked source that has a linked version and may be the real one, with that version.
  std::map<std::string, std::string> FindRivals() const {
    const std::set<std::string> linked = LinkedSources();
    std::map<std::string, std::string> rivals;
    for (const std::string& source : sources_) {
      if (linked.contains(source) || RoleOf(source) == Role::kUntouched) continue;
      for (const std::string& other : sources_) {
        if (!linked.contains(other) || TopFolderOf(other) != TopFolderOf(source)) continue;
        if (RoleOf(other) < RoleOf(source)) continue;
        if (!IsOtherVersion(other, outlines_.at(other), source, input_.texts)) continue;
        const bool is_peer = RoleOf(other) == RoleOf(source);
        if (!is_peer || !IsClearlyBackup(source, other, input_.texts)) rivals[source] = other;
      }
    }
    return rivals;
  }

  absl::Status FindReplacedSources() {
    for (const auto& [source, other] : FindRivals()) {
      if (plan_.files.contains(source)) continue;  // another source includes it
      ASSIGN_OR_RETURN(const Compilation compiled, compiler_->Compile({source}));
      if (compiled.ok()) continue;
      plan_.replaced[source] = other;
      if (input_.is_local) plan_.linking = {.broken = {{source, RoleOf(source)}}};
    }
    return absl::OkStatus();
  }

  absl::Status FindFiles() {
    for (const Unit& unit : plan_.LinkedUnits()) {
      if (std::ranges::count(input_.reference, unit) > 0) continue;
      ASSIGN_OR_RETURN(const Compilation compiled, compiler_->Compile(unit));
      std::ranges::copy_if(compiled.read, std::inserter(plan_.files, plan_.files.end()),
                           [&](const std::string& path) { return input_.texts.contains(path); });
    }
    std::ranges::set_difference(sources_, LinkedSources(), std::back_inserter(plan_.unlinked));
    plan_.exceeded_limit = ExceededLimitOf(plan_.files, input_);
    const std::set<std::string> read = plan_.files;
    for (const auto& [path, text] : input_.texts) {
      if (!read.contains(path) && IsNeededUnread(path, read)) plan_.files.insert(path);
    }
    return absl::OkStatus();
  }

  // The compiler does not list a file that __has_include has found. Nor does g++ list an included file whose
  // text it has already read under `#pragma once`.
  bool IsNeededUnread(const std::string& path, const std::set<std::string>& read) const {
    const auto has_same_text = [&](const auto& it) {
      return input_.texts.at(it) == input_.texts.at(path);
    };
    const bool is_twin = !IsSource(path) && std::ranges::any_of(read, has_same_text);
    return std::ranges::any_of(read, [&](const std::string& includer) {
      const auto names_it = [&](const std::string& name) {
        return std::ranges::count(PlacesOfInclude(includer, name, input_.source_set.folders),
                                  path) > 0;
      };
      const Outline& outline = outlines_.at(includer);
      if (std::ranges::any_of(outline.probes, names_it)) return true;
      return is_twin &&
             (outline.has_computed_include || std::ranges::any_of(outline.includes, names_it));
    });
  }

  // An added source may be a stray one. Its error is the cause if it has a header, or mentions a missing function.
  bool IsCause(const LinkSource& broken) const {
    if (broken.role != Role::kAdded || plan_.linking.missing.empty()) return true;
    if (!signs_.at(broken.path).lacks_header) return true;
    constexpr size_t kMostLooks = 3;  // each starts a process
    for (size_t i = 0; i < std::min(plan_.linking.missing.size(), kMostLooks); ++i) {
      const std::string name = compiler_->Demangle(plan_.linking.missing[i]);
      // "Get" for "kvserver::Store::Get(int)", and "Store" for "vtable for kvserver::Store".
      const std::string head = name.substr(0, name.find_first_of("[(<="));
      const std::string word = head.substr(head.find_last_of(": ") + 1);
      if (absl::StrContains(input_.texts.at(broken.path), word)) return true;
    }
    return false;
  }

  absl::Status Explain() {
    if (const LinkSources& broken = plan_.linking.broken; !broken.empty()) {
      const auto cause = std::ranges::find_if(broken, [&](const auto& it) { return IsCause(it); });
      const LinkSource& source = cause == broken.end() ? broken[0] : *cause;
      ASSIGN_OR_RETURN(const Compilation compiled, compiler_->Compile(plan_.UnitOf(source)));
      plan_.broken = source.path;
      plan_.failed = compiled;
      plan_.problems.push_back(
          {absl::StrCat("the compiler of ", source.path, " ", compiled.failure)});
      if (cause != broken.end()) return absl::OkStatus();
    }
    const auto demangle = [&](const std::string& name) { return compiler_->Demangle(name); };
    plan_.problems.push_back(
        {.text = PlainText(WhyNotLinked(plan_.linking, demangle)), .is_of_linking = true});
    return absl::OkStatus();
  }

  absl::Status Link() {
    if (absl::Status status = FindReplacement(); !status.ok() || !plan_.ok()) return status;
    const bool fills_gaps =
        std::ranges::count(plan_.linking.linked, Role::kStandIn, &LinkSource::role) > 0;
    ASSIGN_OR_RETURN(const Compilation linked, compiler_->Link(plan_.LinkedUnits(), fills_gaps));
    if (!linked.ok()) {
      plan_.failed = linked;
      plan_.problems.push_back({"the compiler of the shared object " + linked.failure});
    } else if (const auto symbol = FindUnloadableSymbol(linked.symbols, input_.node_host)) {
      plan_.problems.push_back({absl::StrCat(
          "the code needs ", PlainText(compiler_->Demangle(*symbol)),
          ", which is in no library of a server. A server may only link the standard library, "
          "zlib, and Abseil's containers, strings, time, status and random numbers")});
    }
    return absl::OkStatus();
  }

  absl::Status FindReplacement() {
    for (const LinkSource& source : plan_.linking.linked) {
      if (source.role == Role::kGiven || source.role == Role::kStandIn) continue;
      ASSIGN_OR_RETURN(const Compilation compiled, compiler_->Compile(plan_.UnitOf(source)));
      const Symbols symbols = ParseSymbols(compiled.symbols, input_.source_set.folders);
      const std::optional<std::string> symbol = FindReplacedSymbol(symbols, input_.node_host);
      if (!symbol.has_value()) continue;
      plan_.problems.push_back(
          {absl::StrCat("the code of ", absl::StrJoin(plan_.UnitOf(source), " or "), " defines ",
                        PlainText(compiler_->Demangle(*symbol)), ", as Raftlab does")});
      break;
    }
    return absl::OkStatus();
  }

  const PlanInput& input_;
  SolutionCompiler* const compiler_;
  const SignsBySource signs_;
  const std::vector<std::string> sources_;
  Outlines outlines_;
  Plan plan_;
  bool has_stopped_ = false;  // at an error in a listed source
};

}  // namespace

PlanInput ReadPlanInput(SourceTree* tree, const SourceSet& source_set,
                        const std::string& framework) {
  PlanInput input = {.source_set = source_set, .is_local = true};
  const std::vector<std::string> given = GivenFiles(source_set, framework);
  std::vector<std::string> listed;
  for (const LabFolder& lab : source_set.labs) {
    input.texts.merge(GatherFiles(tree, lab, source_set.folders, {given.begin(), given.end()}));
    listed.insert(listed.end(), lab.listed.begin(), lab.listed.end());
  }
  for (const auto& [path, text] : input.texts) {
    if (std::ranges::count(listed, path) == 0) input.added.insert(path);
  }
  input.untouched = FindUntouched(input.texts, listed, framework);
  return input;
}

std::vector<Unit> Plan::LinkedUnits() const {
  std::vector<Unit> linked;
  linked.reserve(linking.linked.size());
  for (const LinkSource& source : linking.linked) linked.push_back(UnitOf(source));
  return linked;
}

absl::StatusOr<Plan> BuildSolution(const PlanInput& input, SolutionCompiler* compiler) {
  return Planner(input, compiler).Build();
}

}  // namespace runner
