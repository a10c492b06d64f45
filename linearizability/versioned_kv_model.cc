// Part of Raftlab, under the MIT License (see LICENSE).

#include "linearizability/versioned_kv_model.h"

#include <string_view>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "linearizability/kv_model.h"

namespace linearizability {
namespace {

using Outcome = VersionedKvOutput::Outcome;

// The answer of a Put that finds this version and does not write.
Outcome RefusalOf(uint64_t found) { return found == 0 ? Outcome::kNoKey : Outcome::kVersion; }

// What an answer proves about the key at the moment when its operation took effect.
struct Proof {
  uint64_t before = 0;  // versions
  uint64_t after = 0;
  std::string_view value;  // afterwards
};

std::optional<Proof> ProofOf(const OperationOf<VersionedKvModel>& operation) {
  const auto& [input, output] = std::tie(operation.input, operation.output);
  if (!operation.return_ns.has_value()) return std::nullopt;
  if (output.outcome == Outcome::kNoKey) return Proof();
  if (output.outcome != Outcome::kOk) return std::nullopt;
  if (input.kind == VersionedKvInput::Kind::kGet)
    return Proof{output.version, output.version, output.value};
  return Proof{input.version, input.version + 1, input.value};
}

}  // namespace

// A version never decreases, and has one writer and one value.
bool VersionedKvModel::Contradict(const Operation<Input, Output>& one,
                                  const Operation<Input, Output>& other) const {
  const std::optional<Proof> ones = ProofOf(one);
  const std::optional<Proof> others = ProofOf(other);
  if (!ones.has_value() || !others.has_value()) return false;
  if (one.return_ns < other.call_ns && ones->after > others->before) return true;
  if (other.return_ns < one.call_ns && others->after > ones->before) return true;
  const bool have_both_written = ones->before != ones->after && others->before != others->after;
  return ones->after == others->after && (have_both_written || ones->value != others->value);
}

std::optional<VersionedKvModel::State> VersionedKvModel::Step(const State& state,
                                                              const Input& input,
                                                              const Output* output) const {
  if (input.kind == Input::Kind::kGet) {
    if (output == nullptr) return state;
    if (state.version == 0) {
      return output->outcome == Outcome::kNoKey ? std::optional(state) : std::nullopt;
    }
    const bool fits = output->outcome == Outcome::kOk && output->value == state.value &&
                      output->version == state.version;
    return fits ? std::optional(state) : std::nullopt;
  }
  const bool writes = input.version == state.version;
  if (output != nullptr && output->outcome != Outcome::kMaybe &&
      output->outcome != (writes ? Outcome::kOk : RefusalOf(state.version))) {
    return std::nullopt;
  }
  return writes ? State{.value = input.value, .version = state.version + 1} : state;
}

bool VersionedKvModel::IsReadOnly(const Input& input, const Output* output) const {
  return input.kind == Input::Kind::kGet ||
         (output != nullptr &&
          (output->outcome == Outcome::kNoKey || output->outcome == Outcome::kVersion));
}

Fingerprint VersionedKvModel::Hash(const State& state) const {
  return Combine(FingerprintOf(state.version), FingerprintOf(std::string_view(state.value)));
}

std::string VersionedKvModel::Call(const Input& input) const {
  if (input.kind == Input::Kind::kGet) return absl::StrCat("Get(", Quoted(input.key), ")");
  return absl::StrCat("Put(", Quoted(input.key), ", ", Quoted(input.value), ", version ",
                      input.version, ")");
}

std::string VersionedKvModel::Result(const Input& input, const Output& output) const {
  switch (output.outcome) {
    case Outcome::kOk:
      if (input.kind == Input::Kind::kPut) return "has written";
      return absl::StrCat("returned ", Quoted(output.value), ", version ", output.version);
    case Outcome::kNoKey:
      return "found no key";
    case Outcome::kVersion:
      return "found another version";
    case Outcome::kMaybe:
      return "may have written";
  }
  return "?";
}

}  // namespace linearizability
