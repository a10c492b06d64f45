// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/markdown.h"

#include <climits>
#include <cmark-gfm-extension_api.h>
#include <cmark-gfm.h>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <unistd.h>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/reports/html_page.h"
#include "runner/document_pictures.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

// From <cmark-gfm-core-extensions.h>, which in conda-forge includes a header that the package lacks.
extern "C" void
cmark_gfm_core_extensions_ensure_registered();  // NOLINT(readability-identifier-naming)

namespace grading {
namespace {

// Some inputs take cmark-gfm quadratic time or memory, such as a wide table with many short rows.
constexpr size_t kMostSourceBytes = 100'000;
constexpr size_t kMostHtmlBytes = 2 << 20;
constexpr size_t kMostAllocatedBytes = 64 << 20;
constexpr absl::Duration kMostRenderingTime = absl::Seconds(2);

// cmark-gfm cannot recover from a failed allocation, so its process ends at the limit.
void ChargeAllocation(size_t bytes) {
  static size_t allocated = 0;
  allocated += bytes;
  if (allocated > kMostAllocatedBytes) _exit(1);
}

cmark_mem limited_memory = {.calloc =
                                [](size_t count, size_t size) {
                                  ChargeAllocation(count * size);
                                  return std::calloc(count, size);
                                },
                            .realloc =
                                [](void* block, size_t size) {
                                  ChargeAllocation(size);
                                  return std::realloc(block, size);
                                },
                            .free = std::free};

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
void ReplaceRawHtml(cmark_node* root, cmark_node_type raw, cmark_node_type plain) {
  for (cmark_node* html : NodesOfType(root, raw)) {
    cmark_node* const text = cmark_node_new_with_mem(plain, &limited_memory);
    cmark_node_set_literal(text, cmark_node_get_literal(html));
    if (cmark_node_replace(html, text) == 0) _exit(1);
  }
}

// Runs in a child process, whose end frees all nodes. Writes each top-level block as its first line's
// number, a space, its HTML and a zero byte, which the parser has removed from the text.
int RenderBlocks(const std::string& text) {
  cmark_gfm_core_extensions_ensure_registered();
  cmark_parser* const parser = cmark_parser_new_with_mem(CMARK_OPT_VALIDATE_UTF8, &limited_memory);
  for (const char* name : {"table", "strikethrough"})
    cmark_parser_attach_syntax_extension(parser, cmark_find_syntax_extension(name));
  cmark_parser_feed(parser, text.data(), text.size());
  cmark_node* const root = cmark_parser_finish(parser);
  std::vector<int> lines;  // a replacement has no position
  for (cmark_node* it = cmark_node_first_child(root); it != nullptr; it = cmark_node_next(it))
    lines.push_back(cmark_node_get_start_line(it));
  UnwrapImages(root);
  ReplaceRawHtml(root, CMARK_NODE_HTML_INLINE, CMARK_NODE_TEXT);
  ReplaceRawHtml(root, CMARK_NODE_HTML_BLOCK, CMARK_NODE_CODE_BLOCK);

  std::string output;
  cmark_node* block = cmark_node_first_child(root);
  for (const int line : lines) {
    absl::StrAppend(&output, line, " ", cmark_render_html(block, CMARK_OPT_DEFAULT, nullptr));
    output += '\0';
    block = cmark_node_next(block);
  }
  if (output.size() > kMostHtmlBytes) return 1;
  return write(STDOUT_FILENO, output.data(), output.size()) == std::ssize(output) ? 0 : 1;
}

absl::StatusOr<std::string> RenderWithinLimits(const std::string& text) {
  if (text.size() > kMostSourceBytes) return absl::ResourceExhaustedError("is too long");
  // A child of another thread would inherit this child's socket, and keep it open.
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  ASSIGN_OR_RETURN(Child child, Child::Start([&text] { return RenderBlocks(text); }));
  return OutputOfChild(std::move(child), kMostRenderingTime);
}

std::string PlainDocumentHtml(const std::string& text, const ShownFile& document) {
  std::string html = Element("pre", "", text);
  for (const auto& [line, pictures] : document.pictures) html += PicturesHtml(pictures);
  return html;
}

std::string FormattedDocumentHtml(const std::string& blocks, const ShownFile& document) {
  std::string html;
  auto pictures = document.pictures.begin();
  const auto add_pictures_before = [&](int line) {
    for (; pictures != document.pictures.end() && pictures->first < line; ++pictures)
      html += PicturesHtml(pictures->second);
  };
  for (const absl::string_view block :
       absl::StrSplit(blocks, absl::ByChar('\0'), absl::SkipEmpty())) {
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(block, absl::MaxSplits(' ', 1));
    add_pictures_before(std::stoi(parts.first));
    html += parts.second;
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
  const absl::StatusOr<std::string> blocks = RenderWithinLimits(text);
  if (blocks.ok()) return FormattedDocumentHtml(*blocks, document) + end;
  return SoftParagraph("This document is too large to format, so it is shown as plain text.") +
         PlainDocumentHtml(text, document) + end;
}

}  // namespace grading
