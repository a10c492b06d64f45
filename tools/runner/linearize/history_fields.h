// Part of Raftlab, under the MIT License (see LICENSE).
//
// The fields of one line of a history, for both readers. Each model lists its fields
// once, in the order of the table in history_json.h.

#ifndef RAFTLAB_RUNNER_LINEARIZE_HISTORY_FIELDS_H_
#define RAFTLAB_RUNNER_LINEARIZE_HISTORY_FIELDS_H_

#include <algorithm>
#include <string>

#include "linearizability/kv_model.h"
#include "linearizability/simple_models.h"
#include "linearizability/transactions/transaction_model.h"
#include "linearizability/versioned_kv_model.h"
#include "runner/system/plain_text.h"

namespace runner {

template <typename M>
constexpr const char* kModelName = nullptr;
template <>
inline constexpr const char* kModelName<linearizability::KvModel> = "kv";
template <>
inline constexpr const char* kModelName<linearizability::VersionedKvModel> = "versioned-kv";
template <>
inline constexpr const char* kModelName<linearizability::RegisterModel> = "register";
template <>
inline constexpr const char* kModelName<linearizability::CounterModel> = "counter";
template <>
inline constexpr const char* kModelName<linearizability::QueueModel> = "queue";
template <>
inline constexpr const char* kModelName<linearizability::LockModel> = "lock";
template <>
inline constexpr const char* kModelName<linearizability::TransactionModel> = "transactions";

// The names of the enumerators, in the enum's order.
template <typename Enum>
constexpr std::initializer_list<const char*> kNamesOf = {};
template <>
inline constexpr std::initializer_list<const char*> kNamesOf<linearizability::KvInput::Kind> = {
    "get", "put", "append"};
template <>
inline constexpr std::initializer_list<const char*>
    kNamesOf<linearizability::VersionedKvInput::Kind> = {"get", "put"};
template <>
inline constexpr std::initializer_list<const char*>
    kNamesOf<linearizability::VersionedKvOutput::Outcome> = {"ok", "no_key", "version", "maybe"};
template <>
inline constexpr std::initializer_list<const char*> kNamesOf<linearizability::RegisterInput::Kind> =
    {"read", "write", "cas"};
template <>
inline constexpr std::initializer_list<const char*> kNamesOf<linearizability::CounterInput::Kind> =
    {"read", "add"};
template <>
inline constexpr std::initializer_list<const char*> kNamesOf<linearizability::QueueInput::Kind> = {
    "enqueue", "dequeue"};
template <>
inline constexpr std::initializer_list<const char*> kNamesOf<linearizability::LockInput::Kind> = {
    "acquire", "try_acquire", "release"};

template <>
inline constexpr std::initializer_list<const char*>
    kNamesOf<linearizability::TransactionStep::Kind> = {"get", "put", "append", "check"};

// The beginning of any text from a file, for a message of one line.
inline std::string Shortened(const std::string& text) {
  constexpr size_t kMostBytes = 60;
  std::string shown = PlainText(text.substr(0, kMostBytes));
  std::ranges::replace(shown, '\n', ' ');
  return text.size() <= kMostBytes ? shown : shown + "...";
}

// The base of a reader. It remembers the first error in its line.
class FieldReader {
 protected:
  template <typename Enum>
  void TakeName(const char* key, const std::string& name, Enum& value) {
    const auto found = std::ranges::find(kNamesOf<Enum>, name);
    if (found == kNamesOf<Enum>.end()) return Wrong(key, "is not valid for this model");
    value = static_cast<Enum>(found - kNamesOf<Enum>.begin());
  }
  void Wrong(const std::string& key, const char* what) {
    if (wrong_.empty()) wrong_ = "\"" + Shortened(key) + "\" " + what;
  }

  std::string wrong_;
};

// An archive has Name (for an enumerator), Field (for a required value) and Optional (for a value
// that may be null or missing). An open operation has only inputs.

template <typename Archive, typename Op>
void FieldsOfKv(Archive& archive, Op& op) {
  using Kind = linearizability::KvInput::Kind;
  archive.Name("op", op.input.kind);
  archive.Field("key", op.input.key);
  if (op.input.kind != Kind::kGet) archive.Field("value", op.input.value);
  if (op.input.kind == Kind::kGet && !op.is_open()) archive.Field("output", op.output.value);
}

template <typename Archive, typename Op>
void FieldsOfVersionedKv(Archive& archive, Op& op) {
  using Kind = linearizability::VersionedKvInput::Kind;
  using Outcome = linearizability::VersionedKvOutput::Outcome;
  archive.Name("op", op.input.kind);
  archive.Field("key", op.input.key);
  if (op.input.kind == Kind::kPut) {
    archive.Field("value", op.input.value);
    archive.Field("version", op.input.version);
  }
  if (op.is_open()) return;
  archive.Name("outcome", op.output.outcome);
  if (op.input.kind == Kind::kGet && op.output.outcome == Outcome::kOk) {
    archive.Field("output", op.output.value);
    archive.Field("version", op.output.version);
  }
}

template <typename Archive, typename Op>
void FieldsOfRegister(Archive& archive, Op& op) {
  using Kind = linearizability::RegisterInput::Kind;
  archive.Name("op", op.input.kind);
  if (op.input.kind == Kind::kCas) archive.Field("expected", op.input.expected);
  if (op.input.kind != Kind::kRead) archive.Field("value", op.input.value);
  if (op.is_open()) return;
  if (op.input.kind == Kind::kRead) archive.Field("output", op.output.value);
  if (op.input.kind == Kind::kCas) archive.Field("ok", op.output.ok);
}

template <typename Archive, typename Op>
void FieldsOfCounter(Archive& archive, Op& op) {
  using Kind = linearizability::CounterInput::Kind;
  archive.Name("op", op.input.kind);
  if (op.input.kind == Kind::kAdd) archive.Field("delta", op.input.delta);
  if (!op.is_open()) archive.Optional("output", op.output.value);
}

template <typename Archive, typename Op>
void FieldsOfQueue(Archive& archive, Op& op) {
  using Kind = linearizability::QueueInput::Kind;
  archive.Name("op", op.input.kind);
  if (op.input.kind == Kind::kEnqueue) archive.Field("value", op.input.value);
  if (op.input.kind == Kind::kDequeue && !op.is_open()) {
    archive.Optional("output", op.output.value);
  }
}

template <typename Archive, typename Op>
void FieldsOfLock(Archive& archive, Op& op) {
  using Kind = linearizability::LockInput::Kind;
  archive.Name("op", op.input.kind);
  archive.Field("owner", op.input.owner);
  if (op.input.kind != Kind::kAcquire && !op.is_open()) archive.Field("ok", op.output.ok);
}

template <typename Archive, typename Op>
void FieldsOfTransaction(Archive& archive, Op& op) {
  archive.Field("steps", op.input.steps);
  if (op.is_open()) return;
  archive.Optional("refused_by", op.output.refused_by);
  archive.Field("seen", op.output.seen);
}

template <typename M, typename Archive, typename Op>
void FieldsOf(Archive& archive, Op& op) {
  namespace lin = linearizability;
  archive.Field("client", op.client);
  archive.Field("call", op.call_ns);
  archive.Optional("return", op.return_ns);
  if constexpr (std::is_same_v<M, lin::KvModel>) FieldsOfKv(archive, op);
  if constexpr (std::is_same_v<M, lin::VersionedKvModel>) FieldsOfVersionedKv(archive, op);
  if constexpr (std::is_same_v<M, lin::RegisterModel>) FieldsOfRegister(archive, op);
  if constexpr (std::is_same_v<M, lin::CounterModel>) FieldsOfCounter(archive, op);
  if constexpr (std::is_same_v<M, lin::QueueModel>) FieldsOfQueue(archive, op);
  if constexpr (std::is_same_v<M, lin::LockModel>) FieldsOfLock(archive, op);
  if constexpr (std::is_same_v<M, lin::TransactionModel>) FieldsOfTransaction(archive, op);
}

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_HISTORY_FIELDS_H_
