// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses the sources of a lab's servers by their symbols. A folder may hold more than the solution:
// an old copy, an experiment, a test. So an added source is linked only if another one needs it, as
// in a static library. Each build chooses in this way (solution/plan.h).

#ifndef RAFTLAB_RUNNER_SOLUTION_LINKING_H_
#define RAFTLAB_RUNNER_SOLUTION_LINKING_H_

#include <compare>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "runner/labs.h"

namespace runner {

// The global symbols of an object file, by their mangled names.
struct Symbols {
  std::set<std::string> defined;
  std::set<std::string> unique;  // the defined ones that are neither inline nor templates
  std::set<std::string> needed;  // without those of the framework and of the system's libraries
};

// Reads the output of `nm --format=posix`. The labs' `folders` are also their namespaces.
Symbols ParseSymbols(const std::string& listing, const std::vector<std::string>& folders);

// Symbols::unique of such a listing.
std::set<std::string> UniqueSymbolsOf(const std::string& listing);

// Returns a symbol that both the object and Raftlab define, such as sim::Now. The servers' library would
// hide this, but the program of `./lab test` does not link. The program `node_host` has all of Raftlab's symbols.
std::optional<std::string> FindReplacedSymbol(const Symbols& symbols, const std::string& node_host);

// Returns a symbol that the servers' library needs, and that neither `node_host` nor its libraries have.
// `listing` is the output of `nm -D --format=posix` for the servers' library.
std::optional<std::string> FindUnloadableSymbol(const std::string& listing,
                                                const std::string& node_host);

// Reads the file of the compiler's option -MD, and returns the paths of all files that it has read.
// The first function keeps each path as the compiler has spelled it, and the second one makes it normal.
std::vector<std::string> InputsInRule(const std::string& rule);
std::set<std::string> ParseDependencies(const std::string& rule);

// What makes the path of a source look like that of a backup, the strongest sign first.
struct BackupSigns {
  bool is_in_subfolder = false;
  bool lacks_header = false;  // no header has its name
  int extended_names = 0;     // of other sources, as store_old.cc extends that of store.cc

  auto operator<=>(const BackupSigns&) const = default;
};

struct LinkSource {
  // In the order of their priority.
  enum class Role {
    kGiven,      // always linked
    kListed,     // a student's file with a name from lab.json; linked unless it has a problem
    kAdded,      // linked if needed
    kUntouched,  // a listed file that equals the skeleton; linked if needed
    kStandIn,    // the skeleton of a missing file; it only fills gaps, so it clashes with nothing
  };
  std::string path;
  Role role = Role::kGiven;
  BackupSigns signs = {};  // of two rivals with the same role, the one with fewer signs is linked
};

// A source that was left out, because a linked one defines the same symbol.
struct Clash {
  LinkSource loser;
  LinkSource winner;
  std::string symbol;
  bool is_needed = false;  // the loser also defines a missing symbol

  // True if a person should decide which of the two was meant.
  bool is_doubtful() const {
    if (symbol == "main" && !is_needed) return false;  // a stray program; no test calls main()
    return loser.role == winner.role && loser.role != LinkSource::Role::kUntouched &&
           IsInSubfolder(loser.path) == IsInSubfolder(winner.path);
  }
};

struct Linking {
  bool ok = false;
  std::vector<LinkSource> linked;
  std::vector<LinkSource> broken;  // these do not compile; without stand-ins
  std::vector<Clash> clashes;
  std::vector<std::string> missing;  // symbols that no linked source defines
};

// Returns no symbols if the source does not compile. It is called at most once for each source, and
// only if the source may be needed.
using CompileSource = absl::FunctionRef<absl::StatusOr<std::optional<Symbols>>(const std::string&)>;

absl::StatusOr<Linking> ChooseSources(const std::vector<LinkSource>& sources,
                                      CompileSource compile);

// "both raft/a.cc and raft/b.cc define F()", or "no file defines F()". `demangle` makes a symbol
// readable. REQUIRES: the linking has a clash or a missing symbol.
std::string WhyNotLinked(const Linking& linking,
                         absl::FunctionRef<std::string(const std::string&)> demangle);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_LINKING_H_
