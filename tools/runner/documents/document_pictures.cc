// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/documents/document_pictures.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "runner/documents/limited_markdown.h"

#ifdef RAFTLAB_HAS_CMARK
#include <cmark-gfm.h>
#endif

namespace runner {
namespace {

constexpr size_t kLongestTarget = 300;  // bytes

// The link destination at the start of `text`, without its title, query and fragment. CommonMark allows
// angle brackets around it, and balanced parentheses in it.
std::string TargetAt(std::string text) {
  text.erase(0, text.find_first_not_of(" \t<\"'"));
  if (text.starts_with("data:")) return text.substr(0, text.find_first_of(";,"));
  text = text.substr(0, text.find_first_of("\">?#|]"));
  std::string target;
  int depth = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    if ((text[i] == ' ' || text[i] == '\'') && IsPictureName(target)) break;
    if (text[i] == '(') ++depth;
    if (text[i] == ')' && --depth < 0) break;
    if (text[i] == '%' && absl::ascii_isxdigit(text[i + 1]) && absl::ascii_isxdigit(text[i + 2])) {
      target += static_cast<char>(std::stoi(text.substr(i + 1, 2), nullptr, 16));
      i += 2;
    } else {
      target += text[i] == '\\' ? '/' : text[i];
    }
  }
  return std::string(absl::StripAsciiWhitespace(target));
}

std::vector<std::string> TargetsIn(const std::string& line) {
  std::vector<std::string> targets;
  // An embedded file counts with any ending, so that its author learns that it is left out.
  bool is_embedded = false;
  for (size_t i = 0; i < line.size(); ++i) {
    const std::string_view rest = std::string_view(line).substr(i);
    if (rest.starts_with("![") || rest.starts_with("<img")) is_embedded = true;
    if (rest.starts_with("][")) is_embedded = false;  // another line defines the target
    for (const std::string_view opener : {"](", "]:", "src=", "![["}) {
      if (!rest.starts_with(opener)) continue;
      const std::string target = TargetAt(line.substr(i + opener.size(), kLongestTarget));
      is_embedded |= target.starts_with("data:image/");
      if (is_embedded || IsPictureName(target)) targets.push_back(target);
      is_embedded = false;
    }
  }
  if (!targets.empty()) return targets;
  for (absl::string_view word : absl::StrSplit(line, absl::ByAnyChar(" \t\r,;()<>`*\"'"))) {
    const std::string name(word.substr(0, word.find_last_not_of(".:") + 1));
    if (IsPictureName(name)) targets.push_back(name.substr(0, kLongestTarget));
  }
  return targets;
}

// Returns false once there are `most` references.
bool AddReference(const PictureReference& it, size_t most, MarkdownPieces* found) {
  const bool is_new = std::ranges::count(*found, it.target, &MarkdownPiece::text) == 0;
  if (is_new && !it.target.empty() && it.target.find('\0') == it.target.npos)
    found->push_back({it.line, it.target});
  return found->size() < most;
}

MarkdownPieces ReferencesInPlainText(const std::string& text, size_t most) {
  MarkdownPieces found;
  int line = 0;
  for (const absl::string_view part : absl::StrSplit(text, '\n')) {
    ++line;
    for (const std::string& target : TargetsIn(std::string(part))) {
      if (!AddReference({target, line}, most, &found)) return found;
    }
  }
  return found;
}

#ifdef RAFTLAB_HAS_CMARK
// Text and raw HTML may have notations that CommonMark lacks.
std::vector<PictureReference> ReferencesOf(cmark_node* node) {
  int line = std::max(1, cmark_node_get_start_line(node));
  if (const char* const url = cmark_node_get_url(node)) {
    const std::string target = TargetAt(std::string(url).substr(0, kLongestTarget));
    const bool is_picture = cmark_node_get_type(node) == CMARK_NODE_IMAGE || IsPictureName(target);
    if (!is_picture) return {};
    return {{target, line}};
  }
  const char* const text = cmark_node_get_literal(node);
  const bool is_label = cmark_node_get_url(cmark_node_parent(node)) != nullptr;
  if (text == nullptr || is_label || absl::StartsWith(text, "<!--")) return {};
  // A plain text may indent anything, so only fenced code is skipped.
  int length = 0, offset = 0;
  char fence = 0;
  if (cmark_node_get_fenced(node, &length, &offset, &fence) != 0) return {};
  std::vector<PictureReference> references;
  for (const absl::string_view part : absl::StrSplit(text, '\n')) {
    for (const std::string& target : TargetsIn(std::string(part)))
      references.push_back({target, line});
    ++line;
  }
  return references;
}

MarkdownPieces ReferencesInMarkdown(const std::string& text, size_t most, cmark_mem* memory) {
  cmark_parser* const parser = cmark_parser_new_with_mem(CMARK_OPT_SOURCEPOS, memory);
  cmark_parser_feed(parser, text.data(), text.size());
  cmark_iter* const walk = cmark_iter_new(cmark_parser_finish(parser));
  MarkdownPieces found;
  while (cmark_iter_next(walk) != CMARK_EVENT_DONE) {
    for (const PictureReference& it : ReferencesOf(cmark_iter_get_node(walk))) {
      if (!AddReference(it, most, &found)) return found;
    }
  }
  return found;
}

std::optional<MarkdownPieces> ParsedReferences(const std::string& text, size_t most) {
  return WithinMarkdownLimits(
      [&](cmark_mem* memory) { return ReferencesInMarkdown(text, most, memory); });
}
#else
std::optional<MarkdownPieces> ParsedReferences(const std::string&, size_t) { return std::nullopt; }
#endif

}  // namespace

std::vector<PictureReference> FindPictureReferences(std::string text, size_t most) {
  std::erase(text, '\0');  // makes the ASCII characters of UTF-16 readable
  const std::optional<MarkdownPieces> parsed = ParsedReferences(text, most);
  std::vector<PictureReference> references;
  for (const auto& [line, target] : parsed ? *parsed : ReferencesInPlainText(text, most))
    references.push_back({target, line});
  return references;
}

bool IsPictureName(std::string_view path) {
  const std::string name = absl::AsciiStrToLower(std::string(path));
  const auto endings = {".png", ".jpg", ".jpeg", ".gif", ".webp", ".svg"};
  return std::ranges::any_of(endings,
                             [&](const char* it) { return name.ends_with(it) && name != it; });
}

std::string MediaTypeOfPicture(std::string_view content) {
  if (content.starts_with("\x89PNG")) return "image/png";
  if (content.starts_with("\xFF\xD8\xFF")) return "image/jpeg";
  if (content.starts_with("GIF8")) return "image/gif";
  if (content.starts_with("RIFF") && content.find("WEBP") == 8) return "image/webp";
  return content.find("<svg") == content.npos ? "" : "image/svg+xml";
}

}  // namespace runner
