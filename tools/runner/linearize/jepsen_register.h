// Part of Raftlab, under the MIT License (see LICENSE).
//
// The model of Jepsen's registers: independent keys, and any values. It is RegisterModel for each key,
// with a number for each value. The initial value has the number 0.

#ifndef RAFTLAB_RUNNER_LINEARIZE_JEPSEN_REGISTER_H_
#define RAFTLAB_RUNNER_LINEARIZE_JEPSEN_REGISTER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "linearizability/simple_models.h"
#include "runner/linearize/edn.h"
#include "runner/linearize/history_fields.h"

namespace runner {

class JepsenRegister {
 public:
  struct Input {
    std::string key;  // empty: the history has only one register
    linearizability::RegisterInput numbered;

    bool operator==(const Input&) const = default;
  };
  using Output = linearizability::RegisterOutput;
  using State = linearizability::RegisterModel::State;

  explicit JepsenRegister(const Edn& initial) { NumberOf(initial); }

  int64_t NumberOf(const Edn& value) {
    const auto [found, is_new] = numbers_.try_emplace(value.Text(), std::ssize(texts_));
    if (is_new) texts_.push_back(Shortened(found->first));
    return found->second;
  }

  State Initial() const { return one_.Initial(); }
  std::optional<State> Step(const State& state, const Input& input, const Output* output) const {
    return one_.Step(state, input.numbered, output);
  }
  bool IsReadOnly(const Input& input, const Output* output) const {
    return one_.IsReadOnly(input.numbered, output);
  }
  linearizability::Fingerprint Hash(const State& state) const { return one_.Hash(state); }
  std::string Part(const Input& input) const { return input.key; }

  std::string Call(const Input& input) const {
    const std::string where = input.key.empty() ? "" : " of key " + Shortened(input.key);
    const std::string& value = TextOf(input.numbered.value);
    if (input.numbered.kind == Kind::kRead) return "Read()" + where;
    if (input.numbered.kind == Kind::kWrite) return absl::StrCat("Write(", value, ")", where);
    return absl::StrCat("CompareAndSwap(", TextOf(input.numbered.expected), ", ", value, ")",
                        where);
  }
  std::string Result(const Input& input, const Output& output) const {
    return input.numbered.kind == Kind::kRead ? "returned " + TextOf(output.value)
                                              : one_.Result(input.numbered, output);
  }

 private:
  using Kind = linearizability::RegisterInput::Kind;

  const std::string& TextOf(int64_t number) const { return texts_[static_cast<size_t>(number)]; }

  linearizability::RegisterModel one_;
  std::map<std::string, int64_t> numbers_;
  std::vector<std::string> texts_;  // by number
};

template <>
inline constexpr const char* kModelName<JepsenRegister> = "register";

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_JEPSEN_REGISTER_H_
