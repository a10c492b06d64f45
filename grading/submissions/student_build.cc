// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/student_build.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "grading/submissions/compiler.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/suspicious.h"
#include "grading/submissions/units.h"
#include "runner/linking.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"

namespace grading {
namespace {

constexpr int64_t kLargestSource = 16 << 20;

class Builder {
 public:
  Builder(const StudentBuildRequest& request, const Sandbox& sandbox, const ScratchFolder& scratch)
      : request_(request), compiler_(sandbox, request.limits, request.sdk, scratch.path()) {
    std::ranges::copy_if(request.taken, std::back_inserter(taken_),
                         [&](const std::string& path) { return IsStudents(request.sdk, path); });
  }

  absl::StatusOr<StudentBuild> Build() {
    absl::Status status = compiler_.Prepare();
    for (const std::string& path : GivenFiles(request_.sdk, request_.tree)) {
      if (status.ok()) status = Copy(request_.tree, path).status();
    }
    if (status.ok()) status = CompileReference();
    if (status.ok()) status = AddStudentsFiles();
    if (!status.ok()) return status;
    const absl::StatusOr<Linking> linking = Choose(Sources());
    if (!linking.ok()) return linking.status();
    if (status = Finish(*linking); !status.ok()) return status;
    result_.outcome.cpu_seconds = compiler_.cpu_seconds();
    return std::move(result_);
  }

 private:
  using Role = LinkSource::Role;
  using LinkSources = std::vector<LinkSource>;

  absl::StatusOr<Compilation> Compile(const std::string& path) {
    const Sdk& sdk = request_.sdk;
    std::set<std::string> all = compiled_;
    for (const auto* paths : {&sdk.unseen, &sdk.sources, &sdk.replaceable, &request_.taken}) {
      for (const std::string& it : *paths) {
        if (IsSource(it)) all.insert(it);
      }
    }
    if (request_.on_compile) request_.on_compile(std::ssize(compiled_), std::ssize(all));
    const Unit sources = units_.contains(path) ? units_[path] : Unit{path};
    compiled_.insert(sources.begin(), sources.end());
    return compiler_.Compile(path);
  }

  // Copies a file into the compiler's reach, and returns its text.
  absl::StatusOr<std::string> Copy(const std::string& root, const std::string& path) {
    std::optional<std::string> text = ReadFileBelow(root, path, kLargestSource);
    if (!text) return absl::InternalError(absl::StrCat("cannot read ", root, "/", path, "."));
    if (absl::Status status = compiler_.Write(path, *text); !status.ok()) return status;
    return *std::move(text);
  }

  // Compiles the reference and removes it again: a compiler can copy or quote every readable file.
  absl::Status CompileReference() {
    const std::string opaque = absl::StrCat(request_.tree, "/", kOpaqueFolder);
    std::map<std::string, std::string> roots;  // by path
    for (const std::string& path : request_.sdk.unseen) roots[path] = request_.tree;
    const std::vector<std::string> opaque_files = OpaqueFiles(request_.sdk, request_.tree);
    for (const std::string& path : opaque_files) {
      if (IsSource(path)) roots[path] = opaque;
    }
    LinkSources sources;
    for (const auto& [path, root] : roots) {
      const absl::StatusOr<std::string> text = Copy(root, path);
      if (!text.ok()) return text.status();
      outlines_[path] = OutlineOf(*text);
      if (IsSource(path)) sources.push_back({path, Role::kListed});
    }
    absl::Status status = CompileAll(sources);
    outlines_.clear();
    for (const auto& [path, root] : roots) {
      const bool is_hidden =
          IsSource(path) || std::filesystem::exists(opaque + "/" + ParentOf(path));
      if (is_hidden) status.Update(compiler_.Remove(path));
    }
    for (const std::string& path : opaque_files) {
      if (status.ok() && IsHeader(path)) status = Copy(opaque, path).status();
    }
    return status.ok() ? compiler_.HideObjects() : status;
  }

  absl::Status CompileAll(const LinkSources& sources) {
    const absl::StatusOr<LinkSources> joined = Join(sources, /*only_members=*/false);
    if (!joined.ok()) return joined.status();
    for (const LinkSource& source : *joined) {
      const absl::StatusOr<Compilation> compiled = Compile(source.path);
      if (!compiled.ok()) return compiled.status();
      if (!compiled->ok()) {
        return absl::InternalError(absl::StrCat(NameOf(source), " of this tree does not compile."));
      }
      reference_.push_back({source.path, Role::kGiven});
    }
    return absl::OkStatus();
  }

  absl::Status AddStudentsFiles() {
    for (const std::string& path : taken_) {
      const absl::StatusOr<std::string> text = Copy(request_.files, path);
      if (!text.ok()) return text.status();
      outlines_[path] = OutlineOf(*text);
      remarks_[path] = ScanSource(path, *text);
    }
    for (const std::string& path : request_.sdk.replaceable) {
      if (outlines_.contains(path)) continue;
      const absl::StatusOr<std::string> text = ReadSkeleton(request_.tree, path);
      if (!text.ok()) return text.status();
      if (absl::Status status = compiler_.Write(path, *text); !status.ok()) return status;
      outlines_[path] = OutlineOf(*text);
      stand_ins_.push_back(path);
    }
    return absl::OkStatus();
  }

  LinkSources Sources() const {
    LinkSources sources = reference_;
    for (const std::string& path : request_.sdk.sources) sources.push_back({path, Role::kGiven});
    for (const std::string& path : taken_) {
      if (!IsSource(path)) continue;
      sources.push_back({path, request_.added.contains(path)       ? Role::kAdded
                               : request_.untouched.contains(path) ? Role::kUntouched
                                                                   : Role::kListed});
    }
    for (const std::string& path : stand_ins_) {
      if (IsSource(path)) sources.push_back({path, Role::kStandIn});
    }
    return sources;
  }

  // Replaces sources by their units, if these compile. A unit is linked whole. With `only_members`,
  // an added source joins one only if it defines members of a class, as no stray file does.
  absl::StatusOr<LinkSources> Join(LinkSources sources, bool only_members) {
    std::vector<std::string> paths;
    for (const LinkSource& it : sources) {
      if (it.role == Role::kGiven || it.role == Role::kStandIn) continue;
      if (!only_members || outlines_[it.path].defines_members) paths.push_back(it.path);
    }
    for (const Unit& unit : FindUnits(paths, outlines_)) {
      // The name of the lab decides where the compiler looks for headers first.
      const std::string lab = unit[0].substr(0, unit[0].find('/'));
      const std::string path = absl::StrCat(lab, ".unit", units_.size(), ".cc");
      units_[path] = unit;
      const std::string text = "#include \"" + absl::StrJoin(unit, "\"\n#include \"") + "\"\n";
      if (absl::Status status = compiler_.Write(path, text); !status.ok()) return status;
      const absl::StatusOr<Compilation> compiled = Compile(path);
      if (!compiled.ok()) return compiled.status();
      if (absl::Status status = compiler_.Remove(path); !status.ok()) return status;
      if (!compiled->ok()) continue;
      std::erase_if(sources, [&](const auto& it) { return std::ranges::count(unit, it.path) > 0; });
      sources.push_back({path, Role::kListed});
    }
    return sources;
  }

  // If a unit may be the cause of a problem, each source is compiled alone.
  absl::StatusOr<Linking> Choose(const LinkSources& sources) {
    const auto compile = [&](const std::string& path) -> absl::StatusOr<std::optional<Symbols>> {
      const absl::StatusOr<Compilation> compiled = Compile(path);
      if (!compiled.ok()) return compiled.status();
      if (!compiled->ok()) return std::nullopt;
      return ParseSymbols(compiled->symbols, request_.sdk.folders);
    };
    const absl::StatusOr<LinkSources> joined = Join(sources, /*only_members=*/true);
    if (!joined.ok()) return joined.status();
    absl::StatusOr<Linking> linking = ChooseSources(*joined, compile);
    if (!linking.ok() || joined->size() == sources.size()) return linking;
    const bool may_have_strays = !request_.added.empty() || !request_.untouched.empty();
    if (linking->clashes.empty() && (linking->ok || !may_have_strays)) return linking;
    return ChooseSources(sources, compile);
  }

  absl::Status Finish(const Linking& linking) {
    std::set<std::string> read;
    std::vector<std::string> objects;
    std::string replacement;
    for (const LinkSource& source : linking.linked) {
      const absl::StatusOr<Compilation> compiled = Compile(source.path);
      if (!compiled.ok()) return compiled.status();
      objects.push_back(source.path);
      if (std::ranges::count(reference_, source.path, &LinkSource::path) > 0) continue;
      read.insert(compiled->read.begin(), compiled->read.end());
      if (linking.ok) Quote(*compiled);
      if (source.role == Role::kGiven || source.role == Role::kStandIn) continue;
      Add(ScanSymbols(NameOf(source), compiled->symbols));
      const Symbols symbols = ParseSymbols(compiled->symbols, request_.sdk.folders);
      if (const auto symbol = FindReplacedSymbol(symbols, request_.node_host)) {
        replacement = absl::StrCat("code of ", NameOf(source), " defines ",
                                   PlainText(compiler_.Demangle(*symbol)), ", as Raftlab does");
      }
    }
    for (const std::string& path : taken_) {
      if (!linking.ok || read.contains(path)) Add(remarks_[path]);
    }
    if (!linking.ok) return Explain(linking);
    if (!replacement.empty()) {
      Fail(replacement);
      return absl::OkStatus();
    }
    const bool fills_gaps = std::ranges::count(linking.linked, Role::kStandIn, &LinkSource::role);
    const absl::StatusOr<Compilation> linked =
        compiler_.Link(objects, fills_gaps, request_.library);
    if (!linked.ok()) return linked.status();
    Quote(*linked);
    if (const auto symbol = FindUnloadableSymbol(linked->symbols, request_.node_host)) {
      Fail(absl::StrCat("code needs ", PlainText(compiler_.Demangle(*symbol)),
                        ", which is in no library of a server"));
      return absl::OkStatus();
    }
    result_.outcome.ok = linked->ok();
    if (!linked->ok()) Fail("compiler of the shared object " + linked->failure);
    if (linked->ok()) ReportLeftOut(linking, read);
    return absl::OkStatus();
  }

  absl::Status Explain(const Linking& linking) {
    if (!linking.broken.empty()) {
      result_.broken = linking.broken[0].path;
      const absl::StatusOr<Compilation> compiled = Compile(result_.broken);
      if (!compiled.ok()) return compiled.status();
      Quote(*compiled);
      Fail(absl::StrCat("compiler of ", result_.broken, " ", compiled->failure));
      if (linking.broken[0].role != Role::kAdded) return absl::OkStatus();
    }
    const std::string why = WhyNot(linking);
    absl::StrAppend(&result_.outcome.output, "The files do not link: ", why, ".\n");
    Add({{Finding::Severity::kError, "build", absl::StrCat("It does not build: ", why, ".")}});
    return absl::OkStatus();
  }

  void Fail(const std::string& why) {
    absl::StrAppend(&result_.outcome.output, "The ", why, ".\n");
    Add({{Finding::Severity::kError, "build", absl::StrCat("It does not build: the ", why, ".")}});
  }

  void ReportLeftOut(const Linking& linking, const std::set<std::string>& read) {
    if (std::ranges::any_of(linking.clashes, &Clash::is_doubtful)) {
      Add({{Finding::Severity::kWarning, "ambiguous",
            absl::StrCat("The first of two files was used: ", WhyNot(linking), ".")}});
    }
    for (const std::string& path : taken_) {
      if (read.contains(path)) continue;
      const auto clash =
          std::ranges::find(linking.clashes, path, [](const Clash& it) { return it.loser.path; });
      std::string why;
      if (request_.added.contains(path)) {
        result_.unused.insert(path);
        why = "no other file needs it";
      }
      if (std::ranges::count(linking.broken, path, &LinkSource::path) > 0) {
        why = "it does not compile, and the other files build without it";
      } else if (clash != linking.clashes.end()) {
        why = absl::StrCat("it defines a function or a variable of ", clash->winner.path, " again");
      }
      if (why.empty()) continue;
      Add({{.kind = "left-out", .text = absl::StrCat(path, " was left out: ", why, ".")}});
    }
  }

  std::string WhyNot(const Linking& linking) const {
    return PlainText(
        WhyNotLinked(linking, [&](const std::string& name) { return compiler_.Demangle(name); }));
  }

  std::string NameOf(const LinkSource& source) const {
    const auto unit = units_.find(source.path);
    return unit == units_.end() ? source.path : absl::StrJoin(unit->second, " or ");
  }

  void Add(const std::vector<Finding>& findings) {
    result_.findings.insert(result_.findings.end(), findings.begin(), findings.end());
  }

  // Adds the compiler's words to the outcome.
  void Quote(const Compilation& compiled) {
    std::string& output = result_.outcome.output;
    const size_t room = static_cast<size_t>(request_.limits.output_bytes);
    if (output.size() > room) return;
    const bool is_cut = compiled.output_cut || output.size() + compiled.output.size() > room;
    output.append(compiled.output, 0, room - output.size());
    if (is_cut) output += "\n(The rest was cut.)\n";
  }

  const StudentBuildRequest& request_;
  SandboxedCompiler compiler_;
  std::vector<std::string> taken_;
  std::vector<std::string> stand_ins_;
  std::set<std::string> compiled_;
  LinkSources reference_;                                // compiled already
  std::map<std::string, Outline> outlines_;              // of the files that are not given
  std::map<std::string, Unit> units_;                    // by the file that includes their sources
  std::map<std::string, std::vector<Finding>> remarks_;  // about the text of each taken file
  StudentBuild result_;
};

}  // namespace

std::vector<std::string> OpaqueFiles(const Sdk& sdk, const std::string& tree) {
  std::set<std::string> folders;
  for (const std::string& path : sdk.unseen) folders.insert(ParentOf(path));
  std::vector<std::string> paths;
  for (const std::string& folder : folders) {
    for (const std::string& name :
         CxxFilesIn(absl::StrCat(tree, "/", kOpaqueFolder, "/", folder))) {
      paths.push_back(absl::StrCat(folder, "/", name));
    }
  }
  return paths;
}

absl::StatusOr<StudentBuild> BuildStudent(const StudentBuildRequest& request,
                                          const Sandbox& sandbox) {
  const absl::StatusOr<ScratchFolder> scratch = ScratchFolder::Make();
  if (!scratch.ok()) return scratch.status();
  return Builder(request, sandbox, *scratch).Build();
}

std::string CompilerVersion() {
  const auto output = OutputOf({CompilerPath(), "--version"}, absl::Seconds(20));
  if (!output.ok()) return "unknown";
  const std::vector<std::string> lines = absl::StrSplit(*output, '\n');
  return lines[0];
}

}  // namespace grading
