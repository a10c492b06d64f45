// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/git_history.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/tables/text.h"
#include "grading/tables/times.h"
#include "runner/own_files.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The clocks of two computers may differ by this many seconds.
constexpr int64_t kClockError = 3600;

class History {
 public:
  explicit History(const Git& git) : git_(git) {}

  absl::StatusOr<ChosenCommit> Read(const GitChoice& choice) {
    found_.ref = choice.tag.empty() ? "branch " + choice.branch : "tag " + choice.tag;
    if (!choice.tag.empty()) ReadTags(choice.tag);
    if (!choice.branch.empty()) ReadBranch(LastOf(choice.branch));
    if (found_.history.empty()) {
      if (!(choice.tag + choice.branch).empty()) {
        ReviewFlag("other-branch",
                   absl::StrCat("The repository has no ", found_.ref, ", so HEAD was taken."));
      }
      found_.ref = "HEAD";
      const std::string head = FindHead();
      ReadBranch(head);
      LookForOtherWork(head);
    }
    if (!status_.ok()) return status_;
    return found_;
  }

 private:
  using Line = std::vector<std::string>;  // its words

  // Returns the lines of git's output that have at least `words` words.
  std::vector<Line> List(const std::vector<std::string>& arguments, size_t words = 1) {
    const absl::StatusOr<LimitedRun> run = git_.Run(arguments, kLargestList);
    status_.Update(run.status());
    std::vector<Line> lines;
    if (!run.ok() || !run->ok() || run->output_cut) return lines;
    for (const absl::string_view text : absl::StrSplit(run->output, '\n')) {
      Line line = absl::StrSplit(text, ' ', absl::SkipEmpty());
      if (line.size() >= words) lines.push_back(std::move(line));
    }
    return lines;
  }

  // Never 0, which would mean that nobody knows.
  static int64_t TimeOf(const std::string& word) {
    int64_t time = 0;
    return absl::SimpleAtoi(word, &time) ? std::max<int64_t>(time, 1) : 1;
  }

  // HEAD may name a branch that nobody has pushed. Then the newest branch takes its place.
  std::string FindHead() {
    if (!List({"rev-parse", "--verify", "--quiet", "HEAD"}).empty()) return "HEAD";
    const std::vector<Line> branches =
        List({"for-each-ref", "--sort=-committerdate", "--format=%(objectname) %(refname:short)",
              "refs/heads", "refs/remotes"},
             2);
    if (branches.empty()) return "HEAD";
    ReviewFlag(
        "other-branch",
        absl::StrCat("HEAD names a branch that does not exist, so the newest branch was taken: ",
                     Quoted(branches[0][1]), "."));
    return branches[0][0];
  }

  // A clone has a branch under two names. Empty if it has neither.
  std::string LastOf(const std::string& branch) {
    const std::vector<Line> tips =
        List({"for-each-ref", "--sort=committerdate", "--format=%(objectname)",
              "refs/heads/" + branch, "refs/remotes/*/" + branch});
    return tips.empty() ? "" : tips.back()[0];
  }

  void ReadTags(const std::string& pattern) {
    const std::vector<Line> tags =
        List({"for-each-ref", "--format=%(objectname)", "refs/tags/" + pattern});
    if (tags.empty()) return;
    std::vector<std::string> log = {"log", "--no-walk", "--reverse", "--format=%H %ct %at"};
    for (const Line& tag : tags) log.push_back(tag[0]);
    Keep(List(log, 3));
  }

  void ReadBranch(const std::string& last) {
    if (last.empty()) return;
    Keep(List({"log", "--topo-order", "--reverse", "--format=%H %ct %at %P", last, "--"}, 3));
    const auto shallow = git_.Run({"rev-parse", "--is-shallow-repository"}, kLargestList);
    status_.Update(shallow.status());
    if (!shallow.ok() || !shallow->output.starts_with("true")) return;
    ReviewFlag("doubtful-date",
               "The repository is a shallow clone, so an on-time commit may be missing. Clone it "
               "without --depth.");
  }

  // A line has a commit, its two dates, and its parents, whose lines come before it.
  void Keep(const std::vector<Line>& lines) {
    std::vector<Commit>& history = found_.history;
    std::map<std::string, size_t> places;
    std::string too_early;
    for (const Line& line : lines) {
      Commit commit = {.id = line[0],
                       .time = TimeOf(line[1]),
                       .number = std::ssize(history) + 1,
                       .authored = TimeOf(line[2])};
      std::vector<Commit*> parents;
      for (size_t i = 3; i < line.size(); ++i) {
        if (places.contains(line[i])) parents.push_back(&history[places[line[i]]]);
      }
      for (const Commit* parent : parents) {
        if (commit.time < parent->time - kClockError) too_early = commit.id;
        commit.time = std::max(commit.time, parent->time);
      }
      for (Commit* parent : parents) {
        if (parent->followed == 0 || commit.time < parent->followed) parent->followed = commit.time;
      }
      places[commit.id] = history.size();
      history.push_back(std::move(commit));
    }
    Sort(history, {}, &Commit::time);
    if (too_early.empty()) return;
    ReviewFlag("doubtful-date",
               absl::StrCat("The commit ", too_early.substr(0, 12),
                            " has an earlier date than its parent, so the parent's date is used."));
    found_.doubts.back().audience = Audience::kStudent;  // that date may cost late days
  }

  // The last commit among these revisions that changes a source, with the name of its branch.
  Commit LastWork(std::vector<std::string> revisions) {
    revisions.insert(revisions.begin(), {"log", "-1", "--format=%ct %S"});
    revisions.emplace_back("--");
    for (const std::string_view it : kSourceSuffixes) revisions.push_back("*" + std::string(it));
    for (const std::string_view it : kHeaderSuffixes) revisions.push_back("*" + std::string(it));
    const std::vector<Line> lines = List(revisions, 2);
    return lines.empty() ? Commit() : Commit{.id = lines[0][1], .time = TimeOf(lines[0][0])};
  }

  void LookForOtherWork(const std::string& head) {
    const Commit other = LastWork({"--branches", "--remotes", "^" + head});
    if (other.time == 0 || other.time < LastWork({head}).time) return;
    ReviewFlag("other-branch",
               absl::StrCat("The branch ", Quoted(other.id), " has newer work, dated ",
                            TimeText(other.time), ". It was not graded."));
  }

  void ReviewFlag(const std::string& kind, const std::string& text) {
    found_.doubts.push_back({Finding::Severity::kWarning, kind, text});
  }

  const Git& git_;
  ChosenCommit found_;
  absl::Status status_;
};

}  // namespace

absl::StatusOr<ChosenCommit> FindCommit(const Git& git, const GitChoice& choice) {
  ASSIGN_OR_RETURN(ChosenCommit found, History(git).Read(choice));
  const std::vector<Commit>& history = found.history;
  if (choice.commit.empty() && history.empty()) return ChosenCommit();
  const auto commit = choice.commit.empty()
                          ? history.end() - 1
                          : std::ranges::find(history, choice.commit, &Commit::id);
  if (commit == history.end()) return absl::NotFoundError("there is no such commit.");
  found.commit = commit->id;
  found.time = commit->time;
  found.number = commit->number;
  if (commit != history.end() - 1) {
    found.history.clear();
    found.doubts.clear();
  }
  return found;
}

}  // namespace grading
