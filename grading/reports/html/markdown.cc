// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/html/markdown.h"

#include <climits>
#include <memory>
#include <optional>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/html/html_page.h"
#include "runner/documents/document_pictures.h"
#include "runner/documents/limited_markdown.h"

#ifdef RAFTLAB_HAS_CMARK
#include <cmark-gfm-extension_api.h>
#include <cmark-gfm.h>

// From <cmark-gfm-core-extensions.h>, which in conda-forge includes a header that the package lacks.
extern "C" void
cmark_gfm_core_extensions_ensure_registered();  // NOLINT(readability-identifier-naming)
#endif

namespace grading {
namespace {

#ifdef RAFTLAB_HAS_CMARK
constexpr size_t kMostSourceBytes = 100'000;
constexpr char kWhyPlain[] = "This document is too large to format, so it is shown as plain text.";

std::vector<cmark_node*> NodesOfType(cmark_node* root, cmark_node_type type) {
  std::vector<cmark_node*> nodes;
  const std::unique_ptr<cmark_iter, decltype(&cmark_iter_free)> walk(cmark_iter_new(root),
                                                                     cmark_iter_free);
  for (auto event = cmark_iter_next(walk.get()); event != CMARK_EVENT_DONE;
       event = cmark_iter_next(walk.get())) {
    cmark_node* const node = cmark_iter_get_node(walk.get());
    if (event == CMARK_EVENT_ENTER && cmark_node_get_type(node) == type) nodes.push_back(node);
  }
  return nodes;
}

// Leaves the description of each image in its place.
void UnwrapImages(cmark_node* root) {
  for (cmark_node* image : NodesOfType(root, CMARK_NODE_IMAGE)) {
    while (cmark_node* const child = cmark_node_first_child(image)) {
      if (cmark_node_insert_before(image, child) == 0) break;
    }
    cmark_node_unlink(image);
  }
}

// The safe mode would omit these nodes, although `vector<Entry>` is no tag to its author.
void ReplaceRawHtml(cmark_node* root, cmark_node_type raw, cmark_node_type plain,
                    cmark_mem* memory) {
  for (cmark_node* html : NodesOfType(root, raw)) {
    cmark_node* const text = cmark_node_new_with_mem(plain, memory);
    cmark_node_set_literal(text, cmark_node_get_literal(html));
    cmark_node_replace(html, text);
  }
}

// Returns the HTML of each top-level block.
MarkdownPieces RenderBlocks(std::string text, cmark_mem* memory) {
  // A footnote would be the definition of a link, which shows nothing, so a word joiner precedes it
  // while it is parsed. A backslash would stay visible in code.
  constexpr char kGuardedFootnote[] = "\u2060[^";
  if (text.starts_with("[^")) text.replace(0, 2, kGuardedFootnote);
  absl::StrReplaceAll({{"\n[^", absl::StrCat("\n", kGuardedFootnote)}}, &text);
  cmark_gfm_core_extensions_ensure_registered();
  cmark_parser* const parser = cmark_parser_new_with_mem(CMARK_OPT_VALIDATE_UTF8, memory);
  for (const char* name : {"table", "strikethrough"})
    cmark_parser_attach_syntax_extension(parser, cmark_find_syntax_extension(name));
  cmark_parser_feed(parser, text.data(), text.size());
  cmark_node* const root = cmark_parser_finish(parser);
  MarkdownPieces blocks;  // a replaced node has no position, so the lines come first
  for (cmark_node* it = cmark_node_first_child(root); it != nullptr; it = cmark_node_next(it))
    blocks.push_back({.line = cmark_node_get_start_line(it)});
  UnwrapImages(root);
  ReplaceRawHtml(root, CMARK_NODE_HTML_INLINE, CMARK_NODE_TEXT, memory);
  ReplaceRawHtml(root, CMARK_NODE_HTML_BLOCK, CMARK_NODE_CODE_BLOCK, memory);
  cmark_node* node = cmark_node_first_child(root);
  for (MarkdownPiece& block : blocks) {
    block.text = cmark_render_html(node, CMARK_OPT_DEFAULT, nullptr);
    absl::StrReplaceAll({{kGuardedFootnote, "[^"}}, &block.text);
    node = cmark_node_next(node);
  }
  return blocks;
}

std::optional<MarkdownPieces> BlocksOf(const std::string& text) {
  if (text.size() > kMostSourceBytes) return std::nullopt;
  return WithinMarkdownLimits([&text](cmark_mem* memory) { return RenderBlocks(text, memory); });
}
#else
constexpr char kWhyPlain[] =
    "This document is shown as plain text, because the grader was built without cmark-gfm.";

std::optional<MarkdownPieces> BlocksOf(const std::string&) { return std::nullopt; }
#endif

std::string PlainDocumentHtml(const std::string& text, const ShownFile& document) {
  std::string html = Element("pre", "", text);
  for (const auto& [line, pictures] : document.pictures) html += PicturesHtml(pictures);
  return html;
}

std::string FormattedDocumentHtml(const MarkdownPieces& blocks, const ShownFile& document) {
  std::string html;
  auto pictures = document.pictures.begin();
  const auto add_pictures_before = [&](int line) {
    for (; pictures != document.pictures.end() && pictures->first < line; ++pictures)
      html += PicturesHtml(pictures->second);
  };
  for (const MarkdownPiece& block : blocks) {
    add_pictures_before(block.line);
    html += block.text;
  }
  add_pictures_before(INT_MAX);
  return html;
}

}  // namespace

std::string PicturesHtml(const std::vector<std::string>& pictures) {
  std::string html;
  for (const std::string& bytes : pictures) {
    absl::StrAppend(&html, "<img alt=\"The picture of the line above\" src=\"data:",
                    MediaTypeOfPicture(bytes), ";base64,", absl::Base64Escape(bytes), "\">");
  }
  return html;
}

std::string MarkdownHtml(const ShownFile& document) {
  std::string text;
  for (const ShownLine& line : document.lines) absl::StrAppend(&text, line.text, "\n");
  const std::string end =
      document.is_cut
          ? SoftParagraph(absl::StrCat("Only the first ", kMostShownLines, " lines are shown."))
          : "";
  if (document.path.ends_with(".txt")) return PlainDocumentHtml(text, document) + end;
  if (const auto blocks = BlocksOf(text)) return FormattedDocumentHtml(*blocks, document) + end;
  return SoftParagraph(kWhyPlain) + PlainDocumentHtml(text, document) + end;
}

}  // namespace grading
