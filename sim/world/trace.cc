// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/trace.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"

namespace sim {

std::string LogLine::ToString() const {
  const std::string who = node == kJudge ? "--" : absl::StrCat("n", node);
  return absl::StrFormat("%8.3fs %-3s %s  %s", static_cast<double>(at) / 1e9, who, TopicName(topic),
                         text);
}

std::string MessageInLog(std::string_view bytes) {
  return labgob::Describe(bytes).value_or(absl::StrCat(bytes.size(), " bytes"));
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
  const LogLine message = std::exchange(next_, {});
  ++lines_;
  observers_.Tell(&Observer::OnLine, LogLine{at, node, topic, text.substr(0, kMostLineBytes),
                                             message.method, message.shape});
}

void Trace::Unlisted(Nanos at, NodeId node, Topic topic, absl::FunctionRef<std::string()> text) {
  if (!verbose_) return;
  ++lines_;
  observers_.Tell(&Observer::OnUnlistedLine, at, node, topic, text);
}

}  // namespace sim
