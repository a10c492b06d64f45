// Part of Raftlab, under the MIT License (see LICENSE).
//
// The documents that `./lab submit` packs.

#ifndef RAFTLAB_RUNNER_COMMANDS_SUBMIT_DOCUMENTS_H_
#define RAFTLAB_RUNNER_COMMANDS_SUBMIT_DOCUMENTS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "runner/documents/documents.h"

namespace runner {

// Adds the documents below `top` and their pictures to `packed`, which has contents by path. Prints a
// warning for each one that is missing or left out.
absl::Status AddDocuments(const std::vector<WantedDocument>& documents, const std::string& top,
                          std::map<std::string, std::string>* packed);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COMMANDS_SUBMIT_DOCUMENTS_H_
