// Part of Raftlab, under the MIT License (see LICENSE).
//
// A warning for the student, or a note for the grader. Programs act on its kind and its place, so its text
// can be reworded freely. The tool and the test programs share this header.

#ifndef RAFTLAB_SIM_WARNING_H_
#define RAFTLAB_SIM_WARNING_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

#include "labgob/enum_names.h"

namespace sim {

struct Warning {
  enum class Kind : uint8_t {
    kOther,
    kAssertion,
    kRefusal,  // of a system call
    kRealFile,
    kMisuse,  // a memory error, or another mistake of C++
    kRace,
    kUninitialisedField,
    kLogFormat,
    kPolling,
    kHeldLock,
    // These two are notes.
    kExtraField,
    kUnknownRpc,
  };
  Kind kind = Kind::kOther;
  std::string place = {};  // "raft/raft.cc:120", or empty
  std::string text = {};
  // Distinguishes the mistakes of one kind at one place: a system call, or the other line of a race.
  std::string subject = {};

  // Such a warning heads the report of a failed run.
  bool may_explain_failure() const {
    return kind == Kind::kAssertion || kind == Kind::kRefusal || kind == Kind::kRealFile;
  }

  bool operator==(const Warning&) const = default;
};
BOOST_DESCRIBE_STRUCT(Warning, (), (kind, place, text, subject))

// In the order of the enum.
inline constexpr std::string_view kWarningKindNames[] = {
    "other",       "assertion",           "refusal",    "real-file", "memory-error",
    "race",        "uninitialised-field", "log-format", "polling",   "held-lock",
    "extra-field", "unknown-rpc"};

inline std::vector<std::string> TextsOfWarnings(const std::vector<Warning>& records) {
  std::vector<std::string> texts;
  texts.reserve(records.size());
  for (const Warning& record : records) texts.push_back(record.text);
  return texts;
}

// Adds the warning, unless one with its text is there already.
inline void AddWarningOnce(const Warning& warning, std::vector<Warning>* warnings) {
  for (const Warning& known : *warnings) {
    if (known.text == warning.text) return;
  }
  warnings->push_back(warning);
}

}  // namespace sim

template <>
struct labgob::EnumNames<sim::Warning::Kind> {
  static constexpr const auto& names = sim::kWarningKindNames;
};

#endif  // RAFTLAB_SIM_WARNING_H_
