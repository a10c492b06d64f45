// Part of Raftlab, under the MIT License (see LICENSE).
//
// The documents that a course collects with the code, such as DESIGN.md. `./lab submit` and the grader
// choose them and their pictures with the same function.

#ifndef RAFTLAB_RUNNER_DOCUMENTS_DOCUMENTS_H_
#define RAFTLAB_RUNNER_DOCUMENTS_DOCUMENTS_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runner/catalog.h"

namespace runner {

inline constexpr int64_t kLargestPdf = 10 << 20;  // bytes
inline constexpr int64_t kLargestTextDocument = 1 << 20;
inline constexpr int64_t kLargestPicture = 4 << 20;
inline constexpr size_t kMostPictures = 20;  // of a document; together at most kLargestPdf bytes

// A document of one assignment.
struct WantedDocument {
  std::string name;
  std::vector<std::string> stages;  // of the assignment
  std::set<std::string> own_labs;   // the folders of these stages
  std::set<std::string> all_labs;
  std::set<std::string> all_names;  // of the course's documents
};

// The documents of the assignments that have one of `stages`. `all` has the stages of all labs.
std::vector<WantedDocument> DocumentsOf(const std::vector<Marking>& markings,
                                        const std::vector<Stage>& stages,
                                        const std::vector<Stage>& all);

// The files of a student's folder, or of a submission.
struct OfferedFiles {
  struct File {
    int64_t bytes = 0;
    std::optional<std::string> content;  // nothing if it was not read
    std::string sha256;
  };
  std::set<std::string> paths;
  std::function<File(const std::string& path)> read;
};

struct ChosenPicture {
  std::string path;
  int line = 0;  // that refers to it
  std::string content;
};

struct ChosenDocument {
  std::string path;     // empty if no file resembles the document
  std::string content;  // empty if that file is not usable
  std::vector<ChosenPicture> pictures;
  std::vector<std::string> remarks;  // sentences that name each file that is left out
  bool is_tie = false;               // the first remark names a rival that fits equally well
};

ChosenDocument ChooseDocument(const WantedDocument& wanted, const OfferedFiles& files);

// Is this file a candidate, by its name?
bool MayBeDocument(std::string_view path, const WantedDocument& wanted);

bool IsPdfName(std::string_view path);

// The limit in bytes for a document or a picture with this name.
int64_t SizeLimitOf(std::string_view path);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_DOCUMENTS_DOCUMENTS_H_
