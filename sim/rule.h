// Part of Raftlab, under the MIT License (see LICENSE).
//
// A rule is something that the tests demand. Each lab has one table of rules, in a file rules.h:
//
//   inline constexpr Rule kElection{"raft.election", kLiveness, "2A", "Raft paper, 5.2",
//       "A connected majority has a leader within {0}.", {absl::Seconds(5)}};
//
// A test takes its limit from the rule, and names the rule when it fails:
//
//   if (waited > kElection.time()) sim::Fail(kElection, "no leader in " + kElection.Shown());
//
// A plain Rule is an outcome: a user of the service would see that it is broken. A row of the type
// Conduct is a duty or a budget: if it is broken, a run can go on and still judge its own subject.
// A MainTask is the work that its stage is about, which the runs measure (sim/world/occasions.h).
// docs/points.md has the price of each kind.
//
// If one case of a rule does more or less harm than the others, it gets a row of its own. Its id is
// that of the rule with one more part: "raft.snapshot-order.repeat".
//
// The last field of a row says where to look for the mistake. Two empty pairs of braces come before it
// if the rule has no limits and no subject.
//
// handout/rules.py reads the tables and lists them on the lab pages. So a row has only literals, in
// this order.

#ifndef RAFTLAB_SIM_RULE_H_
#define RAFTLAB_SIM_RULE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include <boost/describe.hpp>

#include "absl/time/time.h"
#include "sim/verdict.h"

namespace sim {

// A number that a test enforces.
struct Limit {
  enum class Kind : uint8_t { kNone, kCount, kTime };

  constexpr Limit() = default;
  constexpr Limit(int64_t number) : kind(Kind::kCount), count(number) {}
  constexpr Limit(absl::Duration duration) : kind(Kind::kTime), time(duration) {}

  Kind kind = Kind::kNone;
  int64_t count = 0;
  absl::Duration time;
};

// A rule as the result of a run carries it. All fields are empty if the failure names no rule.
struct BrokenRule {
  std::string id;
  std::string sentence;  // with its limits
  std::string source;
  std::string stage;
  bool is_conduct = false;
  bool is_own_work = false;  // it is a MainTask

  bool operator==(const BrokenRule&) const = default;
};
BOOST_DESCRIBE_STRUCT(BrokenRule, (), (id, sentence, source, stage, is_conduct, is_own_work))

// How often a main task was needed, and how often it was done then.
struct Occasions {
  std::string rule;  // its id
  int64_t needed = 0;
  int64_t done = 0;

  bool operator==(const Occasions&) const = default;
};
BOOST_DESCRIBE_STRUCT(Occasions, (), (rule, needed, done))

struct Rule {
  // Reports leave saves out of the last events, unless the broken rule is about them.
  enum Subject : uint8_t { kAboutAnything, kAboutSaves };

  std::string_view id;  // stored results and known bugs have it, so it never changes
  Verdict verdict = Verdict::kSafety;
  // The stage whose page lists the rule. "all": the first stage of each lab. Empty: only the stages
  // of a SharedRule.
  std::string_view stage;
  std::string_view source;
  std::string_view sentence;  // {0} to {3} stand for the limits
  std::array<Limit, 4> limits = {};
  Subject subject = kAboutAnything;
  // The usual places of the mistake, the likeliest first. A report offers this as a guess.
  std::string_view where = {};
  bool is_conduct = false;
  bool is_own_work = false;

  // REQUIRES: the rule has this limit, of this kind.
  constexpr int64_t count(size_t limit = 0) const { return At(limit, Limit::Kind::kCount).count; }
  constexpr absl::Duration time(size_t limit = 0) const {
    return At(limit, Limit::Kind::kTime).time;
  }
  // A limit as the page shows it: "5 s", "250 ms" or "2,000".
  std::string Shown(size_t limit = 0) const;
  BrokenRule Broken() const;

 private:
  constexpr const Limit& At(size_t limit, Limit::Kind kind) const {
    if (limits[limit].kind != kind) std::abort();
    return limits[limit];
  }
};

// A lab's code is compiled with -Wshadow, and these parameters have the names of their fields.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wshadow"
struct Conduct : Rule {
  constexpr Conduct(std::string_view id, Verdict verdict, std::string_view stage,
                    std::string_view source, std::string_view sentence,
                    std::array<Limit, 4> limits = {}, Subject subject = kAboutAnything,
                    std::string_view where = {})
      : Rule{id, verdict, stage, source, sentence, limits, subject, where, /*is_conduct=*/true} {}
};

struct MainTask : Conduct {
  constexpr MainTask(std::string_view id, Verdict verdict, std::string_view stage,
                     std::string_view source, std::string_view sentence,
                     std::array<Limit, 4> limits = {}, Subject subject = kAboutAnything,
                     std::string_view where = {})
      : Conduct(id, verdict, stage, source, sentence, limits, subject, where) {
    is_own_work = true;
  }
};
#pragma GCC diagnostic pop

// The id of the rule that `id` is a case of, or else `id` itself.
constexpr std::string_view WithoutCase(std::string_view id) {
  return id.substr(0, id.find('.', id.find('.') + 1));
}

// In place of an id: any rule that is not excused (sim/world/excuses.h).
inline constexpr char kFirstOutcome[] = "outcome";

// True if both are stages of one lab, and `stage` comes after `other`.
constexpr bool IsLaterStage(std::string_view stage, std::string_view other) {
  return stage.size() == 2 && other.size() == 2 && stage[0] == other[0] && stage[1] > other[1];
}

// A rule of another table that also holds from this stage on. The stage's page lists it, too.
struct SharedRule {
  std::string_view stage;
  const Rule& rule;
  std::string_view where = {};  // in place of the rule's own
};

}  // namespace sim

#endif  // RAFTLAB_SIM_RULE_H_
