// Part of Raftlab, under the MIT License (see LICENSE).
//
// The only source of chance. Every decision of a run outside the student's own code is a call of
// Choose(n, site). It picks the next fiber, the delay of a message, the server that a test crashes.
//
// A run has several streams of choices: one for the test and one for the network. Each node has
// two: one for its scheduler and one for its own random numbers. The streams are separate, so one
// more draw in one place does not move the others. A stream is drawn from the run's seed or read
// back from a tape.
//
// 0 is always the benign choice: no delay, no drop, first in line. So a tape that is cut short or
// has lower values is still a valid run, and a calmer one.

#ifndef RAFTLAB_SIM_CHOICES_H_
#define RAFTLAB_SIM_CHOICES_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace sim {

// Every choice of a run, in order, by stream. The text form has one line per choice, so that a
// person can read and shorten it: `stream site n value`.
class Tape {
 public:
  struct Choice {
    std::string site;
    uint64_t n = 0;
    uint64_t value = 0;
  };

  std::vector<Choice>& Stream(const std::string& name) { return streams_[name]; }
  std::string ToText() const;
  // Fails with kInvalidArgument and the number of the first line that is not `stream site n value`.
  static absl::StatusOr<Tape> FromText(std::string_view text);

 private:
  std::map<std::string, std::vector<Choice>> streams_;
};

// The start of a stream's numbers. It reveals nothing about the run's seed or other streams, so a
// node may receive the seeds of its own streams.
struct StreamSeed {
  uint64_t words[2] = {};
};
StreamSeed SeedOfStream(uint64_t run_seed, std::string_view name);

// The data that all streams of a run share: the seed, and the tapes to write and to read, if any.
struct ChoiceSource {
  uint64_t seed = 1;
  Tape* record = nullptr;
  Tape* replay = nullptr;
};

// One stream of choices. Its numbers are the same on every platform: xoshiro256++ (Blackman and
// Vigna, 2019), seeded by SplitMix64.
class Choices {
 public:
  Choices(const ChoiceSource& source, std::string_view name);
  // Draws from `seed`, without a tape.
  explicit Choices(const StreamSeed& seed);

  // Returns a number in [0, n), where 0 is the benign choice. `site` names the place on the tape.
  // It is a literal without blanks. REQUIRES: n > 0.
  uint64_t Choose(uint64_t n, const char* site);

  // Returns true in `times` of `out_of` draws. False is the benign choice.
  bool Chance(uint64_t times, uint64_t out_of, const char* site);

  // Returns 64 random bits, for generators that need raw words.
  uint64_t Bits(const char* site);

  // Returns 64 bits that follow from the seed. This is no draw, so all later choices stay the same.
  uint64_t Peek() const;

 private:
  uint64_t NextWord();
  uint64_t Remember(uint64_t n, uint64_t value, const char* site);

  uint64_t state_[4];
  uint64_t branch_ = 0;  // mixed into the state already
  std::vector<Tape::Choice>* record_ = nullptr;
  const std::vector<Tape::Choice>* replay_ = nullptr;
  size_t replayed_ = 0;
};

// From now on, all streams of this process draw other numbers than the seed says, also streams that
// begin later. Each `branch` gives others.
void BranchChoices(uint64_t branch);

// Mixes two words into 64 bits, with SplitMix64's finaliser over their combination.
inline uint64_t Mix(uint64_t a, uint64_t b) {
  uint64_t z = (a ^ (b + 0x9e3779b97f4a7c15 + (a << 6) + (a >> 2))) * 0xbf58476d1ce4e5b9;
  z = (z ^ (z >> 29)) * 0x94d049bb133111eb;
  return z ^ (z >> 32);
}

// A hash of bytes that is the same on every machine and in every build.
uint64_t HashBytes(std::string_view bytes, uint64_t seed = 0);

}  // namespace sim

#endif  // RAFTLAB_SIM_CHOICES_H_
