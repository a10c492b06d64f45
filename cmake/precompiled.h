// Part of Raftlab, under the MIT License (see LICENSE).
//
// The headers that nearly every source includes. CMake compiles them once and puts them before
// each source. Grading does the same for a student's files, so a missing #include has no effect
// in either place. Each source still includes the headers that it uses.

#ifdef RAFTLAB_SOFT_ASSERT  // only in the code of a lab
#include "sim/soft_assert.h"
#endif

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "sim/channel.h"
#include "sim/mutex.h"
#include "sim/sim.h"
