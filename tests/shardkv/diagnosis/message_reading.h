// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads what it can of a student's message or entry, by usual names of fields. Students design these
// types, so every function may find nothing. Only reports may use the results.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MESSAGE_READING_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MESSAGE_READING_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "shardkv/config.h"

namespace tests {

// The field `config`, `shard`, `number` or `client_id`.
std::optional<shardkv::Config> ConfigIn(std::string_view bytes);
std::optional<int64_t> ShardIn(std::string_view bytes);
std::optional<int64_t> NumberIn(std::string_view bytes);
std::optional<int64_t> ClientIn(std::string_view bytes);

// True if a request has another operation or other arguments than this encoded ControlArgs.
bool DiffersFromChange(std::string_view request, std::string_view change);

// The field `ok`, `done` or `ready`, or whether the field `error` is kOk.
std::optional<bool> Agrees(std::string_view reply);
// True if the name of an enum's value has this part, such as "Lock" in kLocked.
bool HasValueLike(std::string_view bytes, std::string_view part);

// The message in one short line, without its empty parts.
std::string ShowMessage(std::string_view bytes);
// The names of its first two enum values, such as "kKey kPut", or else the name of its type.
std::string KindOfMessage(std::string_view bytes);
// The enum value that says what a request asks for, such as "kPrepare". Some designs have one method
// for all requests. Empty if there is no such value, or if it is the kind of a client's operation.
std::string VerbOf(std::string_view request);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_MESSAGE_READING_H_
