// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses the search for a wrong answer of lab 4.

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "linearizability/kv_model.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/anomaly.h"
#include "tests/shardkv/diagnosis/message_reading.h"
#include "tests/shardkv/diagnosis/outcomes.h"
#include "tests/shardkv/diagnosis/text_trail.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;
using linearizability::Quoted;

// A plain operation has returned, after its clerk has heard a refusal.
std::optional<sim::Diagnosis> FindTakenRefusal(const ShardScene& scene, const ClientWork& work) {
  const Exchange* const answer = scene.AnswerTo(work);
  if (answer == nullptr || work.is_open() || work.is_transaction) return std::nullopt;
  const std::string& reply = answer->call.reply;
  if (Agrees(reply) != false && !HasValueLike(reply, "kLocked")) return std::nullopt;
  return sim::Diagnosis{.seen = {absl::StrCat(Capitalized(work.name), " returned after the answer ",
                                              ShowMessage(reply), ".")},
                        .step = "the clerk: it must not take a refusal for a result"};
}

// The witnesses, and the next writes of their key. Each suspect costs a search through all calls.
std::vector<const ClientWork*> SuspectsOf(const ShardScene& scene,
                                          const std::vector<size_t>& witness,
                                          const std::optional<Anomaly>& anomaly) {
  constexpr size_t kMostSuspects = 8;
  std::vector<const ClientWork*> suspects;
  if (anomaly) suspects = {anomaly->writer, anomaly->reader};
  for (const size_t i : witness) suspects.push_back(&scene.work[i]);
  for (const ClientWork& work : scene.work) {
    if (anomaly && work.writes.size() == 1 && work.writes[0].key == anomaly->write.key &&
        work.began >= anomaly->writer->began)
      suspects.push_back(&work);
  }
  suspects.resize(std::min(suspects.size(), kMostSuspects));
  return suspects;
}

}  // namespace

sim::Diagnosis DiagnoseWrongAnswer(const ShardScene& scene, const std::vector<size_t>& witness) {
  const std::optional<Anomaly> anomaly = FindAnomaly(scene, witness);
  for (const ClientWork* work : SuspectsOf(scene, witness, anomaly)) {
    for (const auto find : {FindTakenRefusal, FindWrongRequest, FindWrongDecision}) {
      if (std::optional<sim::Diagnosis> found = find(scene, *work)) return *found;
    }
  }
  const auto is_plain = [&](size_t i) { return !scene.work[i].is_transaction; };
  const bool is_alone = witness.size() == 1 && !is_plain(witness[0]);
  if (is_alone && (!anomaly || anomaly->kind == Anomaly::Kind::kOther)) {
    return {.step = "the execution of a transaction's steps, and the order of their results"};
  }
  if (!anomaly) return {};
  const std::string text = Quoted(anomaly->write.text);
  if (anomaly->kind == Anomaly::Kind::kNotReplaced) {
    return {.seen = {"The read has found an older text in front of the Put of " + text + "."},
            .step = "the execution of a Put: it replaces the whole value"};
  }
  if (anomaly->kind == Anomaly::Kind::kDoubled) {
    return {.seen = {"The value has its whole beginning twice, with the texts of several writes."},
            .step =
                "each step that stores a whole value, such as the finishing of a transaction or "
                "the installation of a shard: it must replace the old value. Then the check for "
                "duplicates, and entries that are executed again after a restart"};
  }
  if (anomaly->kind == Anomaly::Kind::kEqualTexts) {
    return {.seen = {"Several writes of this key have the text " + text + "."},
            .step =
                "the execution of Put and Append; or the check for duplicates, which must compare "
                "the clients' numbers and not the texts"};
  }
  return FollowText(scene, *anomaly, std::ranges::any_of(witness, is_plain));
}

}  // namespace tests
