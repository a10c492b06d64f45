// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/threads/storage.h"

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <set>
#include <span>

#include "sim/check.h"
#include "sim/races/detector.h"
#include "sim/real.h"
#include "sim/threads/modules.h"

namespace sim::threads {
namespace {

// The parts of the real thread's TLS that a switch copies.
struct Layout {
  std::set<const char*> shared;  // bytes that no switch copies
  std::set<const char*> kept;    // bytes whose initial value comes from ShareChangesOf
  size_t modules = 0;
  std::vector<std::span<char>> pieces;
  std::string first_values;  // the initial values of all pieces, concatenated
};

Layout* g_layout = nullptr;

struct Key {
  Destructor destroy;
  int generation;  // the number of deletions
};
Key g_keys[PTHREAD_KEYS_MAX];

}  // namespace

void Storage::ShareChangesOf(const void* (*set_up)()) {
  g_layout = new Layout;
  std::vector<std::pair<const char*, std::string>> blocks;
  for (const Module& each : FindModules()) {
    blocks.push_back(
        {each.thread_locals.data(), {each.thread_locals.begin(), each.thread_locals.end()}});
  }
  const void* const result = set_up();
  for (const auto& [now, before] : blocks) {
    for (size_t at = 0; at < before.size(); ++at) {
      const size_t word = at - at % sizeof(result);
      const bool is_pointer = word + sizeof(result) <= before.size() &&
                              std::memcmp(now + word, &result, sizeof(result)) == 0;
      if (is_pointer) g_layout->shared.insert(now + at);
      if (now[at] != before[at]) g_layout->kept.insert(now + at);
    }
  }
  SIM_CHECK(!g_layout->shared.empty(),
            "this Boost.Fiber keeps its running context in no thread_local variable; see "
            "sim/threads/README.md");
}

void Storage::AddModules() {
  std::vector<std::span<char>>& pieces = g_layout->pieces;
  for (const Module& each : std::span(FindModules()).subspan(g_layout->modules)) {
    ++g_layout->modules;
    for (size_t at = 0; at < each.thread_locals.size(); ++at) {
      char* const byte = &each.thread_locals[at];
      if (g_layout->shared.contains(byte)) continue;
      const bool extends_last_piece = !pieces.empty() && &pieces.back().back() + 1 == byte;
      if (!extends_last_piece) pieces.emplace_back(byte, 0);
      pieces.back() = {pieces.back().data(), byte + 1};
      const char first = at < each.first_values.size() ? each.first_values[at] : '\0';
      g_layout->first_values += g_layout->kept.contains(byte) ? *byte : first;
    }
  }
}

void Storage::NoteNewKey(pthread_key_t key, Destructor destroy) { g_keys[key].destroy = destroy; }

void Storage::NoteDeletedKey(pthread_key_t key) {
  g_keys[key].destroy = nullptr;
  ++g_keys[key].generation;
}

void Storage::Reset() {
  bytes_ = g_layout->first_values;
  keys_.clear();
  destructors_.clear();
}

bool Storage::HasChanged() const {
  const char* first = g_layout->first_values.data();
  for (const std::span<char> piece : g_layout->pieces) {
    if (std::memcmp(piece.data(), first, piece.size()) != 0) return true;
    first += piece.size();
  }
  return !keys_.empty();
}

void Storage::SwitchTo(Storage* next) {
  if (next == this) return;
  for (Storage* const each : {this, next}) {
    if (each->bytes_.size() < g_layout->first_values.size())
      each->bytes_.append(g_layout->first_values, each->bytes_.size());
    if (!each->keys_.empty()) each->SwapKeys();
  }
  size_t at = 0;
  for (const std::span<char> piece : g_layout->pieces) {
    std::memcpy(&bytes_[at], piece.data(), piece.size());
    std::memcpy(piece.data(), &next->bytes_[at], piece.size());
    at += piece.size();
    if (races::g_has_history) races::Forget(piece.data(), piece.size());
  }
}

void Storage::DropDeletedKeys() {
  std::erase_if(keys_,
                [](const KeyValue& it) { return it.generation != g_keys[it.key].generation; });
}

// Exchanges the stored value of each pthread key with the real thread's. The same swap loads a
// storage and unloads it.
void Storage::SwapKeys() {
  DropDeletedKeys();
  for (auto& [key, generation, value] : keys_)
    SIM_REAL(pthread_setspecific)(key, std::exchange(value, pthread_getspecific(key)));
}

int Storage::SetKey(pthread_key_t key, const void* value) {
  if (key >= PTHREAD_KEYS_MAX) return EINVAL;
  DropDeletedKeys();
  if (std::ranges::count(keys_, key, &KeyValue::key) == 0)
    keys_.push_back({key, g_keys[key].generation, pthread_getspecific(key)});
  return SIM_REAL(pthread_setspecific)(key, value);
}

void Storage::RunDestructors() {
  while (!destructors_.empty()) {
    const auto [destroy, object] = destructors_.back();
    destructors_.pop_back();
    destroy(object);
  }
  DropDeletedKeys();
  for (size_t i = 0; i < keys_.size(); ++i) {  // a destructor may add keys
    const pthread_key_t key = keys_[i].key;
    void* const value = pthread_getspecific(key);
    SetKey(key, nullptr);
    if (value != nullptr && g_keys[key].destroy != nullptr) g_keys[key].destroy(value);
  }
}

}  // namespace sim::threads
