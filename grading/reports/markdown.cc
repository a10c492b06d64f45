// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/markdown.h"

#include <cmark-gfm-extension_api.h>
#include <cmark-gfm.h>
#include <cstdlib>
#include <memory>
#include <mutex>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/html_page.h"
#include "runner/document_pictures.h"

// From <cmark-gfm-core-extensions.h>, which in conda-forge includes a header that the package lacks.
extern "C" void
cmark_gfm_core_extensions_ensure_registered();  // NOLINT(readability-identifier-naming)

namespace grading {
namespace {

// Leaves the description of each image in its place.
void UnwrapImages(cmark_node* root) {
  std::vector<cmark_node*> images;
  const std::unique_ptr<cmark_iter, decltype(&cmark_iter_free)> walk(cmark_iter_new(root),
                                                                     cmark_iter_free);
  for (auto event = cmark_iter_next(walk.get()); event != CMARK_EVENT_DONE;
       event = cmark_iter_next(walk.get())) {
    cmark_node* const node = cmark_iter_get_node(walk.get());
    if (event == CMARK_EVENT_EXIT && cmark_node_get_type(node) == CMARK_NODE_IMAGE)
      images.push_back(node);
  }
  for (cmark_node* image : images) {
    while (cmark_node* const child = cmark_node_first_child(image)) {
      if (cmark_node_insert_before(image, child) == 0) break;
    }
    cmark_node_free(image);
  }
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
  constexpr size_t kMostBytes = 100'000;  // some inputs take cmark-gfm quadratic time
  std::string text;
  for (const ShownLine& line : document.lines) absl::StrAppend(&text, line.text, "\n");
  if (text.size() > kMostBytes || document.path.ends_with(".txt")) return Element("pre", "", text);

  static std::mutex mutex;  // extensions change the library's global tables
  const std::lock_guard lock(mutex);
  cmark_gfm_core_extensions_ensure_registered();
  const std::unique_ptr<cmark_parser, decltype(&cmark_parser_free)> parser(
      cmark_parser_new(CMARK_OPT_VALIDATE_UTF8), cmark_parser_free);
  for (const char* name : {"table", "strikethrough"})
    cmark_parser_attach_syntax_extension(parser.get(), cmark_find_syntax_extension(name));
  cmark_parser_feed(parser.get(), text.data(), text.size());
  const std::unique_ptr<cmark_node, decltype(&cmark_node_free)> root(
      cmark_parser_finish(parser.get()), cmark_node_free);
  UnwrapImages(root.get());

  std::string html;
  auto pictures = document.pictures.begin();
  for (cmark_node* block = cmark_node_first_child(root.get()); block != nullptr;) {
    const std::unique_ptr<char, decltype(&std::free)> rendered(
        cmark_render_html(block, CMARK_OPT_DEFAULT, nullptr), std::free);
    html += rendered.get();
    block = cmark_node_next(block);
    const auto end = block == nullptr
                         ? document.pictures.end()
                         : document.pictures.lower_bound(cmark_node_get_start_line(block));
    for (; pictures != end && pictures != document.pictures.end(); ++pictures)
      html += PicturesHtml(pictures->second);
  }
  return html;
}

}  // namespace grading
