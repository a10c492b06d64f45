// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tells a source from its backup without the compiler, because one of the two may not compile.

#ifndef RAFTLAB_RUNNER_SOLUTION_BACKUPS_H_
#define RAFTLAB_RUNNER_SOLUTION_BACKUPS_H_

#include <string>

#include "runner/solution/linking.h"
#include "runner/solution/outline.h"
#include "runner/solution/source_tree.h"

namespace runner {

BackupSigns BackupSignsOf(const std::string& source, const Texts& texts);

// Do the paths leave no doubt that `source` is the backup? Having more signs is not enough for that.
bool IsClearlyBackup(const std::string& source, const std::string& other, const Texts& texts);

// Does the text define a function with the same name as one of the outline's?
bool SharesFunction(const Outline& outline, const std::string& text);

// Is `other`, which has this outline, another version of `source`? This is for a `source` that does not
// compile, so similar file names are enough.
bool IsOtherVersion(const std::string& other, const Outline& outline, const std::string& source,
                    const Texts& texts);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_BACKUPS_H_
