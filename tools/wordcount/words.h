// Part of Raftlab, under the MIT License (see LICENSE).
//
// The application: its inputs, its Map and Reduce, and the form of its result. A word is a sequence
// of bytes without ASCII white space.

#ifndef RAFTLAB_WORDCOUNT_WORDS_H_
#define RAFTLAB_WORDCOUNT_WORDS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "mapreduce/job.h"
#include "wordcount/folder.h"

namespace wordcount {

// Copies the files into the folder, and returns their names there. A large file becomes several
// inputs, so that no map task is slow. A byte order mark is no part of a word.
absl::StatusOr<std::vector<std::string>> AddInputs(const std::vector<std::string>& paths,
                                                   const Folder& folder);

// Returns the pair (word, "1") for each word.
std::vector<mapreduce::KeyValue> MapWords(const std::string& text);
// Returns the sum of the values.
std::string ReduceCounts(const std::vector<std::string>& values);

// Joins the final files, and returns the lines that `sort | uniq -c` prints.
absl::StatusOr<std::string> CollectCounts(const Folder& folder, int reduces);

}  // namespace wordcount

#endif  // RAFTLAB_WORDCOUNT_WORDS_H_
