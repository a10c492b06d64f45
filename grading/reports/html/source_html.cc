// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/html/source_html.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/html/html_page.h"
#include "grading/reports/html/markdown.h"
#include "grading/reports/html/source.js.h"
#include "runner/documents/documents.h"
#include "runner/system/plain_text.h"

namespace embedded {
extern const char prism_js[];  // grading/CMakeLists.txt writes its source
}

namespace grading {
namespace {

using LineKind = ShownLine::Kind;

bool IsPartOfPath(char c) {
  return absl::ascii_isalnum(c) || std::string_view("_./+-").find(c) != std::string_view::npos;
}

// Does the text end with this path, and not with a longer one such as tests/raft/log.h?
bool EndsWithPath(std::string_view text, std::string_view path) {
  if (!text.ends_with(path)) return false;
  text.remove_suffix(path.size());
  if (text.ends_with("./")) text.remove_suffix(2);
  return text.empty() || !IsPartOfPath(text.back());
}

// XmlEscape() for one line. A class has megabytes of source, and nearly all of it needs no change.
void AppendEscapedLine(std::string_view line, std::string* html) {
  size_t begin = 0;
  for (size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (c >= ' ' && c <= '~' && c != '&' && c != '<' && c != '>') continue;
    html->append(line.substr(begin, i - begin));
    if (c != '&' && c != '<' && c != '>') {
      *html += XmlEscape(line.substr(i));
      return;
    }
    *html += c == '&' ? "&amp;" : c == '<' ? "&lt;" : "&gt;";
    begin = i + 1;
  }
  html->append(line.substr(begin));
}

std::string NotesHtml(const std::vector<LineNote>& notes) {
  std::string html;
  for (const LineNote& note : notes) {
    html += Element("a", absl::StrCat("class=\"note ", note.kind, "\" href=\"#", note.anchor, "\""),
                    note.text);
  }
  return html;
}

// Says for each line whether the view of the difference keeps it.
std::vector<bool> NearChanges(const std::vector<ShownLine>& lines) {
  constexpr size_t kContext = 3;
  std::vector<bool> is_near(lines.size());
  for (size_t i = 0; i < lines.size(); ++i) {
    if (lines[i].kind == LineKind::kKept) continue;
    for (size_t k = i - std::min(i, kContext); k <= i + kContext && k < lines.size(); ++k)
      is_near[k] = true;
  }
  return is_near;
}

std::string DifferenceText(const ShownFile& file) {
  const auto count = [&](LineKind kind) {
    return std::ranges::count(file.lines, kind, &ShownLine::kind);
  };
  const std::string written = Plural(count(LineKind::kWritten), "line");
  if (file.base.empty()) return "a new file of " + written;
  if (count(LineKind::kKept) == std::ssize(file.lines)) return "as in " + file.base;
  return absl::StrCat(written, " written and ", count(LineKind::kRemoved), " removed since ",
                      file.base);
}

}  // namespace

Listings::Listings(const Grade& grade, const GradedSource& source)
    : grade_(grade), source_(source) {
  for (const ShownVersion& version : source.versions) {
    std::vector<size_t> positions;
    positions.reserve(version.files.size());
    for (const ShownFile& file : version.files) positions.push_back(Add(file));
    for (const std::string& stage : version.stages) of_stages_[stage] = positions;
  }
  for (const auto& [digest, file] : source.documents) of_documents_[digest] = Add(file);
}

size_t Listings::Add(const ShownFile& file) {
  const auto removed = std::ranges::count(file.lines, LineKind::kRemoved, &ShownLine::kind);
  listings_.push_back({&file, absl::StrCat("f", listings_.size()),
                       static_cast<int>(std::ssize(file.lines) - removed)});
  return listings_.size() - 1;
}

const std::vector<size_t>& Listings::ListingsOf(const std::string& stage) const {
  static const auto* const none = new std::vector<size_t>();
  const auto found = of_stages_.find(stage);
  return found == of_stages_.end() ? *none : found->second;
}

// Compilers and backtraces give their places only as text, so this looks for the stored paths.
std::vector<Listings::Mention> Listings::FindMentions(std::string_view text,
                                                      const std::string& stage) const {
  std::vector<Mention> mentions;
  const std::vector<size_t>& positions = ListingsOf(stage);
  for (size_t colon = text.find(':'); colon != text.npos; colon = text.find(':', colon + 1)) {
    int line = 0;
    const char* const end =
        std::from_chars(text.data() + colon + 1, text.data() + text.size(), line).ptr;
    if (line <= 0) continue;
    const size_t from = mentions.empty() ? 0 : mentions.back().end;
    for (const size_t position : positions) {
      const std::string& path = listings_[position].file->path;
      if (line > listings_[position].last_line ||
          !EndsWithPath(text.substr(from, colon - from), path))
        continue;
      mentions.push_back(
          {colon - path.size(), static_cast<size_t>(end - text.data()), position, line});
      break;
    }
  }
  return mentions;
}

std::string Listings::Link(size_t listing, int line, std::string_view label) const {
  const std::string& id = listings_[listing].id;
  return Element("a", absl::StrCat("href=\"#", line == 0 ? id : absl::StrCat(id, "-", line), "\""),
                 label);
}

void Listings::AddNote(size_t listing, int line, const LineNote& note) {
  constexpr size_t kMostOfAKind = 4;  // at one line; a grader's comments are never left out
  std::vector<LineNote>& notes = listings_[listing].notes[line];
  const auto of_its_kind =
      static_cast<size_t>(std::ranges::count(notes, note.kind, &LineNote::kind));
  const bool has_room = note.kind == "comment" || of_its_kind < kMostOfAKind;
  if (has_room && std::ranges::count(notes, note) == 0) notes.push_back(note);
}

std::string Listings::Linked(std::string_view text, const std::string& stage) const {
  std::string html;
  size_t done = 0;
  for (const Mention& it : FindMentions(text, stage)) {
    absl::StrAppend(&html, XmlEscape(text.substr(done, it.begin - done)),
                    Link(it.listing, it.line, text.substr(it.begin, it.end - it.begin)));
    done = it.end;
  }
  return html + XmlEscape(text.substr(done));
}

std::vector<std::string> Listings::Pin(std::string_view text, const std::string& stage,
                                       const LineNote& note) {
  std::vector<std::string> links;
  for (const Mention& it : FindMentions(text, stage)) {
    AddNote(it.listing, it.line, note);
    const std::string link = Link(it.listing, it.line, text.substr(it.begin, it.end - it.begin));
    if (std::ranges::count(links, link) == 0) links.push_back(link);
  }
  return links;
}

std::string Listings::Pin(const MarkedWork& work, const GraderComment& comment,
                          const std::string& anchor) {
  std::optional<size_t> position;
  for (const size_t it : ListingsOf(work.stage)) {
    if (listings_[it].file->path == comment.file) position = it;
  }
  for (const HandedDocument& it : work.documents) {
    const auto found = of_documents_.find(it.file.sha256);
    if (it.counts && it.file.name == comment.file && found != of_documents_.end())
      position = found->second;
  }
  if (!position) return XmlEscape(comment.place);
  const bool has_line = comment.line <= listings_[*position].last_line;
  const int line = has_line ? comment.line : 0;
  AddNote(*position, line,
          {"comment", has_line ? comment.text : absl::StrCat(comment.place, ": ", comment.text),
           anchor});
  return Link(*position, line, comment.place) + (has_line ? "" : " (the file has no such line)");
}

std::string Listings::LinkTo(const HandedDocument& document) const {
  const TakenDocument& file = document.file;
  if (of_documents_.contains(file.sha256)) return Link(of_documents_.at(file.sha256), 0, file.name);
  const auto pdf = source_.pdfs.find(file.sha256);
  if (pdf == source_.pdfs.end()) return XmlEscape(file.name + " (not on this page)");
  // The PDF is embedded, because a student gets the page alone. Browsers open a data URL only as a download.
  const std::string saved_as =
      absl::StrCat(grade_.submission, "-", file.name.substr(0, file.name.rfind('.')), ".pdf");
  return Element(
      "a",
      absl::StrCat("download=\"", XmlEscape(saved_as), "\" href=\"data:application/pdf;base64,",
                   absl::Base64Escape(pdf->second), "\""),
      IsPdfName(file.name) ? file.name : file.name + " (PDF)");
}

std::string Listings::AddressOfSource(const std::string& stage) const {
  for (const ShownVersion& version : source_.versions) {
    if (std::ranges::count(version.stages, stage) > 0)
      return "#source-" + XmlEscape(version.stages.front());
  }
  return "";
}

// The classes of a line: w is written by the student, x is far from each change, and m has notes.
std::string Listings::ListingHtml(const Listing& listing, const std::string& about, bool is_source,
                                  bool is_open) {
  const ShownFile& file = *listing.file;
  std::string html =
      absl::StrCat("<details class=\"file\" id=\"", listing.id, "\"",
                   is_open || !listing.notes.empty() ? " open" : "", "><summary>",
                   Element("code", "", file.path), " ", Soft(about),
                   "</summary>\n<div class=\"lines", is_source ? " cxx" : "", "\" dir=\"ltr\">");
  if (listing.notes.contains(0)) html += NotesHtml(listing.notes.at(0));
  const std::vector<bool> is_near = NearChanges(file.lines);
  int number = 0;
  for (size_t i = 0; i < file.lines.size(); ++i) {
    const ShownLine& line = file.lines[i];
    if (line.kind == LineKind::kRemoved) {
      html += "<del>";
      AppendEscapedLine(line.text, &html);
      html += "\n</del>";
      continue;
    }
    const auto notes = listing.notes.find(++number);
    const char* classes = line.kind == LineKind::kWritten ? " class=\"w\""
                          : is_near[i]                    ? ""
                                                          : " class=\"x\"";
    if (notes != listing.notes.end())
      classes = line.kind == LineKind::kWritten ? " class=\"w m\"" : " class=\"m\"";
    absl::StrAppend(&html, "<span id=\"", listing.id, "-", number, "\" data-n=\"", number, "\"",
                    classes, ">");
    AppendEscapedLine(line.text, &html);
    html += "\n</span>";
    if (notes != listing.notes.end()) html += NotesHtml(notes->second);
    if (file.pictures.contains(number)) html += PicturesHtml(file.pictures.at(number));
  }
  html += "</div>\n";
  if (file.is_cut)
    absl::StrAppend(&html, "<p>The rest is not shown: the limit is ", WithCommas(kMostShownLines),
                    " lines.</p>\n");
  return html + "</details>\n";
}

// Two assignments may have the same document, which the page has only once.
std::string Listings::DocumentsHtml(const MarkedWork& work,
                                    std::map<std::string, size_t>* unshown) const {
  std::string html;
  for (const HandedDocument& document : work.documents) {
    const auto found = unshown->extract(document.file.sha256);
    if (!found) continue;
    html += ListingHtml(listings_[found.mapped()],
                        document.counts ? "" : "from a submission that does not count",
                        /*is_source=*/false,
                        /*is_open=*/document.counts);
  }
  return SectionHtml("Documents of " + work.assignment, html);
}

std::string Listings::VersionHtml(const ShownVersion& version) const {
  const std::string id = "source-" + XmlEscape(version.stages.front());
  std::string html = absl::StrCat(
      "<section id=\"", id, "\">\n",
      Element("h2", "", "Source of " + absl::StrJoin(version.stages, ", ")),
      "\n<input type=\"checkbox\" class=\"only\" id=\"only-", id, "\"> <label for=\"only-", id,
      "\">Show only the difference</label> <span class=\"soft\">A green bar marks the lines that "
      "the student has written.</span>\n");
  for (const size_t position : ListingsOf(version.stages.front())) {
    const ShownFile& file = *listings_[position].file;
    const bool has_changed =
        std::ranges::count(file.lines, LineKind::kKept, &ShownLine::kind) < std::ssize(file.lines);
    html += ListingHtml(listings_[position], DifferenceText(file), /*is_source=*/true,
                        /*is_open=*/has_changed);
  }
  return html + "</section>\n";
}

std::string Listings::Html() const {
  std::string html;
  std::map<std::string, size_t> unshown = of_documents_;
  for (const MarkedWork& work : grade_.marked) html += DocumentsHtml(work, &unshown);
  for (const ShownVersion& version : source_.versions) html += VersionHtml(version);
  return html;
}

std::string Listings::Script() const {
  if (source_.versions.empty()) return "";
  // Without this setting, Prism would search the page for code, and listen to messages.
  return absl::StrCat("window.Prism = {manual: true, disableWorkerMessageHandler: true};\n",
                      embedded::prism_js, embedded::source_js);
}

}  // namespace grading
