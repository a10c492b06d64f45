// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/log_tail.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/choices.h"

namespace sim {

void LogTail::OnLine(const LogLine& line) {
  constexpr size_t kLinesPerNode = 60;
  const Remembered remembered = {count_++, line.at, line.topic, std::string(line.method),
                                 line.ToString()};
  for (Lines* const kept : {&last_, &news_}) {
    if (kept == &news_ && IsRepeat(line)) break;
    std::deque<Remembered>& lines = (*kept)[line.node];
    lines.push_back(remembered);
    if (lines.size() > kLinesPerNode) lines.pop_front();
  }
}

// Heartbeats and retries come again and again. Faults are never routine.
bool LogTail::IsRepeat(const LogLine& line) {
  constexpr Nanos kRecent = 1'000'000'000;
  const bool is_message = !line.method.empty();
  if (!is_message && line.topic != Topic::kCmnd && line.topic < Topic::kTerm) return false;
  const uint64_t shape =
      Mix(is_message ? line.shape : HashBytes(line.text),
          static_cast<uint64_t>(line.node) << 8 | static_cast<uint64_t>(line.topic));
  const auto [last, is_new] = last_of_shape_.emplace(shape, line.at);
  return !is_new && line.at - std::exchange(last->second, line.at) < kRecent;
}

std::vector<std::string> LogTail::LastNews(IsWanted is_wanted) const {
  constexpr size_t kAlwaysShown = 2;   // the failure may be about these lines
  constexpr Nanos kSetUp = 1'000'000;  // the test starts its servers until then
  const auto merge = [&](const Lines& kept) {
    std::map<int64_t, const Remembered*> merged;
    for (const auto& [node, lines] : kept) {
      for (const Remembered& it : lines) {
        const bool is_elsewhere =
            it.topic == Topic::kFail || it.topic == Topic::kWarn || it.topic == Topic::kNetw;
        const bool may_be_set_up = it.topic == Topic::kTest || it.topic == Topic::kBoot;
        if (is_elsewhere || (may_be_set_up && it.at < kSetUp)) continue;
        if (is_wanted(node, it.topic, it.method)) merged[it.order] = &it;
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

std::vector<std::string> LogTail::LastLines() const {
  std::map<int64_t, const Remembered*> merged;
  for (const auto& [node, lines] : last_) {
    for (const Remembered& it : lines) merged[it.order] = &it;
  }
  std::vector<std::string> lines;
  lines.reserve(merged.size());
  for (const auto& [order, it] : merged) lines.push_back(it->line);
  return lines;
}

}  // namespace sim
