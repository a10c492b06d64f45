// Part of Raftlab, under the MIT License (see LICENSE).
//
// Models of small objects: register, counter, queue and lock. Their values are numbers.

#ifndef RAFTLAB_LINEARIZABILITY_SIMPLE_MODELS_H_
#define RAFTLAB_LINEARIZABILITY_SIMPLE_MODELS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "linearizability/model.h"

namespace linearizability {

// A register with compare-and-swap. Its initial value is 0.
struct RegisterInput {
  enum class Kind { kRead, kWrite, kCas };

  Kind kind = Kind::kRead;
  int64_t value = 0;     // written by kWrite and kCas
  int64_t expected = 0;  // kCas writes only over this value

  bool operator==(const RegisterInput&) const = default;
};
struct RegisterOutput {
  int64_t value = 0;  // returned by kRead
  bool ok = true;     // whether kCas wrote

  bool operator==(const RegisterOutput&) const = default;
};
class RegisterModel {
 public:
  using Input = RegisterInput;
  using Output = RegisterOutput;
  using State = int64_t;

  State Initial() const { return 0; }
  std::optional<State> Step(const State& state, const Input& input, const Output* output) const;
  bool IsReadOnly(const Input& input, const Output* output) const;
  Fingerprint Hash(const State& state) const { return FingerprintOf(state); }
  bool MayNotice(const Input& open, const Input& input, const Output* output) const {
    if (input.kind == Input::Kind::kCas) return true;
    return input.kind == Input::Kind::kRead && output != nullptr && output->value == open.value;
  }
  std::string Call(const Input& input) const;
  std::string Result(const Input& input, const Output& output) const;
};

// A counter with the initial value 0. Add may return the sum, but need not.
struct CounterInput {
  enum class Kind { kRead, kAdd };

  Kind kind = Kind::kRead;
  int64_t delta = 0;

  bool operator==(const CounterInput&) const = default;
};
struct CounterOutput {
  std::optional<int64_t> value = {};  // always set for kRead

  bool operator==(const CounterOutput&) const = default;
};
class CounterModel {
 public:
  using Input = CounterInput;
  using Output = CounterOutput;
  using State = int64_t;

  State Initial() const { return 0; }
  std::optional<State> Step(const State& state, const Input& input, const Output* output) const;
  bool IsReadOnly(const Input& input, const Output*) const {
    return input.kind == Input::Kind::kRead;
  }
  Fingerprint Hash(const State& state) const { return FingerprintOf(state); }
  std::string Call(const Input& input) const;
  std::string Result(const Input& input, const Output& output) const;
};

// A first-in, first-out queue without a size limit.
struct QueueInput {
  enum class Kind { kEnqueue, kDequeue };

  Kind kind = Kind::kEnqueue;
  int64_t value = 0;  // added by kEnqueue

  bool operator==(const QueueInput&) const = default;
};
struct QueueOutput {
  std::optional<int64_t> value = {};  // removed by kDequeue; none: the queue was empty

  bool operator==(const QueueOutput&) const = default;
};
class QueueModel {
 public:
  using Input = QueueInput;
  using Output = QueueOutput;
  using State = std::vector<int64_t>;  // oldest first

  State Initial() const { return {}; }
  std::optional<State> Step(const State& state, const Input& input, const Output* output) const;
  bool IsReadOnly(const Input& input, const Output* output) const;
  Fingerprint Hash(const State& state) const;
  std::string Call(const Input& input) const;
  std::string Result(const Input& input, const Output& output) const;
};

// A lock, initially free. The input names the owner, since one client may act for many owners.
struct LockInput {
  enum class Kind { kAcquire, kTryAcquire, kRelease };

  Kind kind = Kind::kAcquire;
  int64_t owner = 0;

  bool operator==(const LockInput&) const = default;
};
struct LockOutput {
  bool ok = true;  // kTryAcquire: the lock was free. kRelease: the owner held it. kAcquire: true.

  bool operator==(const LockOutput&) const = default;
};
class LockModel {
 public:
  using Input = LockInput;
  using Output = LockOutput;
  struct State {
    bool is_taken = false;
    int64_t owner = 0;  // 0 if free
    bool operator==(const State&) const = default;
  };

  State Initial() const { return {}; }
  std::optional<State> Step(const State& state, const Input& input, const Output* output) const;
  bool IsReadOnly(const Input&, const Output* output) const {
    return output != nullptr && !output->ok;
  }
  Fingerprint Hash(const State& state) const {
    return Combine(FingerprintOf(state.is_taken), FingerprintOf(state.owner));
  }
  std::string Call(const Input& input) const;
  std::string Result(const Input& input, const Output& output) const;
};

}  // namespace linearizability

#endif  // RAFTLAB_LINEARIZABILITY_SIMPLE_MODELS_H_
