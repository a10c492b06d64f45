// Part of Raftlab, under the MIT License (see LICENSE).
//
// A table of strings with versions. Get returns value and version. Put writes only if the key still
// has the version named in the request. MIT's key/value labs use this interface since 2025.
//
// If a client sent a Put more than once, it may not know whether the Put wrote. Then the Put
// returns kMaybe, and both outcomes are legal.

#ifndef RAFTLAB_LINEARIZABILITY_VERSIONED_KV_MODEL_H_
#define RAFTLAB_LINEARIZABILITY_VERSIONED_KV_MODEL_H_

#include <cstdint>
#include <optional>
#include <string>

#include "linearizability/model.h"

namespace linearizability {

struct VersionedKvInput {
  enum class Kind { kGet, kPut };

  Kind kind = Kind::kGet;
  std::string key;
  std::string value;
  uint64_t version = 0;  // for Put: the expected version; 0 creates the key

  bool operator==(const VersionedKvInput&) const = default;
};

struct VersionedKvOutput {
  enum class Outcome { kOk, kNoKey, kVersion, kMaybe };

  Outcome outcome = Outcome::kOk;
  std::string value;     // set if a Get is kOk
  uint64_t version = 0;  // set if a Get is kOk

  bool operator==(const VersionedKvOutput&) const = default;
};

class VersionedKvModel {
 public:
  using Input = VersionedKvInput;
  using Output = VersionedKvOutput;
  struct State {  // of one key
    std::string value;
    uint64_t version = 0;  // 0: the key does not exist
    bool operator==(const State&) const = default;
  };

  State Initial() const { return {}; }
  std::optional<State> Step(const State& state, const Input& input, const Output* output) const;
  bool IsReadOnly(const Input& input, const Output* output) const;
  Fingerprint Hash(const State& state) const;
  std::string Part(const Input& input) const { return input.key; }
  bool Contradict(const Operation<Input, Output>& one, const Operation<Input, Output>& other) const;
  std::string Call(const Input& input) const;
  std::string Result(const Input& input, const Output& output) const;
};

}  // namespace linearizability

#endif  // RAFTLAB_LINEARIZABILITY_VERSIONED_KV_MODEL_H_
