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
#include "runner/system/files.h"

namespace grading {
namespace {

// Each run of the compiler costs about as much as a small source does. A larger part would save more
// after an edit of a header, but the first edit of one of its sources compiles all of them again.
constexpr size_t kMostSourcesOfPart = 8;

// The file that includes the sources of a part means nothing to a student.
std::string WithoutLinesOf(const std::string& file, const std::string& output) {
  std::vector<std::string> lines;
  for (const absl::string_view line : absl::StrSplit(output, '\n')) {
    if (!absl::StrContains(line, "from " + file + ":")) lines.emplace_back(line);
  }
  return absl::StrJoin(lines, "\n");
}

// A source that the machine could not compile is not broken, so the plan must not go on without it.
bool IsStoppedByMachine(const ToolRun& run) {
  for (const char* words : {"fatal error: Killed signal", "unable to execute command: Killed",
                            "virtual memory exhausted", "No space left on device"}) {
    if (absl::StrContains(run.output, words)) return true;
  }
  return absl::StartsWith(run.failure, "was killed");
}

}  // namespace

ToolCommand LocalCompiler::CommandOf(const std::string& lab, Assertions assertions) const {
  ToolCommand command = {"env", "-C", settings_.folder, "PWD=" + settings_.folder};
  std::ranges::copy(settings_.labs.at(lab).command, std::back_inserter(command));
  if (assertions == Assertions::kOff) {
    std::ranges::copy(OptionsWithoutAsserts(), std::back_inserter(command));
  }
  return command;
}

ObjectCache& LocalCompiler::CacheOf(const std::string& source, Assertions assertions) {
  const std::string lab = TopFolderOf(source);
  if (const auto cache = caches_.find({lab, assertions}); cache != caches_.end()) {
    return cache->second;
  }
  const LabCompilation& compilation = settings_.labs.at(lab);
  std::string command = absl::StrJoin(CommandOf(lab, assertions), "\n");
  for (const std::string& place : compilation.depends) command += "\n" + stamps_.OfPlace(place);
  const std::string folder = compilation.folder + (assertions == Assertions::kOn ? "/on" : "/off");
  return caches_.try_emplace({lab, assertions}, folder, command, &stamps_).first->second;
}

std::string LocalCompiler::PlaceOf(const std::string& source) const {
  return stamps_.IsStudents(source) ? tree_.PlaceOf(source) : settings_.framework + "/" + source;
}

// Takes the objects that are there, and joins the other sources to new parts.
std::vector<Unit> LocalCompiler::Divide(const Unit& unit, Assertions assertions) {
  std::vector<Unit> parts;
  std::map<std::string, Unit> open;  // by lab, because each lab has its own options
  for (const std::string& source : unit) {
    if (CacheOf(source, assertions).Find({source}) != nullptr) {
      parts.push_back({source});
    } else {
      open[TopFolderOf(source)].push_back(source);
    }
  }
  for (auto& [lab, sources] : open) {
    for (const auto& [part, object] : CacheOf(lab, assertions).objects()) {
      if (!std::ranges::includes(sources, part)) continue;
      // A part that does not compile is tried source by source, to find the one with the error.
      for (const std::string& source : part) {
        std::erase(sources, source);
        if (!object.compilation.ok()) parts.push_back({source});
      }
      if (object.compilation.ok()) parts.push_back(part);
    }
    std::ranges::move(JoinOpenSources(sources), std::back_inserter(parts));
  }
  std::ranges::sort(parts);
  return parts;
}

std::vector<Unit> LocalCompiler::JoinOpenSources(const Unit& open) const {
  std::vector<Unit> parts;
  Unit joinable;
  for (const std::string& source : open) {
    if (settings_.alone.contains(source)) {
      parts.push_back({source});
    } else {
      joinable.push_back(source);
    }
  }
  // The given program keeps one job busy, and so does each source that is alone.
  const size_t fewest = (joinable.size() + kMostSourcesOfPart - 1) / kMostSourcesOfPart;
  const auto idle_jobs =
      static_cast<size_t>(std::max<ptrdiff_t>(CompilerJobs() - 1 - std::ssize(parts), 0));
  std::vector<Unit> joined(std::min(std::max(fewest, idle_jobs), joinable.size()));
  for (size_t i = 0; i < joinable.size(); ++i) joined[i % joined.size()].push_back(joinable[i]);
  std::ranges::move(joined, std::back_inserter(parts));
  return parts;
}

absl::Status LocalCompiler::Announce(const std::vector<Unit>& units, Assertions assertions) {
  std::vector<Unit> parts;
  for (const Unit& unit : units) {
    std::ranges::move(Divide(unit, assertions), std::back_inserter(parts));
  }
  return CompileParts(std::move(parts), assertions);
}

absl::StatusOr<Compilation> LocalCompiler::Compile(const Unit& unit, Assertions assertions) {
  // Each round compiles at least one part, and only a part of several sources can fail without an end.
  while (true) {
    const std::vector<Unit> parts = Divide(unit, assertions);
    bool is_complete = true;
    for (const Unit& part : parts) {
      const CompiledObject* const object = CacheOf(part[0], assertions).Find(part);
      is_complete = is_complete && object != nullptr;
      if (object == nullptr || object->compilation.ok()) continue;
      Compilation failed = object->compilation;
      failed.broken = part[0];
      return failed;
    }
    if (is_complete) return Merge(parts, assertions);
    if (absl::Status status = CompileParts(parts, assertions); !status.ok()) return status;
  }
}

// Returns what the compiler would say about all parts at once.
Compilation LocalCompiler::Merge(const std::vector<Unit>& parts, Assertions assertions) {
  Compilation merged;
  std::set<std::string> defined;
  for (const Unit& part : parts) {
    const Compilation& compiled = CacheOf(part[0], assertions).Find(part)->compilation;
    merged.symbols += compiled.symbols;
    merged.read.insert(compiled.read.begin(), compiled.read.end());
    for (const std::string& symbol : UniqueSymbolsOf(compiled.symbols)) {
      if (!defined.insert(symbol).second) merged.failure = "found two definitions of " + symbol;
    }
  }
  return merged;
}

absl::Status LocalCompiler::CompileParts(std::vector<Unit> parts, Assertions assertions) {
  std::erase_if(parts, [&](const Unit& part) { return CacheOf(part[0], assertions).Find(part); });
  // The longest jobs begin first, so that the others can fill the gaps.
  std::ranges::stable_sort(parts, std::greater(), &Unit::size);
  std::vector<ToolCommand> commands;
  for (const Unit& part : parts) {
    absl::StatusOr<ToolCommand> command = Prepare(part, assertions);
    if (!command.ok()) return command.status();
    commands.push_back(*std::move(command));
  }
  const auto on_start = [&](size_t index) {
    if (!settings_.on_step) return;
    settings_.on_step(static_cast<int>(index), static_cast<int>(parts.size()),
                      absl::StrJoin(parts[index], ", "));
  };
  return RunTools(commands, CompilerJobs(), on_start, [&](size_t index, ToolRun run) {
    return Finish(parts[index], assertions, std::move(run));
  });
}

absl::StatusOr<ToolCommand> LocalCompiler::Prepare(const Unit& part, Assertions assertions) {
  const std::string stem = CacheOf(part[0], assertions).StemFor(part);
  // A ready source includes no header of the student, so its object fits each solution.
  if (const auto ready = settings_.ready.find(part[0]); ready != settings_.ready.end()) {
    const std::string member = std::filesystem::path(part[0]).filename().string() + ".o";
    return ToolCommand{"sh", "-c", R"(ar p "$0" "$1" >"$2")", ready->second, member, stem + ".o"};
  }
  std::string file = PlaceOf(part[0]);
  if (part.size() > 1) {
    Unit places;
    for (const std::string& source : part) places.push_back(PlaceOf(source));
    file = stem + ".cc";
    if (absl::Status status = WriteIfChanged(file, TextOfUnit(places)); !status.ok()) return status;
  }
  ToolCommand command = CommandOf(TopFolderOf(part[0]), assertions);
  command.insert(command.end(), {"-MD", "-MT", "object", "-MF", stem + ".d"});
  command.insert(command.end(), {"-o", stem + ".o", "-c", file});
  return command;
}

absl::Status LocalCompiler::Finish(const Unit& part, Assertions assertions, ToolRun run) {
  if (!run.failure.empty() && IsStoppedByMachine(run)) {
    return absl::UnavailableError(
        absl::StrCat(run.output, "The compiler of ", part[0], " ", run.failure, "."));
  }
  ObjectCache& cache = CacheOf(part[0], assertions);
  CompiledObject object = {.sources = part, .stem = cache.StemFor(part)};
  Compilation& compiled = object.compilation;
  compiled.failure = std::move(run.failure);
  compiled.output = WithoutLinesOf(object.stem + ".cc", run.output);
  std::vector<std::string> inputs;
  if (compiled.ok()) {
    absl::StatusOr<std::string> symbols =
        OutputOfTool({settings_.nm, "--format=posix", object.stem + ".o"});
    if (!symbols.ok()) return symbols.status();
    compiled.symbols = *std::move(symbols);
    inputs = InputsInRule(ReadTextFile(object.stem + ".d").value_or(""));
    std::erase(inputs, object.stem + ".cc");
    if (settings_.ready.contains(part[0])) inputs = {settings_.ready.at(part[0])};
    Show(compiled.output);
  } else if (part.size() == 1 && !std::exchange(has_shown_error_, true)) {
    Show(compiled.output);  // an error in a header would come again with each source
  }
  return cache.Add(std::move(object), inputs);
}

void LocalCompiler::Show(const std::string& output) {
  if (settings_.on_output && !output.empty() && shown_.insert(output).second) {
    settings_.on_output(output);
  }
}

std::vector<const CompiledObject*> LocalCompiler::ObjectsOf(const std::vector<Unit>& units,
                                                            Assertions assertions) {
  std::vector<const CompiledObject*> objects;
  for (const Unit& unit : units) {
    for (const Unit& part : Divide(unit, assertions)) {
      objects.push_back(CacheOf(part[0], assertions).Find(part));
    }
  }
  return objects;
}

// An object keeps its name if only a header of the framework changes. So the date counts, too.
std::string LocalCompiler::FingerprintOfObjects(const std::vector<const CompiledObject*>& objects) {
  std::string all;
  for (const CompiledObject* object : objects) {
    absl::StrAppend(&all, object->stem, " ", stamps_.OfPlace(object->stem + ".o"), "\n");
  }
  return FingerprintOf(all);
}

absl::StatusOr<Compilation> LocalCompiler::Link(const std::vector<Unit>& units,
                                                Assertions assertions, bool first_wins) {
  if (settings_.library.empty()) return Compilation();
  const std::vector<const CompiledObject*> objects = ObjectsOf(units, assertions);
  ToolCommand command = settings_.link;
  command.insert(command.end(), {"-o", settings_.library});
  for (const CompiledObject* object : objects) command.push_back(object->stem + ".o");
  if (first_wins) command.emplace_back("-Wl,-z,muldefs");
  const std::string version =
      FingerprintOf(absl::StrJoin(command, "\n") + FingerprintOfObjects(objects));
  const std::string record = settings_.library + ".accepted";
  const Fields accepted = Fields::Read(record);
  linked_ = accepted;
  if (std::filesystem::exists(settings_.library) && accepted.One("objects") == version) {
    return Compilation();
  }
  std::remove(record.c_str());
  linked_ = Fields();
  const absl::StatusOr<ToolRun> run = RunTool(command);
  if (!run.ok()) return run.status();
  Compilation linked = {.failure = run->failure, .output = run->output};
  if (!linked.ok()) return linked;
  absl::StatusOr<std::string> needs =
      OutputOfTool({settings_.nm, "-D", "--undefined-only", "--format=posix", settings_.library});
  if (!needs.ok()) return needs.status();
  linked_->Add("objects", version);
  linked_->Add("needs", FingerprintOf(*needs));
  // Most edits need no new symbol of the framework, and the plan's look at them takes a while.
  if (accepted.One("needs") != linked_->One("needs")) linked.symbols = *std::move(needs);
  return linked;
}

absl::Status LocalCompiler::Accept() {
  absl::Status status;
  for (auto& [key, cache] : caches_) status.Update(cache.KeepFailures());
  if (linked_.has_value()) status.Update(linked_->Write(settings_.library + ".accepted"));
  return status;
}

std::string LocalCompiler::Demangle(const std::string& symbol) const {
  const std::string name = OutputOfTool({"c++filt", "--", symbol}).value_or(symbol);
  return name.substr(0, name.find('\n'));
}

std::string LocalCompiler::PlaceOfSymbol(const std::string& symbol, const Unit& unit,
                                         Assertions assertions) {
  for (const CompiledObject* object : ObjectsOf({unit}, assertions)) {
    if (!UniqueSymbolsOf(object->compilation.symbols).contains(symbol)) continue;
    // A line is "SYMBOL T ADDRESS SIZE", a tab, and the place.
    const std::string listing =
        OutputOfTool({settings_.nm, "--format=posix", "--line-numbers", "--defined-only",
                      "--extern-only", object->stem + ".o"})
            .value_or("");
    for (const absl::string_view line : absl::StrSplit(listing, '\n')) {
      const size_t tab = line.find('\t');
      if (!absl::StartsWith(line, symbol + " ") || tab == line.npos) continue;
      return std::filesystem::path(stamps_.NameOf(std::string(line.substr(tab + 1))))
          .lexically_normal();
    }
    return absl::StrJoin(object->sources, " or ");
  }
  return absl::StrJoin(unit, " or ");
}

}  // namespace grading
