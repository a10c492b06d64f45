// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/linking.h"

#include <algorithm>
#include <dlfcn.h>
#include <filesystem>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "runner/system/process.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

// A line of nm has a name, a letter for its type, and further fields. Any other line has the type '?'.
std::pair<std::string, char> NameAndType(absl::string_view line) {
  const size_t space = line.find(' ');
  if (space == line.npos || space + 1 == line.size()) return {"", '?'};
  const bool is_letter = space + 2 == line.size() || line[space + 2] == ' ';
  return {std::string(line.substr(0, space)), is_letter ? line[space + 1] : '?'};
}

bool IsUnique(char type) { return absl::StrContains("ABDGRST", type); }

// Does the symbol belong to the program that loads the servers, or to its libraries?
bool IsOfTheHost(const std::string& symbol, const std::vector<std::string>& folders) {
  for (const std::string& folder : folders) {
    if (absl::StrContains(symbol, absl::StrCat("N", folder.size(), folder))) return false;
  }
  if (dlsym(RTLD_DEFAULT, symbol.c_str()) != nullptr) return true;
  if (!symbol.starts_with("_Z")) return symbol.starts_with('_') || symbol.starts_with("Absl");
  // Capital letters come before the outermost name. Only the names of std begin with an S.
  size_t at = symbol.starts_with("_ZT") || symbol.starts_with("_ZG") ? 4 : 2;
  at = std::min(symbol.find_first_not_of("NKVROZ", at), symbol.size());
  const std::string_view name = std::string_view(symbol).substr(at);
  if (name.empty() || name[0] == 'S') return true;
  if (!absl::ascii_isdigit(name[0])) return symbol.starts_with("_ZT");  // or a free operator
  for (const char* owner : {"3sim", "6labgob", "6labrpc", "4absl", "5boost"}) {
    if (name.starts_with(owner)) return true;
  }
  return name.substr(std::min(name.find_first_not_of("0123456789"), name.size())).starts_with("__");
}

class SourceChooser {
 public:
  using Role = LinkSource::Role;

  SourceChooser(const std::vector<LinkSource>& sources, CompileSource compile)
      : sources_(sources), compile_(compile) {}

  absl::StatusOr<Linking> Choose() {
    RETURN_IF_ERROR(CompileAll(Role::kGiven));
    if (!result_.broken.empty()) return BlameAListedSource();
    RETURN_IF_ERROR(CompileAll(Role::kListed));
    // Among rivals, the more complete one wins.
    Sort(waiting_, {}, [](const Compiled& it) {
      return std::tuple(it.source.role, -std::ssize(it.symbols.unique));
    });
    LinkWaiting();
    // The sources in the lab's folder itself come first, because a subfolder may hold old copies, or the
    // examples of a library. Those of each kind are compiled together, so that rivals are noticed.
    absl::Status status;
    for (const bool is_in_subfolder : {false, true}) {
      if (missing_.empty()) break;
      for (const LinkSource& source : sources_) {
        const bool is_due =
            source.role == Role::kAdded && IsInSubfolder(source.path) == is_in_subfolder;
        if (is_due && status.ok()) status = Compile(source);
      }
      LinkWaiting();
    }
    for (const Role role : {Role::kUntouched, Role::kStandIn}) {
      for (const LinkSource& source : sources_) {
        if (!status.ok() || missing_.empty() || source.role != role) continue;
        status = Compile(source);
        LinkWaiting();
      }
    }
    if (!status.ok()) return status;
    // The linker adds some C functions itself, such as atexit().
    std::erase_if(missing_, [](const std::string& symbol) { return !symbol.starts_with("_Z"); });
    for (const Compiled& left : waiting_) {
      if (std::optional<Clash> clash = ClashOf(left)) result_.clashes.push_back(*std::move(clash));
    }
    result_.missing.assign(missing_.begin(), missing_.end());
    const bool has_own = std::ranges::any_of(
        result_.linked, [](const LinkSource& it) { return it.role != Role::kGiven; });
    result_.ok = missing_.empty() && (has_own || result_.broken.empty());
    return std::move(result_);
  }

 private:
  struct Compiled {
    LinkSource source;
    Symbols symbols;
  };

  absl::Status CompileAll(Role role) {
    for (const LinkSource& source : sources_) {
      if (source.role != role || (role == Role::kGiven && !result_.broken.empty())) continue;
      RETURN_IF_ERROR(Compile(source));
    }
    return absl::OkStatus();
  }

  absl::Status Compile(const LinkSource& source) {
    ASSIGN_OR_RETURN(std::optional<Symbols> symbols, compile_(source.path));
    if (std::optional<Symbols>& found = symbols; found.has_value()) {
      waiting_.push_back({source, *std::move(found)});
    } else if (source.role != Role::kStandIn) {
      result_.broken.push_back(source);
    }
    return absl::OkStatus();
  }

  // A given source fails because of a student's header. Students know their own sources better.
  absl::StatusOr<Linking> BlameAListedSource() {
    const auto listed = std::ranges::find(sources_, Role::kListed, &LinkSource::role);
    if (listed == sources_.end()) return std::move(result_);
    ASSIGN_OR_RETURN(const std::optional<Symbols> symbols, compile_(listed->path));
    if (!symbols.has_value()) result_.broken.insert(result_.broken.begin(), *listed);
    return std::move(result_);
  }

  bool IsNeeded(const Compiled& it) const {
    return std::ranges::any_of(
        missing_, [&](const std::string& symbol) { return it.symbols.defined.contains(symbol); });
  }

  std::optional<Clash> ClashOf(const Compiled& it) const {
    if (it.source.role == Role::kStandIn) return std::nullopt;
    std::optional<Clash> clash;
    for (const std::string& symbol : it.symbols.unique) {
      const auto owner = owners_.find(symbol);
      if (owner == owners_.end()) continue;
      clash = Clash{it.source, owner->second, symbol, IsNeeded(it)};
      if (symbol != "main") break;  // a shared main() must not hide a clash that matters
    }
    return clash;
  }

  bool HasBetterRival(const Compiled& it) const {
    const auto is_common = [&](const std::string& name) {
      return it.symbols.unique.contains(name);
    };
    return std::ranges::any_of(waiting_, [&](const Compiled& other) {
      if (other.source.role != it.source.role || other.source.signs >= it.source.signs)
        return false;
      return std::ranges::any_of(other.symbols.unique, is_common) && IsLinkable(other);
    });
  }

  bool IsLinkable(const Compiled& it) const {
    if (it.source.role == Role::kGiven) return true;
    return (it.source.role == Role::kListed || IsNeeded(it)) && !ClashOf(it).has_value();
  }

  void LinkWaiting() {
    const auto is_next = [&](const Compiled& it) { return IsLinkable(it) && !HasBetterRival(it); };
    for (auto next = std::ranges::find_if(waiting_, is_next); next != waiting_.end();
         next = std::ranges::find_if(waiting_, is_next)) {
      Link(*next);
      waiting_.erase(next);
    }
  }

  void Link(const Compiled& it) {
    result_.linked.push_back(it.source);
    // Not even an inline function of a given file may be replaced.
    const bool is_given = it.source.role == Role::kGiven;
    for (const std::string& symbol : is_given ? it.symbols.defined : it.symbols.unique) {
      if (it.source.role != Role::kStandIn) owners_.emplace(symbol, it.source);
    }
    defined_.insert(it.symbols.defined.begin(), it.symbols.defined.end());
    missing_.insert(it.symbols.needed.begin(), it.symbols.needed.end());
    std::erase_if(missing_, [&](const std::string& symbol) { return defined_.contains(symbol); });
  }

  const std::vector<LinkSource>& sources_;
  const CompileSource compile_;
  std::vector<Compiled> waiting_;  // by priority
  std::map<std::string, LinkSource> owners_;
  std::set<std::string> defined_;
  std::set<std::string> missing_;
  Linking result_;
};

}  // namespace

Symbols ParseSymbols(const std::string& listing, const std::vector<std::string>& folders) {
  Symbols symbols;
  for (const absl::string_view line : absl::StrSplit(listing, '\n')) {
    const auto [name, type] = NameAndType(line);
    if (type == 'U' && !IsOfTheHost(name, folders)) symbols.needed.insert(name);
    if (IsUnique(type) || absl::StrContains("iVWu", type)) symbols.defined.insert(name);
    if (IsUnique(type)) symbols.unique.insert(name);
  }
  return symbols;
}

std::set<std::string> UniqueSymbolsOf(const std::string& listing) {
  std::set<std::string> unique;
  for (const absl::string_view line : absl::StrSplit(listing, '\n')) {
    const auto [name, type] = NameAndType(line);
    if (IsUnique(type)) unique.insert(name);
  }
  return unique;
}

std::optional<std::string> FindReplacedSymbol(const Symbols& symbols,
                                              const std::string& node_host) {
  std::optional<std::string> listing;
  for (const std::string& symbol : symbols.unique) {
    if (!symbol.starts_with("_ZN") || !IsOfTheHost(symbol, {})) continue;
    if (!listing.has_value()) {
      const auto output =
          OutputOf({"/usr/bin/env", "nm", "-D", "--format=posix", node_host}, absl::Minutes(1));
      listing = "\n" + output.value_or("");
    }
    if (absl::StrContains(*listing, absl::StrCat("\n", symbol, " T "))) return symbol;
  }
  return std::nullopt;
}

std::optional<std::string> FindUnloadableSymbol(const std::string& listing,
                                                const std::string& node_host) {
  constexpr char kListOffered[] =
      R"({ echo "$0"; ldd "$0" | sed -n 's/.* => \(.*\) (.*/\1/p'; } | xargs -d '\n' nm -D --defined-only --format=posix)";
  if (node_host.empty() || listing.empty()) return std::nullopt;
  const auto output = OutputOf({"/bin/sh", "-c", kListOffered, node_host}, absl::Minutes(1));
  if (!output.ok()) return std::nullopt;  // then the first run tells
  std::set<absl::string_view> offered;
  for (const absl::string_view line : absl::StrSplit(*output, '\n'))
    offered.insert(line.substr(0, line.find_first_of(" @")));
  for (const absl::string_view line : absl::StrSplit(listing, '\n')) {
    // The linker has already found each symbol with a version, in a library of the system.
    const absl::string_view name = line.substr(0, line.find_first_of(" @"));
    if (absl::StartsWith(line.substr(name.size()), " U") && !offered.contains(name))
      return std::string(name);
  }
  return std::nullopt;
}

std::vector<std::string> InputsInRule(const std::string& rule) {
  const std::string words = absl::StrReplaceAll(
      rule, {{"\\\n", "\n"}, {"\\ ", " "}, {" ", "\n"}, {"\\#", "#"}, {"$$", "$"}});
  std::vector<std::string> paths;
  for (const absl::string_view word : absl::StrSplit(words, '\n', absl::SkipEmpty())) {
    if (word.back() != ':') paths.emplace_back(word);
  }
  return paths;
}

std::set<std::string> ParseDependencies(const std::string& rule) {
  std::set<std::string> paths;
  for (const std::filesystem::path path : InputsInRule(rule)) paths.insert(path.lexically_normal());
  return paths;
}

absl::StatusOr<Linking> ChooseSources(const std::vector<LinkSource>& sources,
                                      CompileSource compile) {
  return SourceChooser(sources, compile).Choose();
}

std::string WhyNotLinked(const Linking& linking,
                         absl::FunctionRef<std::string(const std::string&)> demangle) {
  constexpr size_t kMostSymbols = 3;
  const auto name_of = [&](const std::string& symbol) {
    return absl::StrReplaceAll(
        demangle(symbol),
        {{"std::__cxx11::basic_string<char, std::char_traits<char>, std::allocator<char> >",
          "std::string"},
         {"[abi:cxx11]", ""}});
  };
  const auto clash = linking.missing.empty()
                         ? std::ranges::max_element(linking.clashes, {}, &Clash::is_doubtful)
                         : std::ranges::find_if(linking.clashes, &Clash::is_needed);
  if (clash != linking.clashes.end()) {
    return absl::StrCat("both ", clash->winner.path, " and ", clash->loser.path, " define ",
                        name_of(clash->symbol));
  }
  std::vector<std::string> names;
  for (const std::string& symbol : linking.missing) {
    if (names.size() < kMostSymbols) names.push_back(name_of(symbol));
  }
  const size_t more = linking.missing.size() - names.size();
  return absl::StrCat("no file defines ", absl::StrJoin(names, ", "),
                      more == 0 ? "" : absl::StrCat(" and ", more, " more"));
}

}  // namespace runner
