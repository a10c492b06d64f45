// Part of Raftlab, under the MIT License (see LICENSE).
//
// Renders a student's document with cmark-gfm, in its safe mode.

#ifndef RAFTLAB_GRADING_REPORTS_HTML_MARKDOWN_H_
#define RAFTLAB_GRADING_REPORTS_HTML_MARKDOWN_H_

#include <string>
#include <vector>

#include "grading/reports/graded_source.h"

namespace grading {

// Raw HTML appears as text, and unsafe links lead nowhere. Only the stored pictures appear, so the page
// loads nothing. A document beyond the limits in docs/formats.md appears as plain text.
std::string MarkdownHtml(const ShownFile& document);

// In an <img>, a browser runs no script of an SVG, and loads nothing that the SVG refers to.
std::string PicturesHtml(const std::vector<std::string>& pictures);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_HTML_MARKDOWN_H_
