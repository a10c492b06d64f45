// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a course marks by hand in an assignment, and the documents that it collects for that
// (docs/marks.md).

#ifndef RAFTLAB_RUNNER_RESULTS_MARKING_H_
#define RAFTLAB_RUNNER_RESULTS_MARKING_H_

#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace runner {

// A named deduction.
struct RubricItem {
  std::string name;
  double points = 0;  // that it costs
  std::string text;

  bool operator==(const RubricItem&) const = default;
};
BOOST_DESCRIBE_STRUCT(RubricItem, (), (name, points, text))

struct MarkedPart {
  std::string name;
  double points = 0;               // of the assignment's 100; the tests share the rest
  std::vector<RubricItem> rubric;  // only the staff's own tree has it

  bool operator==(const MarkedPart&) const = default;
};
BOOST_DESCRIBE_STRUCT(MarkedPart, (), (name, points, rubric))

struct Marking {
  std::string assignment;
  std::vector<std::string> stages;
  std::vector<std::string> documents;  // "DESIGN.md"
  std::vector<MarkedPart> parts;

  bool operator==(const Marking&) const = default;
};
BOOST_DESCRIBE_STRUCT(Marking, (), (assignment, stages, documents, parts))

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_MARKING_H_
