// Part of Raftlab, under the MIT License (see LICENSE).
//
// All that ./lab tells the runner besides the user's arguments, and all that it learns besides the exit code.
// tools/launcher/request.py is the other end.

#ifndef RAFTLAB_RUNNER_SYSTEM_LAUNCHER_H_
#define RAFTLAB_RUNNER_SYSTEM_LAUNCHER_H_

#include <map>
#include <set>
#include <string>
#include <vector>

namespace runner {

// The JSON object in the environment variable RAFTLAB_REQUEST. Each field may be missing.
struct LauncherRequest {
  std::set<std::string> labs;  // the folders of the labs that are built; empty means all
  std::map<std::string, std::string> code;  // by folder, a digest of the student's files
  bool shows_warnings_later = false;        // the last screen mentions those of the compiler

  // From a student's folder.
  std::string current_stage;
  std::string after_stage;    // the advice for a student who has finished it
  std::string lacking_tests;  // a sentence, if the folder lacks public tests of its course

  // From `./lab watch`, whose results must not wait for the grader check.
  bool is_watching = false;
  std::string grader_check;  // "never" or "after"; by default before the results

  std::string reply;  // where the launcher reads the reply
};

const LauncherRequest& RequestOfLauncher();

// `suspect` is a test program with the options of a run that shows signs of a memory error.
void ReplyToLauncher(const std::vector<std::string>& suspect);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_LAUNCHER_H_
