// Part of Raftlab, under the MIT License (see LICENSE).
//
// The table of programs. A machine runs the program that its boot image names.

#ifndef RAFTLAB_SELFTEST_STANDARD_PROGRAMS_H_
#define RAFTLAB_SELFTEST_STANDARD_PROGRAMS_H_

#include <functional>
#include <map>
#include <string>

#include "sim/check.h"

namespace standard {

struct Program {
  void (*body)();
  std::string report;  // a pattern for its report; empty: each seed passes without a warning
  std::string assumption =
      "";  // about another library; if the program goes wrong, it no longer holds
};
using Programs = std::map<std::string, Program>;

extern "C" Programs* standard_programs();

void Nap(int millis = 10);
// Runs one function on a std::thread and the other on a fiber of sim::Go, and waits for both.
void Together(const std::function<void()>& one, const std::function<void()>& other);
inline void Twice(const std::function<void()>& body) { Together(body, body); }

}  // namespace standard

#define PROGRAM(name, report)                                                             \
  void name();                                                                            \
  const bool k##name = standard_programs()->emplace(#name, Program{name, report}).second; \
  void name()
#define ASSUMPTION(name, report, sentence)                                         \
  void name();                                                                     \
  const bool k##name =                                                             \
      standard_programs()->emplace(#name, Program{name, report, sentence}).second; \
  void name()
#define WANT(condition) SIM_REQUIRE(condition, "wrong result: " #condition)

#endif  // RAFTLAB_SELFTEST_STANDARD_PROGRAMS_H_
