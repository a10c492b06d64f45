// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/store.h"

#include <algorithm>
#include <utility>

#include "kvraft/design_choices.h"
#include "labgob/labgob.h"
#include "sim/check.h"

namespace kvraft {
namespace {

// In some draws, no text of a client can be found in a snapshot. A second call undoes the first.
std::string Scramble(std::string bytes) {
  if (kFormat.Flag("reversed")) std::ranges::reverse(bytes);
  return bytes;
}

}  // namespace

Answer Store::Execute(const Request& request) {
  if (request.verb == Verb::kRegister) return {.done = true, .session = ++contents_.registered};
  if (const std::optional<Answer> known = Recall(request)) return *known;
  if (request.verb == Verb::kPut) contents_.values[request.key] = request.text;
  if (request.verb == Verb::kAppend) contents_.values[request.key] += request.text;
  Answer answer = request.verb == Verb::kGet ? Read(request.key) : Answer{.done = true};
  if (request.verb != Verb::kGet || kDuplicates.Flag("of reads")) {
    contents_.sessions[request.client] = {.number = request.number, .result = answer.text};
  }
  return answer;
}

std::optional<Answer> Store::Recall(const Request& request) const {
  const auto session = contents_.sessions.find(request.client);
  if (session == contents_.sessions.end() || session->second.number < request.number)
    return std::nullopt;
  return Answer{.done = true, .text = session->second.result};
}

Answer Store::Read(const std::string& key) const {
  const auto found = contents_.values.find(key);
  return {.done = true, .text = found == contents_.values.end() ? "" : found->second};
}

std::string Store::Save() const { return Scramble(labgob::Encode(contents_)); }

void Store::Load(const std::string& snapshot) {
  absl::StatusOr<Contents> contents = labgob::Decode<Contents>(Scramble(snapshot));
  SIM_REQUIRE(contents.ok(), "the snapshot cannot be decoded");
  contents_ = *std::move(contents);
}

}  // namespace kvraft
