// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/backups.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "runner/solution/tokens.h"

namespace runner {
namespace {

std::string BareNameOf(const std::string& path) {
  const std::string name = path.substr(path.rfind('/') + 1);  // npos + 1 is 0
  return name.substr(0, name.rfind('.'));
}

bool ExtendsName(const std::string& longer, const std::string& path) {
  const std::string name = BareNameOf(path);
  return BareNameOf(longer) != name && absl::StrContains(BareNameOf(longer), name);
}

// `head` is as in Outline::definitions. The parameters are not compared, because their names may differ.
bool DefinesFunction(const std::string& code, const std::string& head) {
  const std::string start = head.substr(0, head.find('(') + 1);
  if (start.empty() || start == "intmain(") return false;
  for (size_t at = code.find(start); at != code.npos; at = code.find(start, at + 1)) {
    if (code.find('{', at) < code.find(';', at)) return true;
  }
  return false;
}

}  // namespace

BackupSigns BackupSignsOf(const std::string& source, const Texts& texts) {
  BackupSigns signs = {.is_in_subfolder = IsInSubfolder(source), .lacks_header = true};
  for (const auto& [path, text] : texts) {
    if (IsHeader(path) && BareNameOf(path) == BareNameOf(source)) signs.lacks_header = false;
    if (IsSource(path) && ExtendsName(source, path)) ++signs.extended_names;
  }
  return signs;
}

bool IsClearlyBackup(const std::string& source, const std::string& other, const Texts& texts) {
  const BackupSigns own = BackupSignsOf(source, texts);
  const BackupSigns others = BackupSignsOf(other, texts);
  if (own.lacks_header != others.lacks_header) return own.lacks_header;
  if (ExtendsName(other, source)) return false;
  return ExtendsName(source, other) || (own.is_in_subfolder && !others.is_in_subfolder);
}

bool SharesFunction(const Outline& outline, const std::string& text) {
  const std::string code = BareCode(text);
  return std::ranges::any_of(outline.definitions,
                             [&](const std::string& head) { return DefinesFunction(code, head); });
}

bool IsOtherVersion(const std::string& other, const Outline& outline, const std::string& source,
                    const Texts& texts) {
  // The error may be in the head of the only function, and then only the file names remain.
  const auto has_header = [&](const auto& path) {
    return !BackupSignsOf(path, texts).lacks_header;
  };
  if (ExtendsName(other, source) && has_header(source) && !has_header(other)) return true;
  return SharesFunction(outline, texts.at(source));
}

}  // namespace runner
