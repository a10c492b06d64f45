// Part of Raftlab, under the MIT License (see LICENSE).
//
// The documents that a course collects with the code, such as DESIGN.md. `./lab submit` and the grader
// recognise and check them by the same rules.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_DOCUMENTS_H_
#define RAFTLAB_RUNNER_DOCUMENTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "runner/catalog.h"

namespace grading {

inline constexpr int64_t kLargestPdf = 10 << 20;  // bytes
inline constexpr int64_t kLargestTextDocument = 1 << 20;

// The ways in which a file's name resembles that of a document, the nearest first.
enum class DocumentName {
  kSame,
  kOtherForm,  // it has another letter case or ending: "design.pdf"
  kCopy,       // a browser or a platform has numbered it: "DESIGN (1).md", "DESIGN-2.md"
  kLoose,      // it has more words: "ada_design_final.pdf"
};

// Nothing if the name at the end of `path` does not resemble `document`, or is nearer to another
// document of the course.
std::optional<DocumentName> ResemblesDocument(std::string_view path, const std::string& document,
                                              const std::vector<Marking>& markings);

bool IsPdfName(std::string_view path);

// The documents of the assignments that have one of these stages, each once.
std::vector<std::string> DocumentsOf(const std::vector<Marking>& markings,
                                     const std::vector<Stage>& stages);

// Says why the file cannot be a document, as the predicate of a sentence: "is empty". Empty if it
// can. The content of a file that is too large need not be there.
std::string WhyNoDocument(std::string_view path, int64_t bytes, std::string_view content);

// For `./lab submit`: copies the documents of these stages from the student's folder to the folder
// `copy`, and adds their paths to `packed`. Prints a warning for each one that is missing or unusable.
absl::Status AddDocuments(const std::vector<Stage>& stages, const Site& site,
                          const std::string& copy, std::vector<std::string>* packed);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_DOCUMENTS_H_
