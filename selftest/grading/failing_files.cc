// Part of Raftlab, under the MIT License (see LICENSE).
//
// A library for LD_PRELOAD that makes file operations fail, for file_faults_test.py and laws/. It counts
// the operations on paths that contain $FAULT_FOLDER, also in forked children, and lists them in
// $FAULT_LOG. Operation number $FAULT_AT fails with EIO. So does each later one of the same kind on the
// same path, because a broken file stays broken, and a grading tries each submission twice.
//
// If $FAULT_SIGNAL is a signal's number, the operation does not fail: the program gets that signal
// just before it. After SIGKILL, no child gets to another operation either.
//
// The programs that the tool starts, such as the compiler, run without this library.

#include <atomic>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <string>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace {

struct Shared {
  std::atomic<int> count;
  std::atomic<size_t> broken;  // the hash of the operation that fails
  char folder[PATH_MAX];
  char log[PATH_MAX];
  int fails_at;
  int signal;
  pid_t program;
  // The reader of an archive may write no file, so the list stays in memory until the program ends.
  std::atomic<size_t> listed;
  char list[1 << 22];
};
Shared* shared = nullptr;

[[gnu::constructor]] void ReadEnvironment() {
  const char *folder = getenv("FAULT_FOLDER"), *log = getenv("FAULT_LOG"), *at = getenv("FAULT_AT");
  if (folder == nullptr || log == nullptr || at == nullptr) abort();
  void* const memory =
      mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) abort();
  shared = static_cast<Shared*>(memory);
  snprintf(shared->folder, PATH_MAX, "%s", folder);
  snprintf(shared->log, PATH_MAX, "%s", log);
  shared->fails_at = static_cast<int>(strtol(at, nullptr, 10));
  const char* const signal = getenv("FAULT_SIGNAL");
  shared->signal = signal == nullptr ? 0 : static_cast<int>(strtol(signal, nullptr, 10));
  shared->program = getpid();
  unsetenv("LD_PRELOAD");
}

[[gnu::destructor]] void WriteLog() {
  if (getpid() != shared->program) return;
  const int log = open(shared->log, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
  if (write(log, shared->list, shared->listed) < 0) abort();
}

std::string PathOf(int file) {
  char path[PATH_MAX];
  const std::string link =
      file == AT_FDCWD ? "/proc/self/cwd" : "/proc/self/fd/" + std::to_string(file);
  const ssize_t length = readlink(link.c_str(), path, sizeof path);
  return length < 0 ? "" : std::string(path, static_cast<size_t>(length));
}

void SendSignal(int operation) {
  if (operation == shared->fails_at) kill(shared->program, shared->signal);
  if (shared->signal == SIGKILL && operation >= shared->fails_at) raise(SIGKILL);
}

// `name` is a path in the open folder `file`. An empty name stands for `file` itself.
bool Fails(const char* operation, int file, const char* name) {
  if (shared == nullptr) return false;
  const int before = errno;
  const std::string path = name[0] == '/' ? name : PathOf(file) + (name[0] == 0 ? "" : "/") + name;
  errno = before;
  if (path.find(shared->folder) == std::string::npos) return false;
  const std::string line = std::string(operation) + " " + path + "\n";
  const size_t hash = std::hash<std::string>()(line);
  const int number = ++shared->count;
  if (shared->signal != 0) {
    SendSignal(number);
  } else if (number == shared->fails_at) {
    shared->broken = hash;
  }
  const size_t place = shared->listed.fetch_add(line.size());
  if (place + line.size() > sizeof shared->list) abort();
  line.copy(shared->list + place, line.size());
  errno = shared->broken == hash ? EIO : before;
  return shared->broken == hash;
}

mode_t ModeFor(int flags, va_list more) {
  return (flags & O_CREAT) != 0 ? va_arg(more, mode_t) : 0;
}

}  // namespace

// The names of the C library's functions are taken, so each wrapper gets its name from a label.
#define FAILING(Result, name, parameters, arguments, file, path, failure)                          \
  extern "C" Result Failing_##name parameters __asm__(#name);                                      \
  Result Failing_##name parameters {                                                               \
    static const auto real = reinterpret_cast<decltype(&Failing_##name)>(dlsym(RTLD_NEXT, #name)); \
    return Fails(#name, file, path) ? (failure) : real arguments;                                  \
  }

// clang-format off
FAILING(FILE*, fopen, (const char* path, const char* mode), (path, mode), AT_FDCWD, path, nullptr)
FAILING(FILE*, fopen64, (const char* path, const char* mode), (path, mode), AT_FDCWD, path, nullptr)
FAILING(ssize_t, read, (int file, void* to, size_t size), (file, to, size), file, "", -1)
FAILING(ssize_t, write, (int file, const void* from, size_t size), (file, from, size), file, "", -1)
FAILING(int, close, (int file), (file), file, "", -1)
FAILING(int, fstat, (int file, struct stat* to), (file, to), file, "", -1)
FAILING(int, stat, (const char* path, struct stat* to), (path, to), AT_FDCWD, path, -1)
FAILING(int, lstat, (const char* path, struct stat* to), (path, to), AT_FDCWD, path, -1)
FAILING(int, fstatat, (int at, const char* path, struct stat* to, int how), (at, path, to, how), at, path, -1)
FAILING(int, access, (const char* path, int mode), (path, mode), AT_FDCWD, path, -1)
FAILING(char*, realpath, (const char* path, char* to), (path, to), AT_FDCWD, path, nullptr)
FAILING(DIR*, opendir, (const char* path), (path), AT_FDCWD, path, nullptr)
FAILING(DIR*, fdopendir, (int file), (file), file, "", nullptr)
FAILING(dirent*, readdir, (DIR* list), (list), dirfd(list), "", nullptr)
FAILING(int, mkdir, (const char* path, mode_t mode), (path, mode), AT_FDCWD, path, -1)
FAILING(int, rename, (const char* from, const char* to), (from, to), AT_FDCWD, to, -1)
FAILING(int, link, (const char* from, const char* to), (from, to), AT_FDCWD, to, -1)
FAILING(int, remove, (const char* path), (path), AT_FDCWD, path, -1)
FAILING(int, unlink, (const char* path), (path), AT_FDCWD, path, -1)
FAILING(int, unlinkat, (int at, const char* path, int how), (at, path, how), at, path, -1)
// clang-format on

extern "C" int FailingOpenAt(int at, const char* path, int flags, ...) __asm__("openat");
int FailingOpenAt(int at, const char* path, int flags, ...) {
  va_list more;
  va_start(more, flags);
  const mode_t mode = ModeFor(flags, more);
  va_end(more);
  return Fails("open", at, path) ? -1
                                 : static_cast<int>(syscall(SYS_openat, at, path, flags, mode));
}

extern "C" int FailingOpen(const char* path, int flags, ...) __asm__("open");
int FailingOpen(const char* path, int flags, ...) {
  va_list more;
  va_start(more, flags);
  const mode_t mode = ModeFor(flags, more);
  va_end(more);
  return FailingOpenAt(AT_FDCWD, path, flags, mode);
}
