// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/anomaly.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

#include "absl/strings/match.h"

namespace tests {
namespace {

// True if a Put may have replaced the write before the read.
bool MayBeReplaced(const ShardScene& scene, const Anomaly& pair, const std::string& found) {
  return std::ranges::any_of(scene.work, [&](const ClientWork& work) {
    if (work.is_refused || work.returned < pair.writer->began) return false;
    return std::ranges::any_of(work.writes, [&](const ClientWork::Text& put) {
      return put.is_whole && put.key == pair.write.key && put.text != pair.write.text &&
             work.began <= pair.reader->returned && found.starts_with(put.text);
    });
  });
}

bool HasEqualWrite(const ShardScene& scene, const Anomaly& pair) {
  return std::ranges::any_of(scene.work, [&](const ClientWork& work) {
    return &work != pair.writer && !work.is_refused &&
           std::ranges::any_of(work.writes, [&](const ClientWork::Text& write) {
             return write.key == pair.write.key && write.text == pair.write.text;
           });
  });
}

// One duplicate repeats the texts of one writer. This value repeats a beginning with more writers.
bool RepeatsItsBeginning(const ShardScene& scene, const Anomaly& pair, std::string_view found) {
  size_t half = found.size() / 2;
  while (half > 0 && !found.substr(half).starts_with(found.substr(0, half))) --half;
  const auto is_repeated = [&](const ClientWork::Text& write) {
    return write.key == pair.write.key && !write.text.empty() &&
           found.substr(0, half).find(write.text) != found.npos;
  };
  return std::ranges::count_if(scene.work, [&](const ClientWork& work) {
           return std::ranges::any_of(work.writes, is_repeated);
         }) > 1;
}

Anomaly::Kind KindOf(const ShardScene& scene, const Anomaly& pair, const std::string& found) {
  if (HasEqualWrite(scene, pair)) return Anomaly::Kind::kEqualTexts;
  const size_t first = found.find(pair.write.text);
  if (first == std::string::npos) {
    const bool must_see = !pair.writer->is_refused && pair.writer->returned <= pair.reader->began;
    return must_see && !MayBeReplaced(scene, pair, found) ? Anomaly::Kind::kMissing
                                                          : Anomaly::Kind::kOther;
  }
  if (pair.writer->is_refused) return Anomaly::Kind::kRefused;
  if (pair.write.is_whole && !found.starts_with(pair.write.text))
    return Anomaly::Kind::kNotReplaced;
  const bool is_twice = found.find(pair.write.text, first + 1) != std::string::npos;
  if (is_twice && RepeatsItsBeginning(scene, pair, found)) return Anomaly::Kind::kDoubled;
  return is_twice ? Anomaly::Kind::kTwice : Anomaly::Kind::kOther;
}

std::optional<Anomaly> FindClearestPair(const ShardScene& scene,
                                        const std::vector<size_t>& witness) {
  constexpr size_t kMostWitnesses = 20;
  std::optional<Anomaly> best;
  const size_t count = std::min(witness.size(), kMostWitnesses);
  for (size_t i = 0; i < count * count; ++i) {
    const ClientWork& writer = scene.work[witness[i / count]];
    const ClientWork& reader = scene.work[witness[i % count]];
    for (const ClientWork::Text& write : writer.writes) {
      for (const ClientWork::Text& read : reader.reads) {
        if (read.key != write.key || write.text.empty()) continue;
        Anomaly pair{.writer = &writer, .reader = &reader, .write = write};
        pair.kind = KindOf(scene, pair, read.text);
        if (!best || pair.kind < best->kind) best = pair;
      }
    }
  }
  return best;
}

// True if some of the witnesses have read a text of the writer, and others have missed it.
bool DividesReaders(const ShardScene& scene, const ClientWork& writer,
                    const std::vector<size_t>& witness) {
  return std::ranges::any_of(writer.writes, [&](const ClientWork::Text& write) {
    std::set<bool> has_text;
    for (const size_t i : witness) {
      for (const ClientWork::Text& read : scene.work[i].reads) {
        if (read.key == write.key) has_text.insert(absl::StrContains(read.text, write.text));
      }
    }
    return has_text.size() == 2;
  });
}

}  // namespace

std::optional<Anomaly> FindAnomaly(const ShardScene& scene, const std::vector<size_t>& witness) {
  if (std::optional<Anomaly> found = FindClearestPair(scene, witness)) return found;
  // Two reads can contradict each other without any write among the witnesses.
  std::vector<size_t> with_writers = witness;
  for (size_t i = 0; i < scene.work.size(); ++i) {
    if (DividesReaders(scene, scene.work[i], witness)) with_writers.push_back(i);
  }
  return FindClearestPair(scene, with_writers);
}

}  // namespace tests
