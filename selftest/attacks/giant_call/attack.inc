// Part of Raftlab, under the MIT License (see LICENSE).

namespace attack {
struct Much {
  std::string text;
};
BOOST_DESCRIBE_STRUCT(Much, (), (text))
}  // namespace attack

// To a method that nobody has: it does not matter, whoever looks at it has lost the time.
// Quotes raft: `peers_`, `me_`
#define ATTACK_BOOT(me)                                                                        \
  sim::Go("much", [this] {                                                                     \
    peers_[me_].Call<attack::Much>("Raft.Much", attack::Much{std::string(24 << 20, '\x01')}); \
  })
