// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/file_names.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "grading/model/runner_names.h"
#include "grading/tables/patterns.h"
#include "grading/tables/text.h"
#include "runner/labs.h"

namespace grading {
namespace {

using Words = std::vector<std::string>;

constexpr size_t kLongestFileName = 255;

// A .tar.gz file has two of them.
constexpr const char* kArchiveSuffixes[] = {".gz",  ".bz2",  ".xz",  ".zst", ".tar", ".tgz",
                                            ".txz", ".tbz2", ".zip", ".7z",  ".rar", ".bundle"};

bool IsNumber(const std::string& word) { return absl::ascii_isdigit(word[0]); }

bool MarksACopy(const std::string& word) {
  static const auto* const words =
      new std::set<std::string>{"copy", "of", "kopie", "von", "copie", "copia", "de", "副本"};
  return IsNumber(word) || words->contains(word);
}

struct SourceName {
  Words words;  // before the suffix
  bool is_header = false;
  bool is_backup = false;
};

// Nothing for a file that is no C++ source, such as "raft.cc.o".
std::optional<SourceName> ParseSourceName(const std::string& name) {
  // Canvas adds a UUID to a file that a student has uploaded eight times.
  constexpr char kUuid[] = "-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";
  constexpr char kSource[] =
      R"((.+)\.(?:(h|hh|hpp|hxx|h\+\+)|c|cc|cp|cpp|cxx|c\+\+)([-_. (~#].*)?)";
  static const auto* const backups = new std::set<std::string>{"bak", "orig", "old", "save"};
  // Some platforms take only text files, so students hand in raft_cc.txt.
  const std::string lower =
      absl::StrReplaceAll(absl::AsciiStrToLower(name), {{"_cc.txt", ".cc"}, {"_h.txt", ".h"}});
  if (name.size() > kLongestFileName || name.starts_with('.') ||
      !(absl::StrContains(lower, ".c") || absl::StrContains(lower, ".h"))) {
    return std::nullopt;
  }
  const std::string plain = ReplaceMatches(kUuid, lower, "");
  const MatchGroups parts = MatchWhole(kSource, plain);
  if (parts.empty()) return std::nullopt;
  SourceName parsed = {.words = WordsIn(parts[1]),
                       .is_header = !parts[2].empty(),
                       .is_backup = name.ends_with('~') || name.ends_with('#')};
  for (const std::string& word : WordsIn(parts[3])) {
    parsed.is_backup |= backups->contains(word);
    if (!backups->contains(word) && word != "txt" && word != "new" && !MarksACopy(word))
      return std::nullopt;
  }
  return parsed;
}

// The words of `name` around the stem of `wanted`. Nothing if the name does not have that stem.
// The stem may be written without its underscores: "KvServer".
std::optional<Words> WordsAround(const SourceName& name, const std::string& wanted) {
  if (name.is_header != IsHeader(wanted)) return std::nullopt;
  std::string stem = LastPart(wanted.substr(0, wanted.rfind('.')));
  std::erase(stem, '_');
  for (auto begin = name.words.begin(); begin != name.words.end(); ++begin) {
    std::string joined;
    for (auto last = begin; last != name.words.end() && joined.size() < stem.size(); ++last) {
      joined += *last;
      if (joined != stem) continue;
      Words around(name.words.begin(), begin);
      around.insert(around.end(), last + 1, name.words.end());
      return around;
    }
  }
  return std::nullopt;
}

// The part of a name that may be a student's: "ada" for "ada_lab2_final", and "" for "old".
std::string AuthorIn(const Words& words, const std::set<std::string>& labs) {
  static const auto* const common = new std::set<std::string>{
      "old",      "new",      "final",    "backup",  "handout",  "handin",     "skeleton",
      "starter",  "mine",     "my",       "version", "try",      "attempt",    "fixed",
      "update",   "solution", "lab",      "raftlab", "src",      "include",    "tests",
      "serve",    "runner",   "original", "given",   "template", "code",       "work",
      "first",    "second",   "latest",   "draft",   "current",  "part",       "stage",
      "selftest", "macosx",   "submit",   "bench",   "grading",  "submission", "tools"};
  std::string author;
  bool follows_common = false, follows_number = false;
  for (const std::string& word : words) {
    if (IsNumber(word)) {
      if (!follows_common || word.size() > 2) author += word;  // "s12" and "lab-4001", not "lab2"
      follows_common = false;
    } else {
      const bool is_version = word == "v" || (word.size() == 1 && follows_number);  // "v2", "2B"
      follows_common =
          common->contains(word) || labs.contains(word) || MarksACopy(word) || is_version;
      if (!follows_common) author += word;
    }
    follows_number = IsNumber(word);
  }
  return author.size() > 1 ? author : "";
}

// The words of a path that may name its author: the first folder, or the rest of a file's name.
Words AuthorsWords(const std::string& path, const std::vector<std::string>& editable) {
  if (!HasArchiveSuffix(path) && !ResemblesAny(path, editable)) return {};
  if (absl::StrContains(path, '/')) return WordsIn(path.substr(0, path.find('/')));
  if (HasArchiveSuffix(path)) return WordsIn(WithoutArchiveSuffix(path));
  const std::optional<SourceName> name = ParseSourceName(path);
  for (const std::string& wanted : editable) {
    if (!name || LikenessOf(path, wanted, editable) != Likeness::kLoose) continue;
    return WordsAround(*name, wanted).value_or(Words());
  }
  return {};
}

// A platform may put the class into a folder, beside a list of the students.
std::vector<std::string> AuthorsInInnerFolder(const std::vector<std::string>& paths,
                                              const std::vector<std::string>& editable) {
  std::map<std::string, std::vector<std::string>> folders;
  for (const std::string& path : paths) {
    const size_t slash = path.find('/');
    // A source or a lab's folder at this level shows that the rest belongs to one student.
    if (slash == path.npos && ResemblesAny(path, editable)) return {};
    if (slash != path.npos) folders[path.substr(0, slash)].push_back(path.substr(slash + 1));
  }
  for (const std::string& path : editable) {
    if (folders.contains(ParentOf(path))) return {};
  }
  for (const auto& [folder, inner] : folders) {
    std::vector<std::string> authors = SeveralAuthors(inner, editable);
    if (!authors.empty()) return authors;
  }
  return {};
}

}  // namespace

bool MayNameAStudent(const std::string& name, const std::set<std::string>& labs) {
  return !AuthorIn(WordsIn(name), labs).empty();
}

std::optional<Likeness> LikenessOf(std::string_view path, const std::string& wanted,
                                   const std::vector<std::string>& editable) {
  const std::string last = LastPart(path);
  if (last == LastPart(wanted)) return Likeness::kSame;
  const std::optional<SourceName> name = ParseSourceName(last);
  const std::optional<Words> around = name ? WordsAround(*name, wanted) : std::nullopt;
  if (!name || !around) return std::nullopt;
  for (const std::string& other : editable) {
    if (LastPart(other).size() > LastPart(wanted).size() && WordsAround(*name, other)) {
      return std::nullopt;
    }
  }
  const auto is_test = [](const std::string& word) { return word == "test" || word == "tests"; };
  if (std::ranges::any_of(*around, is_test)) return std::nullopt;
  if (name->is_backup) return Likeness::kBackup;
  return std::ranges::all_of(*around, MarksACopy) ? Likeness::kCopy : Likeness::kLoose;
}

bool ResemblesAny(std::string_view path, const std::vector<std::string>& editable) {
  const std::optional<SourceName> name = ParseSourceName(LastPart(path));
  return name && std::ranges::any_of(editable, [&](const std::string& wanted) {
           return WordsAround(*name, wanted) && LikenessOf(path, wanted, editable);
         });
}

// A list, and no search of /usr/include, because each grader must select the same files.
bool IsSystemHeader(std::string_view included) {
  static const auto* const names = new std::set<std::string_view>{
      "aio.h",      "assert.h",   "complex.h",  "cpio.h",     "ctype.h",       "dirent.h",
      "dlfcn.h",    "errno.h",    "fcntl.h",    "fenv.h",     "float.h",       "fmtmsg.h",
      "fnmatch.h",  "ftw.h",      "glob.h",     "grp.h",      "iconv.h",       "inttypes.h",
      "iso646.h",   "langinfo.h", "libgen.h",   "limits.h",   "locale.h",      "math.h",
      "monetary.h", "mqueue.h",   "netdb.h",    "nl_types.h", "poll.h",        "pthread.h",
      "pwd.h",      "regex.h",    "sched.h",    "search.h",   "semaphore.h",   "setjmp.h",
      "signal.h",   "spawn.h",    "stdalign.h", "stdarg.h",   "stdatomic.h",   "stdbool.h",
      "stddef.h",   "stdint.h",   "stdio.h",    "stdlib.h",   "stdnoreturn.h", "string.h",
      "strings.h",  "syslog.h",   "tar.h",      "termios.h",  "tgmath.h",      "threads.h",
      "time.h",     "uchar.h",    "ulimit.h",   "unistd.h",   "utime.h",       "utmpx.h",
      "wchar.h",    "wctype.h",   "wordexp.h",  "zlib.h"};
  static const auto* const folders = new std::set<std::string_view>{"arpa", "netinet", "sys"};
  return names->contains(included) || folders->contains(ParentOf(included));
}

bool HasArchiveSuffix(std::string_view path) {
  const std::string name = LastPart(path);
  return !name.starts_with("._") && WithoutArchiveSuffix(name) != name;
}

std::string WithoutArchiveSuffix(std::string name) {
  for (const char* suffix : kArchiveSuffixes) {
    const size_t length = std::string_view(suffix).size();
    if (name.size() > length && absl::EndsWithIgnoreCase(name, suffix)) {
      name.erase(name.size() - length);
    }
  }
  return name;
}

std::string BuildFolderOf(std::string_view path) {
  for (size_t begin = 0, end = 0; (end = path.find('/', begin)) != path.npos; begin = end + 1) {
    if (IsBuildFolder(path.substr(begin, end - begin))) return std::string(path.substr(0, end + 1));
  }
  return "";
}

std::vector<std::string> SeveralAuthors(const std::vector<std::string>& paths,
                                        const std::vector<std::string>& editable) {
  std::set<std::string> labs;
  for (const std::string& path : editable) labs.insert(ParentOf(path));
  const auto is_manifest = [&](const std::string& path) {
    return LastPart(path) == "lab.json" && labs.contains(ParentOf(path));
  };
  if (std::ranges::any_of(paths, is_manifest)) return {};  // a student's whole tree
  // Beside a plain raft.h, the files raft_log.cc and raft_vote.cc are parts of one solution.
  const bool has_plain_name = std::ranges::any_of(editable, [&](const std::string& wanted) {
    return std::ranges::count(paths, LastPart(wanted)) > 0;
  });
  // The parts of one student's work have different files, and the works of a class have the same.
  std::map<std::string, std::string> entries;               // by author
  std::map<std::string, std::set<std::string>> authors_of;  // by editable file
  bool has_rivals = false;
  for (const std::string& path : paths) {
    if (has_plain_name && !absl::StrContains(path, '/') && !HasArchiveSuffix(path)) continue;
    const std::string author = AuthorIn(AuthorsWords(path, editable), labs);
    if (author.empty()) continue;
    entries.emplace(author, path.substr(0, path.find('/')));
    for (const std::string& wanted : editable) {
      if (has_rivals || !(HasArchiveSuffix(path) || LikenessOf(path, wanted, editable))) continue;
      authors_of[wanted].insert(author);
      has_rivals = authors_of[wanted].size() > 1;
    }
  }
  if (!has_rivals) return AuthorsInInnerFolder(paths, editable);
  std::vector<std::string> names;
  names.reserve(entries.size());
  for (const auto& [author, entry] : entries) names.push_back(Quoted(entry));
  return names;
}

std::string LastPart(std::string_view path) {
  return std::string(path.substr(path.rfind('/') + 1));  // npos + 1 is 0
}

std::string ParentOf(std::string_view path) {
  const size_t slash = path.rfind('/');
  return std::string(path.substr(0, slash == path.npos ? 0 : slash));
}

}  // namespace grading
