// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/last_writes.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"

namespace tests::diagnosis::writes {
namespace {

using sim::variables::Detail;

// 2 for "followers_[2].match_index".
std::optional<int64_t> KeyIn(Path path) {
  const size_t begin = path.find('[') + 1;
  return ParseSmallNumber(path.substr(begin, path.find(']') - begin));
}

// What one follower has answered in one term.
struct Answers {
  int64_t acknowledged = 0;
  std::set<sim::Nanos> times;

  // A machine's clock runs a little ahead during its step.
  bool HasOneJustBefore(sim::Nanos at) const {
    constexpr sim::Nanos kStep = 1'000'000;
    return times.lower_bound(at - kStep) != times.upper_bound(at);
  }
};

std::vector<const Write*> WritesSincePowerCut(NodeId node, std::span<const Write> writes) {
  std::vector<const Write*> latest;
  for (auto write = writes.rbegin(); write != writes.rend(); ++write) {
    if (write->node != node) continue;
    if (sim::variables::IsPowerCut(*write)) break;
    latest.push_back(&*write);
  }
  return latest;
}

// No message shows the volatile indices or the tally, so only their names can identify them.
std::optional<Variable> BoundOrNamed(const Binding& bound, Path path) {
  if (const std::optional<Variable> variable = bound.VariableAt(path)) return variable;
  if (path.ends_with(']')) path = path.substr(0, path.rfind('['));
  const std::string name = PlainName(path);
  using enum Variable;
  if (name == "commit" || name == "committed") return kCommit;
  if (name == "next") return kNext;
  constexpr std::pair<const char*, Variable> kParts[] = {
      {"commiti", kCommit}, {"committedi", kCommit}, {"applied", kApplied},
      {"nextind", kNext},   {"nextidx", kNext},      {"match", kMatch},
      {"votes", kTally},    {"votecount", kTally},   {"granted", kTally}};
  for (const auto& [part, variable] : kParts) {
    if (absl::StrContains(name, part)) return variable;
  }
  return std::nullopt;
}

// "term: 3 -> 4", or "log shrank from size 9 to 2". REQUIRES: the write has a detail.
std::string WholeChange(const Write& write) {
  constexpr size_t kShortDetail = 48;  // a longer one lists whole items
  const Detail& first = write.details.front();
  const bool has_more = write.details.size() > 1;
  const bool is_short = !has_more && first.words.size() <= kShortDetail;
  const size_t before = sim::variables::SizeBefore(write);
  if (before != write.size && !is_short) {
    return absl::StrFormat("%s %s from size %d to %d", write.path,
                           write.size < before ? "shrank" : "grew", before, write.size);
  }
  return absl::StrFormat("%s: %s%s", first.path, first.words, has_more ? ", and more" : "");
}

}  // namespace

LastWrites::LastWrites(NodeId node, std::span<const Write> writes, const Binding& bound)
    : latest_(WritesSincePowerCut(node, writes)), bound_(bound) {}

std::optional<ShownWrite> LastWrites::Of(Variable variable) const {
  return Find([&](const Write&, const Detail& detail) {
    return BoundOrNamed(bound_, detail.path) == variable;
  });
}

std::optional<ShownWrite> LastWrites::OfUnbackedMatch(std::span<const Event> events) const {
  const std::optional<int64_t> term = NumberAt(bound_.term);
  if (!term.has_value()) return std::nullopt;
  const Write& term_write = **std::ranges::find(latest_, bound_.term, &Write::path);
  std::map<int64_t, Answers> followers;
  for (const Event& event : events) {
    const bool is_own_reply = event.kind == Event::Kind::kReturned && event.node == term_write.node;
    if (!is_own_reply || event.line <= term_write.moment.line ||
        event.request->rpc == Request::kVote)
      continue;
    Answers& answers = followers[event.request->to];
    answers.times.insert(event.at);
    if (event.reply.yes && event.request->term == term)
      answers.acknowledged = std::max(answers.acknowledged, event.request->through());
  }
  int64_t follower = 0;
  std::optional<ShownWrite> found = Find([&](const Write& write, const Detail& detail) {
    if (BoundOrNamed(bound_, detail.path) != Variable::kMatch) return false;
    follower = KeyIn(detail.path).value_or(-1);
    const Answers& answers = followers[follower];
    // Only a reply of that server confirms that the key is a server's number.
    return answers.HasOneJustBefore(write.moment.at) &&
           ParseSmallNumber(detail.value) > answers.acknowledged;
  });
  if (found.has_value()) {
    absl::StrAppendFormat(
        &found->what, ", but the acknowledgements received from n%d in term %d reach only index %d",
        follower, *term, followers[follower].acknowledged);
  }
  return found;
}

std::optional<ShownWrite> LastWrites::OfIndexLeadingTo(int64_t position) const {
  const int64_t base = NumberAt(bound_.base).value_or(bound_.empty_base) - bound_.empty_base;
  const int64_t first_index = base + 1 - static_cast<int64_t>(bound_.dummies);
  return Find([&](const Write&, const Detail& detail) {
    const std::optional<Variable> variable = BoundOrNamed(bound_, detail.path);
    const std::optional<int64_t> index = ParseSmallNumber(detail.value);
    if (!index.has_value()) return false;
    const int64_t own = *index - first_index;
    if (variable == Variable::kNext) return own == position || own - 1 == position;  // prevLogIndex
    return variable == Variable::kCommit && position >= 0 && own >= position;
  });
}

std::optional<ShownWrite> LastWrites::Find(Choice wants) const {
  std::set<Path> overwritten;
  for (const Write* write : latest_) {
    if (overwritten.contains(write->path)) continue;
    for (const Detail& detail : write->details) {
      if (!overwritten.insert(detail.path).second || !wants(*write, detail)) continue;
      if (detail.path == write->path) return ShownWrite{write, WholeChange(*write)};
      return ShownWrite{write, detail.path + ": " + detail.words};
    }
  }
  return std::nullopt;
}

std::optional<int64_t> LastWrites::NumberAt(Path path) const {
  const auto write = std::ranges::find(latest_, path, &Write::path);
  return write != latest_.end() ? ParseSmallNumber((*write)->text) : std::nullopt;
}

}  // namespace tests::diagnosis::writes
