// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/symbolize.h"

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <map>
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

constexpr size_t kMostNameBytes = 100;
constexpr size_t kMostPathBytes = 200;
constexpr size_t kMostSymbols = 100;
constexpr char kFlags[] = "-aCfi -e ";  // -a: each answer begins with its address
constexpr size_t kAddressBytes = 18;
constexpr const char* kDependencies[] = {"/usr/include/", "/include/c++/", "/absl/",
                                         "/boost/",       "/gtest/",       "/include/raftlab/"};

bool IsSourceOfOtherProject(const std::string& path) {
  if (!g_shows_other_projects || !absl::StartsWith(path, "/")) return false;
  return std::ranges::none_of(kDependencies,
                              [&](const char* folder) { return absl::StrContains(path, folder); });
}

// Returns the path from the project's folder on, or "" for foreign code. Graded builds write such
// paths already. Some builds write all paths relative to the build's folder.
std::string OwnPath(const std::string& path) {
  const std::string here = __FILE__;
  const std::string root = here.substr(0, here.size() - std::strlen("sim/world/symbolize.cc"));
  const size_t at = root[0] == '/' ? 0 : path.find(root);
  const std::string own = absl::StartsWith(path.substr(std::min(at, path.size())), root)
                              ? path.substr(at + root.size())
                              : path;
  const bool inside = own.find('/') != own.npos && own[0] != '/' && own[0] != '?' &&
                      !absl::StrContains(own, "..") && own.size() <= kMostPathBytes;
  return inside || IsSourceOfOtherProject(own) ? own : "";
}

// Replaces unprintable characters: a student's symbol may have any name.
std::string Readable(std::string text) {
  for (char& c : text) {
    if (!absl::ascii_isprint(static_cast<unsigned char>(c))) c = '?';
  }
  return text;
}

// Returns the name as a student has written it: without parameters and arguments of templates.
std::string PlainName(const std::string& symbol) {
  constexpr absl::string_view kStoredLambda = "std::_Function_handler<";
  const std::string name =
      absl::StrReplaceAll(symbol, {{"(anonymous namespace)::", ""}, {"[abi:cxx11]", ""}});
  if (absl::StartsWith(name, "operator()")) return "a lambda";
  // The handler's first argument is a signature, and the second one names the lambda's function.
  const bool is_stored = absl::StartsWith(name, kStoredLambda);
  bool is_signature = is_stored;
  std::string plain;
  int depth = 0;
  for (size_t i = is_stored ? kStoredLambda.size() : 0; i < name.size(); ++i) {
    const char c = name[i];
    if (depth == 0 && !is_signature && absl::EndsWith(plain, "::operator")) return name;
    if (depth == 0 && !is_signature && c == '(') {
      return absl::StrCat(absl::StrContains(name.substr(i), "{lambda") ? "a lambda in " : "",
                          absl::StripAsciiWhitespace(plain), "()");
    }
    if (c == '<' || c == '(') ++depth;
    if (depth == 0 && !is_signature) plain += c;
    if (c == '>' || c == ')') --depth;
    if (depth == 0 && c == ',') is_signature = false;
  }
  return name;
}

// If the line is the address of a frame in `module`, returns the frame's index. Otherwise npos.
size_t AnswerTo(const std::string& line, const std::vector<Frame>& frames,
                const std::string& module) {
  uint64_t offset = 0;
  if (line.size() != kAddressBytes || !absl::SimpleHexAtoi(line, &offset)) return line.npos;
  const auto frame = std::find_if(frames.begin(), frames.end(), [&](const Frame& candidate) {
    return candidate.module == module && candidate.offset == offset;
  });
  return frame == frames.end() ? line.npos : static_cast<size_t>(frame - frames.begin());
}

// Reads pairs of lines, a function and its place. Inlined functions come first, innermost first.
void ReadAnswer(const std::string& text, const std::vector<Frame>& frames,
                const std::string& module, bool framework,
                std::vector<std::vector<std::string>>* lines_of) {
  const std::vector<std::string> answer = absl::StrSplit(text, '\n');
  size_t frame = answer[0].npos;
  for (size_t i = 0; i + 1 < answer.size();) {
    if (const size_t begins = AnswerTo(answer[i], frames, module); begins != answer[i].npos) {
      frame = begins;
      (*lines_of)[frame].clear();
      ++i;
      continue;
    }
    const std::vector<std::string> place = absl::StrSplit(answer[i + 1], " (discriminator");
    const std::string path = OwnPath(place[0]);
    const std::string name = PlainName(answer[i]);
    i += 2;
    const bool is_framework =
        (absl::StartsWith(path, "sim/") || absl::StartsWith(path, "labrpc/")) &&
        !absl::StrContains(path, "_test.cc:");
    if (frame == name.npos || path.empty() || (!framework && is_framework)) continue;
    const char* more = name.size() > kMostNameBytes ? "..." : "";
    (*lines_of)[frame].push_back(
        Readable(absl::StrCat(path, " ", name.substr(0, kMostNameBytes), more)));
  }
}

// Remembers the answers: many runs of a wrong server crash at the same place.
const std::string& Addr2Line(const std::string& arguments) {
  static std::map<std::string, std::string> answers;
  const auto [answer, is_new] = answers.try_emplace(arguments);
  std::string& text = answer->second;
  if (!is_new) return text;
  FILE* pipe = popen(absl::StrCat("addr2line ", arguments, " 2>/dev/null").c_str(), "r");
  if (pipe == nullptr) return text;
  char buffer[4096];
  while (const size_t got = fread(buffer, 1, sizeof(buffer), pipe)) text.append(buffer, got);
  pclose(pipe);
  return text;
}

// Returns the offsets of the module's frames, as arguments for addr2line.
std::string Offsets(const std::vector<Frame>& frames, const std::string& module) {
  std::string offsets;
  for (const Frame& frame : frames) {
    if (frame.module == module) absl::StrAppendFormat(&offsets, " 0x%x", frame.offset);
  }
  return offsets;
}

}  // namespace

void ShowSourcesOfOtherProjects() { g_shows_other_projects = true; }

void SetSymbolSource(SymbolSource source) { g_source = std::move(source); }

std::vector<std::string> Symbolize(std::vector<Frame> frames, bool framework) {
  std::vector<std::vector<std::string>> lines_of(frames.size());
  char self[4096] = {};
  if (readlink("/proc/self/exe", self, sizeof(self) - 1) <= 0) return {};
  // The project's libraries are linked into the program, so only the program has the project's
  // code. Its module name may be the relative path that started it.
  for (Frame& frame : frames) {
    if (!absl::StartsWith(frame.module, "/")) frame.module = self;
  }
  if (const std::string offsets = Offsets(frames, self); !offsets.empty()) {
    ReadAnswer(Addr2Line(absl::StrCat(kFlags, "'", self, "'", offsets)), frames, self, framework,
               &lines_of);
  }
  for (const std::string& module : g_source.modules) {
    const std::string offsets = Offsets(frames, module);
    if (offsets.empty() || absl::StrContains(module, " ")) continue;
    ReadAnswer(g_source.ask(absl::StrCat(kFlags, module, offsets)), frames, module, framework,
               &lines_of);
  }
  std::vector<std::string> lines;
  for (const std::vector<std::string>& of_frame : lines_of) {
    lines.insert(lines.end(), of_frame.begin(), of_frame.end());
  }
  if (lines.size() > kMostSymbols) lines.resize(kMostSymbols);
  return lines;
}

}  // namespace sim
