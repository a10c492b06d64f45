// Part of Raftlab, under the MIT License (see LICENSE).
//
// The functions at the end have the symbols of those in libc, and the linker finds them first. libstdc++
// calls them for fstream and std::filesystem. glibc's own reads (time zones, locales) use internal names.

#include "tests/harness/real_files.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <iostream>
#include <set>
#include <span>
#include <string_view>
#include <sys/syscall.h>
#include <unistd.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "report/text/warning_key.h"
#include "sim/choices.h"
#include "sim/race_hooks.h"
#include "sim/real.h"
#include "sim/threads/places.h"
#include "sim/threads/thread.h"
#include "sim/warning.h"
#include "sim/world/world.h"

namespace tests {
namespace {

constexpr int kMostFileWarnings = 16;  // of a run, which must keep room for other warnings
constexpr size_t kLongestShownPath = 300;

// Null while the warnings are off. Other libraries open files before this file's initialisers run.
constinit const char* g_simulated_disk = nullptr;
constinit int g_file_warnings = 0;

// Libraries read these paths for their own work, and no server keeps its state there.
bool IsOfSystem(std::string_view path) {
  if (path.starts_with("/dev/shm/")) return false;
  const auto is_below = [path](std::string_view root) {
    return path == root || (path.starts_with(root) && path[root.size()] == '/');
  };
  constexpr std::string_view kRoots[] = {"/dev", "/proc", "/sys", "/etc/localtime",
                                         "/etc/timezone"};
  return std::ranges::any_of(kRoots, is_below) || path.find("/share/zoneinfo") != path.npos;
}

// std::filesystem looks at a path before it makes or removes it, as for a debug log. A sanitizer reads
// the program for its report. In both cases the server learns nothing.
bool ReadsForItself(const void* caller) {
  Dl_info info;
  if (dladdr(caller, &info) == 0) return false;
  if (info.dli_fname != nullptr && std::strstr(info.dli_fname, "san.so") != nullptr) return true;
  const std::string_view name = info.dli_sname != nullptr ? info.dli_sname : "";
  const auto is_named = [name](const char* part) { return name.find(part) != name.npos; };
  return name.starts_with("_ZNSt10filesystem") &&
         std::ranges::any_of(std::array{"create_director", "remove", "temp_directory"}, is_named);
}

// `return_address` is that of the replaced function. Each place in the code gets one warning in a run.
void NoteRead(const char* path, const void* return_address) {
  if (g_simulated_disk == nullptr || !sim::threads::IsOnNode()) return;
  const bool has_path = path != nullptr && *path != '\0';
  if (!has_path || g_file_warnings == kMostFileWarnings || IsOfSystem(path)) return;
  const sim::races::Uninstrumented unwatched;
  // The system's libraries have no frame pointers, so this unwinds the stack.
  std::array<void*, 32> frames = {};
  const auto end = frames.begin() + backtrace(frames.data(), frames.size());
  const std::span<void* const> callers(std::find(frames.begin(), end, return_address), end);
  uint64_t place = 0;
  for (void* const caller : callers) place = sim::Mix(place, reinterpret_cast<uintptr_t>(caller));
  static auto* const known_places = new std::set<uint64_t>;
  if (!known_places->insert(place).second || std::ranges::any_of(callers, ReadsForItself)) return;
  ++g_file_warnings;
  const std::string file = absl::Utf8SafeCEscape(std::string(path).substr(0, kLongestShownPath));
  const std::string mark = sim::threads::MarkOf(callers, sim::threads::OwnProcess().program) +
                           std::string(sim::threads::kMarkEnd);
  const std::string text =
      absl::StrCat("a server reads the real file \"", file, "\" at ", mark,
                   ". Real files are not simulated and outlive the run, so the same seed may give "
                   "a different run. Use the simulated disk: ",
                   g_simulated_disk, ".");
  // No output of the machine: a crash in this step would lose it, and the file may well be its cause.
  sim::AddWarningOnce({.kind = sim::Warning::Kind::kRealFile, .place = mark, .text = text},
                      &sim::World::Current().evidence().warnings);
}

// A file that begins empty has nothing of an earlier run.
bool FlagsRead(int flags) {
  const bool begins_empty = (flags & (O_TRUNC | O_EXCL)) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
  return (flags & O_ACCMODE) != O_WRONLY && !begins_empty;
}

bool ModeReads(const char* mode) {
  return mode[0] == 'r' || (mode[0] == 'a' && std::strchr(mode, '+') != nullptr);
}

// glibc exports stat only since 2.33, and __xstat only before, so dlsym may find neither. On 64-bit
// processors, all their forms are this system call.
int StatAt(int folder, const char* path, void* out, int flags) {
  return static_cast<int>(syscall(SYS_newfstatat, folder, path, out, flags));
}

}  // namespace

void WatchRealFiles(const char* disk) { g_simulated_disk = disk; }

void TellRealFiles(const std::vector<sim::Warning>& warnings) {
  static std::set<std::string> told;
  for (const sim::Warning& warning : warnings) {
    if (warning.kind == sim::Warning::Kind::kRealFile &&
        told.insert(sim::IdentityOf(warning)).second)
      std::cout << "warning: " << warning.text << "\n";
  }
}

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types and lists

// Defines the symbol `name`, as sim/threads/posix.cc does. It is weak, because a program may have a
// function or a variable of this name.
#define RAFTLAB_WATCH(Result, name, parameters, reads, call) \
  [[gnu::weak]] Result Watched_##name parameters asm(#name); \
  Result Watched_##name parameters {                         \
    if (reads) NoteRead(path, __builtin_return_address(0));  \
    return call;                                             \
  }
#define RAFTLAB_FORWARD(Result, name, parameters, reads, arguments) \
  RAFTLAB_WATCH(Result, name, parameters, reads, SIM_REAL_LIKE(Watched_##name, name) arguments)

// Each of these functions has a second name, for 64-bit offsets. With _FORTIFY_SOURCE, open may become
// __open_2. The optional mode of open travels in the same register as a plain parameter.
// clang-format off
#define RAFTLAB_WATCH_FILES(bits) \
  RAFTLAB_FORWARD(void*, fopen##bits, (Path path, const char* mode), ModeReads(mode), (path, mode)) \
  RAFTLAB_FORWARD(void*, freopen##bits, (Path path, const char* mode, void* file), ModeReads(mode), (path, mode, file)) \
  RAFTLAB_FORWARD(int, open##bits, (Path path, int flags, int mode), FlagsRead(flags), (path, flags, mode)) \
  RAFTLAB_FORWARD(int, __open##bits##_2, (Path path, int flags), FlagsRead(flags), (path, flags)) \
  RAFTLAB_FORWARD(int, openat##bits, (int at, Path path, int flags, int mode), FlagsRead(flags), (at, path, flags, mode)) \
  RAFTLAB_FORWARD(int, __openat##bits##_2, (int at, Path path, int flags), FlagsRead(flags), (at, path, flags)) \
  RAFTLAB_FORWARD(int, scandir##bits, (Path path, void* out, void* keep, void* less), true, (path, out, keep, less)) \
  RAFTLAB_WATCH(int, stat##bits, (Path path, void* out), true, StatAt(AT_FDCWD, path, out, 0)) \
  RAFTLAB_WATCH(int, __xstat##bits, (int, Path path, void* out), true, StatAt(AT_FDCWD, path, out, 0)) \
  RAFTLAB_WATCH(int, lstat##bits, (Path path, void* out), true, StatAt(AT_FDCWD, path, out, AT_SYMLINK_NOFOLLOW)) \
  RAFTLAB_WATCH(int, __lxstat##bits, (int, Path path, void* out), true, StatAt(AT_FDCWD, path, out, AT_SYMLINK_NOFOLLOW)) \
  RAFTLAB_WATCH(int, fstatat##bits, (int at, Path path, void* out, int flags), true, StatAt(at, path, out, flags)) \
  RAFTLAB_WATCH(int, __fxstatat##bits, (int, int at, Path path, void* out, int flags), true, StatAt(at, path, out, flags))

using Path = const char*;
RAFTLAB_WATCH_FILES()
RAFTLAB_WATCH_FILES(64)
RAFTLAB_FORWARD(void*, opendir, (Path path), true, (path))
RAFTLAB_FORWARD(int, access, (Path path, int mode), true, (path, mode))
RAFTLAB_FORWARD(int, faccessat, (int at, Path path, int mode, int flags), true, (at, path, mode, flags))
RAFTLAB_FORWARD(int, statx, (int at, Path path, int flags, unsigned mask, void* out), true, (at, path, flags, mask, out))
// clang-format on

// NOLINTEND(bugprone-macro-parentheses)

}  // namespace tests
