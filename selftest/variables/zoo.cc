// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server with fields of many types. A comment that begins with "=>" has the changes that a replay
// must show for its line, and zoo_test.py compares them. With "~>", the line may be unknown.

#include <array>
#include <atomic>
#include <bitset>
#include <chrono>
#include <deque>
#include <forward_list>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <queue>
#include <set>
#include <string>
#include <thread>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <variant>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/container/node_hash_map.h"
#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "sim/channel.h"
#include "sim/machine.h"
#include "sim/save_state.h"
#include "sim/show_variables.h"
#include "sim/sim.h"

namespace zoo {

struct Shape {
  virtual ~Shape() = default;
  int id = 1;
};

namespace {
struct Circle : Shape {
  double radius = 2.5;
};
}  // namespace

struct Pair {
  int64_t a = 0;
  int64_t b = 0;
};
BOOST_DESCRIBE_STRUCT(Pair, (), (a, b))

// A growing vector runs this constructor, which is no change of the vector.
struct Moved {
  explicit Moved(int n) : n(n) {}
  Moved(Moved&& other) noexcept : n(other.n) { other.n = -1; }
  int n;
};

union Either {
  int whole;
  float real;
};

struct Zoo {
  struct Inner;

  void ChangeScalars();
  void ChangeSequences();
  void ChangeTables();
  void ChangeHolders();
  void ChangeOnThread();
  void Dangle();
  void Smash();

  enum Colour : uint8_t { kRed, kGreen = 200 } colour = kRed;
  enum class Sign { kMinus = -1, kPlus = 1 } sign = Sign::kPlus;
  int never_set;
  unsigned low : 3 = 0;
  int high : 9 = 0;
  std::atomic<int> atomic = 0;
  std::atomic<bool> flag = false;
  std::chrono::milliseconds millis{};
  std::chrono::steady_clock::time_point point;
  absl::Duration duration;
  absl::Time deadline = absl::InfiniteFuture();
  std::string text;
  std::string appended;
  std::string command;
  std::string_view view;
  std::bitset<3> bitset;
  Either either = {};
  std::mutex mutex;

  int grid[2][3] = {};
  std::array<int, 3> array = {};
  std::vector<bool> bits = {false, false};
  std::vector<std::vector<int>> nested = {{}, {}};
  std::vector<Moved> moved;
  std::deque<int> deque = std::deque<int>(300);
  std::list<std::string> list;
  std::forward_list<int> forward;
  std::queue<int> queue;
  sim::Channel<int> channel{1};

  std::map<std::string, std::set<int>> map;
  std::multimap<char, int64_t> multimap;
  std::unordered_map<int64_t, Pair> unordered;
  std::unordered_set<int> unordered_set;
  absl::flat_hash_map<int, std::string> flat;
  absl::flat_hash_set<int> flat_set;
  absl::node_hash_map<std::string, int> node;

  std::optional<std::optional<int>> optional;
  std::variant<int, std::string, Pair> variant;
  std::tuple<int, std::string, bool> tuple;
  std::pair<int, int> pair;
  std::unique_ptr<Shape> shape;
  std::shared_ptr<int> shared;
  std::weak_ptr<int> weak;
  std::function<void()> function;
  Inner* inner = nullptr;
  Pair* raw = nullptr;
  int counter = 0;
};

struct Zoo::Inner {
  Zoo* owner;
};

// The changes without a line are found at the end of a turn.
void EndTurn() { sim::SleepFor(absl::Microseconds(1)); }

// clang-format off
void Zoo::ChangeScalars() {
  colour = kGreen;                           // => colour: kRed -> kGreen
  sign = Sign::kMinus;                       // => sign: kPlus -> kMinus
  never_set = 1;                             // => never_set: <uninitialised> -> 1
  high = -200;                               // => high: 0 -> -200
  atomic += 2;                               // => atomic: 0 -> 2
  flag = true;                               // => flag: false -> true
  millis = std::chrono::milliseconds(150);   // => millis: 0s -> 0.15s
  point += std::chrono::seconds(1002);       // => point: the epoch -> in 1900 ms
  duration = absl::Milliseconds(30);         // ~> duration: 0s -> 0.03s
  deadline = absl::FromUnixSeconds(1'000'000'003);  // ~> deadline: infinity -> in 2900 ms
  text = "</script><img src=x>\"\x1b\xff";   // => text: "" -> "</script><img src=x>\"\x1b\xff"
  absl::StrAppend(&appended, "x", 1);        // ~> appended: "" -> "x1"
  command = labgob::Encode(Pair{1, 2});      // => command: "" -> Pair{a: 1, b: 2}
  view = "seen";                             // => view: "" -> "seen"
  bitset.set(1);                             // => bitset: [0, 0, 0] -> [0, 1, 0]
}

void Zoo::ChangeSequences() {
  grid[1][2] = 4;           // => grid[1][2]: 0 -> 4
  array[2] = 7;             // => array[2]: 0 -> 7
  bits[1] = true;           // => bits: [0, 0] -> [0, 1]
  nested[1].push_back(5);   // => nested[1]: size 0 -> 1, added at 0: 5
  moved.emplace_back(1);    // => moved: size 0 -> 1, added at 0: {n: 1}
  moved.emplace_back(2);    // => moved: size 1 -> 2, added at 1: {n: 2}
  deque.push_front(9);      // => deque: size 300 -> 301, added at 0: 9
  deque[299] = 6;           // => deque[299]: 0 -> 6
  deque.pop_front();        // => deque: size 301 -> 300, removed at 0: 9
  list.push_back("l");      // => list: size 0 -> 1, added at 0: "l"
  forward.push_front(8);    // => forward: size 0 -> 1, added at 0: 8
  queue.push(3);            // => queue: size 0 -> 1, added at 0: 3
  channel.Send(4);          // => channel: size 0 -> 1, added at 0: 4
}

void Zoo::ChangeTables() {
  map["k"].insert(1);              // => map["k"]: added {1}
  map["k"].insert(2);              // => map["k"]: {1} -> {1, 2}
  multimap.emplace(1, 2);          // => multimap[1]: added 2
  multimap.emplace(1, 3);          // => multimap[1]: added 3
  unordered[5] = {1, 2};           // => unordered[5]: added {a: 1, b: 2}
  unordered[5].b = 3;              // => unordered[5].b: 2 -> 3
  unordered.erase(5);              // => unordered[5]: removed {a: 1, b: 3}
  unordered_set.insert({10, 9});   // => unordered_set: {} -> {9, 10}
  flat[1] = "one";                 // ~> flat[1]: added "one"
  EndTurn();
  flat[2] = "two";                 // ~> flat[2]: added "two"
  EndTurn();
  flat[1] += "!";                  // ~> flat[1]: "one" -> "one!"
  flat.erase(2);                   // ~> flat[2]: removed "two"
  EndTurn();
  flat_set.insert(7);              // ~> flat_set: {} -> {7}
  EndTurn();
  flat_set.insert({1, 2, 3, 4});   // ~> flat_set: {7} -> {1, 2, 3, 4, 7}
  EndTurn();
  node["a"] = 1;                   // ~> node["a"]: added 1
  EndTurn();
  node["b"] = 2;                   // ~> node["b"]: added 2
  EndTurn();
}

void Zoo::ChangeHolders() {
  optional.emplace(3);                  // => optional: none -> 3
  variant = "s";                        // => variant: 0 -> "s"
  variant = Pair{1, 2};                 // => variant: "s" -> Pair | variant.a: starts as 1 | variant.b: starts as 2
  std::get<2>(tuple) = true;            // => tuple.2: false -> true
  pair.second = 2;                      // => pair.second: 0 -> 2
  shape = std::make_unique<Circle>();   // => shape: null -> Circle | shape.id: starts as 1 | shape.radius: starts as 2.5
  shape->id = 2;                        // => shape.id: 1 -> 2
  shared = std::make_shared<int>(3);    // => shared: null -> 3
  weak = shared;                        // => weak: null -> 3
  shared.reset();                       // => shared: 3 -> null | weak: 3 -> <expired>
  function = [] {};                     // => function: null -> <function>
  inner = new Inner{this};              // => inner: null -> Inner | inner.owner: starts as <pointer to Zoo>
  raw = new Pair{8, 9};                 // => raw: null -> Pair | raw.a: starts as 8 | raw.b: starts as 9
}

void Zoo::ChangeOnThread() {
  std::thread([this] {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    const std::lock_guard lock(mutex);
    ++counter;   // => counter: 0 -> 1
  }).join();
}

void Zoo::Dangle() {
  delete raw;             // => raw: Pair -> <dangling>
  nested[1].~vector();    // => nested[1]: [5] -> <damaged>
}
// clang-format on

// Writes random bits, nearby addresses, the pointers of other fields, and cycles.
void Zoo::Smash() {
  auto* const words = reinterpret_cast<uint64_t*>(this);
  const auto any_word = [words] { return words + sim::Random::Int(0, sizeof(Zoo) / 8 - 1); };
  for (int i = 0; i < 300; ++i) {
    uint64_t* const word = any_word();
    const uint64_t choices[] = {sim::Random()(), *word + 8 * sim::Random::Int(0, 8), *any_word(),
                                reinterpret_cast<uint64_t>(word)};
    *word = choices[sim::Random::Int(0, 3)];
    sim::SleepFor(absl::Microseconds(1));
  }
}

void Play(Zoo* zoo, const std::string& ending) {
  sim::SleepFor(absl::Milliseconds(100));
  zoo->ChangeScalars();
  zoo->ChangeSequences();
  zoo->ChangeTables();
  zoo->ChangeHolders();
  zoo->ChangeOnThread();
  zoo->Dangle();
  if (ending == "smash") zoo->Smash();
  if (ending == "crash") {
    zoo->counter = 77;
    std::abort();
  }
  while (ending == "hang") ++zoo->atomic;
  for (int i = 0; ending == "many" && i < 60'000; ++i) {
    ++zoo->counter;
    sim::SleepFor(absl::Milliseconds(1));
  }
  // As with an address, this depends on the kind of the run. But it does so on each system.
  if (ending == "differ" && sim::Machine::Current()->logging()) sim::SaveState("differs");
}

}  // namespace zoo

extern "C" void raftlab_program(const sim::BootImage& image) {
  zoo::Zoo* const animals = sim::ShowVariables(new zoo::Zoo);
  sim::Go("<b>keeper", [animals, ending = image.config] { zoo::Play(animals, ending); });
}
