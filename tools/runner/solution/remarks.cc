// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/remarks.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "runner/solution/backups.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

// "raft/a.h", or "raft/a.h and 2 more files".
std::string FirstOfFiles(const std::vector<std::string>& paths) {
  const std::string first = PlainText(paths[0]);
  if (paths.size() == 1) return first;
  return absl::StrCat(first, " and ", Plural(std::ssize(paths) - 1, "more file"));
}

// "raft::Raft::RequestVote()": the parameters would not fit into a line.
std::string ShortName(const LocalBuild& build, const std::string& symbol) {
  const std::string name = build.compiler->Demangle(symbol);
  const size_t end = name.find_first_of("[(");
  return PlainText(end == name.npos ? name : name.substr(0, end) + "()");
}

// `outcome` follows if the definitions really are in two places.
std::string TwoDefinitions(const LocalBuild& build, const std::string& symbol, const Unit& winner,
                           const Unit& loser, const std::string& outcome) {
  const std::string first = build.compiler->PlaceOfSymbol(symbol, winner);
  const std::string second = build.compiler->PlaceOfSymbol(symbol, loser);
  const std::string name = ShortName(build, symbol);
  if (first != second) {
    return PlainText(
        absl::StrCat(name, " has two definitions, at ", first, " and at ", second, ". ", outcome));
  }
  const char* const advice = IsSource(first.substr(0, first.rfind(':')))
                                 ? "another source includes that file. Include a header instead."
                                 : "several sources include that header. Write `inline` before the "
                                   "definition, or move it into one source.";
  return PlainText(absl::StrCat(name, " is defined at ", first, ", and ", advice));
}

// An unlinked source may clash with nothing, because it does not compile, or no longer defines the symbol that
// its backup does. An error is a sign of current work, even under a name such as store_v2.cc.
void AddSilentRivals(const LocalBuild& build, const std::string& source, bool compiles,
                     std::vector<std::string>* ties) {
  const Texts& texts = build.input.texts;
  for (const std::string& other : build.plan.files) {
    if (!IsSource(other) || !build.input.added.contains(other)) continue;
    const Outline outline = OutlineOf(texts.at(other));
    const bool is_rival = compiles ? SharesFunction(outline, texts.at(source)) &&
                                         !IsClearlyBackup(source, other, texts)
                                   : IsOtherVersion(other, outline, source, texts);
    if (!is_rival) continue;
    ties->push_back(PlainText(
        absl::StrCat(other, " was used, and not ", source, ", which ",
                     compiles ? "defines nothing that another file needs" : "does not compile",
                     ". If one is a backup, delete it.")));
  }
}

// The headers of the system and of the compiler, which the grader has, too.
bool IsSystemPlace(const std::string& place) {
  const std::string path = std::filesystem::path(place).lexically_normal();
  const std::string prefix = std::filesystem::path(CompilerPath()).parent_path().parent_path();
  const bool is_installed = path.starts_with("/usr/") || path.starts_with(prefix + "/");
  return is_installed && absl::StrContains(path, "/include");
}

// Sorts the files that the compiler has read by the reason for which a grader lacks them.
class ReadFiles {
 public:
  ReadFiles(const PlanInput& input, const DiskTree& tree, const std::string& framework,
            std::vector<std::string> our_folders)
      : input_(input), tree_(tree), framework_(framework), our_folders_(std::move(our_folders)) {
    const std::vector<std::string> given = GivenFiles(input.source_set, framework);
    given_.insert(given.begin(), given.end());
    our_folders_.push_back(framework);
  }

  // `name` is as in Compilation::read.
  void Add(const std::string& name) {
    if (input_.texts.contains(name) || !seen_.insert(name).second) return;
    const std::string place = name.starts_with('/') ? name : tree_.PlaceOf(name);
    const bool is_in_tree = !name.starts_with('/') && !IsInCachedFramework(place);
    if (is_in_tree && given_.contains(name)) {
      // A student's folder may have a copy of a given header, which the compiler finds first.
      // The folder of a moved lab, such as a skeleton, has none.
      const absl::StatusOr<std::string> copy = ReadTextFile(place);
      if (copy.ok() && copy != ReadTextFile(InTree(framework_, name)))
        missing_[kReplaced].push_back(name);
    } else if (const std::optional<std::string> ours = PathInFramework(place);
               ours.has_value() && !is_in_tree) {
      const bool is_generated = !std::filesystem::exists(InTree(framework_, *ours));
      if (!is_generated && !given_.contains(*ours)) missing_[kNotGiven].push_back(*ours);
    } else if (!IsSystemPlace(place) && !IsOfBuild(place)) {
      missing_[is_in_tree ? kUnreachable : kOutside].push_back(name);
    }
  }

  std::vector<std::string> Remarks() const {
    std::vector<std::string> remarks;
    for (const auto& [why, paths] : missing_) {
      remarks.push_back(absl::StrCat("A grader will not have ", FirstOfFiles(paths), ": ", why));
    }
    return remarks;
  }

 private:
  static constexpr char kOutside[] = "it is outside your folder. Copy it into your folder.";
  static constexpr char kNotGiven[] = "it is a part of Raftlab that no server may include.";
  static constexpr char kReplaced[] =
      "it has the name of a given file, and a grader uses Raftlab's version. Delete or rename it.";
  static constexpr char kUnreachable[] =
      "its #include has an absolute path or a macro, it hides a given header, or no archive can "
      "hold its name. Give it a plain name, and include it by a relative path.";

  std::optional<std::string> PathInFramework(const std::string& place) const {
    for (const std::string& folder : our_folders_) {
      if (auto path = DiskTree(folder).PathAt(place)) return path;
    }
    return std::nullopt;
  }

  // Without a writable home, the framework lies in a cache inside the student's folder.
  bool IsInCachedFramework(const std::string& place) const {
    return tree_.PathAt(framework_).has_value() && place.starts_with(framework_ + "/");
  }

  // In a handout, the build folder lies inside the student's tree.
  bool IsOfBuild(const std::string& place) const {
    return std::ranges::any_of(our_folders_, [&](const std::string& folder) {
      return folder != framework_ && place.starts_with(folder + "/");
    });
  }

  const PlanInput& input_;
  const DiskTree& tree_;
  const std::string framework_;
  std::vector<std::string> our_folders_;
  std::set<std::string> given_;
  std::set<std::string> seen_;
  std::map<std::string, std::vector<std::string>> missing_;  // by the reason
};

// Returns the reason if git would store no more than a link to the file.
std::string WhyOnlyLinked(const std::string& top, const std::string& file) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  for (fs::path path = file; !path.empty(); path = path.parent_path()) {
    if (fs::is_symlink(top / path, ignored)) return path.string() + " is a symbolic link";
    if (fs::exists(top / path / ".git", ignored)) return path.string() + " is another repository";
  }
  return "";
}

std::vector<std::string> IgnoredByGit(const std::string& top,
                                      const std::vector<std::string>& files) {
  ToolCommand command = {"git", "-C", top, "-c", "core.quotePath=false", "check-ignore", "--"};
  command.insert(command.end(), files.begin(), files.end());
  // Git also fails if it ignores none of the files, and outside of a repository.
  std::vector<std::string> ignored =
      absl::StrSplit(OutputOfTool(command).value_or(""), '\n', absl::SkipEmpty());
  std::erase_if(ignored, [&](const auto& line) { return std::ranges::count(files, line) == 0; });
  // A repository that ignores the whole folder is not the one that the student hands in.
  if (ignored.size() == files.size() && !std::filesystem::exists(top + "/.git")) ignored.clear();
  return ignored;
}

// " It is used at raft/raft.cc:12.", or nothing if the build's last problem is not a missing symbol.
std::string UseOfMissingSymbol(const LocalBuild& build) {
  const Plan& plan = build.plan;
  const std::vector<std::string>& missing = plan.linking.missing;
  if (plan.linking.ok || missing.empty() || plan.has_only_compiler_error()) return "";
  for (const auto* object : build.compiler->ObjectsOf(plan.LinkedUnits())) {
    if (object == nullptr || !absl::StrContains(object->compilation.symbols, missing[0] + " U"))
      continue;
    return absl::StrCat(missing.size() == 1 ? " It" : " The first one", " is used at ",
                        PlainText(build.compiler->PlaceInObject(missing[0], *object)), ".");
  }
  return "";
}

}  // namespace

absl::StatusOr<UnlinkedSources> LookAtUnlinked(const LocalBuild& build) {
  std::map<std::string, Unit> owners;  // by symbol
  for (const Unit& unit : build.plan.LinkedUnits()) {
    ASSIGN_OR_RETURN(const Compilation compiled, build.compiler->Compile(unit));
    for (const std::string& symbol : UniqueSymbolsOf(compiled.symbols)) owners[symbol] = unit;
  }
  UnlinkedSources unlinked;
  for (const std::string& source : build.plan.unlinked) {
    if (build.plan.files.contains(source)) continue;  // another source includes it
    ASSIGN_OR_RETURN(const Compilation compiled, build.compiler->Compile({source}));
    std::set<std::string> rivals = UniqueSymbolsOf(compiled.symbols);
    const bool is_program = rivals.erase("main") > 0;
    std::erase_if(rivals, [&](const std::string& symbol) { return !owners.contains(symbol); });
    if (!compiled.ok()) {
      unlinked.remarks.push_back(PlainText(source) +
                                 " does not compile. The other files build without it.");
      AddSilentRivals(build, source, /*compiles=*/false, &unlinked.ties);
    } else if (!rivals.empty()) {
      const std::string& symbol = *rivals.begin();
      const bool is_tie = std::ranges::any_of(build.plan.linking.clashes, [&](const Clash& it) {
        return it.loser.path == source && it.is_doubtful();
      });
      const std::string outcome =
          is_tie ? absl::StrCat(
                       absl::StrJoin(owners.at(symbol), ", "), " was used, and not ", source,
                       ". Delete the backup, because a grader that gets both files may use either.")
                 : absl::StrCat("The first one counts, and all of ", source, " is left out.");
      (is_tie ? unlinked.ties : unlinked.remarks)
          .push_back(TwoDefinitions(build, symbol, owners.at(symbol), {source}, outcome));
    } else if (!is_program) {
      unlinked.usable.push_back({source});
      if (build.input.added.contains(source))
        AddSilentRivals(build, source, /*compiles=*/true, &unlinked.ties);
    }
  }
  return unlinked;
}

std::string WhyNotBuilt(const LocalBuild& build) {
  const Plan& plan = build.plan;
  const auto clash = std::ranges::find_if(plan.linking.clashes, &Clash::is_needed);
  if (clash == plan.linking.clashes.end())
    return absl::StrCat(plan.problems.back().text, ".", UseOfMissingSymbol(build));
  return TwoDefinitions(build, clash->symbol, plan.UnitOf(clash->winner), plan.UnitOf(clash->loser),
                        "Your solution needs both files, so delete one of the definitions.");
}

std::vector<std::string> UncompiledSources(SourceTree* tree, const PlanInput& input) {
  std::vector<std::string> remarks;
  const auto add = [&](const std::string& path, const std::string& why) {
    remarks.push_back(PlainText(absl::StrCat(path, " is not part of your solution: ", why, ".")));
  };
  for (const LabFolder& lab : input.source_set.labs) {
    std::set<std::string> inside;
    for (const std::string& path : tree->FilesBelow(lab.name)) {
      inside.insert(path.substr(lab.name.size() + 1));
    }
    for (const std::string& path : inside) {
      if (!IsSource(path) || input.texts.contains(lab.name + "/" + path)) continue;
      if (std::ranges::count(lab.given, path) > 0 || path.starts_with('.')) continue;
      const std::string why = WhyNotOwn(path, inside, lab.name, lab.given);
      if (!why.empty()) add(lab.name + "/" + path, why);
    }
  }
  for (const auto& [path, text] : input.texts) {
    if (IsStudents(input.source_set, path)) continue;
    for (const std::string_view suffix : kSourceSuffixes) {
      const std::string source = std::filesystem::path(path).replace_extension(suffix);
      if (input.texts.contains(source) || !tree->Read(source).has_value()) continue;
      add(source,
          absl::StrCat("only the sources in ", input.source_set.folders[0], "/ are compiled"));
    }
  }
  return remarks;
}

absl::StatusOr<std::vector<std::string>> MissingAtGrader(
    const LocalBuild& build, const DiskTree& tree, const std::string& framework,
    const std::vector<std::string>& our_folders) {
  ReadFiles files(build.input, tree, framework, our_folders);
  for (const Unit& unit : build.plan.LinkedUnits()) {
    ASSIGN_OR_RETURN(const Compilation compiled, build.compiler->Compile(unit));
    for (const std::string& name : compiled.read) files.Add(name);
  }
  std::vector<std::string> remarks = files.Remarks();
  if (!build.plan.exceeded_limit.empty()) {
    remarks.push_back(
        absl::StrCat("A grader will reject your solution: ", build.plan.exceeded_limit, "."));
  }
  return remarks;
}

std::vector<std::string> MissingInGit(const std::string& top,
                                      const std::vector<std::string>& files) {
  std::map<std::string, std::vector<std::string>> missing;  // by the reason
  std::vector<std::string> plain;
  for (const std::string& file : files) {
    const std::string why = WhyOnlyLinked(top, file);
    (why.empty() ? plain : missing[why]).push_back(file);
  }
  for (const std::string& file : IgnoredByGit(top, plain))
    missing["git ignores it"].push_back(file);
  std::vector<std::string> remarks;
  remarks.reserve(missing.size());
  for (const auto& [why, paths] : missing) {
    remarks.push_back(absl::StrCat("No commit will have ", FirstOfFiles(paths), ", because ",
                                   PlainText(why),
                                   ". Only the zip of `./lab submit` is complete."));
  }
  return remarks;
}

}  // namespace runner
