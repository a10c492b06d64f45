// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/trace.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/world/situation.h"

namespace sim {
namespace {

// Notes the situations that the last line has reached for the first time.
void RecordSituations(viewer::Recording& recording) {
  static std::set<std::string_view> recorded;  // each run is a process of its own
  for (const Situation* situation : Situation::All()) {
    if (situation->reached() && recorded.insert(situation->id).second) {
      recording.Add("situation", situation->id);
    }
  }
}

}  // namespace

std::string FormatEvent(Nanos at, NodeId node, Topic topic, std::string_view text) {
  const std::string who = node == kJudge ? "--" : absl::StrCat("n", node);
  return absl::StrFormat("%8.3fs %-3s %s  %s", static_cast<double>(at) / 1e9, who, TopicName(topic),
                         text);
}

void Trace::Record(Nanos at, NodeId node, Topic topic, std::initializer_list<int64_t> values,
                   std::string_view bytes, absl::FunctionRef<std::string()> text) {
  ++events_;
  uint64_t hash = Mix(hash_, static_cast<uint64_t>(at));
  hash = Mix(hash, (static_cast<uint64_t>(topic) << 32) | static_cast<uint32_t>(node));
  for (const int64_t value : values) hash = Mix(hash, static_cast<uint64_t>(value));
  hash_ = HashBytes(bytes, hash);
  if (verbose_) Line(at, node, topic, text());
}

void Trace::Line(Nanos at, NodeId node, Topic topic, std::string_view text) {
  if (!verbose_) return;
  text = text.substr(0, kMostLineBytes);
  if (recording() != nullptr || (is_full() && topic == Topic::kFail)) {
    RecordSituations(*recording_);
    recording_->AddLine(at, node, TopicName(topic), text);
    if (recording_->lines().size() == kMostRecorded) {
      recording_->AddLine(at, kJudge, TopicName(Topic::kTest),
                          "from here on, the picture shows only the end of the run");
    }
  }
  std::string line = FormatEvent(at, node, topic, text);
  if (sink_) sink_(at, node, topic, line);
  const Remembered remembered{lines_++, at, topic, std::move(line)};
  for (Lines* const kept : {&last_, &news_}) {
    if (kept == &news_ && IsRepeat(at, node, topic, text)) break;
    std::deque<Remembered>& lines = (*kept)[node];
    lines.push_back(remembered);
    if (lines.size() > kLinesPerNode) lines.pop_front();
  }
}

void Trace::Unlisted(Nanos at, NodeId node, Topic topic, absl::FunctionRef<std::string()> text) {
  if (!verbose_) return;
  ++lines_;
  if (recording() != nullptr) recording_->AddLine(at, node, TopicName(topic), text());
}

// Heartbeats and retries come again and again. Faults are never routine.
bool Trace::IsRepeat(Nanos at, NodeId node, Topic topic, std::string_view text) {
  constexpr Nanos kRecent = 1'000'000'000;
  const std::optional<uint64_t> given = std::exchange(shape_, std::nullopt);
  if (!given.has_value() && topic != Topic::kCmnd && topic < Topic::kTerm) return false;
  const uint64_t shape = Mix(given.value_or(HashBytes(text)),
                             static_cast<uint64_t>(node) << 8 | static_cast<uint64_t>(topic));
  const auto [last, is_new] = last_of_shape_.emplace(shape, at);
  return !is_new && at - std::exchange(last->second, at) < kRecent;
}

std::vector<std::string> Trace::LastNews(const std::vector<NodeId>& nodes, bool with_disk) const {
  constexpr size_t kAlwaysShown = 2;   // the failure may be about these lines
  constexpr Nanos kSetUp = 1'000'000;  // the test starts its servers until then
  const auto merge = [&](const Lines& kept) {
    std::map<int64_t, const Remembered*> merged;
    for (const auto& [node, lines] : kept) {
      if (node != kJudge && !nodes.empty() && std::ranges::count(nodes, node) == 0) continue;
      for (const Remembered& it : lines) {
        const bool is_elsewhere =
            it.topic == Topic::kFail || it.topic == Topic::kWarn || it.topic == Topic::kNetw;
        const bool may_be_set_up = it.topic == Topic::kTest || it.topic == Topic::kBoot;
        if (is_elsewhere || (may_be_set_up && it.at < kSetUp)) continue;
        if (with_disk || it.topic != Topic::kDisk) merged[it.order] = &it;
      }
    }
    return merged;
  };
  auto shown = merge(news_);
  const auto all = merge(last_);
  shown.insert(std::prev(all.end(), static_cast<ptrdiff_t>(std::min(all.size(), kAlwaysShown))),
               all.end());
  std::vector<std::string> lines;
  lines.reserve(shown.size());
  for (const auto& [order, it] : shown) lines.push_back(it->line);
  return lines;
}

std::vector<std::string> Trace::LastLines() const {
  std::vector<Remembered> all;
  for (const auto& [node, lines] : last_) all.insert(all.end(), lines.begin(), lines.end());
  std::sort(all.begin(), all.end(),
            [](const Remembered& a, const Remembered& b) { return a.order < b.order; });
  std::vector<std::string> result;
  for (Remembered& remembered : all) result.push_back(std::move(remembered.line));
  return result;
}

}  // namespace sim
