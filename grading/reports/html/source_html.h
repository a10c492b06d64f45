// Part of Raftlab, under the MIT License (see LICENSE).
//
// The listings of a student's report: the documents and the graded sources, with a note at each line
// that a failure, a warning or a comment names. The rest of the page is written first, and pins its
// notes meanwhile.

#ifndef RAFTLAB_GRADING_REPORTS_HTML_SOURCE_HTML_H_
#define RAFTLAB_GRADING_REPORTS_HTML_SOURCE_HTML_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "grading/model/grade.h"
#include "grading/reports/graded_source.h"

namespace grading {

struct LineNote {
  std::string kind;  // a class of page.css: "failure", "warning" or "comment"
  std::string text;
  std::string anchor;  // of the part of the page that it comes from

  bool operator==(const LineNote&) const = default;
};

class Listings {
 public:
  // Both arguments must outlive this object.
  Listings(const Grade& grade, const GradedSource& source);

  // The escaped text. Each place such as "raft/raft.cc:71" is a link, if the files of the stage have
  // that line.
  std::string Linked(std::string_view text, const std::string& stage) const;

  // Pins the note to each such place. Returns their links, each once.
  std::vector<std::string> Pin(std::string_view text, const std::string& stage,
                               const LineNote& note);

  // Pins the comment. Returns its place as markup, which is a link if the page has that place.
  std::string Pin(const MarkedWork& work, const GraderComment& comment, const std::string& anchor);

  // The name of the document as markup, which is a link if the page has it.
  std::string LinkTo(const HandedDocument& document) const;
  // The address of the sources that count for the stage: "#source-2A". Empty if the page has none.
  std::string AddressOfSource(const std::string& stage) const;

  // The sections with all listings. Call it last.
  std::string Html() const;

  // The script that colours the sources. Empty without sources.
  std::string Script() const;

 private:
  struct Listing {
    const ShownFile* file = nullptr;
    std::string id;
    int last_line = 0;
    std::map<int, std::vector<LineNote>> notes;  // by line; 0 for the whole file
  };
  // A place in a text.
  struct Mention {
    size_t begin = 0;
    size_t end = 0;
    size_t listing = 0;
    int line = 0;
  };

  size_t Add(const ShownFile& file);
  const std::vector<size_t>& ListingsOf(const std::string& stage) const;
  std::vector<Mention> FindMentions(std::string_view text, const std::string& stage) const;
  std::string Link(size_t listing, int line, std::string_view label) const;
  void AddNote(size_t listing, int line, const LineNote& note);
  std::string DocumentsHtml(const MarkedWork& work, std::map<std::string, size_t>* unshown) const;
  std::string VersionHtml(const ShownVersion& version) const;
  static std::string ListingHtml(const Listing& listing, const std::string& about, bool is_source,
                                 bool is_open);

  const Grade& grade_;
  const GradedSource& source_;
  std::vector<Listing> listings_;
  std::map<std::string, std::vector<size_t>> of_stages_;  // positions in `listings_`
  std::map<std::string, size_t> of_documents_;            // by digest
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_HTML_SOURCE_HTML_H_
