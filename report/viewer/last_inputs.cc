// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/viewer/last_inputs.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace viewer {
namespace {

constexpr size_t kMostAnswers = 3;
constexpr size_t kMostLastMessages = 3;
constexpr size_t kMostLastChanges = 2;  // the second one shows what the last one has replaced

// The call whose reply has ended the operation, or null.
const Recording::Message* FindAnswer(const Recording& recording,
                                     const Recording::Operation& operation) {
  for (int64_t i = operation.returned; i > operation.began; --i) {
    const uint64_t id = recording.line(i).message;
    if (id == 0) continue;
    const Recording::Message& call = recording.message(id);
    if (call.from == operation.machine && call.replied == i) return &call;
  }
  return nullptr;
}

// Heartbeats and retries would fill the list, so equal messages count once.
void AddLastMessages(const Recording& recording, const Recording::Message& answer,
                     std::set<int64_t>* lines) {
  std::set<std::tuple<int, int, std::string, std::string>> seen;
  for (int64_t i = answer.answered; i >= 0 && seen.size() < kMostLastMessages; --i) {
    const Recording::Line& line = recording.line(i);
    if (line.machine != answer.to || line.content.empty()) continue;
    const Recording::Message& message = recording.message(line.message);
    if (seen.emplace(message.from, message.to, message.method, line.content).second)
      lines->insert(i);
  }
}

// The message that has changed the server may be much older than its last messages. All that the server
// saves and shows after one message is one change, of which the last line is told.
void AddLastChanges(const Recording& recording, const Recording::Message& answer, size_t most,
                    std::set<int64_t>* lines) {
  size_t changes = 0;
  int64_t change = Recording::kNoLine;  // its message is not found yet
  for (int64_t i = answer.answered; i >= 0 && changes < most; --i) {
    const Recording::Line& line = recording.line(i);
    if (line.machine != answer.to) continue;
    if (!line.new_state.empty() && change == Recording::kNoLine) change = i;
    // After a boot, a server shows its old state again. The story tells the boot itself.
    if (line.Has(Change::kPower)) change = Recording::kNoLine;
    const bool is_request = line.message != 0 && recording.message(line.message).arrived == i;
    const bool is_input = is_request || !line.content.empty();
    if (!is_input || change == Recording::kNoLine) continue;
    lines->insert({i, std::exchange(change, Recording::kNoLine)});
    ++changes;
  }
}

}  // namespace

std::set<int64_t> LinesBeforeAnswer(const Recording& recording) {
  std::vector<Recording::Operation> accused;
  std::ranges::copy_if(recording.operations(), std::back_inserter(accused),
                       &Recording::Operation::is_accused);
  std::ranges::sort(accused, std::greater(), &Recording::Operation::returned);
  accused.resize(std::min(accused.size(), kMostAnswers));
  std::set<int64_t> lines;
  for (const Recording::Operation& operation : accused) {
    const Recording::Message* const answer = FindAnswer(recording, operation);
    if (answer == nullptr) continue;
    // The last answer is usually the wrong one. But it may only reveal that an earlier one was wrong.
    const bool is_last = &operation == &accused.front();
    if (is_last) AddLastMessages(recording, *answer, &lines);
    AddLastChanges(recording, *answer, is_last ? kMostLastChanges : 1, &lines);
  }
  return lines;
}

}  // namespace viewer
