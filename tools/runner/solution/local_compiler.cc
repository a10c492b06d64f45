// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/local_compiler.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "runner/solution/diagnostics.h"
#include "runner/solution/records.h"
#include "runner/system/files.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

// Each run of the compiler costs about as much as a small source does. A larger part would save more
// after an edit of a header, but the first edit of one of its sources compiles all of them again.
constexpr ptrdiff_t kMostSourcesOfPart = 8;

// Deals the sources out to as few parts as keep the idle jobs busy.
std::vector<Part> Distribute(const Part& sources, ptrdiff_t idle_jobs) {
  const ptrdiff_t fewest = (std::ssize(sources) + kMostSourcesOfPart - 1) / kMostSourcesOfPart;
  std::vector<Part> parts(std::min(std::max(fewest, idle_jobs), std::ssize(sources)));
  for (size_t i = 0; const auto& source : sources) parts[i++ % parts.size()].insert(source);
  return parts;
}

std::string NamesOf(const Part& part, const char* separator) {
  return absl::StrJoin(part, separator, [](std::string* out, const auto& it) { *out += it.first; });
}

// Is it a single source that borrows nothing? Only then is an error certain to be that source's own.
bool IsPlain(const Part& part) { return part.size() == 1 && part.begin()->second.empty(); }

// A source that the machine could not compile is not broken, so the plan must not go on without it.
bool IsStoppedByMachine(const ToolRun& run) {
  using enum MachineTrouble;
  return run.was_killed || ReportsTrouble(run.output, {kKilled, kMemory, kDisk, kSystem});
}

absl::StatusOr<std::string> OutputOfNm(const LocalSettings& settings,
                                       const ToolCommand& arguments) {
  ToolCommand command = {settings.nm};
  std::ranges::copy(settings.nm_options, std::back_inserter(command));
  std::ranges::copy(arguments, std::back_inserter(command));
  return OutputOfTool(command);
}

}  // namespace

LocalCompiler::LocalCompiler(LocalSettings settings, const Texts& texts, const DiskTree& tree)
    : settings_(std::move(settings)), texts_(texts), tree_(tree), stamps_(texts, tree) {
  const std::string header = absl::StrCat(settings_.framework, "/", kPrecompiled);
  precompiled_ = OutlineOf(ReadTextFile(header).value_or("")).includes;
}

ToolCommand LocalCompiler::CommandOf(const std::string& lab) const {
  ToolCommand command = {"env", "-C", settings_.folder, "PWD=" + settings_.folder};
  // ccache would keep the object of a file that changed under the compiler, and misses a shadowing header.
  command.emplace_back("CCACHE_DISABLE=1");
  std::ranges::copy(settings_.labs.at(lab).command, std::back_inserter(command));
  return command;
}

ObjectCache& LocalCompiler::CacheOf(const std::string& source) {
  const std::string lab = TopFolderOf(source);
  if (const auto cache = caches_.find(lab); cache != caches_.end()) return cache->second;
  const LabCompilation& compilation = settings_.labs.at(lab);
  std::string command = absl::StrJoin(CommandOf(lab), "\n");
  for (const std::string& place : compilation.depends) command += "\n" + stamps_.OfPlace(place);
  return caches_.try_emplace(lab, compilation.folder, command, &stamps_).first->second;
}

std::string LocalCompiler::PlaceOf(const std::string& source) const {
  return texts_.contains(source) ? tree_.PlaceOf(source) : InTree(settings_.framework, source);
}

const CompiledObject* LocalCompiler::Find(const Part& part) {
  return CacheOf(part.begin()->first).Find(part);
}

// Takes the objects that are there, and joins the other sources to new parts.
std::vector<Part> LocalCompiler::Divide(const Unit& unit) {
  const Part whole = PartOf(unit, stamps_.outlines(), precompiled_);
  if (!IsDivisible(unit, stamps_.outlines())) return {whole};
  // Globals are initialised in link order, which must not depend on the division.
  const auto has_globals = [&](const auto& it) { return stamps_.outlines().at(it).has_globals; };
  const bool has_order = std::ranges::count_if(unit, has_globals) > 1;
  std::vector<Part> parts;
  std::map<std::string, Part> open;  // by lab, because each lab has its own options
  for (const auto& source : whole) {
    if (Find({source}) != nullptr || (has_order && has_globals(source.first))) {
      parts.push_back({source});
    } else {
      open[TopFolderOf(source.first)].insert(source);
    }
  }
  for (auto& [lab, sources] : open) {
    for (const auto& [part, object] : CacheOf(lab).objects()) {
      if (!std::ranges::includes(sources, part)) continue;
      // A part that does not compile is tried source by source, to find the one with the error.
      for (const auto& source : part) {
        sources.erase(source.first);
        if (!object.compilation.ok()) parts.push_back({source});
      }
      if (object.compilation.ok()) parts.push_back(part);
    }
    // The given program keeps one job busy, and so does each source that is alone.
    int idle_jobs = CompilerJobs() - 1;
    for (const std::string& source : settings_.alone) {
      if (!sources.contains(source)) continue;
      parts.emplace_back().insert(sources.extract(source));
      --idle_jobs;
    }
    std::ranges::move(Distribute(sources, idle_jobs), std::back_inserter(parts));
  }
  Sort(parts);
  return parts;
}

absl::Status LocalCompiler::Announce(const std::vector<Unit>& units) {
  std::vector<Part> parts;
  for (const Unit& unit : units) std::ranges::move(Divide(unit), std::back_inserter(parts));
  return CompileParts(std::move(parts));
}

absl::StatusOr<Compilation> LocalCompiler::Compile(const Unit& unit) {
  const std::vector<Part> parts = Divide(unit);
  Compilation merged;
  std::set<std::string> defined;
  // The first error in the order of the sources counts, whichever job has ended first.
  for (const Part& part : parts) {
    const CompiledObject* const object = Find(part);
    if (object == nullptr) {
      RETURN_IF_ERROR(CompileParts(parts));
      return Compile(unit);  // a failure may have changed the division
    }
    const Compilation& compiled = object->compilation;
    if (!compiled.ok()) return FailureOf(*object);
    merged.symbols += compiled.symbols;
    merged.read.insert(compiled.read.begin(), compiled.read.end());
    for (const std::string& symbol : UniqueSymbolsOf(compiled.symbols)) {
      if (!defined.insert(symbol).second) merged.failure = "found two definitions of " + symbol;
    }
  }
  return merged;
}

// If a unit fails, the grader compiles each source alone. So a source is broken only if it fails alone, too.
absl::StatusOr<Compilation> LocalCompiler::FailureOf(const CompiledObject& object) {
  Compilation failed = object.compilation;
  if (IsPlain(object.part)) {
    failed.broken = object.first_source();
    return failed;
  }
  absl::StatusOr<Compilation> alone = Compile({object.first_source()});
  return alone.ok() && alone->ok() ? failed : alone;
}

absl::Status LocalCompiler::CompileParts(std::vector<Part> parts) {
  std::erase_if(parts, [&](const Part& part) { return Find(part); });
  // The longest jobs begin first, so that the others can fill the gaps.
  Sort(parts, std::greater(), &Part::size);
  std::vector<ToolCommand> commands;
  for (const Part& part : parts) {
    ASSIGN_OR_RETURN(ToolCommand command, Prepare(part));
    commands.push_back(std::move(command));
  }
  const auto on_start = [&](size_t index) {
    if (!settings_.on_step) return;
    settings_.on_step(static_cast<int>(index), static_cast<int>(parts.size()),
                      NamesOf(parts[index], ", "));
  };
  return RunTools(commands, CompilerJobs(), on_start,
                  [&](size_t index, ToolRun run) { return Finish(parts[index], std::move(run)); });
}

absl::StatusOr<ToolCommand> LocalCompiler::Prepare(const Part& part) {
  const auto& [first, borrowed_by_first] = *part.begin();
  const std::string stem = CacheOf(first).StemFor(part);
  // A ready source includes no header of the student, so its object fits each solution.
  if (const auto ready = settings_.ready.find(first); ready != settings_.ready.end()) {
    const std::string member = std::filesystem::path(first).filename().string() + ".o";
    return ToolCommand{"sh", "-c", R"(ar p "$0" "$1" >"$2")", ready->second, member, stem + ".o"};
  }
  ToolCommand command = CommandOf(TopFolderOf(first));
  std::string file = PlaceOf(first);
  if (part.size() == 1) {
    for (const auto& name : borrowed_by_first) command.insert(command.end(), {"-include", name});
  } else {
    Unit places;
    for (const auto& [source, borrowed] : part) {
      places.insert(places.end(), borrowed.begin(), borrowed.end());
      places.push_back(PlaceOf(source));
    }
    file = stem + ".cc";
    RETURN_IF_ERROR(WriteIfChanged(file, TextOfUnit(places)));
  }
  command.insert(command.end(),
                 {"-fdiagnostics-color=never", "-MD", "-MT", "object", "-MF", stem + ".d"});
  command.insert(command.end(), {"-o", stem + ".o", "-c", file});
  return command;
}

absl::Status LocalCompiler::Finish(const Part& part, ToolRun run) {
  const std::string& first = part.begin()->first;
  if (!run.failure.empty() && IsStoppedByMachine(run)) {
    return absl::UnavailableError(
        absl::StrCat(run.output, "The compiler of ", first, " ", run.failure, "."));
  }
  ObjectCache& cache = CacheOf(first);
  CompiledObject object = {.part = part, .stem = cache.StemFor(part)};
  Compilation& compiled = object.compilation;
  compiled.failure = std::move(run.failure);
  compiled.output = ForStudent(run.output, object.stem + ".cc", settings_.framework);
  if (compiled.ok()) {
    ASSIGN_OR_RETURN(compiled.symbols,
                     OutputOfNm(settings_, {"--format=posix", object.stem + ".o"}));
  }
  // g++ and clang also list the inputs after an error, unless it is fatal.
  std::vector<std::string> inputs = InputsInRule(ReadTextFile(object.stem + ".d").value_or(""));
  std::erase(inputs, object.stem + ".cc");
  if (settings_.ready.contains(first)) inputs = {settings_.ready.at(first)};
  for (const std::string& place : inputs) compiled.read.insert(stamps_.NameOf(place));
  if (auto error = MissingFieldError(compiled, texts_, tree_)) compiled.output = *error;
  std::vector<std::string> labs;
  for (const auto& [lab, compilation] : settings_.labs) labs.push_back(lab);
  // The record comes first, so that the check also covers what it says about the disk.
  ObjectRecord record = stamps_.RecordOf(inputs, labs);
  if (settings_.stamp != nullptr && !settings_.stamp->IsIntact(inputs)) return FilesChanged();
  // An error in a header would come again with each source.
  if (compiled.ok() ? settings_.shows_warnings
                    : IsPlain(part) && !std::exchange(has_shown_error_, true))
    Show(compiled.output);
  return cache.Add(std::move(object), std::move(record));
}

void LocalCompiler::Show(const std::string& output) {
  if (settings_.on_output && !output.empty() &&
      shown_.insert(FirstError(output).value_or(output)).second) {
    settings_.on_output(output);
  }
}

std::vector<const CompiledObject*> LocalCompiler::ObjectsOf(const std::vector<Unit>& units) {
  std::vector<const CompiledObject*> objects;
  for (const Unit& unit : units) {
    for (const Part& part : Divide(unit)) objects.push_back(Find(part));
  }
  return objects;
}

// An object keeps its name if only a header of the framework changes. So the date counts, too.
std::string LocalCompiler::FingerprintOfObjects(const std::vector<const CompiledObject*>& objects) {
  std::vector<std::string> places;
  places.reserve(objects.size());
  for (const CompiledObject* object : objects) places.push_back(object->stem + ".o");
  return stamps_.OfPlaces(places);
}

absl::StatusOr<Compilation> LocalCompiler::Link(const std::vector<Unit>& units, bool first_wins) {
  if (settings_.library.empty()) return Compilation();
  const std::vector<const CompiledObject*> objects = ObjectsOf(units);
  ToolCommand command = settings_.link;
  command.insert(command.end(), {"-o", settings_.library});
  for (const CompiledObject* object : objects) command.push_back(object->stem + ".o");
  if (first_wins) command.emplace_back("-Wl,-z,muldefs");
  const std::string version =
      FingerprintOf(absl::StrJoin(command, "\n") + FingerprintOfObjects(objects));
  const std::string record = settings_.library + ".accepted";
  const auto accepted = ReadRecord<LinkRecord>(record);
  linked_ = accepted;
  if (std::filesystem::exists(settings_.library) && accepted.objects == version) {
    return Compilation();
  }
  std::remove(record.c_str());
  std::remove(settings_.library.c_str());  // a running test may have a hard link to it
  linked_ = LinkRecord();
  ASSIGN_OR_RETURN(const ToolRun run, RunTool(command));
  Compilation linked = {.failure = run.failure, .output = run.output};
  if (!linked.ok()) return linked;
  ASSIGN_OR_RETURN(std::string needs, OutputOfNm(settings_, {"-D", "--undefined-only",
                                                             "--format=posix", settings_.library}));
  linked_ = LinkRecord{version, FingerprintOf(needs)};
  // Most edits need no new symbol of the framework, and the plan's look at them takes a while.
  if (accepted.needs != linked_->needs) linked.symbols = std::move(needs);
  return linked;
}

absl::Status LocalCompiler::Accept() {
  return linked_.has_value() ? WriteRecord(settings_.library + ".accepted", *linked_)
                             : absl::OkStatus();
}

std::string LocalCompiler::Demangle(const std::string& symbol) const {
  const std::string name = OutputOfTool({"c++filt", "--", symbol}).value_or(symbol);
  return name.substr(0, name.find('\n'));
}

std::string LocalCompiler::PlaceInObject(const std::string& symbol, const CompiledObject& object) {
  // A line is "SYMBOL T ADDRESS SIZE", a tab, and the place. For an undefined symbol, that is a use.
  const std::string listing = OutputOfTool({settings_.nm, "--format=posix", "--line-numbers",
                                            "--extern-only", object.stem + ".o"})
                                  .value_or("");
  for (const absl::string_view line : absl::StrSplit(listing, '\n')) {
    const size_t tab = line.find('\t');
    if (!absl::StartsWith(line, symbol + " ") || tab == line.npos) continue;
    return std::filesystem::path(stamps_.NameOf(std::string(line.substr(tab + 1))))
        .lexically_normal();
  }
  return NamesOf(object.part, " or ");
}

std::string LocalCompiler::PlaceOfSymbol(const std::string& symbol, const Unit& unit) {
  for (const CompiledObject* object : ObjectsOf({unit})) {
    if (UniqueSymbolsOf(object->compilation.symbols).contains(symbol))
      return PlaceInObject(symbol, *object);
  }
  return absl::StrJoin(unit, " or ");
}

}  // namespace runner
