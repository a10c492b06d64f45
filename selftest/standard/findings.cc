// Part of Raftlab, under the MIT License (see LICENSE).
//
// Which findings a program gets, and where its report has them. IN_FINDINGS stands for a line of this file.

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <deque>
#include <memory>
#include <vector>

#include "labrpc/labrpc.h"
#include "selftest/standard/programs.h"

namespace standard {
namespace {

#define IN_FINDINGS "selftest/standard/findings.cc:[0-9]+"
#define BEGINS_WITH "of virtual time "

// Keeps the object in memory, and its value unknown to the optimiser.
template <class T>
T& Opaque(T& object) {
  asm volatile("" : : "r"(&object) : "memory");
  return object;  // NOLINT(bugprone-return-const-ref-from-parameter): it gets only lvalues
}

// ---- Correct code that reads a fill pattern. ----

PROGRAM(VectorOfBools, "") {
  std::vector<bool> pushed;
  pushed.push_back(true);
  std::vector<bool> resized;
  resized.resize(3);
  resized[1] = true;
  std::vector<bool> assigned;
  assigned.assign(5, false);
  assigned[4] = true;
  for (std::vector<bool> copy : {pushed, resized, assigned, {true, false, false}})
    WANT(std::count(Opaque(copy).begin(), copy.end(), true) == 1);
}

struct BitFlags {
  unsigned is_leader : 1;
  unsigned has_voted : 1;
  unsigned unused : 30;
};

// Both patterns end with these two bits, so the assignments leave the pattern whole.
PROGRAM(BitFields, "") {
  BitFlags local;
  const std::unique_ptr<BitFlags> in_heap(new BitFlags);
  for (BitFlags* flags : {&local, in_heap.get()}) {
    flags->is_leader = 0;
    flags->has_voted = 1;
    WANT(Opaque(*flags).has_voted == 1 && flags->is_leader == 0);
  }
}

struct PartlyUsed {
  std::string command;
  int client;
  bool is_retry;
};
BOOST_DESCRIBE_STRUCT(PartlyUsed, (), (command, client, is_retry))

PROGRAM(CopyWithUnusedFields, "") {
  PartlyUsed request;
  request.command = "put";
  PartlyUsed copy = Opaque(request);
  WANT(Opaque(copy).command == "put");
}

struct Magic {
  uint32_t like_heap = 0x5a5a5a5a;
  uint64_t like_locals = 0xfefefefefefefefe;
};
BOOST_DESCRIBE_STRUCT(Magic, (), (like_heap, like_locals))

PROGRAM(ConstantsLikePatterns, "") {
  static const Magic kStatic;
  Magic local;
  const auto copy = std::make_unique<Magic>(Opaque(local));
  const Magic decoded = *labgob::Decode<Magic>(labgob::Encode(local));
  for (const Magic* magic : std::array<const Magic*, 4>{&kStatic, &local, copy.get(), &decoded})
    WANT(Opaque(*magic).like_heap == 0x5a5a5a5a && magic->like_locals == 0xfefefefefefefefe);
}

// ---- The place of a finding in the report. ----

PROGRAM(HarmlessFindingsComeLast,
        BEGINS_WITH "wrong result.*may be the cause: data race: no lock orders " IN_FINDINGS
                    " and " IN_FINDINGS " .*the field PartlyUsed::client") {
  VectorOfBools();
  CopyWithUnusedFields();
  PartlyUsed request;
  request.is_retry = false;
  labgob::Encode(request);
  int count = 0;
  Twice([&] { ++count; });
  Nap();
  WANT(count == 3);
}

PROGRAM(FieldFromUnsetVariable, BEGINS_WITH "fix this first.*the field PartlyUsed::client") {
  int client;
  const PartlyUsed request{.client = client};  // NOLINT(clang-diagnostic-uninitialized)
  WANT(labrpc::ClientEnd(sim::kJudge).Call<PartlyUsed>("Echo", request)->client == 0);
}

// Too large for registers, so a function builds it in its caller's memory.
struct Refusal {
  int64_t term = 0;
  int64_t length = 0;
  int64_t hint;
};
BOOST_DESCRIBE_STRUCT(Refusal, (), (term, length, hint))

struct Refuser {
  [[gnu::noinline]] Refusal Refuse(const int& term) {
    Refusal reply;
    reply.term = term;
    return reply;
  }
};

PROGRAM(UnusedFieldOfReply, BEGINS_WITH "wrong result.*the field Refusal::hint") {
  Refuser refuser;
  labrpc::Service service("Log");
  service.Handle("Refuse", &refuser, &Refuser::Refuse);
  labrpc::Serve(service);
  WANT(labrpc::ClientEnd(0).Call<Refusal>("Log.Refuse", 1)->term == 2);
}

PROGRAM(FieldBecomesIndex, BEGINS_WITH "fix this first.*the field Refusal::hint") {
  Refusal sent;
  const auto echo = labrpc::ClientEnd(sim::kJudge).Call<Refusal>("Echo", sent);
  Nap(std::vector<int>().at(echo->hint));
}

#ifndef __clang__
PROGRAM(OneOfManySuspectsMatters,
        BEGINS_WITH "this may be the cause: [^/]*uninitialised[^/]*" IN_FINDINGS
                    " [a-z:]*OneOfManySuspectsMatters") {
  VectorOfBools();
  const std::unique_ptr<PartlyUsed> request(new PartlyUsed);
  const bool is_first_client = Opaque(*request).client == 0;
  CopyWithUnusedFields();
  Nap();
  WANT(is_first_client);
}
#endif

// ---- The facts of a crash. ----

PROGRAM(AtOutOfRange, "in std::deque::at: the index is 7, and the size is 2") {
  Nap(std::deque<int>(2).at(7));
}

PROGRAM(BackOfNothing, "called std::vector::back on an empty container") {
  Nap(std::vector<int>().back());
}

PROGRAM(LargeLocalArray, BEGINS_WITH "\"program\" on n0 overflowed its stack.*" IN_FINDINGS
                                     " [a-z:]*LargeLocalArray") {
  char line[1 << 20];
  Opaque(line);
}

PROGRAM(LastPrintedLines, "printed: line 9991 .* line 9999 FATAL ") {
  for (int i = 0; i < 10'000; ++i) std::printf("line %d\n", i);
  std::fputs("FATAL\n", stderr);
  std::abort();
}

PROGRAM(UncheckedStatusOr,
        "^crash: .*StatusOr that holds an error .NOT_FOUND: x{200} ends here.*" IN_FINDINGS) {
  const absl::StatusOr<int> saved = absl::NotFoundError(std::string(200, 'x') + " ends here");
  Nap(*saved);
}

PROGRAM(OwnCheckFails,
        "^crash: .*called abort... The last line that any server printed was: CHECK "
        "failed.*" IN_FINDINGS) {
  std::fputs("booted\nCHECK failed\n", stderr);
  std::abort();
}

PROGRAM(RaisedTrap, "^crash: .*\"program\" on n0 died of Trace") { std::raise(SIGTRAP); }

PROGRAM(Terminate, "^crash: .*std::terminate was called.*" IN_FINDINGS) { std::terminate(); }

// The block leaves the quarantine, gets a new owner, and is freed again by an innocent line.
PROGRAM(FreedTwiceOver, "reads freed memory: " IN_FINDINGS " [^T]*TwiceOver[^T]* wrong result") {
  using Block = std::array<int, 40>;
  auto owner = std::make_unique<Block>();
  const Block* const stale = Opaque(owner).get();
  do {
    owner = std::make_unique<Block>();
  } while (Opaque(owner).get() != stale);
  owner.reset();
  WANT(Opaque(stale)->back() == 0);
}

}  // namespace
}  // namespace standard
