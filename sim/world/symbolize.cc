// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/symbolize.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <map>
#include <set>
#include <unistd.h>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace sim {
namespace {

SymbolSource g_source;
bool g_shows_other_projects = false;
std::string_view g_given;

constexpr size_t kMostNameBytes = 100;
constexpr size_t kMostPathBytes = 200;
constexpr size_t kMostSymbols = 100;
constexpr char kFlags[] = "-aCfi -e ";  // -a: each answer begins with its address
constexpr size_t kAddressBytes = 18;
constexpr const char* kDependencies[] = {"/usr/include/", "/include/c++/", "/absl/",
                                         "/boost/",       "/gtest/",       "/include/raftlab/"};

// A library may be installed inside the project's folder, for example in a conda environment.
bool IsOfDependency(const std::string& path) {
  return std::ranges::any_of(kDependencies,
                             [&](const char* folder) { return absl::StrContains(path, folder); });
}

// Returns the path from the project's folder on, or "" for foreign code. Graded builds write such
// paths already. Some builds write all paths relative to the build's folder.
std::string OwnPath(const std::string& path) {
  if (absl::StartsWith(path, "./")) return OwnPath(path.substr(2));  // from a precompiled header
  const std::string here = __FILE__;
  const std::string root = here.substr(0, here.size() - std::strlen("sim/world/symbolize.cc"));
  const size_t at = root[0] == '/' ? 0 : path.find(root);
  const std::string own = absl::StartsWith(path.substr(std::min(at, path.size())), root)
                              ? path.substr(at + root.size())
                              : path;
  if (IsOfDependency(own)) return "";
  const bool inside = own.find('/') != own.npos && own[0] != '/' && own[0] != '?' &&
                      !absl::StrContains(own, "..") && own.size() <= kMostPathBytes;
  const bool is_of_other_project = g_shows_other_projects && absl::StartsWith(own, "/");
  return inside || is_of_other_project ? own : "";
}

// Replaces unprintable characters: a student's symbol may have any name.
std::string Readable(std::string text) {
  for (char& c : text) {
    if (!absl::ascii_isprint(static_cast<unsigned char>(c))) c = '?';
  }
  return text;
}

// `name` is empty for a lambda whose function is unknown.
CodeLine LineInFunction(const std::string& name, bool is_lambda) {
  if (name.empty()) return {.function = "a lambda", .name = "a lambda", .is_lambda = true};
  return {.function = absl::StrCat(is_lambda ? "a lambda in " : "", name, "()"),
          .name = name.substr(name.find_last_of(": ") + 1),
          .is_lambda = is_lambda};
}

// Has the name as a student has written it: without parameters and arguments of templates.
CodeLine LineInSymbol(const std::string& symbol) {
  constexpr absl::string_view kStoredLambda = "std::_Function_handler<";
  const std::string name =
      absl::StrReplaceAll(symbol, {{"(anonymous namespace)::", ""}, {"[abi:cxx11]", ""}});
  if (absl::StartsWith(name, "operator()")) return LineInFunction("", /*is_lambda=*/true);
  if (name == "_M_run" || absl::EndsWith(name, ">::_M_run()"))
    return {.function = "the function of a thread", .name = "a thread", .is_lambda = true};
  // The handler's first argument is a signature, and the second one names the lambda's function.
  const bool is_stored = absl::StartsWith(name, kStoredLambda);
  bool is_signature = is_stored;
  std::string plain;
  int depth = 0;
  for (size_t i = is_stored ? kStoredLambda.size() : 0; i < name.size(); ++i) {
    const char c = name[i];
    if (depth == 0 && !is_signature && absl::EndsWith(plain, "::operator")) break;
    if (depth == 0 && !is_signature && c == '(') {
      return LineInFunction(std::string(absl::StripAsciiWhitespace(plain)),
                            absl::StrContains(name.substr(i), "{lambda"));
    }
    if (c == '<' || c == '(') ++depth;
    if (depth == 0 && !is_signature) plain += c;
    if (c == '>' || c == ')') --depth;
    if (depth == 0 && c == ',') is_signature = false;
  }
  if (is_stored) return LineInFunction("", /*is_lambda=*/true);
  return {.function = name, .name = name};
}

using Address = std::pair<std::string, uint64_t>;  // module and offset

// The lines of each address that was looked up. Many runs of a wrong server fail at the same place.
std::map<Address, std::vector<CodeLine>>& KnownLines() {
  static auto* const known = new std::map<Address, std::vector<CodeLine>>;
  return *known;
}

// Reads pairs of lines, a function and its place. Inlined functions come first, innermost first.
void ReadAnswer(const std::string& text, const std::string& module,
                const std::set<uint64_t>& asked) {
  const std::vector<std::string> answer = absl::StrSplit(text, '\n');
  std::vector<CodeLine>* lines = nullptr;
  for (size_t i = 0; i + 1 < answer.size(); ++i) {
    uint64_t offset = 0;
    if (answer[i].size() == kAddressBytes && absl::SimpleHexAtoi(answer[i], &offset) &&
        asked.contains(offset)) {
      lines = &KnownLines()[{module, offset}];
      lines->clear();
      continue;
    }
    CodeLine line = LineInSymbol(answer[i]);
    const std::string& place = answer[++i];
    line.place = Readable(OwnPath(place.substr(0, place.find(" (discriminator"))));
    if (lines == nullptr || line.place.empty() || lines->size() == kMostSymbols) continue;
    line.file = line.place.substr(0, line.place.rfind(':'));
    for (std::string* const text : {&line.function, &line.name}) {
      *text =
          Readable(text->substr(0, kMostNameBytes) + (text->size() > kMostNameBytes ? "..." : ""));
    }
    lines->push_back(std::move(line));
  }
}

std::string Addr2Line(const std::string& arguments) {
  FILE* pipe = popen(absl::StrCat("LC_ALL=C addr2line ", arguments, " 2>/dev/null").c_str(), "r");
  if (pipe == nullptr) return "";
  std::string text;
  char buffer[4096];
  while (const size_t got = fread(buffer, 1, sizeof(buffer), pipe)) text.append(buffer, got);
  pclose(pipe);
  return text;
}

// The project's libraries are linked into the program. Its module name is the path that started it,
// which may be relative or lead through a symbolic link.
Address AddressOf(const Frame& frame) {
  static const auto* const self = [] {
    char path[4096] = {};
    return new std::string(readlink("/proc/self/exe", path, sizeof(path) - 1) > 0 ? path : "");
  }();
  const bool is_relative = !frame.module.empty() && frame.module[0] != '/';
  const bool is_self =
      is_relative || frame.module == *self || frame.module == program_invocation_name;
  return {is_self ? "" : frame.module.empty() ? "?" : frame.module, frame.offset};
}

bool IsOfFramework(const std::string& line) {
  return (line.starts_with("sim/") || line.starts_with("labrpc/")) &&
         !absl::StrContains(line, "_test.cc:");
}

}  // namespace

bool IsInGivenFile(const std::string& line) {
  // Some builds write paths relative to an include folder, or to the build's folder.
  if (line.starts_with("./") || line.starts_with("../"))
    return IsInGivenFile(line.substr(line.find('/') + 1));
  const std::string path = line.substr(0, line.find(':'));
  return path.starts_with("labgob/") ||
         absl::StrContains(absl::StrCat(" ", std::string(g_given), " "),
                           absl::StrCat(" ", path, " "));
}

std::string OwnSourcePath(const std::string& path) {
  const std::string own = OwnPath(path);
  return IsOfFramework(own) || IsInGivenFile(own) ? "" : own;
}

void ShowSourcesOfOtherProjects() { g_shows_other_projects = true; }

void SetSymbolSource(SymbolSource source) { g_source = std::move(source); }

std::string ModuleOfServers() { return g_source.modules.empty() ? "." : g_source.modules.back(); }

void SetGivenFiles(std::string_view paths) { g_given = paths; }

void LookUpFrames(const std::vector<Frame>& frames) {
  std::map<std::string, std::set<uint64_t>> unknown;
  for (const Frame& frame : frames) {
    const Address address = AddressOf(frame);
    if (KnownLines().try_emplace(address).second) unknown[address.first].insert(address.second);
  }
  for (const auto& [module, asked] : unknown) {
    std::string offsets;
    for (const uint64_t offset : asked) absl::StrAppendFormat(&offsets, " 0x%x", offset);
    if (module.empty()) {
      ReadAnswer(Addr2Line(absl::StrCat(kFlags, "/proc/", getpid(), "/exe", offsets)), module,
                 asked);
    } else if (std::ranges::count(g_source.modules, module) > 0 &&
               !absl::StrContains(module, " ")) {
      const std::string arguments = absl::StrCat(kFlags, module, offsets);
      ReadAnswer(g_source.ask ? g_source.ask(arguments) : Addr2Line(arguments), module, asked);
    }
  }
}

std::vector<CodeLine> Symbolize(const std::vector<Frame>& frames, CodeOf wanted) {
  LookUpFrames(frames);
  std::vector<CodeLine> lines;
  for (const Frame& frame : frames) {
    for (const CodeLine& line : KnownLines()[AddressOf(frame)]) {
      const bool is_shown = wanted == CodeOf::kFramework || !IsOfFramework(line.place);
      if (is_shown && lines.size() < kMostSymbols) lines.push_back(line);
    }
  }
  // Students do not edit the given files, but those may be better than no place at all.
  const auto is_given = [](const CodeLine& line) { return IsInGivenFile(line.place); };
  const bool needs_given = wanted == CodeOf::kLab && std::ranges::all_of(lines, is_given);
  if (wanted != CodeOf::kFramework && !needs_given) std::erase_if(lines, is_given);
  return lines;
}

}  // namespace sim
