// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/compile/student_build.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "grading/submissions/compile/compiler.h"
#include "grading/submissions/compile/shared_units.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/plain_files.h"
#include "grading/submissions/suspicious.h"
#include "runner/solution/linking.h"
#include "runner/solution/units.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace grading {
namespace {

constexpr int64_t kLargestSource = 16 << 20;

class Builder {
 public:
  Builder(const StudentBuildRequest& request, const Sandbox& sandbox, const ScratchFolder& scratch)
      : request_(request),
        sandbox_(sandbox),
        compiler_(sandbox, request, scratch.path()),
        input_{.source_set = request.source_set,
               .added = request.added,
               .untouched = request.untouched,
               .node_host = request.node_host} {
    if (request.on_compile) compiler_.OnCompile([this](const Unit& unit) { ShowProgress(unit); });
  }

  absl::StatusOr<StudentBuild> Build() {
    RETURN_IF_ERROR(compiler_.Prepare());
    RETURN_IF_ERROR(AddGivenFiles());
    RETURN_IF_ERROR(AddReference());
    RETURN_IF_ERROR(AddStudentsFiles());
    for (auto& [unit, shared] : FindSharedUnits(input_, given_))
      compiler_.Share(unit, std::move(shared));
    // Without bubblewrap, another submission's compiler could change such an object.
    if (sandbox_.kind() == Sandbox::Kind::kBubblewrap)
      compiler_.ShareLabs(FindLabsBelow(input_, given_));
    ASSIGN_OR_RETURN(const Plan plan, MakePlan());
    RETURN_IF_ERROR(Report(plan));
    result_.outcome.cpu_seconds = compiler_.cpu_seconds();
    return std::move(result_);
  }

 private:
  using Role = LinkSource::Role;

  void ShowProgress(const Unit& unit) {
    const SourceSet& source_set = request_.source_set;
    std::set<std::string> all = compiled_;
    for (const auto* paths :
         {&source_set.unseen, &source_set.sources, &source_set.replaceable, &request_.taken}) {
      for (const std::string& it : *paths) {
        if (IsSource(it)) all.insert(it);
      }
    }
    request_.on_compile(std::ssize(compiled_), std::ssize(all));
    compiled_.insert(unit.begin(), unit.end());
  }

  static absl::StatusOr<std::string> Read(const std::string& root, const std::string& path) {
    std::optional<std::string> text = ReadFileBelow(RootWith(root, path), path, kLargestSource);
    if (!text) return absl::InternalError(absl::StrCat("cannot read ", root, "/", path, "."));
    return *std::move(text);
  }

  // Copies a file into the compiler's reach, and returns its text.
  absl::StatusOr<std::string> Copy(const std::string& root, const std::string& path) {
    ASSIGN_OR_RETURN(std::string text, Read(root, path));
    RETURN_IF_ERROR(compiler_.Write(path, text));
    return text;
  }

  absl::Status AddGivenFiles() {
    for (const std::string& path : GivenFiles(request_.source_set, request_.tree)) {
      ASSIGN_OR_RETURN(const std::string text, Copy(request_.tree, path));
      given_[path] = text;
    }
    return absl::OkStatus();
  }

  // A compiler can copy or quote every readable file, so the student's gets only the public headers.
  absl::Status AddReference() {
    const std::string opaque = absl::StrCat(request_.tree, "/", kOpaqueFolder);
    std::map<std::string, std::string> roots;  // by path
    for (const std::string& path : request_.source_set.unseen) roots[path] = request_.tree;
    for (const std::string& path : OpaqueFiles(request_.source_set, request_.tree)) {
      if (IsSource(path)) roots[path] = opaque;
      if (!IsHeader(path)) continue;
      RETURN_IF_ERROR(Copy(opaque, path).status());
    }
    std::vector<std::string> sources;
    Outlines outlines;
    for (const auto& [path, root] : roots) {
      const bool is_hidden =
          IsSource(path) || std::filesystem::exists(opaque + "/" + ParentOf(path));
      ASSIGN_OR_RETURN(const std::string text, is_hidden ? Read(root, path) : Copy(root, path));
      reference_[path] = text;
      outlines[path] = OutlineOf(text);
      if (IsSource(path)) sources.push_back(path);
    }
    for (const Unit& unit : FindUnits(sources, outlines)) {
      AddReferenceUnit(unit);
      for (const std::string& source : unit) std::erase(sources, source);
    }
    for (const std::string& source : sources) AddReferenceUnit({source});
    return compiler_.Announce(input_.reference);
  }

  void AddReferenceUnit(const Unit& unit) {
    input_.reference.push_back(unit);
    compiler_.Share(unit, {.files = WithGivenHeaders(reference_, given_), .is_reference = true});
  }

  // Waits for the reference's objects. A unit that does not compile is replaced by its sources.
  absl::Status FinishReference() {
    for (size_t i = 0; i < input_.reference.size();) {
      const Unit unit = input_.reference[i];
      ASSIGN_OR_RETURN(const Compilation compiled, compiler_.Compile(unit));
      if (compiled.ok()) {
        ++i;
        continue;
      }
      if (unit.size() == 1) return absl::InternalError(unit[0] + " of this tree does not compile.");
      std::erase(input_.reference, unit);
      for (const std::string& source : unit) AddReferenceUnit({source});
    }
    return absl::OkStatus();
  }

  absl::StatusOr<Plan> MakePlan() {
    // Only bubblewrap keeps two running compilers apart. Without it, the reference's must be gone first.
    if (sandbox_.kind() != Sandbox::Kind::kBubblewrap) RETURN_IF_ERROR(FinishReference());
    const std::vector<Unit> assumed = input_.reference;
    ASSIGN_OR_RETURN(Plan plan, BuildSolution(input_, &compiler_));
    RETURN_IF_ERROR(FinishReference());
    if (input_.reference == assumed) return plan;
    return BuildSolution(input_, &compiler_);
  }

  absl::Status AddStudentsFiles() {
    for (const std::string& path : request_.taken) {
      if (IsInReference(request_.source_set, path)) continue;
      ASSIGN_OR_RETURN(const std::string text, Copy(request_.files, path));
      input_.texts[path] = text;
    }
    for (const std::string& path : request_.source_set.replaceable) {
      if (input_.texts.contains(path)) continue;
      ASSIGN_OR_RETURN(const std::string text, ReadSkeleton(request_.tree, path));
      RETURN_IF_ERROR(compiler_.Write(path, text));
      input_.stand_ins[path] = text;
    }
    return absl::OkStatus();
  }

  absl::Status Report(const Plan& plan) {
    for (const LinkSource& source : plan.linking.linked) {
      const Unit& unit = plan.UnitOf(source);
      if (std::ranges::count(input_.reference, unit) > 0) continue;
      ASSIGN_OR_RETURN(const Compilation compiled, compiler_.Compile(unit));
      if (plan.linking.ok) Quote(compiled);
      if (source.role == Role::kGiven || source.role == Role::kStandIn) continue;
      Add(ScanSymbols(absl::StrJoin(unit, " or "), compiled.symbols));
    }
    for (const auto& [path, text] : input_.texts) {
      if (!plan.linking.ok || plan.files.contains(path)) Add(ScanSource(path, text));
    }
    result_.outcome.ok = plan.ok() && plan.exceeded_limit.empty();
    if (result_.outcome.ok) {
      ReportLeftOut(plan);
    } else {
      ReportProblems(plan);
    }
    return absl::OkStatus();
  }

  void ReportProblems(const Plan& plan) {
    std::error_code ignored;
    std::filesystem::remove(request_.library, ignored);
    result_.broken = plan.broken;
    Quote(plan.failed);
    const bool has_died_silently = !plan.failed.ok() && plan.failed.output.empty();
    result_.outcome.was_stopped = compiler_.HasHitLimit() || has_died_silently;
    if (!plan.exceeded_limit.empty()) Fail({"the solution is too large: " + plan.exceeded_limit});
    for (const BuildProblem& problem : plan.problems) Fail(problem);
  }

  void Fail(const BuildProblem& problem) {
    const std::string& why = problem.text;
    std::string sentence = problem.is_of_linking ? "the files do not link: " + why : why;
    sentence[0] = absl::ascii_toupper(sentence[0]);
    absl::StrAppend(&result_.outcome.output, sentence, ".\n");
    Add({{Finding::Severity::kError, "build", absl::StrCat("It does not build: ", why, ".")}});
  }

  void ReportLeftOut(const Plan& plan) {
    const Linking& linking = plan.linking;
    if (std::ranges::any_of(linking.clashes, &Clash::is_doubtful)) {
      const auto demangle = [&](const std::string& name) { return compiler_.Demangle(name); };
      Add({{Finding::Severity::kWarning, "ambiguous",
            absl::StrCat("The first of two files was used: ",
                         PlainText(WhyNotLinked(linking, demangle)), ".")}});
    }
    for (const auto& [source, other] : plan.replaced) {
      Add({{Finding::Severity::kWarning, "ambiguous",
            absl::StrCat(source, " does not compile, so ", other, " was used in its place.")}});
    }
    constexpr int kMostNamedFiles = 10;  // a library may have hundreds
    int named = 0;
    Examples unneeded;
    for (const auto& [path, text] : input_.texts) {
      if (plan.files.contains(path)) continue;
      const auto clash =
          std::ranges::find(linking.clashes, path, [](const Clash& it) { return it.loser.path; });
      if (request_.added.contains(path)) result_.unused.insert(path);
      if (std::ranges::count(linking.broken, path, &LinkSource::path) > 0) {
        LeaveOut(path, "it does not compile, and the other files build without it");
      } else if (clash != linking.clashes.end()) {
        LeaveOut(path, "it defines a function or a variable of " + clash->winner.path + " again");
      } else if (request_.added.contains(path) && ++named <= kMostNamedFiles) {
        LeaveOut(path, "no other file needs it");
      } else if (request_.added.contains(path)) {
        unneeded.Add(path);
      }
    }
    unneeded.Report(Finding::Severity::kNote, "left-out", "was left out: no other file needs it",
                    "were left out, because no other file needs them", &result_.findings);
  }

  void LeaveOut(const std::string& path, const std::string& why) {
    Add({{.kind = "left-out", .text = absl::StrCat(path, " was left out: ", why, ".")}});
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
  const Sandbox& sandbox_;
  SandboxedCompiler compiler_;
  Texts given_;
  Texts reference_;
  PlanInput input_;
  std::set<std::string> compiled_;  // sources
  StudentBuild result_;
};

}  // namespace

std::vector<std::string> OpaqueFiles(const SourceSet& source_set, const std::string& tree) {
  std::set<std::string> folders;
  for (const std::string& path : source_set.unseen) folders.insert(ParentOf(path));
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
  ASSIGN_OR_RETURN(const ScratchFolder scratch, ScratchFolder::Make());
  return Builder(request, sandbox, scratch).Build();
}

std::string CompilerVersion() {
  const auto output = OutputOf({CompilerPath(), "--version"}, absl::Seconds(20));
  if (!output.ok()) return "unknown";
  const std::vector<std::string> lines = absl::StrSplit(*output, '\n');
  return lines[0];
}

}  // namespace grading
