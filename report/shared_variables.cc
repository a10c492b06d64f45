// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/shared_variables.h"

#include <algorithm>
#include <cstdio>
#include <dlfcn.h>
#include <map>
#include <set>
#include <unistd.h>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/origin.h"
#include "sim/races/shared_statics.h"
#include "sim/world/symbolize.h"

namespace sim {
namespace {

constexpr size_t kMostVariables = 3;
constexpr size_t kLongestVariableName = 120;

// The demangled names of this program's symbols, by their offsets.
std::map<uint64_t, std::string> SymbolsOfProgram() {
  std::map<uint64_t, std::string> symbols;
  FILE* const pipe = popen(
      absl::StrCat("LC_ALL=C nm -C --defined-only /proc/", getpid(), "/exe 2>/dev/null").c_str(),
      "r");
  if (pipe == nullptr) return symbols;
  std::string text;
  char buffer[4096];
  while (const size_t got = fread(buffer, 1, sizeof(buffer), pipe)) text.append(buffer, got);
  pclose(pipe);
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const std::vector<std::string> fields =
        absl::StrSplit(line, absl::MaxSplits(' ', 2));  // offset, type, name
    uint64_t offset = 0;
    if (fields.size() == 3 && absl::SimpleHexAtoi(fields[0], &offset)) symbols[offset] = fields[2];
  }
  return symbols;
}

// Inline code of the framework and of the compiler has static variables, too. They change no run.
bool IsOwnVariable(const std::string& name) {
  constexpr const char* kOwners[] = {
      "sim::", "labgob::", "labrpc::", "absl::", "std::", "guard variable", "__", "._"};
  return std::ranges::none_of(kOwners, [&](const char* owner) { return name.starts_with(owner); });
}

// "raft/election.cc:36", or "" if no line of the student's is among the callers.
std::string PlaceOfUse(const races::SharedWord& word) {
  std::vector<Frame> frames;
  for (const void* const caller : word.callers) {
    if (caller != nullptr) frames.push_back(FrameOf(caller));
  }
  const std::vector<CodeLine> lines = Symbolize(frames);
  return lines.empty() ? "" : lines.front().place;
}

std::vector<std::string> DescribeWrittenWords(const std::map<uint64_t, std::string>& symbols) {
  std::vector<std::string> lines;
  std::set<uint64_t> seen;
  for (const races::SharedWord& word : races::SharedWords()) {
    Dl_info program;
    if (!word.is_written || dladdr(word.address, &program) == 0) continue;
    const auto after = symbols.upper_bound(reinterpret_cast<uintptr_t>(word.address) -
                                           reinterpret_cast<uintptr_t>(program.dli_fbase));
    if (after == symbols.begin()) continue;
    const auto& [offset, symbol] = *std::prev(after);
    if (!seen.insert(offset).second || !IsOwnVariable(symbol)) continue;
    const std::string place = PlaceOfUse(word);
    if (place.empty()) continue;
    std::string name =
        absl::StrReplaceAll(symbol, {{"(anonymous namespace)::", ""}, {"[abi:cxx11]", ""}});
    if (name.size() > kLongestVariableName)
      name.replace(0, name.size() - kLongestVariableName, "...");
    lines.push_back(absl::StrCat(name, ", changed at ", place));
    if (lines.size() == kMostVariables) break;
  }
  return lines;
}

}  // namespace

std::vector<std::string> FindSharedVariables(RunOptions options, const RunBody& body) {
  options.verbose = options.finds_races = true;
  races::RecordSharedWords();
  RunInChild(options, body);
  return DescribeWrittenWords(SymbolsOfProgram());
}

}  // namespace sim
