// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/suspicious.h"

#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

constexpr size_t kMostNames = 20;  // in one finding

using Names = std::set<std::string>;

// Functions and variables of the C library that no Raft uses, not even through the C++ library. Those of
// a debug log, getenv and exit are ordinary habits, so they are not here.
constexpr char kSystem[] =
    "fork vfork clone execve execv execvp execl execlp system popen kill raise socket "
    "connect mmap mmap64 munmap mprotect _exit _Exit quick_exit ptrace dlopen dlsym "
    "dl_iterate_phdr environ __environ setenv openat "
    "read pread pwrite readlink opendir sigaction signal prctl dup2 sendmsg recvmsg "
    "send recv process_vm_readv process_vm_writev memfd_create longjmp __longjmp_chk";
constexpr char kInstructions[] = "asm __asm __asm__ __rdtsc __rdtscp __builtin_ia32_rdtsc";

// The object defines this name, though it belongs to C, to operator new or delete, or to Raftlab.
bool IsForeign(const std::string& name) {
  if (!absl::StartsWith(name, "_Z")) return true;
  for (const char* owner : {"_Znw", "_Zna", "_Zdl", "_Zda", "_ZN3sim", "_ZN6labrpc", "_ZN6labgob"})
    if (absl::StartsWith(name, owner)) return true;
  return false;
}

void Report(const std::string& path, const char* verb, const Names& names,
            std::vector<Finding>* findings) {
  if (names.empty()) return;
  std::vector<std::string> some(names.begin(), names.end());
  if (some.size() > kMostNames) some.resize(kMostNames);
  findings->push_back(
      {.severity = Finding::Severity::kWarning,
       .kind = "suspicious",
       .text = absl::StrCat("The code of ", path, " ", verb, " ",
                            PlainText(absl::StrJoin(some, ", ")), ", which no Raft does.")});
}

}  // namespace

std::vector<Finding> ScanSymbols(const std::string& path, const std::string& symbols) {
  static const Names system = absl::StrSplit(kSystem, ' ');
  Names calls;
  Names replaces;
  for (const absl::string_view line : absl::StrSplit(symbols, '\n')) {
    const std::vector<std::string> fields = absl::StrSplit(line, ' ');  // name, type, ...
    if (fields.size() < 2) continue;
    if (fields[1] == "U" && system.count(fields[0]) > 0) calls.insert(fields[0]);
    // Strong definitions. Templates and inline functions are weak.
    const bool is_strong = fields[1] == "T" || fields[1] == "D" || fields[1] == "B";
    if (is_strong && IsForeign(fields[0])) replaces.insert(fields[0]);
  }
  std::vector<Finding> findings;
  Report(path, "calls", calls, &findings);
  Report(path, "replaces", replaces, &findings);
  return findings;
}

std::vector<Finding> ScanSource(const std::string& path, const std::string& text) {
  static const Names instructions = absl::StrSplit(kInstructions, ' ');
  Names uses;
  for (const absl::string_view word : absl::StrSplit(text, absl::ByAnyChar(" \t\n(){};,=+-\""))) {
    if (instructions.contains(std::string(word))) uses.emplace(word);
  }
  std::vector<Finding> findings;
  Report(path, "uses", uses, &findings);
  return findings;
}

}  // namespace grading
