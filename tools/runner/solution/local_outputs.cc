// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/local_outputs.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/solution/records.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

using CompiledObjects = std::vector<const CompiledObject*>;

constexpr const char* kOutputs[] = {"joined.o", "program.o", "archived.txt", "solution_version.cc",
                                    "server_objects.txt"};

// Returns the symbols that must stay inside the joined object, one in each line.
//
// A student's main() would replace that of the test program. And a linker keeps one copy of each template:
// the race detector would then miss a solution's use of std::vector, or slow the judge down. So with
// `has_own_templates`, the object keeps its own copies, as a shared object does.
std::string LocalSymbols(const CompiledObjects& objects, bool has_own_templates) {
  std::set<std::string> weak;
  std::set<std::string> strong;
  for (const CompiledObject* object : objects) {
    for (const absl::string_view line : absl::StrSplit(object->compilation.symbols, '\n')) {
      const size_t space = line.find(' ');
      if (space != line.npos && line.substr(space, 3) == " W ") weak.emplace(line.substr(0, space));
    }
    strong.merge(UniqueSymbolsOf(object->compilation.symbols));
  }
  std::string local = "main\n";
  for (const std::string& symbol : weak) {
    if (has_own_templates && !strong.contains(symbol)) absl::StrAppend(&local, symbol, "\n");
  }
  return local;
}

absl::Status JoinObjects(const CompiledObjects& objects, const BuildRequest& request,
                         bool has_own_templates, const std::string& joined) {
  const std::string whole = joined + ".whole";
  const std::string symbols = joined + ".local";
  ToolCommand link = {request.linker, "-r", "-o", whole};
  if (has_own_templates) link.emplace_back("--force-group-allocation");
  for (const CompiledObject* object : objects) link.push_back(object->stem + ".o");
  RETURN_IF_ERROR(OutputOfTool(link).status());
  RETURN_IF_ERROR(WriteIfChanged(symbols, LocalSymbols(objects, has_own_templates)));
  std::remove(joined.c_str());  // objcopy would write through a hard link
  const auto copied =
      OutputOfTool({request.objcopy, "--localize-symbols=" + symbols, whole, joined});
  std::remove(whole.c_str());
  return copied.status();
}

// ar reads its arguments from such a file after "@". A path may have spaces.
std::string ListForAr(const CompiledObjects& objects) {
  std::string list;
  for (const CompiledObject* object : objects) {
    absl::StrAppend(&list, "\"", object->stem, ".o\"\n");
  }
  return list;
}

}  // namespace

absl::Status WriteOutputs(const LocalLab& local, const BuildRequest& request,
                          const LocalBuild& build, const std::vector<Unit>& usable) {
  const CompiledObjects linked = build.compiler->ObjectsOf(build.plan.LinkedUnits());
  CompiledObjects archived;
  std::string list;
  absl::Status status;
  for (const CompiledObject* object : linked) {
    for (const auto& [source, borrowed] : object->part)
      absl::StrAppend(&list, source, "\t", object->stem, ".o\n");
    if (object->first_source() == local.lab + "/program.cc") {
      const absl::StatusOr<std::string> bytes = ReadTextFile(object->stem + ".o");
      status.Update(bytes.ok() ? WriteIfChanged(local.PathOf("program.o"), *bytes)
                               : bytes.status());
    } else {
      archived.push_back(object);
    }
  }
  std::ranges::copy(build.compiler->ObjectsOf(usable), std::back_inserter(archived));
  status.Update(JoinObjects(linked, request, request.own_templates, local.PathOf("joined.o")));
  status.Update(WriteIfChanged(local.PathOf("archived.txt"), ListForAr(archived)));
  status.Update(WriteIfChanged(local.PathOf("solution_version.cc"),
                               "// " + build.compiler->FingerprintOfObjects(archived) + "\n"));
  status.Update(WriteIfChanged(local.PathOf("server_objects.txt"), list));
  return status;
}

bool HasOutputs(const LocalLab& local) {
  return std::ranges::all_of(
      kOutputs, [&](const char* name) { return std::filesystem::exists(local.PathOf(name)); });
}

absl::Status WriteCoveredObject(const LocalLab& local, const BuildRequest& request,
                                const LocalBuild& build) {
  const CompiledObjects linked = build.compiler->ObjectsOf(build.plan.LinkedUnits());
  const std::string object = local.PathOf("covered.o");
  const std::string record = object + ".version";
  const std::string version = build.compiler->FingerprintOfObjects(linked);
  if (std::filesystem::exists(object) && ReadTextFile(record).value_or("") == version) {
    return absl::OkStatus();
  }
  std::remove(record.c_str());
  const absl::Status status = JoinObjects(linked, request, /*has_own_templates=*/false, object);
  return status.ok() ? WriteIfChanged(record, version) : status;
}

}  // namespace runner
