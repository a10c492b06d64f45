// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/git_history.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/tables/text.h"
#include "grading/tables/times.h"

namespace grading {
namespace {

// The clocks of two computers may differ by this many seconds.
constexpr int64_t kClockError = 3600;

class History {
 public:
  explicit History(const Git& git) : git_(git) {}

  absl::StatusOr<Arrival> Read(const GitChoice& choice) {
    found_.ref = choice.tag.empty() ? "branch " + choice.branch : "tag " + choice.tag;
    if (!choice.tag.empty()) ReadTags(choice.tag);
    if (!choice.branch.empty()) ReadBranch(LastOf(choice.branch));
    if (found_.history.empty()) {
      if (!(choice.tag + choice.branch).empty()) {
        Doubt("other-branch",
              absl::StrCat("The repository has no ", found_.ref, ", so HEAD was taken."));
      }
      found_.ref = "HEAD";
      ReadBranch("HEAD");
      LookForOtherWork();
    }
    if (!status_.ok()) return status_;
    return found_;
  }

 private:
  // Each line of the output is a time, a space, and a word. The word goes to Commit::id.
  std::vector<Commit> List(const std::vector<std::string>& arguments) {
    const absl::StatusOr<LimitedRun> run = git_.Run(arguments, kLargestList);
    status_.Update(run.status());
    std::vector<Commit> commits;
    if (!run.ok() || !run->ok() || run->output_cut) return commits;
    for (const absl::string_view line : absl::StrSplit(run->output, '\n', absl::SkipEmpty())) {
      const std::pair<std::string, std::string> parts = absl::StrSplit(line, ' ');
      Commit commit = {.id = parts.second};
      if (!absl::SimpleAtoi(parts.first, &commit.time)) continue;
      commit.time = std::max<int64_t>(commit.time, 1);  // 0 would mean that nobody knows
      commits.push_back(std::move(commit));
    }
    return commits;
  }

  // A clone has a branch under two names. Empty if it has neither.
  std::string LastOf(const std::string& branch) {
    const std::vector<Commit> tips = List({"for-each-ref", "--sort=committerdate",
                                           "--format=%(committerdate:unix) %(objectname)",
                                           "refs/heads/" + branch, "refs/remotes/*/" + branch});
    return tips.empty() ? "" : tips.back().id;
  }

  void ReadTags(const std::string& pattern) {
    const std::vector<Commit> tags =
        List({"for-each-ref", "--format=1 %(objectname)", "refs/tags/" + pattern});
    if (tags.empty()) return;
    std::vector<std::string> log = {"log", "--no-walk", "--reverse", "--format=%ct %H"};
    for (const Commit& tag : tags) log.push_back(tag.id);
    Keep(List(log));
  }

  void ReadBranch(const std::string& last) {
    if (last.empty()) return;
    Keep(List({"log", "--first-parent", "--reverse", "--format=%ct %H", last, "--"}));
    const auto shallow = git_.Run({"rev-parse", "--is-shallow-repository"}, kLargestList);
    status_.Update(shallow.status());
    if (!shallow.ok() || !shallow->output.starts_with("true")) return;
    Doubt("doubtful-date",
          "The history of the repository is cut, so a punctual commit may be missing. Clone it "
          "without --depth.");
  }

  // `commits` begin with the oldest. Of those in one second, only the last stays.
  void Keep(std::vector<Commit> commits) {
    std::vector<Commit>& history = found_.history;
    int64_t number = 0;
    std::string too_early;
    for (Commit& commit : commits) {
      commit.number = ++number;
      if (!history.empty() && commit.time <= history.back().time) {
        if (commit.time < history.back().time - kClockError) too_early = commit.id;
        commit.time = history.back().time;
        history.pop_back();
      }
      history.push_back(std::move(commit));
    }
    if (too_early.empty()) return;
    Doubt("doubtful-date",
          absl::StrCat("The commit ", too_early.substr(0, 12),
                       " has an earlier date than its parent, and counts with the parent's date."));
  }

  // The last commit among these revisions that changes a source, with the name of its branch.
  Commit LastWork(std::vector<std::string> revisions) {
    revisions.insert(revisions.begin(), {"log", "-1", "--format=%ct %S"});
    revisions.insert(revisions.end(), {"--", "*.cc", "*.cpp", "*.h", "*.hpp"});
    const std::vector<Commit> commits = List(revisions);
    return commits.empty() ? Commit() : commits[0];
  }

  void LookForOtherWork() {
    const Commit other = LastWork({"--branches", "--remotes", "^HEAD"});
    if (other.time == 0 || other.time < LastWork({"HEAD"}).time) return;
    Doubt("other-branch", absl::StrCat("The branch ", Quoted(other.id), " has newer work, of ",
                                       TimeText(other.time),
                                       ". It was not graded; --branch names another branch."));
  }

  void Doubt(const std::string& kind, const std::string& text) {
    found_.doubts.push_back({Finding::Severity::kWarning, kind, text});
  }

  const Git& git_;
  Arrival found_;
  absl::Status status_;
};

}  // namespace

absl::StatusOr<Arrival> FindCommit(const Git& git, const GitChoice& choice) {
  absl::StatusOr<Arrival> found = History(git).Read(choice);
  if (!found.ok()) return found;
  const std::vector<Commit>& history = found->history;
  if (choice.commit.empty() && history.empty()) return Arrival();
  const auto commit = choice.commit.empty()
                          ? history.end() - 1
                          : std::ranges::find(history, choice.commit, &Commit::id);
  if (commit == history.end()) return absl::NotFoundError("there is no such commit.");
  found->commit = commit->id;
  found->time = commit->time;
  found->number = commit->number;
  if (commit != history.end() - 1) {
    found->history.clear();
    found->doubts.clear();
  }
  return found;
}

}  // namespace grading
