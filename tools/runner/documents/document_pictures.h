// Part of Raftlab, under the MIT License (see LICENSE).
//
// Recognises pictures, and the references to them in a text document (documents.h).

#ifndef RAFTLAB_RUNNER_DOCUMENTS_DOCUMENT_PICTURES_H_
#define RAFTLAB_RUNNER_DOCUMENTS_DOCUMENT_PICTURES_H_

#include <string>
#include <string_view>
#include <vector>

namespace runner {

struct PictureReference {
  std::string target;  // a path or a URL, without percent-encoding
  int line = 0;        // from 1
};

// The first reference to each target, for at most `most` targets. It may be Markdown, an <img> tag, or a
// file name in a sentence. Fenced code is skipped.
std::vector<PictureReference> FindPictureReferences(std::string text, size_t most);

bool IsPictureName(std::string_view path);

// The media type, such as "image/png". Empty unless the content is a PNG, JPEG, GIF, WebP or SVG.
std::string MediaTypeOfPicture(std::string_view content);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_DOCUMENTS_DOCUMENT_PICTURES_H_
