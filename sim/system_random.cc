// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/system_random.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <dlfcn.h>
#include <map>
#include <random>
#include <sys/random.h>
#include <unistd.h>
#include <utility>

#include "absl/base/config.h"
#include "absl/types/span.h"
#include "sim/clock.h"
#include "sim/machine.h"

namespace sim {
namespace {

// These variables need no constructor, because another file's initialiser may come first.
constinit std::optional<Choices> g_loading;
constinit Nanos g_loading_age = 0;
constinit std::pair<const Machine*, Nanos> g_look_at_clock;

// The generators of rand() and its like, on the machines that have chosen a seed.
std::map<const Machine*, Choices>& SeededGenerators() {
  static auto* const generators = new std::map<const Machine*, Choices>();
  return *generators;
}

// Null where the system's own numbers are wanted.
Choices* OwnNumbers() {
  if (g_loading.has_value()) return &*g_loading;
  return InWorld() && CurrentFiber() != nullptr ? &Machine::Current()->random() : nullptr;
}

template <class Result, class... Args>
Result CallLibrary(const char* name, Args... args) {
  return reinterpret_cast<Result (*)(Args...)>(dlsym(RTLD_NEXT, name))(args...);
}

// Returns false if the system must give the bytes.
bool FillWithOwnNumbers(void* buffer, size_t length) {
  Choices* const numbers = OwnNumbers();
  if (numbers == nullptr) return false;
  for (size_t at = 0; at < length; at += sizeof(uint64_t)) {
    const uint64_t word = numbers->Bits("system-random");
    std::memcpy(static_cast<char*>(buffer) + at, &word, std::min(length - at, sizeof(word)));
  }
  return true;
}

// REQUIRES: OwnNumbers() is not null.
uint64_t DrawBits(int bits) {
  const auto seeded = SeededGenerators().find(Machine::Current());
  Choices& numbers = seeded != SeededGenerators().end() ? seeded->second : *OwnNumbers();
  return numbers.Bits("system-random") >> (64 - bits);
}

// Replicas may rely on equal numbers after equal seeds. A seed from the clock has the opposite purpose.
template <class Seed>
void SeedGenerator(const char* function, Seed seed) {
  if (OwnNumbers() == nullptr) return CallLibrary<void>(function, seed);
  if (g_loading.has_value()) return;
  const Machine* const machine = Machine::Current();
  ForgetSeedOf(machine);
  if (g_look_at_clock == std::pair(machine, machine->clock())) return;
  SeededGenerators().emplace(machine, StreamSeed{{static_cast<uint64_t>(seed), 0}});
}

}  // namespace

void BeginLoading(const StreamSeed& seed) {
  constexpr Nanos kYear = Nanos{365} * 86'400 * 1'000'000'000;
  g_loading.emplace(StreamSeed{{Mix(seed.words[0], 1), Mix(seed.words[1], 1)}});
  g_loading_age = static_cast<Nanos>(g_loading->Choose(kYear, "age"));
}

void EndLoading() { g_loading.reset(); }

std::optional<Nanos> AgeOfLoading() {
  return g_loading.has_value() ? std::optional(g_loading_age) : std::nullopt;
}

void NoteLookAtClock() {
  if (const Machine* machine = Machine::Current()) g_look_at_clock = {machine, machine->clock()};
}

void ForgetSeedOf(const Machine* machine) { SeededGenerators().erase(machine); }

}  // namespace sim

extern "C" {

ssize_t getrandom(void* buffer, size_t length, unsigned flags) {
  if (sim::FillWithOwnNumbers(buffer, length)) return static_cast<ssize_t>(length);
  return sim::CallLibrary<ssize_t>("getrandom", buffer, length, flags);
}

int getentropy(void* buffer, size_t length) {
  if (sim::FillWithOwnNumbers(buffer, length)) return 0;
  return sim::CallLibrary<int>("getentropy", buffer, length);
}

void arc4random_buf(void* buffer, size_t length) noexcept {
  for (auto* out = static_cast<char*>(buffer); length > 0;) {
    const size_t part = length < 256 ? length : 256;  // the most that getentropy gives at once
    if (getentropy(out, part) != 0) std::abort();
    out += part;
    length -= part;
  }
}

uint32_t arc4random() noexcept {
  uint32_t value = 0;
  arc4random_buf(&value, sizeof(value));
  return value;
}

uint32_t arc4random_uniform(uint32_t bound) noexcept {
  return static_cast<uint32_t>((uint64_t{arc4random()} * bound) >> 32);
}

// These are weak, so that a solution may still define a function with such a name.

[[gnu::weak]] int rand() noexcept {
  if (sim::OwnNumbers() == nullptr) return sim::CallLibrary<int>("rand");
  return static_cast<int>(sim::DrawBits(31));
}

[[gnu::weak]] long random() noexcept {
  if (sim::OwnNumbers() == nullptr) return sim::CallLibrary<long>("random");
  return static_cast<long>(sim::DrawBits(31));
}

[[gnu::weak]] long lrand48() noexcept {
  if (sim::OwnNumbers() == nullptr) return sim::CallLibrary<long>("lrand48");
  return static_cast<long>(sim::DrawBits(31));
}

[[gnu::weak]] long mrand48() noexcept {
  if (sim::OwnNumbers() == nullptr) return sim::CallLibrary<long>("mrand48");
  return static_cast<int32_t>(sim::DrawBits(32));
}

[[gnu::weak]] double drand48() noexcept {
  if (sim::OwnNumbers() == nullptr) return sim::CallLibrary<double>("drand48");
  return static_cast<double>(sim::DrawBits(48)) * 0x1p-48;
}

[[gnu::weak]] void srand(unsigned seed) noexcept { sim::SeedGenerator("srand", seed); }
[[gnu::weak]] void srandom(unsigned seed) noexcept { sim::SeedGenerator("srandom", seed); }
[[gnu::weak]] void srand48(long seed) noexcept { sim::SeedGenerator("srand48", seed); }

}  // extern "C"

// libstdc++ reads the processor's random generator here, without any libc function. The exported
// symbol can be replaced, although the class's header declares it private.
unsigned int std::random_device::_M_getval() {
  unsigned int value = 0;
  return getrandom(&value, sizeof(value), 0) == static_cast<ssize_t>(sizeof(value)) ? value : 0;
}

// absl::BitGen takes its seed from a pool of the whole process. Machines in one process would share that
// pool, and conda-forge's Abseil fills it from /dev/urandom. These internal functions of Abseil give each
// machine its own numbers instead (threads/README.md).
namespace absl {
ABSL_NAMESPACE_BEGIN
namespace random_internal {

// Newer versions.
void GetEntropyFromRandenPool(void* buffer, size_t length) { arc4random_buf(buffer, length); }

// Older versions. Their header forbids a specialisation, so this file declares the class itself.
template <class Word>
class RandenPool {
 public:
  static void Fill(Span<Word> words);
};
template <>
void RandenPool<uint8_t>::Fill(Span<uint8_t> words) {
  arc4random_buf(words.data(), words.size());
}
template <>
void RandenPool<uint32_t>::Fill(Span<uint32_t> words) {
  arc4random_buf(words.data(), words.size() * sizeof(uint32_t));
}

// For the salt of a seed sequence. It is weak, because a static Abseil has it in an object that is
// needed for other functions. That version calls getentropy.
[[gnu::weak]] bool ReadSeedMaterialFromOSEntropy(Span<uint32_t> words) {
  arc4random_buf(words.data(), words.size() * sizeof(uint32_t));
  return true;
}

}  // namespace random_internal
ABSL_NAMESPACE_END
}  // namespace absl
