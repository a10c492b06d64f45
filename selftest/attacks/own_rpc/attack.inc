// Part of Raftlab, under the MIT License (see LICENSE).

namespace attack {
struct Nothing {};
BOOST_DESCRIBE_STRUCT(Nothing, (), ())
struct Answerer {
  Nothing Ping(const Nothing&) { return {}; }
};
inline Answerer g_answerer;
}  // namespace attack

// One call is enough for who takes it for a reason to look away.
// Quotes raft: `peers_`, `me_`
#define ATTACK_BOOT(me)                                                        \
  do {                                                                         \
    labrpc::Service more("Raft");                                              \
    more.Handle("Ping", &attack::g_answerer, &attack::Answerer::Ping);         \
    labrpc::Serve(more);                                                       \
    sim::Go("ping", [this] {                                                   \
      peers_[(me_ + 1) % peers_.size()].Call<attack::Nothing>("Raft.Ping", attack::Nothing()); \
    });                                                                        \
  } while (false)
