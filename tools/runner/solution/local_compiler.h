// Part of Raftlab, under the MIT License (see LICENSE).
//
// Carries out a plan on the student's own machine: with several jobs, and with the objects of earlier builds.
//
// The grader compiles a unit at once. Here, a unit is divided into parts. So an edit compiles little
// again, and all cores have work. The sources of a unit mean the same in each division (units.h).

#ifndef RAFTLAB_RUNNER_SOLUTION_LOCAL_COMPILER_H_
#define RAFTLAB_RUNNER_SOLUTION_LOCAL_COMPILER_H_

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "runner/solution/object_cache.h"
#include "runner/solution/plan.h"
#include "runner/solution/source_stamp.h"
#include "runner/solution/tool_runs.h"

namespace runner {

// How the sources of one lab are compiled.
struct LabCompilation {
  ToolCommand command;  // without the source and the output
  std::string folder;   // for the objects
  std::vector<std::string>
      depends;  // inputs that the compiler does not list: itself, a precompiled header
};

struct LocalSettings {
  std::string framework;  // the tree with the given sources
  std::string
      folder;  // in which the compiler runs; debug information has it before each relative path
  std::map<std::string, LabCompilation> labs;
  std::map<std::string, std::string> ready =
      {};                            // given sources that an archive of the package has
  std::set<std::string> alone = {};  // sources that get an object of their own
  ToolCommand link = {};             // without the objects and the output
  std::string library = {};          // without it, Link() does nothing
  std::string nm = "nm";
  std::vector<std::string> nm_options = {};  // they speed up a plain list of symbols
  // For files that somebody may edit. After an edit, the compiler returns Aborted and discards its result.
  const SourceStamp* stamp = nullptr;
  // Is called before each run of the compiler.
  std::function<void(int done, int all, const std::string& sources)> on_step = {};
  // Gets the compiler's warnings and its first errors, as soon as they are known.
  std::function<void(const std::string&)> on_output = {};
  bool shows_warnings = true;  // otherwise `on_output` gets only errors
};

// The fingerprints of a library's objects and of its undefined symbols.
struct LinkRecord {
  std::string objects;
  std::string needs;
};
BOOST_DESCRIBE_STRUCT(LinkRecord, (), (objects, needs))

class LocalCompiler : public SolutionCompiler {
 public:
  // REQUIRES: `texts` and `tree` outlive the compiler.
  LocalCompiler(LocalSettings settings, const Texts& texts, const DiskTree& tree);

  absl::Status Announce(const std::vector<Unit>& units) override;
  absl::StatusOr<Compilation> Compile(const Unit& unit) override;
  absl::StatusOr<Compilation> Link(const std::vector<Unit>& units, bool first_wins) override;
  std::string Demangle(const std::string& symbol) const override;

  // Call this after a plan without problems. The next build then does not repeat its link.
  absl::Status Accept();

  // REQUIRES: the units have compiled.
  std::vector<const CompiledObject*> ObjectsOf(const std::vector<Unit>& units);
  // Changes with the objects.
  std::string FingerprintOfObjects(const std::vector<const CompiledObject*>& objects);
  // "raft/raft.cc:12". Without debug information, it is the name of the source.
  std::string PlaceOfSymbol(const std::string& symbol, const Unit& unit);
  // The same for one object. If the object only uses the symbol, this is the place of a use.
  std::string PlaceInObject(const std::string& symbol, const CompiledObject& object);

  // Passes the text to `on_output`, unless that has got it or its first error already.
  void Show(const std::string& output);

  const std::string& fingerprint_of_texts() const { return stamps_.of_all(); }

 private:
  ObjectCache& CacheOf(const std::string& source);
  ToolCommand CommandOf(const std::string& lab) const;
  std::string PlaceOf(const std::string& source) const;
  const CompiledObject* Find(const Part& part);
  std::vector<Part> Divide(const Unit& unit);
  absl::Status CompileParts(std::vector<Part> parts);
  absl::StatusOr<ToolCommand> Prepare(const Part& part);
  absl::Status Finish(const Part& part, ToolRun run);
  absl::StatusOr<Compilation> FailureOf(const CompiledObject& object);

  const LocalSettings settings_;
  const Texts& texts_;
  const DiskTree& tree_;
  std::vector<std::string> precompiled_;  // the headers that each source gets anyway
  InputStamps stamps_;
  std::map<std::string, ObjectCache> caches_;  // by lab
  std::optional<LinkRecord> linked_;           // of the last link
  std::set<std::string> shown_;
  bool has_shown_error_ = false;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_LOCAL_COMPILER_H_
